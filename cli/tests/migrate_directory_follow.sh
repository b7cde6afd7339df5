#!/usr/bin/env bash
# `etcdc migrate --directory-ttls --follow`.
set -euo pipefail
# shellcheck source=cli/tests/migration/directories.sh
. "$(dirname "$0")/migration/directories.sh"

trap '[ $? = 0 ] || cat "$SCRATCH/follower" >&2; stop_cluster' EXIT
has_said() { grep -q "$1" "$SCRATCH/follower"; }
lacks_records() { ! grep -q "$1" <<<"$("$ETCDC" ctl get --prefix etcdc-migrate/ --keys-only)"; }
v2 set /start start
"$ETCDC" migrate "${sides[@]}" --follow --directory-ttls --renumber >"$SCRATCH/follower" 2>&1 &
pids[1]=$!
wait_until has_said Following

# A TTL comes, changes and goes.
v2 set /a/in/key key
wait_until has /a/ key
for ttl in 300 900 700; do
    set_ttl /a $ttl
    wait_until lasts /a/ $((ttl - 60)) $((ttl + 5))
    expect is_on_one_lease /a/
done

# The same TTL again renews the lease in place, and new keys inherit it.
lease=$(lease_of /a/)
set_ttl /a 700
v2 set /a/new/key new
wait_until has /a/ "key new"
expect is_on_one_lease /a/
expect test "$(lease_of /a/)" = "$lease"
set_ttl /a ''
wait_until never_expires /a/

# A refresh sends no event, and the copy still outlives its first lease. It goes when the refreshes end.
v2 mk /beat --ttl 5
v2 set /beat/key alive
while refresh /beat 5; do sleep 0.5; done &
pids[2]=$!
wait_until has /beat/ alive
created=$(field /beat/key CreateRevision)
"$ETCDC" ctl put /_clock tick --lease "$("$ETCDC" ctl lease grant 13 | cut -d ' ' -f 2)" >/dev/null

# A file's own TTL does not end after its directory.
v2 mk /host --ttl 60
wait_until lasts /host/ 30 54
v2 set /host/key key --ttl 54
wait_until has /host/ key
expect test "$(lease_of /host/key)" != "$(lease_of /host/)"
expect lasts /host/ 58 65

wait_until lacks /_clock
expect test "$(field /beat/key CreateRevision)" = "$created"
kill_etcd 2

# A program that has switched keeps its directory alive over v3, which the expiry over v2 must not undo.
v2 mk /switched --ttl 8
v2 set /switched/key key
wait_until has /switched/ key
"$ETCDC" ctl lease keep-alive "$(lease_of /switched/)" >/dev/null &
pids[2]=$!
wait_until has_said '^kept */switched/'
expect has /switched/ key
kill_etcd 2
wait_until lacks /beat

# A copy that expires while the follower stands still comes back, whether a key is written there or not.
v2 mk /quiet --ttl 8
v2 mk /written --ttl 8
v2 set /quiet/key key
v2 set /written/key key
wait_until has /written/ key
freeze_etcd 1
refresh /quiet 900
refresh /written 900
wait_until lacks /quiet
wait_until lacks /written
v2 set /written/more more
thaw_etcd 1
wait_until has /quiet/ key
wait_until has /written/ "key more"
wait_until is_on_one_lease /written/

# The last pass brings the latest refresh, and deletes the records of what has expired on both sides.
refresh /quiet 5000
kill -TERM "${pids[1]}"
expect wait "${pids[1]}"
unset 'pids[1]'
expect lasts /quiet/key 4900 5005
expect lacks_records /beat

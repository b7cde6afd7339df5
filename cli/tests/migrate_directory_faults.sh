#!/usr/bin/env bash
# `etcdc migrate --directory-ttls` when a directory ends on one side only, or others get in its way.
# shellcheck disable=SC2154 # start_cluster sets endpoints
set -euo pipefail
# shellcheck source=cli/tests/migration/directories.sh
. "$(dirname "$0")/migration/directories.sh"

trap '[ $? = 0 ] || cat "$SCRATCH/follower" >&2; stop_cluster' EXIT
touch "$SCRATCH/follower"
has_said() { grep -q "$1" "$SCRATCH/follower"; }

# start_relay TEXT COMMAND...: sets $relay.
start_relay() {
    rm -f "$SCRATCH/relay"
    python3 "$(dirname "$0")/migration/relay.py" "$ETCD_ENDPOINTS" "$@" >"$SCRATCH/relay" &
    pids[2]=$!
    wait_until test -s "$SCRATCH/relay"
    relay=$(<"$SCRATCH/relay")
}

# follow DESTINATION PATH...
follow() {
    : >"$SCRATCH/follower"
    "$ETCDC" migrate --endpoints "$endpoints" --follow --directory-ttls --to "$@" >"$SCRATCH/follower" 2>&1 &
    pids[1]=$!
    wait_until has_said Following
}

# backdate DIRECTORY: makes its record say that the lease was due long ago, which spares the test the wait.
# A revoke then stands for an expiry, and a lease that still lives for one that a program or an election has renewed.
backdate() {
    local record
    record=$(record_of "$1")
    "$ETCDC" ctl put "$(record_key "$1")" "${record% *} 1" >/dev/null
}
record_key() { "$ETCDC" ctl get --prefix etcdc-migrate/ --keys-only | grep ":ttl$1\$"; }
record_of() { "$ETCDC" ctl get "$(record_key "$1")" --print-value-only; }
was_renewed() { [[ $(record_of "$1") != *' 1' ]]; }

make_service() {
    v2 mk "$1" --ttl 500
    v2 set "$1/key" key
}

# A copy that expires while it is getting a longer TTL is made again.
make_service /midway
carry 0 /midway
backdate /midway/
set_ttl /midway 900
start_relay LeaseGrant "$ETCDC" ctl lease revoke "$(lease_of /midway/)"
etcdc migrate --endpoints "$endpoints" --to "$relay" --directory-ttls /midway
expect_code 0
expect has /midway/ key
expect lasts /midway/key 840 900
kill_etcd 2

# A run for a path inside an expired copy makes that path again, and leaves the rest to be made by a later run.
for name in _new old; do
    make_service /part$name
    v2 set /part$name/old old
    carry 0 /part$name
    backdate /part$name/
    "$ETCDC" ctl lease revoke "$(lease_of /part$name/)" >/dev/null
    refresh /part$name 900
    v2 set /part$name/_new _new
    carry 0 /part$name/$name
    expect has /part$name/ $name
    carry 0 /part$name /part$name/_new
    expect has /part$name/ "_new key old"
    expect is_on_one_lease /part$name/
done

# A follower tries again if other writers have kept it from removing a TTL, and the copy does not expire meanwhile.
make_service /busy
carry 0 /busy
backdate /busy/
set_ttl /busy ''
touch "$SCRATCH/is_busy"
# The parenthesis is the tag of the field ignore_value, which only the move of the tree sets.
# shellcheck disable=SC2016 # the inner shell expands them
start_relay '/busy/key(' sh -c '[ -e "$SCRATCH/is_busy" ] || exit 0; "$ETCDC" ctl put /busy/theirs theirs --lease "$0"; exit 75' "$(lease_of /busy/)"
follow "$relay" /busy
expect has_said '^busy over v3 */busy/'
expect was_renewed /busy/
rm "$SCRATCH/is_busy"
wait_until never_expires /busy/
expect has /busy/ "key theirs"
kill_etcd 1
kill_etcd 2

# The hidden keys of a directory that is kept alive over v3 stay when it expires over v2, although they have a watch of their own.
make_service /switched
v2 set /switched/_hidden/key hidden
carry 0 /switched /switched/_hidden
follow "$ETCD_ENDPOINTS" /switched/_hidden
backdate /switched/
refresh /switched 1
is_settled() { has_said '^newer over v3 */switched/' || lacks /switched/_hidden; }
wait_until is_settled
expect has /switched/ "hidden key"
kill_etcd 1

# After an election, too, the copy outlasts its source. A write then makes the directory again, and must not get the old TTL.
make_service /elected
follow "$ETCD_ENDPOINTS" /elected
backdate /elected/
refresh /elected 1
wait_until has_said '^newer over v3 */elected/'
v2 set /elected/new new
wait_until has /elected/new new
expect has_no_lease /elected/new
kill_etcd 1

# The same holds if the marker has stayed for a key that was written over v3.
make_service /again
follow "$ETCD_ENDPOINTS" /again
v3 set /again/theirs theirs
v2 rm --recursive /again
v2 set /again/new new
wait_until has /again/ "new theirs"
expect never_expires /again/

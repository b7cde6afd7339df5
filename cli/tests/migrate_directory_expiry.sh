#!/usr/bin/env bash
# A directory expires over v2 once its program has switched, and its copy is then the only one.
set -euo pipefail
# shellcheck source=cli/tests/migration/directory_faults.sh
. "$(dirname "$0")/migration/directory_faults.sh"

# expire DIRECTORY [FOLLOWED_PART]: lets it expire over v2, and waits until the follower has kept or deleted the copy. A refresh sends no event.
expire() {
    refresh "$1" 1
    wait_until is_settled "$@"
}
is_settled() { has_said "^kept *$1/\$" || lacks "${2:-$1}/"; }
stop_follower() {
    kill -TERM "${pids[1]}"
    code=0
    wait "${pids[1]}" || code=$?
    unset 'pids[1]'
    expect_code "$1"
}
ctl() { etcdc ctl "$@"; expect_code 0; }

# A refresh over v3 leaves no trace if it comes just after the lease was granted.
make_service /switched
follow "$ETCD_ENDPOINTS" /switched
"$ETCDC" ctl lease keep-alive --once "$(lease_of /switched/)" >/dev/null
expire /switched
expect has /switched/ key
expect is_on_one_lease /switched/
kill_etcd 1

# Hidden keys stay too, although they have a watch of their own.
make_service /hiding
v2 set /hiding/_hidden/key hidden
carry 0 /hiding /hiding/_hidden
follow "$ETCD_ENDPOINTS" /hiding/_hidden
expire /hiding /hiding/_hidden
expect has /hiding/ "hidden key"
kill_etcd 1

# No program can refresh a nested directory over v3.
v2 mk /outer --ttl 500
make_service /outer/inner
follow "$ETCD_ENDPOINTS" /outer
expire /outer/inner
expect has /outer/inner/ key
stop_follower 7

# Nothing would ever end a copy without a TTL. A refresh can give the source its first one unseen.
v2 set /registry/dead/host host
follow "$ETCD_ENDPOINTS" /registry
expire /registry/dead
expect lacks /registry/dead
stop_follower 0

# Nor does the copy get one if it has too many keys.
v2 mk /full --ttl 500
fill PUT '/keys/full/{}' 1001
follow "$ETCD_ENDPOINTS" /full
expire /full
expect lacks /full/
kill_etcd 1

# A follower that is behind reads the TTL again, and so finds the directory gone before it gets to the event.
v2 set /behind/dead/host host
follow "$ETCD_ENDPOINTS" /behind
ctl put /behind/dead/theirs theirs
set_ttl /behind/dead 6
wait_until has_said '^TTL left out */behind/dead/'
freeze_etcd 1
has_expired() { etcdc --endpoints "$endpoints" --protocol v2 ls "$1"; [ "$code" = 1 ]; }
wait_until has_expired /behind/dead
v2 set /behind/later later
thaw_etcd 1
wait_until has /behind/later later
expect has /behind/dead/ theirs
kill_etcd 1

# A program that has removed the TTL over v3 has switched.
make_service /lasting
follow "$ETCD_ENDPOINTS" /lasting
ctl put /lasting/ ""
ctl put /lasting/key key
v2 set /lasting/later later
wait_until has /lasting/ "key later"
expire /lasting
expect has /lasting/ "key later"
kill_etcd 1

# A write then makes the directory again, and must not get the old TTL.
make_service /again
follow "$ETCD_ENDPOINTS" /again
expire /again
v2 set /again/new new
wait_until has /again/ "key new"
expect never_expires /again/
kill_etcd 1

# Once the copy has expired too, the directory begins anew, and that takes no comparison of all keys.
make_service /anew
follow "$ETCD_ENDPOINTS" /anew
expire /anew
backdate /anew/
"$ETCDC" ctl lease revoke "$(lease_of /anew/)" >/dev/null
make_service /anew
v2 set /anew/new new
wait_until has /anew/ "key new"
v2 set /anew/new later
wait_until has /anew/ "key later"
expect is_on_one_lease /anew/
expect test "$(grep -c "were missed" "$SCRATCH/follower")" = 0
kill_etcd 1

# Without --directory-ttls, only the follower can end the copy. It does so, unless a program has given the directory a TTL over v3.
v2 set /plain/alive/key key
v3 mk /plain/alive --ttl 500
start_follower --to "$ETCD_ENDPOINTS" --force /plain
make_service /plain/dead
make_service /plain/lasting
wait_until has /plain/lasting/ key
expect has_said '^directory TTL */plain/dead/'
expire /plain/dead
expect lacks /plain/dead
expire /plain/alive
expect has /plain/alive/ key
stop_follower 7

# Kept copies get no TTL from a directory that has taken the place of theirs, even if the run does not see them.
for name in key _hidden; do
    v2 set /staged$name/$name $name
    carry 0 /staged$name /staged$name/$name
    v2 rm --recursive /staged$name
    v2 mk /staged$name --ttl 500
    for mode in --dry-run -v; do
        carry 7 /staged$name $mode
        expect_finding "TTL left out" /staged$name/
    done
    expect has /staged$name/ $name
    expect never_expires /staged$name/
done

# The follower's user may read no more of the directory than its marker.
v2 set /up/mine/key key
ctl role add mine
for key in /up /up/; do ctl role grant-permission mine readwrite $key; done
for prefix in /up/mine etcdc-migrate/; do ctl role grant-permission mine readwrite --prefix $prefix; done
ctl user add mine:secret
ctl user grant-role mine mine
ctl user add root:secret
ctl auth enable
follow "$ETCD_ENDPOINTS" --to-user mine /up/mine
export ETCDCTL_USER=root:secret
expire /up /up/mine
expect lacks /up/mine/

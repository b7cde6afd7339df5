#!/usr/bin/env bash
# `etcdc migrate --directory-ttls` when a directory ends on one side only, or others get in its way.
# shellcheck disable=SC2154 # start_cluster sets endpoints
set -euo pipefail
# shellcheck source=cli/tests/migration/directory_faults.sh
. "$(dirname "$0")/migration/directory_faults.sh"

# A copy that expires while it is getting a longer TTL is made again.
make_service /midway
carry 0 /midway
backdate /midway/
set_ttl /midway 900
start_relay "$LEASE_GRANT" "$ETCDC" ctl lease revoke "$(lease_of /midway/)"
etcdc migrate --endpoints "$endpoints" --to "$relay" --directory-ttls /midway
expect_code 0
expect has /midway/ key
expect lasts /midway/key 840 900
kill_etcd 2

# If it expires in the repeated pass too, the run fails, and the next one finishes the job. The second path is read after the key is copied.
make_service /twice
v2 set /twice/_last last
expire_twice() {
    if ! has_no_lease /twice/ && ! lacks /twice/; then
        refresh /twice 900
        backdate /twice/
        "$ETCDC" ctl lease revoke "$(lease_of /twice/)"
    fi
    return 75
}
export endpoints
start_relay /twice/_last bash -c "$(declare -f); expire_twice" "$0"
etcdc migrate --endpoints "$endpoints" --to "$relay" --directory-ttls /twice /twice/_last
expect lacks /twice/key
expect_code 3
expect_finding "expired early" /twice/
kill_etcd 2
carry 0 /twice
expect has /twice/ "last key"
expect is_on_one_lease /twice/

# A run for a path inside an expired copy would make it again without its TTL. A run for the directory makes all of it again.
for name in _new old; do
    make_service /part$name
    v2 set /part$name/old old
    carry 0 /part$name
    backdate /part$name/
    "$ETCDC" ctl lease revoke "$(lease_of /part$name/)" >/dev/null
    refresh /part$name 900
    v2 set /part$name/_new _new
    carry 7 /part$name/$name
    expect lacks /part$name/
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

# A write that makes a deleted directory again must not get its old TTL, if the marker has stayed for a key that was written over v3.
make_service /again
follow "$ETCD_ENDPOINTS" /again
v3 set /again/theirs theirs
v2 rm --recursive /again
v2 set /again/new new
wait_until has /again/ "new theirs"
expect never_expires /again/

#!/usr/bin/env bash
# `etcdc ctl make-mirror`, from the etcd of ETCD_ENDPOINTS to one that this test starts.
set -euo pipefail
. "$(dirname "$0")/expect.sh"

export ETCDCTL_COMMAND_TIMEOUT=30s
start_cluster "$SCRATCH" --max-txn-ops 3 --bcrypt-cost 4
# shellcheck disable=SC2154 # start_cluster sets it
destination=${endpoints#http://}
wait_until is_healthy --endpoints "$endpoints"

there() { "$ETCDC" ctl --endpoints "$destination" "$@"; }
has() { [ "$(there get "$1" --prefix "${@:3}" | xargs)" = "$2" ]; }
revision_of() { there get "$1" -w fields | sed -n 's/^"ModRevision" : //p'; }
mirror() { "$ETCDC" ctl make-mirror "$destination" --max-txn-ops 3 "$@" 2>"$SCRATCH/mirror" & pids[1]=$!; }

# The keys that exist, in several transactions, and then the changes. One revision stays one.
etcdc ctl txn <<<$'\nput a/1 v\nput a/2 v\nput a/3 v\nput a/4 v\nput other v\n\n'; expect_code 0
mirror --prefix a/ --dest-prefix b/
wait_until has '' "b/1 v b/2 v b/3 v b/4 v"
etcdc ctl txn <<<$'\nput a/1 w\nput a/5 w\ndel a/2\n\n'; expect_code 0
wait_until has '' "b/1 w b/3 v b/4 v b/5 w"
[ "$(revision_of b/1)" = "$(revision_of b/5)" ] || fail "a transaction was split"
etcdc ctl del a/ --prefix; expect_out 4
wait_until has '' ""
kill_etcd 1

# With --rev there is no first copy, and the prefix stays. Changes wait for a destination that is down.
etcdc ctl put a/old v
revision=$("$ETCDC" ctl put a/new v -w fields | sed -n 's/^"Revision" : //p')
mirror --prefix=a/ --rev "$revision"
wait_until has '' "a/new v"
kill_etcd 0
etcdc ctl put a/later v
wait_until grep -qE 'Warning|To continue' "$SCRATCH/mirror"
start_etcd 0
wait_until is_healthy --endpoints "$endpoints"
# If the mirror had not yet seen its connection end, the outcome is unknown, and it says where to go on.
if grep -q 'To continue' "$SCRATCH/mirror"; then mirror --prefix=a/ --rev "$(grep -oP -- '--rev \K\d+' "$SCRATCH/mirror")"; fi
wait_until has '' "a/later v a/new v"
kill_etcd 1

etcdc ctl make-mirror "$destination" --dest-prefix x --no-dest-prefix; expect_code 128
etcdc ctl make-mirror 127.0.0.1:1; expect_code 2; expect_err_has "the destination"
etcdc ctl compaction "$revision"
etcdc ctl make-mirror "$destination" --rev 2; expect_code 1; expect_err_has "required revision has been compacted"

# The source's password is not sent to the destination.
{ there user add root:secret; there auth enable; } >/dev/null
ETCDCTL_USER=root:secret etcdc ctl make-mirror "$destination"; expect_code 2; expect_err_has "user name is empty"
mirror --prefix a/o --no-dest-prefix --dest-user root --dest-password secret
wait_until has ld "ld v" --user root:secret

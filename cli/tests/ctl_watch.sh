#!/usr/bin/env bash
# `etcdc ctl watch`: commands from stdin, and reports of progress.
set -euo pipefail
. "$(dirname "$0")/expect.sh"
cd "$SCRATCH"
export ETCDCTL_COMMAND_TIMEOUT=30s
trap 'jobs -p | xargs -r kill 2>/dev/null || true' EXIT

put() { "$ETCDC" ctl put "$@" -w fields | sed -n 's/^"Revision" : //p'; }

first=$(put a 1)
put 'b c' 2 >/dev/null
last=$(put unwatched 3)

# The report comes by itself, after the events, and has the store's revision.
"$ETCDC" ctl watch a --rev "$first" --progress-notify >notified &

mkfifo commands
timeout 120 "$ETCDC" ctl watch -i <commands >watched 2>errors &
interactive=$!
exec 3>commands
echo "watch a --rev $first" >&3
wait_until grep -qx 1 watched
# A program must not take the commands that follow, and a mistake ends nothing.
printf '%s\n' "watch \"b c\" --rev $first -- sh -c 'cat; echo ran'" frob 'watch a b --prefix' >&3
wait_until grep -qx ran watched
echo progress >&3
has_two_reports() { [ "$(grep -c progress watched)" = 2 ]; }
wait_until has_two_reports
exec 3>&-
code=0
wait $interactive || code=$?
ran="etcdc ctl watch -i" out=$(xargs <watched) err=$(<errors)
expect_code 3
expect_out "PUT a 1 PUT b c 2 ran progress notify: $last progress notify: $last"
expect_err_has "Invalid command in line 3"; expect_err_has "Invalid command in line 4"

# A report waits for the events before it. The answer to "frob" shows that "progress" has been read.
timeout 120 "$ETCDC" ctl watch -i <commands >lagging 2>mistakes &
exec 3>commands
echo "watch slow --rev $(put slow first) -- sh -c 'until [ -e gate ]; do sleep 0.05; done'" >&3
wait_until grep -q first lagging
newest=$(put slow second)
printf '%s\n' progress frob >&3
wait_until grep -q 'line 3' mistakes
touch gate
wait_until grep -q progress lagging
out=$(xargs <lagging); expect_out "PUT slow first PUT slow second progress notify: $newest"

wait_until grep -q progress notified
ran="etcdc ctl watch --progress-notify" out=$(head -n 4 notified | xargs)
expect_out_has "PUT a 1 progress notify: "
[ "${out##* }" -ge "$last" ] || fail "expected the revision $last or a later one"

etcdc ctl compaction "$last"
etcdc ctl watch a --rev "$first"; expect_code 5
expect_err_has "watch was canceled (etcdserver: mvcc: required revision has been compacted)"
expect_err_has "Error: watch is canceled by the server"

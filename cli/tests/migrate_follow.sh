#!/usr/bin/env bash
# `etcdc migrate --follow`.
set -euo pipefail
# shellcheck source=cli/tests/migration/sides.sh
. "$(dirname "$0")/migration/sides.sh"

trap '[ $? = 0 ] || cat "$SCRATCH/follower" >&2; stop_cluster' EXIT
has_said() { grep -q "$1" "$SCRATCH/follower"; }
follow() {
    : >"$SCRATCH/follower"
    "$ETCDC" migrate "${sides[@]}" --follow --renumber / /_hidden "$@" >>"$SCRATCH/follower" 2>&1 & pids[1]=$!
    wait_until has_said Following
}
refresh() { fill PUT "/keys$1" 1 "refresh=true&prevExist=true&ttl=$2"; }
lasts_long() { "$ETCDC" --protocol v3 get "$1" --json 2>&1 | grep -qE '"ttl":[5-9][0-9]{2}'; }

# This copy expires during the other checks, and the last one needs it.
v2 set /_lapse alive --ttl 6; migrate 0 /_lapse; refresh /_lapse 900

v2 set /a/old old; v2 set /a/kind file; v2 set /a/tree/in/key key; fill POST /keys/queue 3
follow
v2 set /a/new new; v2 rm /a/old; fill PUT /keys/a/kind 1 dir=true; v2 set /a/kind/in in; v2 rm /a/tree --recursive; v2 set /_hidden/key h
fill PUT /keys/a/often 50
wait_until has /a/ "in new 49"; expect lacks /a/tree; wait_until has /_hidden/ h

# What v2 does not tell is not copied, and its delete is not taken for that of a name with a real U+FFFD.
v2 set $'/odd/\ufffd' $'\ufffd'; fill PUT /keys/odd/value 1 value=caf%e9; fill PUT /keys/odd/%fe 1; fill DELETE /keys/odd/%fe 1 ''; v2 set /odd/z z
wait_until has /odd/ $'z \ufffd'; expect has_said '^not UTF-8 */odd/value'
v2 set /odd/value repaired
wait_until has /odd/ $'repaired z \ufffd'

# A refresh sends no event, and the copy still never expires.
v2 set /beat alive --ttl 4
wait_until has /beat alive
created=$(field /beat CreateRevision)
refresh /beat 900
wait_until lasts_long /beat
expect test "$(field /beat CreateRevision)" = "$created"

# A consumer that has switched takes an entry, which does not come back, not even after a kill. Changes find the renamed entries.
v3 ls /queue; v3 rm "${out%%$'\n'*}"
v2 ls /queue; mapfile -t entries <<<"$out"
v2 set "${entries[1]}" changed; v2 rm "${entries[2]}"; fill POST /keys/queue 2 'value=a{}'
wait_until has /queue/ "changed a0 a1"
fill POST /keys/queue 2 'value=b{}'
kill_etcd 1
v2 rm /a/new; fill POST /keys/queue 1 value=c
follow
expect has /queue/ "changed a0 a1 b0 b1 c"; expect lacks /a/new

# More changes than v2 remembers, while the watch is cut.
freeze_etcd 1
kill_etcd 0; start_etcd 0; wait_until cluster_is_healthy
v2 rm /a/kind --recursive; fill PUT /keys/a/often 1010
thaw_etcd 1
wait_until has /a/ "in 1009"; expect has_said "were missed"

# The last pass brings the latest refresh, but not a lock that its holder has released over v3.
v2 set /late late --ttl 100; v2 set /lock holder --ttl 100
wait_until has /l "late holder"
refresh /late 900; refresh /lock 900; v3 rm /lock
kill -TERM "${pids[1]}"; expect wait "${pids[1]}"; unset 'pids[1]'
expect lasts_long /late; expect lacks /lock

# --force takes over the keys that are there at the start, but spares what programs write after their switch.
v2 set /f/equal old; v3 set /f/equal old; v2 set /f/switched old; v3 set /f/switched theirs; v2 set /f/taken old
follow --force
v2 set /f/equal new
wait_until has /f/ "new old old"
v3 set /f/switched newer; v3 rm /f/taken
kill -TERM "${pids[1]}"; expect wait "${pids[1]}"; unset 'pids[1]'
expect has /f/ "new newer"

# The last pass needs no reader of its output.
mkfifo "$SCRATCH/pipe"
v2 set /piped piped --ttl 100
"$ETCDC" migrate "${sides[@]}" --follow /piped >"$SCRATCH/pipe" 2>/dev/null & pids[1]=$!
expect grep -q Following "$SCRATCH/pipe"
refresh /piped 900
kill -TERM "${pids[1]}"; wait "${pids[1]}" || true; unset 'pids[1]'
expect lasts_long /piped

# A copy that has expired while nobody followed comes back.
wait_until lacks /_lapse
migrate 0 /_lapse; expect lasts_long /_lapse

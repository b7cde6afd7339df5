#!/usr/bin/env bash
# `etcdc migrate` keeps the copies of what has vanished from v2 as a whole, so that a store can move in stages.
set -euo pipefail
# shellcheck source=cli/tests/migration/sides.sh
. "$(dirname "$0")/migration/sides.sh"

trap '[ $? = 0 ] || cat "$SCRATCH/follower" >&2; stop_cluster' EXIT
: >"$SCRATCH/follower"
has_said() { grep -q "$1" "$SCRATCH/follower"; }
follow() {
    : >"$SCRATCH/follower"
    "$ETCDC" migrate --follow "$@" >>"$SCRATCH/follower" 2>&1 &
    pids[1]=$!
    wait_until has_said Following
}
stop_following() {
    kill -TERM "${pids[1]}"
    expect wait "${pids[1]}"
    unset 'pids[1]'
}
# Gives each key its last segment as its value.
write() { for key; do v2 set "$key" "${key##*/}"; done; }
move() {
    migrate 0 "$1" --renumber
    v2 rm --recursive "$1"
}
expect_kept() { expect test "$(sed -n 's/^kept  \+//p' <<<"$out" | sort | xargs)" = "$1"; }

# The first stage outlasts every later run, which names it once.
write /a/1 /a/in/2 /b/1 /b/2
fill POST /keys/a/queue 1 value=3
move /a
migrate 0 --dry-run
expect_out_has " 0 to delete"
expect_kept /a/
migrate 0 /a /b
expect_kept /a/
migrate 0 /a/in /a/1 /b --dry-run
expect_kept "/a/1 /a/in/"
migrate 0
expect_out_has " 0 deleted"
expect_out_has --force
migrate 0 --json
expect_json "$SCRATCH/out"
expect_out_has '{"finding":"kept","name":"/a/"}'
expect has /a/ "1 2 3"

# The sides do differ, and the comparison tells why.
migrate 3 --verify
expect_finding "only over v3" /a/1
expect_kept /a/
migrate 0 --verify /b

# Deep, empty and hidden directories stay too, and so does a named key. Other single keys follow the source.
write /b/c/d/3 /b/c/last /b/_h/4 /b/named
v2 mk /b/empty
migrate 0 /b /b/_h
for path in 2 c/d c/last _h named empty; do v2 rm --recursive /b/$path; done
migrate 3 --verify /b
expect_finding "only over v3" /b/2
migrate 0 /b /b/_h /b/named
expect_kept "/b/_h/ /b/c/d/ /b/empty/ /b/named"
expect has /b/ "1 4 3 named"

# A late write over v2 brings the directory back, but not its keys.
write /a/late
migrate 0 /a
expect_kept "/a/ /a/in/ /a/queue/"
expect has /a/ "1 2 late 3"
v2 rm /a/late
migrate 0 /a
expect has /a/ "1 2 3"

# Both ways to delete the copies end the reports.
v3 rm --recursive /a/in
migrate 0 /a
expect_kept "/a/ /a/queue/"
migrate 0 /a --force --dry-run
expect_out_has " 3 to delete"
migrate 0 / /b/_h --force
expect_kept ""
migrate 0 --verify
expect lacks /b/_h

# A stage may be a single key, which later runs need not name. A dry run or a comparison makes no stage.
write /single /s/alone /s/_h/hidden /s/again /s/other
move /single
move /s/alone
move /s/_h/hidden
migrate 0 /s
move /s/again
migrate 0 /s/other --dry-run
migrate 0 /s/other --verify
v2 rm /s/other
migrate 0 / /s/_h
expect has /s "hidden again alone single"
expect_kept "/s/_h/hidden /s/again /s/alone /single"
migrate 0 / /s/_h --force
expect has /s ""

# A follower keeps an earlier stage, also when it copies the delete of the directory above.
write /f/up/moved/1 /f/up/2 /f/seen/3 /f/missed/4 /f/5
move /f/up/moved
follow "${sides[@]}" /f
expect has_said "^kept  */f/up/moved/"
v2 rm --recursive /f/up
v2 rm --recursive /f/seen
wait_until lacks /f/seen
expect has /f/up/ 1

# Neither the pass after missed changes nor the last one deletes a directory.
freeze_etcd 1
kill_etcd 0
start_etcd 0
wait_until cluster_is_healthy
v2 rm --recursive /f/missed
v2 rm /f/5
fill PUT /keys/f/often 1010
thaw_etcd 1
wait_until has /f/often 1009
expect has_said "were missed"
stop_following
expect has /f/ "4 1009 1"

follow "${sides[@]}" /f --force
expect has /f/ 1009
stop_following

# A delete between the start of the watch and the listing counts as missed. Here it is that of a directory which a late write has made again.
write /g/1 /h/early/2
move /h/early
write /h/early/late
python3 "$(dirname "$0")/migration/relay.py" "$endpoints" "/g?quorum=true&recursive=true" \
    "$ETCDC" --endpoints "$endpoints" --protocol v2 rm --recursive /h/early >"$SCRATCH/relay" &
pids[2]=$!
wait_until test -s "$SCRATCH/relay"
follow --endpoints "$(<"$SCRATCH/relay")" --to "$ETCD_ENDPOINTS" /g /h
write /h/next
wait_until has /h/next next
stop_following
expect has /h/early/ 2

# A key takes the place of a vanished directory only if that has no copies, or with --force.
write /k/full/1
v2 mk /k/empty
move /k/full
move /k/empty
write /k/full /k/empty
migrate 3 /k
expect_finding conflict /k/full
expect_kept /k/full/
expect has /k/ "empty 1"
migrate 0 /k --force
expect has /k/ "empty full"

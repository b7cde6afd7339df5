#!/usr/bin/env bash
# `etcdc migrate --directory-ttls` without --follow.
# shellcheck disable=SC2154 # start_cluster sets endpoints
set -euo pipefail
# shellcheck source=cli/tests/migration/directories.sh
. "$(dirname "$0")/migration/directories.sh"

# This copy expires during the other checks, and the last one needs it.
v2 mk /lapse --ttl 6
v2 set /lapse/in/key key
carry 0 /lapse
refresh /lapse 900

# layout PREFIX: each key with its value, its lease's tag and depth, and the first key that has the same lease.
layout() {
    "$ETCDC" ctl export "$1" | python3 -c '
import json, sys
first = {}
for kv in map(json.loads, sys.stdin):
    key, lease = kv["key"][len(sys.argv[1]):], kv.get("lease", "")
    print(key, kv["value"], lease[:8] if lease.startswith("763264") else lease[:6], first.setdefault(lease, key))' "$1"
}
write_service() {
    "$@" mk /up/service --ttl 600
    "$@" set /up/service/plain plain
    "$@" set /up/service/own own --ttl 100
    "$@" set /up/service/in/deep deep
    "$@" mk /up/service/empty
    "$@" set /up/service/_hidden hidden
    "$@" set /up/outside outside
}

# It writes what the library writes, whose depth counts the root too.
write_service v2
write_service v3 --v3-root /by/library
carry 0 /up /up/service/_hidden --to-v3-root /by/migrate --dry-run
expect lacks /by/migrate
carry 0 /up /up/service/_hidden --to-v3-root /by/migrate
expect test "$(layout /by/migrate/up/)" = "$(layout /by/library/up/)"
expect grep -qx 'service/in/deep deep 76326404 service/' <<<"$(layout /by/migrate/up/)"
expect lasts /by/migrate/up/service/ 540 600
carry 0 /up /up/service/_hidden --to-v3-root /by/migrate --verify
carry 7 /up --to-v3-root /by/library/up/service
expect_out_has "would expire with their root"

# Later runs carry a new TTL, a longer one, a shorter one and none. The copies still count as unchanged, also those in a queue.
v2 set /a/key old
v2 set /a/in/gone gone
fill POST /keys/a/queue 2
carry 0 /a
expect never_expires /a/
set_ttl /a 300
carry 3 /a --verify
expect_finding "TTL on one side" /a/
for ttl in 300 900 200; do
    set_ttl /a $ttl
    v2 set /a/key $ttl
    fill POST /keys/a/queue 1
    carry 0 /a
    expect is_on_one_lease /a/
    expect lasts /a/ $((ttl - 60)) $ttl
    carry 0 /a --verify
done
v2 rm /a/in/gone
set_ttl /a ''
migrate 3 /a --verify
expect_finding "TTL on one side" /a/
carry 0 /a
expect never_expires /a/
expect has /a/ "200 0 1 0 0 0"

# A copy that was made without the option gets no TTL, not even by force. Nor does a key that was written over v3.
v2 mk /older
migrate 0 /older
v2 set /mixed/first first
v2 set /theirs/first first
v2 set /changed/first first
carry 0 /mixed /theirs /changed
v2 set /mixed/second second
migrate 0 /mixed
v3 set /theirs/_second second
v3 set /changed/first first
for path in /older /mixed /theirs /changed; do
    set_ttl $path 500
    carry 7 $path --dry-run
    expect_finding "TTL left out" $path/
    carry 7 $path --force
    expect_finding "TTL left out" $path/
    expect never_expires $path/
done

# That also holds for a write between the read of the tree and its move.
v2 set /race/first first
carry 0 /race
set_ttl /race 500
python3 "$(dirname "$0")/migration/relay.py" "$ETCD_ENDPOINTS" "$LEASE_GRANT" "$ETCDC" ctl put /race/theirs theirs >"$SCRATCH/relay" &
pids[1]=$!
wait_until test -s "$SCRATCH/relay"
etcdc migrate --endpoints "$endpoints" --to "$(<"$SCRATCH/relay")" --directory-ttls /race
expect_code 7
expect_finding "TTL left out" /race/
expect never_expires /race/
kill_etcd 1

# A key of a program does not expire sooner than it has to, but may last longer.
v2 mk /shared --ttl 500
carry 0 /shared
v3 set /shared/theirs theirs
set_ttl /shared 100
carry 7 /shared
expect_finding "TTL left out" /shared/
expect lasts /shared/theirs 440 500
set_ttl /shared 900
carry 0 /shared
expect lasts /shared/theirs 840 900

# What v3 cannot hold expires with the directory around it, until that loses its TTL.
v2 mk /outer --ttl 500
v2 mk /outer/inner --ttl 100
v2 set /outer/inner/key key
v2 set /outer/long long --ttl 900
for run in --dry-run:7 -v:7 --verify:3; do
    carry "${run#*:}" /outer "${run%:*}"
    expect_finding "nested TTL" /outer/inner/
    expect_finding "longer TTL" /outer/long
done
expect is_on_one_lease /outer/
set_ttl /outer ''
carry 0 /outer
expect has_no_lease /outer/
expect lasts /outer/inner/key 40 100
expect lasts /outer/long 840 900
set_ttl /outer 500
carry 7 /outer
expect_finding "nested TTL" /outer/
expect has_no_lease /outer/

# A file's own TTL stays only if it fits into the directory's new one.
v2 set /later/short short --ttl 200
v2 set /later/long long --ttl 900
carry 0 /later
set_ttl /later 500
carry 7 /later
expect_finding "longer TTL" /later/long
expect lasts /later/short 140 200
expect test "$(lease_of /later/long)" = "$(lease_of /later/)"

# 1000 keys move in one transaction. A directory with more gets no TTL, or loses it.
fill PUT '/keys/full/{}' 1000
carry 0 /full
set_ttl /full 500
carry 0 /full
expect is_on_one_lease /full/
v2 set /full/more more
carry 7 /full
expect_finding "too many keys" /full/
expect never_expires /full/
carry 3 /full --verify
v2 mk /grown --ttl 500
carry 0 /grown
for number in {1..11}; do
    { echo; printf "put /grown/$number-%s x --lease $(lease_of /grown/)\n" {1..100}; printf '\n\n'; } | "$ETCDC" ctl txn >/dev/null
done
expect is_on_one_lease /grown/
carry 7 /grown
expect_finding "too many keys" /grown/
expect never_expires /grown/

# Nothing is copied into a directory whose TTL the run does not renew, except by force. An update never revokes the shared lease.
v3 mk /foreign --ttl 500
v2 set /foreign/in/key key
for option in -v --directory-ttls; do
    migrate 3 /foreign $option
    expect_finding "would expire" /foreign/in/key
    expect lacks /foreign/in
done
migrate 0 /foreign --force
v2 set /foreign/in/key new
migrate 0 /foreign
expect has /foreign/ new
expect is_on_one_lease /foreign/
set_ttl /shared ''
migrate 3 /shared
expect_finding "would expire" /shared/

# A directory that a program has deleted over v3 stays deleted, although it was refreshed before.
v2 mk /released --ttl 500
v2 set /released/key key
carry 0 /released
refresh /released 900
v3 rm --recursive /released
carry 0 /released
expect lacks /released

# One that has expired between two runs comes back with its keys.
wait_until lacks /lapse
carry 0 /lapse
expect has /lapse/ key
expect is_on_one_lease /lapse/
expect lasts /lapse/ 600 900

#!/usr/bin/env bash
# `etcdc migrate` finishes what the program of 0.6.0 has begun. That one is built from git, with the library under STAGE.
set -euo pipefail
commit=2997979ac74a94e8d5b8f29ff2af8745f7bafde6
checkout=$(dirname "$0")/../..
if ! git -C "$checkout" cat-file -e "$commit^{commit}" 2>/dev/null; then
    echo "SKIPPED: the etcdc of 0.6.0: there is no git history with commit $commit here." >&2
    exit 0
fi
# shellcheck source=cli/tests/migration/directories.sh
. "$(dirname "$0")/migration/directories.sh"

git -C "$checkout" archive $commit cli | tar --extract --directory="$SCRATCH"
PKG_CONFIG_PATH=$STAGE/lib/pkgconfig env -u MAKEFLAGS make --silent -C "$SCRATCH/cli" CFLAGS=-O0 WARNINGS=-std=c11
released=$SCRATCH/cli/etcdc
begin() { ETCDC=$released carry 0 --to-v3-root /root "$@"; }
resume() { carry "$1" --to-v3-root /root "${@:2}"; }

v2 set /app/changed old
v2 set /app/deleted deleted
v2 set /app/brief brief --ttl 500
v2 set /app/switched old
v2 set /app/stage stage
v2 set /moved/key moved
v2 mk /app/service --ttl 500
v2 set /app/service/host host
fill POST /keys/app/queue 3
begin /app /app/stage /moved

# Its copies count as unchanged, and its leases stay.
lease=$(lease_of /root/app/service/)
resume 0 /app /moved
expect_out_has "0 copied, 0 deleted, 14 the same"
expect test "$(lease_of /root/app/service/)" = "$lease"

# It is killed in the middle of a queue.
fill POST /keys/jobs 300
mkfifo "$SCRATCH/lines"
"$released" migrate "${sides[@]}" --to-v3-root /root --renumber -v /jobs >"$SCRATCH/lines" &
pids[1]=$!
{
    grep -cm 50 '^copy' >/dev/null
    kill_etcd 1
} <"$SCRATCH/lines"

# Each kind of record has its effect.
v2 set /app/changed new
v2 rm /app/deleted
v2 rm /app/stage
v2 rm --recursive /moved
v3 set /root/app/switched theirs
v2 ls /app/queue
v2 rm "${out%%$'\n'*}"
fill POST /keys/app/queue 1 value=3
set_ttl /app/service 200
resume 0
expect_finding kept /app/stage
expect_finding kept /moved/
expect_finding "newer over v3" /app/switched
expect has /root/app/ "brief new 1 2 3 host stage theirs"
expect has /root/moved/ moved
expect has /root/jobs/ "$(echo {0..299})"
expect is_on_one_lease /root/app/service/
expect lasts /root/app/service/host 100 200

#!/usr/bin/env bash
# The etcdc of 0.5.0 revokes the lease of each copy that it replaces, which must never be the lease of a whole directory.
set -euo pipefail
project=$(dirname "$0")/../..
commit=$(awk '$1 == "0.5.0" { print $2 }' "$project/packaging/releases")
if ! git -C "$project" cat-file -e "$commit^{commit}" 2>/dev/null; then
    echo "SKIPPED: the etcdc of 0.5.0: there is no git history with commit $commit here." >&2
    exit 0
fi
# shellcheck source=cli/tests/migration/directories.sh
. "$(dirname "$0")/migration/directories.sh"

git -C "$project" archive "$commit" cli | tar --extract --directory="$SCRATCH"
PKG_CONFIG_PATH=$STAGE/lib/pkgconfig make --silent -C "$SCRATCH/cli" CFLAGS=-O0
old() { ETCDC=$SCRATCH/cli/etcdc etcdc migrate "${sides[@]}" "$@"; }

# expect_refusal DIRECTORY: 0.5.0 changes nothing there after a write of the key in it.
expect_refusal() {
    local before
    before=$("$ETCDC" ctl export "$1/")
    v2 set "$1/key" new
    for options in -v --force --follow "--follow --force"; do
        # shellcheck disable=SC2086 # they may be two
        old $options "$1"
        expect test "$("$ETCDC" ctl export "$1/")" = "$before"
        expect_err_has "is no record of this version"
    done
}

# A key gets its directory's lease when it is copied, or when the directory gets its TTL.
v2 mk /inherited --ttl 500
v2 set /inherited/key key
v2 set /moved/key key
carry 0 /inherited /moved
set_ttl /moved 500
carry 0 /moved
expect_refusal /inherited
expect_refusal /moved

# That also happens to a copy that was made without --directory-ttls: by force, or because its own TTL is too long.
v3 mk /forced --ttl 500
v2 set /forced/key key
migrate 0 /forced --force
expect_refusal /forced

v2 mk /long
carry 0 /long
v2 set /long/key key --ttl 900
migrate 0 /long
set_ttl /long 500
carry 7 /long
expect is_on_one_lease /long/

# Whoever deletes each record that it names loses nothing else.
v2 set /long/key new
old --force /long
while [[ $err =~ v3\ key\ (.*)\ is\ no\ record ]]; do
    "$ETCDC" ctl del "${BASH_REMATCH[1]}" >/dev/null
    old --force /long
done
expect_code 0
expect has /long/ new
expect lasts /long/ 1 500

# A follower that has begun earlier ends at the first such copy.
v2 set /early/first first
"$SCRATCH/cli/etcdc" migrate "${sides[@]}" --follow /early /late/key >"$SCRATCH/follower" 2>&1 &
pids[1]=$!
wait_until grep -q Following "$SCRATCH/follower"
freeze_etcd 1
v2 mk /late --ttl 500
v2 set /late/key key
v2 set /late/other other
carry 0 /late
v2 set /late/key new
thaw_etcd 1
is_settled() { grep -q "is no record of this version" "$SCRATCH/follower" || ! has /late/ "key other"; }
wait_until is_settled
expect has /late/ "key other"

# It still continues a migration without that option.
v2 set /ordinary/key key
v2 set /ordinary/own own --ttl 500
migrate 0 /ordinary
v2 set /ordinary/key new
old /ordinary
expect_code 0
expect has /ordinary/ "new own"

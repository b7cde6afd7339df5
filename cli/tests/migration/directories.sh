# shellcheck shell=bash
# What the tests of --directory-ttls share.

# etcd 3.5 fails the update of a directory over v2.
source_version=3.4
"$(dirname "$0")/../../scripts/etcd-version" $source_version >/dev/null || exit $(($? == 3 ? 0 : 1))
# shellcheck source=cli/tests/migration/sides.sh
. "$(dirname "$0")/migration/sides.sh"

set_ttl() { fill PUT "/keys$1" 1 "dir=true&prevExist=true&ttl=$2"; }
refresh() { fill PUT "/keys$1" 1 "dir=true&prevExist=true&refresh=true&ttl=$2"; }

carry() { migrate "$1" --directory-ttls --renumber "${@:2}"; }
lease_of() { printf '%016x' "$(field "$1" Lease)"; }
has_no_lease() { [ "$(field "$1" Lease)" = 0 ]; }

# leases PREFIX: the different leases of the keys there.
leases() { "$ETCDC" ctl get --prefix "$1" -w fields | sed -n 's/^"Lease" : //p' | sort -u | xargs; }
is_on_one_lease() { [ "$(leases "$1")" = "$(field "$1" Lease)" ] && ! has_no_lease "$1"; }
never_expires() { [ "$(leases "$1")" = 0 ]; }

# lasts KEY LEAST MOST: whether its lease has that many seconds left.
lasts() {
    local left
    left=$("$ETCDC" ctl lease timetolive "$(lease_of "$1")" 2>&1 | sed -n 's/.*remaining(\([0-9]*\)s).*/\1/p')
    [ "${left:-0}" -ge "$2" ] && [ "${left:-0}" -le "$3" ]
}

# The path /etcdserverpb.Lease/LeaseGrant, in the Huffman code of HTTP/2.
# shellcheck disable=SC2034 # the tests read it
LEASE_GRANT=$'\x60\xa9\x24\x88\x2d\x9d\xcb\x65\x71\xaf\x9c\xa3\x41\x58\xce\x51\xa0\xb8\xac\x1d\x49'

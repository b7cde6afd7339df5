#!/usr/bin/env bash
# Format 1 of exports and of migration records stays readable. The texts here are as 0.5.0 wrote them, and must not change.
set -euo pipefail
# shellcheck source=cli/tests/migration/sides.sh
. "$(dirname "$0")/migration/sides.sh"

cat >"$SCRATCH/export" <<'END'
{"key":"a/empty","value":""}
{"key":"a/escape","valueBase64":"G1sySg=="}
{"key":"a/leased","value":"x","lease":"76326b40fcafd8f9"}
{"key":"a/text","value":"grüß 😀\"\\\t\r\n\u009b\u202e"}
{"keyBase64":"YS//","valueBase64":"7aCA"}
END
etcdc ctl import "$SCRATCH/export"; expect_code 3; expect_err_has "line 3"
etcdc ctl import "$SCRATCH/export" --keep-leased; expect_code 0
etcdc ctl export a/; expect_out "$(sed 's/,"lease":"[^"]*"//' "$SCRATCH/export")"

# copy PATH PATH_OF_COPY VALUE REST_OF_RECORD: writes a copy and its record, which begins with the source's index.
copy() {
    local response cluster index
    # shellcheck disable=SC2154 # start_cluster sets it
    response=$(curl --silent --fail --include --noproxy '*' "$endpoints/v2/keys$1")
    cluster=$(sed -n 's/^X-Etcd-Cluster-Id: \([0-9a-f]*\).*/\1/p' <<<"$response")
    index=$(sed -n 's/.*"modifiedIndex":\([0-9]*\).*/\1/p' <<<"$response")
    printf '\nput %s "%s"\nput etcdc-migrate/%s "%x %s"\n\n\n' "$2" "$3" "$cluster$1" "$index" "$4" | "$ETCDC" ctl txn >/dev/null
}

v2 set /app/name shop
v2 set /app/queue/00000000000000000006 job
copy /app/ /app/ '' 'cbf29ce484222325 0 0'
copy /app/name /app/name shop '46dc5e18e28e2409 0 0'
copy /app/queue/ /app/queue/ '' 'cbf29ce484222325 0 0'
copy /app/queue/00000000000000000006 /app/queue/00000000000000000003 job '45627c193a5b605c 3 0'
migrate 0 --renumber; expect_out_has "0 copied, 0 deleted, 4 the same"

# Only the records say that these copies may be changed, and what the entry's name is.
v2 set /app/name market
v2 rm /app/queue/00000000000000000006
migrate 0 --renumber; expect_out_has "1 copied, 1 deleted"
expect has /app/ market

# A copy of 0.5.0 gets no TTL. A new directory does, and its two records must stay readable too.
v2 mk /old --ttl 500
copy /old/ /old/ '' 'cbf29ce484222325 0 0'
v2 mk /new --ttl 500
migrate 7 --renumber --directory-ttls
expect_finding "TTL left out" /old/
expect test "$(field /old/ Lease)" = 0
etcdc ctl get --prefix etcdc-migrate/
expect grep -qzP '/new/\n[0-9a-f]+ cbf29ce484222325 0 0 1\n' <<<"$out"
expect grep -qzP ":ttl/new/\n$(printf %x "$(field /new/ Lease)") [0-9a-f]+ [0-9a-f]+\n" <<<"$out"

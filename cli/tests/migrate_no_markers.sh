#!/usr/bin/env bash
# `etcdc migrate --no-markers`.
set -euo pipefail
# shellcheck source=cli/tests/migration/sides.sh
. "$(dirname "$0")/migration/sides.sh"

has_keys() { [ "$("$ETCDC" ctl get --prefix "$1" --keys-only | xargs)" = "$2" ]; }

v2 set /service/pg/members/pg1 one --ttl 500
v2 set /service/pg/members/pg2 two
v2 mk /service/pg/empty
members="/service/pg/members/pg1 /service/pg/members/pg2"
migrate 0 /service --no-markers
expect_finding "empty directory" /service/pg/empty/
expect has_keys /service "$members"
migrate 0 /service --no-markers --verify
migrate 3 /service --verify
expect_finding "only over v2" /service/pg/members/

# It removes the markers of an earlier run, but not those above its paths, or of other writers.
migrate 0 /service
migrate 3 /service --no-markers --verify
expect_finding "only over v3" /service/pg/members/
v3 mk /service/pg/theirs
v2 mk /service/pg/theirs
migrate 0 /service/pg --no-markers
expect has_keys /service "/service/ $members /service/pg/theirs/"

# A follower writes none either, and still copies the delete of a directory.
"$ETCDC" migrate "${sides[@]}" /service --follow --no-markers >"$SCRATCH/follower" 2>&1 &
pids[1]=$!
wait_until grep -qs Following "$SCRATCH/follower"
v2 mk /service/other/empty
v2 rm --recursive /service/pg/members
v2 set /service/other/members/pg3 three
wait_until has_keys /service "/service/other/members/pg3 /service/pg/theirs/"
kill -TERM "${pids[1]}"
expect wait "${pids[1]}"
unset 'pids[1]'
expect has_keys /service "/service/other/members/pg3 /service/pg/theirs/"

for option in --directory-ttls --renumber; do
    migrate 2 --no-markers $option
    expect_err_has "--no-markers and $option exclude each other"
done

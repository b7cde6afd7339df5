#!/usr/bin/env bash
# `etcdc migrate` without --follow.
set -euo pipefail
# shellcheck source=cli/tests/migration/sides.sh
. "$(dirname "$0")/migration/sides.sh"

# Values, empty directories and TTLs arrive. Neither the source nor, in a dry run, the destination changes.
v2 set /a/text $'ü\n%20'; v2 mk /a/empty; v2 set /a/ttl t --ttl 500; v2 set /a/_hidden/key h; v2 mk /a/dir; v2 set /a-b other
fill PUT /auth/users/ann 1 '{"user": "ann", "password": "secret"}'
v2 get /a-b --json; source_before=$out
migrate 0 /a --dry-run -v; expect_finding copy /a/text; expect_out_has "5 to copy"; expect lacks ''
migrate 3 /a --verify; expect_finding "only over v2" /a/empty/; expect lacks ''
migrate 0 a//. /a/text; expect_out_has "5 copied"; expect_finding user ann
expect_out_has --auto-compaction-retention; expect_out_has hidden; expect lacks /a/_; expect lacks /a-
v3 get /a/text --print-value-only; expect_out $'ü\n%20'
v3 ls /a/empty; expect_out ""
v3 get /a/ttl --json; expect grep -qE '"ttl":(4[5-9].|500)' "$SCRATCH/out"
migrate 0 /a /a/_hidden; expect_out_has "2 copied, 0 deleted, 5 the same"
migrate 0 /a --json; expect_json "$SCRATCH/out"; expect has /a/_hidden/ h
migrate 0 /a /a/_hidden --verify
v2 get /a-b --json; expect_out "$source_before"
v3 set /a/ttl t; v3 set /a/text x; v3 set $'/a/\e' x
migrate 3 /a --verify; expect_finding "TTL on one side" /a/ttl; expect_finding "other value" /a/text; expect_finding "only over v3" '/a/\x1b'
migrate 1 /missing
migrate 2 /..
migrate 2 --verify --follow

# Its own copies follow the source, also to another kind. What others have written or deleted stays.
fill PUT '/keys/b/{}' 7; v2 mk /b/7; v2 set /b/8/in 8
migrate 0 /b
v2 set /b/0 new; v2 rm /b/1; v2 rm /b/6; v2 set /b/6/in 6; v2 rm /b/7 --recursive; v2 set /b/7 7; v2 rm /b/8 --recursive
v3 set /b/2 theirs; v3 rm /b/3; v3 set /b/4 4; v2 rm /b/4; v3 set /b/8/more more
migrate 0 /b --dry-run
migrate 0 /b; expect_finding "newer over v3" /b/3; expect has /b/ "new theirs 4 5 6 7 8 more"; expect test -n "$(field /b/8/ Version)"
v2 set /b/2 both; v2 set /b/x x; v3 set /b/x theirs; v2 set /b/y/in y; v3 set /b/y file; v2 set /b/z z; v3 set /b/z/in inner
migrate 3 /b; for path in 2 x y/in z; do expect_finding conflict /b/$path; done
expect has /b/ "new theirs 4 5 6 7 8 more theirs file inner"
migrate 0 /b --force; expect has /b/ "new both 3 5 6 7 more x y z"

# A write that comes between the read of a copy and its update stays too.
v2 set /b/0 overtaken; v2 set /b/5 beside
python3 "$(dirname "$0")/migration/relay.py" "$ETCD_ENDPOINTS" overtaken "$ETCDC" ctl put /b/0 theirs >"$SCRATCH/relay" & pids[1]=$!
wait_until test -s "$SCRATCH/relay"
etcdc migrate --endpoints "$endpoints" --to "$(<"$SCRATCH/relay")" /b; expect_code 3; expect has /b/0 theirs; expect has /b/5 beside
kill_etcd 1

# What v3 cannot hold is named, and the rest is copied.
deep=/c$(printf '/d%.0s' {1..40})
v2 set "$deep/fits" fits; v2 set "$deep/d/key" deep; v2 set /c/small small; fill PUT /keys/c/nul%00name 1
for size in 1600000 2200000; do v2 set /c/$size - < <(head -c $size /dev/zero | tr '\0' x); done
for mode in --dry-run --renumber; do
    migrate 7 /c $mode; expect_finding "too deep" "$deep/d/key"; expect_finding "NUL in a name" /c/nul
    expect_finding "too large" /c/1600000; expect_finding "too large" /c/2200000
done
expect has /c/ "fits small"

# v2 does not tell bytes that are not UTF-8. A real U+FFFD is copied.
v2 set $'/odd/\ufffd\u009b' $'\ufffd'; fill PUT /keys/odd/value 1 value=caf%e9; fill PUT /keys/odd/in/%fe 1
for mode in --dry-run --verify --follow -v; do
    migrate 10 /odd $mode; expect_err_has "the value of '/odd/value'"; expect_err_has "the name '/odd/in/"; expect lacks /odd
done
v2 set /odd/value café; v2 rm --recursive /odd/in
migrate 0 /odd -v; expect_finding copy $'/odd/\ufffd\\xc2\\x9b'; expect has /odd/ $'café \ufffd'
migrate 0 /odd --verify; v2 set $'/odd/\u009b' new
out=$(python3 "$(dirname "$0")/terminal.py" "$ETCDC" migrate "${sides[@]}" /odd --dry-run --json -v); expect_out_has '\u009b"}'

# Nothing is copied if a directory would lose its TTL, also one above the path.
v2 mk /brief --ttl 500; v2 set /brief/in/key key
for path in /brief /brief/in/key; do
    for mode in --dry-run --no-markers --force; do
        migrate 7 $path $mode; expect_finding "directory TTL" /brief/; expect_out_has --directory-ttls
    done
done
migrate 7 /brief/in --directory-ttls; expect_finding "directory TTL" /brief/; expect lacks /brief
v3 set /brief/in/key key
migrate 3 /brief --verify; expect_finding "TTL on one side" /brief/
migrate 3 /brief --verify --no-markers; expect_finding "directory TTL" /brief/
v2 rm --recursive /brief

# A queue is refused without new names. With them, each entry arrives once, whenever the copy is killed and with two copies at a time.
fill PUT '/keys/d/keys/{}' 300; fill POST /keys/d/queue 300; v2 set /d/ids/00000000000000000001 id
migrate 7 /d; expect_finding "in-order keys" /d/queue/; expect_out_has --renumber; expect lacks /d/
mkfifo "$SCRATCH/lines"
for lines in 1 50 100 100 1; do
    "$ETCDC" migrate "${sides[@]}" /d --renumber -v >"$SCRATCH/lines" & pids[1]=$!
    { grep -cm $lines '^copy' >/dev/null || true; kill_etcd 1; } <"$SCRATCH/lines"
done
v2 rm /d/keys/0; v2 set /d/keys/1 new; fill POST /keys/d/queue 100
"$ETCDC" migrate "${sides[@]}" /d --renumber >/dev/null & pids[1]=$!
migrate 0 /d --renumber; expect_finding "numbered names" /d/ids/
expect wait "${pids[1]}"; unset 'pids[1]'
migrate 7 /d --dry-run; expect_out_has " 0 to delete"
migrate 0 /d --verify; expect has /d/queue/ "$(echo {0..299} {0..99})"; expect has /d/ids/00000000000000000001 id
last=$("$ETCDC" ctl get --prefix /d/queue/ --keys-only | grep . | tail -n 1)
expect test "$((10#${last##*/}))" -le "$(field /d/queue/ ModRevision)"

# On the same cluster, a user who is limited to the root is enough, and the records are not in the tree.
here() { etcdc ctl --endpoints "$endpoints" "$@"; expect_code 0; }
here role add team; here role grant-permission team readwrite --prefix '/my team/'; here user add bob:secret; here user grant-role bob team
here user add root:secret; here auth enable
etcdc migrate --endpoints "$endpoints" /a-b --to-v3-root 'my team/' --to-user bob <<<secret; expect_code 0
ETCD_PASSWORD=secret v3 --endpoints "$endpoints" --user bob --v3-root '/my team' ls --recursive; expect_out /a-b

# Once the source has been emptied for the upgrade, another run keeps the copies.
for path in a a-b b c d odd; do v2 rm /$path --recursive; done
migrate 1; expect has /c/ "fits small"
migrate 1 /c; expect has /c/ "fits small"
migrate 0 --force; expect lacks /c/

# A store that has only hidden keys is not an emptied one.
v2 set /_only/key old; migrate 0 / /_only --to-v3-root /hidden
v2 set /_only/key new; migrate 0 / /_only --to-v3-root /hidden; expect has /hidden/_only/ new

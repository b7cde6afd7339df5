#!/usr/bin/env bash
# Each shell completes the commands and options that the help lists, and file names where they belong.
set -euo pipefail
export LC_ALL=C.UTF-8
here=$(cd "$(dirname "$0")" && pwd)

options_of() { "$ETCDC" help "$@" | grep -oP '^  (-[a-z], | {4})--[a-z0-9-]+' | grep -oE -- '-[a-z0-9-]+' | sort | xargs; }

# Lines of "TYPED|CANDIDATES".
{
    echo "etcdc -|$(options_of)"
    for command in $("$ETCDC" --help | sed -nE '/^Commands:/,/^$/s/^  ([a-z][a-z0-9-]*) .*/\1/p' | grep -vxE 'ctl|help'); do
        echo "etcdc $command -|$(options_of "$command")"
    done
    cat <<'END'
etcdc m|members migrate mk
etcdc se|serve-v2 set
etcdc -vv --json wa|watch
etcdc --endpoints http://127.0.0.1:1,http://127.0.0.1:2 wa|watch
etcdc --endpoints=http://127.0.0.1:1 --timeout=1 watch --co|--count
etcdc --user 'a b' wa|watch
etcdc get --protocol |auto v2 v3
etcdc get --timeout |
etcdc get --cacert my|my ca.pem
etcdc get /a --cacert=ce|--cacert=cert.pem
etcdc migrate --to-cacert ce|cert.pem
etcdc ctl l|lease lock
etcdc ctl -w json endpoint h|hashkv health
etcdc ctl lock --sh|--shared
etcdc ctl del a --pre|--prefix --prev-kv
etcdc ctl hi|history
etcdc ctl import ce|cert.pem
etcdc ctl snapshot save ce|cert.pem
etcdc set /a - < ce|cert.pem
END
} >"$SCRATCH/etcdc.expected"
# The scripts that `etcdc ctl completion` prints are for a link named etcdctl.
cat >"$SCRATCH/etcdctl.expected" <<'END'
etcdctl l|lease lock
etcdctl --endpoints=http://a:1 downgrade v|validate
etcdctl make-mirror --dest-p|--dest-password --dest-prefix
etcdctl get --cacert ce|cert.pem
END
mkdir "$SCRATCH/bin" "$SCRATCH/files"
ln -s "$ETCDC" "$SCRATCH/bin/etcdc"
ln -s "$ETCDC" "$SCRATCH/bin/etcdctl"
cd "$SCRATCH/files"
touch 'my ca.pem' cert.pem

# completes SHELL PROGRAM SCRIPT
completes() {
    cut -d '|' -f 1 "$SCRATCH/$2.expected" |
        PATH=$SCRATCH/bin:$PATH HOME=$(mktemp -d "$SCRATCH/home.XXXXXX") timeout 60 python3 "$here/complete.py" "$1" "$3" |
        diff -U 0 --label expected --label "$2 in $1" "$SCRATCH/$2.expected" - >&2
}

failed=0
for shell in bash zsh fish; do
    if ! command -v $shell >/dev/null; then
        echo "SKIPPED: etcdc: completion: $shell is missing" >&2
        continue
    fi
    "$ETCDC" ctl completion $shell >"$SCRATCH/script"
    completes $shell etcdc "$here/../completions/etcdc.$shell" || failed=1
    completes $shell etcdctl "$SCRATCH/script" || failed=1
done
exit $failed

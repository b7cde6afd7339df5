#!/usr/bin/env bash
# Each shell completes exactly the commands and options in the tables of main.c and options.c.
set -euo pipefail
export LC_ALL=C.UTF-8
here=$(cd "$(dirname "$0")" && pwd)
source=$here/..

# Lines of "COMMAND OPTION..." and of "OPTION required|no [LETTER]".
commands=$(sed -nE '/",$/N; s/^ *\{"([^"]+)", command_.*"([^"]*)"\},$/\1\2/p' "$source/main.c" | sed -E 's/ ([a-z])/ --\1/g')
options=$(sed -nE "/these abbreviations/q; s/^ *\{\"([^\"]+)\", ([a-z]+)_argument, NULL, ('(.)')?.*/--\1 \2 \4/p" "$source/options.c")
help=$("$ETCDC" --help)

sorted() { tr -s ' ' '\n' <<<"$1" | sort | xargs; }

# Prints lines of "TYPED|CANDIDATES".
cases() {
    local global='' option argument letter command own
    while read -r option argument letter; do
        [[ $commands == *" $option "* ]] || global+=" $option ${letter:+-$letter}"
    done <<<"$options"
    echo "etcdc |$(sorted "ctl help $(cut -d ' ' -f 1 <<<"$commands")")"
    echo "etcdc -|$(sorted "$global")"
    while read -r command own; do
        echo "etcdc $command -|$(sorted "$global $own")"
    done <<<"$commands"

    while read -r option argument letter; do
        [ "$argument" = required ] || continue
        # A value is not the command.
        echo "etcdc $option get ls --tr|--tree"
        command=$(grep -m 1 -e " $option " <<<"$commands" | cut -d ' ' -f 1 || true)
        if [[ $help == *" $option FILE"* ]]; then
            echo "etcdc $command $option my|my ca.pem"
            echo "etcdc ${command:-get} /a $option=ce|$option=cert.pem"
        elif [ "$option" = --protocol ]; then
            echo "etcdc $option |auto v2 v3"
        else
            echo "etcdc $command $option |"
        fi
    done <<<"$options"

    cat <<'END'
etcdc m|members migrate mk
etcdc -vv --json wa|watch
etcdc --endpoints http://127.0.0.1:1,http://127.0.0.1:2 wa|watch
etcdc --endpoints=http://127.0.0.1:1 --timeout=1 watch --co|--count
etcdc --user 'a b' wa|watch
etcdc --user=m|
etcdc --ttl |
etcdc --ttl 5 se|set
etcdc --recursive wa|watch
etcdc set ls watch --t|--timeout --ttl
etcdc get |
etcdc ctl l|lease lock
etcdc ctl -w json endpoint h|hashkv health
etcdc ctl lock --sh|--shared
etcdc ctl del a --pre|--prefix --prev-kv
etcdc ctl hi|history
etcdc ctl import ce|cert.pem
etcdc ctl snapshot save ce|cert.pem
etcdc set /a -- --t|
etcdc set /a - < ce|cert.pem
END
}

cases >"$SCRATCH/expected"
# The scripts that `etcdc ctl completion` prints are for a link named etcdctl.
cat >"$SCRATCH/expected-etcdctl" <<'END'
etcdctl l|lease lock
etcdctl --endpoints=http://a:1 downgrade |cancel enable validate
etcdctl make-mirror --dest-p|--dest-password --dest-prefix
etcdctl --cacert ce|cert.pem
END
mkdir "$SCRATCH/bin"
ln -s "$ETCDC" "$SCRATCH/bin/etcdctl"
mkdir "$SCRATCH/files"
cd "$SCRATCH/files"
touch 'my ca.pem' cert.pem
failed=0
for shell in bash zsh fish; do
    if ! command -v $shell >/dev/null; then
        echo "SKIPPED: etcdc: completion: $shell is missing" >&2
    elif ! cut -d '|' -f 1 "$SCRATCH/expected" |
        PATH=${ETCDC%/*}:$PATH HOME=$SCRATCH timeout 60 python3 "$here/complete.py" $shell "$source/completions/etcdc.$shell" |
        diff -U 0 --label expected --label $shell "$SCRATCH/expected" - >&2; then
        echo "${0##*/}: $shell does not complete what etcdc accepts: update cli/completions/etcdc.$shell" >&2
        failed=1
    elif ! "$ETCDC" ctl completion $shell >"$SCRATCH/script" || ! cut -d '|' -f 1 "$SCRATCH/expected-etcdctl" |
        PATH=$SCRATCH/bin:$PATH HOME=$SCRATCH/bin timeout 60 python3 "$here/complete.py" $shell "$SCRATCH/script" |
        diff -U 0 --label expected --label $shell "$SCRATCH/expected-etcdctl" - >&2; then
        echo "${0##*/}: $shell does not complete etcdctl: update cli/ctl/completion.c" >&2
        failed=1
    fi
done
exit $failed

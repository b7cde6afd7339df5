#!/usr/bin/env bash
# An export that fails or is interrupted cannot pass for a whole one.
set -euo pipefail
# shellcheck source=cli/tests/expect.sh
. "$(dirname "$0")/expect.sh"

export ETCDCTL_COMMAND_TIMEOUT=30s
start_cluster "$SCRATCH" --unsafe-no-fsync
source_url=${client_urls[0]}
cd "$SCRATCH"
expect_unfinished() { etcdc ctl import part; expect_code 3; expect_err_has "cut short"; }

# Lines of 256 bytes end where buffers and blocks do.
seq -f "{\"key\":\"a/%04g\",\"value\":\"$(printf '%0228d' 0)\"}" 2000 >whole
etcdc ctl --endpoints "$source_url" import whole; expect_code 0
etcdc ctl --endpoints "$source_url" export a/; expect_code 0; cmp whole out
etcdc ctl --endpoints "$source_url" export none/; expect_code 0; cmp /dev/null out

# start_export [FLAG...]: it cannot finish before end_export reads its pipe.
mkfifo pipe
start_export() {
    "$ETCDC" ctl --endpoints "$source_url" export a/ "$@" >pipe 2>export.err &
    exporter=$! ran="etcdc ctl export a/ $*"
    exec 3<pipe
    : >part
}
read_beginning() { dd bs=8192 count=1 iflag=fullblock status=none <&3 >>part; }
# end_export EXIT_CODE
end_export() {
    cat <&3 >>part
    code=0
    wait "$exporter" 2>/dev/null || code=$?
    expect_code "$1"
    expect_unfinished
}

for signal in TERM KILL; do
    start_export; read_beginning
    kill -s $signal "$exporter"
    end_export $((128 + $(kill -l $signal)))
done

code=0
{ (ulimit -c 0 -f 64; exec "$ETCDC" ctl --endpoints "$source_url" export a/ >part) || code=$?; } 2>/dev/null
expect_code $((128 + $(kill -l XFSZ))); expect_unfinished
code=0
(trap '' XFSZ; ulimit -f 64; exec "$ETCDC" ctl --endpoints "$source_url" export a/ >part 2>/dev/null) || code=$?
expect_code 6; expect_unfinished

# A signal before the first key. With job control, the export does not ignore SIGINT.
freeze_etcd 0
for signal in TERM INT; do
    set -m; start_export --debug; set +m
    wait_until test -s export.err
    kill -s $signal "$exporter"
    end_export $((128 + $(kill -l $signal)))
    rm export.err
done
thaw_etcd 0

start_export --max-recv-bytes 30000 --command-timeout 3s; read_beginning
kill_etcd 0
end_export 1
grep -q "the export is incomplete" export.err || fail "expected a failure after the first page"

etcdc ctl import < <("$ETCDC" ctl --endpoints "$source_url" export a/ 2>/dev/null); expect_code 3; expect_err_has "Nothing was written."

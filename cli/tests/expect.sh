# Runs etcdc, and says what differs from what is expected. Read by the tests beside it; ETCDC is the program, SCRATCH a directory
# for their files.

# That bash writes what it is told as \u202e, and a decimal point.
export LC_ALL=C.UTF-8

# A wait can fail before the first etcdc.
ran='' out='' err=''

# etcdc ARGUMENT...: fills $code (124 after a minute), $out and $err. The output loses its last newlines: where they count, compare $SCRATCH/out.
etcdc() {
    code=0
    timeout 60 "$ETCDC" "$@" >"$SCRATCH/out" 2>"$SCRATCH/err" || code=$?
    out=$(tr -d '\0' <"$SCRATCH/out") err=$(tr -d '\0' <"$SCRATCH/err")
    ran="etcdc $*"
}

fail() {
    echo "${0##*/}: ${ran:0:300}: $1" >&2
    echo "exit code ${code:-?}; stdout: ${out:0:2000}" >&2
    echo "stderr: ${err:0:2000}" >&2
    exit 1
}

expect_code() { [ "$code" = "$1" ] || fail "expected the exit code $1"; }
expect_out() { [ "$out" = "$1" ] || fail "expected on stdout: $1"; }
expect_out_has() { [[ $out == *"$1"* ]] || fail "expected in stdout: $1"; }
expect_err() { [ "$err" = "$1" ] || fail "expected on stderr: $1"; }
expect_err_has() { [[ $err == *"$1"* ]] || fail "expected in stderr: $1"; }

# by_api V2 V3: what etcd tells with its v2 API, and what without. A watch on v3 knows no more than created, set and deleted.
by_api() { case ${ETCD_TEST_SERVER:-3.4} in 3.4) echo "$1" ;; *) echo "$2" ;; esac; }

# expect_json FILE: a JSON object on each line, and one at least.
expect_json() {
    python3 -c '
import json, sys
lines = open(sys.argv[1], "rb").read().split(b"\n")
assert lines.pop() == b"" and lines
assert all(isinstance(json.loads(line.decode("utf-8")), dict) for line in lines)' "$1" || fail "no JSON: $(head -c 500 "$1")"
}

# wait_until COMMAND...: at most 30 seconds.
wait_until() {
    local deadline=$((SECONDS + 30))
    until "$@"; do
        [ $SECONDS -lt $deadline ] || { code=; fail "in vain waited 30 s until: $*"; }
        sleep 0.05
    done
}

# is_healthy [OPTION...]: whether all members are, as etcdc says; silent.
is_healthy() { "$ETCDC" "$@" health >/dev/null 2>&1; }

# For the tests that kill, freeze or restart an etcd of their own.
# shellcheck source=scripts/etcd-cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../scripts/etcd-cluster.sh"
trap stop_cluster EXIT

# freeze_etcd MEMBER: each of its threads has stopped when this returns, which the signal alone does not promise.
freeze_etcd() {
    kill -STOP "${pids[$1]}"
    wait_until has_stopped "${pids[$1]}"
}
has_stopped() { ! grep -qv 'T (stopped)' <<<"$(grep -hE '^State:' /proc/"$1"/task/*/status)"; }
thaw_etcd() { kill -CONT "${pids[$1]}"; }

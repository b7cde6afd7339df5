#!/usr/bin/env bash
# Users, passwords from the environment and from a terminal, and colours, which only a terminal gets.
set -euo pipefail
. "$(dirname "$0")/expect.sh"

# in_terminal COMMAND: stdout gets what the terminal shows; its stdin is typed.
in_terminal() { SHELL=/bin/sh script -qec "$1" /dev/null; }
escape=$'\033['

"$ETCDC" mk /colours/dir
# shellcheck disable=SC2089,SC2090 # the inner shell's
show="\"$ETCDC\" ls /colours"
[[ $(env -u NO_COLOR TERM=xterm SHELL=/bin/sh script -qec "$show" /dev/null </dev/null) == *"$escape"* ]] || { ran=$show; fail "expected colours on a terminal"; }
[[ $(NO_COLOR=1 TERM=xterm in_terminal "$show" </dev/null) != *"$escape"* ]] || { ran=$show; fail "expected no colours with NO_COLOR"; }
[[ $(TERM=dumb in_terminal "$show" </dev/null) != *"$escape"* ]] || { ran=$show; fail "expected no colours with TERM=dumb"; }
etcdc ls /colours; [[ $out != *"$escape"* ]] || fail "expected no colours in a file"

python3 - "$ETCD_ENDPOINTS" "$(by_api v2 v3)" <<'END'
import json, sys, urllib.request
def ask(method, path, body):
    data = json.dumps(body).encode()
    urllib.request.urlopen(urllib.request.Request(sys.argv[1] + path, data, {"Content-Type": "application/json"}, method=method)).read()
if sys.argv[2] == "v2":
    ask("PUT", "/v2/auth/users/root", {"user": "root", "password": "s3cret"})
    ask("PUT", "/v2/auth/enable", {})
else:
    ask("POST", "/v3/auth/user/add", {"name": "root", "password": "s3cret"})
    ask("POST", "/v3/auth/role/add", {"name": "root"})
    ask("POST", "/v3/auth/user/grant", {"user": "root", "role": "root"})
    ask("POST", "/v3/auth/enable", {})
END
ETCD_PASSWORD=s3cret etcdc --user root set /u v; expect_code 0
ETCD_USER=root ETCD_PASSWORD=s3cret etcdc get /u; expect_code 0; expect_out v
ETCD_USER=root ETCD_PASSWORD='"s3cret"' etcdc get /u; expect_code 6; expect_err_has "ETCD_PASSWORD has quotes around it"
# The login of etcdctl's variables counts, unless --user or ETCD_USER gives one.
ETCD_USER=root ETCD_PASSWORD=s3cret ETCDCTL_USER=root:wrong etcdc set /u v; expect_code 0
ETCDCTL_USER=root:s3cret etcdc set /u v; expect_code 0
ETCDCTL_USER=root:wrong etcdc set /u v; expect_code 6
ETCDCTL_USER=root:wrong ETCDCTL_PASSWORD=wrong ETCD_PASSWORD=s3cret etcdc --user root set /u v; expect_code 0
# Without v2, the members are told to users alone.
etcdc health; expect_code "$(by_api 0 7)"
ETCD_PASSWORD=geheim etcdc --user root get /u; expect_code 6; expect_out ""
expect_err_has "etcdc: get /u: $(by_api 110 "wrong user name or password for 'root'")"
ETCD_PASSWORD=geheim etcdc --json --user root get /u; expect_code 6; expect_json "$SCRATCH/err"; expect_err_has 110
[[ $err != *geheim* ]] || fail "the password shows"
ETCD_PASSWORD=s3cret etcdc -vv --user root get /u; expect_code 0; [[ $err != *s3cret* ]] || fail "the password shows"
ETCD_PASSWORD=x etcdc --user a:geheim get /u; expect_code 2; expect_err_has "without a colon"; [[ $err != *geheim* ]] || fail "the password shows"
# Without a terminal: a session of its own has none.
code=0
err=$(setsid -w "$ETCDC" --user root get /u 2>&1 </dev/null) || code=$?
ran="etcdc --user root get /u, without a terminal" out=; expect_code 2; expect_err_has "set ETCD_PASSWORD"

# Typed when it is asked for, and not before, since the terminal shows what it gets earlier.
rm -f "$SCRATCH/typed" "$SCRATCH/shown"
mkfifo "$SCRATCH/typed"
: >"$SCRATCH/shown"
ran="etcdc --user root get /u, in a terminal"
in_terminal "\"$ETCDC\" --user root get /u" <"$SCRATCH/typed" >"$SCRATCH/shown" &
session=$!
exec 9>"$SCRATCH/typed"
wait_until grep -q 'Password of root: ' "$SCRATCH/shown"
echo s3cret >&9
code=0
wait "$session" || code=$?
exec 9>&-
out=$(tr -d '\r' <"$SCRATCH/shown") err=
expect_code 0; expect_out $'Password of root: \nv'

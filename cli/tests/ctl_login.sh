#!/usr/bin/env bash
# `etcdc ctl`: passwords from stdin, empty passwords, tokens, and an endpoint that is a socket.
set -euo pipefail
. "$(dirname "$0")/expect.sh"
cd "$SCRATCH"

start_cluster "$SCRATCH" --bcrypt-cost 4
url=$endpoints
# The flag for the socket must repeat the URL, which is known only now.
kill_etcd 0
start_etcd 0 --listen-client-urls "$url,unix://socket:0"
export ETCDCTL_ENDPOINTS=$url ETCDCTL_COMMAND_TIMEOUT=30s
wait_until is_healthy --endpoints "$url"

# token_of USER PASSWORD: fails if etcd refuses the login.
token_of() {
    python3 -c 'import json, sys, urllib.request
request = json.dumps({"name": sys.argv[2], "password": sys.argv[3]}).encode()
print(json.load(urllib.request.urlopen(sys.argv[1] + "/v3/auth/authenticate", request))["token"])' "$url" "$@" 2>/dev/null
}

without_terminal() {
    local program=$ETCDC
    ETCDC=setsid etcdc -w "$program" "$@"
}

# on_terminal SCRIPT [PROMPT ANSWER]...: fills $out with what the terminal has shown.
on_terminal() {
    ran=$1
    out=$(timeout 60 python3 -c 'import os, pty, signal, sys
child, terminal = pty.fork()
if child == 0:
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    os.execvp("sh", ["sh", "-c", sys.argv[1] + "; echo finished"])
for prompt, answer in zip(sys.argv[2::2] + ["finished"], sys.argv[3::2] + [""]):
    shown = b""
    while not shown.endswith(prompt.encode()):
        shown += os.read(terminal, 1)
    print(shown.decode())
    if answer:
        os.write(terminal, answer.encode() + b"\n")
os.waitpid(child, 0)' "$@") || fail "a prompt is missing"
}

for socket in socket:0 "$PWD/socket:0"; do
    etcdc ctl --endpoints "unix:$socket" endpoint health; expect_code 0; expect_out_has "unix:$socket is healthy"
done

without_terminal ctl user add root <<<$'one\ntwo'; expect_code 128; expect_err_has "different"
without_terminal ctl user add root <<<$'a b\r\na b\r'; expect_code 0
etcdc ctl user add certified --interactive=false </dev/null; expect_code 128; expect_err_has "stdin has no password"
etcdc ctl user add certified --interactive=false <<<''; expect_code 0; expect_err_has "needs a certificate"
# Files that were saved on Windows.
etcdc ctl user add wide --interactive=false < <(printf 's\0e\0c\0\r\0\n\0'); expect_code 128; expect_err_has UTF-8
etcdc ctl user add marked --interactive=false <<<$'\ufeffsecret\r'; expect_code 0
etcdc ctl user add unset:; expect_code 0
etcdc ctl auth enable; expect_code 0

without_terminal ctl --user root put k v <<<'a b'; expect_code 0; expect_out OK
without_terminal ctl --user root get k <<<'a'; expect_code 2
expect_err_has "Error: etcdserver: authentication failed, invalid user ID or password"
etcdc ctl --user 'root:a b' --password '' get k; expect_code 0

# With a terminal, stdin is left to the script. A mirror says whose password it wants, so that none goes to the wrong cluster.
# shellcheck disable=SC2016 # the terminal's shell expands it
{
    on_terminal 'echo next-line | { "$ETCDC" ctl --user root get k; cat; }' 'Password of root: ' 'a b'; expect_out_has next-line
    [[ $out != *'a b'* ]] || fail "the terminal has shown the password"
    # Ctrl-C reaches the script too, and the echo comes back.
    on_terminal 'trap "echo interrupted" INT; "$ETCDC" ctl --user root get k; echo "code $?"; stty -a' 'Password of root: ' $'\x03'
    expect_out_has interrupted; expect_out_has "code 130"; expect_out_has " echo "
    # So it does after any other signal.
    on_terminal '"$ETCDC" ctl --user root get k & while stty -a | grep -q " echo "; do :; done; kill $!; wait; stty -a'
    expect_out_has " echo "
    # A raw terminal still ends the line with Enter, and gets its modes back. Ctrl-Z would let the shell turn the echo on.
    on_terminal 'stty -icanon -icrnl -echo; "$ETCDC" ctl --user root get k; echo "code $?"; stty -a' 'Password of root: ' $'a b\r'
    expect_out_has "code 0"; expect_out_has " -echo "; expect_out_has " -icanon "
    on_terminal '"$ETCDC" ctl --user root get k & while stty -a | grep -q " echo "; do :; done; stty -a; kill $!; wait'
    expect_out_has "susp = <undef>"
    # Ctrl-D gives up. The line of stdin must not become somebody's password.
    on_terminal 'echo data | { "$ETCDC" ctl --user root get k; cat; }' 'Password of root: ' $'\x04'
    expect_out_has "cannot be read from the terminal"; expect_out_has data
    on_terminal '"$ETCDC" ctl --user root make-mirror "$ETCDCTL_ENDPOINTS" --dest-user root' \
        'Password of root at the destination: ' 'a b' 'Password of root: ' wrong
    expect_out_has "Error: etcdserver: authentication failed"
}

# Without a terminal, the password is the first line, and the command gets the rest.
ran="etcdc ctl, without a terminal"
out=$(setsid -w "$ETCDC" ctl --user root lock job cat <<<$'a b\nrest'); expect_out rest
out=$(setsid -w "$ETCDC" ctl --user root txn <<<$'a b\n\nget k\n\n' | xargs); expect_out "SUCCESS k v"
err=$(setsid -w "$ETCDC" ctl --user root get k 2>&1 </dev/null) || true; expect_err_has "stdin has no password"

token_of marked secret >/dev/null || fail "the byte order mark is part of the password"

# Nobody logs in with an empty password, and such a user can get a real one.
for user in certified unset; do
    ! token_of $user '' || fail "the empty password of $user is accepted"
done
export ETCDCTL_USER='root:a b'
etcdc ctl user passwd certified --interactive=false <<<'new'; expect_code 0
etcdc ctl user passwd certified --interactive=false <<<''; expect_code 128
token=$(token_of certified new)

# A token wins over a user, unless only the user is a flag. It appears in no message.
etcdc ctl --auth-jwt-token "$token" get k; expect_code 1; expect_err_has "Error: etcdserver: permission denied"
ETCDCTL_USER='' ETCDCTL_AUTH_JWT_TOKEN=$(token_of root 'a b') etcdc ctl get k --print-value-only; expect_out v
ETCDCTL_AUTH_JWT_TOKEN=stale.1 etcdc ctl --user 'root:a b' get k --print-value-only; expect_out v
etcdc ctl --auth-jwt-token secret.1 --debug get k; expect_code 1; expect_err_has "etcdserver: invalid auth token"
[[ $err != *secret.1* ]] || fail "the message has the token"
etcdc ctl --auth-jwt-token $'secret.1\r' get k; expect_code 128; expect_err_has "--auth-jwt-token"; expect_err_has "carriage return"
ETCDCTL_USER='' ETCDCTL_AUTH_JWT_TOKEN=$(token_of root 'a b') etcdc ctl --auth-jwt-token '' get k; expect_code 1

# A password is sent as it is, and a refusal says what is suspicious about it.
ETCDCTL_USER='"root:a b"' etcdc ctl get k; expect_code 2; expect_err_has "ETCDCTL_USER has quotes around it"
ETCDCTL_USER=root ETCDCTL_PASSWORD=$'a b\r' etcdc ctl get k; expect_code 2; expect_err_has "ETCDCTL_PASSWORD ends with a carriage return"

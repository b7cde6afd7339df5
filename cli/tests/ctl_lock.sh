#!/usr/bin/env bash
# A program under `etcdc ctl lock` does not outlive its lock, and neither do the processes that it starts.
# shellcheck disable=SC2016 # the programs expand their own variables
set -euo pipefail
. "$(dirname "$0")/expect.sh"
cd "$SCRATCH"
export ETCDCTL_COMMAND_TIMEOUT=30s

declare -A holders
# After a failure, nothing is left behind.
trap 'xargs kill -KILL "${holders[@]}" < <(cat ./*.pids) 2>/dev/null || true' EXIT

# hold NAME TTL SCRIPT [PREFIX...]: the script writes the IDs of its processes to NAME.pids, which is "$0", when it is ready.
hold() {
    ran="etcdc ctl lock $1" out='' err=''
    env --default-signal "${@:4}" "$ETCDC" ctl lock "$1" --ttl "$2" -- sh -c "$3" "$1.pids" >/dev/null 2>"$1.err" &
    holders[$1]=$!
    wait_until test -s "$1.pids"
}
has_ended() { ! kill -0 "$1" 2>/dev/null; }
finish() {
    wait_until has_ended "${holders[$1]}"
    code=0
    wait "${holders[$1]}" || code=$?
    err=$(<"$1.err")
    unset "holders[$1]"
}
is_free() { [ -z "$("$ETCDC" ctl get "$1/" --prefix --keys-only)" ]; }
# The next holder looks for the processes of the previous one.
expect_none_left() {
    etcdc ctl lock "$1" -- sh -c 'for pid in $(cat "$0"); do ! kill -0 "$pid" 2>/dev/null || echo "$pid"; done' "$1.pids"
    expect_code 0; expect_out ""
    : >"$1.pids"
}

# A child, an orphan in a session of its own, and the shell.
family='sleep 600 & orphan=$(setsid sleep 600 >/dev/null & echo $!); echo $! $orphan $$ >"$0"; wait'
stubborn="trap '' TERM; $family"

# etcdc is killed or stopped. These wait for their TTL side by side, each with the next holder in the queue.
waiters=()
for signal in KILL STOP; do
    hold "$signal" 6 "$stubborn"
    [ $signal = STOP ] || disown "${holders[$signal]}"
    kill "-$signal" "${holders[$signal]}"
    (SCRATCH=$(mktemp -d ./next.XXXXXX); expect_none_left "$signal") &
    waiters+=($!)
done

for signal in TERM INT HUP QUIT; do
    hold "$signal" 600 "$family"
    kill "-$signal" "${holders[$signal]}"
    finish "$signal"; expect_code 143
    expect_none_left "$signal"

    env --default-signal "$ETCDC" ctl elect "leader-$signal" me >"$signal.out" &
    holders[elect]=$!
    wait_until test -s "$signal.out"
    kill "-$signal" $!
    : >elect.err
    finish elect; expect_code 0
    is_free "leader-$signal" || fail "the leader has stayed after SIG$signal"
done

# Under nohup the program goes on, and what it leaves in the background when it has finished is its own business.
mkfifo go
hold nohup 600 'sleep 600 & echo $! >"$0"; read -r _ <go; exit 7' nohup
kill -HUP "${holders[nohup]}"
is_free nohup && fail "SIGHUP has ended the lock"
echo >go
finish nohup; expect_code 7; expect_err_has "Error: exit status 7"
kill "$(<nohup.pids)" || fail "the background process was ended"
: >nohup.pids

# A child that outlasts SIGTERM keeps the lock. It is killed when the lock is taken away.
hold slow 600 '(trap "touch terminated" TERM; sh -c "echo \$PPID" >"$0"; while :; do sleep 1; done) & wait'
kill "${holders[slow]}"
wait_until test -e terminated
etcdc ctl del slow/ --prefix; expect_out 1
finish slow; expect_code 1; expect_err_has lost
expect_none_left slow

# The program can read its terminal. Ctrl-C also ends a background process, which ignores SIGINT.
ran="etcdc ctl lock, on a terminal"
timeout 60 python3 - "$ETCDC" <<'END' || fail "the program did not get its input"
import os, pty, signal, sys
child, terminal = pty.fork()
if child == 0:
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    script = 'trap "" HUP; sleep 600 & echo $! $$ >terminal.pids; read -r word; echo "got $word"; wait'
    os.execv(sys.argv[1], ["etcdc", "ctl", "lock", "terminal", "--ttl=600", "--", "sh", "-c", script])
os.write(terminal, b"hello\n")
shown = b""
while b"got hello" not in shown:
    shown += os.read(terminal, 100)
os.write(terminal, b"\x03")
os.waitpid(child, 0)
END
expect_none_left terminal

# Readers hold a lock together, with a program or without. A writer waits for them, and holds back a later reader.
has_entries() { [ "$("$ETCDC" ctl get shared/ --prefix --keys-only | grep -c .)" = "$1" ]; }
"$ETCDC" ctl lock --shared shared --ttl 600 >reader.out &
holders[reader]=$!
wait_until test -s reader.out
# The second reader fences a write with its key and revision.
fenced='printf "create(\"%s\") = \"%s\"\n\nput fenced yes\n\n\n" "$ETCD_LOCK_KEY" "$ETCD_LOCK_REV" | tee fenced.txn | "$ETCDC" ctl txn'
etcdc ctl lock --shared shared -- sh -c "$fenced"; expect_code 0; expect_out_has SUCCESS
etcdc ctl txn <fenced.txn; expect_out_has FAILURE
"$ETCDC" ctl lock shared --ttl 600 -- sh -c 'echo writer >>turns' &
holders[writer]=$!
wait_until has_entries 2
"$ETCDC" ctl lock shared --shared --ttl 600 -- sh -c 'echo reader >>turns' &
holders[later]=$!
wait_until has_entries 3
[ ! -e turns ] || fail "somebody has not waited for the first reader"
kill "${holders[reader]}"
for name in reader writer later; do
    : >"$name.err"
    finish $name; expect_code 0
done
[ "$(<turns)" = $'writer\nreader' ] || fail "the later reader has overtaken the writer"
is_free shared || fail "an entry is left"
etcdc ctl lock --help; expect_out_has --shared
etcdc ctl elect --shared shared me; expect_code 1; expect_err_has "has no flag --shared"

# Nobody reads the output.
python3 -c 'import os, subprocess, sys; ends = os.pipe(); os.close(ends[0]); subprocess.run(sys.argv[1:], stdout=ends[1], timeout=60)' \
    "$ETCDC" ctl lock unread --ttl 600 2>/dev/null
is_free unread || fail "SIGPIPE has left the lock behind"

etcdc ctl lock missing ./no-such-program; expect_code 1; expect_err_has "cannot run ./no-such-program"

# A real-time signal ends the program like any other, and its children with it.
hold realtime 600 "$family"
read -r _ _ shell <realtime.pids
kill -RTMIN "$shell"
finish realtime; expect_code $((128 + $(kill -l RTMIN)))
expect_none_left realtime

for waiter in "${waiters[@]}"; do wait "$waiter"; done
unset "holders[KILL]"
kill -CONT "${holders[STOP]}"
finish STOP; expect_code 1; expect_err_has lost

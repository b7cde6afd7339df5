#!/usr/bin/env bash
# check_crashes.sh [barrier|semaphore|kv_queue]...
#
# Runs the participants of these compiled examples, or of all three, as processes on the cluster in ETCD_ENDPOINTS. Kills one and pauses
# another at the critical moment, and fails unless the others go on correctly. Those that get no signal run under WRAPPER if that is set.
set -euo pipefail
cd "$(dirname "$0")"

# Only the sessions that are meant to expire are short, so that a busy machine does not end the others.
short_ttl=3000 long_ttl=60000
patience=30
[ -z "${WRAPPER:-}" ] || patience=120
read -r -a wrapper <<<"${WRAPPER:-env}"

fail() {
    echo "check_crashes.sh: $program: $1" >&2
    tail -n 20 "$folder"/*.out >&2
    exit 1
}

# start WHO COMMAND...: the participant gets a pipe as its input, which stays open because it is opened for writing too.
start() {
    mkfifo "$folder/$1.in"
    : >"$folder/$1.out"
    "${@:2}" <>"$folder/$1.in" >>"$folder/$1.out" 2>&1 &
    echo $! >"$folder/$1.pid"
}

signal() { kill "-$2" "$(<"$folder/$1.pid")"; }
is_running() { signal "$1" 0 2>/dev/null; }
end_work() { echo 1<>"$folder/$1.in"; }

crash() {
    # Otherwise bash would report the death as if it were a failure.
    disown "$(<"$folder/$1.pid")"
    signal "$1" KILL
}

# says WHO LINE: waits until this is the participant's last line. Each one then waits for the next step, so no line is missed.
says() {
    local deadline=$((SECONDS + patience)) was_running
    while :; do
        was_running=yes
        is_running "$1" || was_running=
        [ "$(tail -n 1 "$folder/$1.out")" != "$2" ] || return 0
        [[ $was_running && $SECONDS -lt $deadline ]] || fail "$1 does not say '$2'"
        sleep 0.05
    done
}

# has_said WHO LINE TIMES
has_said() {
    [ "$(grep -cxF "$2" "$folder/$1.out")" = "$3" ] || fail "$1 should have said '$2' $3 times"
}

# ends WHO STATUS
ends() {
    local deadline=$((SECONDS + patience)) status=0
    while is_running "$1"; do
        [ $SECONDS -lt $deadline ] || fail "$1 does not end"
        sleep 0.05
    done
    wait "$(<"$folder/$1.pid")" || status=$?
    [ "$status" = "$2" ] || fail "$1 has ended with $status and not with $2"
}

check_barrier() {
    start slow ./barrier wait "$name" 3 $long_ttl
    says slow "waiting: 1 of 3 have arrived"
    start victim ./barrier wait "$name" 3 $short_ttl
    says slow "waiting: 2 of 3 have arrived"
    crash victim
    says slow "waiting: 1 of 3 have arrived"

    # This is the third arrival, but one of the three is dead.
    start third "${wrapper[@]}" ./barrier wait "$name" 3 $long_ttl
    says third "waiting: 2 of 3 have arrived"
    says slow "waiting: 2 of 3 have arrived"

    # A replacement opens the barrier, and the slow one looks only after the others have left.
    signal slow STOP
    start replacement "${wrapper[@]}" ./barrier wait "$name" 3 $long_ttl
    ends replacement 0
    ends third 0
    signal slow CONT
    ends slow 0
    for who in replacement third slow; do has_said $who passed 1; done

    start reset "${wrapper[@]}" ./barrier reset "$name"
    ends reset 0
}

check_semaphore() {
    start holder "${wrapper[@]}" ./semaphore "$name" 2 $long_ttl
    says holder "has a slot"
    start victim ./semaphore "$name" 2 $short_ttl
    says victim "has a slot"
    start next "${wrapper[@]}" ./semaphore "$name" 2 $long_ttl
    says next "waiting behind 2"
    start paused ./semaphore "$name" 2 $short_ttl
    says paused "waiting behind 3"
    start last "${wrapper[@]}" ./semaphore "$name" 2 $long_ttl
    says last "waiting behind 4"

    # The dead holder's slot goes to the oldest waiter, and to nobody else.
    signal paused STOP
    crash victim
    says next "has a slot"
    says last "waiting behind 2"

    # The entry of the paused one has expired, so it finds only two entries, which must not look like a free slot.
    signal paused CONT
    ends paused 1
    has_said paused "lost its place" 1
    has_said last "has a slot" 0

    end_work holder
    says last "has a slot"
    end_work next
    end_work last
    for who in holder next last; do ends $who 0; done
}

check_kv_queue() {
    for job in build test deploy; do
        start "push-$job" "${wrapper[@]}" ./kv_queue push "$name" $job $job
        ends "push-$job" 0
    done
    start victim ./kv_queue work "$name" $short_ttl
    says victim "took: build"
    start paused ./kv_queue work "$name" $short_ttl
    says paused "took: test"
    start survivor "${wrapper[@]}" ./kv_queue work "$name" $long_ttl
    says survivor "took: deploy"
    end_work survivor
    says survivor waiting

    crash victim
    says survivor "took: build"
    end_work survivor
    says survivor waiting

    # A worker that wakes up after its claim has expired must not remove the job, which another worker has by now.
    signal paused STOP
    says survivor "took: test"
    signal paused CONT
    end_work paused
    says paused "lost: test"
    ends paused 1

    # The worker ends only when the queue is empty.
    end_work survivor
    ends survivor 0
    for job in build test deploy; do has_said survivor "done: $job" 1; done
}

# stop_children SIGNAL
stop_children() {
    for child in $(jobs -p); do kill "-$1" "$child" || true; done
    wait
} 2>/dev/null

[ $# -gt 0 ] || set -- barrier semaphore kv_queue
top=$(mktemp -d "${TMPDIR:-/tmp}/etcd-crashes.XXXXXX")
trap 'stop_children TERM; rm -rf "$top"' EXIT

# The checks mostly wait for sessions to expire, so they run side by side.
echo "== crashes"
checks=()
for program; do
    (
        trap 'stop_children KILL' EXIT
        folder=$top/$program name=/example/${top##*/}/$program
        mkdir "$folder"
        case $program in
            barrier) check_barrier ;;
            semaphore) check_semaphore ;;
            kv_queue) check_kv_queue ;;
            *) echo "check_crashes.sh: there is no check for $program" >&2; exit 2 ;;
        esac
        echo "$program survives a crash"
    ) &
    checks+=($!)
done
failed=0
for check in "${checks[@]}"; do wait "$check" || failed=1; done
[ $failed = 0 ]

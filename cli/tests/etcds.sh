# Starts etcds that a test may kill, freeze and restart; read after expect.sh. SCRATCH is a directory for their files.

run_etcd=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../scripts/run-etcd")
declare -a client_ports=() peer_ports=() pids=()

free_port() {
    local port
    while :; do
        port=$((10000 + RANDOM % 20000))
        (: <"/dev/tcp/127.0.0.1/$port") 2>/dev/null || { echo "$port"; return; }
    done
}

# start_etcd NUMBER [FLAG...]
start_etcd() {
    local number=$1 initial="" scheme=${SCHEME:-http} i
    shift
    for i in "${!peer_ports[@]}"; do initial+=",m$i=http://127.0.0.1:${peer_ports[$i]}"; done
    "$run_etcd" --name "m$number" --data-dir "$SCRATCH/data$number" --log-level error --logger zap \
        --listen-client-urls "$scheme://127.0.0.1:${client_ports[$number]}" \
        --advertise-client-urls "$scheme://127.0.0.1:${client_ports[$number]}" \
        --listen-peer-urls "http://127.0.0.1:${peer_ports[$number]}" \
        --initial-advertise-peer-urls "http://127.0.0.1:${peer_ports[$number]}" \
        --initial-cluster "${initial:1}" "$@" >>"$SCRATCH/log$number" 2>&1 &
    pids[$number]=$!
}

# kill_etcd NUMBER: it is gone when this returns.
kill_etcd() {
    kill -KILL "${pids[$1]}" 2>/dev/null || true
    wait "${pids[$1]}" 2>/dev/null || true
}

stop_all() {
    local i
    for i in "${!pids[@]}"; do kill_etcd "$i"; done
}
trap stop_all EXIT

# start_cluster SIZE [FLAG...]: fills $endpoints.
start_cluster() {
    local size=$1 i
    shift
    for ((i = 0; i < size; i++)); do client_ports[i]=$(free_port) peer_ports[i]=$(free_port); done
    for ((i = 0; i < size; i++)); do start_etcd "$i" "$@"; done
    endpoints=
    for ((i = 0; i < size; i++)); do endpoints+=",${SCHEME:-http}://127.0.0.1:${client_ports[$i]}"; done
    endpoints=${endpoints:1}
}

# is_healthy [OPTION...]: whether all members are, as etcdc says; silent.
is_healthy() { "$ETCDC" "$@" health >/dev/null 2>&1; }

# freeze_etcd NUMBER: each of its threads has stopped when this returns, which the signal alone does not promise.
freeze_etcd() {
    kill -STOP "${pids[$1]}"
    wait_until has_stopped "${pids[$1]}"
}
has_stopped() { ! grep -qv 'T (stopped)' <<<"$(grep -hE '^State:' /proc/"$1"/task/*/status)"; }
thaw_etcd() { kill -CONT "${pids[$1]}"; }

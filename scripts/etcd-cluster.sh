# shellcheck shell=bash
# Starts a private etcd cluster on free loopback ports. scripts/with-etcd runs a command beside one. A script that kills or restarts
# members sources this file instead, and calls stop_cluster when it exits. The quickstart uses it, so it must work in macOS's bash 3.2.

run_etcd=$(cd "$(dirname "${BASH_SOURCE[0]}")" >/dev/null && pwd)/run-etcd
pids=()

# start_cluster DIRECTORY [--members N] [--tls] [ETCD_FLAG...]
#
# Returns when every member is healthy. Sets $endpoints, and the arrays client_urls and pids, in which members count from 0.
# DIRECTORY gets the data and the logs. With --tls it also gets ca.pem, server.pem and server.key, unless it has a server.pem.
start_cluster() {
    local members=1 scheme=http member deadline
    cluster_directory=$1
    shift
    while :; do
        case ${1:-} in
            --members) members=$2; shift 2 ;;
            --tls) scheme=https; shift ;;
            *) break ;;
        esac
    done

    cluster_flags=(--initial-cluster-token "private-$$")
    # A single member waits for up to one election timeout at its start. A shorter one than this would lower the minimum TTL of 2 s.
    [ "$members" != 1 ] || cluster_flags+=(--heartbeat-interval 50 --election-timeout 700)
    if [ $scheme = https ]; then
        [ -e "$cluster_directory/server.pem" ] || make_certificates || return
        cluster_flags+=(--cert-file "$cluster_directory/server.pem" --key-file "$cluster_directory/server.key")
    fi
    [ $# = 0 ] || cluster_flags+=("$@")

    # This may fetch or build the program, which takes longer than a server gets for its start.
    "${run_etcd%/*}/etcd-version" "${ETCD_TEST_SERVER:-any}" >/dev/null || return

    deadline=$((SECONDS + 30))
    # Another program may take a port before etcd binds it. Then etcd ends, and other ports are tried.
    for _ in 1 2 3 4 5; do
        choose_urls "$members" $scheme
        for ((member = 0; member < members; member++)); do
            rm -rf "$cluster_directory/m$member".{etcd,log}
            start_etcd $member
        done
        while cluster_is_running && [ $SECONDS -lt $deadline ]; do
            if cluster_is_healthy; then return 0; fi
            sleep 0.05
        done
        stop_cluster
        [ $SECONDS -lt $deadline ] || { report_cluster "etcd did not become healthy within 30 s."; return 1; }
    done
    report_cluster "etcd did not start."
    return 1
}

# start_etcd MEMBER [ETCD_FLAG...]: starts a member with the data that it has, and does not wait. The flags override the cluster's.
start_etcd() {
    local member=$1
    "$run_etcd" --name "m$member" --data-dir "$cluster_directory/m$member.etcd" --initial-cluster "$initial_cluster" \
        --listen-client-urls "${client_urls[member]}" --advertise-client-urls "${client_urls[member]}" \
        --listen-peer-urls "${peer_urls[member]}" --initial-advertise-peer-urls "${peer_urls[member]}" \
        --listen-metrics-urls "http://127.0.0.1:${health_ports[member]}" \
        "${cluster_flags[@]}" "${@:2}" >>"$cluster_directory/m$member.log" 2>&1 &
    pids[member]=$!
}

# kill_etcd MEMBER: it is gone when this returns. An orderly end could take seconds.
kill_etcd() {
    { kill -KILL "${pids[$1]}" && wait "${pids[$1]}"; } 2>/dev/null || true
    unset "pids[$1]"
}

stop_cluster() {
    local member
    for member in ${!pids[*]}; do kill_etcd "$member"; done
}

cluster_is_running() {
    local pid
    for pid in "${pids[@]}"; do kill -0 "$pid" 2>/dev/null || return 1; done
}

# Asks with bash alone, because curl may be missing, and at the port for metrics, which never needs TLS.
cluster_is_healthy() {
    local port answer
    for port in "${health_ports[@]}"; do
        # In a subshell, since writing to a member that has just ended raises SIGPIPE.
        (
            exec 3<>"/dev/tcp/127.0.0.1/$port" || exit
            printf 'GET /health HTTP/1.0\r\n\r\n' >&3
            read -r -t 2 -d '' answer <&3 || true
            [[ ${answer:-} == *'"health":"true"'* ]]
        ) 2>/dev/null || return 1
    done
}

# report_cluster SENTENCE
report_cluster() {
    echo "$1 Its log:" >&2
    tail -n +1 "$cluster_directory"/m[0-9]*.log >&2
}

# choose_urls MEMBERS SCHEME
choose_urls() {
    local member port
    client_urls=() peer_urls=() health_ports=() endpoints='' initial_cluster=''
    for ((member = 0; member < $1; member++)); do
        choose_port; client_urls+=("$2://127.0.0.1:$port")
        choose_port; peer_urls+=("http://127.0.0.1:$port")
        choose_port; health_ports+=("$port")
        endpoints+=${endpoints:+,}${client_urls[member]}
        initial_cluster+=${initial_cluster:+,}m$member=${peer_urls[member]}
    done
}

# Sets $port to a loopback port with no listener, below the range from which the kernel takes its own.
choose_port() {
    while :; do
        port=$((10000 + RANDOM % 20000))
        (: <"/dev/tcp/127.0.0.1/$port") 2>/dev/null || return 0
    done
}

make_certificates() (
    cd "$cluster_directory" || exit
    cat >openssl.conf <<END
[req]
distinguished_name = name
[name]
[authority]
basicConstraints = critical, CA:TRUE
keyUsage = keyCertSign
subjectKeyIdentifier = hash
[server]
subjectAltName = IP:127.0.0.1
authorityKeyIdentifier = keyid
END
    request=(req -config openssl.conf -newkey ec -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:named_curve -nodes -sha256)
    {
        openssl "${request[@]}" -x509 -days 30 -extensions authority -subj /CN=test-authority -keyout ca.key -out ca.pem &&
            openssl "${request[@]}" -subj /CN=test-etcd -keyout server.key -out server.csr &&
            openssl x509 -req -in server.csr -CA ca.pem -CAkey ca.key -set_serial 2 -days 30 -sha256 \
                -extfile openssl.conf -extensions server -out server.pem
    } >openssl.log 2>&1 || { cat openssl.log >&2; exit 1; }
)

#!/usr/bin/env bash
# Behind etcd's gRPC proxy, whose own /health has no login, a cluster with passwords is healthy.
set -euo pipefail
. "$(dirname "$0")/expect.sh"

start_cluster "$SCRATCH"
for command in "user add root:pw" "user grant-role root root" "auth enable"; do
    # shellcheck disable=SC2086 # the words of the command
    etcdc ctl --endpoints "$endpoints" $command; expect_code 0
done
choose_port
"$("$(dirname "$0")/../../scripts/etcd-version" with-v2)" grpc-proxy start --endpoints "$endpoints" --data-dir "$SCRATCH/proxy" \
    --listen-addr "127.0.0.1:$port" --advertise-client-url "127.0.0.1:$port" 2>/dev/null &
pids[1]=$!
export ETCD_ENDPOINTS=http://127.0.0.1:$port ETCD_USER=root ETCD_PASSWORD=pw
is_proxy_ready() { "$ETCDC" set /k v >/dev/null 2>&1; }
wait_until is_proxy_ready
etcdc health; expect_code 0; expect_out_has "1 of 1 members are healthy"

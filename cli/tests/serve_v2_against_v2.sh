#!/usr/bin/env bash
# serve_v2_against_v2.sh [SEED [REQUESTS]]: real v2 and the gateway get the same requests, and differ only as the guide says.
set -euo pipefail
# shellcheck source=cli/tests/serve_v2/start.sh
. "$(dirname "$0")/serve_v2/start.sh"

start_store --members 1
mkdir "$SCRATCH/v2"
store=$endpoints
# In a subshell, because the variables of a cluster can describe only one.
(
    pids=()
    trap stop_cluster EXIT
    ETCD_TEST_SERVER=with-v2 start_cluster "$SCRATCH/v2" --enable-v2=true --unsafe-no-fsync
    ETCD_ENDPOINTS=$store python3 -B "$subjects/against_v2.py" "$endpoints" "${1:-1}" "${2:-500}"
)

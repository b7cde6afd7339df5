#!/usr/bin/env bash
# The gateway while the cluster is down, and when its leader dies.
set -euo pipefail
# shellcheck source=cli/tests/serve_v2/start.sh
. "$(dirname "$0")/serve_v2/start.sh"

start_store --members 3 --heartbeat-interval 50 --election-timeout 700
# Bash would report each member that the test kills.
disown -a
run_tests outages

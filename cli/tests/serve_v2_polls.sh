#!/usr/bin/env bash
# The gateway's long polls.
set -euo pipefail
# shellcheck source=cli/tests/serve_v2/start.sh
. "$(dirname "$0")/serve_v2/start.sh"

start_store --members 1
# Bash would report the member that the test kills.
disown -a
run_tests polls

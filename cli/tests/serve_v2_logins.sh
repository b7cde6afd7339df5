#!/usr/bin/env bash
# Whose rights a caller of the gateway has.
set -euo pipefail
# shellcheck source=cli/tests/serve_v2/start.sh
. "$(dirname "$0")/serve_v2/start.sh"

start_store --members 1
run_tests logins

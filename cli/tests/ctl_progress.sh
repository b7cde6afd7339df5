#!/usr/bin/env bash
# The long commands of `etcdc ctl` show their progress on a terminal, and only there.
# shellcheck disable=SC1091,SC2154 # the file below defines the variables
set -euo pipefail
. "$(dirname "$0")/expect.sh"

export ETCDCTL_COMMAND_TIMEOUT=30s TERM=xterm
seq -f "{\"key\":\"a/%g\",\"value\":\"$(printf '%01000d' 0)\"}" 300 >"$SCRATCH/keys"
etcdc ctl import "$SCRATCH/keys"; expect_code 0
etcdc ctl import < <(printf '{"key":"k","value":"%0100000d"}' 1 2 3); expect_code 0
python3 "$(dirname "$0")/ctl_progress.py"

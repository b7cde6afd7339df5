#!/usr/bin/env bash
# Each exit code that the manual page gives for a command, over both protocols and on both sides of a migration.
set -euo pipefail
# shellcheck source=cli/tests/expect.sh
. "$(dirname "$0")/expect.sh"

ETCD_TEST_SERVER=with-v2 start_cluster "$SCRATCH" --enable-v2=true --unsafe-no-fsync --bcrypt-cost 4
python3 -B "$(dirname "$0")/exit_codes.py" "$(dirname "$0")/../../docs/man/etcdc.1" "${client_urls[0]}" "$ETCD_ENDPOINTS"

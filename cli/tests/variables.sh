#!/usr/bin/env bash
# Which variables etcdc reads without `ctl`, and text as an env file leaves it.
set -euo pipefail
. "$(dirname "$0")/expect.sh"

own=$ETCD_ENDPOINTS
start_cluster "$SCRATCH"
# shellcheck disable=SC2154 # start_cluster sets it
other=$endpoints
etcdc set /cluster own; expect_code 0
etcdc --endpoints "$other" set /cluster other; expect_code 0

for list in "\"$own\"" "$own," "$own $own" "'$own' # ours"$'\r' "[\"${own^^}\"]" "http://[127.0.0.1]:${own##*:}"; do
    ETCD_ENDPOINTS=$list etcdc get /cluster; expect_code 0; expect_out own; expect_err ""
done
etcdc --endpoints "\"$other\","$'\r' --timeout $'"30 S"\r' get /cluster; expect_code 0; expect_out other
ETCD_ENDPOINTS=bad:port etcdc get /cluster; expect_code 2; expect_err_has "ETCD_ENDPOINTS: "; expect_err_has "'bad:"
etcdc watch /cluster --timeout 50ms --count $'1,\r'; expect_code 5

# Without the option, etcdctl's variables change nothing, and the warning has no value.
export ETCDCTL_ENDPOINTS=$other
ETCDCTL_USER=ann:secret etcdc get /cluster; expect_code 0; expect_out own
expect_err "etcdc: warning: ETCDCTL_ENDPOINTS, ETCDCTL_USER: not read without --from-env"
etcdc --json get /cluster; expect_code 0; expect_json "$SCRATCH/err"
etcdc --endpoints "$own" get /cluster; expect_out own; expect_err ""
ETCDCTL_ENDPOINTS=$own etcdc get /cluster; expect_out own; expect_err ""

etcdc --from-env get /cluster; expect_code 0; expect_out other; expect_err ""
etcdc --from-env health; expect_code 0; expect_out_has "$other"
etcdc --from-env --endpoints "$own" get /cluster; expect_out own
ETCDCTL_ENDPOINTS='' etcdc --from-env get /cluster; expect_out own
ETCDCTL_CACERT=$SCRATCH/none.pem etcdc --from-env health; expect_code 2; expect_err_has ETCDCTL_CACERT
ETCDCTL_COMMAND_TIMEOUT=soon etcdc --from-env get /cluster; expect_code 2; expect_err_has ETCDCTL_COMMAND_TIMEOUT
ETCDCTL_COMMAND_TIMEOUT=soon etcdc --from-env --timeout 30 get /cluster; expect_code 0

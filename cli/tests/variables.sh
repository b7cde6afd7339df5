#!/usr/bin/env bash
# Which variables etcdc reads.
set -euo pipefail
. "$(dirname "$0")/expect.sh"

own=$ETCD_ENDPOINTS
start_cluster "$SCRATCH"
# shellcheck disable=SC2154 # start_cluster sets it
other=$endpoints
etcdc set /cluster own; expect_code 0
etcdc --endpoints "$other" set /cluster other; expect_code 0

ETCD_ENDPOINTS=bad:port etcdc get /cluster; expect_code 2; expect_err_has "ETCD_ENDPOINTS: "; expect_err_has "'bad:"

# Where the variables may name two clusters, no command chooses one.
export ETCDCTL_ENDPOINTS=$other
etcdc rm /cluster; expect_code 2; expect_err_has "ETCDCTL_ENDPOINTS and ETCD_ENDPOINTS"
etcdc ctl put k v; expect_code 128; expect_err_has "ETCDCTL_ENDPOINTS and ETCD_ENDPOINTS"
ETCDCTL_ENDPOINTS='' ETCDCTL_DISCOVERY_SRV=a..b etcdc rm /cluster; expect_code 2; expect_err_has "ETCDCTL_DISCOVERY_SRV and ETCD_ENDPOINTS"
etcdc --endpoints "$own" get /cluster; expect_out own; expect_err ""
etcdc --endpoints "$own" ctl get k; expect_code 0; expect_out ""
ETCDCTL_ENDPOINTS=$own etcdc get /cluster; expect_out own; expect_err ""
ETCDCTL_ENDPOINTS='' etcdc get /cluster; expect_out own

unset ETCD_ENDPOINTS
etcdc get /cluster; expect_code 0; expect_out other; expect_err ""
etcdc health; expect_code 0; expect_out_has "$other"
ETCDCTL_CACERT=$SCRATCH/none.pem etcdc health; expect_code 2; expect_err_has ETCDCTL_CACERT
ETCDCTL_COMMAND_TIMEOUT=soon etcdc get /cluster; expect_code 2; expect_err_has ETCDCTL_COMMAND_TIMEOUT
ETCDCTL_COMMAND_TIMEOUT=soon etcdc --timeout 30 get /cluster; expect_code 0

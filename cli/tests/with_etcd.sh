#!/usr/bin/env bash
# scripts/with-etcd keeps a command away from the user's own cluster, for which the etcd of this test stands.
set -euo pipefail
. "$(dirname "$0")/expect.sh"

program=$ETCDC
with_etcd() { ETCDC=$(dirname "$0")/../../scripts/with-etcd etcdc "$@"; }
start_cluster "$SCRATCH"

ETCDCTL_ENDPOINTS=$endpoints with_etcd "$program" ctl put k v; expect_code 0
ETCD_ENDPOINTS=$endpoints with_etcd --members 3 --tls "$program" ctl put k v; expect_code 0
etcdc ctl --endpoints "$endpoints" get k; expect_code 0; expect_out ""
ETCD_USER=a ETCD_PASSWORD=b ETCDCTL_CACERT=c with_etcd printenv ETCD_USER ETCD_PASSWORD ETCDCTL_CACERT; expect_out ""; expect_err ""

# Without options, the cluster of ETCD_ENDPOINTS is used, with the user's login.
ETCD_ENDPOINTS=$endpoints ETCDCTL_ENDPOINTS=a ETCDCTL_DISCOVERY_SRV=b ETCDCTL_USER=me \
    with_etcd printenv ETCD_ENDPOINTS ETCDCTL_ENDPOINTS ETCDCTL_DISCOVERY_SRV ETCDCTL_USER
expect_out "$endpoints"$'\nme'

# The quicker start of a single member leaves etcd's minimum TTL as it is.
etcdc ctl --endpoints "$endpoints" lease grant 1; expect_out_has "TTL(2s)"

with_etcd sh -c 'exit 7'; expect_code 7
with_etcd --flag --no-such-flag true; expect_code 1; expect_err_has "not defined: -no-such-flag"
with_etcd --members 0 true; expect_code 2; expect_err_has Usage

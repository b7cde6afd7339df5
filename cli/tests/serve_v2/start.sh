# shellcheck shell=bash
# The beginning of each serve_v2_*.sh. They run on etcd 3.7, which is what the gateway is for, unless another is asked for.
subjects=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=cli/tests/expect.sh
. "$subjects/../expect.sh"
export ETCD_TEST_SERVER=${ETCD_TEST_SERVER:-3.7}
"$subjects/../../../scripts/etcd-version" "$ETCD_TEST_SERVER" >/dev/null || exit $(($? != 3))

# start_store [--members N] [--tls] [ETCD_FLAG...]
start_store() { start_cluster "$SCRATCH" "$@" --unsafe-no-fsync --bcrypt-cost 4; }

# run_tests MODULE...: runs these files of this folder on the store.
run_tests() { ETCD_ENDPOINTS=$endpoints ETCD_PIDS=${pids[*]} PYTHONPATH=$subjects python3 -B -m unittest "$@"; }

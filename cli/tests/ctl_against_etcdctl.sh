#!/usr/bin/env bash
# Builds etcdctl 3.7, and compares `etcdc ctl` with it on an etcd of that version.
set -euo pipefail
cd "$(dirname "$0")"
../../scripts/etcd-version 3.7 >/dev/null || exit $(($? != 3))
# The flags of scripts/etcd-version, so that Go compiles their common packages once.
PATH=$PATH:/usr/local/go/bin CGO_ENABLED=0 go build -C etcdctl -buildvcs=false -mod=readonly -ldflags='-s -w' -o "$SCRATCH/etcdctl" .
ETCD_TEST_SERVER=3.7 ../../scripts/with-etcd --flag --bcrypt-cost=4 python3 ctl_compare.py ctl_lines.txt "$SCRATCH/etcdctl"

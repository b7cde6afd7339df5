#!/usr/bin/env bash
# `etcdc ctl history`, on the etcd of ETCD_ENDPOINTS.
# shellcheck disable=SC1091,SC2154 # the file below defines the variables
set -euo pipefail
. "$(dirname "$0")/expect.sh"

export ETCDCTL_COMMAND_TIMEOUT=30s
put() { "$ETCDC" ctl put "$@" -w fields | sed -n 's/^"Revision" : //p'; }

deleted=$(put k deleted)
etcdc ctl del k
etcdc ctl history k; expect_code 0; expect_out_has "does not exist"
etcdc ctl history k -w json; expect_json "$SCRATCH/out"; expect_out_has '"end":"missing"'
etcdc ctl history k --rev "$deleted"; expect_out_has 'version 1: "deleted"'

first=$(put k one)
etcdc ctl put other v
second=$(put k $'\e[2J\xff\n') third=$(put k three)
newer="revision $third, version 3: \"three\"
revision $second, version 2: \"\\x1b[2J\\xff\\n\""
for limit in 0 3; do
    etcdc ctl history k --limit $limit; expect_code 0; expect_err ""
    expect_out "$newer"$'\n'"revision $first, version 1: \"one\""$'\n'"The key was created at revision $first."
done
etcdc ctl history k --limit 2; expect_out "$newer"$'\n'"The limit is reached. For older versions, use --rev $((second - 1))."
etcdc ctl history k --limit 1 -w json; expect_json "$SCRATCH/out"; expect_out_has '"value":"dGhyZWU="}],"end":"limit","more":true,"count":1}'
etcdc ctl history k -w fields; expect_out_has '"Value" : "one"'; expect_out_has '"End" : "created"'
etcdc ctl history k -w table; expect_out_has "$second |       2 | "'"\x1b[2J\xff\n" |'
etcdc ctl history k -w protobuf; expect_out_has $'\x2a\x03one\xa2\x06\x07created'
etcdc ctl history k --hex; expect_out_has 'version 1: \x6f\x6e\x65'

# A compaction keeps the version that was current at its revision.
etcdc ctl compaction $((second - 1))
etcdc ctl history k -w json; expect_out_has '"end":"created","count":3'
etcdc ctl compaction "$second"
etcdc ctl history k; expect_code 0; expect_out "$newer"$'\n'"Older versions have been compacted. The key was created at revision $first."
etcdc ctl history k -w json; expect_out_has '"end":"compacted","count":2'
etcdc ctl history k --rev "$first"; expect_code 1; expect_err_has compacted

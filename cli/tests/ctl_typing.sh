#!/usr/bin/env bash
# What `etcdc ctl` makes of mistyped words, and of transactions that people write.
# shellcheck disable=SC1091,SC2154 # the file below defines the variables
set -euo pipefail
. "$(dirname "$0")/expect.sh"

export ETCDCTL_COMMAND_TIMEOUT=30s
while IFS='|' read -r line advice; do
    read -ra words <<<"$line"
    etcdc ctl "${words[@]}"; expect_code 1; expect_out ""; expect_err_has "$advice"
done <<'END'
gte a|did you mean 'get'?
member lst|did you mean 'list'?
get a --prefx|did you mean --prefix?
get a -prefix|did you mean --prefix?
get a --keys|did you mean --keys-only?
--endpoint=a get a|unknown flag: --endpoint; did you mean --endpoints?
--pasword secret get a|unknown flag: --pasword; did you mean --password?
put a --prefx|put -- before an argument
frobnicate|'etcdc ctl --help' lists them
END

for command in '' txn import export history make-mirror; do
    etcdc ctl help ${command:+"$command"}; expect_code 0
    [ "$(wc -L <"$SCRATCH/out")" -le 80 ] || fail "the help is wider than 80 columns"
done

# The example in the help works, as a file that ends after its last command.
"$ETCDC" ctl txn --help | sed -n '/^    value(/,/^    get /p' >"$SCRATCH/example"
etcdc ctl put state old
etcdc ctl txn <"$SCRATCH/example"; expect_code 0; expect_out $'SUCCESS\n\nOK\n\n0'; expect_err ""
etcdc ctl txn <"$SCRATCH/example"; expect_out $'FAILURE\n\nstate\nbrand new'
etcdc ctl txn < <(cat "$SCRATCH/example"); expect_code 3; expect_err_has "only a file"

txn_of_file() { printf '%b' "$1" >"$SCRATCH/txn"; etcdc ctl txn <"$SCRATCH/txn"; }
txn_of_file 'version("k") == "0"\r\n\r\nput k v'; expect_code 0; expect_out $'SUCCESS\n\nOK'
txn_of_file ''; expect_code 3
txn_of_file 'version("k") = "1"'; expect_code 3
txn_of_file 'version("k") >= "1"\n\nget k\n'; expect_code 3; expect_err_has "no <= or >="
txn_of_file 'put k v\n'; expect_code 3; expect_err_has "an empty line before the commands"

#!/usr/bin/env bash
# Advice names the option or the variable that was given, on the side that has failed.
set -euo pipefail
# shellcheck source=cli/tests/expect.sh
. "$(dirname "$0")/expect.sh"

# The source of migrations has TLS and v2. The etcd of ETCD_ENDPOINTS gets passwords.
ETCD_TEST_SERVER=with-v2 start_cluster "$SCRATCH" --tls --enable-v2=true --client-cert-auth --trusted-ca-file "$SCRATCH/ca.pem"
secure=${client_urls[0]}
cd "$SCRATCH"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout other.key -out other.pem -subj /CN=other 2>/dev/null
openssl pkcs8 -topk8 -v2 aes256 -in server.key -out encrypted.key -passout pass:right
source=(--endpoints "$secure" --cacert ca.pem --cert server.pem --key server.key)
etcdc "${source[@]}" set /a v; expect_code 0
for words in "user add root:right" "user grant-role root root" "auth enable"; do
    # shellcheck disable=SC2086 # several words
    etcdc ctl $words; expect_code 0
done

# advises TEXT: and names none of the plain options besides.
advises() {
    expect_err_has "$1"
    [[ ! ${err//"$1"/} =~ \ --(user|password|cacert|cert|key|endpoints)|_file|key_password|etcd_config ]] || fail "it also names ${BASH_REMATCH[0]}"
}
migrate() { etcdc migrate "${source[@]}" "$@"; }

ETCD_PASSWORD=wrong etcdc --protocol v3 --user root get /a; advises "--user and ETCD_PASSWORD"
ETCD_USER=root ETCD_PASSWORD=wrong etcdc --protocol v3 get /a; advises "ETCD_USER and ETCD_PASSWORD"
ETCD_USER=root:wrong etcdc get /a; advises "ETCD_USER: takes the name alone"
etcdc ctl --user root:wrong get a; advises "what --user got"
etcdc ctl --user root --password wrong get a; advises "--user and --password"
ETCDCTL_PASSWORD=wrong etcdc ctl --user root get a; advises "--user and ETCDCTL_PASSWORD"
ETCDCTL_USER=root:wrong etcdc ctl get a; advises "what ETCDCTL_USER got"
etcdc ctl --user root:right make-mirror "$ETCD_ENDPOINTS" --dest-user root --dest-password wrong; advises "--dest-user and --dest-password"
migrate --to "$ETCD_ENDPOINTS"; advises "with --to-user"
migrate --to "$ETCD_ENDPOINTS" --to-user root <<<wrong; advises "--to-user and stdin"
migrate --to "$ETCD_ENDPOINTS" --to-user root --json <<<wrong; advises "--to-user and stdin"
migrate --to "$ETCD_ENDPOINTS" --to-user root <<<'"right"'; expect_err_has "The password of --to-user has quotes"
ETCD_PASSWORD='"unused"' migrate --user root --to "$ETCD_ENDPOINTS" --to-user root <<<wrong; expect_code 6
[[ $err != *ETCD_PASSWORD* ]] || fail "it blames the password of the source"

etcdc --endpoints "$secure" --cacert other.pem get /a; advises "given with --cacert is"
ETCDCTL_CACERT=other.pem etcdc --endpoints "$secure" get /a; advises "given with ETCDCTL_CACERT is"
ETCDCTL_CACERT=other.pem etcdc ctl --endpoints "$secure" get a; advises "given with ETCDCTL_CACERT is"
etcdc --endpoints "${secure#https://}" --cacert '' get /a; advises "--cacert: is empty"
migrate --to "$secure"; advises "with --to-cacert"
migrate --to "$secure" --to-cacert ca.pem; advises "--to-cert and --to-key"
etcdc ctl make-mirror "$secure" --dest-cacert other.pem; advises "given with --dest-cacert is"

ETCD_KEY_PASSWORD=wrong etcdc "${source[@]}" --key encrypted.key get /a
err=${err#*"--cert and --key: "}; advises "ETCD_KEY_PASSWORD is not its password"
ETCDCTL_KEY_PASSWORD=wrong etcdc ctl make-mirror "$secure" --dest-cert server.pem --dest-key encrypted.key
advises "ETCDCTL_KEY_PASSWORD is not its password"
migrate --to "$secure" --to-cert server.pem --to-key encrypted.key; advises "as --to-key-password"

# What etcd quotes of a value is no advice.
etcdc "${source[@]}" set /a v --prev-value 'x ca_file --user y'; expect_err_has "x ca_file --user y"
ETCD_USER=root ETCD_PASSWORD=unused etcdc "${source[@]}" set /a v --prev-value 'x --user y'; expect_err_has "x --user y"

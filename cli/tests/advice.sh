#!/usr/bin/env bash
# The lines after an error name the option or the variable that was given, on the side that has failed.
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

migrate() { etcdc migrate "${source[@]}" "$@"; }
expect_login() { expect_err_has "The login is from $1."; }

ETCD_PASSWORD=wrong etcdc --protocol v3 --user root get /a; expect_login "--user and ETCD_PASSWORD"
ETCD_USER=root ETCD_PASSWORD=wrong etcdc --protocol v3 get /a; expect_login "ETCD_USER and ETCD_PASSWORD"
ETCD_USER=root:wrong etcdc get /a; expect_err_has "ETCD_USER: takes the name alone"
etcdc ctl --user root --password wrong get a; expect_login "--user and --password"
ETCDCTL_PASSWORD=wrong etcdc ctl --user root get a; expect_login "--user and ETCDCTL_PASSWORD"
ETCDCTL_USER=root:wrong etcdc ctl get a; expect_login ETCDCTL_USER
etcdc ctl --user root:right user get nobody; expect_code 1
[[ $err != *"The login"* ]] || fail "it blames the login"
etcdc ctl --user root:right make-mirror "$ETCD_ENDPOINTS" --dest-user root --dest-password wrong; expect_login "--dest-user and --dest-password"
migrate --to "$ETCD_ENDPOINTS"; expect_err_has --to-user
migrate --to "$ETCD_ENDPOINTS" --to-user root <<<wrong; expect_login "--to-user and stdin"
migrate --to "$ETCD_ENDPOINTS" --to-user root <<<'"right"'; expect_err_has "The password of --to-user has quotes"
ETCD_PASSWORD='"unused"' migrate --user root --to "$ETCD_ENDPOINTS" --to-user root <<<wrong; expect_code 6
[[ $err != *ETCD_PASSWORD* ]] || fail "it blames the password of the source"

etcdc migrate --endpoints "$secure" --cacert other.pem; expect_err_has "given with --cacert is"
[[ $err != *--to-cacert* ]] || fail "it blames the destination"
ETCDCTL_CACERT=other.pem etcdc ctl --endpoints "$secure" get a; expect_err_has "given with ETCDCTL_CACERT is"
migrate --to "$secure"; expect_err_has --to-cacert
migrate --to "$secure" --to-cacert ca.pem; expect_err_has "--to-cert, --to-key"
migrate --to ftp://127.0.0.1:1; expect_err_has "That setting is from --to."
etcdc ctl make-mirror "$secure" --dest-cacert other.pem; expect_err_has --dest-cacert

ETCD_KEY_PASSWORD=wrong etcdc "${source[@]}" --key encrypted.key get /a; expect_err_has "is from ETCD_KEY_PASSWORD."
ETCDCTL_KEY_PASSWORD=wrong etcdc ctl make-mirror "$secure" --dest-cert server.pem --dest-key encrypted.key
expect_err_has "is from ETCDCTL_KEY_PASSWORD."
migrate --to "$secure" --to-cert server.pem --to-key encrypted.key; expect_err_has --to-key-password

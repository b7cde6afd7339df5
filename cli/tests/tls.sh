#!/usr/bin/env bash
# --cacert, --cert and --key, on an etcd that wants a client's certificate.
set -euo pipefail
. "$(dirname "$0")/expect.sh"
cd "$SCRATCH"

make_certificate() { # NAME
    openssl req -newkey rsa:2048 -nodes -keyout "$1.key" -out "$1.csr" -subj "/CN=$1" 2>/dev/null
    openssl x509 -req -in "$1.csr" -CA ca.pem -CAkey ca.key -CAcreateserial -days 2 -out "$1.pem" \
        -extfile <(echo "subjectAltName=IP:127.0.0.1"; echo "extendedKeyUsage=serverAuth,clientAuth") 2>/dev/null
}
for authority in ca other; do
    openssl req -x509 -newkey rsa:2048 -nodes -keyout $authority.key -out $authority.pem -days 2 -subj "/CN=$authority" 2>/dev/null
done
make_certificate server
make_certificate client
make_certificate revoked
touch index
# With a number the list has version 2, without which etcd 3.6 refuses every client.
echo 01 >number
printf '%s\n' '[ca]' default_ca=own '[own]' database=index crlnumber=number certificate=ca.pem private_key=ca.key default_md=sha256 >ca.conf
openssl ca -config ca.conf -revoke revoked.pem 2>/dev/null
openssl ca -config ca.conf -gencrl -crldays 2 2>/dev/null | openssl crl -outform DER -out revoked.crl

start_cluster "$SCRATCH" --tls --client-cert-auth --trusted-ca-file ca.pem --client-crl-file revoked.crl
export ETCD_ENDPOINTS=$endpoints
mine=(--cacert ca.pem --cert client.pem --key client.key)
wait_until is_healthy "${mine[@]}"

etcdc "${mine[@]}" set /k v; expect_code 0
etcdc "${mine[@]}" get /k; expect_code 0; expect_out v
etcdc "${mine[@]}" health; expect_code 0; expect_out_has "1 of 1 members are healthy"
cat client.pem client.key >both.pem
etcdc --cacert ca.pem --cert both.pem get /k; expect_code 0; expect_out v
etcdc --cacert ca.pem get /k; expect_code 4; expect_err_has "certificate"
etcdc --cacert other.pem --cert client.pem --key client.key get /k; expect_code 4; expect_err_has "certificate"
etcdc --cacert ca.pem --cert client.pem --key other.key get /k; expect_code 2
# Waiting would not cure a watch.
etcdc --cacert other.pem --cert both.pem watch /k; expect_code 4; expect_err_has "certificate"
etcdc ctl --cacert other.pem --cert both.pem watch k; expect_code 5; expect_err_has "certificate"
etcdc ctl --cacert other.pem --cert both.pem elect --listen k; expect_code 1; expect_err_has "certificate"

openssl pkcs8 -topk8 -v2 aes256 -in client.key -out encrypted.key -passout 'pass:"open" sesame'
encrypted=(--cacert ca.pem --cert client.pem --key encrypted.key)
for command in "" ctl; do
    etcdc $command "${encrypted[@]}" get /k; expect_err_has "--key-password"
    etcdc $command "${encrypted[@]}" --key-password '"open" sesame' get /k; expect_code 0
    ETCD_KEY_PASSWORD='"open" sesame' ETCDCTL_KEY_PASSWORD='"open" sesame' etcdc $command "${encrypted[@]}" get /k; expect_code 0
    # An empty path names no file, but leaves open whether a bare address uses TLS.
    etcdc $command --cacert ca.pem --cert both.pem --key '' get /k; expect_code 0
    etcdc $command --cacert '' --endpoints "${endpoints#https://}" get /k; expect_err_has "write http:// or https://"
    if [ -n "$command" ]; then refused=128; else refused=2; fi
    SSL_CERT_FILE=ca.pem etcdc $command --cacert= --cert both.pem get /k; expect_code "$refused"; expect_err_has "--cacert: is empty"
    SSL_CERT_FILE=ca.pem ETCDCTL_CACERT='' etcdc $command --cert both.pem get /k; expect_code 0; expect_err ""
done

unset ETCD_ENDPOINTS
export ETCDCTL_ENDPOINTS=${endpoints#https://} ETCDCTL_CACERT=ca.pem
etcdc ctl put k v; expect_code 1; expect_err_has "certificate"
ETCDCTL_CERT=client.pem ETCDCTL_KEY=client.key etcdc ctl put k v; expect_code 0
etcdc ctl --cacert server.pem --cert both.pem get k; expect_code 0
etcdc ctl --cert revoked.pem --key revoked.key put k v; expect_code 1; expect_err_has "certificate"; expect_err_has "context deadline exceeded"
ETCDCTL_CERT=client.pem ETCDCTL_KEY=client.key etcdc health; expect_code 0; expect_out_has "1 of 1 members are healthy"
ETCDCTL_CERT=client.pem ETCDCTL_KEY=other.key etcdc --key client.key get /k; expect_code 0; expect_out v

# The destination of a mirror has its own certificates. This one copies within the cluster.
export ETCDCTL_CERT=both.pem
etcdc ctl make-mirror "$ETCDCTL_ENDPOINTS" --dest-cacert ca.pem; expect_code 2; expect_err_has "certificate"
etcdc ctl make-mirror "$endpoints" --dest-cacert=; expect_code 128; expect_err_has "is empty"; expect_err_has --dest-cacert
"$ETCDC" ctl make-mirror "$ETCDCTL_ENDPOINTS" --prefix k --dest-prefix copy --dest-cacert ca.pem --dest-cert client.pem --dest-key client.key &
pids[1]=$!
has_copy() { [ "$("$ETCDC" ctl get copy --print-value-only)" = v ]; }
wait_until has_copy
kill_etcd 1

# A pipe can be read only once, and the commands about health make a client for each member.
etcdc --cacert <(cat ca.pem) --cert <(cat client.pem) --key <(cat client.key) health; expect_code 0
etcdc ctl --cacert <(cat ca.pem) put a b; expect_code 0
etcdc ctl --cacert <(cat ca.pem) --cert <(cat client.pem) --key <(cat client.key) endpoint health --cluster; expect_code 0

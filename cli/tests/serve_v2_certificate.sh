#!/usr/bin/env bash
# serve_v2_certificate.sh [CLASS]: who gets the rights of the gateway's certificate.
set -euo pipefail
# shellcheck source=cli/tests/serve_v2/start.sh
. "$(dirname "$0")/serve_v2/start.sh"

start_store --tls --client-cert-auth --trusted-ca-file "$SCRATCH/ca.pem"
cd "$SCRATCH"
for name in root gateway; do
    openssl req -config openssl.conf -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=$name -keyout $name.pem -out $name.csr
    openssl x509 -req -in $name.csr -CA ca.pem -CAkey ca.key -CAcreateserial -days 2 -extfile openssl.conf -extensions server >>$name.pem
done 2>openssl.log
run_tests "certificate.${1:-Certificate}"

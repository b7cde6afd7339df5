//! The fuzz target for the public key of a server's certificate. rustls parses the rest.

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;

use super::der;
use crate::common::fuzz::FuzzTarget;

pub const TARGETS: &[FuzzTarget] = &[FuzzTarget { name: "certificate", seeds, check }];

fn seeds() -> Vec<Vec<u8>> {
    let files = [
        include_str!("../../../tests/lib/support/openssl/server-v1.pem"),
        include_str!("../../../tests/lib/support/openssl/server-p521.pem"),
    ];
    files.map(|pem| CertificateDer::from_pem_slice(pem.as_bytes()).expect("a certificate").to_vec()).into()
}

/// Where webpki reads the certificate, it finds the same key.
fn check(input: &[u8]) -> bool {
    let certificate = CertificateDer::from(input);
    let key = der::public_key_of_certificate(&certificate);
    if let Ok(parsed) = webpki::EndEntityCert::try_from(&certificate) {
        assert_eq!(key, Some(parsed.subject_public_key_info()));
    }
    key.is_some_and(|key| der::public_key_parts(&key).is_some())
}

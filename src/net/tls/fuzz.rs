//! The fuzz target for what is read of a server's certificate beside webpki.

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;

use super::certificate::{Certificate, PublicKey, Role};
use crate::common::fuzz::FuzzTarget;

pub const TARGETS: &[FuzzTarget] = &[FuzzTarget { name: "certificate", seeds, check }];

fn seeds() -> Vec<Vec<u8>> {
    let files = [
        include_str!("../../../tests/lib/support/openssl/server-v1.pem"),
        include_str!("../../../tests/lib/support/openssl/server-p521.pem"),
        include_str!("../../../tests/lib/support/openssl/authority.pem"),
    ];
    files.map(|pem| CertificateDer::from_pem_slice(pem.as_bytes()).expect("a certificate").to_vec()).into()
}

/// Where both read the certificate, they find the same key. Taking CA:TRUE away changes nothing else.
fn check(input: &[u8]) -> bool {
    let key = PublicKey::of(input).and_then(|key| key.encoded());
    if let (Some(key), Ok(parsed)) = (&key, webpki::EndEntityCert::try_from(&CertificateDer::from(input))) {
        assert_eq!(*key, parsed.subject_public_key_info());
    }
    if let Some(copy) = Certificate::read(input, Role::Server).ok().and_then(|read| read.without_authority()) {
        assert_eq!(copy.iter().zip(input).filter(|(ours, theirs)| ours != theirs).count(), 1);
        assert!(Certificate::read(&copy, Role::Server).is_ok_and(|read| !read.is_authority()));
    }
    key.is_some()
}

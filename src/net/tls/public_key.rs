//! Extracts the public key from a certificate of any X.509 version. The verifier of rustls parses only version 3, but
//! etcd and Go accept every version where only the key matters.

use rustls::pki_types::{CertificateDer, SubjectPublicKeyInfoDer};

use super::der::{BIT_STRING, CONTEXT_0, INTEGER, SEQUENCE, Values};

/// The key follows the version, the serial number and four sequences: signature, issuer, validity and subject (RFC
/// 5280, 4.1).
pub(super) fn from_certificate<'a>(certificate: &'a CertificateDer<'_>) -> Option<SubjectPublicKeyInfoDer<'a>> {
    let signed = Values::new(certificate).take(SEQUENCE)?;
    let mut fields = Values::new(Values::new(signed).take(SEQUENCE)?);
    // Version 1 omits the version field.
    let _ = fields.take(CONTEXT_0);
    fields.take(INTEGER)?;
    for _ in 0..4 {
        fields.take(SEQUENCE)?;
    }
    fields.take_encoded(SEQUENCE).map(SubjectPublicKeyInfoDer::from)
}

/// Returns the content of the `AlgorithmIdentifier` and the key's bytes.
pub(super) fn parts<'a>(key: &'a SubjectPublicKeyInfoDer<'_>) -> Option<(&'a [u8], &'a [u8])> {
    let mut fields = Values::new(Values::new(key).take(SEQUENCE)?);
    let algorithm = fields.take(SEQUENCE)?;
    // The first byte counts the unused bits of the last byte.
    fields.take(BIT_STRING)?.strip_prefix(&[0]).map(|key| (algorithm, key))
}

//! The public key in a certificate. The verifier under rustls reads certificates of X.509 version 3 alone; where only the key
//! matters, as etcd and Go see it too, every version will do.

use rustls::pki_types::{CertificateDer, SubjectPublicKeyInfoDer};

use super::der::{BIT_STRING, INTEGER, NUMBERED_0, SEQUENCE, Values};

/// RFC 5280, 4.1: the key comes after the version, the serial number, and four fields about signature, issuer, dates and subject.
pub(super) fn of_certificate<'a>(certificate: &'a CertificateDer<'_>) -> Option<SubjectPublicKeyInfoDer<'a>> {
    let signed = Values::of(certificate).take(SEQUENCE)?;
    let mut fields = Values::of(Values::of(signed).take(SEQUENCE)?);
    // Version 1 is said by leaving it out.
    let _ = fields.take(NUMBERED_0);
    fields.take(INTEGER)?;
    for _ in 0..4 {
        fields.take(SEQUENCE)?;
    }
    fields.take_whole(SEQUENCE).map(SubjectPublicKeyInfoDer::from)
}

/// What kind of key it is, as an `AlgorithmIdentifier` without its tag, and the key itself.
pub(super) fn parts<'a>(key: &'a SubjectPublicKeyInfoDer<'_>) -> Option<(&'a [u8], &'a [u8])> {
    let mut fields = Values::of(Values::of(key).take(SEQUENCE)?);
    let kind = fields.take(SEQUENCE)?;
    // The first byte counts the bits that are left over in the last one.
    fields.take(BIT_STRING)?.strip_prefix(&[0]).map(|key| (kind, key))
}

//! A minimal DER reader: enough to identify what a file holds, and to extract the public key from a certificate of any
//! X.509 version. The verifier of rustls parses only version 3, but etcd and Go accept every version where only the key
//! matters.

use rustls::pki_types::{CertificateDer, SubjectPublicKeyInfoDer};

const BOOLEAN: u8 = 0x01;
pub(super) const INTEGER: u8 = 0x02;
pub(super) const BIT_STRING: u8 = 0x03;
pub(super) const OCTET_STRING: u8 = 0x04;
pub(super) const OBJECT_IDENTIFIER: u8 = 0x06;
pub(super) const SEQUENCE: u8 = 0x30;
/// The context-specific tag `[0]`.
pub(super) const CONTEXT_0: u8 = 0xa0;
/// `[3]`, which has the extensions of a certificate.
const CONTEXT_3: u8 = 0xa3;
const BASIC_CONSTRAINTS: &[u8] = &[0x55, 0x1d, 0x13];

/// A tagged value and the bytes after it.
pub(super) struct Element<'a> {
    pub(super) tag: u8,
    pub(super) content: &'a [u8],
    pub(super) rest: &'a [u8],
}

/// Returns the first value, or None if it is truncated or malformed.
pub(super) fn first(der: &[u8]) -> Option<Element<'_>> {
    let (&[tag, length], after) = der.split_first_chunk()?;
    let (length, after) = match length {
        0..=0x7f => (usize::from(length), after),
        // The long form. Four length bytes cover any file within the size limit.
        0x81..=0x84 => {
            let (digits, after) = after.split_at_checked(usize::from(length & 0x7f))?;
            (digits.iter().fold(0, |length: usize, digit| length << 8 | usize::from(*digit)), after)
        }
        _ => return None,
    };
    let (content, rest) = after.split_at_checked(length)?;
    Some(Element { tag, content, rest })
}

/// A cursor over consecutive values, such as the fields of a SEQUENCE.
pub(super) struct Values<'a>(&'a [u8]);

impl<'a> Values<'a> {
    pub(super) fn new(der: &'a [u8]) -> Values<'a> {
        Values(der)
    }

    /// Returns the content of the next value if it has `tag`. Otherwise consumes nothing, which suits optional fields.
    pub(super) fn take(&mut self, tag: u8) -> Option<&'a [u8]> {
        let next = first(self.0).filter(|next| next.tag == tag)?;
        self.0 = next.rest;
        Some(next.content)
    }

    /// Like `take`, but includes the tag and the length.
    pub(super) fn take_encoded(&mut self, tag: u8) -> Option<&'a [u8]> {
        let before = self.0;
        self.take(tag)?;
        before.get(..before.len().checked_sub(self.0.len())?)
    }
}

/// The key follows the version, the serial number and four sequences: signature, issuer, validity and subject (RFC
/// 5280, 4.1).
pub(super) fn public_key_of_certificate<'a>(
    certificate: &'a CertificateDer<'_>,
) -> Option<SubjectPublicKeyInfoDer<'a>> {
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

/// Whether another has issued the certificate, and its extensions do not make it an authority.
pub(super) fn is_issued_to_end_entity(certificate: &CertificateDer<'_>) -> bool {
    let verdict = || {
        let signed = Values::new(certificate).take(SEQUENCE)?;
        let mut fields = Values::new(Values::new(signed).take(SEQUENCE)?);
        fields.take(CONTEXT_0)?;
        fields.take(INTEGER)?;
        let [_signature, issuer, _validity, subject, _key] = [(); 5].map(|()| fields.take(SEQUENCE));
        let extensions = Values::new(fields.take(CONTEXT_3)?).take(SEQUENCE)?;
        Some(issuer? != subject? && !says_is_authority(extensions))
    };
    verdict().unwrap_or(false)
}

fn says_is_authority(extensions: &[u8]) -> bool {
    let mut extensions = Values::new(extensions);
    std::iter::from_fn(|| extensions.take(SEQUENCE)).any(|extension| {
        let mut fields = Values::new(extension);
        let id = fields.take(OBJECT_IDENTIFIER);
        let _is_critical = fields.take(BOOLEAN);
        let constraints = fields.take(OCTET_STRING).and_then(|value| Values::new(value).take(SEQUENCE));
        let is_ca = constraints.and_then(|constraints| Values::new(constraints).take(BOOLEAN));
        id == Some(BASIC_CONSTRAINTS) && is_ca.is_some_and(|is_ca| is_ca != [0])
    })
}

/// Returns the content of the `AlgorithmIdentifier` and the key's bytes.
pub(super) fn public_key_parts<'a>(key: &'a SubjectPublicKeyInfoDer<'_>) -> Option<(&'a [u8], &'a [u8])> {
    let mut fields = Values::new(Values::new(key).take(SEQUENCE)?);
    let algorithm = fields.take(SEQUENCE)?;
    // The first byte counts the unused bits of the last byte.
    fields.take(BIT_STRING)?.strip_prefix(&[0]).map(|key| (algorithm, key))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_taken_one_after_another_and_optional_ones_are_passed_over() {
        let der = [SEQUENCE, 3, INTEGER, 1, 7, OCTET_STRING, 2, 8, 9];
        let mut values = Values::new(&der);
        assert_eq!(values.take(CONTEXT_0), None);
        assert_eq!(values.take_encoded(SEQUENCE), Some(&[SEQUENCE, 3, INTEGER, 1, 7][..]));
        assert_eq!(values.take(OCTET_STRING), Some(&[8, 9][..]));
        assert_eq!(values.take(SEQUENCE), None);
    }

    #[test]
    fn a_value_ends_where_its_length_says() {
        let long = [&[0x30, 0x82, 0x01, 0x00][..], &[7; 256], b"behind"].concat();
        for (der, tag, length, rest) in [(&long[..], SEQUENCE, 256, 6), (&[2, 1, 9], INTEGER, 1, 0), (&[6, 0], 6, 0, 0)]
        {
            let first = first(der).expect("whole");
            assert_eq!((first.tag, first.content.len(), first.rest.len()), (tag, length, rest));
        }
    }

    #[test]
    fn what_is_cut_off_or_without_end_is_none() {
        for der in
            [&[][..], &[0x30], &[0x30, 2, 1], &[0x30, 0x80, 0, 0], &[0x30, 0x82, 1], &[0x30, 0x84, 255, 255, 255, 255]]
        {
            assert!(first(der).is_none(), "{der:?}");
        }
    }
}

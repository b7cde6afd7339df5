//! Reads certificates, and refuses those that Go cannot read.
//!
//! The extensions, names and dates are x509-cert's. Its type for a whole certificate is stricter than Go: it refuses a
//! date before 1970, which Go writes if a program sets none. So the outer fields are declared here, and left encoded.

use std::collections::BTreeSet;
use std::fmt;
use std::time::Duration;

use der::asn1::{AnyRef, BitStringRef, ObjectIdentifier, OctetStringRef, UintRef};
use der::oid::AssociatedOid;
use der::oid::db::{rfc5280, rfc5912};
use der::{Decode, Encode, Sequence, Tag, Tagged};
use rustls::pki_types::{SubjectPublicKeyInfoDer, UnixTime};
use x509_cert::ext::pkix::name::GeneralName;
use x509_cert::ext::pkix::{
    ExtendedKeyUsage, KeyUsage, NameConstraints, PolicyConstraints, PolicyMappings, SubjectAltName,
};
use x509_cert::name::Name;
use x509_cert::time::Time;

/// RFC 5280, 4.1.
#[derive(Sequence)]
struct Envelope<'a> {
    signed: AnyRef<'a>,
    algorithm: AnyRef<'a>,
    signature: AnyRef<'a>,
}

#[derive(Sequence)]
struct Fields<'a> {
    #[asn1(context_specific = "0", default = "Default::default")]
    version: u8,
    serial_number: AnyRef<'a>,
    algorithm: AnyRef<'a>,
    issuer: AnyRef<'a>,
    validity: Pair<'a>,
    subject: AnyRef<'a>,
    key: AnyRef<'a>,
    #[asn1(context_specific = "1", tag_mode = "IMPLICIT", optional = "true")]
    issuer_id: Option<BitStringRef<'a>>,
    #[asn1(context_specific = "2", tag_mode = "IMPLICIT", optional = "true")]
    subject_id: Option<BitStringRef<'a>>,
    #[asn1(context_specific = "3", optional = "true")]
    extensions: Option<Vec<AnyRef<'a>>>,
}

#[derive(Sequence)]
struct Pair<'a> {
    first: AnyRef<'a>,
    second: AnyRef<'a>,
}

/// It borrows its value, so that the value's place in the certificate is known.
#[derive(Sequence)]
struct Extension<'a> {
    id: ObjectIdentifier,
    #[asn1(default = "Default::default")]
    is_critical: bool,
    value: &'a OctetStringRef,
}

/// That of x509-cert refuses a limit above 255.
#[derive(Sequence)]
pub(super) struct BasicConstraints {
    #[asn1(default = "Default::default")]
    pub(super) is_authority: bool,
    pub(super) max_intermediates: Option<u64>,
}

/// Why a chain is refused, as a whole message.
#[derive(Debug)]
pub(super) struct Refusal(pub(super) String);

impl fmt::Display for Refusal {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

impl std::error::Error for Refusal {}

impl From<Refusal> for rustls::Error {
    fn from(refusal: Refusal) -> rustls::Error {
        rustls::CertificateError::Other(rustls::OtherError(std::sync::Arc::new(refusal))).into()
    }
}

/// Where a certificate comes from, which tells the user where to replace it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Server,
    Intermediate,
    Root,
}

pub(super) struct Certificate<'a> {
    pub(super) encoded: &'a [u8],
    role: Role,
    fields: Fields<'a>,
    extensions: Vec<Extension<'a>>,
    pub(super) not_before: UnixTime,
    pub(super) not_after: UnixTime,
    pub(super) basic_constraints: Option<BasicConstraints>,
    pub(super) key_usage: Option<KeyUsage>,
    pub(super) purposes: Vec<ObjectIdentifier>,
    pub(super) names: Vec<GeneralName>,
    pub(super) name_constraints: Option<NameConstraints>,
    /// They stay encoded, because a policy may be a UUID, which is too large for an `ObjectIdentifier`.
    pub(super) policies: Vec<&'a [u8]>,
    pub(super) policy_constraints: Option<PolicyConstraints>,
    pub(super) policy_mappings: Option<PolicyMappings>,
}

impl<'a> Certificate<'a> {
    pub(super) fn read(encoded: &'a [u8], role: Role) -> Result<Certificate<'a>, Refusal> {
        let fields = fields(encoded).ok_or_else(|| {
            let which = if role == Role::Root { "a trusted CA" } else { "a certificate that the server sent" };
            Refusal(format!("{which} is not valid DER; make a new one"))
        })?;
        let subject = fields.subject;
        Certificate::from_fields(encoded, role, fields)
            .map_err(|why| refusal(role, subject, format_args!("has {why}; make a new one")))
    }

    fn from_fields(encoded: &'a [u8], role: Role, fields: Fields<'a>) -> Result<Certificate<'a>, String> {
        if fields.serial_number.value().first().is_some_and(|byte| *byte >= 0x80) {
            return Err("a negative serial number".into());
        }
        if [fields.subject, fields.issuer].into_iter().any(has_forbidden_character) {
            return Err("a subject or issuer with a character that its type of string must not have".into());
        }
        let extensions = fields.extensions.iter().flatten().map(|extension| extension.decode_as());
        let extensions: Vec<Extension<'a>> =
            extensions.collect::<der::Result<_>>().map_err(|_| "a malformed extension")?;
        let mut seen = BTreeSet::new();
        if let Some(twice) = extensions.iter().find(|extension| !seen.insert(extension.id)) {
            return Err(format!("the extension {} twice", extension_name(twice.id)));
        }
        let [Some(not_before), Some(not_after)] = [fields.validity.first, fields.validity.second].map(time) else {
            return Err("a malformed date".into());
        };
        let names = decoded(&extensions, SubjectAltName::OID)?.map_or(Vec::new(), |names: SubjectAltName| names.0);
        if names
            .iter()
            .any(|name| matches!(name, GeneralName::IpAddress(ip) if ![4, 16].contains(&ip.as_bytes().len())))
        {
            return Err("a malformed IP address".into());
        }
        if names.iter().any(|name| matches!(name, GeneralName::UniformResourceIdentifier(uri) if !is_uri(uri.as_str())))
        {
            return Err("a malformed URI".into());
        }
        let is_known = |name: &GeneralName| {
            use GeneralName::{DnsName, IpAddress, Rfc822Name, UniformResourceIdentifier};
            matches!(name, DnsName(_) | IpAddress(_) | Rfc822Name(_) | UniformResourceIdentifier(_))
        };
        let has_critical_names = extensions.iter().any(|it| it.id == SubjectAltName::OID && it.is_critical);
        if has_critical_names && !names.iter().any(is_known) {
            return Err("a critical subjectAltName without a host, an address or a URI".into());
        }
        let name_constraints: Option<NameConstraints> = decoded(&extensions, NameConstraints::OID)?;
        let subtrees = name_constraints.iter().flat_map(|all| [&all.permitted_subtrees, &all.excluded_subtrees]);
        if subtrees.flatten().flatten().any(|subtree| match &subtree.base {
            GeneralName::DnsName(name) => !is_domain(name.as_str().strip_prefix('.').unwrap_or(name.as_str())),
            _ => false,
        }) {
            return Err("a malformed DNS name in its nameConstraints".into());
        }
        let policies: Option<Vec<Vec<AnyRef<'a>>>> = decoded(&extensions, rfc5280::ID_CE_CERTIFICATE_POLICIES)?;
        let policies: Vec<_> = policies.iter().flatten().filter_map(|policy| Some(policy.first()?.value())).collect();
        if policies.iter().collect::<BTreeSet<_>>().len() < policies.len() {
            return Err("one policy twice".into());
        }
        let purposes: Option<ExtendedKeyUsage> = decoded(&extensions, ExtendedKeyUsage::OID)?;
        Ok(Certificate {
            encoded,
            role,
            fields,
            not_before,
            not_after,
            basic_constraints: decoded(&extensions, rfc5280::ID_CE_BASIC_CONSTRAINTS)?,
            key_usage: decoded(&extensions, KeyUsage::OID)?,
            purposes: purposes.map_or(Vec::new(), |purposes| purposes.0),
            names,
            name_constraints,
            policies,
            policy_constraints: decoded(&extensions, PolicyConstraints::OID)?,
            policy_mappings: decoded(&extensions, rfc5280::ID_CE_POLICY_MAPPINGS)?,
            extensions,
        })
    }

    /// `why` continues a sentence that begins with the certificate's name.
    pub(super) fn refusal(&self, why: impl fmt::Display) -> Refusal {
        refusal(self.role, self.fields.subject, why)
    }

    pub(super) fn has_version_3(&self) -> bool {
        self.fields.version == 2
    }

    pub(super) fn is_authority(&self) -> bool {
        self.basic_constraints.as_ref().is_some_and(|constraints| constraints.is_authority)
    }

    pub(super) fn issuer(&self) -> &'a [u8] {
        self.fields.issuer.value()
    }

    pub(super) fn subject(&self) -> &'a [u8] {
        self.fields.subject.value()
    }

    pub(super) fn key(&self) -> Option<PublicKey<'a>> {
        self.fields.key.decode_as().ok()
    }

    pub(super) fn has_extension(&self, id: ObjectIdentifier) -> bool {
        self.extensions.iter().any(|extension| extension.id == id)
    }

    pub(super) fn critical_extensions(&self) -> impl Iterator<Item = ObjectIdentifier> {
        self.extensions.iter().filter(|extension| extension.is_critical).map(|extension| extension.id)
    }

    pub(super) fn dns_names(&self) -> impl Iterator<Item = &str> {
        self.names.iter().filter_map(|name| match name {
            GeneralName::DnsName(name) => Some(name.as_str()),
            _ => None,
        })
    }

    /// A copy in which CA:TRUE is CA:FALSE, and nothing else differs. Returns None if there is no CA:TRUE.
    pub(super) fn without_authority(&self) -> Option<Vec<u8>> {
        let extension = self.extensions.iter().find(|extension| extension.id == rfc5280::ID_CE_BASIC_CONSTRAINTS)?;
        let flag = first(first(extension.value.as_bytes())?.0.value())?.0;
        let position = flag.value().as_ptr().addr().checked_sub(self.encoded.as_ptr().addr())?;
        let mut copy = self.is_authority().then(|| self.encoded.to_vec())?;
        *copy.get_mut(position)? = 0;
        Some(copy)
    }
}

fn refusal(role: Role, subject: AnyRef<'_>, why: impl fmt::Display) -> Refusal {
    let name = subject.decode_as::<Name>().map(|name| name.to_string()).unwrap_or_default();
    Refusal(match role {
        Role::Server => format!("the server's certificate {why}"),
        Role::Intermediate => format!("the CA '{name}', which the server sent, {why}"),
        Role::Root => format!("the trusted CA '{name}' {why}"),
    })
}

fn fields(certificate: &[u8]) -> Option<Fields<'_>> {
    Envelope::from_der(certificate).ok()?.signed.decode_as().ok()
}

/// The part of a certificate that its signature covers.
pub(super) fn signed_part(certificate: &[u8]) -> Option<Vec<u8>> {
    Envelope::from_der(certificate).ok()?.signed.to_der().ok()
}

fn decoded<'a, T: Decode<'a>>(extensions: &[Extension<'a>], id: ObjectIdentifier) -> Result<Option<T>, String> {
    let Some(extension) = extensions.iter().find(|extension| extension.id == id) else { return Ok(None) };
    T::from_der(extension.value.as_bytes()).map(Some).map_err(|_| format!("a malformed {}", extension_name(id)))
}

/// A date before 1970 becomes 1970, which is just as long past.
fn time(encoded: AnyRef<'_>) -> Option<UnixTime> {
    let is_before_1970 = match encoded.tag() {
        Tag::UtcTime => matches!(encoded.value(), [b'5' | b'6', ..]),
        _ => encoded.value() < b"1970".as_slice(),
    };
    let since_1970 = match is_before_1970 {
        true => Duration::ZERO,
        false => Time::from_der(&encoded.to_der().ok()?).ok()?.to_unix_duration(),
    };
    Some(UnixTime::since_unix_epoch(since_1970))
}

/// Like Go, this tolerates `*` and `&`, which CAs have often written.
fn has_forbidden_character(name: AnyRef<'_>) -> bool {
    let is_allowed = |byte: &u8| byte.is_ascii_alphanumeric() || b" '()+,-./:=?*&".contains(byte);
    name.decode_as::<Name>().is_ok_and(|name| {
        name.iter().any(|part| match part.value.tag() {
            Tag::PrintableString => !part.value.value().iter().all(is_allowed),
            Tag::Utf8String => str::from_utf8(part.value.value()).is_err(),
            _ => false,
        })
    })
}

/// Go takes an empty name, but no empty label, not even the last.
fn is_domain(name: &str) -> bool {
    name.is_empty()
        || name.split('.').all(|label| !label.is_empty() && label.bytes().all(|byte| byte.is_ascii_graphic()))
}

/// Finds the usual mistakes: an address without a scheme, and a host that is no domain.
fn is_uri(uri: &str) -> bool {
    let Some((scheme, rest)) = uri.split_once(':').filter(|(scheme, _)| !scheme.contains(['/', '?', '#'])) else {
        return true;
    };
    let authority = rest.strip_prefix("//").and_then(|rest| rest.split(['/', '?', '#']).next()?.rsplit('@').next());
    scheme.starts_with(|first: char| first.is_ascii_alphabetic()) && authority.is_none_or(is_domain)
}

/// The name that OpenSSL's configuration has for an extension, or else its number.
pub(super) fn extension_name(id: ObjectIdentifier) -> String {
    let names = [
        (rfc5280::ID_CE_AUTHORITY_KEY_IDENTIFIER, "authorityKeyIdentifier"),
        (rfc5280::ID_CE_BASIC_CONSTRAINTS, "basicConstraints"),
        (rfc5280::ID_CE_CERTIFICATE_POLICIES, "certificatePolicies"),
        (rfc5280::ID_CE_EXT_KEY_USAGE, "extendedKeyUsage"),
        (rfc5280::ID_CE_INHIBIT_ANY_POLICY, "inhibitAnyPolicy"),
        (rfc5280::ID_CE_KEY_USAGE, "keyUsage"),
        (rfc5280::ID_CE_NAME_CONSTRAINTS, "nameConstraints"),
        (rfc5280::ID_CE_POLICY_CONSTRAINTS, "policyConstraints"),
        (rfc5280::ID_CE_POLICY_MAPPINGS, "policyMappings"),
        (rfc5280::ID_CE_SUBJECT_ALT_NAME, "subjectAltName"),
        (rfc5280::ID_CE_SUBJECT_KEY_IDENTIFIER, "subjectKeyIdentifier"),
    ];
    names.iter().find(|(known, _)| *known == id).map_or_else(|| id.to_string(), |(_, name)| (*name).to_owned())
}

/// A SubjectPublicKeyInfo. Its algorithm stays encoded, as rustls has the algorithms.
#[derive(Sequence, PartialEq, Eq)]
pub(super) struct PublicKey<'a> {
    pub(super) algorithm: AnyRef<'a>,
    pub(super) bits: BitStringRef<'a>,
}

impl<'a> PublicKey<'a> {
    /// Takes a certificate of any version and with any extensions, as etcd and Go do where only the key matters.
    pub(super) fn of(certificate: &'a [u8]) -> Option<PublicKey<'a>> {
        fields(certificate)?.key.decode_as().ok()
    }

    pub(super) fn encoded(&self) -> Option<SubjectPublicKeyInfoDer<'static>> {
        self.to_der().ok().map(Into::into)
    }

    pub(super) fn is_of_kind(&self, kind: ObjectIdentifier) -> bool {
        first(self.algorithm.value()).is_some_and(|(id, _)| id.value() == kind.as_bytes())
    }

    /// The length in bits and the public exponent, if this is a key of RSA.
    pub(super) fn rsa(&self) -> Option<(usize, u64)> {
        let numbers = self.is_of_kind(rfc5912::RSA_ENCRYPTION).then(|| self.bits.raw_bytes())?;
        let Pair { first: modulus, second: exponent } = Pair::from_der(numbers).ok()?;
        let modulus = modulus.decode_as::<UintRef<'_>>().ok()?.as_bytes();
        Some((modulus.len() * 8 - modulus.first()?.leading_zeros() as usize, exponent.decode_as().ok()?))
    }
}

/// Returns the first DER value and the bytes after it.
pub(super) fn first(encoded: &[u8]) -> Option<(AnyRef<'_>, &[u8])> {
    AnyRef::from_der_partial(encoded).ok()
}

/// Returns consecutive DER values, up to the first that is malformed.
pub(super) fn values(encoded: &[u8]) -> impl Iterator<Item = AnyRef<'_>> {
    std::iter::successors(first(encoded), |(_, rest)| first(rest)).map(|(value, _)| value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_that_go_cannot_parse_are_malformed() {
        assert_eq!(["spiffe://a.test:1/x", "urn:a:b", "a/b:c", "file:///a"].map(is_uri), [true; 4]);
        assert_eq!(["10.0.0.1:2379", "spiffe://a.test./x", "a://b..c"].map(is_uri), [false; 3]);
    }
}

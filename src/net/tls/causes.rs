//! Finds the certificate and the cause behind an error of webpki, which names neither. Nothing here accepts a chain.

use std::mem::discriminant;
use std::net::IpAddr;

use rustls::CertificateError;
use rustls::pki_types::{ServerName, UnixTime};
use webpki::Error as Webpki;
use x509_cert::ext::pkix::name::GeneralName;

use super::advice::{ALT_NAME_ADVICE, unusable_signature};
use super::certificate::{Certificate, Refusal};
use super::rules;

/// `sent` begins with the server's certificate. `roots` are the trusted CAs that one of them names as its issuer.
pub(super) fn of_chain(
    error: Webpki,
    sent: &[Certificate<'_>],
    roots: &[Certificate<'_>],
    now: UnixTime,
) -> rustls::Error {
    let intermediates = || sent.iter().skip(1);
    let authorities = || intermediates().chain(roots);
    let found = match &error {
        Webpki::UnknownIssuer => return CertificateError::UnknownIssuer.into(),
        Webpki::InvalidSignatureForPublicKey => match authorities().find_map(|it| rules::check_key(it).err()) {
            None => return CertificateError::BadSignature.into(),
            found => found,
        },
        Webpki::UnsupportedSignatureAlgorithmContext(context) => {
            Some(Refusal(unusable_signature(&context.signature_algorithm_id)))
        }
        Webpki::UnsupportedSignatureAlgorithmForPublicKeyContext(context) => {
            Some(Refusal(unusable_signature(&context.signature_algorithm_id)))
        }
        Webpki::CertExpired { .. } | Webpki::CertNotValidYet { .. } | Webpki::InvalidCertValidity => {
            intermediates().find_map(|it| rules::check_dates(it, now).err())
        }
        Webpki::BadDerTime => sent
            .iter()
            .find(|it| it.not_before.as_secs() == 0)
            .map(|it| it.refusal("has a date before 1970, which cannot be used; make one that begins later")),
        Webpki::EndEntityUsedAsCa => intermediates().find_map(|it| rules::check_may_sign(it).err()),
        Webpki::PathLenConstraintViolated => {
            intermediates().enumerate().find_map(|(below, it)| rules::check_path_length(it, below).err())
        }
        Webpki::UnsupportedCriticalExtension => intermediates().find_map(|it| rules::check_extensions(it, &[]).err()),
        Webpki::UnsupportedCertVersion => intermediates()
            .find(|it| !it.has_version_3())
            .map(|it| it.refusal("is one of X.509 version 1; only as a CA that is given can it sign")),
        Webpki::EmptyEkuExtension => {
            Some(Refusal("a certificate of the server has an empty extendedKeyUsage; make one with serverAuth".into()))
        }
        Webpki::MaximumPathDepthExceeded => {
            Some(Refusal("the server's chain has more than 6 intermediate CAs; give a lower one as the CA".into()))
        }
        Webpki::NameConstraintViolation | Webpki::MalformedDnsIdentifier => {
            let constraining = || authorities().filter(|it| it.name_constraints.is_some());
            let is_malformed = error == Webpki::MalformedDnsIdentifier;
            let unchecked = constraining().find_map(|it| of_unchecked_constraint(it, sent).filter(|_| !is_malformed));
            unchecked.or_else(|| {
                let why = match is_malformed {
                    true => "cannot be checked against a short wildcard such as '*.etcd', or a malformed name",
                    false => "exclude a name of the server's certificate",
                };
                let why = format!("has name constraints that {why}; make the server's certificate without that name");
                constraining().next().map(|it| it.refusal(why))
            })
        }
        _ => None,
    };
    found.unwrap_or_else(|| Refusal(format!("the server's chain is not acceptable ({error}); make a new one"))).into()
}

/// webpki compares only DNS names and IP addresses, and refuses a name of any other kind that is constrained.
fn of_unchecked_constraint(authority: &Certificate<'_>, sent: &[Certificate<'_>]) -> Option<Refusal> {
    let is_used = |kind| sent.iter().flat_map(|it| &it.names).any(|name| discriminant(name) == discriminant(kind));
    let kind = rules::constrained_names(authority).find_map(|name| match name {
        GeneralName::DnsName(_) | GeneralName::IpAddress(_) => None,
        GeneralName::DirectoryName(_) => Some("directory names"),
        _ if !is_used(name) => None,
        GeneralName::UniformResourceIdentifier(_) => Some("URIs"),
        GeneralName::Rfc822Name(_) => Some("e-mail addresses"),
        _ => Some("other names"),
    })?;
    Some(authority.refusal(format_args!(
        "has name constraints on {kind}, which cannot be checked here; use a CA without them, or give the server's \
         certificate itself with «etcd_config_add_ca_file»"
    )))
}

pub(super) fn of_wrong_name(server: &Certificate<'_>, expected: &ServerName<'_>) -> Refusal {
    let is_address = matches!(expected, ServerName::IpAddress(_));
    let expected = expected.to_str();
    let addresses = server.names.iter().filter_map(|name| match name {
        GeneralName::IpAddress(bytes) => {
            let v4 = <[u8; 4]>::try_from(bytes.as_bytes()).map(IpAddr::from);
            v4.or_else(|_| <[u8; 16]>::try_from(bytes.as_bytes()).map(IpAddr::from)).ok()
        }
        _ => None,
    });
    let dns_names = server.dns_names().map(|name| format!("'{}'", name.escape_debug()));
    let names: Vec<_> = dns_names.chain(addresses.map(|address| format!("'{address}'"))).collect();
    let why = if names.is_empty() {
        format!("it names no host, since its common name does not count; {ALT_NAME_ADVICE}")
    } else if is_address && server.dns_names().any(|name| name == expected) {
        format!("it has that address as a DNS name; make one with IP:{expected} in place of DNS:{expected}")
    } else {
        let names = names.join(", ");
        format!("it is for {names}; if that is the right server, say its name with «etcd_config_set_server_name»")
    };
    server.refusal(format_args!("is not for '{expected}': {why}"))
}

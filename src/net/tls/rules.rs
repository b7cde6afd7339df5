//! The rules of Go's crypto/x509 that webpki lacks or has otherwise. To webpki a root is only a name and a key, and it
//! ignores key usages and policies. These checks judge a path whose signatures webpki has verified.

use std::net::IpAddr;

use der::asn1::ObjectIdentifier;
use der::oid::db::rfc5280;
use der::oid::db::rfc5280::ANY_POLICY;
use rustls::pki_types::{ServerName, UnixTime};
use x509_cert::ext::pkix::name::GeneralName;

use super::advice::{ALT_NAME_ADVICE, date};
use super::certificate::{Certificate, Refusal, extension_name};
use super::signatures::USABLE_KEYS;

type Verdict = Result<(), Refusal>;

/// The extensions that may be critical in any certificate.
const UNDERSTOOD: [ObjectIdentifier; 6] = [
    rfc5280::ID_CE_BASIC_CONSTRAINTS,
    rfc5280::ID_CE_CRL_DISTRIBUTION_POINTS,
    rfc5280::ID_CE_EXT_KEY_USAGE,
    rfc5280::ID_CE_KEY_USAGE,
    rfc5280::ID_CE_NAME_CONSTRAINTS,
    rfc5280::ID_CE_SUBJECT_ALT_NAME,
];

/// Go understands these too. They mean nothing in a root, and webpki refuses them elsewhere if they are critical.
const POLICY_EXTENSIONS: [ObjectIdentifier; 4] = [
    rfc5280::ID_CE_CERTIFICATE_POLICIES,
    rfc5280::ID_CE_INHIBIT_ANY_POLICY,
    rfc5280::ID_CE_POLICY_CONSTRAINTS,
    rfc5280::ID_CE_POLICY_MAPPINGS,
];

/// What the server's certificate must fulfil, whoever has signed it.
pub(super) fn check_server(server: &Certificate<'_>, now: UnixTime) -> Verdict {
    if !server.has_version_3() {
        return Err(server.refusal(format_args!("is one of X.509 version 1, which names no host: {ALT_NAME_ADVICE}")));
    }
    check_dates(server, now)?;
    check_extensions(server, &[])?;
    check_purpose(server)?;
    check_key(server)
}

/// `below` begins with the server's certificate, and ends with the one that the root has signed.
pub(super) fn check_path(below: &[&Certificate<'_>], root: &Certificate<'_>, is_given: bool, now: UnixTime) -> Verdict {
    check_dates(root, now)?;
    check_extensions(root, &POLICY_EXTENSIONS)?;
    // This is the documented exception to Go's rules.
    let is_servers_own = is_given && !root.is_authority() && root.issuer() == root.subject() && !root.names.is_empty();
    if !is_servers_own {
        check_may_sign(root)?;
    }
    check_purpose(root)?;
    check_path_length(root, below.len().saturating_sub(1))?;
    for intermediate in below.iter().skip(1) {
        check_may_sign(intermediate)?;
        check_purpose(intermediate)?;
    }
    if let [server] = below
        && !is_servers_own
        && (server.subject(), server.key(), &server.names) == (root.subject(), root.key(), &root.names)
    {
        let why = "has the name and key of the trusted CA, but is another certificate; give it itself with \
                   «etcd_config_add_ca_file»";
        return Err(server.refusal(why));
    }
    check_constrained_names(below, root)?;
    check_policies(below)
}

pub(super) fn check_dates(certificate: &Certificate<'_>, now: UnixTime) -> Verdict {
    let (why, advice) = match now {
        _ if now > certificate.not_after => (format!("expired on {}", date(certificate.not_after)), "renew it"),
        _ if now < certificate.not_before => (format!("is not valid before {}", date(certificate.not_before)), "wait"),
        _ => return Ok(()),
    };
    Err(certificate.refusal(format_args!("{why}; the local clock says {}: {advice}, or correct the clock", date(now))))
}

pub(super) fn check_extensions(certificate: &Certificate<'_>, ignored: &[ObjectIdentifier]) -> Verdict {
    let has_unknown_constraint = constrained_names(certificate).any(|name| {
        use GeneralName::{DnsName, IpAddress, Rfc822Name, UniformResourceIdentifier};
        !matches!(name, DnsName(_) | IpAddress(_) | Rfc822Name(_) | UniformResourceIdentifier(_))
    });
    let is_understood = |id: &ObjectIdentifier| match *id == rfc5280::ID_CE_NAME_CONSTRAINTS {
        true => !has_unknown_constraint,
        false => UNDERSTOOD.contains(id) || ignored.contains(id),
    };
    let Some(id) = certificate.critical_extensions().find(|id| !is_understood(id)) else { return Ok(()) };
    Err(certificate.refusal(format_args!(
        "has the critical extension {}, which cannot be checked here; make one in which it is not critical",
        extension_name(id)
    )))
}

fn check_purpose(certificate: &Certificate<'_>) -> Verdict {
    let allows = |purpose| certificate.purposes.contains(&purpose);
    if certificate.purposes.is_empty() || allows(rfc5280::ID_KP_SERVER_AUTH) || allows(rfc5280::ANY_EXTENDED_KEY_USAGE)
    {
        return Ok(());
    }
    Err(certificate.refusal("is not meant for servers (its extended key usage says so); make one with serverAuth"))
}

/// ring reports a key of such a length as a wrong signature, and rounds the length up to whole bytes.
pub(super) fn check_key(certificate: &Certificate<'_>) -> Verdict {
    match certificate.key().and_then(|key| key.rsa()) {
        Some((bits, _)) if !(2048..=8192).contains(&bits.next_multiple_of(8)) => {
            Err(certificate
                .refusal(format_args!("has an RSA key of {bits} bits, which cannot be used; {USABLE_KEYS} can")))
        }
        _ => Ok(()),
    }
}

pub(super) fn check_may_sign(authority: &Certificate<'_>) -> Verdict {
    // Version 1 has no extensions, so such a root cannot say that it is one.
    let lacks = if authority.has_version_3() && !authority.is_authority() {
        "basicConstraints with CA:TRUE"
    } else if authority.key_usage.as_ref().is_some_and(|usage| !usage.0.is_empty() && !usage.key_cert_sign()) {
        "keyCertSign in its keyUsage"
    } else {
        return Ok(());
    };
    Err(authority.refusal(format_args!("may not sign certificates: it lacks {lacks}; make one that has it")))
}

pub(super) fn check_path_length(authority: &Certificate<'_>, intermediates: usize) -> Verdict {
    match authority.basic_constraints.as_ref().and_then(|constraints| constraints.max_intermediates) {
        Some(limit) if intermediates as u64 > limit => Err(authority.refusal(format_args!(
            "allows {limit} CAs below it (pathlen:{limit}), and the chain has {intermediates}; shorten the chain, or \
             raise the limit"
        ))),
        _ => Ok(()),
    }
}

/// The permitted and the excluded names.
pub(super) fn constrained_names<'a>(authority: &'a Certificate<'_>) -> impl Iterator<Item = &'a GeneralName> {
    let lists = authority.name_constraints.iter().flat_map(|all| [&all.permitted_subtrees, &all.excluded_subtrees]);
    lists.flatten().flatten().map(|subtree| &subtree.base)
}

/// Below name constraints of any kind, Go wants every URI and e-mail address to have a domain.
fn check_constrained_names(below: &[&Certificate<'_>], root: &Certificate<'_>) -> Verdict {
    let mut is_constrained = root.name_constraints.is_some();
    for certificate in below.iter().rev() {
        if is_constrained && let Some(name) = certificate.names.iter().find_map(without_domain) {
            return Err(certificate.refusal(format_args!(
                "has the name '{}' without a domain, which its CA's name constraints forbid; make one without it",
                name.escape_debug()
            )));
        }
        is_constrained |= certificate.name_constraints.is_some();
    }
    Ok(())
}

fn without_domain(name: &GeneralName) -> Option<&str> {
    let (text, domain) = match name {
        GeneralName::Rfc822Name(address) => (address.as_str(), address.as_str().split_once('@').map(|parts| parts.1)),
        GeneralName::UniformResourceIdentifier(uri) => {
            let authority = uri.as_str().split_once("://").and_then(|(_, rest)| rest.split(['/', '?', '#']).next());
            (uri.as_str(), authority.and_then(|authority| authority.rsplit('@').next()?.split(':').next()))
        }
        _ => return None,
    };
    let is_domain = |host: &str| !host.is_empty() && !host.starts_with('[') && host.parse::<IpAddr>().is_err();
    (!domain.is_some_and(is_domain)).then_some(text)
}

/// Policies matter only where `requireExplicitPolicy` demands one. One that all certificates share is always enough;
/// the other ways of RFC 5280, 6.1, need a graph of policies, and are refused.
fn check_policies(below: &[&Certificate<'_>]) -> Verdict {
    for authority in below.iter().skip(1) {
        let mut mappings = authority.policy_mappings.iter().flat_map(|mappings| &mappings.0);
        if mappings.any(|pair| [pair.issuer_domain_policy, pair.subject_domain_policy].contains(&ANY_POLICY)) {
            return Err(authority.refusal("has anyPolicy in its policyMappings, which is forbidden; make a new one"));
        }
    }
    let demanding = below.iter().enumerate().find(|(depth, certificate)| {
        let skipped = certificate.policy_constraints.as_ref().and_then(|limits| limits.require_explicit_policy);
        skipped.is_some_and(|skipped| skipped as usize <= *depth)
    });
    let Some((_, demanding)) = demanding else { return Ok(()) };
    let any_has = |id| below.iter().any(|certificate| certificate.has_extension(id));
    let any_policy_counts = !any_has(rfc5280::ID_CE_INHIBIT_ANY_POLICY);
    let covers =
        |own: &[u8], policy: &[u8]| if own == ANY_POLICY.as_bytes() { any_policy_counts } else { own == policy };
    let is_shared = |policy| below.iter().all(|it| it.policies.iter().any(|own| covers(own, policy)));
    let mut policies = below.iter().flat_map(|certificate| certificate.policies.iter().copied());
    let why = match any_has(rfc5280::ID_CE_POLICY_MAPPINGS) {
        true => "policyMappings cannot be followed here",
        false if policies.any(is_shared) => return Ok(()),
        false => "the chain has none in common",
    };
    Err(demanding.refusal(format_args!(
        "demands a policy (requireExplicitPolicy), and {why}; give all its certificates the same policy"
    )))
}

/// Returns the name of the form `*.label` that matches. webpki wants two labels after the star, as on the public web.
pub(super) fn short_wildcard<'a>(server: &'a Certificate<'_>, name: &ServerName<'_>) -> Option<&'a str> {
    let ServerName::DnsName(name) = name else { return None };
    let (_, parent) = name.as_ref().trim_end_matches('.').split_once('.')?;
    let matches = |pattern: &&str| pattern.strip_prefix("*.").is_some_and(|rest| rest.eq_ignore_ascii_case(parent));
    server.dns_names().find(matches).filter(|_| !parent.contains('.'))
}

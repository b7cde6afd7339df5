//! Explains why the server's certificate was rejected.

use rustls::CertificateError;
use rustls::pki_types::{ServerName, UnixTime};
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use super::settings::TlsSettings;
use super::signatures::USABLE_KEYS;

/// The DER object identifiers of sha1WithRSAEncryption and ecdsa-with-SHA1.
const SHA1_ALGORITHMS: [&[u8]; 2] = [
    &[0x06, 0x09, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x01, 0x05],
    &[0x06, 0x07, 0x2a, 0x86, 0x48, 0xce, 0x3d, 0x04, 0x01],
];

pub(super) fn describe(error: &CertificateError, settings: &TlsSettings) -> String {
    match error {
        CertificateError::UnknownIssuer => unknown_authority(settings),
        CertificateError::BadSignature if settings.skip_verify => {
            "the server does not prove that it holds the key of its certificate: the signature is wrong, or the key is one of \
             RSA with fewer than 2048 bits"
                .into()
        }
        CertificateError::BadSignature => format!(
            "{}, or it was forged, or signed with an RSA key of fewer than 2048 bits: its signature is not accepted",
            unknown_authority(settings)
        ),
        CertificateError::UnsupportedSignatureAlgorithmContext { signature_algorithm_id, .. }
        | CertificateError::UnsupportedSignatureAlgorithmForPublicKeyContext { signature_algorithm_id, .. } => {
            unusable_signature(signature_algorithm_id)
        }
        CertificateError::ExpiredContext { time, not_after } => {
            format!("the server's certificate expired on {}; the local clock says {}", date(*not_after), date(*time))
        }
        CertificateError::NotValidYetContext { time, not_before } => format!(
            "the server's certificate is not valid before {}; the local clock says {}",
            date(*not_before),
            date(*time)
        ),
        CertificateError::NotValidForNameContext { expected, presented } => wrong_name(expected, presented),
        CertificateError::InvalidPurposeContext { .. } => {
            "the server's certificate is not meant for servers (its extended key usage says so)".into()
        }
        CertificateError::Other(cause) if cause.to_string().contains("CaUsedAsEndEntity") => {
            "the server's certificate is one for signing others; if it is the right one, give it itself with \
             etcd_config_add_ca_file"
                .into()
        }
        CertificateError::Other(cause) if cause.to_string().contains("UnsupportedCertVersion") => {
            format!("the server's certificate is one of X.509 version 1, which names no host: {ALT_NAME_ADVICE}")
        }
        other => format!("the server's certificate is not acceptable: {other}"),
    }
}

const ALT_NAME_ADVICE: &str = "make one with the server's names and addresses as subjectAltName";

fn unusable_signature(algorithm: &[u8]) -> String {
    let how = if SHA1_ALGORITHMS.iter().any(|oid| algorithm.starts_with(oid)) {
        "with SHA-1, which is not safe any more".into()
    } else {
        format!("in a way that cannot be used: with SHA-256, SHA-384 or SHA-512, {USABLE_KEYS} can")
    };
    format!("the server's certificate, or that of an authority above it, is signed {how}; make a new one")
}

fn unknown_authority(settings: &TlsSettings) -> String {
    let trusted = match (settings.authorities.is_empty(), settings.wants_system_roots()) {
        (true, _) => "trusted are the authorities of this system; give the CA with etcd_config_add_ca_file",
        (false, true) => "trusted are the CA that was given and the authorities of this system",
        (false, false) => "only the CA given with etcd_config_add_ca_file or etcd_config_add_ca_pem is trusted",
    };
    format!("the server's certificate is signed by an unknown authority ({trusted})")
}

fn wrong_name(expected: &ServerName<'_>, presented: &[String]) -> String {
    let expected = expected.to_str();
    if presented.is_empty() {
        return format!(
            "the server's certificate is not for '{expected}': it names no host, since its common name does not count; \
             {ALT_NAME_ADVICE}"
        );
    }
    let names: Vec<_> = presented.iter().map(|name| format!("'{}'", bare_name(name))).collect();
    format!(
        "the server's certificate is not for '{expected}': it is for {}; if that is the right server, say its name with \
         etcd_config_set_server_name",
        names.join(", ")
    )
}

/// Strips the wrapper from a name that the verifier formats as `DnsName("a")` or `IpAddress(1.2.3.4)`.
fn bare_name(name: &str) -> &str {
    let inside = name.split_once('(').and_then(|(_, rest)| rest.strip_suffix(')')).unwrap_or(name);
    inside.trim_matches('"')
}

fn date(time: UnixTime) -> String {
    let seconds = i64::try_from(time.as_secs()).unwrap_or(i64::MAX);
    let date = OffsetDateTime::from_unix_timestamp(seconds).ok().and_then(|date| date.format(&Rfc3339).ok());
    date.unwrap_or_else(|| format!("{seconds} s after 1970"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sha1_is_named_where_it_was_used() {
        let message = |signature_algorithm_id: &[u8]| {
            let signature_algorithm_id = signature_algorithm_id.to_vec();
            let context = CertificateError::UnsupportedSignatureAlgorithmContext {
                signature_algorithm_id,
                supported_algorithms: vec![],
            };
            describe(&context, &TlsSettings::default())
        };
        for oid in SHA1_ALGORITHMS {
            assert!(message(&[oid, &[5, 0]].concat()).contains("with SHA-1"));
        }
        assert!(message(&[6, 1, 1]).contains("ECDSA on P-256, P-384 or P-521"));
    }
}

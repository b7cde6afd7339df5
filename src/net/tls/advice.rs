//! Turns TLS failures into error messages with advice, and explains why a server's certificate was rejected.

use std::error::Error as StdError;
use std::io;

use rustls::pki_types::UnixTime;
use rustls::{AlertDescription, CertificateError, Error as TlsError, InvalidMessage, PeerIncompatible};
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use super::certificate::Refusal;
use super::settings::{Chooser, Identity, TlsSettings};
use super::signatures::USABLE_KEYS;
use crate::common::error::{Error, Finding};
use crate::common::status::Status;
use crate::net::message::HttpResponse;
use crate::net::url::{Origin, Scheme};

/// Returns the TLS error that an I/O error wraps, if any.
pub fn from_io_error(error: &io::Error) -> Option<&TlsError> {
    error.get_ref()?.downcast_ref()
}

/// Whether the server rejected the client or its certificate. A server that rejects the handshake never reads the
/// request that follows it.
pub fn is_client_rejected(error: &TlsError) -> bool {
    use AlertDescription as Alert;
    matches!(
        error,
        TlsError::AlertReceived(
            Alert::BadCertificate
                | Alert::UnsupportedCertificate
                | Alert::CertificateRevoked
                | Alert::CertificateExpired
                | Alert::CertificateUnknown
                | Alert::UnknownCA
                | Alert::AccessDenied
                | Alert::CertificateRequired
        )
    )
}

/// Replaces the error of rustls, whose text refers to its manual.
pub fn cut_off() -> io::Error {
    io::Error::new(io::ErrorKind::UnexpectedEof, "the server closed it without ending the TLS session")
}

/// The server responded to a plaintext request with a TLS record.
#[derive(Debug)]
pub struct UnexpectedTlsRecord;

impl std::fmt::Display for UnexpectedTlsRecord {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("the server speaks TLS: use https://")
    }
}

impl StdError for UnexpectedTlsRecord {}

/// Whether this is the response of Go's HTTP server to a plaintext request on its TLS port.
pub fn is_plaintext_rejected(response: &HttpResponse) -> bool {
    response.http_status == 400 && response.body.starts_with(b"Client sent an HTTP request to an HTTPS server")
}

/// The error for a plaintext request to a TLS port.
pub fn tls_required(origin: &Origin) -> Error {
    let encrypted = if origin.scheme == Scheme::Unix { "unixs://" } else { "https://" };
    let origin = origin.to_string();
    Error::new(Status::Tls, format!("{origin}: the server speaks TLS: use {encrypted}")).at(&origin)
}

/// Explains a failed connection if TLS caused the failure, and returns None otherwise.
pub fn connection_failure(origin: &Origin, error: &(dyn StdError + 'static), settings: &TlsSettings) -> Option<Error> {
    let mut cause = Some(error);
    while let Some(current) = cause {
        let io_error = current.downcast_ref::<io::Error>();
        if io_error.and_then(io::Error::get_ref).is_some_and(|inner| inner.is::<UnexpectedTlsRecord>()) {
            return Some(tls_required(origin));
        }
        let found = io_error.and_then(from_io_error).or_else(|| current.downcast_ref());
        if let Some(found) = found {
            let origin_text = origin.to_string();
            let reason = describe(origin, found, settings);
            let error = Error::new(Status::Tls, format!("{origin_text}: {reason}")).at(&origin_text);
            return Some(error.with_reason(&reason).with_finding(finding_of(found)));
        }
        cause = current.source();
    }
    None
}

/// The size of an unencrypted alert record.
const PLAINTEXT_ALERT_BYTES: u64 = 7;

/// Explains a failed handshake. `received` is the number of bytes that the server sent during it.
pub(super) fn handshake_failure(origin: &Origin, error: &io::Error, received: u64, settings: &TlsSettings) -> String {
    match from_io_error(error) {
        // The alert was the server's first message, so it cannot be about a client certificate.
        Some(TlsError::AlertReceived(AlertDescription::HandshakeFailure)) if received <= PLAINTEXT_ALERT_BYTES => {
            return format!(
                "the server can use nothing of what is offered to it (alert handshake_failure): the key of its certificate is \
                 of a kind that cannot be used ({USABLE_KEYS} can), or it allows no cipher suite of ECDHE with AES-GCM or \
                 ChaCha20-Poly1305; change that at the server"
            );
        }
        Some(error) => return describe(origin, error, settings),
        None => {}
    }
    let plain = plain_scheme(origin, settings);
    match (error.kind(), received > 0) {
        (io::ErrorKind::UnexpectedEof, false) => format!(
            "the server closed the connection at the first TLS message; unless it is a proxy whose etcd is down, it does \
             not speak TLS: use {plain}"
        ),
        (io::ErrorKind::UnexpectedEof, true) => {
            "the server closed the connection in the middle of the TLS handshake".into()
        }
        (_, false) => format!(
            "the connection broke at the first TLS message ({error}); if the server does not speak TLS, use {plain}"
        ),
        (_, true) => format!("the connection broke in the middle of the TLS handshake: {error}"),
    }
}

fn plain_scheme(origin: &Origin, settings: &TlsSettings) -> String {
    let scheme = if origin.scheme == Scheme::Unixs { "unix://" } else { "http://" };
    match &settings.chooser {
        Some(Chooser::Setting(name)) => {
            format!("{scheme}, because an endpoint without a scheme uses TLS when {name} is given")
        }
        Some(Chooser::Program) => format!("{scheme}, because an endpoint without a scheme means https here"),
        None => scheme.to_owned(),
    }
}

pub(super) fn describe(origin: &Origin, error: &TlsError, settings: &TlsSettings) -> String {
    match error {
        TlsError::InvalidCertificate(why) => describe_certificate_failure(why, settings),
        TlsError::AlertReceived(alert) => describe_alert(*alert, settings),
        TlsError::InvalidMessage(InvalidMessage::InvalidContentType) => {
            format!("the server does not speak TLS: use {}", plain_scheme(origin, settings))
        }
        TlsError::PeerIncompatible(PeerIncompatible::ServerDoesNotSupportTls12Or13) => {
            "the server speaks only TLS versions older than 1.2, which are not safe any more".into()
        }
        TlsError::PeerIncompatible(why) => format!("the server offers no TLS that is spoken here: {why:?}"),
        other => format!("TLS failed: {other}"),
    }
}

/// Explains an alert from the server. Servers differ in which alert they send to a client without a certificate.
fn describe_alert(alert: AlertDescription, settings: &TlsSettings) -> String {
    use AlertDescription as Alert;
    let name = alert_name(alert);
    let Some(identity) = &settings.identity else {
        return match alert {
            Alert::CertificateRequired | Alert::BadCertificate | Alert::NoCertificate => format!(
                "the server demands a client certificate (alert {name}); give one with «etcd_config_set_client_cert_files»"
            ),
            Alert::HandshakeFailure | Alert::CertificateUnknown | Alert::AccessDenied => format!(
                "the server refused the handshake (alert {name}); it may demand a client certificate: give one with \
                 «etcd_config_set_client_cert_files»"
            ),
            _ => describe_general_alert(alert),
        };
    };
    let cert = match identity {
        Identity::Files { chain, .. } => format!("the client certificate {}", chain.display()),
        Identity::Pem { .. } => "the client certificate".into(),
    };
    match alert {
        Alert::UnknownCA => {
            format!(
                "the server refused {cert}: it is signed by an authority that the server does not know (alert {name})"
            )
        }
        Alert::BadCertificate => format!(
            "the server refused {cert} (alert {name}): it is signed by an authority that the server does not trust, \
             has expired, or is not meant for clients"
        ),
        Alert::CertificateExpired => format!("the server refused {cert}: it has expired (alert {name})"),
        Alert::CertificateRevoked => format!("the server refused {cert}: it was revoked (alert {name})"),
        Alert::UnsupportedCertificate => {
            format!("the server refused {cert}: it is of a kind that the server does not take (alert {name})")
        }
        Alert::CertificateUnknown | Alert::AccessDenied | Alert::CertificateRequired | Alert::NoCertificate => {
            format!("the server refused {cert} (alert {name})")
        }
        _ => describe_general_alert(alert),
    }
}

fn describe_general_alert(alert: AlertDescription) -> String {
    use AlertDescription as Alert;
    let name = alert_name(alert);
    match alert {
        Alert::ProtocolVersion => format!("the server speaks neither TLS 1.2 nor TLS 1.3 (alert {name})"),
        Alert::UnrecognisedName => {
            format!(
                "the server does not know the name that it was asked for (alert {name}); set the right one with «etcd_config_set_server_name»"
            )
        }
        _ => format!("the server ended the TLS connection with the alert {name}"),
    }
}

pub(super) fn finding_of(error: &TlsError) -> Option<Finding> {
    match error {
        TlsError::AlertReceived(AlertDescription::NoApplicationProtocol) => Some(Finding::AlpnRejected),
        _ => None,
    }
}

/// The alert's name in RFC 8446.
fn alert_name(alert: AlertDescription) -> String {
    let mut name = String::new();
    let text = format!("{alert:?}").replace("CA", "Ca");
    for letter in text.chars() {
        if letter.is_ascii_uppercase() && !name.is_empty() {
            name.push('_');
        }
        name.push(letter.to_ascii_lowercase());
    }
    name
}

/// The DER object identifiers of sha1WithRSAEncryption and ecdsa-with-SHA1.
const SHA1_ALGORITHMS: [&[u8]; 2] = [
    &[0x06, 0x09, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x01, 0x05],
    &[0x06, 0x07, 0x2a, 0x86, 0x48, 0xce, 0x3d, 0x04, 0x01],
];

fn describe_certificate_failure(error: &CertificateError, settings: &TlsSettings) -> String {
    match error {
        CertificateError::UnknownIssuer => unknown_authority(settings),
        CertificateError::BadSignature if settings.skip_verify => {
            "the server does not prove that it holds the key of its certificate: the signature is wrong, or the key is one of \
             RSA with fewer than 2048 bits"
                .into()
        }
        CertificateError::BadSignature => {
            format!("{}, or it was forged: its signature is not accepted", unknown_authority(settings))
        }
        CertificateError::UnsupportedSignatureAlgorithmContext { signature_algorithm_id, .. }
        | CertificateError::UnsupportedSignatureAlgorithmForPublicKeyContext { signature_algorithm_id, .. } => {
            unusable_signature(signature_algorithm_id)
        }
        CertificateError::Other(cause) if cause.0.is::<Refusal>() => cause.0.to_string(),
        other => format!("the server's certificate is not acceptable: {other}"),
    }
}

pub(super) const ALT_NAME_ADVICE: &str = "make one with the server's names and addresses as subjectAltName";

pub(super) fn unusable_signature(algorithm: &[u8]) -> String {
    let how = if SHA1_ALGORITHMS.iter().any(|oid| algorithm.starts_with(oid)) {
        "with SHA-1, which is not safe any more".into()
    } else {
        format!("in a way that cannot be used: with SHA-256, SHA-384 or SHA-512, {USABLE_KEYS} can")
    };
    format!("the server's certificate, or that of an authority above it, is signed {how}; make a new one")
}

fn unknown_authority(settings: &TlsSettings) -> String {
    let trusted = match (settings.authorities.is_empty(), settings.wants_system_roots()) {
        (true, _) => "trusted are the authorities of this system; give the CA with «etcd_config_add_ca_file»",
        (false, true) => "trusted are the CA that was given and the authorities of this system",
        (false, false) => "only the CA given with «etcd_config_add_ca_file» or «etcd_config_add_ca_pem» is trusted",
    };
    format!("the server's certificate is signed by an unknown authority ({trusted})")
}

pub(super) fn date(time: UnixTime) -> String {
    let seconds = i64::try_from(time.as_secs()).unwrap_or(i64::MAX);
    let date = OffsetDateTime::from_unix_timestamp(seconds).ok().and_then(|date| date.format(&Rfc3339).ok());
    date.unwrap_or_else(|| format!("{seconds} s after 1970"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn alerts_are_named_as_in_the_standard() {
        assert_eq!(alert_name(AlertDescription::UnknownCA), "unknown_ca");
        assert_eq!(alert_name(AlertDescription::BadCertificate), "bad_certificate");
        assert_eq!(alert_name(AlertDescription::NoApplicationProtocol), "no_application_protocol");
    }

    #[test]
    fn sha1_is_named_where_it_was_used() {
        let message = |signature_algorithm_id: &[u8]| {
            let signature_algorithm_id = signature_algorithm_id.to_vec();
            let context = CertificateError::UnsupportedSignatureAlgorithmContext {
                signature_algorithm_id,
                supported_algorithms: vec![],
            };
            describe_certificate_failure(&context, &TlsSettings::default())
        };
        for oid in SHA1_ALGORITHMS {
            assert!(message(&[oid, &[5, 0]].concat()).contains("with SHA-1"));
        }
        assert!(message(&[6, 1, 1]).contains("ECDSA on P-256, P-384 or P-521"));
    }
}

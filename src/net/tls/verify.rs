//! Verifies the server's certificate, by the given authorities or the system's, which honour SSL_CERT_FILE and
//! SSL_CERT_DIR.

use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::{
    CryptoProvider, WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature,
    verify_tls13_signature_with_raw_key,
};
use rustls::pki_types::{CertificateDer, ServerName, SubjectPublicKeyInfoDer, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, DigitallySignedStruct, Error, OtherError, RootCertStore, SignatureScheme};
use rustls_native_certs::{CertificateResult, load_native_certs};
use webpki::RawPublicKeyEntity;

use super::der;

/// Standard WebPKI verification with one addition, as in Go: the server may present one of the certificates that were
/// given as authorities. `openssl req -x509` creates such certificates, and scripts name a server's own in `--cacert`.
#[derive(Debug)]
pub(super) struct ChainVerifier {
    pub(super) roots: RootCertStore,
    pub(super) ca_certificates: Vec<CertificateDer<'static>>,
    pub(super) algorithms: WebPkiSupportedAlgorithms,
}

/// webpki reports these only after it has checked the certificate's own dates, and the first also after its purpose.
fn is_about_trust_alone(error: &Error) -> bool {
    match error {
        Error::InvalidCertificate(CertificateError::UnknownIssuer) => true,
        Error::InvalidCertificate(CertificateError::Other(OtherError(cause))) => {
            matches!(cause.downcast_ref(), Some(webpki::Error::CaUsedAsEndEntity))
        }
        _ => false,
    }
}

impl ServerCertVerifier for ChainVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let certificate = ParsedCertificate::try_from(end_entity)?;
        let verify = |roots: &RootCertStore, intermediates: &[CertificateDer<'_>]| {
            verify_server_cert_signed_by_trust_anchor(&certificate, roots, intermediates, now, self.algorithms.all)
        };
        if self.ca_certificates.iter().any(|given| given == end_entity) {
            // Without roots and intermediates, no other certificate can be the cause of an error.
            verify(&RootCertStore::empty(), &[])
                .or_else(|error| if is_about_trust_alone(&error) { Ok(()) } else { Err(error) })?;
        } else {
            verify(&self.roots, intermediates)?;
        }
        verify_server_name(&certificate, server_name)?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

/// Accepts a certificate with any issuer, name and version. Still checks that the server holds the certificate's key.
#[derive(Debug)]
pub(super) struct InsecureVerifier(pub(super) Arc<CryptoProvider>);

impl ServerCertVerifier for InsecureVerifier {
    fn verify_server_cert(
        &self,
        _end_entity: &CertificateDer<'_>,
        _intermediates: &[CertificateDer<'_>],
        _server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        _now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let key = key_of(certificate)?;
        let key = RawPublicKeyEntity::try_from(&key).map_err(|_| CertificateError::BadEncoding)?;
        let schemes = self.0.signature_verification_algorithms.mapping.iter();
        let mut algorithms =
            schemes.filter(|(scheme, _)| *scheme == signature.scheme).flat_map(|(_, algorithms)| *algorithms);
        // In TLS 1.2 the scheme does not specify the key's curve.
        if algorithms.any(|algorithm| key.verify_signature(*algorithm, message, signature.signature()).is_ok()) {
            Ok(HandshakeSignatureValid::assertion())
        } else {
            Err(CertificateError::BadSignature.into())
        }
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let key = key_of(certificate)?;
        verify_tls13_signature_with_raw_key(message, &key, signature, &self.0.signature_verification_algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.0.signature_verification_algorithms.supported_schemes()
    }
}

fn key_of<'a>(certificate: &'a CertificateDer<'_>) -> Result<SubjectPublicKeyInfoDer<'a>, CertificateError> {
    der::public_key_of_certificate(certificate).ok_or(CertificateError::BadEncoding)
}

/// An empty SSL_CERT_FILE counts as unset, as in Go, because containers pass unset variables on as empty ones.
#[cfg(all(unix, not(target_os = "macos")))]
pub(super) fn load_system_roots() -> CertificateResult {
    use std::env;

    use rustls_native_certs::load_certs_from_paths;

    if !env::var_os("SSL_CERT_FILE").is_some_and(|path| path.is_empty()) {
        return load_native_certs();
    }
    let directories = env::var_os("SSL_CERT_DIR").unwrap_or_default();
    let mut directories: Vec<_> = env::split_paths(&directories).filter(|path| !path.as_os_str().is_empty()).collect();
    let mut found = CertificateResult::default();
    if directories.is_empty() {
        let defaults = openssl_probe::probe();
        directories = defaults.cert_dir;
        found = load_certs_from_paths(defaults.cert_file.as_deref(), None);
    }
    for directory in &directories {
        let more = load_certs_from_paths(None, Some(directory));
        found.certs.extend(more.certs);
        found.errors.extend(more.errors);
    }
    found
}

/// These systems keep their authorities in a certificate store, not in files.
#[cfg(not(all(unix, not(target_os = "macos"))))]
pub(super) fn load_system_roots() -> CertificateResult {
    load_native_certs()
}

//! Verifies the server's certificate, by the given authorities or the system's, which honour SSL_CERT_FILE and
//! SSL_CERT_DIR.

use std::cell::Cell;
use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{
    CryptoProvider, WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature,
    verify_tls13_signature_with_raw_key,
};
use rustls::pki_types::{
    AlgorithmIdentifier, CertificateDer, InvalidSignature, ServerName, SignatureVerificationAlgorithm,
    SubjectPublicKeyInfoDer, TrustAnchor, UnixTime,
};
use rustls::{CertificateError, DigitallySignedStruct, Error, SignatureScheme};
use rustls_native_certs::{CertificateResult, load_native_certs};
use webpki::{EndEntityCert, ExtendedKeyUsageValidator, KeyPurposeIdIter, RawPublicKeyEntity, VerifiedPath};

use super::certificate::{Certificate, PublicKey, Refusal, Role, signed_part};
use super::{causes, rules};

/// Verifies as Go does: webpki finds the paths and checks their signatures, and `rules.rs` adds what it lacks. The
/// server may also present one of the trusted certificates itself. `openssl req -x509` creates such certificates, and
/// scripts name a server's own in `--cacert`.
#[derive(Debug)]
pub(super) struct ChainVerifier {
    roots: Vec<Root>,
    /// What webpki needs of each root, in the same order.
    anchors: Vec<TrustAnchor<'static>>,
    algorithms: WebPkiSupportedAlgorithms,
}

#[derive(Debug)]
struct Root {
    certificate: CertificateDer<'static>,
    /// Whether it comes from the application, and not from the system.
    is_given: bool,
}

impl ChainVerifier {
    /// Returns None if no certificate can be used.
    pub(super) fn new(
        given: &[CertificateDer<'static>],
        system: &[CertificateDer<'static>],
        algorithms: WebPkiSupportedAlgorithms,
    ) -> Option<ChainVerifier> {
        let all = given.iter().map(|it| (it, true)).chain(system.iter().map(|it| (it, false)));
        let usable = all.filter_map(|(certificate, is_given)| {
            let anchor = webpki::anchor_from_trusted_cert(certificate).ok()?.to_owned();
            Some((Root { certificate: certificate.clone(), is_given }, anchor))
        });
        let (roots, anchors): (Vec<_>, Vec<_>) = usable.unzip();
        (!roots.is_empty()).then_some(ChainVerifier { roots, anchors, algorithms })
    }

    fn roots(&self) -> impl Iterator<Item = (&Root, &TrustAnchor<'static>)> {
        self.roots.iter().zip(&self.anchors)
    }

    /// `sent` begins with `server`, and goes on with `intermediates`. `check_root` may refuse a root for this server.
    fn verify_chain(
        &self,
        server: &Certificate<'_>,
        sent: &[Certificate<'_>],
        intermediates: &[CertificateDer<'_>],
        check_root: &dyn Fn(&Root) -> Result<(), Refusal>,
        now: UnixTime,
    ) -> Result<(), Error> {
        // A path with valid signatures tells more than the dead ends that webpki meets after it.
        let refusal = Cell::new(None);
        let check_path = |path: &VerifiedPath<'_>| {
            // A renewed root has the same anchor as the old one, so only the address tells them apart.
            let root = self.roots().find(|(_, anchor)| std::ptr::addr_eq(*anchor, path.anchor()));
            let (root, _) = root.ok_or(webpki::Error::UnknownIssuer)?;
            let used = path.intermediate_certificates().map(|used| sent.iter().find(|it| *it.encoded == *used.der()));
            let below: Option<Vec<_>> = std::iter::once(Some(server)).chain(used).collect();
            let below = below.ok_or(webpki::Error::UnknownIssuer)?;
            let verdict = Certificate::read(&root.certificate, Role::Root)
                .and_then(|read| rules::check_path(&below, &read, root.is_given, now))
                .and_then(|()| check_root(root));
            verdict.map_err(|why| {
                refusal.set(refusal.take().or(Some(why)));
                webpki::Error::UnknownIssuer
            })
        };
        let copy = server.without_authority();
        let parts = copy.as_deref().and_then(signed_part).zip(copy.as_ref().and_then(|_| signed_part(server.encoded)));
        let restoring: Vec<_> =
            self.algorithms.all.iter().map(|inner| Restoring { inner: *inner, parts: parts.as_ref() }).collect();
        let algorithms: Vec<_> = restoring.iter().map(|it| it as &dyn SignatureVerificationAlgorithm).collect();
        let shown = CertificateDer::from(copy.as_deref().unwrap_or(server.encoded));
        let verified = EndEntityCert::try_from(&shown).and_then(|shown| {
            let anchors = &self.anchors;
            shown
                .verify_for_usage(&algorithms, anchors, intermediates, now, AnyPurpose, None, Some(&check_path))
                .map(drop)
        });
        verified.map_err(|error| match refusal.take() {
            Some(refusal) => refusal.into(),
            None => {
                let issuers = self.roots().filter(|(_, anchor)| sent.iter().any(|it| *it.issuer() == *anchor.subject));
                let issuers = issuers.filter_map(|(root, _)| Certificate::read(&root.certificate, Role::Root).ok());
                causes::of_chain(error, sent, &issuers.collect::<Vec<_>>(), now)
            }
        })
    }
}

/// Leaves the extended key usage to `rules.rs`, which also knows anyExtendedKeyUsage and can name the certificate.
struct AnyPurpose;

impl ExtendedKeyUsageValidator for AnyPurpose {
    fn validate(&self, _purposes: KeyPurposeIdIter<'_, '_>) -> Result<(), webpki::Error> {
        Ok(())
    }
}

/// webpki refuses a server's certificate with CA:TRUE, which `openssl req -x509 -CA` writes and Go accepts. So it gets
/// a copy with CA:FALSE, and this verifies the signature over what was really signed.
#[derive(Debug)]
struct Restoring<'a> {
    inner: &'static dyn SignatureVerificationAlgorithm,
    /// The signed part of the copy, and that of the original.
    parts: Option<&'a (Vec<u8>, Vec<u8>)>,
}

impl SignatureVerificationAlgorithm for Restoring<'_> {
    fn verify_signature(&self, public_key: &[u8], message: &[u8], signature: &[u8]) -> Result<(), InvalidSignature> {
        let original = self.parts.filter(|(copy, _)| copy == message).map(|(_, original)| original.as_slice());
        self.inner.verify_signature(public_key, original.unwrap_or(message), signature)
    }

    fn public_key_alg_id(&self) -> AlgorithmIdentifier {
        self.inner.public_key_alg_id()
    }

    fn signature_alg_id(&self) -> AlgorithmIdentifier {
        self.inner.signature_alg_id()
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
        let others = intermediates.iter().map(|encoded| Certificate::read(encoded, Role::Intermediate));
        let sent = std::iter::once(Certificate::read(end_entity, Role::Server)).chain(others);
        let sent = sent.collect::<Result<Vec<_>, _>>()?;
        let server = sent.first().ok_or(Error::NoCertificatesPresented)?;
        rules::check_server(server, now)?;
        let wildcard = rules::short_wildcard(server, server_name);
        let parsed = EndEntityCert::try_from(end_entity).map_err(|error| causes::of_chain(error, &sent, &[], now))?;
        let is_named = parsed.verify_is_valid_for_subject_name(server_name).is_ok();
        // A public CA must not vouch for a whole top-level domain.
        let check_root = |root: &Root| match wildcard {
            Some(wildcard) if !is_named && !root.is_given => Err(server.refusal(format_args!(
                "is for '{wildcard}', and so short a wildcard does not count with the authorities of this system; give \
                 the CA with «etcd_config_add_ca_file»"
            ))),
            _ => Ok(()),
        };
        match self.roots.iter().find(|root| root.certificate == *end_entity) {
            Some(itself) => check_root(itself)?,
            None => self.verify_chain(server, &sent, intermediates, &check_root, now)?,
        }
        if !is_named && wildcard.is_none() {
            return Err(causes::of_wrong_name(server, server_name).into());
        }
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

fn key_of(certificate: &CertificateDer<'_>) -> Result<SubjectPublicKeyInfoDer<'static>, CertificateError> {
    PublicKey::of(certificate).and_then(|key| key.encoded()).ok_or(CertificateError::BadEncoding)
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

#[cfg(all(test, unix))]
mod tests {
    use etcd_test_support::Authority;
    use rustls::pki_types::pem::PemObject;

    use super::*;
    use crate::net::tls::signatures;

    #[test]
    fn a_short_wildcard_needs_an_authority_that_was_given() {
        let read = |pem: &str| CertificateDer::from_pem_slice(pem.as_bytes()).expect("PEM");
        let authority = Authority::new("tests");
        let root = [read(authority.pem())];
        let verdict = |given: &[_], system: &[_], pattern: &str| {
            let algorithms = signatures::provider().signature_verification_algorithms;
            let verifier = ChainVerifier::new(given, system, algorithms).expect("a root");
            let name = ServerName::try_from(pattern.replace('*', "etcd-0")).expect("a name");
            let server = read(&authority.server(&[pattern]).certificate);
            let verdict = verifier.verify_server_cert(&server, &[], &name, &[], UnixTime::now());
            verdict.map(drop).map_err(|error| format!("{error:?}"))
        };
        assert_eq!(verdict(&root, &root, "*.etcd"), Ok(()));
        assert_eq!(verdict(&[], &root, "*.etcd.test"), Ok(()));
        let other = [read(Authority::new("other").pem())];
        assert!(verdict(&other, &root, "*.etcd").is_err_and(|why| why.contains("so short a wildcard")));
    }
}

//! The signature algorithms accepted from servers and authorities: those of ring, plus the other ECDSA combinations of
//! curve and hash that Go accepts. `etcd --auto-tls` signs with P-521, which ring lacks.

use std::sync::Arc;

use p521::ecdsa::signature::hazmat::PrehashVerifier;
use p521::ecdsa::signature::{Error, Result};
use ring::digest;
use ring::digest::{SHA256, SHA384, SHA512};
use rustls::SignatureScheme;
use rustls::crypto::{CryptoProvider, WebPkiSupportedAlgorithms};
use rustls::pki_types::{AlgorithmIdentifier, InvalidSignature, SignatureVerificationAlgorithm, alg_id};
use webpki::ring::{
    ECDSA_P256_SHA256, ECDSA_P256_SHA384, ECDSA_P384_SHA256, ECDSA_P384_SHA384, ED25519, RSA_PKCS1_2048_8192_SHA256,
    RSA_PKCS1_2048_8192_SHA256_ABSENT_PARAMS, RSA_PKCS1_2048_8192_SHA384, RSA_PKCS1_2048_8192_SHA384_ABSENT_PARAMS,
    RSA_PKCS1_2048_8192_SHA512, RSA_PKCS1_2048_8192_SHA512_ABSENT_PARAMS, RSA_PSS_2048_8192_SHA256_LEGACY_KEY,
    RSA_PSS_2048_8192_SHA384_LEGACY_KEY, RSA_PSS_2048_8192_SHA512_LEGACY_KEY,
};

/// The key types supported for servers and authorities, as listed in error messages.
pub(super) const USABLE_KEYS: &str = "RSA of 2048 to 8192 bits, ECDSA on P-256, P-384 or P-521, and Ed25519";

/// The cryptography provider for all connections.
pub(super) fn provider() -> Arc<CryptoProvider> {
    #[expect(deprecated, reason = "ring has no post-quantum key exchange: docs/contributing/dependencies.md")]
    let ring = rustls::crypto::ring::default_provider();
    Arc::new(CryptoProvider { signature_verification_algorithms: ALGORITHMS, ..ring })
}

type Algorithm = &'static dyn SignatureVerificationAlgorithm;

static P256_SHA512: Algorithm =
    &Ecdsa { key: alg_id::ECDSA_P256, signature: alg_id::ECDSA_SHA512, hash: &SHA512, verify: verify_p256 };
static P384_SHA512: Algorithm =
    &Ecdsa { key: alg_id::ECDSA_P384, signature: alg_id::ECDSA_SHA512, hash: &SHA512, verify: verify_p384 };
static P521_SHA256: Algorithm =
    &Ecdsa { key: alg_id::ECDSA_P521, signature: alg_id::ECDSA_SHA256, hash: &SHA256, verify: verify_p521 };
static P521_SHA384: Algorithm =
    &Ecdsa { key: alg_id::ECDSA_P521, signature: alg_id::ECDSA_SHA384, hash: &SHA384, verify: verify_p521 };
static P521_SHA512: Algorithm =
    &Ecdsa { key: alg_id::ECDSA_P521, signature: alg_id::ECDSA_SHA512, hash: &SHA512, verify: verify_p521 };

static ALGORITHMS: WebPkiSupportedAlgorithms = WebPkiSupportedAlgorithms {
    all: &[
        ECDSA_P256_SHA256,
        ECDSA_P256_SHA384,
        P256_SHA512,
        ECDSA_P384_SHA256,
        ECDSA_P384_SHA384,
        P384_SHA512,
        P521_SHA256,
        P521_SHA384,
        P521_SHA512,
        ED25519,
        RSA_PSS_2048_8192_SHA256_LEGACY_KEY,
        RSA_PSS_2048_8192_SHA384_LEGACY_KEY,
        RSA_PSS_2048_8192_SHA512_LEGACY_KEY,
        RSA_PKCS1_2048_8192_SHA256,
        RSA_PKCS1_2048_8192_SHA384,
        RSA_PKCS1_2048_8192_SHA512,
        RSA_PKCS1_2048_8192_SHA256_ABSENT_PARAMS,
        RSA_PKCS1_2048_8192_SHA384_ABSENT_PARAMS,
        RSA_PKCS1_2048_8192_SHA512_ABSENT_PARAMS,
    ],
    // TLS 1.3 uses only the first algorithm of a scheme. In TLS 1.2 a scheme specifies only the hash, and Go's servers
    // pick the first scheme regardless of their key's curve.
    mapping: &[
        (SignatureScheme::ECDSA_NISTP384_SHA384, &[ECDSA_P384_SHA384, ECDSA_P256_SHA384, P521_SHA384]),
        (SignatureScheme::ECDSA_NISTP256_SHA256, &[ECDSA_P256_SHA256, ECDSA_P384_SHA256, P521_SHA256]),
        (SignatureScheme::ECDSA_NISTP521_SHA512, &[P521_SHA512, P384_SHA512, P256_SHA512]),
        (SignatureScheme::ED25519, &[ED25519]),
        (SignatureScheme::RSA_PSS_SHA512, &[RSA_PSS_2048_8192_SHA512_LEGACY_KEY]),
        (SignatureScheme::RSA_PSS_SHA384, &[RSA_PSS_2048_8192_SHA384_LEGACY_KEY]),
        (SignatureScheme::RSA_PSS_SHA256, &[RSA_PSS_2048_8192_SHA256_LEGACY_KEY]),
        (SignatureScheme::RSA_PKCS1_SHA512, &[RSA_PKCS1_2048_8192_SHA512]),
        (SignatureScheme::RSA_PKCS1_SHA384, &[RSA_PKCS1_2048_8192_SHA384]),
        (SignatureScheme::RSA_PKCS1_SHA256, &[RSA_PKCS1_2048_8192_SHA256]),
    ],
};

/// ECDSA on one curve with one hash.
#[derive(Debug)]
struct Ecdsa {
    key: AlgorithmIdentifier,
    signature: AlgorithmIdentifier,
    hash: &'static digest::Algorithm,
    verify: Verify,
}

type Verify = fn(public_key: &[u8], hash: &[u8], signature: &[u8]) -> Result<()>;

impl SignatureVerificationAlgorithm for Ecdsa {
    fn verify_signature(
        &self,
        public_key: &[u8],
        message: &[u8],
        signature: &[u8],
    ) -> std::result::Result<(), InvalidSignature> {
        let hash = digest::digest(self.hash, message);
        (self.verify)(public_key, hash.as_ref(), signature).map_err(|_: Error| InvalidSignature)
    }

    fn public_key_alg_id(&self) -> AlgorithmIdentifier {
        self.key
    }

    fn signature_alg_id(&self) -> AlgorithmIdentifier {
        self.signature
    }
}

fn verify_p256(public_key: &[u8], hash: &[u8], signature: &[u8]) -> Result<()> {
    use p256::ecdsa::{Signature, VerifyingKey};
    VerifyingKey::from_sec1_bytes(public_key)?.verify_prehash(hash, &Signature::from_der(signature)?)
}

fn verify_p384(public_key: &[u8], hash: &[u8], signature: &[u8]) -> Result<()> {
    use p384::ecdsa::{Signature, VerifyingKey};
    VerifyingKey::from_sec1_bytes(public_key)?.verify_prehash(hash, &Signature::from_der(signature)?)
}

fn verify_p521(public_key: &[u8], hash: &[u8], signature: &[u8]) -> Result<()> {
    use p521::ecdsa::{Signature, VerifyingKey};
    VerifyingKey::from_sec1_bytes(public_key)?.verify_prehash(hash, &Signature::from_der(signature)?)
}

#[cfg(test)]
mod tests {
    use rustls::client::verify_server_cert_signed_by_trust_anchor;
    use rustls::pki_types::pem::PemObject;
    use rustls::pki_types::{CertificateDer, UnixTime};
    use rustls::server::ParsedCertificate;
    use rustls::{CertificateError, RootCertStore};

    use super::*;

    #[test]
    fn what_openssl_signs_on_each_curve_with_each_hash_is_verified() {
        let signed = [
            include_bytes!("../../../tests/lib/support/openssl/signed-p256.pem").as_slice(),
            include_bytes!("../../../tests/lib/support/openssl/signed-p384.pem"),
            include_bytes!("../../../tests/lib/support/openssl/signed-p521.pem"),
        ];
        let verdict = |certificate: &CertificateDer<'static>, authority: &CertificateDer<'static>| {
            let mut roots = RootCertStore::empty();
            roots.add(authority.clone()).expect("an authority");
            let certificate = ParsedCertificate::try_from(certificate).expect("a certificate");
            verify_server_cert_signed_by_trust_anchor(&certificate, &roots, &[], UnixTime::now(), ALGORITHMS.all)
        };
        for pem in signed {
            let certificates: Vec<_> =
                CertificateDer::pem_slice_iter(pem).map(|certificate| certificate.expect("PEM")).collect();
            assert_eq!(certificates.len(), 3, "one for each hash");
            for certificate in &certificates {
                assert_eq!(verdict(certificate, certificate), Ok(()));
                // The signature is the last field of a certificate.
                let mut forged = certificate.to_vec();
                *forged.last_mut().expect("a byte") ^= 1;
                let refused = Err(rustls::Error::InvalidCertificate(CertificateError::BadSignature));
                assert_eq!(verdict(&forged.into(), certificate), refused);
            }
        }
    }

    #[test]
    fn nothing_that_rustls_takes_with_ring_is_left_out() {
        #[expect(deprecated, reason = "it is the provider that the library uses")]
        let theirs = rustls::crypto::ring::default_provider().signature_verification_algorithms;
        let pairs = |algorithms: &[Algorithm]| -> Vec<_> {
            algorithms.iter().map(|algorithm| (algorithm.public_key_alg_id(), algorithm.signature_alg_id())).collect()
        };
        let ours = pairs(ALGORITHMS.all);
        assert!(pairs(theirs.all).iter().all(|pair| ours.contains(pair)));
        for (scheme, algorithms) in theirs.mapping {
            let (_, ours) = ALGORITHMS.mapping.iter().find(|(ours, _)| ours == scheme).expect("the scheme");
            assert!(pairs(ours).starts_with(&pairs(algorithms)), "{scheme:?}");
        }
    }
}

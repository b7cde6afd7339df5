//! Pairs the client's certificate with its private key, which may be on an elliptic curve that ring lacks.

use std::fmt;
use std::sync::Arc;

use der::oid::db::rfc5912::ID_EC_PUBLIC_KEY;
use p521::ecdsa::signature::hazmat::PrehashSigner;
use ring::digest;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_ASN1_SIGNING, ECDSA_P384_SHA384_ASN1_SIGNING, EcdsaKeyPair};
use rustls::pki_types::{CertificateDer, PrivateKeyDer, alg_id};
use rustls::sign::{CertifiedKey, Signer, SigningKey};
use rustls::{Error, SignatureAlgorithm, SignatureScheme};

use super::certificate::{PublicKey, first, values};

/// ring signs with fewer keys of RSA than it verifies.
const USABLE_KEYS: &str = "RSA of 2048, 3072 or 4096 bits with an exponent of at least 65537, ECDSA on P-256, P-384 or \
                           P-521, and Ed25519";

/// Fails unless the key matches the first certificate of the chain and its algorithm is supported.
pub(super) fn certified_key(
    chain: &[CertificateDer<'static>],
    key: &PrivateKeyDer<'static>,
) -> Result<Arc<CertifiedKey>, String> {
    let Some(public_key) = chain.first().and_then(|certificate| PublicKey::of(certificate)) else {
        return Err("the certificate cannot be read; was it changed or cut off?".into());
    };
    let unusable = || match public_key.rsa() {
        Some((bits, exponent)) if ![2048, 3072, 4096].contains(&bits) || exponent < 65537 => format!(
            "the certificate's key is RSA of {bits} bits with the exponent {exponent}, which cannot be used: {USABLE_KEYS} can"
        ),
        _ => format!("the private key is of a kind that cannot be used: {USABLE_KEYS} can"),
    };
    let mismatch = || "the private key is not that of the certificate".to_owned();
    let key: Arc<dyn SigningKey> = match private_scalar(key) {
        Some(scalar) => match EllipticKey::new(scalar, &public_key) {
            Ok(key) => Arc::new(key),
            Err(KeyError::UnsupportedCurve) => return Err(unusable()),
            Err(KeyError::Mismatch) => return Err(mismatch()),
        },
        None => {
            let key = rustls::crypto::ring::sign::any_supported_type(key).map_err(|_| unusable())?;
            if key.public_key().is_none_or(|own| Some(own) != public_key.encoded()) {
                return Err(mismatch());
            }
            key
        }
    };
    Ok(Arc::new(CertifiedKey::new(chain.to_vec(), key)))
}

/// Returns the private scalar, or None for other key types. The curve and the public key are optional in a private key
/// (RFC 5915), so they are taken from the certificate.
fn private_scalar<'a>(key: &'a PrivateKeyDer<'_>) -> Option<&'a [u8]> {
    let key = match key {
        PrivateKeyDer::Sec1(key) => key.secret_sec1_der(),
        PrivateKeyDer::Pkcs8(key) => {
            let info = first(key.secret_pkcs8_der())?.0.decode_as::<pkcs8::PrivateKeyInfoRef<'a>>().ok()?;
            // Despite its name, this identifies private keys too (RFC 5480).
            (info.algorithm.oid == ID_EC_PUBLIC_KEY).then(|| info.private_key.as_bytes())?
        }
        _ => return None,
    };
    // The scalar follows the version. What comes after it may be a curve in a form that no crate reads.
    let scalar = values(first(key)?.0.value()).nth(1)?;
    scalar.decode_as::<&der::asn1::OctetStringRef>().ok().map(|scalar| scalar.as_bytes())
}

/// Why a private scalar cannot be used with a certificate.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum KeyError {
    /// The certificate's key is on an unsupported curve.
    UnsupportedCurve,
    /// The key belongs to another certificate.
    Mismatch,
}

/// A signing key. It uses the hash that TLS 1.3 prescribes for its curve.
#[derive(Clone)]
pub(super) struct EllipticKey {
    pair: Arc<KeyPair>,
    scheme: SignatureScheme,
}

enum KeyPair {
    Ring(EcdsaKeyPair),
    P521(p521::ecdsa::SigningKey),
}

impl EllipticKey {
    fn new(scalar: &[u8], of_certificate: &PublicKey<'_>) -> Result<Self, KeyError> {
        let (algorithm_id, public_key) = (of_certificate.algorithm.value(), of_certificate.bits.raw_bytes());
        let ring = |algorithm, scalar: &[u8]| {
            let pair =
                EcdsaKeyPair::from_private_key_and_public_key(algorithm, scalar, public_key, &SystemRandom::new());
            pair.ok().map(KeyPair::Ring)
        };
        let (pair, scheme) = if algorithm_id == alg_id::ECDSA_P256.as_ref() {
            let pair = padded::<32>(scalar).and_then(|scalar| ring(&ECDSA_P256_SHA256_ASN1_SIGNING, &scalar));
            (pair, SignatureScheme::ECDSA_NISTP256_SHA256)
        } else if algorithm_id == alg_id::ECDSA_P384.as_ref() {
            let pair = padded::<48>(scalar).and_then(|scalar| ring(&ECDSA_P384_SHA384_ASN1_SIGNING, &scalar));
            (pair, SignatureScheme::ECDSA_NISTP384_SHA384)
        } else if algorithm_id == alg_id::ECDSA_P521.as_ref() {
            let key = padded::<66>(scalar).and_then(|scalar| p521::ecdsa::SigningKey::from_slice(&scalar).ok());
            let pair = key.filter(|key| key.verifying_key().to_sec1_point(false).as_bytes() == public_key);
            (pair.map(KeyPair::P521), SignatureScheme::ECDSA_NISTP521_SHA512)
        } else {
            let is_elliptic = of_certificate.is_of_kind(ID_EC_PUBLIC_KEY);
            return Err(if is_elliptic { KeyError::UnsupportedCurve } else { KeyError::Mismatch });
        };
        Ok(EllipticKey { pair: Arc::new(pair.ok_or(KeyError::Mismatch)?), scheme })
    }
}

/// Pads the scalar to the curve's length. Some programs omit leading zeros or add extra ones.
fn padded<const LENGTH: usize>(scalar: &[u8]) -> Option<[u8; LENGTH]> {
    let scalar = scalar.get(scalar.iter().position(|byte| *byte != 0)?..)?;
    let mut padded = [0; LENGTH];
    padded.get_mut(LENGTH.checked_sub(scalar.len())?..)?.copy_from_slice(scalar);
    Some(padded)
}

/// Omits the key material.
impl fmt::Debug for EllipticKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "EllipticKey({:?})", self.scheme)
    }
}

impl SigningKey for EllipticKey {
    fn choose_scheme(&self, offered: &[SignatureScheme]) -> Option<Box<dyn Signer>> {
        offered.contains(&self.scheme).then(|| Box::new(self.clone()) as Box<dyn Signer>)
    }

    fn algorithm(&self) -> SignatureAlgorithm {
        SignatureAlgorithm::ECDSA
    }
}

impl Signer for EllipticKey {
    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, Error> {
        let failed = || Error::General("the client's key cannot sign".into());
        match &*self.pair {
            KeyPair::Ring(pair) => pair
                .sign(&SystemRandom::new(), message)
                .map(|signature| signature.as_ref().to_vec())
                .map_err(|_| failed()),
            KeyPair::P521(key) => {
                let hash = digest::digest(&digest::SHA512, message);
                let signature: p521::ecdsa::DerSignature = key.sign_prehash(hash.as_ref()).map_err(|_| failed())?;
                Ok(signature.as_bytes().to_vec())
            }
        }
    }

    fn scheme(&self) -> SignatureScheme {
        self.scheme
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_rsa_key_that_cannot_sign_is_refused_with_its_length_and_exponent() {
        let cases = [
            (
                include_str!("../../../tests/lib/support/openssl/client-rsa-2560.pem"),
                "2560 bits with the exponent 65537,",
            ),
            (include_str!("../../../tests/lib/support/openssl/client-rsa-e3.pem"), "2048 bits with the exponent 3,"),
        ];
        for (pem, cause) in cases {
            let refused = crate::net::tls::TlsSettings::default().set_client_cert_pem(pem.as_bytes(), pem.as_bytes());
            let error = refused.expect_err(cause);
            assert!(error.message().contains(cause), "{error:?}");
        }
    }

    #[test]
    fn numbers_are_taken_with_too_few_and_too_many_zeros() {
        assert_eq!(padded::<4>(&[1, 2]), Some([0, 0, 1, 2]));
        assert_eq!(padded::<4>(&[0, 0, 0, 1, 2, 3, 4]), Some([1, 2, 3, 4]));
        for scalar in [&[][..], &[0, 0], &[1, 2, 3, 4, 5]] {
            assert_eq!(padded::<4>(scalar), None, "{scalar:?}");
        }
    }
}

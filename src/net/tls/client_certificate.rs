//! Pairs the client's certificate with its private key.

use std::sync::Arc;

use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::{CertifiedKey, SigningKey};

use super::elliptic_key::{EllipticKey, KeyError};
use super::signatures::USABLE_KEYS;
use super::{elliptic_key, public_key};

/// Fails unless the key matches the first certificate of the chain and its algorithm is supported.
pub(super) fn certified_key(
    chain: &[CertificateDer<'static>],
    key: &PrivateKeyDer<'static>,
) -> Result<Arc<CertifiedKey>, String> {
    let public_key = chain.first().and_then(public_key::from_certificate);
    let parts = public_key.as_ref().and_then(public_key::parts);
    let (Some(public_key), Some((algorithm, point))) = (&public_key, parts) else {
        return Err("the certificate cannot be read; was it changed or cut off?".into());
    };
    let unusable = || format!("the private key is of a kind that cannot be used: {USABLE_KEYS} can");
    let mismatch = || "the private key is not that of the certificate".to_owned();
    let key: Arc<dyn SigningKey> = match elliptic_key::private_scalar(key) {
        Some(scalar) => match EllipticKey::new(scalar, algorithm, point) {
            Ok(key) => Arc::new(key),
            Err(KeyError::UnsupportedCurve) => return Err(unusable()),
            Err(KeyError::Mismatch) => return Err(mismatch()),
        },
        None => {
            let key = rustls::crypto::ring::sign::any_supported_type(key).map_err(|_| unusable())?;
            if key.public_key().as_ref() != Some(public_key) {
                return Err(mismatch());
            }
            key
        }
    };
    Ok(Arc::new(CertifiedKey::new(chain.to_vec(), key)))
}

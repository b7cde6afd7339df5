//! The client's certificate together with its private key.

use std::sync::Arc;

use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::{CertifiedKey, SigningKey};

use super::elliptic_key::{EllipticKey, Unfit};
use super::signatures::USABLE_KEYS;
use super::{elliptic_key, public_key};

/// The chain with its key, if the two belong together and can sign.
pub(super) fn certified_key(
    chain: &[CertificateDer<'static>],
    key: &PrivateKeyDer<'static>,
) -> Result<Arc<CertifiedKey>, String> {
    let public_key = chain.first().and_then(public_key::of_certificate);
    let parts = public_key.as_ref().and_then(public_key::parts);
    let (Some(public_key), Some((kind, point))) = (&public_key, parts) else {
        return Err("the certificate cannot be read; was it changed or cut off?".into());
    };
    let unusable = || format!("the private key is of a kind that cannot be used: {USABLE_KEYS} can");
    let of_another = || "the private key is not that of the certificate".to_owned();
    let key: Arc<dyn SigningKey> = match elliptic_key::private_number(key) {
        Some(number) => match EllipticKey::new(number, kind, point) {
            Ok(key) => Arc::new(key),
            Err(Unfit::Curve) => return Err(unusable()),
            Err(Unfit::Certificate) => return Err(of_another()),
        },
        None => {
            let key = rustls::crypto::ring::sign::any_supported_type(key).map_err(|_| unusable())?;
            if key.public_key().as_ref() != Some(public_key) {
                return Err(of_another());
            }
            key
        }
    };
    Ok(Arc::new(CertifiedKey::new(chain.to_vec(), key)))
}

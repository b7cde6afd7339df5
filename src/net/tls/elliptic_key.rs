//! Private keys of elliptic curves, with which the client signs.

use std::fmt;
use std::sync::Arc;

use p521::ecdsa::signature::hazmat::PrehashSigner;
use ring::digest;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_ASN1_SIGNING, ECDSA_P384_SHA384_ASN1_SIGNING, EcdsaKeyPair};
use rustls::pki_types::{PrivateKeyDer, alg_id};
use rustls::sign::{Signer, SigningKey};
use rustls::{Error, SignatureAlgorithm, SignatureScheme};

use super::der::{INTEGER, OBJECT_IDENTIFIER, OCTET_STRING, SEQUENCE, Values};

/// id-ecPublicKey of RFC 5480, which stands for private keys too.
const ELLIPTIC: [u8; 7] = [0x2a, 0x86, 0x48, 0xce, 0x3d, 0x02, 0x01];

/// The number that is the key; None for keys of other kinds. All else in it, curve and public key, is optional (RFC 5915), and
/// in the certificate too.
pub(super) fn private_number<'a>(key: &'a PrivateKeyDer<'_>) -> Option<&'a [u8]> {
    let key = match key {
        PrivateKeyDer::Sec1(key) => key.secret_sec1_der(),
        PrivateKeyDer::Pkcs8(key) => {
            let mut fields = Values::of(Values::of(key.secret_pkcs8_der()).take(SEQUENCE)?);
            fields.take(INTEGER)?;
            let kind = Values::of(fields.take(SEQUENCE)?).take(OBJECT_IDENTIFIER)?;
            if kind != ELLIPTIC {
                return None;
            }
            fields.take(OCTET_STRING)?
        }
        _ => return None,
    };
    let mut fields = Values::of(Values::of(key).take(SEQUENCE)?);
    fields.take(INTEGER)?;
    fields.take(OCTET_STRING)
}

/// Why a number is not the key to a certificate.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Unfit {
    /// The certificate's key is on a curve that cannot be used.
    Curve,
    /// It belongs to another certificate.
    Certificate,
}

/// Signs with the one hash that TLS 1.3 has for the curve.
#[derive(Clone)]
pub(super) struct EllipticKey {
    pair: Arc<Pair>,
    scheme: SignatureScheme,
}

enum Pair {
    Ring(EcdsaKeyPair),
    P521(p521::ecdsa::SigningKey),
}

impl EllipticKey {
    /// `kind` and `public_key` are those of the certificate, as `public_key::parts` tells them.
    pub(super) fn new(number: &[u8], kind: &[u8], public_key: &[u8]) -> Result<Self, Unfit> {
        let ring = |algorithm, number: &[u8]| {
            let pair =
                EcdsaKeyPair::from_private_key_and_public_key(algorithm, number, public_key, &SystemRandom::new());
            pair.ok().map(Pair::Ring)
        };
        let (pair, scheme) = if kind == alg_id::ECDSA_P256.as_ref() {
            let pair = padded::<32>(number).and_then(|number| ring(&ECDSA_P256_SHA256_ASN1_SIGNING, &number));
            (pair, SignatureScheme::ECDSA_NISTP256_SHA256)
        } else if kind == alg_id::ECDSA_P384.as_ref() {
            let pair = padded::<48>(number).and_then(|number| ring(&ECDSA_P384_SHA384_ASN1_SIGNING, &number));
            (pair, SignatureScheme::ECDSA_NISTP384_SHA384)
        } else if kind == alg_id::ECDSA_P521.as_ref() {
            let key = padded::<66>(number).and_then(|number| p521::ecdsa::SigningKey::from_slice(&number).ok());
            let pair = key.filter(|key| key.verifying_key().to_sec1_point(false).as_bytes() == public_key);
            (pair.map(Pair::P521), SignatureScheme::ECDSA_NISTP521_SHA512)
        } else {
            let is_elliptic = Values::of(kind).take(OBJECT_IDENTIFIER) == Some(&ELLIPTIC);
            return Err(if is_elliptic { Unfit::Curve } else { Unfit::Certificate });
        };
        Ok(EllipticKey { pair: Arc::new(pair.ok_or(Unfit::Certificate)?), scheme })
    }
}

/// The number in the curve's full length. Some programs leave out the zeros at its beginning, or write more of them.
fn padded<const LENGTH: usize>(number: &[u8]) -> Option<[u8; LENGTH]> {
    let number = number.get(number.iter().position(|byte| *byte != 0)?..)?;
    let mut padded = [0; LENGTH];
    padded.get_mut(LENGTH.checked_sub(number.len())?..)?.copy_from_slice(number);
    Some(padded)
}

/// Shows nothing of the key.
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
            Pair::Ring(pair) => pair
                .sign(&SystemRandom::new(), message)
                .map(|signature| signature.as_ref().to_vec())
                .map_err(|_| failed()),
            Pair::P521(key) => {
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
    fn numbers_are_taken_with_too_few_and_too_many_zeros() {
        assert_eq!(padded::<4>(&[1, 2]), Some([0, 0, 1, 2]));
        assert_eq!(padded::<4>(&[0, 0, 0, 1, 2, 3, 4]), Some([1, 2, 3, 4]));
        for number in [&[][..], &[0, 0], &[1, 2, 3, 4, 5]] {
            assert_eq!(padded::<4>(number), None, "{number:?}");
        }
    }
}

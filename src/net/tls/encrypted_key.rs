//! Decrypts a private key in PKCS#8. The messages are constants, so they hold nothing of the key or its password.

use der::Decode;
use pkcs8::{EncryptedPrivateKeyInfoRef, PrivateKeyInfoRef, pkcs5};
use rustls::pki_types::{PrivateKeyDer, PrivatePkcs8KeyDer};

use crate::common::memory;

const UNSUPPORTED: &str = "the private key is damaged, or is encrypted in a way that «key_password» does not open: PBES2 with \
                           AES or 3DES can be used; convert it with openssl pkcs8 -topk8 -v2 aes256 -in FILE -out NEW";
const WRONG_PASSWORD: &str =
    "the private key is encrypted, and «key_password» is not its password; correct that setting";

pub(super) fn decrypt(encoded: &[u8], password: Option<&[u8]>) -> Result<PrivateKeyDer<'static>, &'static str> {
    let encrypted = EncryptedPrivateKeyInfoRef::from_der(encoded).map_err(|_| UNSUPPORTED)?;
    let parameters = encrypted.encryption_algorithm.pbes2().ok_or(UNSUPPORTED)?;
    let password =
        password.ok_or("the private key is encrypted; give its password first, as the setting «key_password»")?;
    if let Some(scrypt) = parameters.kdf.scrypt() {
        // The file decides how much memory scrypt takes, and a failed allocation there would abort the process.
        let blocks = u128::from(scrypt.cost_parameter) + u128::from(scrypt.parallelization);
        let bytes = usize::try_from(128 * u128::from(scrypt.block_size) * blocks).unwrap_or(usize::MAX);
        memory::check_available(bytes, "scrypt").map_err(|_| {
            "the private key is encrypted with more memory for scrypt than there is; convert it with openssl pkcs8 -topk8"
        })?;
    }
    let key = encrypted.decrypt(password).map_err(|error| match error {
        pkcs8::Error::EncryptedPrivateKey(
            pkcs5::Error::UnsupportedAlgorithm { .. } | pkcs5::Error::AlgorithmParametersInvalid { .. },
        ) => UNSUPPORTED,
        _ => WRONG_PASSWORD,
    })?;
    // A wrong password can give bytes whose padding is right by chance.
    PrivateKeyInfoRef::from_der(key.as_bytes()).map_err(|_| WRONG_PASSWORD)?;
    Ok(PrivatePkcs8KeyDer::from(key.as_bytes().to_vec()).into())
}

#[cfg(test)]
mod tests {
    use crate::net::tls::TlsSettings;

    macro_rules! made {
        ($name:literal) => {
            include_str!(concat!("../../../tests/lib/support/openssl/", $name, ".pem"))
        };
    }

    fn load(key: &str, password: Option<&str>) -> Result<(), String> {
        let mut settings = TlsSettings::default();
        settings.set_key_password(password.map(str::as_bytes));
        let loaded = settings.set_client_cert_pem(made!("client-p256-pkcs8").as_bytes(), key.as_bytes());
        loaded.map_err(|error| error.message().to_owned())
    }

    #[test]
    fn what_openssl_encrypts_needs_its_password() {
        for key in [made!("key-default"), made!("key-des3"), made!("key-sha1"), made!("key-scrypt")] {
            assert_eq!(load(key, Some("open sesame")), Ok(()), "{key}");
            assert!(load(key, None).is_err_and(|why| why.contains("as the setting «key_password»")));
            for wrong in ["", "open sesame\n"] {
                let why = load(key, Some(wrong)).expect_err("a wrong password");
                assert!(why.contains("«key_password» is not its password") && !why.contains("sesame"), "{why}");
            }
        }
    }

    #[test]
    fn a_plain_key_ignores_the_password() {
        assert_eq!(load(made!("client-p256-pkcs8"), Some("unused")), Ok(()));
    }

    #[test]
    fn older_encryptions_are_told_how_to_convert() {
        let traditional = include_str!("../../../tests/lib/support/keys/rsa.encrypted.pkcs1.pem");
        for key in [made!("key-pkcs12"), traditional] {
            let why = load(key, Some("open sesame")).expect_err("too old");
            assert!(why.contains("openssl pkcs8 -topk8"), "{why}");
        }
    }
}

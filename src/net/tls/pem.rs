//! Parses PEM certificates and keys. A refusal is a constant, so it cannot leak the input, which may be a key.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rustls::pki_types::pem::{Error as PemError, PemObject};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use super::encrypted_key;

/// Far larger than any real PEM, but small enough that the parsing libraries cannot exhaust memory.
pub(super) const MAX_BYTES: usize = 16 << 20;

const BEGIN: &str = "-----BEGIN ";
const BEGIN_ENCRYPTED: &str = "-----BEGIN ENCRYPTED PRIVATE KEY-----";
const END: &str = "-----END ";

const NO_CERTIFICATE: &str = "holds no certificate; it must be PEM text in UTF-8, with '-----BEGIN CERTIFICATE-----' at the very start of a line";
const NO_KEY: &str =
    "holds no private key; it must be PEM text in UTF-8 (PKCS#1, SEC1 or PKCS#8), as openssl pkey writes it";
/// In place of the parser's own error, which quotes the input.
const MALFORMED: &str = "is not valid PEM; '-----BEGIN ...-----' and '-----END ...-----' must be lines of their own, with base64 between them";

/// Returns every certificate in the text. Fails if there is none.
pub(super) fn certificates(text: &[u8]) -> Result<Vec<CertificateDer<'static>>, &'static str> {
    let text = without_byte_order_marks(text);
    // The parser would pass over these, and take the rest of a bundle.
    if text.lines().any(|line| line.starts_with("-----BEGIN TRUSTED CERT") || line.starts_with("-----BEGIN X509 CERT"))
    {
        return Err(
            "has a certificate with a label of OpenSSL's own; convert it with openssl x509, which takes one certificate at a time",
        );
    }
    let found: Vec<_> =
        CertificateDer::pem_slice_iter(text.as_bytes()).collect::<Result<_, _>>().map_err(|_| MALFORMED)?;
    if found.is_empty() { Err(NO_CERTIFICATE) } else { Ok(found) }
}

/// Like `certificates`, but also checks that each is usable as a trust anchor.
pub(super) fn authorities(text: &[u8]) -> Result<Vec<CertificateDer<'static>>, String> {
    let found = certificates(text)?;
    let mut store = rustls::RootCertStore::empty();
    for (position, certificate) in found.iter().enumerate() {
        let unusable = |error| format!("its certificate number {} cannot be used: {error}", position + 1);
        store.add(certificate.clone()).map_err(unusable)?;
    }
    Ok(found)
}

/// Returns the number of the first line at which the parser passes over a certificate, and what is wrong there.
pub(super) fn skipped_certificate(text: &[u8]) -> Option<(usize, &'static str)> {
    let text = without_byte_order_marks(text).replace("\r\n", "\n");
    let mut has_begun = false;
    // A certificate that was commented out is left out on purpose.
    for (number, line) in (1..).zip(text.split(['\n', '\r'])).filter(|(_, line)| !line.trim_start().starts_with('#')) {
        match line.find("-----BEGIN CERTIFICATE") {
            Some(0) => has_begun = true,
            Some(_) if line.trim_start().starts_with(BEGIN) => {
                return Some((number, "spaces before '-----BEGIN'; remove them"));
            }
            Some(_) => return Some((number, "something before '-----BEGIN'; put a line end between the two")),
            None if line.contains("-----END CERTIFICATE-----") && !std::mem::take(&mut has_begun) => {
                return Some((
                    number,
                    "the end of a certificate whose line '-----BEGIN' is damaged or missing; restore it",
                ));
            }
            None => {}
        }
    }
    None
}

/// The first private key in the text, or the encrypted one if there is one. Only that needs `password`.
pub(super) fn private_key(text: &[u8], password: Option<&[u8]>) -> Result<PrivateKeyDer<'static>, &'static str> {
    let text = without_byte_order_marks(text);
    if text.lines().any(|line| line.starts_with("Proc-Type:") && line.contains("ENCRYPTED")) {
        return Err(
            "the private key is encrypted in OpenSSL's old format, which «key_password» does not open; convert it \
                    with openssl pkcs8 -topk8 -in FILE -out NEW",
        );
    }
    if let Some(encrypted) = text.find(BEGIN_ENCRYPTED).and_then(|start| text.get(start..)) {
        // The parser passes over this label, so it gets one that it knows.
        let relabelled = encrypted.replace("ENCRYPTED PRIVATE KEY-----", "PRIVATE KEY-----");
        let encrypted = PrivateKeyDer::from_pem_slice(relabelled.as_bytes()).map_err(|_| MALFORMED)?;
        return encrypted_key::decrypt(encrypted.secret_der(), password);
    }
    match PrivateKeyDer::from_pem_slice(text.as_bytes()) {
        // The content determines the key's format, not the PEM label, as in Go and OpenSSL.
        Ok(key) => Ok(PrivateKeyDer::try_from(key.secret_der()).map(|found| found.clone_key()).unwrap_or(key)),
        Err(PemError::NoItemsFound) => Err(NO_KEY),
        Err(_) => Err(MALFORMED),
    }
}

/// Editors on Windows write one, so each of several joined files may have it.
fn without_byte_order_marks(text: &[u8]) -> String {
    String::from_utf8_lossy(text).replace('\u{feff}', "")
}

/// Whether a supposed path is really PEM, the base64 inside PEM, or base64-encoded PEM. Messages show paths, and must
/// not show a key.
pub(super) fn resembles_pem(text: &str) -> bool {
    const INTEGER: u8 = 0x02;
    const SEQUENCE: u8 = 0x30;
    let prefix = text.get(..8).and_then(|prefix| STANDARD.decode(prefix).ok()).unwrap_or_default();
    let is_der = matches!(
        *prefix,
        [SEQUENCE, 0x82, _, _, INTEGER | SEQUENCE, ..]
            | [SEQUENCE, 0x81, _, INTEGER | SEQUENCE, ..]
            | [SEQUENCE, 0..=0x7f, INTEGER | SEQUENCE, ..]
    );
    // Encrypted data has no recognisable prefix.
    let is_base64 = |byte: u8| byte.is_ascii_alphanumeric() || b"+/=".contains(&byte);
    let is_encoded = text.len() >= 64 && text.contains('+') && !text.starts_with('/') && text.bytes().all(is_base64);
    is_der || is_encoded || prefix == b"-----B" || text.contains(BEGIN) || text.contains(END)
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: &str = "-----BEGIN PRIVATE KEY-----\nMIGHAgEAMBMGByqG\n-----END PRIVATE KEY-----\n";

    #[test]
    fn the_line_of_a_skipped_certificate_is_found() {
        let one = KEY.replace("PRIVATE KEY", "CERTIFICATE");
        let cases = [
            (format!("{}{one}", one.trim_end()), Some(3)),
            (format!("{one}  {one}").replace('\n', "\r\n"), Some(4)),
            (format!("{one}{}", &one[1..]), Some(6)),
            (format!("{one}subject=two\n\u{feff}{one}{KEY}"), None),
            (format!("{one}# {}", one.replace('\n', "\n# ")), None),
        ];
        for (text, line) in cases {
            assert_eq!(skipped_certificate(text.as_bytes()).map(|(line, _)| line), line, "{text}");
        }
    }

    #[test]
    fn pem_is_no_path_and_paths_are_no_pem() {
        for text in [KEY, &KEY[28..], "MIIEpAIBAAKCAQEA", "MIGHAgEAMBMGByqG", "MHcCAQEEIBd7", "LS0tLS1CRUdJTiBQ"] {
            assert!(resembles_pem(text), "{text}");
        }
        let encrypted = "Bbo4fwrUMc8HlvQPmQMzl4MP2fD4De1nOnvJB8PXjSt3HL+kv4VL+4B5sxRs20KWgRlFMStX";
        assert!(resembles_pem(encrypted));
        for path in ["/etc/ssl/ca.pem", "ca.pem", "MEMBERS/client/key", "MIIE.pem", "-----/key", "é/key.pem"] {
            assert!(!resembles_pem(path), "{path}");
        }
    }
}

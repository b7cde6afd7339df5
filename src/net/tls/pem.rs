//! Certificates and keys in PEM. What cannot be used is refused with a reason that says what to do.

use rustls::pki_types::pem::{Error as PemError, PemObject};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use super::{der, unreadable};

/// Far more than any PEM has, and so much that what is made of it, by others, cannot exhaust the memory.
pub(super) const LARGEST: usize = 16 << 20;

/// Every certificate in the text; at least one.
pub(super) fn certificates(text: &[u8]) -> Result<Vec<CertificateDer<'static>>, &'static str> {
    Ok(as_written(text)?.iter().map(|der| without_trust(der).to_vec().into()).collect())
}

/// With what openssl says after them of their trust.
fn as_written(text: &[u8]) -> Result<Vec<CertificateDer<'static>>, &'static str> {
    let found: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(plain(text).as_bytes()).collect();
    match found {
        Ok(found) if found.is_empty() => {
            Err(unreadable::why(text).unwrap_or("holds no certificate (no line '-----BEGIN CERTIFICATE-----')"))
        }
        Ok(found) => Ok(found),
        Err(_) => Err(damaged(text)),
    }
}

/// As `certificates`, and each can be trusted as an authority.
pub(super) fn authorities(text: &[u8]) -> Result<Vec<CertificateDer<'static>>, String> {
    let found = as_written(text)?;
    if found.iter().any(|der| is_refused_for_servers(der)) {
        return Err("has a certificate that is not trusted for servers, as openssl x509 -trustout says after it; openssl x509 alone writes it \
                    without that"
            .into());
    }
    let found: Vec<CertificateDer<'static>> = found.iter().map(|der| without_trust(der).to_vec().into()).collect();
    let mut store = rustls::RootCertStore::empty();
    for (position, certificate) in found.iter().enumerate() {
        let unusable = |error| format!("its certificate number {} cannot be used: {error}", position + 1);
        store.add(certificate.clone()).map_err(unusable)?;
    }
    Ok(found)
}

/// The first private key in the text.
pub(super) fn private_key(text: &[u8]) -> Result<PrivateKeyDer<'static>, &'static str> {
    let plain = plain(text);
    if is_encrypted(&plain) {
        return Err("the private key is encrypted, and there is nobody to ask for its password; \
                    decrypt it with openssl pkey and protect the file by its permissions");
    }
    match PrivateKeyDer::from_pem_slice(plain.as_bytes()) {
        // Its kind is what it is, whatever the line above it says, as for Go and OpenSSL.
        Ok(key) => Ok(PrivateKeyDer::try_from(key.secret_der()).map(|found| found.clone_key()).unwrap_or(key)),
        Err(PemError::NoItemsFound) => {
            Err(unreadable::why(text).unwrap_or("holds no private key (PKCS#1, SEC1 or PKCS#8 in PEM)"))
        }
        Err(_) => Err(damaged(text)),
    }
}

/// The reader's own error is never shown: it repeats what it has found, which may be a key.
fn damaged(text: &[u8]) -> &'static str {
    unreadable::why(text).unwrap_or("is not valid PEM: what stands between '-----BEGIN' and '-----END' is not base64")
}

/// Without the marks of byte order that editors write, one for each file that was put together, and with the usual names
/// for what openssl names otherwise.
fn plain(text: &[u8]) -> String {
    let text = String::from_utf8_lossy(text).replace('\u{feff}', "");
    text.replace("TRUSTED CERTIFICATE-----", "CERTIFICATE-----").replace("X509 CERTIFICATE-----", "CERTIFICATE-----")
}

/// `openssl x509 -trustout` writes after a certificate what it is trusted for.
fn without_trust(der: &[u8]) -> &[u8] {
    let after = der::first(der).map_or(0, |certificate| certificate.rest.len());
    der.get(..der.len().saturating_sub(after)).unwrap_or(der)
}

/// Whether what follows the certificate (X509_CERT_AUX) has the uses that are trusted, without servers among them, or refuses them.
fn is_refused_for_servers(der: &[u8]) -> bool {
    /// Object identifiers: the authentication of servers, and every use.
    const SERVERS: [&[u8]; 2] = [&[0x2b, 6, 1, 5, 5, 7, 3, 1], &[0x55, 0x1d, 0x25, 0]];
    let names_servers = |mut uses: der::Values<'_>| {
        std::iter::from_fn(|| uses.take(der::OBJECT_IDENTIFIER)).any(|found| SERVERS.contains(&found))
    };
    let Some(certificate) = der::first(der) else { return false };
    let Some(settings) = der::Values::of(certificate.rest).take(der::SEQUENCE) else { return false };
    let mut settings = der::Values::of(settings);
    let trusted = settings.take(der::SEQUENCE).map(|uses| names_servers(der::Values::of(uses)));
    let refused = settings.take(der::NUMBERED_0).map(|uses| names_servers(der::Values::of(uses)));
    trusted == Some(false) || refused == Some(true)
}

fn is_encrypted(text: &str) -> bool {
    let old = text.lines().any(|line| line.starts_with("Proc-Type:") && line.contains("ENCRYPTED"));
    old || text.contains("-----BEGIN ENCRYPTED PRIVATE KEY-----")
}

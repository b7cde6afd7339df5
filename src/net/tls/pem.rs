//! Parses PEM certificates and keys. Unusable input is rejected with advice on how to fix it.

use rustls::pki_types::pem::{Error as PemError, PemObject};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use super::{der, unreadable};

/// Far larger than any real PEM, but small enough that the parsing libraries cannot exhaust memory.
pub(super) const MAX_BYTES: usize = 16 << 20;

/// Returns every certificate in the text. Fails if there is none.
pub(super) fn certificates(text: &[u8]) -> Result<Vec<CertificateDer<'static>>, &'static str> {
    Ok(certificates_with_trust(text)?.iter().map(|der| without_trust(der).to_vec().into()).collect())
}

/// Like `certificates`, but keeps the trust settings that OpenSSL may append to each.
fn certificates_with_trust(text: &[u8]) -> Result<Vec<CertificateDer<'static>>, &'static str> {
    let found: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(normalized(text).as_bytes()).collect();
    match found {
        Ok(found) if found.is_empty() => {
            Err(unreadable::diagnose(text).unwrap_or("holds no certificate (no line '-----BEGIN CERTIFICATE-----')"))
        }
        Ok(found) => Ok(found),
        Err(_) => Err(describe_malformed(text)),
    }
}

/// Like `certificates`, but also checks that each is usable as a trust anchor.
pub(super) fn authorities(text: &[u8]) -> Result<Vec<CertificateDer<'static>>, String> {
    let found = certificates_with_trust(text)?;
    if found.iter().any(|der| is_distrusted_for_servers(der)) {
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
    let normalized = normalized(text);
    if is_encrypted(&normalized) {
        return Err("the private key is encrypted, and there is nobody to ask for its password; \
                    decrypt it with openssl pkey and protect the file by its permissions");
    }
    match PrivateKeyDer::from_pem_slice(normalized.as_bytes()) {
        // The content determines the key's format, not the PEM label, as in Go and OpenSSL.
        Ok(key) => Ok(PrivateKeyDer::try_from(key.secret_der()).map(|found| found.clone_key()).unwrap_or(key)),
        Err(PemError::NoItemsFound) => {
            Err(unreadable::diagnose(text).unwrap_or("holds no private key (PKCS#1, SEC1 or PKCS#8 in PEM)"))
        }
        Err(_) => Err(describe_malformed(text)),
    }
}

/// Replaces the parser's own error, which quotes the input and could leak a key.
fn describe_malformed(text: &[u8]) -> &'static str {
    unreadable::diagnose(text)
        .unwrap_or("is not valid PEM: what stands between '-----BEGIN' and '-----END' is not base64")
}

/// Removes byte order marks (concatenated files may have one each) and replaces OpenSSL's alternative certificate
/// labels with the standard one.
fn normalized(text: &[u8]) -> String {
    let text = String::from_utf8_lossy(text).replace('\u{feff}', "");
    text.replace("TRUSTED CERTIFICATE-----", "CERTIFICATE-----").replace("X509 CERTIFICATE-----", "CERTIFICATE-----")
}

/// Strips the trust settings that `openssl x509 -trustout` appends to a certificate.
fn without_trust(der: &[u8]) -> &[u8] {
    let after = der::first(der).map_or(0, |certificate| certificate.rest.len());
    der.get(..der.len().saturating_sub(after)).unwrap_or(der)
}

/// Whether the appended trust settings (X509_CERT_AUX) reject server authentication, or list trusted uses without it.
fn is_distrusted_for_servers(der: &[u8]) -> bool {
    /// The object identifiers of serverAuth and anyExtendedKeyUsage.
    const SERVER_USES: [&[u8]; 2] = [&[0x2b, 6, 1, 5, 5, 7, 3, 1], &[0x55, 0x1d, 0x25, 0]];
    let includes_servers = |mut uses: der::Values<'_>| {
        std::iter::from_fn(|| uses.take(der::OBJECT_IDENTIFIER)).any(|found| SERVER_USES.contains(&found))
    };
    let Some(certificate) = der::first(der) else { return false };
    let Some(settings) = der::Values::new(certificate.rest).take(der::SEQUENCE) else { return false };
    let mut settings = der::Values::new(settings);
    let trusted = settings.take(der::SEQUENCE).map(|uses| includes_servers(der::Values::new(uses)));
    let rejected = settings.take(der::CONTEXT_0).map(|uses| includes_servers(der::Values::new(uses)));
    trusted == Some(false) || rejected == Some(true)
}

fn is_encrypted(text: &str) -> bool {
    let is_legacy = text.lines().any(|line| line.starts_with("Proc-Type:") && line.contains("ENCRYPTED"));
    is_legacy || text.contains("-----BEGIN ENCRYPTED PRIVATE KEY-----")
}

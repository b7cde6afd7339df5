//! Reads and parses PEM certificates and keys, and detects changes to their files. Unusable input is rejected with
//! advice on how to convert it. That advice is made of constants, so it cannot leak the input, which may be a key.

use std::fs;
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rustls::pki_types::pem::{Error as PemError, PemObject};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use super::der;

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
            Err(diagnose(text).unwrap_or("holds no certificate (no line '-----BEGIN CERTIFICATE-----')"))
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
            Err(diagnose(text).unwrap_or("holds no private key (PKCS#1, SEC1 or PKCS#8 in PEM)"))
        }
        Err(_) => Err(describe_malformed(text)),
    }
}

/// Replaces the parser's own error, which quotes the input and could leak a key.
fn describe_malformed(text: &[u8]) -> &'static str {
    diagnose(text).unwrap_or("is not valid PEM: what stands between '-----BEGIN' and '-----END' is not base64")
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

/// Returns None if no known mistake is found.
fn diagnose(text: &[u8]) -> Option<&'static str> {
    diagnose_utf16(text).or_else(|| diagnose_der(text)).or_else(|| diagnose_lines(&String::from_utf8_lossy(text)))
}

/// Whether a supposed path is really PEM, the base64 inside PEM, or base64-encoded PEM.
pub(super) fn resembles_pem(text: &str) -> bool {
    let prefix = text.get(..8).and_then(|prefix| STANDARD.decode(prefix).ok()).unwrap_or_default();
    let is_der = matches!(
        *prefix,
        [der::SEQUENCE, 0x82, _, _, der::INTEGER | der::SEQUENCE, ..]
            | [der::SEQUENCE, 0x81, _, der::INTEGER | der::SEQUENCE, ..]
            | [der::SEQUENCE, 0..=0x7f, der::INTEGER | der::SEQUENCE, ..]
    );
    // Encrypted data has no recognisable prefix.
    let is_base64 = |byte: u8| byte.is_ascii_alphanumeric() || b"+/=".contains(&byte);
    let is_encoded = text.len() >= 64 && text.contains('+') && !text.starts_with('/') && text.bytes().all(is_base64);
    is_der || is_encoded || prefix == b"-----B" || text.contains(BEGIN) || text.contains(END)
}

fn diagnose_utf16(text: &[u8]) -> Option<&'static str> {
    let begins = |pairs: [[u8; 2]; 4]| pairs.iter().any(|pair| text.starts_with(pair));
    begins([*b"\xff\xfe", *b"\xfe\xff", *b"-\0", *b"\0-"])
        .then_some("is UTF-16 text, as programs on Windows write it; convert it with iconv -f UTF-16 -t UTF-8")
}

fn diagnose_der(text: &[u8]) -> Option<&'static str> {
    let outer = der::first(text).filter(|outer| outer.tag == der::SEQUENCE && outer.rest.trim_ascii().is_empty())?;
    let first = der::first(outer.content);
    let second = first.as_ref().and_then(|first| der::first(first.rest));
    let tags = (first.as_ref().map(|first| first.tag), second.map(|second| second.tag));
    Some(match (tags, first.map_or(&[][..], |first| first.content)) {
        ((Some(der::INTEGER), Some(der::SEQUENCE)), [3]) => {
            "is PKCS#12 (.p12, .pfx) and not PEM; convert it with openssl pkcs12 -nodes -in FILE -out FILE.pem"
        }
        ((Some(der::INTEGER), _), _) => {
            "is a private key in DER and not PEM; convert it with openssl pkey -inform der -in FILE -out FILE.pem"
        }
        ((Some(der::OBJECT_IDENTIFIER), _), _) => {
            "is PKCS#7 (.p7b) in DER and not PEM; convert it with openssl pkcs7 -inform der -print_certs -in FILE -out FILE.pem"
        }
        ((Some(der::SEQUENCE), Some(der::BIT_STRING)), [der::OBJECT_IDENTIFIER, ..]) => {
            "is a public key in DER, where a certificate or a private key is needed"
        }
        ((Some(der::SEQUENCE), _), [der::OBJECT_IDENTIFIER, ..]) => {
            "is an encrypted private key in DER and not PEM; convert it with openssl pkey -inform der -in FILE -out FILE.pem"
        }
        _ => "is DER and not PEM; convert it with openssl x509 -inform der -in FILE -out FILE.pem",
    })
}

const BEGIN: &str = "-----BEGIN ";
const END: &str = "-----END ";

fn diagnose_lines(text: &str) -> Option<&'static str> {
    let text = text.replace('\u{feff}', "");
    let mut begin_lines = text.split(['\n', '\r']).filter_map(|line| line.split_once(BEGIN));
    let damage = begin_lines.find_map(|(before, after)| match after.split_once("-----") {
        _ if !before.trim().is_empty() => Some("has something before '-----BEGIN', which must begin its line"),
        _ if !before.is_empty() => Some("has spaces before '-----BEGIN', which must begin its line"),
        None => Some("has a line '-----BEGIN' that does not end with '-----'"),
        Some((_, rest)) if rest.starts_with("\\n") => {
            Some("has \\n written out in place of its line ends; printf '%b' \"$TEXT\" makes lines of it")
        }
        Some((_, rest)) if !rest.trim().is_empty() => Some(
            "has lost its line ends, perhaps in a shell variable without quotes: '-----BEGIN ...-----' must be a line of its own",
        ),
        Some(_) => None,
    });
    damage.or_else(|| diagnose_content(&text))
}

/// Recognises a missing boundary line, other kinds of PEM object, bare base64, and a path passed as PEM.
fn diagnose_content(text: &str) -> Option<&'static str> {
    let has = |label: &str| text.contains(&format!("{BEGIN}{label}-----"));
    match () {
        () if text.matches(BEGIN).count() > text.matches(END).count() => {
            Some("is not valid PEM: a line '-----END ...-----' is missing; is it cut off?")
        }
        () if text.matches(BEGIN).count() < text.matches(END).count() => {
            Some("is not valid PEM: a line '-----BEGIN ...-----' is missing")
        }
        () if has("CERTIFICATE") || has("PRIVATE KEY") || has("EC PRIVATE KEY") || has("RSA PRIVATE KEY") => None,
        () if has("OPENSSH PRIVATE KEY") => {
            Some("is a key of OpenSSH; convert a copy of it with ssh-keygen -p -m PKCS8 -f FILE")
        }
        () if has("PKCS7") => Some("is PKCS#7; convert it with openssl pkcs7 -print_certs -in FILE -out FILE.pem"),
        () if has("CERTIFICATE REQUEST") || has("NEW CERTIFICATE REQUEST") => {
            Some("is the request for a certificate, which an authority has still to sign")
        }
        () if resembles_pem(text.trim()) => Some(
            "is base64 without the lines of PEM: it begins with '-----BEGIN ...-----' and ends with '-----END ...-----'",
        ),
        () if text.starts_with('/') && text.lines().count() == 1 => {
            Some("is a path and not PEM; the functions that end in _file and _files take paths")
        }
        () => None,
    }
}

/// The limit keeps an endless file from exhausting memory.
pub(super) fn read_file(path: &Path) -> Result<Vec<u8>, String> {
    let shown = path.display();
    let mut text = Vec::new();
    let read = File::open(path).and_then(|file| file.take(MAX_BYTES as u64 + 1).read_to_end(&mut text));
    read.map_err(|error| format!("cannot read {shown}: {error}"))?;
    if text.len() > MAX_BYTES { Err(format!("{shown} is larger than {MAX_BYTES} bytes")) } else { Ok(text) }
}

/// The metadata that reveals a change of content: modification time, size, device and inode. Symbolic links are
/// followed, so a retargeted link also counts. Kubernetes updates its secrets that way.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Stamp {
    modified: Option<SystemTime>,
    size: u64,
    file_id: (u64, u64),
}

/// Returns the stamp of each file, or None for a missing one.
pub(super) fn stamps<'a>(paths: impl Iterator<Item = &'a PathBuf>) -> Vec<Option<Stamp>> {
    paths.map(|path| fs::metadata(path).ok().map(|metadata| stamp(&metadata))).collect()
}

fn stamp(metadata: &fs::Metadata) -> Stamp {
    Stamp { modified: metadata.modified().ok(), size: metadata.len(), file_id: file_id(metadata) }
}

#[cfg(unix)]
fn file_id(metadata: &fs::Metadata) -> (u64, u64) {
    use std::os::unix::fs::MetadataExt;
    (metadata.dev(), metadata.ino())
}

#[cfg(not(unix))]
fn file_id(_metadata: &fs::Metadata) -> (u64, u64) {
    (0, 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: &str = "-----BEGIN PRIVATE KEY-----\nMIGHAgEAMBMGByqG\n-----END PRIVATE KEY-----\n";

    #[test]
    fn damage_is_named_with_its_way_out() {
        let utf16: Vec<u8> = KEY.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let cases = [
            (KEY.replace('\n', ""), "lost its line ends"),
            (KEY.replace('\n', " "), "lost its line ends"),
            (KEY.replace('\n', "\\n"), "printf"),
            (format!(" {KEY}"), "spaces before"),
            (format!("key: {KEY}"), "something before"),
            (KEY.replace("-----\n", "---\n"), "does not end with"),
            (KEY[..40].to_owned(), "is it cut off?"),
            (KEY[28..].to_owned(), "'-----BEGIN ...-----' is missing"),
            (KEY[28..44].to_owned(), "is base64 without the lines of PEM"),
            (KEY.replace("PRIVATE", "OPENSSH PRIVATE"), "ssh-keygen"),
            (KEY.replace("PRIVATE KEY", "CERTIFICATE REQUEST"), "has still to sign"),
        ];
        let cases = cases.iter().map(|(text, expected)| (text.as_bytes(), *expected));
        for (text, expected) in cases.chain([(&utf16[..], "iconv"), (b"/etc/ssl/ca.pem", "is a path")]) {
            assert!(diagnose(text).is_some_and(|why| why.contains(expected)), "{expected}: {:?}", diagnose(text));
        }
        assert_eq!(diagnose(KEY.as_bytes()), None);
    }

    #[test]
    fn der_is_told_by_what_is_in_it() {
        let cases: [(&[u8], &str); 7] = [
            (b"\x30\x08\x02\x01\x03\x30\x03\x06\x01\x2a", "openssl pkcs12"),
            (b"\x30\x05\x02\x01\x00\x30\x00", "openssl pkey"),
            (b"\x30\x03\x06\x01\x2a", "openssl pkcs7"),
            (b"\x30\x07\x30\x03\x06\x01\x2a\x03\x00", "a public key"),
            (b"\x30\x07\x30\x03\x06\x01\x2a\x04\x00", "an encrypted private key"),
            (b"\x30\x05\x30\x03\x02\x01\x01", "openssl x509"),
            (b"\x30\x00", "openssl x509"),
        ];
        for (der, expected) in cases {
            assert!(diagnose(der).is_some_and(|why| why.contains(expected)), "{expected}: {:?}", diagnose(der));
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

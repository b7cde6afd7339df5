//! Parses PEM certificates and keys. Unusable input is rejected with advice on how to convert it. That advice is made
//! of constants, so it cannot leak the input, which may be a key.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use der::asn1::AnyRef;
use der::oid::db::rfc5280::{ANY_EXTENDED_KEY_USAGE, ID_KP_SERVER_AUTH};
use der::{Tag, Tagged};
use rustls::pki_types::pem::{Error as PemError, PemObject};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use super::certificate::{first, values};
use super::encrypted_key;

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

/// Returns the number of the first line at which the parser passes over a certificate, and what is wrong there.
pub(super) fn skipped_certificate(text: &[u8]) -> Option<(usize, &'static str)> {
    let text = normalized(text).replace("\r\n", "\n");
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
    let normalized = normalized(text);
    if normalized.lines().any(|line| line.starts_with("Proc-Type:") && line.contains("ENCRYPTED")) {
        return Err(
            "the private key is encrypted in OpenSSL's old format, which key_password does not open; convert it \
                    with openssl pkcs8 -topk8 -in FILE -out NEW",
        );
    }
    if let Some(encrypted) = normalized.find(BEGIN_ENCRYPTED).and_then(|start| normalized.get(start..)) {
        // The parser passes over this label, so it gets one that it knows.
        let relabelled = encrypted.replace("ENCRYPTED PRIVATE KEY-----", "PRIVATE KEY-----");
        let encrypted = PrivateKeyDer::from_pem_slice(relabelled.as_bytes()).map_err(|_| describe_malformed(text))?;
        return encrypted_key::decrypt(encrypted.secret_der(), password);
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
    let after = first(der).map_or(0, |(_, rest)| rest.len());
    der.get(..der.len().saturating_sub(after)).unwrap_or(der)
}

/// Whether the appended trust settings (X509_CERT_AUX) reject server authentication, or list trusted uses without it.
fn is_distrusted_for_servers(der: &[u8]) -> bool {
    let includes_servers = |uses: AnyRef<'_>| {
        values(uses.value())
            .any(|id| [ID_KP_SERVER_AUTH, ANY_EXTENDED_KEY_USAGE].iter().any(|it| it.as_bytes() == id.value()))
    };
    let Some(settings) = values(der).nth(1) else { return false };
    values(settings.value()).any(|uses| match uses.tag() {
        Tag::Sequence => !includes_servers(uses),
        Tag::ContextSpecific { number, .. } => number.value() == 0 && includes_servers(uses),
        _ => false,
    })
}

/// Returns None if no known mistake is found.
fn diagnose(text: &[u8]) -> Option<&'static str> {
    diagnose_utf16(text).or_else(|| diagnose_der(text)).or_else(|| diagnose_lines(&String::from_utf8_lossy(text)))
}

/// Whether a supposed path is really PEM, the base64 inside PEM, or base64-encoded PEM.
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

fn diagnose_utf16(text: &[u8]) -> Option<&'static str> {
    let begins = |pairs: [[u8; 2]; 4]| pairs.iter().any(|pair| text.starts_with(pair));
    begins([*b"\xff\xfe", *b"\xfe\xff", *b"-\0", *b"\0-"])
        .then_some("is UTF-16 text, as programs on Windows write it; convert it with iconv -f UTF-16 -t UTF-8")
}

fn diagnose_der(text: &[u8]) -> Option<&'static str> {
    let (outer, _) =
        first(text).filter(|(outer, rest)| outer.tag() == Tag::Sequence && rest.trim_ascii().is_empty())?;
    let tag = |position| values(outer.value()).nth(position).map(|value| value.tag());
    let inner = values(outer.value()).next().map_or(&[][..], |value| value.value());
    let begins_with_algorithm = first(inner).is_some_and(|(value, _)| value.tag() == Tag::ObjectIdentifier);
    Some(match (tag(0), tag(1)) {
        (Some(Tag::Integer), Some(Tag::Sequence)) if inner == [3] => {
            "is PKCS#12 (.p12, .pfx) and not PEM; convert it with openssl pkcs12 -nodes -in FILE -out FILE.pem"
        }
        (Some(Tag::Integer), _) => {
            "is a private key in DER and not PEM; convert it with openssl pkey -inform der -in FILE -out FILE.pem"
        }
        (Some(Tag::ObjectIdentifier), _) => {
            "is PKCS#7 (.p7b) in DER and not PEM; convert it with openssl pkcs7 -inform der -print_certs -in FILE -out FILE.pem"
        }
        (Some(Tag::Sequence), Some(Tag::BitString)) if begins_with_algorithm => {
            "is a public key in DER, where a certificate or a private key is needed"
        }
        (Some(Tag::Sequence), _) if begins_with_algorithm => {
            "is an encrypted private key in DER and not PEM; convert it with openssl pkey -inform der -in FILE -out FILE.pem"
        }
        _ => "is DER and not PEM; convert it with openssl x509 -inform der -in FILE -out FILE.pem",
    })
}

const BEGIN: &str = "-----BEGIN ";
const BEGIN_ENCRYPTED: &str = "-----BEGIN ENCRYPTED PRIVATE KEY-----";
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

//! A private key that was damaged, or given in the wrong place: neither an error nor the log has a piece of it.

use std::ffi::{CString, c_char};
use std::fs;
use std::ptr::null;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use etcd_test_harness::Config;
use etcd_test_harness::capi::client::config::*;
use etcd_test_harness::capi::client::log::*;
use etcd_test_harness::capi::client::tls::*;
use etcd_test_support::certificates::keys;
use etcd_test_support::{TlsFiles, wait_until};

use crate::log::Journal;
use crate::secrets::{assert_hidden, texts};
use crate::tls_files::closing;

/// The lines between the first and the last.
fn body(key: &str) -> String {
    key.lines().filter(|line| !line.starts_with("-----") && !line.contains(':')).collect()
}

/// What becomes of keys on their way through shells, editors, variables and other programs.
fn damaged(key: &str) -> Vec<(&'static str, Vec<u8>)> {
    let body = body(key);
    let (half, quarter) = (&key[..key.len() / 2], &body[..body.len() / 4]);
    let utf16 = "\u{feff}".encode_utf16().chain(key.encode_utf16()).flat_map(u16::to_le_bytes).collect();
    let der = STANDARD.decode(&body).expect("base64");
    let mut damaged = vec![("in UTF-16", utf16), ("in DER", der)];
    let texts = [
        ("whole", key.to_owned()),
        ("without line ends", key.replace('\n', "")),
        ("with blanks for line ends", key.replace('\n', " ")),
        ("with line ends written out", key.replace('\n', "\\n")),
        ("without the first line end", key.replacen('\n', "", 1)),
        ("cut off", half.to_owned()),
        ("without its last line", key.replace("-----END", "")),
        ("without its first line", key.lines().skip(1).collect::<Vec<_>>().join("\n")),
        ("without both", body.clone()),
        ("without both, and cut off", quarter.to_owned()),
        ("called a certificate", key.replace("ENCRYPTED ", "").replace("PRIVATE KEY", "CERTIFICATE")),
        ("called a public key", key.replace("PRIVATE", "PUBLIC")),
        ("called what nobody knows", key.replace("PRIVATE KEY", "SECRET")),
        ("with other names in its first and last line", key.replacen("PRIVATE", "SECRET", 1)),
        ("with a dash too few", key.replace("-----\n", "----\n")),
        ("with a letter that is not base64", key.replace(quarter, &format!("{quarter}?"))),
        ("with more behind its first line", key.replacen("-----\n", "----- ", 1)),
        ("indented", key.replace('\n', "\n  ")),
        ("behind a name", format!("key: {}", key.replace('\n', " "))),
        ("in quotes", format!("\"{key}\"")),
        ("with a mark of byte order", format!("\u{feff}{key}")),
        ("in base64 once more", STANDARD.encode(key)),
    ];
    damaged.extend(texts.map(|(how, text)| (how, text.into_bytes())));
    damaged
}

/// Where a key can be given, rightly or not.
type Place = (&'static str, fn(*mut etcd_config, &Given<'_>) -> i32);

struct Given<'a> {
    text: &'a [u8],
    path: CString,
    /// The text for a function that wants a path.
    text_as_path: CString,
    certificate: &'a str,
    certificate_path: CString,
}

impl Given<'_> {
    fn text(&self) -> (*const c_char, usize) {
        (self.text.as_ptr().cast(), self.text.len())
    }
}

const PLACES: [Place; 12] = [
    // SAFETY of all: the configuration is alive, texts and paths live for the call.
    ("etcd_config_add_ca_pem", |config, given| unsafe {
        let (text, len) = given.text();
        etcd_config_add_ca_pem(config, text, len)
    }),
    ("etcd_config_set_client_cert_pem, key", |config, given| unsafe {
        let (text, len) = given.text();
        let certificate = given.certificate;
        etcd_config_set_client_cert_pem(config, certificate.as_ptr().cast(), certificate.len(), text, len)
    }),
    ("etcd_config_set_client_cert_pem, both", |config, given| unsafe {
        let (text, len) = given.text();
        etcd_config_set_client_cert_pem(config, text, len, text, len)
    }),
    ("etcd_config_add_ca_file", |config, given| unsafe { etcd_config_add_ca_file(config, given.path.as_ptr()) }),
    ("etcd_config_set_client_cert_files, key", |config, given| unsafe {
        etcd_config_set_client_cert_files(config, given.certificate_path.as_ptr(), given.path.as_ptr())
    }),
    ("etcd_config_set_client_cert_files, both", |config, given| unsafe {
        etcd_config_set_client_cert_files(config, given.path.as_ptr(), null())
    }),
    ("etcd_config_add_ca_file, the text", |config, given| unsafe {
        etcd_config_add_ca_file(config, given.text_as_path.as_ptr())
    }),
    ("etcd_config_set_client_cert_files, key, the text", |config, given| unsafe {
        etcd_config_set_client_cert_files(config, given.certificate_path.as_ptr(), given.text_as_path.as_ptr())
    }),
    ("etcd_config_set_client_cert_files, both, the text", |config, given| unsafe {
        etcd_config_set_client_cert_files(config, given.text_as_path.as_ptr(), null())
    }),
    ("etcd_config_add_endpoint", |config, given| unsafe {
        etcd_config_add_endpoint(config, given.text_as_path.as_ptr())
    }),
    ("etcd_config_set_proxy", |config, given| unsafe { etcd_config_set_proxy(config, given.text_as_path.as_ptr()) }),
    ("etcd_config_set_server_name", |config, given| unsafe {
        etcd_config_set_server_name(config, given.text_as_path.as_ptr())
    }),
];

#[test]
fn no_piece_of_a_damaged_key_is_told() {
    let files = TlsFiles::new();
    let path = files.directory().join("damaged");
    let c = |text: &[u8]| CString::new(text.split(|byte| *byte == 0).next().unwrap_or_default()).expect("text");
    for key in
        [keys::P256_SEC1, keys::P256_PKCS8, keys::RSA_PKCS1, keys::RSA_ENCRYPTED_PKCS1, keys::RSA_ENCRYPTED_PKCS8]
    {
        for (how, text) in damaged(key) {
            fs::write(&path, &text).expect("write a file");
            let given = Given {
                text: &text,
                path: c(path.as_os_str().as_encoded_bytes()),
                text_as_path: c(&text),
                certificate: &files.client().certificate,
                certificate_path: c(files.client_paths().0.as_bytes()),
            };
            let told = PLACES.into_iter().flat_map(|(place, give)| {
                let journal = Journal::new();
                let config = journal.on(Config::over_v2(&[]), ETCD_LOG_DEBUG).change(|config| {
                    give(config, &given);
                    0
                });
                let refused = config.client().err().iter().flat_map(texts).collect::<Vec<_>>();
                let logged = journal.lines().into_iter().map(|line| line.1);
                refused.into_iter().chain(logged).map(move |text| format!("{place}: {text}")).collect::<Vec<_>>()
            });
            let secret = if how == "in base64 once more" { STANDARD.encode(key) } else { body(key) };
            assert_hidden(&secret, &told.collect::<Vec<_>>(), how);
        }
    }
}

#[test]
fn no_piece_of_a_key_is_told_that_is_damaged_under_a_running_client() {
    let files = TlsFiles::new();
    let server = closing(files.authority(), None);
    let key = &files.client().key;
    let clients = damaged(key).into_iter().enumerate().map(|(number, (how, text))| {
        let (journal, path) = (Journal::new(), files.write(&format!("{number}.key"), key));
        let config = Config::over_v2(&[]).endpoints(&[server.https()]).ca_file(&files.ca_path());
        let config = config.client_cert_files(&files.client_paths().0, Some(&path));
        (journal.on(config, ETCD_LOG_DEBUG).build(), journal, path, how, text)
    });
    let clients: Vec<_> = clients.collect();
    for (_, _, path, _, text) in &clients {
        fs::write(path, [text.as_slice(), b"\n"].concat()).expect("write a file");
    }
    for (client, journal, _, how, _) in &clients {
        wait_until("the file is read again", || {
            client.get("/a").expect("with the key as it was, or is again");
            journal.lines().iter().any(|line| line.1.starts_with("the TLS certificates"))
        });
        let told: Vec<_> = journal.lines().into_iter().map(|line| line.1).collect();
        assert_hidden(&body(key), &told, how);
    }
}

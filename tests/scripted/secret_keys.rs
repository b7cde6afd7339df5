//! A private key that was damaged, or given in the wrong place: neither an error nor the log has a piece of it.

use std::fs;
use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use etcd_client::{Client, Config, LogLevel};
use etcd_test_clients::{Journal, config_over_v2};
use etcd_test_support::certificates::keys;
use etcd_test_support::{TlsFiles, wait_until};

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
type Place = (&'static str, fn(Config, &Given<'_>) -> Config);

struct Given<'a> {
    text: &'a [u8],
    path: &'a Path,
    certificate: &'a str,
    certificate_path: &'a str,
}

const PLACES: [Place; 12] = [
    ("ca_pem", |config, given| config.set("ca_pem", given.text)),
    ("key_pem", |config, given| config.set("cert_pem", given.certificate).set("key_pem", given.text)),
    ("cert_pem and key_pem", |config, given| config.set("cert_pem", given.text).set("key_pem", given.text)),
    ("ca_file", |config, given| config.ca_file(given.path)),
    ("key_file", |config, given| config.client_cert_files(given.certificate_path, given.path)),
    ("cert_file", |config, given| config.set("cert_file", given.path.as_os_str().as_encoded_bytes())),
    ("ca_file, the text", |config, given| config.set("ca_file", given.text)),
    ("key_file, the text", |config, given| config.set("cert_file", given.certificate_path).set("key_file", given.text)),
    ("cert_file, the text", |config, given| config.set("cert_file", given.text)),
    ("endpoints", |config, given| config.set("endpoints", given.text)),
    ("proxy", |config, given| config.set("proxy", given.text)),
    ("server_name", |config, given| config.set("server_name", given.text)),
];

#[test]
fn no_piece_of_a_damaged_key_is_told() {
    let files = TlsFiles::new();
    let path = files.directory().join("damaged");
    let certificate_path = files.client_paths().0;
    for key in
        [keys::P256_SEC1, keys::P256_PKCS8, keys::RSA_PKCS1, keys::RSA_ENCRYPTED_PKCS1, keys::RSA_ENCRYPTED_PKCS8]
    {
        for (how, text) in damaged(key) {
            fs::write(&path, &text).expect("write a file");
            let given = Given {
                text: &text,
                path: &path,
                certificate: &files.client().certificate,
                certificate_path: &certificate_path,
            };
            let told = PLACES.into_iter().flat_map(|(place, give)| {
                let journal = Journal::new();
                let config = give(journal.on(config_over_v2(&[]), LogLevel::Debug), &given);
                let refused = Client::new(config).err().iter().flat_map(texts).collect::<Vec<_>>();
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
        let config = config_over_v2(&[]).endpoints([server.https()]).ca_file(files.ca_path());
        let config = config.client_cert_files(files.client_paths().0, &path);
        (Client::new(journal.on(config, LogLevel::Debug)).expect("a client"), journal, path, how, text)
    });
    let clients: Vec<_> = clients.collect();
    for (_, _, path, _, text) in &clients {
        fs::write(path, [text.as_slice(), b"\n"].concat()).expect("write a file");
    }
    for (client, journal, _, how, _) in &clients {
        wait_until("the file is read again", || {
            client.keys().get("/a").wait().expect("with the key as it was, or is again");
            journal.lines().iter().any(|line| line.1.starts_with("the TLS certificates"))
        });
        let told: Vec<_> = journal.lines().into_iter().map(|line| line.1).collect();
        assert_hidden(&body(key), &told, how);
    }
}

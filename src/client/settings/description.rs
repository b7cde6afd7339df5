//! Writes a configuration as lines of `name = value`, which `set` reads back unless they hide a secret.

use percent_encoding::{AsciiSet, CONTROLS, percent_encode};

use super::meaning::{self, Meaning};
use super::table::{Kind, ROWS, Row};
use super::value::Value;
use crate::cluster::config::Config;
use crate::common::secrets::REDACTED;

/// After a name, it says that the value is percent-encoded, and means nothing but its bytes.
pub const ENCODED: &str = ".encoded";

/// After a name, it stands for the credentials that were left out of a URL.
pub const LOGIN: &str = ".login";

const ENCODED_BYTES: &AsciiSet = &CONTROLS.add(b'%').add(b' ').add(b'"').add(b'\'');

pub fn describe(config: &Config) -> String {
    // What is wrong with it is for `Client::new` to say.
    let mut completed = config.clone();
    let config = if completed.complete().is_ok() { &completed } else { config };
    let mut lines = String::new();
    for row in ROWS {
        lines.extend(values(row, config).iter().filter(|value| !value.is_empty()).map(|value| line(row, value)));
        let has_login = match row.name {
            "endpoints" => config.endpoints.iter().any(|url| url.own_credentials().is_some()),
            name => name == "proxy" && config.proxy.has_login(),
        };
        lines.extend(has_login.then(|| format!("{}{LOGIN} = {REDACTED}\n", row.name)));
    }
    lines
}

fn values(row: &Row, config: &Config) -> Vec<Vec<u8>> {
    match row.name {
        "ca_file" => config.tls.ca_files().map(|path| path.as_os_str().as_encoded_bytes().to_vec()).collect(),
        "namespace" => vec![config.namespace.prefix().to_vec()],
        "receipts" => config.receipts.iter().map(|receipts| receipts.prefix().to_vec()).collect(),
        _ => vec![(row.get)(config).into_bytes()],
    }
}

fn line(row: &Row, bytes: &[u8]) -> String {
    let (name, value) = (row.name, Value { name: row.name, accepts: row.accepts, bytes });
    let is_plain = |text: &&str| {
        let is_read_as_written = name == "proxy" || meaning::of(row, &value).is_ok_and(|it| it == Meaning::AsWritten);
        text.trim() == *text && !text.contains(char::is_control) && is_read_as_written
    };
    match str::from_utf8(bytes).ok().filter(is_plain) {
        _ if matches!(row.kind, Kind::Secret | Kind::Pem) => format!("{name} = {REDACTED}\n"),
        Some(text) => format!("{name} = {text}\n"),
        None => format!("{name}{ENCODED} = {}\n", percent_encode(bytes, ENCODED_BYTES)),
    }
}

//! Which pairs of ETCD_CLIENT_SETTINGS a replacement for another client applies.
//!
//! No error shows a value, because a wrong separator can put a password into any of them.

use super::description::ENCODED;
use super::meaning::{self, Meaning};
use super::table::{Kind, Row};
use super::value::Value;
use super::{advice_for_unknown, decoded, find, header_in, is_of_name, row_named, set};
use crate::cluster::config::{CLIENT_CERTIFICATE, Config};
use crate::common::error::{Error, Result};
use crate::common::text;

pub const VARIABLE: &str = "ETCD_CLIENT_SETTINGS";

/// A program that sets one setting of a group keeps the whole group, so that it trusts no further CA, and no identity is
/// made of the halves of two.
const GROUPS: [&[&str]; 3] = [
    &["username", "password", "token"],
    &["ca_file", "ca_pem", "system_roots"],
    &["cert_file", "key_file", "cert_pem", "key_pem"],
];

/// Returns names and values in turn, each name once. `own` lists the settings that the program has set.
pub fn select(text: &str, own: &str) -> Result<Vec<String>> {
    let own: Vec<&Row> =
        own.split(',').map(str::trim).filter(|name| !name.is_empty()).map(row_of).collect::<Result<_>>()?;
    let all = checked(text).map_err(|error| error.about(VARIABLE))?;
    let mut selected = Vec::new();
    for Override { row, name, value } in all {
        if !own.iter().any(|own| excludes(own, row)) {
            selected.push(name);
            selected.push(value);
        }
    }
    Ok(selected)
}

struct Override {
    row: &'static Row,
    name: String,
    value: String,
}

fn excludes(own: &Row, other: &Row) -> bool {
    own.name == other.name
        || GROUPS.iter().any(|group| group.contains(&own.name) && group.contains(&other.name))
        // Other endpoints could be without TLS, and their certificates have other names.
        || (own.subject == "TLS" && other.name == "endpoints")
}

/// Checks every pair, so that a text is good or bad for all programs alike.
fn checked(text: &str) -> Result<Vec<Override>> {
    let mut all = Vec::<Override>::new();
    let mut trial = Config::default();
    let mut open_secret = None;
    for pair in text.split([';', '\n', '\r']).filter(|pair| !pair.trim().is_empty()) {
        let (written_name, written_value) = pair.split_once('=').unzip();
        let written_name = written_name.unwrap_or(pair).trim();
        let plain_name = written_name.strip_suffix(ENCODED).unwrap_or(written_name);
        let row = row_of(plain_name).map_err(|error| unknown(&error, plain_name, open_secret))?;
        let may_be_secret = is_secret(row) || matches!(row.name, "endpoints" | "proxy" | "username");
        open_secret = may_be_secret.then_some(row.name);
        let written_value = written_value.ok_or_else(|| refusal(row.name, "has no value; write name=value"))?;
        let value = read_value(row, written_value, plain_name != written_name)?;
        try_setting(&mut trial, row, plain_name, &value)?;
        let header = header_in(plain_name);
        let meaning = match header {
            Some(_) => Meaning::AsWritten,
            None => meaning::of(row, &Value { name: row.name, accepts: row.accepts, bytes: value.as_bytes() })?,
        };
        // The replacements pass on the decoded value, under the plain name.
        if plain_name != written_name && meaning != Meaning::AsWritten {
            return Err(refusal(row.name, "is encoded, but is empty or a word for false; choose another value"));
        }
        if matches!(meaning, Meaning::Default | Meaning::NoTls) {
            // The replacement's own default stays.
            all.retain(|earlier| earlier.name != row.name || matches!(row.kind, Kind::Path | Kind::Pem));
            continue;
        }
        let value = if meaning == Meaning::Off { String::new() } else { value };
        if matches!(row.name, "insecure_skip_verify" | "server_name") {
            if (row.get)(&trial) != (row.get)(&Config::default()) {
                return Err(refusal(row.name, "could weaken TLS, so only the program can set it; remove it"));
            }
            continue;
        }
        let name = header.map_or_else(|| row.name.to_owned(), |it| format!("headers.{}", it.to_ascii_lowercase()));
        match all.iter_mut().find(|earlier| earlier.name == name) {
            // Elsewhere these add up, so that a replacement would come as a surprise.
            Some(_) if matches!(name.as_str(), "ca_file" | "ca_pem" | "headers") => {
                return Err(refusal(row.name, "is given twice; give one that has everything"));
            }
            Some(earlier) => earlier.value = value,
            None => all.push(Override { row, name, value }),
        }
    }
    let has = |name: &str| all.iter().any(|one| one.name == name && !one.value.is_empty());
    if has("password") && !has("username") {
        return Err(refusal("password", "belongs to a user; set username here too"));
    }
    if has("token") && has("username") {
        return Err(refusal("token", "replaces the login; remove it or username"));
    }
    // Only the client can judge an empty CA, because the program has endpoints and CAs of its own.
    if let Some(name) = trial.tls.empty_ca.take().filter(|name| !has(name)) {
        all.push(Override { row: find(&name)?, name, value: meaning::EMPTY_CA_OVERRIDE.to_owned() });
    }
    // It would replace the program's own login.
    if trial.endpoints.iter().any(|url| url.own_credentials().is_some()) {
        return Err(refusal("endpoints", "has a login; give that as username and password"));
    }
    trial.complete().map_err(|error| match error.argument() {
        Some("url") => refusal("endpoints", "must not have the path of the API; remove that"),
        Some(CLIENT_CERTIFICATE) => error.renamed("cert_pem or key_pem"),
        _ => error,
    })?;
    // In this spelling the replacements can read a value without a parser of their own.
    for Override { row, value, .. } in &mut all {
        if matches!(row.kind, Kind::Flag | Kind::Duration | Kind::Integer | Kind::Choice | Kind::List) {
            *value = (row.get)(&trial);
        }
    }
    Ok(all)
}

fn read_value(row: &Row, written: &str, is_encoded: bool) -> Result<String> {
    let value = written.trim();
    let fault = match value {
        _ if value.starts_with(['"', '\'']) => "begins with a quote",
        _ if text::has_comment(written) => "has a comment (#)",
        _ if value.ends_with(',') && !is_secret(row) => "ends with a comma",
        _ if has_another_pair(value) => "runs into the next pair, without a semicolon",
        _ if is_encoded => {
            return String::from_utf8(decoded(row, value.as_bytes())?).map_err(|_| refusal(row.name, "is not UTF-8"));
        }
        _ => return Ok(value.to_owned()),
    };
    Err(refusal(
        row.name,
        &format!("{fault}; if that belongs to the value, write {}{ENCODED}= and percent-encode it", row.name),
    ))
}

fn try_setting(trial: &mut Config, row: &Row, name: &str, value: &str) -> Result<()> {
    set(trial, name, value.as_bytes()).map_err(|error| match row.kind {
        // These errors never have the value.
        Kind::Secret | Kind::Headers => error,
        _ => refusal(row.name, &format!("must be {}", row.accepts)),
    })
}

/// A prefix or a password would otherwise swallow the pairs that follow it after a comma or a space.
fn has_another_pair(mut value: &str) -> bool {
    while let Some((before, after)) = value.split_once('=') {
        let last_word = before.trim_end().rsplit_once(|letter: char| !is_of_name(letter));
        if last_word.is_some_and(|(_, name)| row_named(name).is_some()) {
            return true;
        }
        value = after;
    }
    false
}

/// What follows a secret may be the rest of it, so only the nearest known name is shown.
fn unknown(error: &Error, name: &str, open_secret: Option<&str>) -> Error {
    let why = error.reason().unwrap_or_default();
    let nearest = advice_for_unknown(name);
    error.with_message(match open_secret {
        Some(secret) => format!(
            "the pair after {secret} names no setting; {nearest}; if its value has a semicolon, write {secret}{ENCODED}= and percent-encode it"
        ),
        None => format!("{why}; write name=value, without quotes, comments or a byte order mark"),
    })
}

fn row_of(name: &str) -> Result<&'static Row> {
    find(header_in(name).map_or(name, |_| "headers"))
}

fn is_secret(row: &Row) -> bool {
    matches!(row.kind, Kind::Secret | Kind::Pem | Kind::Headers)
}

fn refusal(name: &str, why: &str) -> Error {
    Error::invalid_argument(name, why)
}

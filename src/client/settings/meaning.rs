//! Decides what an empty text, or a word such as "false", means for a setting. Files and variables have those wherever
//! something is left out or turned off.

use super::table::{Kind, Row};
use super::value::Value;
use crate::cluster::config::Setting;
use crate::common::error::{Error, Result};
use crate::common::secrets::REDACTED;
use crate::common::text;

/// The settings that turn something on by having a value. Their rows take an empty text for off.
const SWITCHES: [&str; 5] = ["cluster_id", "headers", "proxy", "receipts", "token"];

/// What a replacement for another client gets for an empty CA in its variable. An empty text would also demand a scheme
/// on each endpoint, which a program that cannot be edited may lack.
pub const EMPTY_CA_OVERRIDE: &str = "(empty)";

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Meaning {
    /// The row reads it.
    AsWritten,
    Default,
    Off,
    /// A setting of TLS that is left out. An endpoint without a scheme may then be meant with TLS or without.
    NoTls,
    /// See `EMPTY_CA_OVERRIDE`.
    EmptyCaOverride,
}

pub fn of(row: &Row, value: &Value<'_>) -> Result<Meaning> {
    let Ok(text) = str::from_utf8(value.bytes) else { return Ok(Meaning::AsWritten) };
    let is_word = !row.is_verbatim() && !matches!(row.kind, Kind::Pem | Kind::Headers);
    // A word for false that is not recognized would become a token, or the prefix of receipts.
    if is_word || matches!(row.name, "receipts" | "token") {
        text::refuse_decoration(row.name, text)?;
    }
    Ok(match row.kind {
        Kind::Secret | Kind::Pem if text == REDACTED => return Err(hidden(row.name)),
        _ if row.guards == Some(Setting::Authority) && text == EMPTY_CA_OVERRIDE => Meaning::EmptyCaOverride,
        Kind::Flag | Kind::Path | Kind::Pem if text.is_empty() && row.subject == "TLS" => Meaning::NoTls,
        Kind::Flag | Kind::Duration | Kind::Integer | Kind::Choice if text.is_empty() => Meaning::Default,
        // The digit f is an id.
        _ if row.name == "cluster_id" && text.len() == 1 => Meaning::AsWritten,
        _ if SWITCHES.contains(&row.name) && switch(text) == Some(false) => Meaning::Off,
        _ => Meaning::AsWritten,
    })
}

/// Whether a text says on or off.
pub fn switch(text: &str) -> Option<bool> {
    text::flag(text).or(text.eq_ignore_ascii_case("none").then_some(false))
}

/// What is odd about a value that is taken as it was written, for a warning.
pub fn suspicion(row: &Row, value: &Value<'_>) -> Option<&'static str> {
    let is_name = matches!(row.kind, Kind::Prefix | Kind::Bytes) || row.name == "server_name";
    match str::from_utf8(value.bytes).ok()? {
        text if is_name && text.len() > 1 && switch(text).is_some() => Some("is a word such as true, false or none"),
        text if row.is_verbatim() => text::decoration(text),
        _ => None,
    }
}

fn hidden(name: &str) -> Error {
    let why = "is ***, which a description shows in place of a secret; give the secret itself";
    Error::invalid_argument(name, format_args!("{why}, or write {name}.encoded if it really is three stars"))
}

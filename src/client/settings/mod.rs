//! A client's plain settings, by name and from text.
//!
//! Main types: `Row` (one setting) and `Value` (the text that it was given).
//!
//! Start reading at `table.rs`, which has a row for each setting. The packages' settings and the page of the manual are
//! generated from that file. `value.rs` turns text into what a row needs. `overrides.rs` has the rules of
//! ETCD_CLIENT_SETTINGS, whose text `pairs.rs` splits.

pub mod overrides;
mod pairs;
mod table;
#[cfg(test)]
mod tests;
pub mod value;

use self::table::{Kind, ROWS, Row};
use self::value::Value;
use crate::cluster::config::{Config, Setting};
use crate::common::error::{Error, Result};
use crate::common::text;

/// Enough for any setting, so that a long name costs no time.
const MAX_NAME_LEN: usize = 64;

pub fn names() -> Vec<&'static str> {
    ROWS.iter().map(|row| row.name).collect()
}

/// A value that is refused changes nothing.
pub fn set(config: &mut Config, name: &str, bytes: &[u8]) -> Result<()> {
    let name = text::word(name);
    if let Some(header) = header_in(name) {
        let value = Value { name: "headers", accepts: "", bytes };
        return config.apply(Setting::Headers, |config| config.headers.set(header, value.text()?));
    }
    let row = find(name)?;
    let value = Value { name: row.name, accepts: row.accepts, bytes };
    let change = |config: &mut Config| (row.set)(config, &value);
    match row.guards {
        Some(setting) => {
            config.note_tls_intent(setting);
            config.apply(setting, change)
        }
        None => change(config),
    }
    .map_err(|error| renamed(&error, row.name))?;
    config.given.record(row.name, value.decoration().filter(|_| row.kind.is_verbatim()));
    Ok(())
}

/// One line of `name = value` for each setting that has a value, without secrets.
pub fn describe(config: &Config) -> String {
    // What is wrong with it is for `Client::new` to say.
    let mut completed = config.clone();
    let config = if completed.complete().is_ok() { &completed } else { config };
    let line = |row: &Row| {
        let value = Some((row.get)(config)).filter(|value| !value.is_empty())?;
        let escape =
            |letter: char| if letter.is_control() { letter.escape_default().collect() } else { letter.to_string() };
        let is_secret = matches!(row.kind, Kind::Secret | Kind::Pem);
        Some(format!(
            "{} = {}\n",
            row.name,
            if is_secret { "***".into() } else { value.chars().map(escape).collect::<String>() }
        ))
    };
    ROWS.iter().filter_map(line).collect()
}

/// Puts the name of a setting, flag or variable in place of that of a C function's argument.
pub fn renamed(error: &Error, name: &str) -> Error {
    const ARGUMENTS: [&str; 9] = ["url", "path", "cert_path", "key_path", "username", "name", "pem", "prefix", "root"];
    let is_replaced = |(first, _): &(&str, &str)| ARGUMENTS.contains(first) || names().contains(first);
    let why = error.message().split_once(": ").filter(is_replaced).map_or(error.message(), |(_, why)| why);
    error.with_message(format!("{name}: {why}"))
}

/// The NAME of "headers.NAME".
fn header_in(name: &str) -> Option<&str> {
    name.split_once('.').filter(|(group, _)| group.eq_ignore_ascii_case("headers")).map(|(_, header)| header)
}

fn spelled(name: &str) -> String {
    name.to_ascii_lowercase().replace('-', "_")
}

fn is_of_name(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || matches!(letter, '_' | '-')
}

fn row_named(name: &str) -> Option<&'static Row> {
    let name = spelled(name);
    ROWS.iter().find(|row| row.name == name)
}

fn find(name: &str) -> Result<&'static Row> {
    if let Some(row) = row_named(name) {
        return Ok(row);
    }
    // A line that was split in the wrong place may have a password after the name.
    let shown: String = name.chars().take_while(|letter| is_of_name(*letter)).take(MAX_NAME_LEN).collect();
    let nearest = ROWS.iter().min_by_key(|row| distance(&spelled(&shown), row.name)).map_or("", |row| row.name);
    let rest = if shown.len() < name.len() { "..." } else { "" };
    Err(Error::invalid_argument(
        "name",
        format_args!("there is no setting '{shown}{rest}'; the nearest is '{nearest}'"),
    ))
}

/// The letters to add, remove or replace. A name that contains the other is nearer than any that does not.
fn distance(typed: &str, known: &str) -> (bool, usize) {
    let mut costs: Vec<usize> = (0..=known.len()).collect();
    for letter in typed.bytes() {
        let (mut diagonal, mut left) = (usize::MAX, usize::MAX);
        for (cost, other) in costs.iter_mut().zip([0].into_iter().chain(known.bytes())) {
            let replaced = diagonal.saturating_add(usize::from(letter != other));
            left = replaced.min(*cost + 1).min(left.saturating_add(1));
            diagonal = std::mem::replace(cost, left);
        }
    }
    let edits = costs.last().copied().unwrap_or_default();
    (edits > 2 && !known.contains(typed) && !typed.contains(known), edits)
}

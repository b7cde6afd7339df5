//! A client's plain settings, by name and from text.
//!
//! Main types: `Row` (one setting) and `Value` (the text that it was given).
//!
//! Start reading at `table.rs`, which has a row for each setting. The packages' settings and the page of the manual are
//! generated from that file. `meaning.rs` decides for all rows what an empty text or "false" means, and `value.rs` turns
//! other text into what a row needs. `description.rs` writes the settings back as text. `overrides.rs` has the rules of
//! ETCD_CLIENT_SETTINGS.

mod description;
pub mod meaning;
pub mod overrides;
mod suggestion;
mod table;
#[cfg(test)]
mod tests;
mod value;

use percent_encoding::percent_decode;

pub use self::description::describe;
use self::description::{ENCODED, LOGIN};
use self::meaning::Meaning;
use self::table::{ROWS, Row};
use self::value::Value;
use crate::cluster::config::{Config, Setting};
use crate::common::error::{Error, Result};

/// Enough for any setting, so that a long name costs no time.
const MAX_NAME_LEN: usize = 64;

pub fn names() -> Vec<&'static str> {
    ROWS.iter().map(|row| row.name).collect()
}

/// A value that is refused changes nothing.
pub fn set(config: &mut Config, name: &str, bytes: &[u8]) -> Result<()> {
    if let Some(header) = header_in(name) {
        let value = Value { name: "headers", accepts: "", bytes };
        return config.apply(Setting::Headers, |config| config.headers.set(header, value.text()?));
    }
    if name.strip_suffix(LOGIN).and_then(row_named).is_some() {
        return Err(Error::invalid_argument(name, "stands for a hidden login; write that into the URL instead"));
    }
    if let Some(row) = name.strip_suffix(ENCODED).and_then(row_named) {
        return apply(config, row, &|config| {
            let bytes = decoded(row, bytes)?;
            (row.set)(config, &Value { name: row.name, accepts: row.accepts, bytes: &bytes })
        });
    }
    let row = find(name)?;
    let value = Value { name: row.name, accepts: row.accepts, bytes };
    match meaning::of(row, &value) {
        Ok(Meaning::AsWritten) => {
            apply(config, row, &|config| (row.set)(config, &value))?;
            config.given.record(row.name, meaning::suspicion(row, &value));
            if bytes.is_empty() {
                config.given.forget(row.name);
                config.given.empty.insert(row.name);
            } else {
                config.origins.record_setting(row.name);
            }
        }
        Ok(Meaning::Off) => apply(config, row, &|config| (row.set)(config, &Value { bytes: b"", ..value }))?,
        Ok(Meaning::Default) => {
            apply(config, row, &|config| (row.set)(config, &Value { bytes: row.default.as_bytes(), ..value }))?;
            config.given.forget(row.name);
        }
        Ok(Meaning::NoTls) => leave_out_tls(config, row),
        Ok(Meaning::EmptyCaOverride) => config.tls.empty_ca = Some(row.name.to_owned()),
        Err(error) => apply(config, row, &|_| Err(error.clone()))?,
    }
    Ok(())
}

/// For a value that could not be read. It counts like any other that is refused.
pub fn refuse(config: &mut Config, name: &str, error: Error) -> Result<()> {
    let (group, _) = name.split_once('.').unwrap_or((name, ""));
    apply(config, find(group)?, &|_| Err(error.clone()))
}

/// The value of `NAME.encoded`.
fn decoded(row: &Row, encoded: &[u8]) -> Result<Vec<u8>> {
    if encoded.trim_ascii() != encoded {
        return Err(Error::invalid_argument(row.name, "has a space or a line end around it; write a space as %20"));
    }
    Ok(percent_decode(encoded).collect())
}

fn leave_out_tls(config: &mut Config, row: &Row) {
    config.tls.leave_out(row.name);
    // The variables of these would give the program another identity, or turn its checks off.
    if matches!(row.name, "cert_file" | "key_file" | "insecure_skip_verify") {
        config.given.record(row.name, None);
    } else {
        config.given.forget(row.name);
    }
    if row.guards == Some(Setting::Authority) {
        config.tls.empty_ca = Some(row.name.to_owned());
    }
}

fn apply(config: &mut Config, row: &Row, change: &dyn Fn(&mut Config) -> Result<()>) -> Result<()> {
    match row.guards {
        Some(setting) => {
            config.note_tls_intent(setting);
            config.apply(setting, change)
        }
        None => change(config),
    }
    .map_err(|error| renamed(&error, row.name))?;
    config.given.record(row.name, None);
    Ok(())
}

/// Puts the name of a setting, flag or variable in place of that of a C function's argument.
pub fn renamed(error: &Error, name: &str) -> Error {
    const ARGUMENTS: [&str; 9] = ["url", "path", "cert_path", "key_path", "username", "name", "pem", "prefix", "root"];
    match error.argument() {
        Some(argument) if ARGUMENTS.contains(&argument) || names().contains(&argument) => error.renamed(name),
        _ => error.about(name),
    }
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
    let shown = shown_part(name);
    let advice = advice_for_unknown(name);
    let rest = if shown.len() < name.len() { "..." } else { "" };
    Err(Error::invalid_argument("name", format_args!("there is no setting '{shown}{rest}'; {advice}")))
}

/// The start of an unknown name. A line that was split in the wrong place may have a password after it.
fn shown_part(name: &str) -> String {
    name.chars().take_while(|letter| is_of_name(*letter)).take(MAX_NAME_LEN).collect()
}

fn advice_for_unknown(name: &str) -> String {
    match suggestion::nearest(&spelled(&shown_part(name))) {
        Some(nearest) => format!("the nearest is '{nearest}'"),
        None => "«etcd_config_names» lists them".to_owned(),
    }
}

//! The text that a setting was given, read as what its row needs.

use std::ops::RangeInclusive;
use std::time::Duration;

use crate::common::error::{Error, Result, one_line};
use crate::common::text;

/// As for any string of the C API.
const MAX_TEXT_LEN: usize = 64 << 10;
const MAX_SHOWN_LEN: usize = 40;

pub struct Value<'a> {
    pub name: &'static str,
    /// Completes "must be".
    pub accepts: &'static str,
    pub bytes: &'a [u8],
}

impl Value<'_> {
    /// Exactly as it was given.
    pub fn text(&self) -> Result<&str> {
        let why = match str::from_utf8(self.bytes) {
            Ok(text) if text.len() > MAX_TEXT_LEN => "is longer than 64 KiB",
            Ok(text) if text.contains('\0') => "has a NUL byte",
            Ok(text) => return Ok(text),
            Err(_) => "is not UTF-8",
        };
        Err(Error::invalid_argument(self.name, why))
    }

    /// None if it is empty.
    pub fn optional_text(&self) -> Result<Option<&str>> {
        Ok(Some(self.text()?).filter(|text| !text.is_empty()))
    }

    /// A message could not show why the file is missing, so a line end is refused here.
    pub fn path(&self) -> Result<&str> {
        match self.text()? {
            path if path.ends_with(['\r', '\n']) && !path.contains("-----BEGIN") => {
                Err(Error::invalid_argument(self.name, "ends with a carriage return or a line feed; remove that"))
            }
            path => Ok(path),
        }
    }

    pub fn flag(&self) -> Result<bool> {
        self.read(text::flag)
    }

    /// None for 0, which means no limit.
    pub fn timeout(&self) -> Result<Option<Duration>> {
        self.read(text::duration).map(|timeout| Some(timeout).filter(|timeout| !timeout.is_zero()))
    }

    pub fn duration(&self, range: RangeInclusive<Duration>) -> Result<Duration> {
        self.read(|text| text::duration(text).filter(|duration| range.contains(duration)))
    }

    pub fn choice<T: Copy>(&self, choices: &[(&str, T)]) -> Result<T> {
        self.read(|text| choices.iter().find(|(name, _)| name.eq_ignore_ascii_case(text)).map(|(_, value)| *value))
    }

    /// Its error shows the value, so no secret is read this way.
    pub fn read<T>(&self, parse: impl FnOnce(&str) -> Option<T>) -> Result<T> {
        parse(self.text()?).ok_or_else(|| self.refusal())
    }

    fn refusal(&self) -> Error {
        let shown: String = String::from_utf8_lossy(self.bytes).chars().take(MAX_SHOWN_LEN).collect();
        Error::invalid_argument(self.name, format_args!("is '{}', but must be {}", one_line(&shown), self.accepts))
    }
}

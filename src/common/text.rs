//! Reads the flags, durations and sizes of settings and variables.

use std::time::Duration;

use super::error::{Error, Result};

/// The packages take these two lists from here, for the flags of single calls.
const TRUE_WORDS: [&str; 6] = ["true", "t", "1", "yes", "y", "on"];
const FALSE_WORDS: [&str; 6] = ["false", "f", "0", "no", "n", "off"];

/// What a file has probably left around a value, as the lines of an env file keep their quotes and comments. It
/// completes "the value".
pub fn decoration(text: &str) -> Option<&'static str> {
    const QUOTES: [char; 2] = ['"', '\''];
    match text {
        _ if text.ends_with(['\r', '\n']) => Some("ends with a carriage return or a line feed"),
        _ if text.trim() != text => Some("begins or ends with a space"),
        _ if text.starts_with('\u{feff}') => Some("begins with a byte order mark"),
        _ if text.starts_with(QUOTES) && text.ends_with(QUOTES) => Some("has quotes around it"),
        _ if text.starts_with(QUOTES) => Some("begins with a quote"),
        _ if text.ends_with(',') => Some("ends with a comma"),
        _ if has_comment(text) => Some("has a comment (#)"),
        _ => None,
    }
}

pub fn has_comment(text: &str) -> bool {
    text.contains(" #") || text.contains("\t#")
}

/// For a value that cannot have a decoration. The error does not show the value, which may have a password.
pub fn refuse_decoration(name: &str, text: &str) -> Result<()> {
    match decoration(text) {
        Some(why) => Err(Error::invalid_argument(name, format_args!("{why}; give the value alone"))),
        None => Ok(()),
    }
}

pub fn flag(text: &str) -> Option<bool> {
    let is_in = |words: [&str; 6]| words.iter().any(|known| known.eq_ignore_ascii_case(text));
    is_in(TRUE_WORDS).then_some(true).or(is_in(FALSE_WORDS).then_some(false))
}

/// Parses a duration as Go writes it. A number needs a unit, since C counts milliseconds and Python seconds.
pub fn duration(text: &str) -> Option<Duration> {
    const UNITS: [(&str, f64); 8] =
        [("ns", 1e-6), ("us", 1e-3), ("µs", 1e-3), ("μs", 1e-3), ("ms", 1.0), ("s", 1e3), ("m", 6e4), ("h", 36e5)];
    let text = text.to_ascii_lowercase();
    let (mut rest, mut ms) = (text.strip_prefix('+').unwrap_or(&text), 0.0);
    if rest == "0" {
        return Some(Duration::ZERO);
    }
    loop {
        let (number, after) = split_number(rest);
        let (after, unit) = UNITS.iter().find_map(|(name, unit)| Some((after.strip_prefix(name)?, unit)))?;
        ms += number.parse::<f64>().ok()? * unit;
        rest = after.trim_start();
        if after.is_empty() {
            // Rounded up, so that a short timeout does not become none.
            return Some(Duration::from_millis((ms.ceil() as i64).unsigned_abs()));
        }
    }
}

/// Parses a number of bytes, with or without a unit.
pub fn size(text: &str) -> Option<i64> {
    const UNITS: [(&str, i64); 8] = [
        ("", 1),
        ("b", 1),
        ("kb", 1000),
        ("mb", 1_000_000),
        ("gb", 1_000_000_000),
        ("kib", 1 << 10),
        ("mib", 1 << 20),
        ("gib", 1 << 30),
    ];
    let (number, unit) = split_number(text);
    let (_, bytes) = UNITS.iter().find(|(name, _)| name.eq_ignore_ascii_case(unit))?;
    number.parse::<i64>().ok()?.checked_mul(*bytes)
}

fn split_number(text: &str) -> (&str, &str) {
    let end = text.find(|letter: char| !letter.is_ascii_digit() && letter != '.').unwrap_or(text.len());
    let (number, rest) = text.split_at(end);
    (number, rest.trim_start())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn letter_case_and_a_space_before_a_unit_do_not_matter() {
        assert_eq!([flag("FALSE"), flag("Yes")], [Some(false), Some(true)]);
        assert_eq!(duration("1M 1.5 s"), Some(Duration::from_millis(61_500)));
        assert_eq!(size("64 mib"), Some(64 << 20));
    }

    #[test]
    fn what_could_mean_two_things_has_no_value() {
        assert_eq!(["", "2", "true false"].map(flag), [None; 3]);
        assert_eq!(["", "5", "-1s", "1,5s", "5 min", "1s0", "s"].map(duration), [None; 7]);
        assert_eq!(["", "1M", "1.5", "-1", "9999999999999GiB"].map(size), [None; 5]);
    }

    #[test]
    fn only_zero_means_no_time() {
        assert_eq!(["0", "0s", "1ns"].map(|text| duration(text).map(|time| time.as_millis())), [0, 0, 1].map(Some));
    }
}

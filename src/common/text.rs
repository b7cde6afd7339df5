//! Reads text as people type it, for settings, variables and flags alike.
//!
//! Docker passes on the lines of an env file as they stand, so a value may still have its quotes, a comment or the
//! carriage return of Windows.

use std::time::Duration;

/// The packages take these two lists from here, for the flags of single calls.
const TRUE_WORDS: [&str; 6] = ["true", "t", "1", "yes", "y", "on"];
const FALSE_WORDS: [&str; 6] = ["false", "f", "0", "no", "n", "off"];

/// Removes spaces and line ends around a value, one pair of quotes, and a comment on its last line. An earlier comment
/// stays, so that the value is refused and no line is lost.
pub fn bare(text: &str) -> &str {
    let text = text.trim_start_matches('\u{feff}');
    let bare = match split_comment(text) {
        Some((value, comment)) if !comment.trim_end().contains(['\r', '\n']) => value.trim(),
        _ => text.trim(),
    };
    unquoted(text.trim()).or(unquoted(bare)).unwrap_or(bare).trim()
}

/// Splits a text at its first " #".
pub fn split_comment(text: &str) -> Option<(&str, &str)> {
    let mut splits = text.match_indices('#').filter_map(|(at, _)| text.split_at_checked(at));
    splits.find(|(before, _)| before.ends_with([' ', '\t']))
}

/// Removes only quotes and the line end, because a password may have spaces and number signs anywhere.
pub fn bare_secret(text: &str) -> &str {
    let text = text.trim_start_matches('\u{feff}');
    unquoted(text.trim()).unwrap_or(text.trim_end_matches(['\r', '\n']))
}

/// Like `bare`, for a value that cannot end in a comma.
pub fn word(text: &str) -> &str {
    bare(bare(text).trim_end_matches(','))
}

/// None unless the whole text is one quotation.
pub fn unquoted(text: &str) -> Option<&str> {
    let inside = |quote: char| text.strip_prefix(quote)?.strip_suffix(quote).filter(|inside| !inside.contains(quote));
    inside('"').or(inside('\''))
}

/// The entries of a list with commas or spaces between them, which may be written as in JSON or YAML.
pub fn entries(list: &str) -> impl Iterator<Item = &str> {
    let list = word(list);
    let list = list.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')).unwrap_or(list);
    let entries = list.split(|letter: char| letter == ',' || letter.is_whitespace());
    entries.map(|entry| unquoted(entry).unwrap_or(entry)).filter(|entry| !entry.is_empty())
}

pub fn flag(text: &str) -> Option<bool> {
    let is_in = |words: [&str; 6]| words.iter().any(|known| known.eq_ignore_ascii_case(word(text)));
    is_in(TRUE_WORDS).then_some(true).or(is_in(FALSE_WORDS).then_some(false))
}

/// Parses a duration as Go writes it. A number needs a unit, since C counts milliseconds and Python seconds.
pub fn duration(text: &str) -> Option<Duration> {
    const UNITS: [(&str, f64); 8] =
        [("ns", 1e-6), ("us", 1e-3), ("µs", 1e-3), ("μs", 1e-3), ("ms", 1.0), ("s", 1e3), ("m", 6e4), ("h", 36e5)];
    let text = word(text).to_ascii_lowercase();
    let (mut rest, mut ms) = (text.strip_prefix('+').unwrap_or(&text), 0.0);
    if rest == "0" {
        return Some(Duration::ZERO);
    }
    loop {
        let (number, after) = split_number(rest);
        let (after, unit) = UNITS.iter().find_map(|(name, unit)| Some((after.strip_prefix(name)?, unit)))?;
        ms += number.parse::<f64>().ok()? * unit;
        rest = after.trim_start();
        if rest.is_empty() {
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
    let (number, unit) = split_number(word(text));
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

    const TYPED: [fn(&str) -> String; 7] = [
        str::to_owned,
        str::to_uppercase,
        |text| format!("\u{feff} {text}\t\r\n"),
        |text| format!("\"{text}\","),
        |text| format!("'{text}' # why"),
        |text| format!("\"{text},\"\r"),
        |text| format!("{text} ,"),
    ];

    #[test]
    fn typed_text_has_the_value_of_clean_text() {
        for typed in TYPED {
            assert_eq!([flag(&typed("false")), flag(&typed("yes"))], [Some(false), Some(true)], "{}", typed("?"));
            assert_eq!(duration(&typed("1m 1.5 s")), Some(Duration::from_millis(61_500)), "{}", typed("?"));
            assert_eq!(size(&typed("64 MiB")), Some(64 << 20), "{}", typed("?"));
            assert!(entries(&typed("a:1, b:2")).map(str::to_lowercase).eq(["a:1", "b:2"]), "{}", typed("?"));
        }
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

//! Parses the body of a keys response straight into a `Builder`, in one pass. Only a string with escapes needs allocations.

use std::fmt;

use bytes::Bytes;
use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, de};
use time::OffsetDateTime;
use time::error::Parse;
use time::format_description::well_known::Rfc3339;

use crate::common::error::{Error, Result};
use crate::common::faults::Site;
use crate::common::{faults, memory};
use crate::rt::thread;
use crate::types::response::{Builder, Children, Expiration, Node, Span};
use crate::v2::json::{Nesting, Piece, ReadError, Value};

/// Maximum directory nesting. The client neither reads nor creates deeper trees.
pub(super) const MAX_DEPTH: usize = 4096;

/// Stack size for a tree of `MAX_DEPTH`, with a margin. Only the used part takes memory.
const DEEP_STACK: usize = 64 << 20;

/// Stands for a byte that is not UTF-8, which etcd does not tell. No UTF-8 has this byte, so unlike U+FFFD it cannot pass
/// for the real text, name another key, or be written back over v2.
pub(super) const UNKNOWN_BYTE: u8 = 0xff;

/// The content of a document.
pub(super) struct Parsed {
    pub builder: Builder,
    pub has_action: bool,
    /// Whether a string has an `UNKNOWN_BYTE`.
    pub has_unknown_bytes: bool,
}

/// Why parsing failed.
pub(super) enum ParseError {
    /// The body is invalid.
    Malformed(String),
    /// A local failure, such as a lack of memory.
    Failed(Error),
}

/// Fields may come in any order, and unknown ones are ignored.
pub(super) fn parse(body: &Bytes) -> Result<Parsed, ParseError> {
    // Validates UTF-8 once for the whole body instead of per string.
    let text = std::str::from_utf8(body).map_err(|error| ParseError::Malformed(format!("it is not UTF-8: {error}")))?;
    match parse_text(text, false) {
        // serde_json stops at 128 levels, which fit on any stack. A deeper tree is parsed on a thread with a large
        // stack.
        Err(ParseError::Malformed(why)) if why.starts_with("recursion limit exceeded") => {
            let body = body.clone();
            let deep = move || {
                faults::here(Site::DeepDecode, &body);
                parse_text(std::str::from_utf8(&body).unwrap_or_default(), true)
            };
            thread::run_with_stack("etcd-parse", DEEP_STACK, deep).map_err(ParseError::Failed)?
        }
        parsed => parsed,
    }
}

fn parse_text(text: &str, is_deep: bool) -> Result<Parsed, ParseError> {
    let builder = Builder::for_document(text.len()).map_err(ParseError::Failed)?;
    check_room_for_escapes(text).map_err(ParseError::Failed)?;
    let mut state = ParseState { builder, has_unknown_bytes: false, failed: None };
    let mut json = serde_json::Deserializer::from_str(text);
    if is_deep {
        json.disable_recursion_limit();
    }
    let has_action =
        DocumentSeed(&mut state).deserialize(&mut json).and_then(|has_action| json.end().map(|()| has_action));
    match (has_action, state.failed) {
        (Ok(has_action), _) => {
            Ok(Parsed { builder: state.builder, has_action, has_unknown_bytes: state.has_unknown_bytes })
        }
        (Err(_), Some(failed)) => Err(ParseError::Failed(failed)),
        (Err(error), None) => Err(ParseError::Malformed(error.to_string())),
    }
}

/// Only a key, value or action is unescaped in pieces. serde_json's buffer grows to twice the longest other string.
fn check_room_for_escapes(text: &str) -> Result<()> {
    if text.len() <= memory::LARGE || !text.contains('\\') {
        return Ok(());
    }
    let check = |longest: usize| memory::check_available(longest.saturating_mul(2), "an answer with escapes");
    // Finding that string takes as long as parsing, and is needless if there is room for the whole document.
    check(text.len()).or_else(|_| check(longest_other_string(text)))
}

/// The length of the longest string that is not the value of a node. Keys and actions are short, so they count too.
fn longest_other_string(text: &str) -> usize {
    let (mut nesting, mut start, mut longest) = (Nesting::default(), 0, 0);
    for (at, _) in text.bytes().enumerate().filter(|(_, byte)| nesting.depth_after(*byte).is_some()) {
        if at - start > longest && !text.get(..start).is_some_and(|before| before.ends_with(r#""value":"#)) {
            longest = at - start;
        }
        start = at + 1;
    }
    longest.max(text.len() - start)
}

/// The state that the visitors share.
struct ParseState {
    builder: Builder,
    has_unknown_bytes: bool,
    /// A local failure that stopped the parser. It is kept here because serde errors carry only text.
    failed: Option<Error>,
}

impl ParseState {
    fn or_record<T, E: de::Error>(&mut self, result: Result<T>) -> Result<T, E> {
        result.map_err(|error| {
            self.failed = Some(error);
            E::custom("there is no room for it")
        })
    }

    #[inline]
    fn append(&mut self, piece: Piece<'_>) -> Result<()> {
        match piece {
            Piece::Text(text) => self.builder.append_text(text.as_bytes()),
            Piece::InvalidByte => {
                self.has_unknown_bytes = true;
                self.builder.append_text(&[UNKNOWN_BYTE])
            }
        }
    }

    /// Copies a string straight into the response. Null counts as empty.
    fn add_text<E: de::Error>(&mut self, string: Value<'_>) -> Result<Span, E> {
        let begin = self.builder.begin_text();
        let added = match string.text_in_pieces(|piece| self.append(piece)) {
            Ok(()) => self.builder.end_text(begin),
            Err(ReadError::Failed(error)) => Err(error),
            Err(ReadError::Missing) if string.is_null() => Ok(Span::default()),
            Err(ReadError::Missing) if string.is_string() => return Err(E::custom("half of a surrogate pair")),
            Err(ReadError::Missing) => return Err(E::custom("invalid type, expected a string")),
        };
        self.or_record(added)
    }
}

/// Parses the whole document and returns whether it has an action.
struct DocumentSeed<'a>(&'a mut ParseState);

impl<'de> DeserializeSeed<'de> for DocumentSeed<'_> {
    type Value = bool;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<bool, D::Error> {
        deserializer.deserialize_map(self)
    }
}

impl<'de> Visitor<'de> for DocumentSeed<'_> {
    type Value = bool;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an object with action and node")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<bool, A::Error> {
        let mut has_action = false;
        while let Some(name) = map.next_key::<Field>()? {
            match name {
                Field::Action => {
                    let action = self.0.add_text(map.next_value()?)?;
                    has_action = action != Span::default();
                    self.0.builder.set_action(action);
                }
                Field::Node => {
                    if let Some(node) = map.next_value_seed(NodeSeed(self.0, 0))? {
                        self.0.builder.set_node(node);
                    }
                }
                Field::PrevNode => {
                    if let Some(node) = map.next_value_seed(NodeSeed(self.0, 0))? {
                        self.0.builder.set_prev_node(node);
                    }
                }
                _ => drop(map.next_value::<IgnoredAny>()?),
            }
        }
        Ok(has_action)
    }
}

/// Parses a node at the given directory depth.
struct NodeSeed<'a>(&'a mut ParseState, usize);

impl<'de> DeserializeSeed<'de> for NodeSeed<'_> {
    type Value = Option<Node>;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Self::Value, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for NodeSeed<'_> {
    type Value = Option<Node>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a node")
    }

    fn visit_unit<E: de::Error>(self) -> Result<Self::Value, E> {
        Ok(None)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut node = Node::default();
        let (mut ttl, mut expiration) = (0, None);
        while let Some(name) = map.next_key::<Field>()? {
            match name {
                Field::Key => node.key = self.0.add_text(map.next_value()?)?,
                Field::Value => {
                    node.value = self.0.add_text(map.next_value()?)?;
                    node.has_value = true;
                }
                Field::Dir => node.is_dir = map.next_value::<Option<bool>>()?.unwrap_or(false),
                Field::Nodes => node.children = map.next_value_seed(NodesSeed(self.0, self.1))?,
                Field::CreatedIndex => node.created_index = map.next_value::<Option<u64>>()?.unwrap_or(0),
                Field::ModifiedIndex => node.modified_index = map.next_value::<Option<u64>>()?.unwrap_or(0),
                Field::Ttl => ttl = map.next_value::<Option<i64>>()?.unwrap_or(0),
                Field::Expiration => expiration = map.next_value_seed(ExpirationSeed)?,
                _ => drop(map.next_value::<IgnoredAny>()?),
            }
        }
        if ttl != 0 || expiration.is_some() {
            let lifetime = self.0.builder.add_lifetime(ttl, expiration);
            node.lifetime = self.0.or_record(lifetime)?;
        }
        Ok(Some(node))
    }
}

struct NodesSeed<'a>(&'a mut ParseState, usize);

impl<'de> DeserializeSeed<'de> for NodesSeed<'_> {
    type Value = Children;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Children, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for NodesSeed<'_> {
    type Value = Children;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a list of nodes")
    }

    fn visit_unit<E: de::Error>(self) -> Result<Children, E> {
        Ok(Children::default())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut nodes: A) -> Result<Children, A::Error> {
        if self.1 >= MAX_DEPTH {
            return Err(de::Error::custom(format_args!("more than {MAX_DEPTH} directories in each other")));
        }
        let begin = self.0.builder.begin_children();
        while let Some(node) = nodes.next_element_seed(NodeSeed(self.0, self.1 + 1))? {
            if let Some(node) = node {
                let added = self.0.builder.add_child(node);
                self.0.or_record(added)?;
            }
        }
        let children = self.0.builder.end_children(begin);
        self.0.or_record(children)
    }
}

/// RFC 3339, with `Z` from etcd 2 and 3 and with an offset in old data.
struct ExpirationSeed;

impl<'de> DeserializeSeed<'de> for ExpirationSeed {
    type Value = Option<Expiration>;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Self::Value, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl Visitor<'_> for ExpirationSeed {
    type Value = Option<Expiration>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a time as in RFC 3339")
    }

    fn visit_unit<E: de::Error>(self) -> Result<Self::Value, E> {
        Ok(None)
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Self::Value, E> {
        let parsed = parse_expiration(text).map_err(|error| E::custom(format_args!("expiration '{text}': {error}")))?;
        Ok(Some(parsed))
    }
}

/// The fields of a response. Names are case-sensitive, as in Go's decoder for successful responses.
#[derive(Deserialize)]
#[serde(field_identifier, rename_all = "camelCase")]
enum Field {
    Action,
    Node,
    PrevNode,
    Key,
    Value,
    Dir,
    Nodes,
    CreatedIndex,
    ModifiedIndex,
    Ttl,
    Expiration,
    #[serde(other)]
    Other,
}

fn parse_expiration(text: &str) -> Result<Expiration, Parse> {
    if let Some(parsed) = parse_utc(text.as_bytes()) {
        return Ok(parsed);
    }
    let at = OffsetDateTime::parse(text, &Rfc3339)?;
    let nanoseconds = i32::try_from(at.nanosecond()).unwrap_or(0);
    Ok(Expiration { unix_seconds: at.unix_timestamp(), nanoseconds })
}

/// Parses only Go's format, `2014-09-10T09:38:48.123Z`, with zero to nine decimal places. It takes a tenth of the work
/// of the full RFC 3339 parser, which matters in listings where every child has a TTL.
fn parse_utc(text: &[u8]) -> Option<Expiration> {
    let (date_and_time, rest) = text.split_first_chunk::<19>()?;
    let &[y1, y2, y3, y4, b'-', m1, m2, b'-', d1, d2, b'T', h1, h2, b':', i1, i2, b':', s1, s2] = date_and_time else {
        return None;
    };
    let (year, month, day) = (number(&[y1, y2, y3, y4])?, number(&[m1, m2])?, number(&[d1, d2])?);
    let (hour, minute, second) = (number(&[h1, h2])?, number(&[i1, i2])?, number(&[s1, s2])?);
    // Leap seconds are left to the full parser.
    if day == 0 || day > days_in(year, month)? || hour > 23 || minute > 59 || second > 59 {
        return None;
    }
    let unix_seconds = days_since_1970(year, month, day) * 86_400 + hour * 3600 + minute * 60 + second;
    Some(Expiration { unix_seconds, nanoseconds: nanoseconds(rest)? })
}

fn number(digits: &[u8]) -> Option<i64> {
    digits.iter().try_fold(0, |number, digit| digit.is_ascii_digit().then(|| number * 10 + i64::from(digit - b'0')))
}

/// Parses the optional decimal places and the `Z` after the seconds.
fn nanoseconds(rest: &[u8]) -> Option<i32> {
    let decimals = match rest {
        [b'Z'] => return Some(0),
        [b'.', decimals @ .., b'Z'] if (1..=9).contains(&decimals.len()) => decimals,
        _ => return None,
    };
    let parsed = i32::try_from(number(decimals)?).ok()?;
    Some((decimals.len()..9).fold(parsed, |nanoseconds, _| nanoseconds * 10))
}

fn days_in(year: i64, month: i64) -> Option<i64> {
    match month {
        1 | 3 | 5 | 7 | 8 | 10 | 12 => Some(31),
        4 | 6 | 9 | 11 => Some(30),
        2 if year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) => Some(29),
        2 => Some(28),
        _ => None,
    }
}

/// Years start in March here, so that a leap day is the last day of its year. Valid from the year 0 on.
fn days_since_1970(year: i64, month: i64, day: i64) -> i64 {
    let (year, month) = if month > 2 { (year, month - 3) } else { (year - 1, month + 9) };
    let day_of_year = (153 * month + 2) / 5 + day - 1;
    365 * year + year.div_euclid(4) - year.div_euclid(100) + year.div_euclid(400) + day_of_year - 719_468
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_with_time_crate(text: &str) -> Option<Expiration> {
        let at = OffsetDateTime::parse(text, &Rfc3339).ok()?;
        Some(Expiration { unix_seconds: at.unix_timestamp(), nanoseconds: i32::try_from(at.nanosecond()).ok()? })
    }

    #[test]
    fn every_day_is_what_the_library_says() {
        for year in [0, 1, 4, 99, 100, 400, 1582, 1900, 1969, 1970, 2000, 2023, 2024, 2100, 2262, 9999] {
            for month in 0..=13 {
                for day in 0..=32 {
                    let text = format!("{year:04}-{month:02}-{day:02}T23:59:58Z");
                    assert_eq!(parse_utc(text.as_bytes()), parse_with_time_crate(&text), "{text}");
                }
            }
        }
    }

    #[test]
    fn every_form_is_what_the_library_says() {
        let suffixes = [
            "T00:00:00Z",
            "T09:38:48.1Z",
            "T09:38:48.123456789Z",
            "T09:38:48.000000001Z",
            "T09:38:48.1234567891Z",
            "T09:38:48.Z",
            "T09:38:48",
            "T09:38:48+02:00",
            "T09:38:48.5-07:30",
            "T24:00:00Z",
            "T23:60:00Z",
            "T23:59:60Z",
            "T23:59:61Z",
            "t09:38:48z",
            " 09:38:48Z",
            "T9:38:48Z",
            "T09:38:48.12x4Z",
            "T09:38:48ZZ",
            "",
        ];
        for suffix in suffixes {
            let text = format!("2014-12-31{suffix}");
            assert_eq!(parse_expiration(&text).ok(), parse_with_time_crate(&text), "{text}");
            if let Some(parsed) = parse_utc(text.as_bytes()) {
                assert_eq!(Some(parsed), parse_with_time_crate(&text), "{text}");
            }
        }
    }

    #[test]
    fn only_strings_that_serde_json_may_unescape_need_spare_memory() {
        let long = r#"a\"b"#.repeat(25);
        assert_eq!(longest_other_string(&format!(r#"{{"value":"{long}"}}"#)), r#""value"#.len());
        for other in [r#"{"ttl":"LONG"}"#, r#"{"LONG":1}"#, r#"{"node":"LONG"#] {
            assert_eq!(longest_other_string(&other.replace("LONG", &long)), 1 + long.len(), "{other}");
        }
    }
}

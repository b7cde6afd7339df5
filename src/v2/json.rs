//! JSON. It is written exactly as by Go's `encoding/json`.
//!
//! It is read in place: serde_json checks a document and finds its values, which stay raw text until they are asked
//! for. serde_json unescapes a long string in pieces, because its buffer aborts the process if it cannot grow.

use std::iter;

use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::memory::SmallAllocations;
use crate::common::status::Status;

/// Maximum nesting of objects and lists. etcd uses four levels, and serde_json has no limit within a raw value.
const MAX_DEPTH: usize = 128;

/// So much of a string is unescaped at once. serde_json's buffer can take twice that, and is still a small allocation.
const MAX_PIECE_LEN: usize = memory::LARGE / 4;

/// The length of a surrogate pair.
const MAX_ESCAPE_LEN: usize = 12;

/// Why a value could not be read.
#[derive(Debug)]
pub enum ReadError {
    /// The value is absent or has another type.
    Missing,
    /// Memory ran out, or a list is too long.
    Failed(Error),
}

pub type ReadResult<T> = Result<T, ReadError>;

/// Memory limit of a decoded list: far more members, users and roles than any cluster has.
const MAX_LIST_BYTES: usize = 64 << 20;

/// Decodes each entry of a list with `read`. A missing list counts as empty, as in Go.
pub fn list<'a, T>(list: Option<Value<'a>>, read: impl Fn(Value<'a>) -> ReadResult<T>) -> ReadResult<Vec<T>> {
    let (mut items, mut small) = (Vec::new(), SmallAllocations::default());
    let Some(list) = list.filter(|list| !list.is_null()) else { return Ok(items) };
    for entry in list.entries().ok_or(ReadError::Missing)? {
        if items.len() >= MAX_LIST_BYTES / size_of::<T>() {
            let text = format!("an answer lists more than {} entries, which no cluster has", items.len());
            return Err(ReadError::Failed(Error::new(Status::TooLarge, text)));
        }
        small.add(entry.0.len(), ALLOCATION_LABEL).map_err(ReadError::Failed)?;
        let entry = read(entry)?;
        memory::reserve(&mut items, 1, ALLOCATION_LABEL).map_err(ReadError::Failed)?;
        items.push(entry);
    }
    Ok(items)
}

const ALLOCATION_LABEL: &str = "what an answer says";

/// A part of a string.
#[derive(Debug, Clone, Copy)]
pub enum Piece<'a> {
    Text(&'a str),
    /// The escape `\ufffd`. Go writes it only for a byte that is not UTF-8, and leaves a real U+FFFD unescaped.
    InvalidByte,
}

impl<'a> Piece<'a> {
    /// What the piece means in JSON.
    fn lossy(self) -> &'a str {
        match self {
            Piece::Text(text) => text,
            Piece::InvalidByte => "\u{fffd}",
        }
    }
}

/// The raw text of a value that serde_json has checked.
#[derive(Debug, Clone, Copy)]
pub struct Value<'a>(&'a str);

impl<'a> Deserialize<'a> for Value<'a> {
    fn deserialize<D: Deserializer<'a>>(deserializer: D) -> Result<Value<'a>, D::Error> {
        <&RawValue>::deserialize(deserializer).map(|raw| Value(raw.get()))
    }
}

/// Returns None if the document is not valid JSON. Half of a surrogate pair is noticed only when its string is read.
pub fn parse(document: &[u8]) -> Option<Value<'_>> {
    let mut nesting = Nesting::default();
    if document.iter().filter_map(|byte| nesting.depth_after(*byte)).any(|depth| depth > MAX_DEPTH) {
        return None;
    }
    serde_json::from_slice(document).ok()
}

impl<'a> Value<'a> {
    /// Returns the object's field with this name.
    pub fn get(self, name: &str) -> Option<Value<'a>> {
        self.find(name, str::eq)
    }

    /// Like `get`, but ignores ASCII case.
    pub fn get_ignore_case(self, name: &str) -> Option<Value<'a>> {
        self.find(name, str::eq_ignore_ascii_case)
    }

    /// The last of duplicate fields wins, as in most parsers.
    fn find(self, name: &str, is_same: fn(&str, &str) -> bool) -> Option<Value<'a>> {
        let mut inside = self.inside('{')?;
        let fields = iter::from_fn(|| Some((inside.next()?, inside.next()?)));
        fields.filter(|(field, _)| field.equals_by(name, is_same)).last().map(|(_, value)| value)
    }

    /// The entries of a list.
    pub fn entries(self) -> Option<impl Iterator<Item = Value<'a>>> {
        self.inside('[')
    }

    /// The entries of a list, or the names and values of an object in turn.
    fn inside(self, opening: char) -> Option<impl Iterator<Item = Value<'a>>> {
        let mut rest = self.0.strip_prefix(opening)?;
        Some(iter::from_fn(move || {
            rest = rest.trim_ascii_start().trim_start_matches([',', ':']).trim_ascii_start();
            // The closing bracket is no value, and so ends the iteration.
            let value = Value::deserialize(&mut serde_json::Deserializer::from_str(rest)).ok()?;
            rest = rest.get(value.0.len()..)?;
            Some(value)
        }))
    }

    pub fn is_object(self) -> bool {
        self.0.starts_with('{')
    }

    pub fn is_string(self) -> bool {
        self.0.starts_with('"')
    }

    pub fn is_null(self) -> bool {
        self.0 == "null"
    }

    pub fn as_bool(self) -> Option<bool> {
        self.0.parse().ok()
    }

    /// None for a string, and for a number that is not an integer or does not fit.
    pub fn number<N: std::str::FromStr>(self) -> Option<N> {
        self.0.parse().ok()
    }

    /// The text of a string.
    pub fn text(self) -> ReadResult<String> {
        let escaped = self.escaped_text()?;
        // Unescaping never makes a string longer.
        let mut text = memory::string_with_capacity(escaped.len(), ALLOCATION_LABEL).map_err(ReadError::Failed)?;
        unescape(escaped, |piece| {
            text.push_str(piece.lossy());
            Ok(())
        })?;
        Ok(text)
    }

    /// Passes the text of a string to `append` in pieces, and makes no large allocation.
    pub fn text_in_pieces(self, append: impl FnMut(Piece<'_>) -> Result<()>) -> ReadResult<()> {
        unescape(self.escaped_text()?, append)
    }

    fn escaped_text(self) -> ReadResult<&'a str> {
        self.0.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')).ok_or(ReadError::Missing)
    }

    /// True if the value is a string equal to `text`.
    pub fn is_text(self, text: &str) -> bool {
        self.equals_by(text, str::eq)
    }

    fn equals_by(self, text: &str, is_same: fn(&str, &str) -> bool) -> bool {
        let mut left = Some(text);
        let read = self.text_in_pieces(|piece| {
            let piece = piece.lossy();
            let split = left.and_then(|left| left.split_at_checked(piece.len()));
            left = split.filter(|(prefix, _)| is_same(prefix, piece)).map(|(_, rest)| rest);
            Ok(())
        });
        read.is_ok() && left == Some("")
    }
}

fn unescape(mut rest: &str, mut append: impl FnMut(Piece<'_>) -> Result<()>) -> ReadResult<()> {
    let mut append = |piece: Piece<'_>| append(piece).map_err(ReadError::Failed);
    while let Some((plain, escaped)) = rest.find('\\').and_then(|start| rest.split_at_checked(start)) {
        append(Piece::Text(plain))?;
        let (text, tail) = unescape_piece(escaped).ok_or(ReadError::Missing)?;
        for (index, valid) in text.split(char::REPLACEMENT_CHARACTER).enumerate() {
            if index > 0 {
                append(Piece::InvalidByte)?;
            }
            append(Piece::Text(valid))?;
        }
        rest = tail;
    }
    append(Piece::Text(rest))
}

/// Unescapes the start of `escaped`, and returns the rest too. None for half of a surrogate pair.
fn unescape_piece(escaped: &str) -> Option<(String, &str)> {
    let longest = (0..=MAX_PIECE_LEN.min(escaped.len())).rev().find_map(|length| escaped.get(..length))?;
    // The piece ends before a real U+FFFD, so that each one in the result stems from an escape.
    let limit = longest.find(char::REPLACEMENT_CHARACTER).unwrap_or(longest.len());
    // serde_json refuses a piece that ends within an escape, so a shorter one is tried.
    (1..=limit).rev().take(MAX_ESCAPE_LEN).find_map(|length| {
        let (piece, rest) = escaped.split_at_checked(length)?;
        let text = serde_json::from_str(&format!("\"{piece}\"")).ok()?;
        Some((text, rest))
    })
}

/// Counts the open brackets of JSON that may be incomplete or invalid.
#[derive(Debug, Default)]
pub struct Nesting {
    depth: usize,
    in_string: bool,
    is_escaped: bool,
}

impl Nesting {
    /// Takes the next byte. Returns None within a string.
    pub fn depth_after(&mut self, byte: u8) -> Option<usize> {
        match byte {
            _ if self.is_escaped => self.is_escaped = false,
            b'"' => self.in_string = !self.in_string,
            _ if self.in_string => self.is_escaped = byte == b'\\',
            b'{' | b'[' => self.depth += 1,
            b'}' | b']' => self.depth = self.depth.saturating_sub(1),
            _ => {}
        }
        (!self.in_string).then_some(self.depth)
    }
}

/// Appends `text` as a JSON string. Beyond what JSON requires, Go escapes `<`, `>`, `&`, U+2028 and U+2029.
fn push_string(into: &mut String, text: &str) {
    into.push('"');
    for character in text.chars() {
        match character {
            '"' => into.push_str("\\\""),
            '\\' => into.push_str("\\\\"),
            '\n' => into.push_str("\\n"),
            '\r' => into.push_str("\\r"),
            '\t' => into.push_str("\\t"),
            '<' | '>' | '&' | '\u{2028}' | '\u{2029}' | '\0'..'\u{20}' => {
                into.push_str(&format!("\\u{:04x}", u32::from(character)));
            }
            other => into.push(other),
        }
    }
    into.push('"');
}

pub fn write_string(text: &str) -> Result<String> {
    let mut json = memory::string_with_capacity(max_encoded_len(text), "a request")?;
    push_string(&mut json, text);
    Ok(json)
}

pub fn write_list<'a>(texts: impl IntoIterator<Item = &'a str> + Clone) -> Result<String> {
    let length = texts.clone().into_iter().map(|text| max_encoded_len(text) + 1).sum::<usize>() + 2;
    let mut json = memory::string_with_capacity(length, "a request")?;
    json.push('[');
    for text in texts {
        if json.len() > 1 {
            json.push(',');
        }
        push_string(&mut json, text);
    }
    json.push(']');
    Ok(json)
}

/// An upper bound on the length of `text` as a JSON string.
fn max_encoded_len(text: &str) -> usize {
    let max_len = |byte: u8| match byte {
        // An escape takes up to six bytes. U+2028 and U+2029 have three bytes each, hence two per byte.
        0x80.. => 2,
        b'"' | b'\\' | b'<' | b'>' | b'&' | ..b' ' => 6,
        _ => 1,
    };
    text.bytes().map(max_len).sum::<usize>() + 2
}

#[cfg(test)]
mod tests {
    use super::*;

    const DOCUMENT: &str = r#" { "a" : [ 1 , -2.5e+3 , "x\n\u00e9\ud83d\ude00" , { } , [ ] , null ] , "b\u0062" : true,
                              "Name": {"first": "Ann", "first": "Bob"}, "zero": 0 } "#;

    #[test]
    fn a_list_has_an_end_and_a_missing_one_is_empty() {
        let endless = format!("[{}1]", "1,".repeat(MAX_LIST_BYTES / 256));
        let large = |_| Ok([0_u8; 256]);
        let Err(ReadError::Failed(error)) = list(parse(endless.as_bytes()), large) else { panic!("no end") };
        assert_eq!(error.status(), Status::TooLarge);
        let read = |value: Value<'_>| value.number::<u64>().ok_or(ReadError::Missing);
        assert_eq!(list(parse(b"[1,2]"), read).expect("numbers"), [1, 2]);
        assert!(list(None, read).expect("empty").is_empty() && list(parse(b"null"), read).expect("empty").is_empty());
        assert!(matches!(list(parse(b"{}"), read), Err(ReadError::Missing)));
        assert!(matches!(list(parse(b"[true]"), read), Err(ReadError::Missing)));
    }

    #[test]
    fn a_document_says_what_serde_json_finds_in_it() {
        let document = parse(DOCUMENT.as_bytes()).expect("JSON");
        let list: Vec<_> = document.get("a").and_then(Value::entries).expect("a list").collect();
        assert_eq!((list.len(), list[0].number(), list[1].number::<i64>()), (6, Some(1_u64), None));
        assert_eq!(list[2].text().expect("a text"), "x\né😀");
        assert!(list[2].is_text("x\né😀") && !list[2].is_text("x\né") && !list[2].is_text("") && list[5].is_null());
        assert!(list[3].is_object() && list[4].entries().is_some_and(|mut entries| entries.next().is_none()));
        assert!(matches!(list[0].text(), Err(ReadError::Missing)) && list[0].as_bool().is_none());
        assert_eq!(document.get("bb").and_then(Value::as_bool), Some(true));
        assert_eq!(parse(b"18446744073709551615").and_then(Value::number), Some(u64::MAX));
        assert!(document.get("name").is_none() && list[0].get("a").is_none());
        let last = document.get_ignore_case("nAMe").and_then(|name| name.get("first")).expect("a name");
        assert_eq!(last.text().expect("a text"), "Bob");
    }

    #[test]
    fn any_two_escapes_mean_the_same_wherever_a_piece_ends() {
        let pieces = r#"\" \\ \/ \b \f \n \r \t \u0000 \u00E9 \uffff \ud83d \ude00 \udbff \u+041 \u12 \x u0041 é"#;
        for first in pieces.split(' ') {
            for second in pieces.split(' ') {
                for room in 0..=MAX_ESCAPE_LEN {
                    let string = format!("\"\\n{}{first}{second}\"", "x".repeat(MAX_PIECE_LEN - 2 - room));
                    let text = parse(string.as_bytes()).and_then(|value| value.text().ok());
                    assert!(text == serde_json::from_str(&string).ok(), "{first}{second} with room for {room} bytes");
                }
            }
        }
    }

    /// A document is truncated or has one byte changed. Its raw value is valid if serde_json can decode all of it.
    #[test]
    fn what_is_json_and_what_is_none_serde_json_says_too() {
        let is_same = |document: &[u8]| {
            let other = serde_json::from_slice::<serde_json::Value>(document);
            assert_eq!(parse(document).is_some(), other.is_ok(), "{}", String::from_utf8_lossy(document));
        };
        // Half of a surrogate pair does not make a raw value invalid.
        let document = DOCUMENT.replace(r"\ud83d\ude00", "");
        for offset in 0..document.len() {
            is_same(&document.as_bytes()[..offset]);
            for byte in b" \"\\,:{}[]0e-.tu\x01\xff" {
                let mut changed = document.as_bytes().to_vec();
                changed[offset] = *byte;
                is_same(&changed);
                changed.insert(offset, *byte);
                is_same(&changed);
            }
        }
        for depth in [100, 127, 129, 100_000] {
            is_same(format!("{}{}", "[".repeat(depth), "]".repeat(depth)).as_bytes());
        }
    }

    #[test]
    fn strings_are_escaped_as_go_escapes_them() {
        let text = "a\"b\\c\nd\re\tf\0g\u{1f}h<i>j&k\u{2028}l\u{2029}m\u{7f}é/";
        let json = "\"a\\\"b\\\\c\\nd\\re\\tf\\u0000g\\u001fh\\u003ci\\u003ej\\u0026k\\u2028l\\u2029m\u{7f}é/\"";
        let written = write_string(text).expect("room");
        assert_eq!(written, json);
        assert!(written.len() <= max_encoded_len(text), "the room was enough");
        assert_eq!(serde_json::from_str::<String>(json).expect("JSON"), text);
    }

    #[test]
    fn lists_have_no_blanks() {
        assert_eq!(write_list([]).expect("room"), "[]");
        assert_eq!(write_list(["a", "b&"]).expect("room"), r#"["a","b\u0026"]"#);
    }
}

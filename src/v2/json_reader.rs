//! An in-place JSON reader for all responses except those of keys calls. It allocates only the requested strings,
//! through `memory`, and these never take more bytes than they do in the response.

use std::iter;

use crate::common::error::Error;
use crate::common::memory;
use crate::common::memory::SmallAllocations;
use crate::common::status::Status;

/// Maximum nesting of objects and lists. etcd uses four levels.
const MAX_DEPTH: u32 = 128;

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

/// The raw text of a value in a validated document.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Value<'a>(&'a [u8]);

/// Returns None if the document is not valid JSON.
pub fn parse(document: &[u8]) -> Option<Value<'_>> {
    std::str::from_utf8(document).ok()?;
    let mut cursor = Cursor(document);
    let value = cursor.value()?;
    cursor.skip_whitespace();
    cursor.0.is_empty().then_some(value)
}

impl<'a> Value<'a> {
    /// Returns the object's field with this name.
    pub fn get(self, name: &str) -> Option<Value<'a>> {
        self.find(name, |one, other| one == other)
    }

    /// Like `get`, but ignores ASCII case.
    pub fn get_ignore_case(self, name: &str) -> Option<Value<'a>> {
        self.find(name, <[u8]>::eq_ignore_ascii_case)
    }

    /// The last of duplicate fields wins, as in most parsers.
    fn find(self, name: &str, is_same: fn(&[u8], &[u8]) -> bool) -> Option<Value<'a>> {
        let mut inside = self.inside(b'{')?;
        let members = iter::from_fn(|| {
            let name = inside.entry()?;
            inside.take(b':');
            Some((name, inside.value()?))
        });
        members.filter(|(member, _)| member.equals_by(name, is_same)).last().map(|(_, value)| value)
    }

    /// The entries of a list.
    pub fn entries(self) -> Option<impl Iterator<Item = Value<'a>>> {
        let mut inside = self.inside(b'[')?;
        Some(iter::from_fn(move || inside.entry()))
    }

    fn inside(self, opening: u8) -> Option<Cursor<'a>> {
        let (first, inside) = self.0.split_first()?;
        (*first == opening).then_some(Cursor(inside))
    }

    pub fn is_object(self) -> bool {
        self.0.starts_with(b"{")
    }

    pub fn is_string(self) -> bool {
        self.0.starts_with(b"\"")
    }

    fn is_null(self) -> bool {
        self.0 == b"null"
    }

    pub fn as_bool(self) -> Option<bool> {
        match self.0 {
            b"true" => Some(true),
            b"false" => Some(false),
            _ => None,
        }
    }

    /// None for a string, and for a number that is not an integer or does not fit.
    pub fn number<N: std::str::FromStr>(self) -> Option<N> {
        std::str::from_utf8(self.0).ok()?.parse().ok()
    }

    /// The unescaped text of a string.
    pub fn text(self) -> ReadResult<String> {
        let mut raw = self.inside(b'"').ok_or(ReadError::Missing)?;
        // Unescaping never makes a string longer.
        let mut text = memory::vec_with_capacity(raw.0.len(), ALLOCATION_LABEL).map_err(ReadError::Failed)?;
        raw.string(&mut |piece| text.extend_from_slice(piece)).ok_or(ReadError::Missing)?;
        String::from_utf8(text).map_err(|_| ReadError::Missing)
    }

    /// True if the value is a string equal to `text`.
    pub fn is_text(self, text: &str) -> bool {
        self.equals_by(text, |one, other| one == other)
    }

    fn equals_by(self, text: &str, is_same: fn(&[u8], &[u8]) -> bool) -> bool {
        let Some(mut raw) = self.inside(b'"') else { return false };
        let mut left = Some(text.as_bytes());
        let read = raw.string(&mut |piece| {
            let split = left.and_then(|left| left.split_at_checked(piece.len()));
            left = split.filter(|(prefix, _)| is_same(prefix, piece)).map(|(_, rest)| rest);
        });
        read.is_some() && left.is_some_and(<[u8]>::is_empty)
    }
}

/// The unread part of a document.
struct Cursor<'a>(&'a [u8]);

impl<'a> Cursor<'a> {
    fn skip_whitespace(&mut self) {
        while let [b' ' | b'\t' | b'\n' | b'\r', rest @ ..] = self.0 {
            self.0 = rest;
        }
    }

    fn next(&mut self) -> Option<u8> {
        next(&mut self.0)
    }

    /// Skips whitespace, then consumes `byte` if it is next.
    fn take(&mut self, byte: u8) -> bool {
        self.skip_whitespace();
        let is_there = self.0.first() == Some(&byte);
        if is_there {
            self.next();
        }
        is_there
    }

    /// Consumes the next list entry or field name, and the comma before it.
    fn entry(&mut self) -> Option<Value<'a>> {
        self.take(b',');
        self.value()
    }

    /// Consumes one value, without recursion.
    fn value(&mut self) -> Option<Value<'a>> {
        self.skip_whitespace();
        let start = self.0;
        // `objects` is a stack with one bit per open container, set for an object. The lowest bit is the innermost.
        let (mut depth, mut objects) = (0, 0_u128);
        loop {
            self.skip_whitespace();
            match self.next()? {
                opening @ (b'{' | b'[') => {
                    let is_object = opening == b'{';
                    (depth, objects) = (depth + 1, objects << 1 | u128::from(is_object));
                    if depth > MAX_DEPTH {
                        return None;
                    }
                    if !self.take(if is_object { b'}' } else { b']' }) {
                        self.name(is_object)?;
                        continue;
                    }
                    (depth, objects) = (depth - 1, objects >> 1);
                }
                b'"' => self.string(&mut |_| {})?,
                b't' => self.literal(b"rue")?,
                b'f' => self.literal(b"alse")?,
                b'n' => self.literal(b"ull")?,
                first => self.number(first)?,
            }
            loop {
                if depth == 0 {
                    return start.get(..start.len() - self.0.len()).map(Value);
                }
                self.skip_whitespace();
                let is_object = objects & 1 == 1;
                match self.next()? {
                    b',' => {
                        self.name(is_object)?;
                        break;
                    }
                    b'}' if is_object => {}
                    b']' if !is_object => {}
                    _ => return None,
                }
                (depth, objects) = (depth - 1, objects >> 1);
            }
        }
    }

    /// In an object, consumes the field name and the colon.
    fn name(&mut self, is_object: bool) -> Option<()> {
        if !is_object {
            return Some(());
        }
        self.take(b'"').then_some(())?;
        self.string(&mut |_| {})?;
        self.take(b':').then_some(())
    }

    fn literal(&mut self, rest: &[u8]) -> Option<()> {
        self.0 = self.0.strip_prefix(rest)?;
        Some(())
    }

    fn number(&mut self, first: u8) -> Option<()> {
        let first = if first == b'-' { self.next()? } else { first };
        match first {
            b'0' => {}
            b'1'..=b'9' => drop(self.digits()),
            _ => return None,
        }
        if let [b'.', rest @ ..] = self.0 {
            self.0 = rest;
            self.digits()?;
        }
        if let [b'e' | b'E', rest @ ..] = self.0 {
            self.0 = rest;
            if let [b'+' | b'-', rest @ ..] = self.0 {
                self.0 = rest;
            }
            self.digits()?;
        }
        Some(())
    }

    /// Consumes digits. Returns None if there are none.
    fn digits(&mut self) -> Option<()> {
        let count = self.0.iter().take_while(|byte| byte.is_ascii_digit()).count();
        self.0 = self.0.get(count..)?;
        (count > 0).then_some(())
    }

    /// Consumes a string after its opening quote, and passes the unescaped text to `piece` in parts.
    fn string(&mut self, piece: &mut dyn FnMut(&[u8])) -> Option<()> {
        loop {
            let length = self.0.iter().position(|byte| matches!(byte, b'"' | b'\\' | ..b' '))?;
            let (run, tail) = self.0.split_at_checked(length)?;
            piece(run);
            self.0 = tail;
            match self.next()? {
                b'"' => return Some(()),
                b'\\' => piece(unescape(&mut self.0)?.encode_utf8(&mut [0; 4]).as_bytes()),
                _ => return None,
            }
        }
    }
}

#[inline]
fn next(rest: &mut &[u8]) -> Option<u8> {
    let (first, tail) = rest.split_first()?;
    *rest = tail;
    Some(*first)
}

/// Decodes an escape sequence whose backslash has been consumed.
#[inline]
pub fn unescape(rest: &mut &[u8]) -> Option<char> {
    Some(match next(rest)? {
        b'"' => '"',
        b'\\' => '\\',
        b'/' => '/',
        b'b' => '\u{8}',
        b'f' => '\u{c}',
        b'n' => '\n',
        b'r' => '\r',
        b't' => '\t',
        b'u' => {
            let first = hex(rest)?;
            if !(0xd800..0xdc00).contains(&first) {
                return char::from_u32(first);
            }
            *rest = rest.strip_prefix(b"\\u")?;
            let second = hex(rest)?.checked_sub(0xdc00).filter(|low| *low < 0x400)?;
            char::from_u32(0x10000 + ((first - 0xd800) << 10) + second)?
        }
        _ => return None,
    })
}

fn hex(rest: &mut &[u8]) -> Option<u32> {
    let (digits, tail) = rest.split_first_chunk::<4>()?;
    *rest = tail;
    digits.iter().try_fold(0, |number, digit| Some(number << 4 | char::from(*digit).to_digit(16)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    const DOCUMENT: &str = r#" { "a" : [ 1 , -2.5e+3 , "x\n\u00e9\ud83d\ude00" , { } , [ ] , null ] , "b\u0062" : true,
                              "Name": {"first": "Ann", "first": "Bob"}, "zero": 0 } "#;

    #[test]
    fn a_list_has_an_end_and_a_missing_one_is_empty() {
        let endless = format!("[{}1]", "1,".repeat(MAX_LIST_BYTES / 8));
        let read = |value: Value<'_>| value.number::<u64>().ok_or(ReadError::Missing);
        let Err(ReadError::Failed(error)) = list(parse(endless.as_bytes()), read) else { panic!("no end") };
        assert_eq!(error.status(), Status::TooLarge);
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

    /// Both parsers agree on the validity of a document that is truncated or has one byte changed.
    #[test]
    fn what_is_json_and_what_is_none_serde_json_says_too() {
        let is_same = |document: &[u8]| {
            let other = serde_json::from_slice::<serde_json::Value>(document);
            assert_eq!(parse(document).is_some(), other.is_ok(), "{}", String::from_utf8_lossy(document));
        };
        for offset in 0..DOCUMENT.len() {
            is_same(&DOCUMENT.as_bytes()[..offset]);
            for byte in b" \"\\,:{}[]0e-.tu\x01\xff" {
                let mut changed = DOCUMENT.as_bytes().to_vec();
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
}

//! JSON in the answers to all but keys calls, read where it lies: nothing is allocated but the texts that are wanted, and those by
//! `memory`. Whatever an answer says, it takes no more memory than it has bytes.

use std::iter;

use crate::common::error::Error;
use crate::common::memory;
use crate::common::memory::Small;
use crate::common::status::Status;

/// Objects and lists in each other. etcd has four.
const DEEPEST: u32 = 128;

/// Why a document does not say what is wanted of it.
#[derive(Debug)]
pub enum Unread {
    /// It is not there, or of another kind.
    Missing,
    /// There is no memory for it.
    Failed(Error),
}

pub type Read<T> = Result<T, Unread>;

/// What an answer may list, in bytes of memory: far more members, users and roles than any cluster has.
const LONGEST_LIST: usize = 64 << 20;

/// What `read` makes of each entry of a list. A missing one is taken for an empty one, as Go does it.
pub fn list<'a, T>(list: Option<Value<'a>>, read: impl Fn(Value<'a>) -> Read<T>) -> Read<Vec<T>> {
    let (mut read_so_far, mut small) = (Vec::new(), Small::default());
    let Some(list) = list.filter(|list| !list.is_null()) else { return Ok(read_so_far) };
    for entry in list.entries().ok_or(Unread::Missing)? {
        if read_so_far.len() >= LONGEST_LIST / size_of::<T>() {
            let text = format!("an answer lists more than {} entries, which no cluster has", read_so_far.len());
            return Err(Unread::Failed(Error::new(Status::TooLarge, text)));
        }
        small.add(entry.0.len(), SAID).map_err(Unread::Failed)?;
        let entry = read(entry)?;
        memory::grow(&mut read_so_far, 1, SAID).map_err(Unread::Failed)?;
        read_so_far.push(entry);
    }
    Ok(read_so_far)
}

const SAID: &str = "what an answer says";

/// A value, as it is written. What is behind it in its document is JSON too.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Value<'a>(&'a [u8]);

/// None for what is no JSON.
pub fn parse(document: &[u8]) -> Option<Value<'_>> {
    std::str::from_utf8(document).ok()?;
    let mut rest = Rest(document);
    let value = rest.value()?;
    rest.skip_blanks();
    rest.0.is_empty().then_some(value)
}

impl<'a> Value<'a> {
    /// What an object has by that name.
    pub fn get(self, name: &str) -> Option<Value<'a>> {
        self.find(name, |one, other| one == other)
    }

    /// The same by a name in whatever case.
    pub fn get_in_any_case(self, name: &str) -> Option<Value<'a>> {
        self.find(name, <[u8]>::eq_ignore_ascii_case)
    }

    /// The last one, where there are several, as most readers have it.
    fn find(self, name: &str, is_same: fn(&[u8], &[u8]) -> bool) -> Option<Value<'a>> {
        let mut inside = self.inside(b'{')?;
        let members = iter::from_fn(|| {
            let name = inside.entry()?;
            inside.take(b':');
            Some((name, inside.value()?))
        });
        members.filter(|(member, _)| member.is(name, is_same)).last().map(|(_, value)| value)
    }

    /// The entries of a list.
    pub fn entries(self) -> Option<impl Iterator<Item = Value<'a>>> {
        let mut inside = self.inside(b'[')?;
        Some(iter::from_fn(move || inside.entry()))
    }

    fn inside(self, opening: u8) -> Option<Rest<'a>> {
        let (first, inside) = self.0.split_first()?;
        (*first == opening).then_some(Rest(inside))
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

    pub fn flag(self) -> Option<bool> {
        match self.0 {
            b"true" => Some(true),
            b"false" => Some(false),
            _ => None,
        }
    }

    /// None for a string, and for a number that is not whole or does not fit.
    pub fn number<N: std::str::FromStr>(self) -> Option<N> {
        std::str::from_utf8(self.0).ok()?.parse().ok()
    }

    /// The text of a string.
    pub fn text(self) -> Read<String> {
        let mut written = self.inside(b'"').ok_or(Unread::Missing)?;
        // It is never longer than it is written.
        let mut text = memory::list(written.0.len(), SAID).map_err(Unread::Failed)?;
        written.string(&mut |piece| text.extend_from_slice(piece)).ok_or(Unread::Missing)?;
        String::from_utf8(text).map_err(|_| Unread::Missing)
    }

    /// Whether it is the string with that text.
    pub fn is_text(self, text: &str) -> bool {
        self.is(text, |one, other| one == other)
    }

    fn is(self, text: &str, is_same: fn(&[u8], &[u8]) -> bool) -> bool {
        let Some(mut written) = self.inside(b'"') else { return false };
        let mut left = Some(text.as_bytes());
        let read = written.string(&mut |piece| {
            let split = left.and_then(|left| left.split_at_checked(piece.len()));
            left = split.filter(|(beginning, _)| is_same(beginning, piece)).map(|(_, rest)| rest);
        });
        read.is_some() && left.is_some_and(<[u8]>::is_empty)
    }
}

/// What is left of a document.
struct Rest<'a>(&'a [u8]);

impl<'a> Rest<'a> {
    fn skip_blanks(&mut self) {
        while let [b' ' | b'\t' | b'\n' | b'\r', rest @ ..] = self.0 {
            self.0 = rest;
        }
    }

    fn next(&mut self) -> Option<u8> {
        next(&mut self.0)
    }

    /// Behind blanks.
    fn take(&mut self, byte: u8) -> bool {
        self.skip_blanks();
        let is_there = self.0.first() == Some(&byte);
        if is_there {
            self.next();
        }
        is_there
    }

    /// The next entry of a list, or name of an object, with the comma before it.
    fn entry(&mut self) -> Option<Value<'a>> {
        self.take(b',');
        self.value()
    }

    /// Not recursive, whatever is in the value.
    fn value(&mut self) -> Option<Value<'a>> {
        self.skip_blanks();
        let begin = self.0;
        // Of all that is open, whether it is an object: the innermost by the lowest bit.
        let (mut depth, mut objects) = (0, 0_u128);
        loop {
            self.skip_blanks();
            match self.next()? {
                opening @ (b'{' | b'[') => {
                    let is_object = opening == b'{';
                    (depth, objects) = (depth + 1, objects << 1 | u128::from(is_object));
                    if depth > DEEPEST {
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
                    return begin.get(..begin.len() - self.0.len()).map(Value);
                }
                self.skip_blanks();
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

    /// What stands before a value of an object.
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

    /// None where there is none.
    fn digits(&mut self) -> Option<()> {
        let count = self.0.iter().take_while(|byte| byte.is_ascii_digit()).count();
        self.0 = self.0.get(count..)?;
        (count > 0).then_some(())
    }

    /// Behind the opening quotation mark. Hands the text over piece by piece.
    fn string(&mut self, piece: &mut dyn FnMut(&[u8])) -> Option<()> {
        loop {
            let length = self.0.iter().position(|byte| matches!(byte, b'"' | b'\\' | ..b' '))?;
            let (run, behind) = self.0.split_at_checked(length)?;
            piece(run);
            self.0 = behind;
            match self.next()? {
                b'"' => return Some(()),
                b'\\' => piece(unescaped(&mut self.0)?.encode_utf8(&mut [0; 4]).as_bytes()),
                _ => return None,
            }
        }
    }
}

#[inline]
fn next(rest: &mut &[u8]) -> Option<u8> {
    let (first, behind) = rest.split_first()?;
    *rest = behind;
    Some(*first)
}

/// What an escape stands for, of which the backslash has been taken.
#[inline]
pub fn unescaped(rest: &mut &[u8]) -> Option<char> {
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
    let (digits, behind) = rest.split_first_chunk::<4>()?;
    *rest = behind;
    digits.iter().try_fold(0, |number, digit| Some(number << 4 | char::from(*digit).to_digit(16)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    const DOCUMENT: &str = r#" { "a" : [ 1 , -2.5e+3 , "x\n\u00e9\ud83d\ude00" , { } , [ ] , null ] , "b\u0062" : true,
                              "Name": {"first": "Ann", "first": "Bob"}, "zero": 0 } "#;

    #[test]
    fn a_list_has_an_end_and_a_missing_one_is_empty() {
        let endless = format!("[{}1]", "1,".repeat(LONGEST_LIST / 8));
        let read = |value: Value<'_>| value.number::<u64>().ok_or(Unread::Missing);
        let Err(Unread::Failed(error)) = list(parse(endless.as_bytes()), read) else { panic!("no end") };
        assert_eq!(error.status(), Status::TooLarge);
        assert_eq!(list(parse(b"[1,2]"), read).expect("numbers"), [1, 2]);
        assert!(list(None, read).expect("empty").is_empty() && list(parse(b"null"), read).expect("empty").is_empty());
        assert!(matches!(list(parse(b"{}"), read), Err(Unread::Missing)));
        assert!(matches!(list(parse(b"[true]"), read), Err(Unread::Missing)));
    }

    #[test]
    fn a_document_says_what_serde_json_finds_in_it() {
        let document = parse(DOCUMENT.as_bytes()).expect("JSON");
        let list: Vec<_> = document.get("a").and_then(Value::entries).expect("a list").collect();
        assert_eq!((list.len(), list[0].number(), list[1].number::<i64>()), (6, Some(1_u64), None));
        assert_eq!(list[2].text().expect("a text"), "x\né😀");
        assert!(list[2].is_text("x\né😀") && !list[2].is_text("x\né") && !list[2].is_text("") && list[5].is_null());
        assert!(list[3].is_object() && list[4].entries().is_some_and(|mut entries| entries.next().is_none()));
        assert!(matches!(list[0].text(), Err(Unread::Missing)) && list[0].flag().is_none());
        assert_eq!(document.get("bb").and_then(Value::flag), Some(true));
        assert_eq!(parse(b"18446744073709551615").and_then(Value::number), Some(u64::MAX));
        assert!(document.get("name").is_none() && list[0].get("a").is_none());
        let last = document.get_in_any_case("nAMe").and_then(|name| name.get("first")).expect("a name");
        assert_eq!(last.text().expect("a text"), "Bob");
    }

    /// Cut off, or with one byte changed, it is JSON where serde_json says so.
    #[test]
    fn what_is_json_and_what_is_none_serde_json_says_too() {
        let is_same = |document: &[u8]| {
            let other = serde_json::from_slice::<serde_json::Value>(document);
            assert_eq!(parse(document).is_some(), other.is_ok(), "{}", String::from_utf8_lossy(document));
        };
        for place in 0..DOCUMENT.len() {
            is_same(&DOCUMENT.as_bytes()[..place]);
            for byte in b" \"\\,:{}[]0e-.tu\x01\xff" {
                let mut changed = DOCUMENT.as_bytes().to_vec();
                changed[place] = *byte;
                is_same(&changed);
                changed.insert(place, *byte);
                is_same(&changed);
            }
        }
        for depth in [100, 127, 129, 100_000] {
            is_same(format!("{}{}", "[".repeat(depth), "]".repeat(depth)).as_bytes());
        }
    }
}

//! The fast path for keys responses. It parses exactly what etcd writes, compact JSON with known field names, with a
//! sixth of the instructions that serde_json needs.
//!
//! On anything else (whitespace, null, an unknown name, an unusual number, a syntax error) it gives up, and
//! `general_parser` starts over. Tests check that both parsers agree on everything that this one accepts.

use super::expiration;
use crate::common::error::{Error, Result};
use crate::types::response::{Builder, Children, Expiration, Node, Span};
use crate::v2::json_reader;

/// Maximum directory nesting. Few trees are deeper, and this much recursion needs little stack.
const MAX_DEPTH: usize = 32;

/// A child with all of etcd's fields is longer than this, unless its key is very short.
const MIN_CHILD_BYTES: usize = 60;

/// Fills `builder` and returns whether the document has an action. Returns None for unsupported input; the builder's
/// contents are then meaningless.
pub(super) fn parse(body: &[u8], builder: &mut Builder) -> Result<Option<bool>> {
    let mut parser = Parser { rest: body, builder, failed: None };
    match (parser.document(), parser.failed) {
        (_, Some(failed)) => Err(failed),
        (has_action, None) => Ok(has_action),
    }
}

/// Methods return None for unsupported input and when memory runs out. Only the latter sets `failed`.
struct Parser<'a> {
    rest: &'a [u8],
    builder: &'a mut Builder,
    failed: Option<Error>,
}

impl<'a> Parser<'a> {
    fn document(&mut self) -> Option<bool> {
        let mut has_action = false;
        self.expect(b"{\"")?;
        loop {
            if self.take(b"action\":\"") {
                let action = self.text()?;
                has_action = action != Span::default();
                self.builder.set_action(action);
            } else if self.take(b"node\":{") {
                let node = self.node(0)?;
                self.builder.set_node(node);
            } else if self.take(b"prevNode\":{") {
                let node = self.node(0)?;
                self.builder.set_prev_node(node);
            } else {
                return None;
            }
            if !self.has_next_field()? {
                break;
            }
        }
        self.rest.iter().all(|byte| b" \t\r\n".contains(byte)).then_some(has_action)
    }

    /// Parses a node after its opening brace. `depth` counts the enclosing directories.
    fn node(&mut self, depth: usize) -> Option<Node> {
        let mut node = Node::default();
        let (mut ttl, mut expiration) = (0, None);
        if self.take(b"}") {
            return Some(node);
        }
        self.expect(b"\"")?;
        loop {
            match self.rest.first()? {
                b'k' => {
                    self.expect(b"key\":\"")?;
                    node.key = self.text()?;
                }
                b'v' => {
                    self.expect(b"value\":\"")?;
                    node.value = self.text()?;
                    node.has_value = true;
                }
                b'm' => {
                    self.expect(b"modifiedIndex\":")?;
                    node.modified_index = self.number()?;
                }
                b'c' => {
                    self.expect(b"createdIndex\":")?;
                    node.created_index = self.number()?;
                }
                b'd' => {
                    self.expect(b"dir\":")?;
                    node.is_dir = self.boolean()?;
                }
                b'n' => {
                    self.expect(b"nodes\":[")?;
                    node.children = self.nodes(depth)?;
                }
                b't' => {
                    self.expect(b"ttl\":")?;
                    let is_negative = self.take(b"-");
                    let number = i64::try_from(self.number()?).ok()?;
                    // serde_json reads "-0" as a float.
                    ttl = if is_negative { (number != 0).then_some(-number)? } else { number };
                }
                b'e' => {
                    self.expect(b"expiration\":\"")?;
                    expiration = Some(self.expiration()?);
                }
                _ => return None,
            }
            if !self.has_next_field()? {
                break;
            }
        }
        if ttl != 0 || expiration.is_some() {
            let lifetime = self.builder.add_lifetime(ttl, expiration);
            node.lifetime = self.or_record(lifetime)?;
        }
        Some(node)
    }

    /// Parses a list of children after its opening bracket.
    fn nodes(&mut self, depth: usize) -> Option<Children> {
        if depth >= MAX_DEPTH {
            return None;
        }
        let begin = self.builder.begin_children();
        if !self.take(b"]") {
            let before = self.rest.len();
            let mut is_first = true;
            loop {
                self.expect(b"{")?;
                let node = self.node(depth + 1)?;
                if is_first {
                    self.expect_children(depth, before);
                    is_first = false;
                }
                let added = self.builder.add_child(node);
                self.or_record(added)?;
                match self.next()? {
                    b',' => {}
                    b']' => break,
                    _ => return None,
                }
            }
        }
        let children = self.builder.end_children(begin);
        self.or_record(children)
    }

    /// Estimates the number of children from the size of the first, since they are usually alike.
    fn expect_children(&mut self, depth: usize, before: usize) {
        let first = before - self.rest.len();
        if depth == 0 && first >= MIN_CHILD_BYTES {
            self.builder.reserve_children(before / first + 1);
        }
    }

    /// Parses a string after its opening quote.
    fn text(&mut self) -> Option<Span> {
        let (length, bits) = scan_run(self.rest);
        let (run, tail) = self.rest.split_at_checked(length)?;
        match tail {
            [b'"', rest @ ..] => {
                self.rest = rest;
                if run.is_empty() {
                    return Some(Span::default());
                }
                if bits & HIGH_BITS != 0 && std::str::from_utf8(run).is_err() {
                    return None;
                }
                let text = self.builder.add_text(run);
                self.or_record(text)
            }
            [b'\\', rest @ ..] => {
                self.rest = rest;
                self.escaped_text(run, bits)
            }
            _ => None,
        }
    }

    /// Parses a string after its first backslash. `before` is the text up to that backslash.
    fn escaped_text(&mut self, before: &[u8], mut bits: u64) -> Option<Span> {
        let begin = self.builder.begin_text();
        let appended = self.builder.append_text(before);
        self.or_record(appended)?;
        loop {
            self.append_unescaped()?;
            bits |= self.append_run()?;
            match self.next()? {
                b'"' => break,
                b'\\' => {}
                _ => return None,
            }
        }
        // Escapes decode to valid UTF-8 and cannot make the bytes around them valid.
        if bits & HIGH_BITS != 0 && std::str::from_utf8(self.builder.text_since(begin)).is_err() {
            return None;
        }
        let text = self.builder.end_text(begin);
        self.or_record(text)
    }

    /// Like `scan_run`, and appends the run. Most runs between escapes are short, so copying a whole word and trimming
    /// it is faster than scanning first.
    #[inline]
    fn append_run(&mut self) -> Option<u64> {
        if let Some(bytes) = self.rest.first_chunk::<8>() {
            let word = u64::from_le_bytes(*bytes);
            let stops = stops(word);
            if stops != 0 {
                let length = length_before(stops);
                self.append(bytes)?;
                self.builder.drop_text(8 - length);
                self.rest = self.rest.get(length..)?;
                return Some(bits_before(word, stops));
            }
        }
        let (length, bits) = scan_run(self.rest);
        let (run, rest) = self.rest.split_at_checked(length)?;
        self.rest = rest;
        let appended = self.builder.append_text(run);
        self.or_record(appended)?;
        Some(bits)
    }

    #[inline]
    fn append<const N: usize>(&mut self, bytes: &[u8; N]) -> Option<()> {
        let appended = self.builder.append_text(bytes);
        self.or_record(appended)
    }

    #[inline]
    fn append_unescaped(&mut self) -> Option<()> {
        match json_reader::unescape(&mut self.rest)? {
            ascii @ ..='\u{7f}' => self.append(&[u8::try_from(ascii).ok()?]),
            other => {
                let mut utf8 = [0; 4];
                let appended = self.builder.append_text(other.encode_utf8(&mut utf8).as_bytes());
                self.or_record(appended)
            }
        }
    }

    /// Timestamps contain no escapes.
    fn expiration(&mut self) -> Option<Expiration> {
        let (length, _) = scan_run(self.rest);
        let (text, rest) = self.rest.split_at_checked(length)?;
        self.rest = rest.strip_prefix(b"\"")?;
        expiration::parse(std::str::from_utf8(text).ok()?).ok()
    }

    /// Parses an integer without sign or leading zeros that is well within 64 bits.
    #[inline]
    fn number(&mut self) -> Option<u64> {
        const MAX_DIGITS: usize = 18;
        let (mut rest, mut number, mut digits) = (self.rest, 0, 0);
        while let [digit @ b'0'..=b'9', tail @ ..] = rest {
            if digits == MAX_DIGITS || (digits == 1 && number == 0) {
                return None;
            }
            number = number * 10 + u64::from(digit - b'0');
            digits += 1;
            rest = tail;
        }
        self.rest = rest;
        (digits > 0).then_some(number)
    }

    fn boolean(&mut self) -> Option<bool> {
        if self.take(b"true") {
            return Some(true);
        }
        self.expect(b"false").map(|()| false)
    }

    /// After a field, returns whether another follows. Consumes its opening quote, or the closing brace.
    #[inline]
    fn has_next_field(&mut self) -> Option<bool> {
        match self.rest {
            [b',', b'"', rest @ ..] => {
                self.rest = rest;
                Some(true)
            }
            [b'}', rest @ ..] => {
                self.rest = rest;
                Some(false)
            }
            _ => None,
        }
    }

    #[inline]
    fn next(&mut self) -> Option<u8> {
        let (first, rest) = self.rest.split_first()?;
        self.rest = rest;
        Some(*first)
    }

    #[inline]
    fn take<const N: usize>(&mut self, bytes: &[u8; N]) -> bool {
        match self.rest.split_first_chunk::<N>() {
            Some((first, rest)) if first == bytes => {
                self.rest = rest;
                true
            }
            _ => false,
        }
    }

    #[inline]
    fn expect<const N: usize>(&mut self, bytes: &[u8; N]) -> Option<()> {
        self.take(bytes).then_some(())
    }

    #[inline]
    fn or_record<T>(&mut self, result: Result<T>) -> Option<T> {
        match result {
            Ok(done) => Some(done),
            Err(error) => self.fail(error),
        }
    }

    #[cold]
    fn fail<T>(&mut self, error: Error) -> Option<T> {
        self.failed = Some(error);
        None
    }
}

/// Scans a run: the bytes up to a quote, a backslash, a control character or the end. Returns its length, and a word
/// that has one of `HIGH_BITS` set if the run is not all ASCII.
#[inline]
fn scan_run(bytes: &[u8]) -> (usize, u64) {
    let (mut rest, mut bits) = (bytes, 0);
    loop {
        while let Some((block, tail)) = rest.split_first_chunk::<BLOCK>()
            && is_plain_ascii(block)
        {
            rest = tail;
        }
        // Either the run ends soon, or it has a non-ASCII byte and probably more of them.
        for _ in 0..8 {
            let Some((word, tail)) = rest.split_first_chunk::<8>() else {
                let left = rest.iter().take_while(|byte| !matches!(byte, b'"' | b'\\' | ..b' '));
                let length = bytes.len() - rest.len();
                return left.fold((length, bits), |(length, bits), byte| (length + 1, bits | splat(*byte)));
            };
            let word = u64::from_le_bytes(*word);
            let stops = stops(word);
            if stops != 0 {
                let length = bytes.len() - rest.len() + length_before(stops);
                return (length, bits | bits_before(word, stops));
            }
            bits |= word;
            rest = tail;
        }
    }
}

const BLOCK: usize = 32;

/// True if all bytes of the block are ASCII and none ends a run.
#[inline]
fn is_plain_ascii(block: &[u8; BLOCK]) -> bool {
    let (words, _) = block.as_chunks::<8>();
    words
        .iter()
        .map(|word| u64::from_le_bytes(*word))
        .fold(0, |any, word| any | control_or_quote(word) | backslash(word) | word)
        & HIGH_BITS
        == 0
}

/// Flipping this bit moves the quote next to the control characters, below the space and its neighbours.
const FLIP_BIT: u8 = 2;

/// The first value above the quote after the flip.
const MIN_PLAIN: u8 = (b'"' ^ FLIP_BIT) + 1;

/// The highest bit of each byte.
const HIGH_BITS: u64 = splat(0x80);

const fn splat(byte: u8) -> u64 {
    u64::from_le_bytes([byte; 8])
}

/// The lowest set bit is in the first byte that ends a run. Higher bits are meaningless.
#[inline]
fn stops(word: u64) -> u64 {
    (control_or_quote(word) | backslash(word)) & !word & HIGH_BITS
}

/// Sets the high bit of each byte that is a control character or a quote. The borrow may also set it in later bytes.
#[inline]
fn control_or_quote(word: u64) -> u64 {
    (word ^ splat(FLIP_BIT)).wrapping_sub(splat(MIN_PLAIN))
}

/// Like `control_or_quote`, for a backslash.
#[inline]
fn backslash(word: u64) -> u64 {
    (word ^ splat(b'\\')).wrapping_sub(splat(1))
}

#[inline]
fn length_before(stops: u64) -> usize {
    (stops.trailing_zeros() / 8) as usize
}

#[inline]
fn bits_before(word: u64, stops: u64) -> u64 {
    word & (stops & stops.wrapping_neg()).wrapping_sub(1)
}

#[cfg(test)]
#[path = "fast_parser_tests.rs"]
mod tests;

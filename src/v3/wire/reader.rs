//! Reads the fields of a protobuf message in place.

use crate::common::key_value::Span;

/// The wire types.
const VARINT: u64 = 0;
const FIXED_64: u64 = 1;
const DELIMITED: u64 = 2;
const FIXED_32: u64 = 5;

/// The content of a field.
pub enum Field<'a> {
    Number(i64),
    /// Bytes or a nested message.
    Delimited(Reader<'a>),
    /// A number of fixed width. Only a field that a later etcd adds can have this type.
    Fixed,
}

/// The unread part of a message.
#[derive(Clone, Copy)]
pub struct Reader<'a> {
    /// From the start of the outermost message to the end of this one, so that positions refer to the whole buffer.
    buffer: &'a [u8],
    position: usize,
}

impl<'a> Reader<'a> {
    /// Returns None if the message is too long for a `Span`.
    pub fn new(buffer: &'a [u8]) -> Option<Reader<'a>> {
        u32::try_from(buffer.len()).is_ok().then_some(Reader { buffer, position: 0 })
    }

    pub fn is_empty(&self) -> bool {
        self.position >= self.buffer.len()
    }

    pub fn span(&self) -> Span {
        Span { start: self.position as u32, len: (self.buffer.len() - self.position) as u32 }
    }

    /// Returns None if the unread bytes do not begin with `prefix`.
    pub fn strip_prefix(mut self, prefix: &[u8]) -> Option<Reader<'a>> {
        (prefix.is_empty() || self.take(prefix.len() as u64)?.span().of(self.buffer) == prefix).then_some(self)
    }

    /// Returns the number and content of the next field, or None if it is truncated or invalid.
    #[inline(always)]
    pub fn field(&mut self) -> Option<(u64, Field<'a>)> {
        let tag = self.varint()?;
        let content = match tag & 7 {
            VARINT => Field::Number(self.varint()?.cast_signed()),
            DELIMITED => {
                let length = self.varint()?;
                Field::Delimited(self.take(length)?)
            }
            FIXED_64 => self.take(8).map(|_| Field::Fixed)?,
            FIXED_32 => self.take(4).map(|_| Field::Fixed)?,
            _ => return None,
        };
        (tag >> 3 != 0).then_some((tag >> 3, content))
    }

    /// Steps into the next field, whose content may be cut off, and returns its number. None unless it is delimited.
    pub fn enter(&mut self) -> Option<u64> {
        let (tag, _length) = (self.varint()?, self.varint()?);
        (tag & 7 == DELIMITED).then_some(tag >> 3)
    }

    fn take(&mut self, length: u64) -> Option<Reader<'a>> {
        let end = self.position.checked_add(usize::try_from(length).ok()?)?;
        let taken = Reader { buffer: self.buffer.get(..end)?, position: self.position };
        self.position = end;
        Some(taken)
    }

    #[inline(always)]
    fn varint(&mut self) -> Option<u64> {
        let (number, length) = match *self.buffer.get(self.position)? {
            byte @ ..0x80 => (byte.into(), 1),
            _ => long_varint(self.buffer.get(self.position..)?)?,
        };
        self.position += length;
        Some(number)
    }
}

/// Appends the fields with the wanted numbers to `target`. Returns None if the message is malformed.
pub fn copy_fields(message: &[u8], is_wanted: fn(u64) -> bool, target: &mut Vec<u8>) -> Option<()> {
    let mut reader = Reader::new(message)?;
    let mut start = 0;
    while start < message.len() {
        let (number, _) = reader.field()?;
        let end = reader.span().start as usize;
        if is_wanted(number) {
            target.extend_from_slice(message.get(start..end)?);
        }
        start = end;
    }
    Some(())
}

/// Returns the value of a varint and its length in bytes.
#[inline(never)]
fn long_varint(bytes: &[u8]) -> Option<(u64, usize)> {
    const MAX_LEN: usize = 10;
    let mut number = 0;
    for index in 0..MAX_LEN {
        let byte = *bytes.get(index)?;
        number |= u64::from(byte & 0x7f) << (7 * index);
        if byte < 0x80 {
            // The last byte has room for one bit.
            return (index + 1 < MAX_LEN || byte <= 1).then_some((number, index + 1));
        }
    }
    None
}

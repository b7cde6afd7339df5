//! Writes the protobuf fields of one gRPC message into a buffer that is allocated once.
//!
//! The length of a nested message precedes its fields. So a message with nested ones is written twice: the first pass
//! only measures.

use bytes::Bytes;

use super::reader::{DELIMITED, VARINT};
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::net::grpc::message::PREFIX_LEN;

/// protobuf's own limit.
const MAX_MESSAGE_LEN: usize = i32::MAX as usize;

const WHAT: &str = "a request";

#[derive(Default)]
pub struct Writer {
    /// None while measuring.
    buffer: Option<Vec<u8>>,
    measured: usize,
    /// The lengths of the nested messages: in the order of their starts while measuring, reversed while writing.
    lengths: Vec<usize>,
    /// While measuring, the index in `lengths` and the start of each unfinished message.
    unfinished: Vec<(usize, usize)>,
}

impl Writer {
    /// A writer for a message of at most `max_len` bytes that has no nested ones.
    pub fn flat(max_len: usize) -> Result<Writer> {
        if max_len > MAX_MESSAGE_LEN {
            let why = format!("is larger than the {MAX_MESSAGE_LEN} bytes that gRPC accepts; split it");
            return Err(Error::invalid_argument("request", why));
        }
        let mut buffer = memory::vec_with_capacity(PREFIX_LEN + max_len, WHAT)?;
        buffer.extend_from_slice(&[0; PREFIX_LEN]);
        Ok(Writer { buffer: Some(buffer), ..Writer::default() })
    }

    /// Encodes a message with nested ones. `write` is called twice, and must write the same fields both times.
    pub fn nested(write: &dyn Fn(&mut Writer) -> Result<()>) -> Result<Bytes> {
        let mut measuring = Writer::default();
        write(&mut measuring)?;
        measuring.lengths.reverse();
        let mut writer = Writer { lengths: measuring.lengths, ..Writer::flat(measuring.measured)? };
        write(&mut writer)?;
        Ok(writer.finish())
    }

    /// Returns the message with its gRPC prefix.
    pub fn finish(self) -> Bytes {
        let mut buffer = self.buffer.unwrap_or_default();
        if let Some(([_, length @ ..], message)) = buffer.split_first_chunk_mut::<PREFIX_LEN>() {
            *length = (message.len() as u32).to_be_bytes();
        }
        buffer.into()
    }

    /// Omits 0, which is the default.
    pub fn number(&mut self, field: u64, number: impl Into<i64>) {
        let number = number.into();
        if number != 0 {
            self.explicit_number(field, number);
        }
    }

    /// Also writes 0, as a member of a `oneof` requires.
    pub fn explicit_number(&mut self, field: u64, number: i64) {
        self.varint(field << 3 | VARINT);
        self.varint(number.cast_unsigned());
    }

    /// Writes the concatenation of the pieces, unless it is empty.
    pub fn bytes(&mut self, field: u64, pieces: [&[u8]; 2]) {
        if pieces.iter().any(|piece| !piece.is_empty()) {
            self.explicit_bytes(field, pieces);
        }
    }

    #[inline(never)]
    pub fn explicit_bytes(&mut self, field: u64, [first, second]: [&[u8]; 2]) {
        let length = first.len() + second.len();
        self.varint(field << 3 | DELIMITED);
        self.varint(length as u64);
        match &mut self.buffer {
            Some(buffer) => {
                buffer.extend_from_slice(first);
                buffer.extend_from_slice(second);
            }
            None => self.measured = self.measured.saturating_add(length),
        }
    }

    /// Starts a nested message, which `end` finishes.
    pub fn begin(&mut self, field: u64) -> Result<()> {
        self.varint(field << 3 | DELIMITED);
        if self.buffer.is_some() {
            let length = self.lengths.pop().unwrap_or(0);
            self.varint(length as u64);
        } else {
            memory::reserve(&mut self.lengths, 1, WHAT)?;
            self.unfinished.push((self.lengths.len(), self.measured));
            self.lengths.push(0);
        }
        Ok(())
    }

    pub fn end(&mut self) {
        if let Some((index, start)) = self.unfinished.pop()
            && let Some(slot) = self.lengths.get_mut(index)
        {
            let length = self.measured - start;
            *slot = length;
            self.varint(length as u64);
        }
    }

    #[inline(never)]
    fn varint(&mut self, mut number: u64) {
        let Some(buffer) = &mut self.buffer else {
            self.measured = self.measured.saturating_add((number | 1).ilog2() as usize / 7 + 1);
            return;
        };
        while number >= 0x80 {
            buffer.push(number as u8 | 0x80);
            number >>= 7;
        }
        buffer.push(number as u8);
    }
}

//! Decompresses header blocks (RFC 7541). It must see every block of a connection, in order.

use std::collections::VecDeque;

use super::frame::MAX_HEADER_BYTES;
use super::static_table::{DYNAMIC_TABLE_SIZE, FIRST_DYNAMIC_INDEX, STATIC_TABLE, field_size};
use super::{Violation, huffman};

pub const TOO_LARGE: Violation = Violation("headers larger than 64 KiB");
const CORRUPT: Violation = Violation("headers that cannot be decompressed");

pub struct HeaderDecoder {
    /// Names and values, newest first.
    table: VecDeque<(Vec<u8>, Vec<u8>)>,
    size: usize,
    max_size: usize,
}

impl Default for HeaderDecoder {
    fn default() -> HeaderDecoder {
        HeaderDecoder { table: VecDeque::new(), size: 0, max_size: DYNAMIC_TABLE_SIZE }
    }
}

impl HeaderDecoder {
    /// Calls `on_field` with each name and value.
    pub fn decode(&mut self, mut block: &[u8], mut on_field: impl FnMut(&[u8], &[u8])) -> Result<(), Violation> {
        let mut total = 0;
        while let Some(first) = block.first() {
            let literal;
            let (name, value) = match first {
                0x80.. => integer(&mut block, 7).and_then(|index| self.get(index)).ok_or(CORRUPT)?,
                0x20..0x40 => {
                    let is_allowed = |size: &usize| total == 0 && *size <= DYNAMIC_TABLE_SIZE;
                    self.max_size = integer(&mut block, 5).filter(is_allowed).ok_or(CORRUPT)?;
                    self.evict();
                    continue;
                }
                _ => {
                    literal = self.literal(&mut block, first & 0x40 != 0).ok_or(CORRUPT)?;
                    (&*literal.0, &*literal.1)
                }
            };
            total += field_size(name, value);
            if total > MAX_HEADER_BYTES {
                return Err(TOO_LARGE);
            }
            on_field(name, value);
        }
        Ok(())
    }

    fn get(&self, index: usize) -> Option<(&[u8], &[u8])> {
        match index.checked_sub(FIRST_DYNAMIC_INDEX) {
            Some(index) => self.table.get(index).map(|(name, value)| (&**name, &**value)),
            None => STATIC_TABLE.get(index.checked_sub(1)?).map(|(name, value)| (name.as_bytes(), value.as_bytes())),
        }
    }

    fn literal(&mut self, block: &mut &[u8], is_indexed: bool) -> Option<(Vec<u8>, Vec<u8>)> {
        let name = match integer(block, if is_indexed { 6 } else { 4 })? {
            0 => string(block)?,
            index => self.get(index)?.0.to_vec(),
        };
        let value = string(block)?;
        if is_indexed {
            self.size += field_size(&name, &value);
            self.table.push_front((name.clone(), value.clone()));
            self.evict();
        }
        Some((name, value))
    }

    fn evict(&mut self) {
        while self.size > self.max_size
            && let Some((name, value)) = self.table.pop_back()
        {
            self.size -= field_size(&name, &value);
        }
    }
}

/// Reads an integer that begins in the low `prefix_bits` of the first byte. No valid one here needs more than 28 bits.
fn integer(block: &mut &[u8], prefix_bits: u32) -> Option<usize> {
    let mask = (1 << prefix_bits) - 1;
    let mut number = usize::from(*block.split_off_first()?) & mask;
    if number < mask {
        return Some(number);
    }
    for shift in [0, 7, 14, 21] {
        let byte = *block.split_off_first()?;
        number += usize::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Some(number);
        }
    }
    None
}

fn string(block: &mut &[u8]) -> Option<Vec<u8>> {
    let is_compressed = *block.first()? >= 0x80;
    let length = integer(block, 7)?;
    let bytes = block.split_off(..length)?;
    if is_compressed { huffman::decode(bytes, MAX_HEADER_BYTES) } else { Some(bytes.to_vec()) }
}

#[cfg(test)]
#[path = "header_decoder_tests.rs"]
mod tests;

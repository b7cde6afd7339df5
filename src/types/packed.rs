//! The form in which a result reaches languages where each call of C is expensive: one block that has numbers, and then
//! the bytes whose lengths are among them. `kv/response.rs` and `response_packed.rs` say what the numbers mean.

use crate::common::error::Result;
use crate::common::memory;

const NUMBER_LEN: usize = size_of::<i64>();

pub struct Packed {
    /// Padding that aligns the numbers, the block, and a NUL.
    bytes: Vec<u8>,
    padding: usize,
}

impl Packed {
    pub fn block(&self) -> &[u8] {
        self.bytes.get(self.padding..self.bytes.len() - 1).unwrap_or_default()
    }
}

/// Fills a block whose size is known beforehand. All numbers are added first.
pub struct Packer(Packed);

impl Packer {
    pub fn with_room(number_count: usize, byte_count: usize) -> Result<Packer> {
        // The padding and the NUL together take at most the room of one more number.
        let capacity = (number_count + 1).saturating_mul(NUMBER_LEN).saturating_add(byte_count);
        let mut bytes = memory::vec_with_capacity::<u8>(capacity, "a packed response")?;
        let padding = bytes.as_ptr().addr().wrapping_neg() % NUMBER_LEN;
        bytes.resize(padding, 0);
        Ok(Packer(Packed { bytes, padding }))
    }

    pub fn add_numbers<const COUNT: usize>(&mut self, numbers: [i64; COUNT]) {
        self.add_bytes(numbers.map(i64::to_ne_bytes).as_flattened());
    }

    pub fn add_bytes(&mut self, bytes: &[u8]) {
        self.0.bytes.extend_from_slice(bytes);
    }

    pub fn finish(mut self) -> Packed {
        self.0.bytes.push(0);
        self.0
    }
}

//! Header compression (RFC 7541).
//!
//! A client has few distinct request headers, so each is sent once and is one byte from then on. Nothing is evicted: a
//! header that does not fit into the table is sent in full.
//!
//! The decoder must see every block of a connection, in order. It reads the Huffman code bit by bit, because a server
//! compresses a header only once per connection.

use std::collections::VecDeque;

use super::Violation;
use super::frame::MAX_HEADER_BYTES;

const INDEXED: u8 = 0x80;
const ADD_TO_TABLE: u8 = 0x40;
const EMPTY_THE_TABLE: u8 = 0x20;
const NEVER_INDEXED: u8 = 0x10;

/// Indexes in the static table.
const POST: u8 = 3;
const HTTP: u8 = 6;
const HTTPS: u8 = 7;

pub struct HeaderEncoder {
    /// Oldest first.
    table: Vec<(&'static str, Box<str>)>,
    free: usize,
    /// Whether the next block has to tell the server that the table is no longer used.
    must_announce_size: bool,
    block: Vec<u8>,
}

impl Default for HeaderEncoder {
    fn default() -> HeaderEncoder {
        HeaderEncoder { table: Vec::new(), free: DYNAMIC_TABLE_SIZE, must_announce_size: false, block: Vec::new() }
    }
}

impl HeaderEncoder {
    /// Applies the server's limit. Below the default size, the table is not used at all.
    pub fn limit_table(&mut self, size: u32) {
        if (size as usize) < DYNAMIC_TABLE_SIZE {
            *self = HeaderEncoder { free: 0, must_announce_size: true, ..HeaderEncoder::default() };
        }
    }

    /// Starts the block of a POST request. Every block must be sent, in order.
    pub fn begin_post(&mut self, is_encrypted: bool) {
        self.block.clear();
        if std::mem::take(&mut self.must_announce_size) {
            self.block.push(EMPTY_THE_TABLE);
        }
        self.block.extend_from_slice(&[INDEXED | POST, INDEXED | if is_encrypted { HTTPS } else { HTTP }]);
    }

    pub fn add(&mut self, name: &'static str, value: &str) {
        match self.table.iter().position(|known| *known.1 == *value && known.0 == name) {
            Some(position) => self.integer(INDEXED, FIRST_DYNAMIC_INDEX + self.table.len() - 1 - position),
            None => self.add_new(name, value),
        }
    }

    #[cold]
    fn add_new(&mut self, name: &'static str, value: &str) {
        let Some(free) = self.free.checked_sub(field_size(name.as_bytes(), value.as_bytes())) else {
            return self.literal(0, name, value.as_bytes());
        };
        self.free = free;
        self.table.push((name, value.into()));
        self.literal(ADD_TO_TABLE, name, value.as_bytes());
    }

    /// Adds a header that neither the server nor a proxy may keep in its table.
    pub fn add_secret(&mut self, name: &str, value: &[u8]) {
        self.literal(NEVER_INDEXED, name, value);
    }

    pub fn block(&self) -> &[u8] {
        &self.block
    }

    fn literal(&mut self, representation: u8, name: &str, value: &[u8]) {
        self.block.push(representation);
        for text in [name.as_bytes(), value] {
            self.integer(0, text.len());
            self.block.extend_from_slice(text);
        }
    }

    /// Writes an integer with a prefix of seven bits.
    fn integer(&mut self, high_bit: u8, number: usize) {
        let Some(mut rest) = number.checked_sub(0x7f) else { return self.block.push(high_bit | number as u8) };
        self.block.push(high_bit | 0x7f);
        while rest >= 0x80 {
            self.block.push(0x80 | rest as u8);
            rest >>= 7;
        }
        self.block.push(rest as u8);
    }
}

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
    if is_compressed { decode_huffman(bytes, MAX_HEADER_BYTES) } else { Some(bytes.to_vec()) }
}

pub const FIRST_DYNAMIC_INDEX: usize = 62;

/// The default, which this client never raises.
pub const DYNAMIC_TABLE_SIZE: usize = 4096;

/// What a header counts against the size of a table or of a header list.
pub fn field_size(name: &[u8], value: &[u8]) -> usize {
    name.len() + value.len() + 32
}

/// The first entry has index 1.
pub static STATIC_TABLE: [(&str, &str); FIRST_DYNAMIC_INDEX - 1] = [
    (":authority", ""),
    (":method", "GET"),
    (":method", "POST"),
    (":path", "/"),
    (":path", "/index.html"),
    (":scheme", "http"),
    (":scheme", "https"),
    (":status", "200"),
    (":status", "204"),
    (":status", "206"),
    (":status", "304"),
    (":status", "400"),
    (":status", "404"),
    (":status", "500"),
    ("accept-charset", ""),
    ("accept-encoding", "gzip, deflate"),
    ("accept-language", ""),
    ("accept-ranges", ""),
    ("accept", ""),
    ("access-control-allow-origin", ""),
    ("age", ""),
    ("allow", ""),
    ("authorization", ""),
    ("cache-control", ""),
    ("content-disposition", ""),
    ("content-encoding", ""),
    ("content-language", ""),
    ("content-length", ""),
    ("content-location", ""),
    ("content-range", ""),
    ("content-type", ""),
    ("cookie", ""),
    ("date", ""),
    ("etag", ""),
    ("expect", ""),
    ("expires", ""),
    ("from", ""),
    ("host", ""),
    ("if-match", ""),
    ("if-modified-since", ""),
    ("if-none-match", ""),
    ("if-range", ""),
    ("if-unmodified-since", ""),
    ("last-modified", ""),
    ("link", ""),
    ("location", ""),
    ("max-forwards", ""),
    ("proxy-authenticate", ""),
    ("proxy-authorization", ""),
    ("range", ""),
    ("referer", ""),
    ("refresh", ""),
    ("retry-after", ""),
    ("server", ""),
    ("set-cookie", ""),
    ("strict-transport-security", ""),
    ("transfer-encoding", ""),
    ("user-agent", ""),
    ("vary", ""),
    ("via", ""),
    ("www-authenticate", ""),
];

const MAX_BITS: usize = 30;

/// The length of each byte's code (RFC 7541, appendix B). The code is canonical: codes count up in the order of length,
/// then of byte.
pub const LENGTHS: [u8; 256] = [
    13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28, 28, 28, 28, 28, 28,
    28, 28, 28, 6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5, 6, 6, 6, 6, 6, 6, 6, 7, 8, 15, 6, 12,
    10, 13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6, 15, 5, 6,
    5, 6, 5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6, 7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28, 20, 22, 20, 20, 22, 22,
    22, 23, 22, 23, 23, 23, 23, 23, 24, 23, 24, 24, 22, 23, 24, 23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24, 22, 21, 20,
    22, 22, 23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23, 21, 21, 22, 21, 23, 22, 23, 23, 20, 22, 22, 22, 23, 22, 22, 23,
    26, 26, 20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25, 19, 21, 26, 27, 27, 26, 27, 24, 21, 21, 26, 26, 28,
    27, 27, 27, 20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25, 25, 24, 24, 26, 23, 26, 27, 26, 26, 27, 27, 27, 27, 27, 28,
    27, 27, 27, 27, 27, 26,
];

struct Code {
    /// How many codes have each length.
    counts: [u8; MAX_BITS + 1],
    /// The bytes in the order of their codes.
    bytes: [u8; 256],
}

#[allow(clippy::indexing_slicing, reason = "the compiler evaluates it")]
static CODE: Code = {
    let mut code = Code { counts: [0; MAX_BITS + 1], bytes: [0; 256] };
    let (mut step, mut found) = (0, 0);
    while found < 256 {
        let (length, byte) = (step / 256, step % 256);
        if LENGTHS[byte] as usize == length {
            code.counts[length] += 1;
            code.bytes[found] = byte as u8;
            found += 1;
        }
        step += 1;
    }
    code
};

/// Returns None if the input is invalid, or the text is longer than `max_len`.
pub fn decode_huffman(input: &[u8], max_len: usize) -> Option<Vec<u8>> {
    let mut text = Vec::new();
    // The bits read so far, their number, the first code of that length, and how many codes are shorter.
    let (mut bits, mut length, mut first, mut shorter) = (0, 0, 0, 0);
    for bit in input.iter().flat_map(|byte| (0..8).rev().map(move |shift| usize::from(byte >> shift & 1))) {
        (bits, length) = (bits << 1 | bit, length + 1);
        let count = usize::from(*CODE.counts.get(length)?);
        if bits - first >= count {
            (first, shorter) = ((first + count) << 1, shorter + count);
            continue;
        }
        if text.len() == max_len {
            return None;
        }
        text.push(*CODE.bytes.get(shorter + bits - first)?);
        (bits, length, first, shorter) = (0, 0, 0, 0);
    }
    // The last byte is filled with ones.
    (length < 8 && bits + 1 == 1 << length).then_some(text)
}

#[cfg(test)]
#[path = "hpack_tests.rs"]
mod tests;

//! Compresses request headers (RFC 7541). A client has few distinct ones, so each is sent once and is one byte from
//! then on. Nothing is evicted: a header that does not fit into the table is sent in full.

use super::static_table::{DYNAMIC_TABLE_SIZE, FIRST_DYNAMIC_INDEX, field_size};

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

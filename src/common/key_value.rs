//! A key of etcd v3 with its value and revisions. It is in this folder because an error can carry one.

use std::fmt;

use bytes::Bytes;

/// A position in the buffer of a response. A gRPC message is smaller than 4 GiB.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Span {
    pub start: u32,
    pub len: u32,
}

impl Span {
    pub fn end(self) -> usize {
        self.start as usize + self.len as usize
    }

    pub fn of(self, buffer: &[u8]) -> &[u8] {
        buffer.get(self.start as usize..self.end()).unwrap_or_default()
    }
}

/// A key-value whose key and value stay in the buffer of its response. A NUL follows each of them there.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Entry {
    pub key: Span,
    pub value: Span,
    pub version: i64,
    pub create_revision: i64,
    pub mod_revision: i64,
    pub lease: i64,
}

/// An entry together with its buffer.
#[derive(Clone)]
pub struct KeyValue {
    pub buffer: Bytes,
    pub entry: Entry,
}

/// Omits the buffer, because a value may be a secret.
impl fmt::Debug for KeyValue {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("KeyValue").finish_non_exhaustive()
    }
}

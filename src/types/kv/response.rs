//! The result of a key-value call: the bytes that the server sent, and tables of positions in them.

use bytes::Bytes;

use crate::common::key_value::{Entry, KeyValue};

pub struct KvResponse {
    /// Holds the keys and values of all parts.
    pub buffer: Bytes,
    pub root: Part,
}

/// The result of a get from a mirror.
pub enum LocalResponse {
    /// The common case, which needs no tables.
    Key {
        revision: i64,
        found: Option<KeyValue>,
    },
    Range(KvResponse),
}

/// What a response answers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PartKind {
    Get,
    Put,
    Delete,
    Txn,
    Compact,
}

/// The response to a call, or to one operation of a transaction.
#[derive(Debug)]
pub struct Part {
    pub kind: PartKind,
    pub revision: i64,
    /// The keys in the range of a get, or those that a delete removed.
    pub count: i64,
    pub more: bool,
    /// False only for a transaction whose comparisons did not hold.
    pub succeeded: bool,
    pub entries: Vec<Entry>,
    pub parts: Vec<Part>,
}

impl Part {
    /// The meaning of a message without fields.
    pub fn empty(kind: PartKind) -> Part {
        let succeeded = kind != PartKind::Txn;
        Part { kind, revision: 0, count: 0, more: false, succeeded, entries: Vec::new(), parts: Vec::new() }
    }
}

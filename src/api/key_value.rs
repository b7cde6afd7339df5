//! A key-value of the v3 API. It is not in `kv`, because an error can carry one.

use std::fmt;

use bytes::Bytes;

use crate::common::error::Quoted;
use crate::common::key_value::Entry;

/// A key with its value, revisions and lease. Clones are cheap, and each keeps its whole response in memory.
#[derive(Clone)]
pub struct KeyValue {
    buffer: Bytes,
    entry: Entry,
}

impl KeyValue {
    pub(crate) fn new(buffer: &Bytes, entry: Entry) -> KeyValue {
        KeyValue { buffer: buffer.clone(), entry }
    }

    /// The key, without the client's namespace.
    pub fn key(&self) -> &[u8] {
        self.entry.key.of(&self.buffer)
    }

    /// The value.
    pub fn value(&self) -> &[u8] {
        self.entry.value.of(&self.buffer)
    }

    /// The number of puts since the key was created: 1 for a new key.
    pub fn version(&self) -> i64 {
        self.entry.version
    }

    /// The revision that created the key.
    pub fn create_revision(&self) -> i64 {
        self.entry.create_revision
    }

    /// The revision that last changed the key.
    pub fn mod_revision(&self) -> i64 {
        self.entry.mod_revision
    }

    /// The id of the key's lease, or `None` if the key is permanent.
    pub fn lease(&self) -> Option<i64> {
        Some(self.entry.lease).filter(|lease| *lease != 0)
    }
}

/// Omits the value, which may be a secret.
impl fmt::Debug for KeyValue {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("KeyValue")
            .field("key", &format_args!("{}", Quoted(self.key())))
            .field("version", &self.version())
            .field("create_revision", &self.create_revision())
            .field("mod_revision", &self.mod_revision())
            .field("lease", &self.lease())
            .finish_non_exhaustive()
    }
}

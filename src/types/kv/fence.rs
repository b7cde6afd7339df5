//! The condition that a lock is still held in the store.

use super::operation::{Action, Operand, Operation, Relation};
use super::range::{KeyRange, Namespace};
use crate::common::error::Result;
use crate::common::memory;

#[derive(Debug)]
pub struct Fence {
    /// Includes the lock's namespace, because the client that writes may have another.
    key: Vec<u8>,
    create_revision: i64,
}

impl Fence {
    pub fn new(namespace: &Namespace, key: &[u8], create_revision: i64) -> Result<Fence> {
        let key = memory::collect(namespace.prefix().iter().chain(key).copied(), "a key")?;
        Ok(Fence { key, create_revision })
    }

    pub fn try_clone(&self) -> Result<Fence> {
        Ok(Fence { key: memory::copy_bytes(&self.key, "a key")?, ..*self })
    }

    pub fn comparison(&self) -> Operation<'_> {
        let range = KeyRange { key: self.key.as_slice().into(), end: b"".into() };
        Operation { action: Action::Compare(Relation::Equal, Operand::Fence(self.create_revision)), range, value: b"" }
    }
}

/// The options of a put or delete. The fence is apart, because it belongs to the call and not to the operation.
#[derive(Debug, Default)]
pub struct Fenced<T> {
    pub options: T,
    pub fence: Option<Fence>,
}

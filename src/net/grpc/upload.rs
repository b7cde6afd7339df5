//! Counts how much of a request's message h2 has taken. No server can act on a message without its last byte.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::{Buf, Bytes};

/// A larger request does not fit into a server's first window, so other requests would wait for it.
pub const MAX_SMALL_REQUEST: usize = 64 << 10;

/// The count of one message. Its clones share it, and are equal.
#[derive(Clone, Default)]
pub struct Upload(Arc<AtomicU64>);

impl Upload {
    pub fn message(&self, bytes: Bytes) -> Message {
        Message { rest: bytes, upload: Some(self.clone()) }
    }

    pub fn taken(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

impl PartialEq for Upload {
    fn eq(&self, other: &Upload) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

/// A message as h2 reads it.
pub struct Message {
    rest: Bytes,
    upload: Option<Upload>,
}

/// For the later messages of a stream, which nobody counts.
impl From<Bytes> for Message {
    fn from(bytes: Bytes) -> Message {
        Message { rest: bytes, upload: None }
    }
}

impl Buf for Message {
    fn remaining(&self) -> usize {
        self.rest.len()
    }

    fn chunk(&self) -> &[u8] {
        &self.rest
    }

    fn advance(&mut self, count: usize) {
        self.rest.advance(count);
        if let Some(Upload(taken)) = &self.upload {
            taken.fetch_add(count as u64, Ordering::Relaxed);
        }
    }
}

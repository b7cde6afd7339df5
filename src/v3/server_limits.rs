//! What a client has learned about the transactions that its servers take.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use bytes::Bytes;

use super::refusal_code::RefusalCode;
use crate::cluster::Cluster;
use crate::common::error::Error;
use crate::common::mutex::Mutex;
use crate::rt::clock;
use crate::types::kv::txn::MAX_OPERATIONS;

/// More than the response to a write takes, and than the header of a transaction's.
pub const RESPONSE_PER_WRITE: usize = 64;

/// The most that a key and its value take, with etcd's default `--max-request-bytes`.
pub const RESPONSE_PER_VALUE: usize = 1536 << 10;

/// How long a transaction that has succeeded vouches for the next.
const PROOF_LASTS: Duration = Duration::from_secs(5);

/// What one transaction may hold.
pub struct Room {
    pub operations: usize,
    pub bytes: usize,
    /// The bytes of the responses to its operations.
    pub response: usize,
}

/// etcd tells its limits only by refusing a request. They are never raised again, which costs at most some speed.
pub struct ServerLimits {
    operations: AtomicUsize,
    bytes: AtomicUsize,
    /// When a transaction of writes has last succeeded.
    took_writes_at: Mutex<Option<Instant>>,
}

impl Default for ServerLimits {
    fn default() -> ServerLimits {
        ServerLimits { operations: MAX_OPERATIONS.into(), bytes: usize::MAX.into(), took_writes_at: Mutex::default() }
    }
}

impl ServerLimits {
    pub fn room(&self, cluster: &Cluster, is_write: bool) -> Room {
        let operations = self.operations.load(Ordering::Relaxed);
        if !is_write {
            return Room { operations, bytes: usize::MAX, response: usize::MAX };
        }
        // A response above the client's own limit would leave all these writes in doubt.
        let operations = operations.min(cluster.config.max_body / RESPONSE_PER_WRITE);
        let receipts = usize::from(cluster.receipt_range.is_some());
        let response = cluster.config.max_body.saturating_sub((1 + receipts) * RESPONSE_PER_WRITE);
        Room { operations: operations.saturating_sub(receipts), bytes: self.bytes.load(Ordering::Relaxed), response }
    }

    /// Returns whether the error has shown a limit, so that a smaller transaction may succeed. `nested` is the most
    /// operations that one of the messages has inside it.
    pub fn learn(&self, error: &Error, is_write: bool, messages: &[Bytes], nested: usize) -> bool {
        if RefusalCode::TooManyOps.is_in(error) {
            self.operations.fetch_min((messages.len() + nested) * 2 / 3, Ordering::Relaxed);
        } else if is_write && RefusalCode::RequestTooLarge.is_in(error) {
            self.bytes.fetch_min(messages.iter().map(Bytes::len).sum::<usize>() / 2, Ordering::Relaxed);
        } else {
            return false;
        }
        true
    }

    pub fn took_writes_lately(&self) -> bool {
        self.took_writes_at.lock().is_some_and(|at| clock::since(at) <= PROOF_LASTS)
    }

    pub fn record_writes(&self, were_taken: bool) {
        *self.took_writes_at.lock() = were_taken.then(clock::now);
    }
}

//! The lease of a write with a TTL, from its grant until a transaction attaches it.
//!
//! A write may need up to eight round trips to find its place in the tree. On a long link a short lease ends meanwhile,
//! and a write that began again with another would never get through.

use std::time::Duration;

use super::call::KeysCall;
use super::format::Reason;
use super::lease::Lease;
use crate::common::mutex::Mutex;
use crate::v3::endpoint_attempt::Result;

/// Empty for a write without a TTL.
#[derive(Default)]
pub struct HeldLease(Mutex<Option<Lease>>);

impl HeldLease {
    pub fn get(&self) -> Option<Lease> {
        *self.0.lock()
    }

    pub fn set(&self, lease: Lease) {
        *self.0.lock() = Some(lease);
    }

    /// Call this between two transactions of a write. Returns the call with a new lease, if its own `is_aged`.
    pub async fn replace_if_aged<'a>(&self, call: KeysCall<'a>) -> Result<KeysCall<'a>> {
        let Some(old) = self.get() else { return Ok(call) };
        if !is_aged(&old) {
            return Ok(call);
        }
        // A renewal could arrive late, and prolong a key that has the lease by then.
        let pool = &call.state.lease_pool;
        let new = Box::pin(pool.take(call, old.grant.ttl, Reason::of(old.id))).await?;
        self.set(new);
        pool.give_back(call.attempt, old);
        Ok(KeysCall { lease: new.id, ..call })
    }
}

/// Whether a third of its TTL has passed.
pub fn is_aged(lease: &Lease) -> bool {
    let ttl = Duration::from_secs(u64::try_from(lease.time_left.seconds()).unwrap_or(0));
    lease.time_left.remainder() < ttl - ttl / 3
}

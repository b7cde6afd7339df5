//! A lock that was acquired.

use std::ffi::CStr;
use std::{fmt, mem};

use super::session::ownership_context;
use crate::api::output::FromValue;
use crate::api::owned::Owned;
use crate::api::{Call, Client, Context, Error, Result};
use crate::common::error::{Quoted, Result as RawResult};
use crate::recipes::lock::{self, OwnedLock};
use crate::rt::context::Context as RawContext;
use crate::types::value::Value;

const RELEASE: &CStr = c"lock_release";

/// A lock that was acquired, and may have been lost since. The holder of a lock with a value is the leader of an election.
///
/// Dropping it releases the lock in the background. [`release`](Lock::release) waits for that.
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// use etcd_client::kv::PutOptions;
///
/// let lock = client.lock("locks/report").wait()?;
/// // This write happens only while the lock is held.
/// client.kv().put_with("report", "done", &PutOptions::new().lock(&lock)).wait()?;
/// lock.release().wait()?;
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[must_use = "dropping it releases the lock"]
pub struct Lock {
    /// Releases the lock when it is dropped. It is optional only so that a forked child can leak it.
    held: Option<OwnedLock>,
    pub(super) owned: Owned<lock::Lock>,
}

impl Lock {
    /// Its key, without the client's namespace. Change that only with [`set_value`](Lock::set_value).
    pub fn key(&self) -> &[u8] {
        self.owned.object.key()
    }

    /// The create revision of its key. That rises from writer to writer, so other systems can use it as a fencing token.
    pub fn revision(&self) -> i64 {
        self.owned.object.revision()
    }

    /// Succeeds while the lock is held. If the session runs out, it fails before etcd can give the lock to another. Sends
    /// nothing.
    ///
    /// # Errors
    ///
    /// [`ErrorKind::LeaseLost`](crate::ErrorKind::LeaseLost) after a loss.
    pub fn check(&self) -> Result<()> {
        self.client().call(|_| self.owned.object.ownership().check()).map_err(Error)
    }

    /// A context that ends when the lock is lost, released or dropped.
    pub fn context(&self) -> Context {
        Context(self.raw_context(None))
    }

    /// Like [`context`](Lock::context), but it also ends with `parent`.
    pub fn context_within(&self, parent: &Context) -> Context {
        Context(self.raw_context(Some(&parent.0)))
    }

    /// Publishes another value, if the lock is still held in the store.
    pub fn set_value(&self, value: impl AsRef<[u8]>) -> Call<()> {
        let value = value.as_ref();
        Call::new(self.client(), c"lock_set_value", |_| self.owned.object.clone().set_value(value))
    }

    /// Releases the lock. It is given up whatever the result: if etcd cannot be reached, the client removes its key in the
    /// background. Do not give the call the lock's own context, which it ends.
    pub fn release(self) -> Call<()> {
        Call::deferred(self.client().clone(), RELEASE, move |_| Ok(self.owned.object.clone().release()?.keeping(self)))
    }
}

impl Lock {
    pub(crate) fn new(client: &Client, held: OwnedLock) -> Lock {
        Lock { owned: Owned { client: client.clone(), object: held.0.clone() }, held: Some(held) }
    }

    pub(crate) fn client(&self) -> &Client {
        &self.owned.client
    }

    pub(crate) fn raw_context(&self, parent: Option<&RawContext>) -> RawContext {
        ownership_context(self.client(), self.owned.object.ownership(), parent)
    }

    /// The lock is given up when this returns.
    pub(crate) fn release_now(&self) -> Call<()> {
        Call::new(self.client(), RELEASE, |_| self.owned.object.clone().release())
    }
}

impl FromValue for Lock {
    type Raw = OwnedLock;

    fn from_value(value: Value, client: &Client) -> RawResult<Lock> {
        Ok(Lock::new(client, value.into_object()?))
    }
}

impl Drop for Lock {
    fn drop(&mut self) {
        let held = self.held.take();
        if self.client().is_inherited() {
            mem::forget(held);
        }
    }
}

impl fmt::Debug for Lock {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("Lock")
            .field("key", &format_args!("{}", Quoted(self.key())))
            .field("revision", &self.revision())
            .finish_non_exhaustive()
    }
}

//! Sessions: leases that renew themselves.

use std::ffi::CStr;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use crate::api::output::FromValue;
use crate::api::owned::Owned;
use crate::api::values::to_ms;
use crate::api::{Call, Client, Context, Error, Result};
use crate::common::error::Result as RawResult;
use crate::recipes::session::{self, Source};
use crate::rt::context::Context as RawContext;
use crate::rt::ownership::Ownership;
use crate::types::value::Value;

const CLOSE: &CStr = c"session_close";

impl Client {
    /// Grants a lease, and renews it after each third of `ttl`. That is rounded up to seconds; zero means 60 seconds.
    pub fn session(&self, ttl: Duration) -> Call<Session> {
        self.session_ms(to_ms(ttl))
    }

    /// Makes a session of a lease that exists, such as one from before a restart. The former session must be detached, or
    /// its process gone. If the call is dropped while it runs, the lease may be revoked.
    pub fn resume_session(&self, lease: i64) -> Call<Session> {
        Call::new(self, c"session_resume", |core| Ok(session::Session::open_call(core.clone(), Source::Resume(lease))))
    }

    pub(crate) fn session_ms(&self, ttl_ms: i64) -> Call<Session> {
        Call::new(self, c"session_new", |core| Ok(session::Session::open_call(core.clone(), Source::Grant { ttl_ms })))
    }
}

/// A lease that the client renews while the process lives.
///
/// After it and its locks are dropped, the renewal stops. Its keys then stay until the lease expires or the client is
/// closed. [`close`](Session::close) removes them at once.
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// use std::time::Duration;
/// use etcd_client::kv::PutOptions;
///
/// let session = client.session(Duration::from_secs(10)).wait()?;
/// client.kv().put_with("workers/1", "idle", &PutOptions::new().lease(session.lease())).wait()?;
/// session.close().wait()?;
/// assert!(client.kv().get("workers/1").wait()?.kvs.is_empty());
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[must_use = "dropping it stops the renewal"]
pub struct Session {
    pub(super) owned: Owned<session::Session>,
}

impl Session {
    /// The id of its lease.
    pub fn lease(&self) -> i64 {
        self.owned.object.lease()
    }

    /// Succeeds while the session is held. It counts as lost before etcd can let the lease expire. Sends nothing.
    ///
    /// # Errors
    ///
    /// [`ErrorKind::LeaseLost`](crate::ErrorKind::LeaseLost) after a loss, which is final.
    pub fn check(&self) -> Result<()> {
        // Cloned, because a loss that this finds starts callbacks, in which C may free the session.
        let owned = self.owned.clone();
        owned.client.call_even_if_poisoned(|_| owned.object.ownership().check()).map_err(Error)
    }

    /// The time until the session counts as lost if no further renewal succeeds. It is zero once that has happened.
    pub fn time_left(&self) -> Duration {
        if self.client().is_inherited() { Duration::ZERO } else { self.owned.object.clone().ownership().left() }
    }

    /// A context that ends when the session is lost, closed, detached or dropped.
    pub fn context(&self) -> Context {
        Context(self.raw_context(None))
    }

    /// Like [`context`](Session::context), but it also ends with `parent`.
    pub fn context_within(&self, parent: &Context) -> Context {
        Context(self.raw_context(Some(&parent.0)))
    }

    /// Ends the session and revokes its lease, which deletes its keys and frees its locks. If the request fails, the
    /// client revokes the lease in the background. Do not give the call the session's own context, which it ends.
    pub fn close(self) -> Call<()> {
        Call::deferred(self.client().clone(), CLOSE, move |_| Ok(self.owned.object.clone().close_call()?.keeping(self)))
    }

    /// Stops the renewal, and leaves the lease with its keys and locks for [`Client::resume_session`], even when the
    /// client is closed. Sends nothing.
    ///
    /// # Errors
    ///
    /// The session had been lost, or the client is closed.
    pub fn detach(self) -> Result<()> {
        self.detach_in_place().map_err(Error)
    }
}

impl Session {
    pub(crate) fn new(client: &Client, object: Arc<session::Session>) -> Session {
        object.keep_lease_on_drop();
        Session { owned: Owned { client: client.clone(), object } }
    }

    pub(crate) fn client(&self) -> &Client {
        &self.owned.client
    }

    pub(crate) fn raw_context(&self, parent: Option<&RawContext>) -> RawContext {
        ownership_context(self.client(), self.owned.object.handle_ownership(), parent)
    }

    /// The session has ended when this returns.
    pub(crate) fn close_now(&self) -> Call<()> {
        Call::new(self.client(), CLOSE, |_| self.owned.object.clone().close_call())
    }

    pub(crate) fn detach_in_place(&self) -> RawResult<()> {
        let owned = self.owned.clone();
        owned.client.call_even_if_poisoned(|_| owned.object.detach())
    }
}

impl FromValue for Session {
    type Raw = Arc<session::Session>;

    fn from_value(value: Value, client: &Client) -> RawResult<Session> {
        Ok(Session::new(client, value.into_object()?))
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        if !self.client().is_inherited() {
            self.owned.object.end_calls();
        }
    }
}

impl fmt::Debug for Session {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Session").field("lease", &self.lease()).finish_non_exhaustive()
    }
}

/// The context of a session or a lock.
pub(super) fn ownership_context(client: &Client, ownership: &Ownership, parent: Option<&RawContext>) -> RawContext {
    if client.is_inherited() { RawContext::inherited(client.process()) } else { ownership.context(parent) }
}

/// A context whose session is lost from the start.
pub(crate) fn lost_context() -> RawContext {
    Ownership::until(Duration::ZERO).context(None)
}

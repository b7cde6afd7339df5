//! The client, guarded against forks and panics.

use std::sync::Arc;
use std::time::Duration;
use std::{fmt, mem};

use super::config::Config;
use super::values::to_ms;
use crate::cluster::config::timeout_from_ms;
use crate::common::error::{Error, Outcome, Result};
use crate::common::status::Status;
use crate::ffi::{panics, process};
use crate::{client, cluster};

/// A client for one etcd cluster. Clones are cheap, and share its connections.
///
/// It needs no runtime of the program. Dropping it never blocks, and calls in flight keep it alive. In a forked child,
/// its calls fail with [`ErrorKind::Forked`](super::ErrorKind::Forked), and dropping it does nothing.
///
/// ```
/// use std::time::Duration;
/// use etcd_client::{Client, Config};
///
/// let config = Config::new().endpoints(["http://127.0.0.1:2379"]);
/// # let Some(config) = etcd_client::testing::example_config(config) else { return Ok(()) };
/// let client = Client::new(config)?;
/// client.kv().put("greeting", "hello").wait()?;
/// client.close(Duration::from_secs(5))?;
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[derive(Clone)]
pub struct Client(Arc<Shared>);

struct Shared {
    core: Arc<client::Client>,
    /// The process that created the client. A forked child must not use the parent's locks and sockets.
    process: u32,
}

impl Drop for Shared {
    fn drop(&mut self) {
        if self.process != process::id() {
            mem::forget(self.core.clone());
        }
    }
}

impl Client {
    /// Creates a client. Sends no request and starts no thread.
    ///
    /// # Errors
    ///
    /// The configuration has refused a value, its settings contradict each other, or a file for TLS is unusable.
    pub fn new(config: Config) -> super::Result<Client> {
        config.into_raw().and_then(Client::from_raw).map_err(super::Error)
    }

    /// Shuts down the client and all its clones. Running and later calls fail with
    /// [`ErrorKind::Closed`](super::ErrorKind::Closed), and the leases of its sessions, locks and registrations are
    /// revoked. Blocks until that is done, for at most `timeout`; zero means no limit.
    ///
    /// # Errors
    ///
    /// [`ErrorKind::DeadlineExceeded`](super::ErrorKind::DeadlineExceeded) if work was still in progress after
    /// `timeout`. The client is closed anyway.
    pub fn close(&self, timeout: Duration) -> super::Result<()> {
        self.close_within_ms(to_ms(timeout)).map_err(super::Error)
    }

    pub(crate) fn close_within_ms(&self, timeout_ms: i64) -> Result<()> {
        self.call_even_if_poisoned(|core| core.close(timeout_from_ms("timeout_ms", timeout_ms)?))
    }

    pub(crate) fn from_raw(config: cluster::config::Config) -> Result<Client> {
        let core = Arc::new(panics::catch(|| client::Client::new(config))??);
        Ok(Client(Arc::new(Shared { core, process: process::id() })))
    }

    /// The client without its guards. What takes a lock of it belongs inside `call`.
    pub(crate) fn core(&self) -> &Arc<client::Client> {
        &self.0.core
    }

    pub(crate) fn process(&self) -> u32 {
        self.0.process
    }

    pub(crate) fn is_inherited(&self) -> bool {
        self.process() != process::id()
    }

    /// Runs `body`, unless the client was inherited through fork or poisoned by a panic.
    pub(crate) fn call<T>(&self, body: impl FnOnce(&Arc<client::Client>) -> Result<T>) -> Result<T> {
        self.call_even_if_poisoned(|core| {
            core.poison().check()?;
            body(core)
        })
    }

    /// Like `call`, for closing and stopping, which must also work after a panic.
    pub(crate) fn call_even_if_poisoned<T>(&self, body: impl FnOnce(&Arc<client::Client>) -> Result<T>) -> Result<T> {
        if self.is_inherited() {
            return Err(Error::new(Status::Forked, "the client was made before fork(); make a new one in the child"));
        }
        self.poison_on_panic(|| body(self.core()))
    }

    /// Runs `body`, and poisons the client if it panics or returns a panic error.
    pub(crate) fn poison_on_panic<T>(&self, body: impl FnOnce() -> Result<T>) -> Result<T> {
        panics::catch(body).and_then(|result| result).map_err(|error| self.on_error(error))
    }

    #[inline(never)]
    fn on_error(&self, error: Error) -> Error {
        if error.status() == Status::Panic {
            self.core().poison().set(&error);
        }
        self.redact(error)
    }

    /// Removes secrets from an error before the application sees it.
    pub(crate) fn redact(&self, error: Error) -> Error {
        self.core().redact(error)
    }
}

impl fmt::Debug for Client {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Client").finish_non_exhaustive()
    }
}

/// What is known about a call when its result is handed to the application.
#[derive(Clone, Copy)]
pub(crate) struct Finished<'a> {
    pub(crate) owner: &'a Client,
    pub(crate) is_write: bool,
}

impl Finished<'_> {
    /// For a result that cannot be handed over. The call has succeeded, so a write has been applied.
    pub(crate) fn after_success(self, error: Error) -> Error {
        if self.is_write { error.with_outcome(Outcome::Applied) } else { error }
    }

    /// Catches a panic, after which the outcome of a write is unknown.
    pub(crate) fn catch<T>(self, body: impl FnOnce() -> Result<T>) -> Result<T> {
        panics::catch(body).and_then(|result| result).map_err(|error| match error.status() {
            Status::Panic if self.is_write => error.with_outcome(Outcome::MaybeApplied),
            _ => error,
        })
    }
}

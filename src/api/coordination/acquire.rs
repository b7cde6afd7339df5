//! Asks for a lock, and looks at its holder.

use std::fmt;
use std::time::Duration;

use super::{Lock, Session};
use crate::api::kv::GetResponse;
use crate::api::values::to_ms;
use crate::api::{Call, Client};
use crate::client::call::Call as RawCall;
use crate::common::error::Result;
use crate::recipes::lock::{self, Access, Acquisition, Mode, OwnedLock, Owner};

impl Client {
    /// Waits until this client holds the lock `name`, with a session of its own. By default the call has no time limit.
    /// Those who ask get the lock in their order. Its keys are those of etcdctl and of Go's concurrency package.
    pub fn lock(&self, name: impl AsRef<[u8]>) -> Call<Lock> {
        self.lock_with(name, &LockOptions::new())
    }

    /// Like [`lock`](Client::lock), for a reader, for a leader that publishes a value, or without waiting.
    pub fn lock_with(&self, name: impl AsRef<[u8]>, options: &LockOptions) -> Call<Lock> {
        self.acquire(&options.request(name.as_ref()), to_ms(options.ttl))
    }

    /// Reads who holds the lock `name`. The response has the holder's key-value, or none. Its count includes the waiters.
    pub fn lock_holder(&self, name: impl AsRef<[u8]>) -> Call<GetResponse> {
        let name = name.as_ref();
        Call::new(self, c"lock_holder", |_| lock::get_holder(name))
    }

    /// Like [`lock_holder`](Client::lock_holder), but waits until the holder or its value has changed, by default without
    /// a time limit. `known_revision` is the mod revision of the last key-value, or 0 if there was none.
    pub fn observe_lock(&self, name: impl AsRef<[u8]>, known_revision: i64) -> Call<GetResponse> {
        let name = name.as_ref();
        Call::new(self, c"lock_observe", |_| lock::observe_holder(name, known_revision))
    }

    pub(crate) fn acquire(&self, request: &Request<'_>, ttl_ms: i64) -> Call<Lock> {
        let name = if request.no_wait { c"client_try_lock" } else { c"client_lock" };
        Call::new(self, name, |core| request.prepare(Owner::Private { client: core.clone(), ttl_ms }))
    }

    /// Only the layers with the API of another client need it.
    pub(crate) fn acquire_for_lease(&self, name: &[u8], lease: i64, value: Option<&[u8]>) -> Call<GetResponse> {
        Call::new(self, c"lock_acquire", |core| lock::acquire_for_lease(core.clone(), name, lease, value))
    }
}

impl Session {
    /// Like [`Client::lock`], with this session. Tasks that share a session exclude each other too.
    pub fn lock(&self, name: impl AsRef<[u8]>) -> Call<Lock> {
        self.lock_with(name, &LockOptions::new())
    }

    /// Like [`Client::lock_with`], with this session.
    pub fn lock_with(&self, name: impl AsRef<[u8]>, options: &LockOptions) -> Call<Lock> {
        self.acquire(&options.request(name.as_ref()))
    }

    pub(crate) fn acquire(&self, request: &Request<'_>) -> Call<Lock> {
        let name = if request.no_wait { c"lock_try" } else { c"lock_acquire" };
        Call::new(self.client(), name, |_| request.prepare(Owner::Shared(self.owned.object.clone())))
    }
}

/// How to ask for a lock.
#[derive(Clone, Default)]
#[must_use]
pub struct LockOptions {
    value: Vec<u8>,
    shared: bool,
    no_wait: bool,
    ttl: Duration,
}

impl LockOptions {
    /// The defaults.
    pub fn new() -> Self {
        Self::default()
    }

    /// The value that the holder publishes, such as the address of a leader.
    pub fn value(self, value: impl AsRef<[u8]>) -> Self {
        Self { value: value.as_ref().to_vec(), ..self }
    }

    /// Asks as a reader. Readers hold a lock together, and wait only for the writers that asked before them.
    pub fn shared(self, on: bool) -> Self {
        Self { shared: on, ..self }
    }

    /// Fails with [`ErrorKind::Locked`](crate::ErrorKind::Locked) instead of waiting.
    pub fn no_wait(self, on: bool) -> Self {
        Self { no_wait: on, ..self }
    }

    /// How long the lock may outlast the process. Default: 60 seconds. The lock of a [`Session`] has that session's TTL.
    pub fn ttl(self, ttl: Duration) -> Self {
        Self { ttl, ..self }
    }

    fn request<'a>(&'a self, name: &'a [u8]) -> Request<'a> {
        Request { name, value: &self.value, shared: self.shared, no_wait: self.no_wait }
    }
}

/// Omits the value, which may be a secret.
impl fmt::Debug for LockOptions {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("LockOptions")
            .field("shared", &self.shared)
            .field("no_wait", &self.no_wait)
            .field("ttl", &self.ttl)
            .finish_non_exhaustive()
    }
}

/// What a call asks for.
pub(crate) struct Request<'a> {
    pub(crate) name: &'a [u8],
    pub(crate) value: &'a [u8],
    pub(crate) shared: bool,
    pub(crate) no_wait: bool,
}

impl Request<'_> {
    fn prepare(&self, owner: Owner) -> Result<RawCall<OwnedLock>> {
        let access = if self.shared { Access::Shared } else { Access::Exclusive };
        let mode = if self.no_wait { Mode::Try } else { Mode::Wait };
        Acquisition::prepare(owner, access, mode, self.name, self.value)
    }
}

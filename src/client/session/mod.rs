//! Sessions: leases that renew themselves while the process lives.
//!
//! Main types: `Session` (a lease that is renewed until the last reference is dropped) and `Closing` (a session whose
//! lease is yet to be revoked).
//!
//! Start reading at `mod.rs`. `grant.rs` gets the lease, and `cleanup.rs` removes in the background what the application
//! has given up. `rt/hold.rs` decides when a session is lost, and `v3/lease/keeper.rs` renews it. Locks and registrations
//! share `request.rs`, which limits their requests, and `reconnects.rs`, which tells them when to read again.

pub(super) mod cleanup;
mod grant;
mod handle_life;
mod reconnects;
pub(super) mod request;

use std::collections::HashSet;
use std::hash::{BuildHasher, RandomState};
use std::mem;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

pub use self::cleanup::Step;
pub use self::handle_life::HandleLife;
pub use self::reconnects::Reconnects;
use super::Client;
use super::call::Call;
use super::dispatcher::Dispatcher;
use crate::common::error::Result;
use crate::common::mutex::Mutex;
use crate::rt::context::Context;
use crate::rt::hold::{End, Hold};
use crate::types::lease::{LeaseCall, Term};
use crate::types::value::{Kind, Output, Value};
use crate::v3::lease::{Keeper, Lease, is_not_found};

/// Where the lease of a session comes from.
#[derive(Clone, Copy)]
pub enum Source {
    /// A TTL of 0 selects the default.
    Grant {
        ttl_ms: i64,
    },
    Resume(i64),
}

pub struct Session {
    client: Arc<Client>,
    lease: Arc<Lease>,
    handle_hold: Hold,
    handle_life: HandleLife,
    is_resumed: bool,
    revokes_on_drop: AtomicBool,
    former_keys: Arc<FormerKeys>,
}

impl Session {
    /// It counts as a read, because a failure leaves no lease behind.
    pub fn open_call(client: Arc<Client>, source: Source) -> Call<Arc<Session>> {
        Call::read(move |dispatcher| Session::open(client, dispatcher, source)).native()
    }

    pub async fn open(client: Arc<Client>, dispatcher: Dispatcher, source: Source) -> Result<Arc<Session>> {
        let (dispatcher, owner) = (dispatcher.with_shared_deadline(), &client);
        let ask = |dispatcher: Dispatcher| async move {
            match source {
                Source::Grant { ttl_ms } => grant::grant(owner, &dispatcher, ttl_ms).await,
                Source::Resume(id) => grant::resume(&dispatcher, id).await,
            }
        };
        let granted = match dispatcher.caller.context.as_ref().and_then(Context::deadline) {
            Some(_) => ask(dispatcher).await?,
            None => request::with_timeout(&dispatcher, ask).await?,
        };
        let session = Session::start(client, granted.term, matches!(source, Source::Resume(_)))?;
        if granted.has_late_copy {
            grant::revoke_late_copy(&session.client, session.lease.clone());
        }
        Ok(session)
    }

    fn start(client: Arc<Client>, term: Term, is_resumed: bool) -> Result<Arc<Session>> {
        let (lease, leases) = (Lease::new(term), &client.state.v3.leases);
        if is_resumed {
            leases.forget_ended(lease.id);
        }
        let start_keeper = || client.spawn(|pool| Keeper::new(client.background_dispatcher(pool).into_v3()).run());
        if let Err(error) = leases.add(&lease, &start_keeper) {
            if !is_resumed {
                cleanup::revoke(&client, &lease);
            }
            return Err(error);
        }
        lease.hold.count_loss_in(client.cluster.metrics.clone());
        Ok(Arc::new(Session {
            client,
            handle_hold: lease.hold.child(),
            handle_life: HandleLife::default(),
            lease,
            is_resumed,
            revokes_on_drop: AtomicBool::new(true),
            former_keys: Arc::default(),
        }))
    }

    pub fn client(&self) -> &Arc<Client> {
        &self.client
    }

    pub fn lease(&self) -> i64 {
        self.lease.id
    }

    pub fn is_resumed(&self) -> bool {
        self.is_resumed
    }

    pub fn former_keys(&self) -> &Arc<FormerKeys> {
        &self.former_keys
    }

    /// The hold on the lease.
    pub fn hold(&self) -> &Hold {
        &self.lease.hold
    }

    /// Like `hold`, but also ends when the application frees the session. Its locks outlast that.
    pub fn handle_hold(&self) -> &Hold {
        &self.handle_hold
    }

    /// Ends the calls that wait on the session, because the application frees it.
    pub fn end_calls(&self) {
        self.handle_hold.end(End::Released);
        self.handle_life.end();
    }

    /// Lets the lease expire after the last drop, which would otherwise revoke it.
    pub fn keep_lease_on_drop(&self) {
        self.revokes_on_drop.store(false, Ordering::Relaxed);
    }

    /// Repeats `step` in the background until it succeeds or the lease has ended in etcd.
    pub fn clean_up(&self, step: Step) {
        cleanup::start(&self.client, &self.lease, step);
    }

    pub fn detach(&self) -> Result<()> {
        self.client.ensure_open()?;
        self.hold().end(End::Detached).map_or(Ok(()), |end| Err(end.error()))
    }

    /// Ends the session at once, so that its holders know before etcd does.
    pub fn close(self: &Arc<Session>) -> Result<Closing> {
        let Some(end) = self.hold().end(End::Released) else { return Ok(Closing(self.clone())) };
        // etcd may still have a lease that counts as lost here.
        if end == End::Lost {
            cleanup::revoke(&self.client, &self.lease);
        }
        Err(end.error())
    }

    /// Ends the session and makes sure that its lease is gone, even if it counts as lost.
    pub async fn discard(&self, dispatcher: &Dispatcher) -> Result<()> {
        self.hold().end(End::Released);
        cleanup::discard(dispatcher, &self.lease).await
    }

    /// Like `close`. The call waits for the revocation.
    pub fn close_call(self: Arc<Session>) -> Result<Call<()>> {
        self.client.ensure_open()?;
        let closing = self.close()?;
        Ok(self.handle_life.clone().limit(|dispatcher| closing.revoke(dispatcher)))
    }
}

impl Output for Arc<Session> {
    const KIND: Kind = Kind::Session;
}

impl From<Arc<Session>> for Value {
    fn from(session: Arc<Session>) -> Value {
        Value::Object(Box::new(session))
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        if self.hold().end(End::Released) != Some(End::Detached) && *self.revokes_on_drop.get_mut() {
            cleanup::revoke(&self.client, &self.lease);
        }
    }
}

/// A session that has ended. Unless `revoke` succeeds, its lease is revoked in the background.
pub struct Closing(Arc<Session>);

impl Closing {
    pub async fn revoke(self, dispatcher: Dispatcher) -> Result<()> {
        let result = match dispatcher.lease(LeaseCall::Revoke(self.0.lease())).await {
            Ok(_) => Ok(()),
            Err(error) if is_not_found(&error) => Err(End::Lost.error()),
            Err(error) => return Err(error),
        };
        self.0.lease.set_gone();
        result
    }
}

impl Drop for Closing {
    fn drop(&mut self) {
        cleanup::revoke(&self.0.client, &self.0.lease);
    }
}

/// At least so many of the latest names are remembered, and at most twice as many.
const MAX_KEYS: usize = 50_000;

/// The keys of a session's former entries. Their form does not tell them from the application's own keys on the lease.
#[derive(Default)]
pub struct FormerKeys {
    /// The newer ones first.
    hashes: Mutex<[HashSet<u64>; 2]>,
    hasher: RandomState,
}

impl FormerKeys {
    /// Returns whether this is the first key.
    pub fn add(&self, key: &[u8]) -> bool {
        let [newer, older] = &mut *self.hashes.lock();
        let is_first = newer.is_empty();
        if newer.len() == MAX_KEYS {
            *older = mem::take(newer);
        }
        newer.insert(self.hasher.hash_one(key));
        is_first
    }

    pub fn contains(&self, key: &[u8]) -> bool {
        self.hashes.lock().iter().any(|hashes| hashes.contains(&self.hasher.hash_one(key)))
    }
}

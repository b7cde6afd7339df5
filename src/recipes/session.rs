//! Sessions: leases that renew themselves while the process lives. A session that cannot be opened leaves no lease
//! behind.
//!
//! `rt/ownership.rs` decides when a session is lost, and `v3/lease/keeper.rs` renews it. `client/cleanup.rs` revokes
//! its lease in the background.

use std::collections::HashSet;
use std::hash::{BuildHasher, RandomState};
use std::mem;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use super::request;
use crate::client::call::Call;
use crate::client::cleanup::Step;
use crate::client::{Client, cleanup};
use crate::cluster::call::unless_interrupted;
use crate::common::error::{Error, Outcome, Result};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::context::{Context, within};
use crate::rt::ownership::{End, Loss, Ownership};
use crate::types::lease::{LeaseCall, Term, session_ttl_seconds};
use crate::types::value::{Kind, Output, Value};
use crate::v3::Api;
use crate::v3::kv::new_lease_id;
use crate::v3::lease::{Keeper, Lease, Traced, is_not_found};

/// A call that has failed waits this long to learn why the key of its lock is gone.
pub const EXPLANATION_TIMEOUT: Duration = Duration::from_millis(500);

/// Where the lease of a session comes from. A TTL of 0 selects the default.
#[derive(Clone, Copy)]
pub enum Source {
    Grant { ttl_ms: i64 },
    Resume(i64),
}

pub struct Session {
    client: Arc<Client>,
    lease: Arc<Lease>,
    handle_ownership: Ownership,
    handle_life: HandleLife,
    is_resumed: bool,
    /// Of a resumed session: the locks in whose queue it has looked for the entries of its former process.
    pub(super) searched_names: FormerKeys,
    revokes_on_drop: AtomicBool,
    former_keys: Arc<FormerKeys>,
}

impl Session {
    /// It counts as a read, because a failure leaves no lease behind.
    pub fn open_call(client: Arc<Client>, source: Source) -> Call<Arc<Session>> {
        let call = Call::read(move |dispatcher| async move {
            let session = Session::open(client, dispatcher.into_v3(), source).await?;
            session.lease.log_start(&session.client.cluster.config.log);
            Ok(session)
        });
        call.native()
    }

    pub async fn open(client: Arc<Client>, api: Api, source: Source) -> Result<Arc<Session>> {
        let (api, owner) = (api.with_shared_deadline(), &client);
        let ask = |api: Api| async move {
            match source {
                Source::Grant { ttl_ms } => grant(owner, &api, ttl_ms).await,
                Source::Resume(id) => resume(&api, id).await,
            }
        };
        let granted = match api.caller.context.as_ref().and_then(Context::deadline) {
            Some(_) => ask(api).await?,
            None => request::with_timeout(&api, ask).await?,
        };
        let session = Session::start(client, granted.term, matches!(source, Source::Resume(_)))?;
        if granted.has_late_copy {
            revoke_late_copy(&session.client, session.lease.clone());
        }
        Ok(session)
    }

    fn start(client: Arc<Client>, term: Term, is_resumed: bool) -> Result<Arc<Session>> {
        let (lease, leases) = (Lease::new(term), &client.state.v3.leases);
        _ = lease.session_cluster.set(client.cluster.membership.id());
        if is_resumed {
            leases.forget_ended(lease.id);
        }
        let start_keeper = || client.spawn(|pool| Keeper::new(client.background_api(pool)).run());
        if let Err(error) = leases.add(&lease, &start_keeper) {
            if !is_resumed {
                cleanup::revoke(&client, &lease);
            }
            return Err(error);
        }
        lease.ownership.count_loss_in(client.cluster.metrics.clone());
        Ok(Session::new(client, lease, is_resumed))
    }

    /// For one call on a lease that the application renews and ends.
    pub fn borrow(client: Arc<Client>, lease: i64) -> Arc<Session> {
        let session = Session::new(client, Lease::borrowed(lease), false);
        session.keep_lease_on_drop();
        session
    }

    /// For a session from `borrow`.
    pub fn assume_time_to_live(&self, ttl: Duration) {
        self.lease.assume_time_to_live(ttl);
    }

    fn new(client: Arc<Client>, lease: Arc<Lease>, is_resumed: bool) -> Arc<Session> {
        Arc::new(Session {
            client,
            handle_ownership: lease.ownership.child(),
            handle_life: HandleLife::default(),
            lease,
            is_resumed,
            searched_names: FormerKeys::default(),
            revokes_on_drop: AtomicBool::new(true),
            former_keys: Arc::default(),
        })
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

    /// The ownership of the lease.
    pub fn ownership(&self) -> &Ownership {
        &self.lease.ownership
    }

    /// Like `ownership`, but also ends when the application frees the session. Its locks outlast that.
    pub fn handle_ownership(&self) -> &Ownership {
        &self.handle_ownership
    }

    /// Ends the calls that wait on the session, because the application frees it.
    pub fn end_calls(&self) {
        self.handle_ownership.end(End::Released);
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
        self.ownership().end(End::Detached).map_or(Ok(()), |end| Err(end.error()))
    }

    /// Ends the session at once, so that its holders know before etcd does.
    pub fn close(self: &Arc<Session>) -> Result<Closing> {
        let Some(end) = self.ownership().end(End::Released) else { return Ok(Closing(self.clone())) };
        // etcd may still have a lease that counts as lost here.
        if end.loss().is_some() {
            cleanup::revoke(&self.client, &self.lease);
        }
        Err(end.error())
    }

    /// For a session whose ownership has been ended, and whose lease is still to be revoked.
    pub fn closing(self: &Arc<Session>) -> Closing {
        Closing(self.clone())
    }

    /// Finds out why the key of a lock is gone. The lease of a lock's own session is `closing`, and needs no extra request.
    pub async fn explain_missing_key(&self, api: &Api, closing: Option<Closing>) -> Loss {
        let api = api.with_context(within(api.caller.context.as_ref(), Some(EXPLANATION_TIMEOUT)));
        let result = match closing {
            Some(closing) => Box::pin(closing.revoke(api)).await,
            None => Box::pin(api.lease(LeaseCall::Get { id: self.lease(), with_keys: false })).await.map(drop),
        };
        match result {
            Ok(()) => Loss::KeyDeleted,
            Err(error) if is_not_found(&error) || error.status() == Status::LeaseLost => Loss::LeaseGone,
            Err(_) => Loss::KeyGone,
        }
    }

    /// Ends the session and makes sure that its lease is gone, even if it counts as lost.
    pub async fn discard(&self, api: &Api) -> Result<()> {
        self.ownership().end(End::Released);
        cleanup::discard(api, &self.lease).await
    }

    /// Like `close`. The call waits for the revocation.
    pub fn close_call(self: Arc<Session>) -> Result<Call<()>> {
        self.client.ensure_open()?;
        let closing = self.close()?;
        Ok(self.handle_life.clone().limit(|api| closing.revoke(api)))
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
        if self.ownership().end(End::Released) != Some(End::Detached) && *self.revokes_on_drop.get_mut() {
            cleanup::revoke(&self.client, &self.lease);
        }
    }
}

/// A session that has ended. Unless `revoke` succeeds, its lease is revoked in the background.
pub struct Closing(Arc<Session>);

impl Closing {
    pub async fn revoke(self, api: Api) -> Result<()> {
        let result = match request::repeat(&api, &LeaseCall::Revoke(self.0.lease())).await {
            Ok(_) => Ok(()),
            // An earlier copy has revoked it.
            Err(error) if is_not_found(&error) && error.outcome() != Outcome::NotApplied => Ok(()),
            Err(error) if is_not_found(&error) => Err(End::Lost(Loss::LeaseGone).error()),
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
    /// Whether a request without an answer may bring one of them back.
    pub has_late_copies: AtomicBool,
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

/// A lease whose grant has failed holds nothing, so its revocation gets little time.
const UNUSED_LEASE_TIMEOUT: Duration = Duration::from_millis(500);

/// A revocation can overtake its grant, which a member keeps proposing for up to 7 seconds.
const LATE_GRANT: Duration = Duration::from_secs(8);

pub struct Granted {
    pub term: Term,
    /// Whether a copy of the request is unanswered: see `revoke_late_copy`.
    pub has_late_copy: bool,
}

pub async fn grant(client: &Arc<Client>, api: &Api, ttl_ms: i64) -> Result<Granted> {
    let ttl_seconds = session_ttl_seconds(ttl_ms)?;
    let id = new_lease_id()?;
    let grant = Traced { call: LeaseCall::GrantOwn { id, ttl_seconds }, was_sent: AtomicBool::new(false) };
    let granted = request::repeat(api, &grant).await.map(|answered| answered.response);
    let was_sent = grant.was_sent.into_inner();
    let may_exist = was_sent && !granted.as_ref().is_err_and(|error| error.status() == Status::Api);
    let term = async { renew_if_late(api, granted?.into_object()?).await }.await;
    if let Some(error) = term.as_ref().err().filter(|_| may_exist) {
        // After a failure of the endpoints, a revocation would now fail too.
        if error.status().is_interruption() {
            cleanup::revoke(client, &Lease::new(Term { id, ttl: UNUSED_LEASE_TIMEOUT, sent_at: clock::uptime() }));
        }
        if Duration::from_secs(ttl_seconds.unsigned_abs()) > LATE_GRANT {
            revoke_later(client, id, || true);
        }
    }
    Ok(Granted { term: term?, has_late_copy: was_sent })
}

/// An unanswered copy of a grant would bring back the lease of a session that ends before the copy is applied.
fn revoke_late_copy(client: &Client, lease: Arc<Lease>) {
    revoke_later(client, lease.id, move || lease.is_gone());
}

pub async fn resume(api: &Api, id: i64) -> Result<Granted> {
    Ok(Granted { term: renew_if_late(api, renew(api, id).await?).await?, has_late_copy: false })
}

/// After a very slow answer, the session would be lost from the start.
async fn renew_if_late(api: &Api, term: Term) -> Result<Term> {
    if term.lost_at() > clock::uptime() {
        return Ok(term);
    }
    renew(api, term.id).await
}

async fn renew(api: &Api, id: i64) -> Result<Term> {
    request::repeat(api, &LeaseCall::KeepAlive(id)).await?.response.into_object()
}

fn revoke_later(client: &Client, id: i64, is_unused: impl FnOnce() -> bool + Send + 'static) {
    // If this fails, the lease expires.
    _ = client.spawn(|pool| {
        let api = client.background_api(pool);
        async move {
            if unless_interrupted(None, &api.cluster().closed, clock::sleep(LATE_GRANT)).await.is_ok() && is_unused() {
                drop(api.lease(LeaseCall::Revoke(id)).await);
            }
        }
    });
}

/// Lasts until the handle is freed, even if its object has been closed.
#[derive(Clone)]
pub struct HandleLife(Ownership);

impl Default for HandleLife {
    fn default() -> HandleLife {
        HandleLife(Ownership::until(Duration::MAX))
    }
}

impl HandleLife {
    pub fn end(&self) {
        self.0.end(End::Released);
    }

    /// Makes a write that has one deadline for all its requests, and ends with `Status::Closed` if the handle is freed.
    pub fn limit<F: Future<Output = Result<()>> + Send>(
        self,
        body: impl FnOnce(Api) -> F + Send + 'static,
    ) -> Call<()> {
        let call = Call::write(|dispatcher| async move {
            let (ownership, api) = (self.0, dispatcher.into_v3().with_shared_deadline());
            match body(api.with_context(Some(ownership.context(api.caller.context.as_ref())))).await {
                Err(error) if error.status().is_interruption() && ownership.ended().is_some() => {
                    let text = "the object was freed while it was being closed; its lease is revoked in the background";
                    Err(Error::new(Status::Closed, text).with_outcome(error.outcome()))
                }
                result => result,
            }
        });
        call.native()
    }
}

//! Mirrors: a local copy of the keys below a prefix. One task keeps it current, and any number of threads read it. This
//! file has its lifetime and the calls that wait.
//!
//! Main types: `Mirror` (the application's side), `Replica` (what the task and the readers share), `Snapshot` (its
//! state at one moment) and `Tree`.
//!
//! Start reading at `replica.rs` and `snapshot.rs`. `follow.rs` keeps the copy current, and `demand.rs` tells it what
//! callers wait for.

mod demand;
mod follow;
pub mod replica;
pub mod snapshot;
pub mod tree;

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use tokio_util::sync::CancellationToken;

use self::demand::Wanted;
use self::replica::{LocalResponse, Replica};
use self::snapshot::{Link, Snapshot};
use crate::client::Client;
use crate::client::call::Call;
use crate::common::backoff::pauses;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::context::Context;
use crate::rt::future::{First, first};
use crate::rt::waiter::Waiter;
use crate::types::kv::options::{GetOptions, non_negative};
use crate::types::value::ChangeClaim;
use crate::v3::refusal_code::RefusalCode;
use crate::v3::watch::commits::Moment;

/// Stands for the revision that etcd has now.
pub const CURRENT: i64 = -1;

pub struct Mirror {
    client: Arc<Client>,
    replica: Arc<Replica>,
    /// Cancelled when the mirror is freed, the client is closed or the task ends.
    stopped: CancellationToken,
    /// The replacements of the cluster for which `changed` has returned.
    known_replacements: AtomicUsize,
}

struct Change {
    revision: i64,
    replacements: usize,
}

impl Mirror {
    /// Starts the task that keeps the mirror current.
    pub fn start(client: Arc<Client>, prefix: &[u8]) -> Result<Mirror> {
        client.ensure_open()?;
        let replica = Arc::new(Replica::new(prefix)?);
        let stopped = client.cluster.closed.token().child_token();
        client.spawn(|pool| {
            let api = client.background_api(pool);
            let (replica, stopped, poison) = (replica.clone(), stopped.clone(), client.shared_poison());
            async move {
                first(pin!(stopped.cancelled()), pin!(poison.guard(Box::pin(replica.run(&api))))).await;
                stopped.cancel();
            }
        })?;
        Ok(Mirror { client, replica, stopped, known_replacements: AtomicUsize::new(0) })
    }

    /// Ends the task and the waiting calls, without waiting for them.
    pub fn stop(&self) {
        self.stopped.cancel();
    }

    pub fn get(&self, key: &[u8], options: Option<&GetOptions>) -> Result<LocalResponse> {
        self.client.poison().check()?;
        self.client.ensure_open()?;
        self.replica.get(key, options)
    }

    /// Passes the value of a key to `read`, without a copy. Returns None if the key is missing.
    pub fn read_value<T>(&self, key: &[u8], read: impl FnOnce(&[u8]) -> T) -> Result<Option<T>> {
        self.client.poison().check()?;
        self.client.ensure_open()?;
        self.replica.read_value(key, read)
    }

    pub fn revision(&self) -> i64 {
        self.replica.snapshots.read(|view| view.snapshot.revision)
    }

    /// The time since the mirror was last known to be current.
    pub fn age(&self) -> Option<Duration> {
        self.replica.snapshots.read(|view| view.snapshot.current_at()).map(Moment::age)
    }

    pub fn replacements(&self) -> usize {
        self.replica.snapshots.read(|view| view.snapshot.replacements)
    }

    /// Waits until the mirror has all changes up to `revision`.
    pub fn wait(&self, context: Option<&Context>, revision: i64) -> Result<()> {
        check_revision(revision)?;
        Waiter::block(|waiter| self.wait_for_revision(waiter, context, revision))
    }

    /// The asynchronous form of `wait`.
    pub fn wait_call(self: Arc<Self>, revision: i64) -> Result<Call<()>> {
        check_revision(revision)?;
        Ok(Call::wait(
            move |context| async move { self.wait_for_revision(Waiter::Task, context.as_ref(), revision).await },
        ))
    }

    async fn wait_for_revision(&self, waiter: Waiter, context: Option<&Context>, revision: i64) -> Result<()> {
        if revision == CURRENT {
            let now = Moment::now();
            let is_current = |snapshot: &Snapshot| snapshot.current_at() >= Some(now);
            self.replica.demand.raise(Wanted::CurrentAt(now));
            return self.wait_for(waiter, context, Some(Wanted::CurrentAt(now)), &is_current).await.map(drop);
        }
        let (revision, replacements) = (revision.max(1), self.replica.snapshots.latest().replacements);
        let is_decided = |snapshot: &Snapshot| snapshot.revision >= revision || snapshot.replacements != replacements;
        let reached = self.wait_for(waiter, context, Some(Wanted::Revision(revision)), &is_decided).await?.revision;
        if reached >= revision {
            return Ok(());
        }
        let code = RefusalCode::FutureRevision;
        let text = format!(
            "the cluster was replaced by one at revision {reached} while the mirror waited for revision {revision}; {}",
            code.advice()
        );
        Err(Error::new(Status::Api, text).with_api_code(code.number()))
    }

    /// Waits for a change after `known_revision`, and returns the mirror's revision.
    pub fn changed(&self, context: Option<&Context>, known_revision: i64) -> Result<i64> {
        non_negative("known_revision", known_revision)?;
        let known_replacements = self.known_replacements.load(Ordering::Acquire);
        Waiter::block(|waiter| self.wait_for_change(waiter, context, known_revision, known_replacements))
            .map(|change| self.report(change))
    }

    /// The asynchronous form of `changed`.
    pub fn changed_call(self: Arc<Self>, known_revision: i64) -> Result<Call<ChangeClaim>> {
        non_negative("known_revision", known_revision)?;
        let known_replacements = self.known_replacements.load(Ordering::Acquire);
        Ok(Call::wait(move |context| async move {
            let change =
                self.wait_for_change(Waiter::Task, context.as_ref(), known_revision, known_replacements).await?;
            Ok(Box::new(move || self.report(change)) as ChangeClaim)
        }))
    }

    async fn wait_for_change(
        &self,
        waiter: Waiter,
        context: Option<&Context>,
        known_revision: i64,
        known_replacements: usize,
    ) -> Result<Change> {
        let has_changed = |snapshot: &Snapshot| {
            let is_of_former_cluster = snapshot.replacements > 0 && known_revision > snapshot.revision;
            snapshot.last_change > known_revision || snapshot.replacements > known_replacements || is_of_former_cluster
        };
        let snapshot = self.wait_for(waiter, context, None, &has_changed).await?;
        Ok(Change { revision: snapshot.revision, replacements: snapshot.replacements })
    }

    /// Notes that the application has heard of the change, and returns its revision.
    fn report(&self, change: Change) -> i64 {
        self.known_replacements.fetch_max(change.replacements, Ordering::AcqRel);
        change.revision
    }

    /// Waits for a snapshot that meets `condition`, or for the next refusal. `wanted` is the confirmation that helps.
    async fn wait_for(
        &self,
        waiter: Waiter,
        context: Option<&Context>,
        wanted: Option<Wanted>,
        condition: &(dyn Fn(&Snapshot) -> bool + Sync),
    ) -> Result<Arc<Snapshot>> {
        let _running = self.client.enter()?;
        let (snapshots, started, mut pauses) = (&self.replica.snapshots, clock::now(), pauses::CALL);
        let refusals = snapshots.latest().refusals;
        let is_over = |snapshot: &Snapshot| condition(snapshot) || snapshot.refusals != refusals;
        let (mut over, mut interrupted) = (pin!(snapshots.wait_for(&is_over)), pin!(self.interrupted(context)));
        self.ensure_active(context, started)?;
        loop {
            let wanted = wanted.or_else(|| snapshots.latest().is_refused().then_some(Wanted::Revision(0)));
            let demand_at = wanted.map(|_| clock::now() + pauses.next_pause());
            let until = [demand_at, context.and_then(Context::deadline)].into_iter().flatten().min();
            if let Some(First::Right(snapshot)) = waiter.until(first(interrupted.as_mut(), over.as_mut()), until).await
            {
                return match &snapshot.refusal {
                    Some(refusal) if !condition(&snapshot) => Err(Error::clone(refusal)),
                    _ => Ok(snapshot),
                };
            }
            self.ensure_active(context, started)?;
            if let Some(wanted) = wanted {
                self.replica.demand.raise(wanted);
            }
        }
    }

    /// When this completes, `ensure_active` fails.
    async fn interrupted(&self, context: Option<&Context>) {
        let Some(context) = context else { return self.stopped.cancelled().await };
        first(pin!(self.stopped.cancelled()), pin!(context.cancelled())).await;
    }

    fn ensure_active(&self, context: Option<&Context>, started: Instant) -> Result<()> {
        // Read first, because the end of the mirror takes precedence over a context that ends with it.
        let status = context.map_or(Status::Ok, Context::status);
        let is_stopped = self.stopped.is_cancelled();
        self.client.poison().check()?;
        self.client.ensure_open()?;
        let what = match status {
            _ if is_stopped => return Err(Error::new(Status::Closed, "the mirror was freed")),
            Status::Ok => return Ok(()),
            Status::DeadlineExceeded => "the deadline passed",
            _ => "the context ended",
        };
        let (latest, ms) = (self.replica.snapshots.latest(), clock::since(started).as_millis());
        let (state, list) = match &latest.link {
            Link::Connecting => ("is connecting to etcd or reading its keys".to_owned(), Vec::new()),
            Link::Following => (format!("is at revision {}", latest.revision), Vec::new()),
            Link::Failed(error) => (format!("cannot follow etcd: {error}"), error.list().to_vec()),
        };
        Err(Error::new(status, format!("{what} after {ms} ms of waiting for a mirror that {state}")).with_list(list))
    }
}

fn check_revision(revision: i64) -> Result<()> {
    if revision < CURRENT {
        return Err(Error::invalid_argument("revision", format_args!("is {revision}, but must be at least -1")));
    }
    Ok(())
}

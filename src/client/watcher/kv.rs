//! The watcher of the native API. It knows the revision up to which the application has got all changes.
//! Reconnects and states are in `v3/watch/kv_watch.rs`.

use std::sync::Arc;

use super::lifecycle::Lifecycle;
use super::{Source, Watcher};
use crate::client::Client;
use crate::client::dispatcher::Dispatcher;
use crate::cluster::Cluster;
use crate::cluster::watch::inbox::{Contents, Inbox, Queued};
use crate::cluster::watch::start::Start;
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::metrics::Metrics;
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::BoxFuture;
use crate::types::kv::events::Events;
use crate::types::kv::options::{Reports, WatchSettings, WatcherOptions, conflict};
use crate::types::kv::range::{KeyRange, UNBOUNDED};
use crate::types::value::{Claim, Receive, Value};
use crate::v3::watch::kv_watch::{KvWatch, Update};

/// Above this many bytes in the inbox, further batches wait in the watcher's subscription on the stream.
const MAX_WEIGHT: usize = 256 << 10;

pub type KvWatcher = Watcher<KvSource>;

pub struct KvSource {
    range: KeyRange<'static>,
    settings: WatchSettings,
    start: Option<Arc<Start>>,
    /// Locked after the inbox, if both are.
    revisions: Arc<Mutex<Revisions>>,
    metrics: Arc<Metrics>,
}

struct Revisions {
    /// All changes up to this revision are in the inbox or were taken.
    received: i64,
    /// All changes up to this revision were taken.
    delivered: i64,
    /// `delivered` before the callback that is running.
    before_callback: Option<i64>,
}

impl Revisions {
    fn advance(&mut self, revision: i64, contents: &Contents<Events>) {
        self.received = revision;
        if contents.is_empty() {
            self.delivered = self.delivered.max(revision);
        }
    }
}

impl Watcher<KvSource> {
    /// A watcher from now on begins at once. Any other sends nothing until the first call.
    pub fn new(client: Arc<Client>, key: &[u8], options: &WatcherOptions) -> Result<KvWatcher> {
        let range = KeyRange::new(key, options.range.end()?)?.try_to_owned()?;
        if !matches!(&*range.end, [] | UNBOUNDED) && range.end <= range.key {
            return Err(Error::invalid_argument(
                "options",
                "the range is empty: «_set_range_end» must sort after the key",
            ));
        }
        if options.settings.after_revision != 0 && options.settings.start_revision != 0 {
            return Err(conflict("«_set_after_revision»", "«_set_start_revision»"));
        }
        let settings = WatchSettings { reports: Reports::Progress, ..options.settings };
        let after = settings.after_revision.max(settings.start_revision - 1);
        let revisions = Arc::new(Mutex::new(Revisions { received: after, delivered: after, before_callback: None }));
        let metrics = client.cluster.metrics.clone();
        let is_from_now = settings.after_revision == 0 && settings.start_revision == 0 && !settings.state;
        let start = if is_from_now { Some(add_start(&client.cluster, &range)?) } else { None };
        Ok(Watcher::of(Lifecycle::new(client)?, KvSource { range, settings, start, revisions, metrics }))
    }

    /// Other threads do not count the batch of a running callback, because they may save the result.
    pub fn revision(&self) -> i64 {
        let is_in_callback = self.lifecycle.is_in_callback();
        let revisions = self.source.revisions.lock();
        revisions.before_callback.filter(|_| !is_in_callback).unwrap_or(revisions.delivered)
    }
}

fn add_start(cluster: &Cluster, range: &KeyRange<'_>) -> Result<Arc<Start>> {
    let (key, end) = cluster.config.namespace.in_store(range)?;
    let readable_key = memory::copy_bytes(&key, "a key")?;
    Ok(cluster.starts_over_v3.add(KeyRange { key: key.into(), end: end.into() }, readable_key))
}

impl Source for KvSource {
    type Item = Events;

    fn key(&self) -> Option<&str> {
        None
    }

    fn is_from_now(&self) -> bool {
        self.start.is_some()
    }

    fn task(&self, dispatcher: Dispatcher, inbox: Arc<Inbox<Events>>) -> BoxFuture<'static, ()> {
        let mut follower = KvWatch::new(&dispatcher.into_v3(), &self.range, self.settings).map(Box::new);
        if let Ok(follower) = &mut follower {
            follower.start = self.start.clone();
        }
        Box::pin(follow(follower, inbox, self.revisions.clone()))
    }

    fn into_value(claim: Claim<Events>) -> Value {
        Value::Events(claim)
    }

    fn take(&self, contents: &mut Contents<Events>, receive: Receive<'_, Events>) -> Result<()> {
        let Queued { item: batch, added_at, .. } = contents.take(receive)?;
        let revisions = &mut *self.revisions.lock();
        if contents.readers.is_callback() {
            revisions.before_callback = Some(revisions.delivered);
        }
        // The state of a restored cluster has a lower revision.
        revisions.delivered = if batch.is_state { batch.revision } else { revisions.delivered.max(batch.revision) };
        revisions.advance(revisions.received, contents);
        self.metrics.watch_lag.observe(clock::since(added_at));
        Ok(())
    }

    fn after_callback(&self) {
        self.revisions.lock().before_callback = None;
    }
}

/// Fills the inbox until the watch ends.
async fn follow(follower: Result<Box<KvWatch>>, inbox: Arc<Inbox<Events>>, revisions: Arc<Mutex<Revisions>>) {
    let mut follower = match follower {
        Ok(follower) => follower,
        Err(error) => return inbox.fill(|contents| contents.fail(error, true)),
    };
    while !follower.has_ended() {
        inbox.until(wants_more).await;
        match follower.next().await {
            Ok(Update::Created(revision)) => inbox.fill(|contents| {
                contents.on_created();
                revisions.lock().advance(revision, contents);
            }),
            Ok(Update::Events(batch)) => inbox.fill(|contents| {
                revisions.lock().received = batch.revision;
                let weight = batch.weight();
                contents.add(batch, weight);
            }),
            Ok(Update::Progress(revision)) => {
                let contents = inbox.lock();
                revisions.lock().advance(revision, &contents);
            }
            Ok(Update::Unconfirmed(_) | Update::Replaced | Update::Interrupted | Update::TooSlow) => {}
            Err(error) => inbox.fill(|contents| contents.fail(error, follower.has_ended())),
        }
    }
}

/// Whether the task may continue. Only an outage is retried before the application has heard of it.
fn wants_more(contents: &Contents<Events>) -> bool {
    // A large first state must not keep the watch from being created.
    let has_room = contents.weight() < MAX_WEIGHT || (!contents.is_created && contents.len() == 1);
    has_room && contents.unreported_failure().is_none_or(|error| error.status() == Status::Cluster)
}

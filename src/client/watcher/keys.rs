//! The watcher of the keys API. Its task waits for the client's protocol, and then follows the key over that.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use tokio_util::sync::DropGuard;

use super::lifecycle::Lifecycle;
use super::{Source, Watcher};
use crate::client::dispatcher::Dispatcher;
use crate::client::idle_watches::IdleWatch;
use crate::client::{Client, idle_watches};
use crate::cluster::config::Protocol;
use crate::cluster::membership::state::Need;
use crate::cluster::watch::inbox::Contents;
use crate::cluster::watch::start::Start;
use crate::cluster::watch::{Events, report};
use crate::common::backoff::pauses;
use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;
use crate::compat::watch::CompatWatch;
use crate::rt::future::BoxFuture;
use crate::types::keys::WatchOptions;
use crate::types::response::{Action, Response};
use crate::types::value::{Claim, Receive, Value};
use crate::v2::watch::follower::HttpWatch;
use crate::v2::watch::opening::WatchedKey;
use crate::{compat, v2};

pub type KeysWatcher = Watcher<KeysSource>;

pub struct KeysSource {
    subject: Subject,
    read: Mutex<Read>,
    /// That of the client's idle watches when the watch began.
    generation: AtomicU64,
}

/// What the application has taken. Only a watcher that was made for one event is expected to have a successor.
#[derive(Clone, Copy)]
enum Read {
    Nothing,
    /// The only event of this index.
    One(u64),
    Other,
}

#[derive(Clone)]
struct Subject {
    key: String,
    watched: WatchedKey,
    options: WatchOptions,
    /// A watch from now on has one for each protocol that its client may speak.
    start_over_v2: Option<Arc<Start>>,
    start_over_v3: Option<Arc<Start>>,
}

impl Watcher<KeysSource> {
    /// A watcher from now on begins at once. Any other sends nothing until the first call.
    pub fn new(client: Arc<Client>, key: &str, options: WatchOptions) -> Result<KeysWatcher> {
        let lifecycle = Lifecycle::new(client)?;
        let cluster = lifecycle.client.cluster();
        let watched = WatchedKey::new(&cluster.config.keys.prefix, key, options.recursive)?;
        let mut subject = Subject { key: key.to_owned(), watched, options, start_over_v2: None, start_over_v3: None };
        if subject.options.after_index == 0 {
            let protocol = cluster.membership.protocol();
            if protocol != Protocol::V3 {
                subject.start_over_v2 = Some(v2::watch::start::add(cluster, &subject.watched));
            }
            if protocol != Protocol::V2 {
                subject.start_over_v3 = compat::watch::add_start(cluster, key, subject.options.recursive);
            }
        }
        let source = KeysSource { subject, read: Mutex::new(Read::Nothing), generation: AtomicU64::default() };
        Ok(Watcher::of(lifecycle, source))
    }
}

impl Source for KeysSource {
    type Item = Response;

    fn key(&self) -> Option<&str> {
        Some(&self.subject.key)
    }

    fn is_from_now(&self) -> bool {
        self.subject.options.after_index == 0
    }

    fn task(&self, dispatcher: Dispatcher, inbox: Arc<Events>) -> BoxFuture<'static, ()> {
        Box::pin(follow(self.subject.clone(), dispatcher, inbox))
    }

    fn into_value(claim: Claim<Response>) -> Value {
        Value::Event(claim)
    }

    fn take(&self, contents: &mut Contents<Response>, receive: Receive<'_, Response>) -> Result<()> {
        let mut index = None;
        contents.take(&mut |event| {
            let is_whole_change = !event.more_follow() && event.action() != Action::Resync;
            index = event.node().filter(|_| is_whole_change).map(|node| node.modified_index);
            receive(event)
        })?;
        let mut read = self.read.lock();
        *read = index.filter(|_| matches!(*read, Read::Nothing)).map_or(Read::Other, Read::One);
        Ok(())
    }

    fn take_over(&self, client: &Client) -> Option<(Arc<Events>, DropGuard)> {
        self.generation.store(client.idle_watches.generation(), Ordering::Relaxed);
        client.idle_watches.take(&self.subject.key, &self.subject.options).map(|idle| (idle.inbox, idle.task))
    }

    fn on_end(&self, client: &Client, inbox: &Arc<Events>, task: DropGuard) {
        let Subject { key, options, .. } = &self.subject;
        // This comes first, because only then can nothing more be taken.
        if options.after_index == 0 || !inbox.lock().is_idle() {
            return;
        }
        let Read::One(after_index) = *self.read.lock() else { return };
        let options = WatchOptions { after_index, ..*options };
        idle_watches::offer(
            client,
            IdleWatch { key: key.clone(), options, inbox: inbox.clone(), task },
            self.generation.load(Ordering::Relaxed),
        );
    }
}

/// Runs until it is dropped, or until the keeper of the v3 stream is gone. Each API's future is boxed separately, so
/// that a watch allocates only what it needs.
async fn follow(subject: Subject, dispatcher: Dispatcher, events: Arc<Events>) {
    let Subject { key, watched, options, start_over_v2, start_over_v3 } = subject;
    let mut pauses = pauses::BACKGROUND;
    while dispatcher.protocol() == Protocol::Auto {
        if let Err(error) = Box::pin(dispatcher.caller.verdict(Need::Protocol)).await {
            Box::pin(report(&events, &mut pauses, error)).await;
        }
    }
    if dispatcher.protocol() == Protocol::V2 {
        if let Err(error) = watched.require_sendable(dispatcher.cluster()) {
            // Writes would otherwise read the key, to fix the start.
            drop(start_over_v2);
            return keep_reporting(&events, error).await;
        }
        let state = dispatcher.state.v2_watches.clone();
        let mut follower = HttpWatch::new(dispatcher.caller, state, &key, watched, options, start_over_v2, events);
        return Box::pin(async move { follower.run().await }).await;
    }
    let state = dispatcher.state.compat.clone();
    match CompatWatch::new(dispatcher.into_v3(), state, key, options, start_over_v3, events.clone()) {
        Ok(mut follower) => Box::pin(async move { follower.run().await }).await,
        // The keys prefix is valid only on v2.
        Err(error) => keep_reporting(&events, error).await,
    }
}

async fn keep_reporting(events: &Events, error: Error) {
    let mut pauses = pauses::BACKGROUND;
    loop {
        report(events, &mut pauses, error.clone()).await;
    }
}

//! The watcher of the keys API. Its task waits for the client's protocol, and then follows the key over that.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio_util::sync::DropGuard;

use super::lifecycle::Lifecycle;
use super::{Source, Watcher};
use crate::client::Client;
use crate::client::dispatcher::Dispatcher;
use crate::client::idle_watches::{LingeringWatch, Ticket};
use crate::cluster::config::Protocol;
use crate::cluster::membership::state::Need;
use crate::cluster::watch::inbox::Contents;
use crate::cluster::watch::place::Place;
use crate::cluster::watch::start::Start;
use crate::cluster::watch::{Events, report};
use crate::common::backoff::pauses;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::compat::watch::CompatWatch;
use crate::rt::clock;
use crate::rt::future::BoxFuture;
use crate::types::keys::WatchOptions;
use crate::types::response::Response;
use crate::types::value::{Claim, Receive, Value};
use crate::v2::watch::follower::HttpWatch;
use crate::v2::watch::opening::WatchedKey;
use crate::{compat, v2};

/// How long the watch of a watcher that was made for one event stays open, unless the application says otherwise.
const DEFAULT_LINGER: Duration = Duration::from_secs(1);

pub type KeysWatcher = Watcher<KeysSource>;

pub struct KeysSource {
    subject: Subject,
    /// How many events the application has taken. It changes only under the lock of the inbox.
    taken: AtomicU64,
    /// That of the client's idle watches when the watch began.
    generation: AtomicU64,
    ticket: Ticket,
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
        let source = KeysSource {
            subject,
            taken: AtomicU64::default(),
            generation: AtomicU64::default(),
            ticket: Ticket::default(),
        };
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
        inbox.lock().place = Place::at_start(&self.subject.options);
        Box::pin(follow(self.subject.clone(), dispatcher, inbox))
    }

    fn into_value(claim: Claim<Response>) -> Value {
        Value::Event(claim)
    }

    fn take(&self, contents: &mut Contents<Response>, receive: Receive<'_, Response>) -> Result<()> {
        let place = contents.items().next().map_or(contents.place, |event| contents.place.past(event));
        contents.take(receive)?;
        contents.place = place;
        self.taken.fetch_add(1, Ordering::Relaxed);
        Ok(())
    }

    fn take_over(&self, client: &Client) -> Option<(Arc<Events>, DropGuard)> {
        self.generation.store(client.idle_watches.generation(), Ordering::Relaxed);
        let watch = client.idle_watches.take_over(&self.subject.key, &self.subject.options)?;
        Some((watch.inbox, watch.task))
    }

    fn on_reader_change(&self, lifecycle: &Lifecycle, inbox: &Arc<Events>) {
        lifecycle.client.idle_watches.update(&self.ticket, inbox, || {
            let mut contents = inbox.lock();
            if lifecycle.is_stopped() || !contents.readers.is_empty() {
                return false;
            }
            // The program may have given the wait up for good. An event that is at hand counts as its result.
            if let Some(linger) = self.subject.options.linger
                && self.taken.load(Ordering::Relaxed) == 0
                && contents.is_empty()
            {
                contents.pause_at(clock::now() + linger);
            }
            true
        });
    }

    fn on_end(&self, client: &Client, inbox: &Arc<Events>, task: DropGuard) {
        client.idle_watches.update(&self.ticket, inbox, || false);
        let Some(place) = place_for_successor(&inbox.lock()) else { return };
        let Subject { key, options, .. } = &self.subject;
        let was_for_one_event = options.after_index != 0 && self.taken.load(Ordering::Relaxed) == 1;
        let linger = match options.linger {
            Some(linger) => linger,
            None if was_for_one_event => DEFAULT_LINGER,
            None => return,
        };
        let watch = LingeringWatch {
            key: key.clone(),
            options: WatchOptions { after_index: place.after_index, skip: place.skip, ..*options },
            inbox: inbox.clone(),
            task,
            pauses_at: clock::now() + linger,
        };
        client.idle_watches.offer(watch, self.generation.load(Ordering::Relaxed));
    }
}

/// None if an event may still be taken, or the watch has met another failure than an outage.
fn place_for_successor(contents: &Contents<Response>) -> Option<Place> {
    let is_sound = contents.failure().is_none_or(|error| error.status() == Status::Cluster);
    Some(contents.place).filter(|place| place.is_known() && contents.is_unused() && is_sound)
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

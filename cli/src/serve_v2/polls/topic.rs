//! The watchers of one caller for each key, and the place of a poll among them. One watcher of the root would miss hidden
//! keys, such as the locks of python-etcd.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use etcd_client::keys::WatchOptions;
use etcd_client::{Client, Result};
use tokio_util::sync::CancellationToken;

use super::feed::Feed;
use super::history::{Event, Place};
use super::timeline::Timeline;
use crate::serve_v2::lock;

/// How long a watcher stays after its last poll. A new one would wait up to 100 ms for etcd's history.
const LINGER: Duration = Duration::from_secs(10);

/// How long a read of the index serves the polls of a topic. Each read also shows that the caller still has its rights.
const MAX_INDEX_AGE: Duration = Duration::from_secs(1);

#[derive(Clone, PartialEq, Eq, Hash)]
struct Subject {
    key: String,
    recursive: bool,
}

pub struct Topics {
    client: Client,
    all: Mutex<HashMap<Subject, Arc<Topic>>>,
    pub timeline: Arc<Timeline>,
}

impl Topics {
    pub fn new(client: Client) -> Topics {
        Topics { client, all: Mutex::default(), timeline: Arc::default() }
    }

    pub(super) fn of(&self, key: &str, recursive: bool) -> Arc<Topic> {
        let new = |subject: &Subject| {
            let client = self.client.clone();
            Arc::new(Topic {
                client,
                timeline: self.timeline.clone(),
                subject: subject.clone(),
                last_reading: Default::default(),
                feeds: Mutex::default(),
            })
        };
        lock(&self.all).entry(Subject { key: key.to_owned(), recursive }).or_insert_with_key(new).clone()
    }

    /// Ends the watchers that no poll has needed for a while.
    pub fn sweep(&self) {
        lock(&self.all).retain(|_, topic| {
            let mut feeds = lock(&topic.feeds);
            feeds.retain(|feed| Arc::strong_count(feed) > 1 || feed.used_at().elapsed() < LINGER);
            !feeds.is_empty() || Arc::strong_count(topic) > 1
        });
    }
}

pub struct Topic {
    client: Client,
    timeline: Arc<Timeline>,
    subject: Subject,
    last_reading: tokio::sync::Mutex<Option<Reading>>,
    feeds: Mutex<Vec<Arc<Feed>>>,
}

struct Reading {
    index: u64,
    read_at: Instant,
    era: CancellationToken,
}

impl Topic {
    pub async fn read_index(&self) -> Result<u64> {
        self.timeline.check(self.client.keys().watch_index(&self.subject.key, self.subject.recursive)).await
    }

    pub async fn recent_index(&self) -> Result<u64> {
        let mut last = self.last_reading.lock().await;
        if let Some(reading) = &*last
            && reading.read_at.elapsed() < MAX_INDEX_AGE
            && !reading.era.is_cancelled()
        {
            return Ok(reading.index);
        }
        let index = self.read_index().await?;
        *last = Some(Reading { index, read_at: Instant::now(), era: self.timeline.era() });
        Ok(index)
    }

    /// The feed that begins nearest before the place, or else a new one.
    fn feed_for(&self, place: Place, has_history: bool) -> Result<Arc<Feed>> {
        let mut feeds = lock(&self.feeds);
        feeds.retain(|feed| feed.is_usable());
        let fitting = feeds.iter().filter_map(|feed| Some((feed.start_for(place)?, feed)));
        if let Some((_, feed)) = fitting.max_by_key(|(start, _)| *start) {
            return Ok(feed.clone());
        }
        let options = WatchOptions::new()
            .recursive(self.subject.recursive)
            .after_index(place.after_index)
            .await_history(has_history);
        let watcher = self.client.keys().watch_with(&self.subject.key, &options)?;
        let feed = Arc::new(Feed::new(watcher, place.after_index, !has_history, self.timeline.era()));
        feeds.push(feed.clone());
        Ok(feed)
    }
}

/// Where a poll is in the events of its topic.
pub struct Cursor {
    topic: Arc<Topic>,
    feed: Arc<Feed>,
    place: Place,
}

impl Cursor {
    /// `index` is the store's.
    pub fn from_now(topic: Arc<Topic>, index: u64) -> Result<Cursor> {
        let place = Place::after(index);
        Ok(Cursor { feed: topic.feed_for(place, false)?, topic, place })
    }

    /// If it needs a new watcher, it returns when `next` has at hand what is due: an event, or the error that it is gone.
    pub async fn after(topic: Arc<Topic>, index: u64) -> Result<Cursor> {
        let place = Place::after(index);
        let cursor = Cursor { feed: topic.feed_for(place, true)?, topic, place };
        cursor.feed.ready().await?;
        Ok(cursor)
    }

    /// Cancel-safe.
    pub async fn next(&mut self) -> Result<Event> {
        loop {
            if let Some(event) = self.feed.next(self.place).await? {
                self.place = event.past();
                self.topic.timeline.on_index(event.index());
                return Ok(event);
            }
            self.feed = self.topic.feed_for(self.place, false)?;
        }
    }
}

impl Drop for Cursor {
    fn drop(&mut self) {
        self.feed.on_leave();
    }
}

//! The watcher of the v3 API, and its batches.

use std::fmt;
use std::iter::FusedIterator;
use std::pin::Pin;
use std::task::{Context, Poll};

use futures_core::Stream;

use super::{KeyValue, Kv, WatchOptions};
use crate::api::output::FromValue;
use crate::api::watch::{Reader, Watch, received};
use crate::api::{Call, Client, Error, Result};
use crate::client::watcher::kv::{KvSource, KvWatcher};
use crate::common::error::Result as RawResult;
use crate::common::memory;
use crate::types::kv::events::{EVENTS, Events};
use crate::types::value::{Claim, Value};

impl Kv<'_> {
    /// Watches a key from now on. Returns at once, also while etcd is down. The watcher misses no later write of this
    /// client, and no write of another client that follows [`Watcher::ready`].
    ///
    /// # Errors
    ///
    /// The key is empty, or the client is closed.
    pub fn watch(self, key: impl AsRef<[u8]>) -> Result<Watcher> {
        self.watch_with(key, &WatchOptions::new())
    }

    /// Watches a range of keys, or from a revision on.
    ///
    /// # Errors
    ///
    /// The options have refused a value or contradict each other, the range is empty, or the client is closed.
    pub fn watch_with(self, key: impl AsRef<[u8]>, options: &WatchOptions) -> Result<Watcher> {
        let key = key.as_ref();
        self.client.call(|_| self.new_watch(key, options)).map(|watch| Watcher(Reader::new(watch))).map_err(Error)
    }

    /// It runs inside `Client::call`.
    pub(crate) fn new_watch(self, key: &[u8], options: &WatchOptions) -> RawResult<Watch<KvSource>> {
        Ok(Watch::new(self.client, KvWatcher::new(self.client.core().clone(), key, options.checked()?)?))
    }
}

/// The changes to a range of keys, in order, none twice and none missing. Dropping it ends the watch.
///
/// It is a [`Stream`] of batches, and a `for` loop blocks for each. Both go on after an error that
/// [is transient](Error::is_transient), and end after any other.
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// use etcd_client::kv::{EventKind, WatchOptions};
///
/// let mut jobs = client.kv().watch_with("jobs/", &WatchOptions::new().prefix(true))?;
/// client.kv().put("jobs/1", "new").wait()?;
/// let batch = jobs.next().wait()?;
/// assert_eq!(batch.events[0].kind, EventKind::Put);
/// assert_eq!(batch.events[0].kv.key(), b"jobs/1");
/// # Ok::<(), etcd_client::Error>(())
/// ```
pub struct Watcher(Reader<KvSource, Batch>);

impl Watcher {
    /// Waits until etcd has accepted the watch.
    pub fn ready(&self) -> Call<()> {
        self.0.watch.ready()
    }

    /// Waits for the next batch, by default without a time limit. If the call is dropped, the next call gets its batch.
    /// So it does after an error, unless the history is lost: see [`WatchOptions::state`].
    #[expect(clippy::should_implement_trait, reason = "it returns a call, and `IntoIterator` gives the iterator")]
    pub fn next(&mut self) -> Call<Batch> {
        self.0.next_call()
    }

    /// The revision up to which all changes were delivered, for [`WatchOptions::after_revision`]. It also rises while only
    /// other keys change. `None` while the watch has no position, and in a forked child.
    pub fn revision(&self) -> Option<i64> {
        self.0.watch.revision()
    }
}

impl Watch<KvSource> {
    pub(crate) fn revision(&self) -> Option<i64> {
        if self.client().is_inherited() {
            return None;
        }
        Some(self.0.object.revision()).filter(|revision| *revision != 0)
    }
}

impl Stream for Watcher {
    type Item = Result<Batch>;

    fn poll_next(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Result<Batch>>> {
        self.get_mut().0.poll_item(context)
    }
}

impl fmt::Debug for Watcher {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Watcher").finish_non_exhaustive()
    }
}

impl IntoIterator for Watcher {
    type Item = Result<Batch>;
    type IntoIter = Batches;

    fn into_iter(self) -> Batches {
        Batches(self)
    }
}

/// What a [`Watcher`] gives, as an iterator that blocks.
#[derive(Debug)]
pub struct Batches(Watcher);

impl Iterator for Batches {
    type Item = Result<Batch>;

    fn next(&mut self) -> Option<Result<Batch>> {
        self.0.0.wait_for_item()
    }
}

impl FusedIterator for Batches {}

/// All changes of one or more revisions, or the whole state.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Batch {
    /// The revision up to which all changes were delivered with this batch.
    pub revision: i64,
    /// Whether this is the whole state, which replaces all that was known. Its events are puts, in the order of keys.
    pub is_state: bool,
    /// The changes in their order. Only a state can be empty.
    pub events: Vec<Event>,
}

/// One change of a key.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Event {
    /// What has happened.
    pub kind: EventKind,
    /// The key-value after the change. After a delete it has only the key and the mod revision.
    pub kv: KeyValue,
    /// With the option `prev_kv`, the key-value before the change, unless etcd has compacted it.
    pub prev_kv: Option<KeyValue>,
}

/// What has happened to a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum EventKind {
    /// It was created or changed.
    Put,
    /// It was deleted, or its lease has ended.
    Delete,
}

impl Batch {
    fn of(batch: &Events) -> RawResult<Batch> {
        let mut events = memory::vec_with_capacity(batch.len(), EVENTS)?;
        events.extend(batch.iter().map(|event| Event {
            kind: if event.is_delete { EventKind::Delete } else { EventKind::Put },
            kv: KeyValue::new(event.buffer, *event.entry),
            prev_kv: event.previous.map(|entry| KeyValue::new(event.buffer, *entry)),
        }));
        Ok(Batch { revision: batch.revision, is_state: batch.is_state, events })
    }
}

impl FromValue for Batch {
    type Raw = Claim<Events>;

    fn from_value(value: Value, _: &Client) -> RawResult<Batch> {
        received(Claim::<Events>::try_from(value)?, |batch: &mut Events| Batch::of(batch))
    }
}

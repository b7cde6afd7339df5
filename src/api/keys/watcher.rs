//! The watcher of the keys API, and its options.

use std::fmt;
use std::iter::FusedIterator;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use futures_core::Stream;

use super::{Keys, Response};
use crate::api::values::{owned, to_limit};
use crate::api::watch::{Reader, Watch};
use crate::api::{Call, Error, Result};
use crate::client::call::Call as RawCall;
use crate::client::watcher::keys::{KeysSource, KeysWatcher};
use crate::cluster::config::timeout_from_ms;
use crate::common::error::{Error as RawError, Result as RawResult};
use crate::types::keys;

const MAX_LINGER: Duration = Duration::from_secs(24 * 60 * 60);

impl Keys<'_> {
    /// Watches a key from now on. Returns at once, also while etcd is down. The watcher misses no later write of this
    /// client, and no write of another client that follows [`Watcher::ready`].
    ///
    /// # Errors
    ///
    /// The key is invalid, or the client is closed.
    pub fn watch(self, key: &str) -> Result<Watcher> {
        self.watch_with(key, &WatchOptions::new())
    }

    /// Watches a tree, or from an index on.
    ///
    /// # Errors
    ///
    /// As for [`watch`](Keys::watch).
    pub fn watch_with(self, key: &str, options: &WatchOptions) -> Result<Watcher> {
        self.client.call(|_| self.new_watch(key, options)).map(|watch| Watcher(Reader::new(watch))).map_err(Error)
    }

    /// Reads the store's index, after which a watch misses nothing, and checks that the user may watch the key in this way.
    /// Unlike a get, it lists no directory. Over v2 it fails with [`ErrorKind::Unsupported`](crate::ErrorKind::Unsupported).
    pub fn watch_index(self, key: &str, recursive: bool) -> Call<u64> {
        Call::new(self.client, c"keys_watch_index", |_| {
            let key = owned(key)?;
            Ok(RawCall::read(move |dispatcher| dispatcher.watch_index(key, recursive)))
        })
    }

    /// It runs inside `Client::call`.
    pub(crate) fn new_watch(self, key: &str, options: &WatchOptions) -> RawResult<Watch<KeysSource>> {
        Ok(Watch::new(self.client, KeysWatcher::new(self.client.core().clone(), key, options.raw.clone())?))
    }
}

/// The options of a watcher.
#[derive(Debug, Clone, Default)]
#[must_use]
pub struct WatchOptions {
    pub(crate) raw: keys::WatchOptions,
}

impl WatchOptions {
    /// The defaults.
    pub fn new() -> Self {
        Self::default()
    }

    /// Starts with the first event after `index`, such as that of the get that has read the state. 0 means now.
    pub fn after_index(mut self, index: u64) -> Self {
        self.raw.after_index = index;
        self
    }

    /// Also watches everything below the key, except names that begin with an underscore.
    pub fn recursive(mut self, on: bool) -> Self {
        self.raw.recursive = on;
        self
    }

    /// Gives the whole state, with [`Action::Resync`](super::Action::Resync), in place of an error if etcd has discarded the
    /// next events.
    pub fn resync(mut self, on: bool) -> Self {
        self.raw.resync = on;
        self
    }

    /// Makes [`Watcher::ready`] tell about the history after the [index](WatchOptions::after_index). It then fails if that
    /// has been compacted. Otherwise it waits for the first event, if a key has changed since, so that `next` has that at
    /// once. Only keys that have come and gone may be later. etcd reads the watched keys for this. It needs v3.
    pub fn await_history(mut self, on: bool) -> Self {
        self.raw.awaits_history = on;
        self
    }

    /// Lets one request over v2 bring many events, which is the default. Turn it off behind a proxy that buffers responses.
    pub fn stream(mut self, on: bool) -> Self {
        self.raw.stream = on;
        self
    }

    /// The time within which the watch leaves a member that has stopped. Zero turns the checks off. Default: 10 seconds.
    pub fn idle_timeout(mut self, timeout: Duration) -> Self {
        self.raw.idle_timeout = to_limit(timeout);
        self
    }

    pub(crate) fn set_linger_ms(&mut self, ms: i64) -> RawResult<()> {
        let linger = timeout_from_ms("ms", ms)?;
        if linger > Some(MAX_LINGER) {
            return Err(RawError::invalid_argument("ms", "is more than a day"));
        }
        self.raw.linger = linger;
        Ok(())
    }
}

/// The changes to a key or tree, in order, none twice and none missing. Dropping it ends the watch.
///
/// It is a [`Stream`] of events, and a `for` loop blocks for each. Both go on after an error that
/// [is transient](Error::is_transient), and end after any other.
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// let mut watcher = client.keys().watch("/colour")?;
/// client.keys().set("/colour", "blue").wait()?;
/// assert_eq!(watcher.next().wait()?.node().unwrap().value(), b"blue");
/// # Ok::<(), etcd_client::Error>(())
/// ```
pub struct Watcher(Reader<KeysSource, Response>);

impl Watcher {
    /// Waits until etcd has accepted the watch.
    pub fn ready(&self) -> Call<()> {
        self.0.watch.ready()
    }

    /// Waits for the next event, by default without a time limit. After an error, or if the call is dropped, the next
    /// call goes on at the same event.
    #[expect(clippy::should_implement_trait, reason = "it returns a call, and `IntoIterator` gives the iterator")]
    pub fn next(&mut self) -> Call<Response> {
        self.0.next_call()
    }
}

impl Stream for Watcher {
    type Item = Result<Response>;

    fn poll_next(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Result<Response>>> {
        self.get_mut().0.poll_item(context)
    }
}

impl fmt::Debug for Watcher {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Watcher").finish_non_exhaustive()
    }
}

impl IntoIterator for Watcher {
    type Item = Result<Response>;
    type IntoIter = Events;

    fn into_iter(self) -> Events {
        Events(self)
    }
}

/// What a [`Watcher`] gives, as an iterator that blocks.
#[derive(Debug)]
pub struct Events(Watcher);

impl Iterator for Events {
    type Item = Result<Response>;

    fn next(&mut self) -> Option<Result<Response>> {
        self.0.0.wait_for_item()
    }
}

impl FusedIterator for Events {}

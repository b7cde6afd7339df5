//! What a watcher wants of the watch stream of its client, and what has come for it.

use std::collections::VecDeque;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use tokio::sync::Notify;

use crate::cluster::endpoint::Endpoint;
use crate::common::error::Error;
use crate::common::memory;
use crate::net::grpc::status::Refusal;
use crate::v3::messages::{ResponseHeader, WatchResponse};

/// What may wait for a watcher. A slow one loses its place on the stream then, so that the others need not wait for it; etcd sends
/// it anew what it did not take, so that this is not small. One answer is always let in, however large it is.
const MOST_NEWS: usize = 1024;
const MOST_WEIGHT: usize = 16 << 20;

const MOST_TOGETHER: usize = 64;

/// etcd takes so many revisions at once out of its history for a watch: one that gets fewer has got all.
const MOST_OF_HISTORY: usize = 1000;

/// A member goes through a history that is no longer in less time than lies between two questions how far the store is.
const SHORT_HISTORY: u64 = 100_000;

/// Lasts until the stream ends, or the watcher loses its place there: then it registers anew, from where it is.
pub struct WatchSlot {
    /// Of the flat keys.
    pub keys: Range<Bytes>,
    /// 0 means from now on.
    pub start_revision: u64,
    /// Within which a member that has stopped is to be noticed; None trusts every silence.
    pub idle_timeout: Option<Duration>,
    state: Mutex<State>,
    came: Notify,
}

#[derive(Default)]
struct State {
    news: VecDeque<News>,
    weight: usize,
    /// Under which the stream has it.
    id: Option<i64>,
    /// The revision of the store when the stream was last asked how far it is.
    seen: u64,
    /// Whatever happened up to this revision has come.
    complete: u64,
    /// The member had nothing more to tell when it last spoke to this watch. Nobody knows how far one is that still reads its history.
    has_caught_up: bool,
    /// Events of an answer of which the rest is still to come.
    of_unfinished: usize,
    /// The watcher has gone.
    is_left: bool,
}

/// What the stream brings.
pub enum News {
    /// A member has registered the watch. What happens behind the revision of this header will come.
    Begun(ResponseHeader, Arc<Endpoint>),
    Events(WatchResponse),
    /// Nothing more will come.
    Ended(SlotEnd),
}

#[derive(Clone)]
pub enum SlotEnd {
    /// The stream is gone, or has lost its member.
    Interrupted,
    /// More has come than may wait.
    TooSlow,
    /// What comes next is gone. The history begins at this revision.
    Compacted(u64),
    /// The reader has to know why. Shared, because thousands may hear of it.
    Failed(Arc<Error>),
    /// etcd has refused the watch, or the login for it. The watcher may word the error for its own API.
    Refused(Arc<(Refusal, Error)>),
    /// There is nobody any more who could register it.
    Over,
}

/// The watcher did not take what had come.
#[derive(Debug, PartialEq, Eq)]
pub struct TooSlow;

impl WatchSlot {
    pub fn new(keys: Range<Bytes>, start_revision: u64, idle_timeout: Option<Duration>) -> WatchSlot {
        let (state, came) = (Mutex::default(), Notify::new());
        WatchSlot { keys, start_revision, idle_timeout, state, came }
    }

    /// What has come next. For the watcher alone.
    pub async fn next(&self) -> News {
        loop {
            if let Some(news) = self.take() {
                return news;
            }
            self.came.notified().await;
        }
    }

    fn take(&self) -> Option<News> {
        let mut state = self.state();
        let mut news = state.news.pop_front()?;
        // What has come one by one in a burst is taken together, and asked about together.
        while let (News::Events(first), Some(News::Events(next))) = (&mut news, state.news.front_mut())
            && first.events.len() < MOST_TOGETHER
            && memory::grow(&mut first.events, next.events.len(), "events").is_ok()
        {
            first.events.append(&mut next.events);
            first.fragment = next.fragment;
            state.news.pop_front();
        }
        state.weight = state.weight.saturating_sub(news.weight());
        if state.news.is_empty() {
            // It would keep what the largest burst needed.
            state.news = VecDeque::new();
        }
        Some(news)
    }

    /// The watch has an id from now on.
    pub fn begun(&self, id: i64, header: ResponseHeader, endpoint: &Arc<Endpoint>) {
        let mut state = self.state();
        state.id = Some(id);
        let now = u64::try_from(header.revision).unwrap_or(0);
        state.has_caught_up = self.start_revision == 0 || now.saturating_sub(self.start_revision) < SHORT_HISTORY;
        drop(state);
        self.put(News::Begun(header, endpoint.clone()));
    }

    /// Where more waits already than may wait, the watcher hears of that in place of the events.
    pub fn events(&self, answer: WatchResponse) -> Result<(), TooSlow> {
        let (count, is_unfinished) = (answer.events.len(), answer.fragment);
        let news = News::Events(answer);
        let mut state = self.state();
        let count = state.of_unfinished.saturating_add(count);
        state.of_unfinished = if is_unfinished { count } else { 0 };
        state.has_caught_up = !is_unfinished && count < MOST_OF_HISTORY;
        let has_room = state.has_room_for(news.weight());
        drop(state);
        if has_room {
            self.put(news);
            return Ok(());
        }
        self.end(SlotEnd::TooSlow);
        Err(TooSlow)
    }

    pub fn end(&self, ending: SlotEnd) {
        self.put(News::Ended(ending));
    }

    fn put(&self, news: News) {
        let mut state = self.state();
        state.weight = state.weight.saturating_add(news.weight());
        state.news.push_back(news);
        drop(state);
        self.came.notify_one();
    }

    /// The stream has said, in its order, that everything up to `revision` has come.
    pub fn is_complete_until(&self, revision: u64) {
        let mut state = self.state();
        state.complete = state.complete.max(revision);
        state.has_caught_up = true;
    }

    /// The store was at `revision` just now. Until etcd 3.4.25 and 3.5.8 that is said out of order, and to those too that still read
    /// their history: for the others, what was there when the stream was asked before has come since.
    pub fn store_is_at(&self, revision: u64) {
        let mut state = self.state();
        if state.has_caught_up {
            state.complete = state.complete.max(state.seen);
        }
        state.seen = revision;
    }

    /// Up to which revision nothing is missing behind what was taken.
    pub fn complete_until(&self) -> u64 {
        self.state().complete
    }

    /// Nobody will take anything any more.
    pub fn leave(&self) {
        let mut state = self.state();
        state.is_left = true;
        (state.news, state.weight) = (VecDeque::new(), 0);
    }

    pub fn is_left(&self) -> bool {
        self.state().is_left
    }

    pub fn id(&self) -> Option<i64> {
        self.state().id
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    /// With room for the word that there was none.
    fn has_room_for(&mut self, weight: usize) -> bool {
        let fits = self.news.len() < MOST_NEWS && self.weight.saturating_add(weight) <= MOST_WEIGHT;
        (fits || self.news.is_empty()) && self.news.try_reserve(2).is_ok()
    }
}

impl News {
    fn weight(&self) -> usize {
        let News::Events(answer) = self else { return 0 };
        let of = |bytes: &Bytes| bytes.len();
        let kvs = answer.events.iter().flat_map(|event| [&event.kv, &event.prev_kv]).flatten();
        kvs.map(|kv| of(&kv.key).saturating_add(of(&kv.value)).saturating_add(200)).sum()
    }
}

#[cfg(test)]
mod tests {
    use std::time::Instant;

    use super::*;
    use crate::net::url::Url;
    use crate::rt::park::wait_until;
    use crate::v3::messages::{Event, KeyValue};

    fn registration() -> WatchSlot {
        WatchSlot::new(Bytes::new()..Bytes::new(), 0, None)
    }

    fn events(bytes: usize) -> WatchResponse {
        let kv = KeyValue { value: vec![0; bytes].into(), ..Default::default() };
        WatchResponse { events: vec![Event { kv: Some(kv), ..Default::default() }], ..Default::default() }
    }

    fn next(registration: &WatchSlot) -> Option<News> {
        wait_until(registration.next(), Some(Instant::now()))
    }

    #[test]
    fn a_watcher_that_takes_nothing_hears_behind_all_that_waits_that_it_was_too_slow() {
        for (bytes, most) in [(0, MOST_NEWS), (MOST_WEIGHT / 2, 1), (2 * MOST_WEIGHT, 1)] {
            let registration = registration();
            let taken = std::iter::from_fn(|| registration.events(events(bytes)).ok()).count();
            assert_eq!(taken, most, "of {bytes} bytes");
            let mut events = 0;
            let ending = loop {
                match next(&registration) {
                    Some(News::Events(answer)) => events += answer.events.len(),
                    ending => break ending,
                }
            };
            assert!(events == taken && matches!(ending, Some(News::Ended(SlotEnd::TooSlow))));
            assert!(next(&registration).is_none());
        }
    }

    fn begun(start_revision: u64, now: i64) -> WatchSlot {
        let registration = WatchSlot::new(Bytes::new()..Bytes::new(), start_revision, None);
        let endpoint = Arc::new(Url::parse("http://127.0.0.1:1").map(Endpoint::new).expect("an endpoint"));
        registration.begun(7, ResponseHeader { revision: now, ..Default::default() }, &endpoint);
        registration
    }

    /// How far a watch is that is told twice how far the store is.
    fn complete_until(registration: &WatchSlot) -> u64 {
        [500_000, 600_000].into_iter().for_each(|revision| registration.store_is_at(revision));
        registration.complete_until()
    }

    #[test]
    fn a_quiet_watch_moves_to_where_the_store_was_one_question_ago() {
        for start_revision in [0, 399_000, 400_001] {
            let registration = begun(start_revision, 400_000);
            registration.store_is_at(400_010);
            assert_eq!(registration.complete_until(), 0, "an event of before may still be on its way");
            assert_eq!(complete_until(&registration), 500_000);
            registration.is_complete_until(650_000);
            registration.is_complete_until(640_000);
            assert_eq!(registration.complete_until(), 650_000);
        }
    }

    #[test]
    fn a_watch_moves_only_when_it_has_read_its_history() {
        let registration = begun(1, 400_000);
        assert_eq!(complete_until(&registration), 0, "the first events may take a while to be found");
        let answer = |count, fragment| WatchResponse { events: vec![Event::default(); count], fragment, ..events(0) };
        for answer in [answer(MOST_OF_HISTORY, false), answer(900, true)] {
            registration.events(answer).expect("room");
            assert_eq!(complete_until(&registration), 0);
        }
        registration.events(answer(100, false)).expect("room");
        assert_eq!(complete_until(&registration), 0, "1000 in two parts");
        registration.events(answer(999, false)).expect("room");
        assert_eq!(complete_until(&registration), 600_000);
    }
}

//! The channels of a client's lanes, or of its background thread. Calls that find none at the same time open only one.

use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use tokio::sync::Notify;

use super::channel::Channel;
use super::channel_list::{ChannelList, Demand, Found, MAX_BUSY_CHANNELS};
use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;
use crate::ffi::processor;
use crate::net::url::Origin;
use crate::rt::clock;
use crate::rt::future::{BoxFuture, First, first};

/// How long calls wait for a connection that another call is opening, whose thread may be stuck. Then one more tries,
/// and the others wait four times as long for either.
const FIRST_CONNECT_WAIT: Duration = Duration::from_millis(100);
const MAX_GROWTH_STEPS: usize = 4;

#[derive(Default)]
pub struct Channels {
    state: Mutex<State>,
    connect_ended: Notify,
}

#[derive(Default)]
struct State {
    open: ChannelList,
    /// Oldest first.
    connecting: Vec<Arc<Connecting>>,
    connects_begun: u64,
}

struct Connecting {
    origin: Arc<Origin>,
    number: u64,
    /// When another call tries too.
    overdue_at: Instant,
    error: OnceLock<Error>,
}

/// Ends a `Connecting`, however its call ends.
struct ConnectGuard<'a>(&'a Channels, Arc<Connecting>);

impl Channels {
    /// Returns an open channel for a request, unless it is better to open another.
    pub fn find(&self, origin: &Arc<Origin>, is_large_request: bool) -> Found {
        self.state.lock().find(origin, is_large_request)
    }

    /// Like `find`, for a call that opens no channel. After None, the next `find` tells what to open.
    pub fn find_ready(&self, origin: &Arc<Origin>, is_large_request: bool, now: Instant) -> Option<Arc<Channel>> {
        let demand = Demand { origin, is_large_request, may_open: false, processor: processor::current(), now };
        match self.state.lock().open.find(demand) {
            Found::Channel(channel) => Some(channel),
            Found::Crowded | Found::Nothing => None,
        }
    }

    /// Returns a channel after `find` had none: that of another call which is connecting, or the result of `connect`.
    /// `can_inherit` says whether the failure of another call would be this one's too.
    pub async fn open(
        &self,
        origin: &Arc<Origin>,
        is_large_request: bool,
        can_inherit: impl Fn(&Error) -> bool,
        connect: BoxFuture<'_, Result<Arc<Channel>>>,
    ) -> Result<Arc<Channel>> {
        let begun_before = self.state.lock().connects_begun;
        let guard = loop {
            let connect_ended = pin!(self.connect_ended.notified());
            let awaited = {
                let mut state = self.state.lock();
                if let Some(channel) = state.find_any(origin, is_large_request) {
                    return Ok(channel);
                }
                match state.connect_to_await(origin, is_large_request) {
                    Some(awaited) => awaited,
                    None => break ConnectGuard(self, state.begin_connect(origin)),
                }
            };
            first(connect_ended, pin!(clock::sleep_until(awaited.overdue_at))).await;
            // If calls took turns at a server that fails, their waits would add up. An older failure may be outdated.
            if let Some(error) = awaited.error.get().filter(|error| awaited.number > begun_before && can_inherit(error))
            {
                return Err(error.clone());
            }
        };
        let found_meanwhile = async {
            loop {
                let connect_ended = self.connect_ended.notified();
                if !is_large_request && let Some(channel) = self.state.lock().find_any(origin, false) {
                    return channel;
                }
                // A channel that was silent may have got its answer.
                first(pin!(connect_ended), pin!(clock::sleep(FIRST_CONNECT_WAIT))).await;
            }
        };
        let channel = match first(pin!(found_meanwhile), pin!(connect)).await {
            First::Left(channel) => return Ok(channel),
            First::Right(connected) => connected.inspect_err(|error| _ = guard.1.error.set(error.clone()))?,
        };
        let mut state = self.state.lock();
        Ok(state.find_any(origin, is_large_request).unwrap_or_else(|| {
            state.open.add(origin, &channel, false);
            channel
        }))
    }

    /// Adds the channel that `Found::Crowded` asked for.
    pub fn add_parallel(&self, origin: &Arc<Origin>, channel: &Arc<Channel>) {
        self.state.lock().open.add(origin, channel, true);
    }

    /// Makes later calls to this origin open a new channel. Running calls keep theirs.
    pub fn forget(&self, origin: &Origin) {
        self.state.lock().open.forget(origin);
    }

    /// Drops the channels that have been unused for `idle_timeout`. Returns the earliest last use among the rest.
    pub fn close_expired(&self, now: Instant, idle_timeout: Duration) -> Option<Instant> {
        self.state.lock().open.close_expired(now, idle_timeout)
    }
}

impl State {
    fn find(&mut self, origin: &Arc<Origin>, is_large_request: bool) -> Found {
        let (processor, now) = (processor::current(), clock::now());
        self.open.find(Demand { origin, is_large_request, may_open: true, processor, now })
    }

    /// Like `find`, for a call that opens no parallel channel.
    fn find_any(&mut self, origin: &Arc<Origin>, is_large_request: bool) -> Option<Arc<Channel>> {
        loop {
            match self.find(origin, is_large_request) {
                Found::Channel(channel) => return Some(channel),
                Found::Crowded => {}
                Found::Nothing => return None,
            }
        }
    }

    /// Returns None if the call should connect itself. A large request wants a channel of its own.
    fn connect_to_await(&self, origin: &Origin, is_large_request: bool) -> Option<Arc<Connecting>> {
        let newest = self.connecting_to(origin).next_back().filter(|newest| clock::now() < newest.overdue_at)?;
        (!is_large_request || self.connecting_to(origin).count() >= MAX_BUSY_CHANNELS).then(|| newest.clone())
    }

    fn connecting_to(&self, origin: &Origin) -> impl DoubleEndedIterator<Item = &Arc<Connecting>> {
        self.connecting.iter().filter(move |connecting| *connecting.origin == *origin)
    }

    fn begin_connect(&mut self, origin: &Arc<Origin>) -> Arc<Connecting> {
        let steps = self.connecting_to(origin).count().min(MAX_GROWTH_STEPS);
        let overdue_at = clock::now() + FIRST_CONNECT_WAIT * (1 << (2 * steps));
        self.connects_begun += 1;
        let (origin, number) = (origin.clone(), self.connects_begun);
        let connecting = Arc::new(Connecting { origin, number, overdue_at, error: OnceLock::new() });
        self.connecting.push(connecting.clone());
        connecting
    }
}

impl Drop for ConnectGuard<'_> {
    fn drop(&mut self) {
        self.0.state.lock().connecting.retain(|other| !Arc::ptr_eq(other, &self.1));
        self.0.connect_ended.notify_waiters();
    }
}

#[cfg(test)]
#[path = "sharing_tests.rs"]
pub(super) mod tests;

//! The channels of a client, and the choice among them. Calls that find none at
//! the same time open only one.
//!
//! A call takes the oldest channel that is free, so there is usually one per endpoint. Another is opened while that one
//! carries a large message, is silent, or has reached the server's limit. Such extra channels then expire.

use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use tokio::sync::Notify;

use super::channel::{Availability, Channel};
use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;
use crate::net::dns::addresses::Route;
use crate::net::permits::PERMITS_PER_ORIGIN;
use crate::net::url::Origin;
use crate::rt::clock;
use crate::rt::future::{BoxFuture, First, first};

/// How long calls wait for a connection that another call is opening, which may have lost a packet. Then one more tries,
/// and the others wait four times as long for either.
const FIRST_CONNECT_WAIT: Duration = Duration::from_millis(100);
const MAX_GROWTH_STEPS: usize = 4;

#[derive(Default)]
pub struct Channels {
    state: Mutex<State>,
    connect_ended: Notify,
    /// Made when a call first has to wait for a stream, so that other clients pay nothing for it.
    call_ended: OnceLock<Notify>,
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
    pub fn find(&self, origin: &Arc<Origin>, is_large_request: bool) -> Option<Arc<Channel>> {
        self.state.lock().open.find(origin, is_large_request)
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
                if let Some(channel) = state.open.find(origin, is_large_request) {
                    return Ok(channel);
                }
                match state.connect_to_await(origin, is_large_request) {
                    Some(awaited) => Some(awaited),
                    None if state.open.full(origin).count() + state.connecting_to(origin).count()
                        > MAX_BUSY_CHANNELS =>
                    {
                        None
                    }
                    None => break ConnectGuard(self, state.begin_connect(origin)),
                }
            };
            let Some(awaited) = awaited else {
                let call_ended = pin!(self.call_ended.get_or_init(Notify::new).notified());
                _ = clock::timeout(FIRST_CONNECT_WAIT, first(connect_ended, call_ended)).await;
                continue;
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
                if !is_large_request && let Some(channel) = self.state.lock().open.find(origin, false) {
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
        Ok(self.add(origin, is_large_request, channel))
    }

    /// Keeps a new channel, unless another would do as well. Returns the one to use.
    pub fn add(&self, origin: &Arc<Origin>, is_large_request: bool, channel: Arc<Channel>) -> Arc<Channel> {
        let open = &mut self.state.lock().open;
        // A name may have led on to an address that already has all its channels. The request then waits for one of those.
        let other = open.find(origin, is_large_request).or_else(|| open.full(origin).nth(MAX_BUSY_CHANNELS).cloned());
        other.unwrap_or_else(|| {
            // Those of endpoints and addresses that the client has left would otherwise stay.
            open.0.retain(|entry| !entry.channel.is_retired());
            open.0.push(Entry { origin: origin.clone(), channel: channel.clone() });
            self.connect_ended.notify_waiters();
            channel
        })
    }

    /// Passes the stream of a call on to one that waits for it.
    pub fn on_call_ended(&self) {
        self.call_ended.get().into_iter().for_each(Notify::notify_one);
    }

    /// Any channel that takes a request, however busy it is.
    pub fn find_busy(&self, origin: &Arc<Origin>) -> Option<Arc<Channel>> {
        let takes_call = |entry: &&Entry| {
            entry.leads_to(origin)
                && matches!(entry.channel.availability(false, clock::now()), Availability::Free | Availability::Busy(_))
        };
        self.state.lock().open.0.iter().rfind(takes_call).map(|entry| entry.channel.clone())
    }

    /// Makes later calls to this origin open a new channel. Running calls keep theirs.
    pub fn forget(&self, origin: &Origin) {
        self.state.lock().open.forget(origin);
    }

    /// Like `forget`, for the channels that have no call. The others show by their silence whether they are dead.
    pub fn forget_idle(&self, origin: &Origin) {
        self.state.lock().open.0.retain(|entry| *entry.origin != *origin || !entry.is_idle());
    }
}

impl State {
    /// Returns None if the call should connect itself. A large request wants a channel of its own.
    fn connect_to_await(&self, origin: &Arc<Origin>, is_large_request: bool) -> Option<Arc<Connecting>> {
        let newest = self.connecting_to(origin).next_back().filter(|newest| clock::now() < newest.overdue_at)?;
        // The list has one reference, and so has each call that will want a stream. Overdue connections count too, or
        // a server that cannot be reached would get as many again whenever one is overdue.
        let calls: usize = self.connecting_to(origin).map(|connecting| Arc::strong_count(connecting) - 1).sum();
        let connections = self.connecting_to(origin).count();
        let has_room = !is_large_request && calls < connections.saturating_mul(self.open.max_streams(origin));
        (has_room || connections >= MAX_BUSY_CHANNELS).then(|| newest.clone())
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

/// With this many channels to one origin, a call shares a busy one, or waits until a full one has room.
const MAX_BUSY_CHANNELS: usize = PERMITS_PER_ORIGIN;

/// With this many silent ones, it is the server that is slow and not a connection. A call then shares the newest.
const MAX_SILENT_CHANNELS: usize = 4;

/// Oldest first.
#[derive(Default)]
struct ChannelList(Vec<Entry>);

struct Entry {
    origin: Arc<Origin>,
    channel: Arc<Channel>,
}

impl ChannelList {
    fn find(&mut self, origin: &Arc<Origin>, is_large_request: bool) -> Option<Arc<Channel>> {
        let now = clock::now();
        let mut busy = Vec::new();
        let mut position = 0;
        while let Some(entry) = self.0.get(position) {
            if entry.leads_to(origin) {
                match entry.channel.availability(is_large_request, now) {
                    Availability::Free => return Some(entry.channel.clone()),
                    Availability::Busy(calls) => {
                        busy.push((calls, entry.channel.clone()));
                        self.drop_unproven(position, now);
                    }
                    Availability::Unavailable => {}
                    Availability::Retired => {
                        self.drop_unproven(position, now);
                        self.0.remove(position);
                        continue;
                    }
                }
            }
            position += 1;
        }
        let mut silent = busy.iter().filter(|(_, channel)| channel.suspect_since(now).is_some());
        if silent.clone().count() >= MAX_SILENT_CHANNELS
            && let Some((_, newest)) = silent.next_back()
        {
            return Some(newest.clone());
        }
        let is_full = busy.len() >= MAX_BUSY_CHANNELS;
        let least_busy = busy.into_iter().filter(|_| is_full).min_by_key(|(calls, _)| *calls);
        least_busy.map(|(_, channel)| channel)
    }

    /// If the channel at `position` may be dead, drops the later ones that have not been used since it fell silent.
    /// Whatever dropped its connection may have dropped theirs, and each of them would cost another attempt.
    fn drop_unproven(&mut self, position: usize, now: Instant) {
        let Some(entry) = self.0.get(position) else { return };
        let Some(silent_since) = entry.channel.suspect_since(now) else { return };
        let (origin, mut later) = (entry.origin.clone(), self.0.split_off(position + 1));
        later.retain(|other| !other.leads_to(&origin) || !other.is_idle() || other.channel.used_at() > silent_since);
        self.0.append(&mut later);
    }

    fn full(&self, origin: &Arc<Origin>) -> impl Iterator<Item = &Arc<Channel>> {
        let channels = self.0.iter().filter(|entry| entry.leads_to(origin)).map(|entry| &entry.channel);
        channels.filter(|channel| channel.free_streams() == 0)
    }

    /// How many calls the server is known to take on one connection.
    fn max_streams(&self, origin: &Arc<Origin>) -> usize {
        let newest = self.0.iter().rfind(|entry| entry.leads_to(origin));
        newest.map_or(usize::MAX, |entry| entry.channel.max_streams())
    }

    fn forget(&mut self, origin: &Origin) {
        self.0.retain(|entry| *entry.origin != *origin);
    }
}

impl Entry {
    /// Counts references, because a call may have the channel and no stream yet.
    fn is_idle(&self) -> bool {
        Arc::strong_count(&self.channel) == 1
    }

    /// Each address of a name has its own channels, and its own limits on them.
    fn leads_to(&self, origin: &Arc<Origin>) -> bool {
        self.origin == *origin && self.channel.route.as_ref().is_none_or(Route::is_in_use)
    }
}

//! The channels of a client's lanes, or of its background thread. Calls that find none at the same time open only one.

use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tokio_util::sync::CancellationToken;

use super::channel::Channel;
use super::channel_list::{ChannelList, Demand, Found};
use crate::common::error::Result;
use crate::ffi::processor;
use crate::net::url::Origin;
use crate::rt::clock;
use crate::rt::future::{BoxFuture, First, first};

/// How long calls wait for a connection that another call is opening, whose thread may be stuck.
const MAX_CONNECT_WAIT: Duration = Duration::from_millis(100);

#[derive(Default)]
pub struct Channels(Mutex<State>);

#[derive(Default)]
struct State {
    open: ChannelList,
    connecting: Vec<Arc<Connecting>>,
}

struct Connecting {
    origin: Arc<Origin>,
    /// When other calls stop waiting for it.
    overdue_at: Instant,
    ended: CancellationToken,
}

/// Ends a `Connecting`, however its call ends.
struct ConnectGuard<'a>(&'a Channels, Arc<Connecting>);

impl Channels {
    /// Returns an open channel for a request, unless it is better to open another.
    pub fn find(&self, origin: &Arc<Origin>, is_large_request: bool) -> Found {
        self.state().find(origin, is_large_request)
    }

    /// Like `find`, for a call that opens no channel. After None, the next `find` tells what to open.
    pub fn find_ready(&self, origin: &Arc<Origin>, is_large_request: bool, now: Instant) -> Option<Arc<Channel>> {
        let demand = Demand { origin, is_large_request, may_open: false, processor: processor::current(), now };
        match self.state().open.find(demand) {
            Found::Channel(channel) => Some(channel),
            Found::Crowded | Found::Nothing => None,
        }
    }

    /// Returns a channel after `find` had none: that of another call which is connecting, or the result of `connect`.
    pub async fn open(
        &self,
        origin: &Arc<Origin>,
        is_large_request: bool,
        connect: BoxFuture<'_, Result<Arc<Channel>>>,
    ) -> Result<Arc<Channel>> {
        let mut awaited: Option<Arc<Connecting>> = None;
        let _guard = loop {
            let pending = {
                let mut state = self.state();
                if let Some(channel) = state.find_any(origin, is_large_request) {
                    return Ok(channel);
                }
                // If calls took turns at a server that fails slowly, their waits would add up.
                let may_wait = !is_large_request && awaited.is_none();
                match state.connecting.iter().find(|pending| may_wait && pending.origin == *origin) {
                    Some(pending) => pending.clone(),
                    None => break ConnectGuard(self, state.begin_connect(origin)),
                }
            };
            first(pin!(pending.ended.cancelled()), pin!(clock::sleep_until(pending.overdue_at))).await;
            awaited = Some(pending);
        };
        let opened_by_other = async {
            if let Some(pending) = awaited {
                pending.ended.cancelled().await;
                if let Some(channel) = self.state().find_any(origin, is_large_request) {
                    return channel;
                }
            }
            std::future::pending().await
        };
        // On a slow link, the other call is still ahead of this one.
        let channel = match first(pin!(opened_by_other), pin!(connect)).await {
            First::Left(channel) => return Ok(channel),
            First::Right(connected) => connected?,
        };
        let mut state = self.state();
        Ok(state.find_any(origin, is_large_request).unwrap_or_else(|| {
            state.open.add(origin, &channel, false);
            channel
        }))
    }

    /// Adds the channel that `Found::Crowded` asked for.
    pub fn add_parallel(&self, origin: &Arc<Origin>, channel: &Arc<Channel>) {
        self.state().open.add(origin, channel, true);
    }

    /// Makes later calls to this origin open a new channel. Running calls keep theirs.
    pub fn forget(&self, origin: &Origin) {
        self.state().open.forget(origin);
    }

    /// Drops the channels that have been unused for `idle_timeout`. Returns the earliest last use among the rest.
    pub fn close_expired(&self, now: Instant, idle_timeout: Duration) -> Option<Instant> {
        self.state().open.close_expired(now, idle_timeout)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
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

    fn begin_connect(&mut self, origin: &Arc<Origin>) -> Arc<Connecting> {
        let (overdue_at, ended) = (clock::now() + MAX_CONNECT_WAIT, CancellationToken::new());
        let connecting = Arc::new(Connecting { origin: origin.clone(), overdue_at, ended });
        self.connecting.push(connecting.clone());
        connecting
    }
}

impl Drop for ConnectGuard<'_> {
    fn drop(&mut self) {
        self.0.state().connecting.retain(|other| !Arc::ptr_eq(other, &self.1));
        self.1.ended.cancel();
    }
}

#[cfg(test)]
#[path = "sharing_tests.rs"]
pub(super) mod tests;

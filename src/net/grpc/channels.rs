//! The open channels of a client's lanes, or of its background thread, and the choice among them.
//!
//! A call takes the oldest channel that is free, so there is usually one per endpoint. Another is opened while that one
//! carries a large message, is silent, or has reached the server's limit. Such extra channels then expire.

use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tokio_util::sync::CancellationToken;

use super::channel::{Availability, Channel};
use crate::common::error::Result;
use crate::net::slots::SLOTS_PER_ORIGIN;
use crate::net::url::Origin;
use crate::rt::clock;
use crate::rt::future::{BoxFuture, First, first};

/// With this many channels to one origin, a call shares a busy one.
const MAX_BUSY_CHANNELS: usize = SLOTS_PER_ORIGIN;

/// How long calls wait for a connection that another call is opening, whose thread may be stuck.
const MAX_CONNECT_WAIT: Duration = Duration::from_millis(100);

#[derive(Default)]
pub struct Channels(Mutex<ChannelList>);

#[derive(Default)]
struct ChannelList {
    /// Oldest first.
    open: Vec<(Arc<Origin>, Arc<Channel>)>,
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
    pub fn find(&self, origin: &Arc<Origin>, is_large_request: bool) -> Option<Arc<Channel>> {
        self.list().find(origin, is_large_request)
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
                let mut list = self.list();
                if let Some(channel) = list.find(origin, is_large_request) {
                    return Ok(channel);
                }
                // If calls took turns at a server that fails slowly, their waits would add up.
                let may_wait = !is_large_request && awaited.is_none();
                match list.connecting.iter().find(|pending| may_wait && pending.origin == *origin) {
                    Some(pending) => pending.clone(),
                    None => break ConnectGuard(self, list.begin_connect(origin)),
                }
            };
            first(pin!(pending.ended.cancelled()), pin!(clock::sleep_until(pending.overdue_at))).await;
            awaited = Some(pending);
        };
        let opened_by_other = async {
            if let Some(pending) = awaited {
                pending.ended.cancelled().await;
                if let Some(channel) = self.find(origin, is_large_request) {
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
        let mut list = self.list();
        Ok(list.find(origin, is_large_request).unwrap_or_else(|| {
            list.add(origin, &channel);
            channel
        }))
    }

    /// Makes later calls to this origin open a new channel. Running calls keep theirs.
    pub fn forget(&self, origin: &Origin) {
        self.list().open.retain(|(known, _)| **known != *origin);
    }

    /// Drops the channels that have been unused for `idle_timeout`. Returns the earliest last use among the rest.
    pub fn close_expired(&self, now: Instant, idle_timeout: Duration) -> Option<Instant> {
        let open = &mut self.list().open;
        open.retain(|(_, channel)| now.saturating_duration_since(channel.used_at()) < idle_timeout);
        open.iter().map(|(_, channel)| channel.used_at()).min()
    }

    fn list(&self) -> MutexGuard<'_, ChannelList> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl ChannelList {
    fn find(&mut self, origin: &Arc<Origin>, is_large_request: bool) -> Option<Arc<Channel>> {
        let (now, mut free, mut busy) = (clock::now(), None, Vec::new());
        self.open.retain(|(known, channel)| {
            if free.is_none() && (Arc::ptr_eq(known, origin) || known == origin) {
                match channel.availability(is_large_request, now) {
                    Availability::Free => free = Some(channel.clone()),
                    Availability::Busy(calls) => busy.push((calls, channel.clone())),
                    Availability::Unavailable => {}
                    Availability::Retired => return false,
                }
            }
            true
        });
        if free.is_some() || busy.len() < MAX_BUSY_CHANNELS {
            return free;
        }
        busy.into_iter().min_by_key(|(calls, _)| *calls).map(|(_, channel)| channel)
    }

    /// Without a stream limit, a new channel would attract every waiting call and then turn most of them away.
    fn add(&mut self, origin: &Arc<Origin>, channel: &Arc<Channel>) {
        let mut others = self.open.iter().rev().filter(|(known, _)| known == origin);
        if let Some(limit) = others.find_map(|(_, other)| other.with_connection(|other| other.stream_limit())) {
            channel.with_connection(|connection| connection.inherit_stream_limit(limit));
        }
        self.open.push((origin.clone(), channel.clone()));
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
        self.0.list().connecting.retain(|other| !Arc::ptr_eq(other, &self.1));
        self.1.ended.cancel();
    }
}

#[cfg(test)]
#[path = "sharing_tests.rs"]
mod tests;

//! Gets a channel to a server of the right cluster: opens one, or makes do with an open one if no other can be had.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::channel::{Channel, SILENCE_LIMIT, Sharing};
use super::error::ConnectionError;
use super::request::Authority;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::exchange::{Sender, suspend_if_expired, timeout, within};
use crate::net::message::Target;
use crate::net::pool::Pool;
use crate::net::socket::Socket;
use crate::net::tls::Alpn;
use crate::net::transport::Transport;
use crate::rt::clock;
use crate::rt::future::{BoxFuture, hedge};

/// How many connections may turn out to be useless. Other calls may take their streams first, so this is generous.
const MAX_TRIES: usize = 100;

/// Later tries have a channel of their own, on which no other call can overtake the query.
const MAX_SHARED_TRIES: usize = 2;

/// How long a new connection may take before an open one is tried beside it, and how long that has to answer.
const SHARE_AFTER: Duration = Duration::from_millis(500);

impl Sender<'_> {
    /// Returns a channel to a server of the target's cluster.
    pub(super) async fn verified_channel(
        &self,
        mut found: Option<Arc<Channel>>,
        is_large_request: bool,
        target: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<Arc<Channel>, Error> {
        let mut tries = 0;
        loop {
            tries += 1;
            let goes_alone = tries > MAX_SHARED_TRIES;
            let channel = match found.take() {
                Some(channel) => channel,
                None => self.channel(is_large_request || goes_alone, target, budget, started).await?,
            };
            if self.is_verified(&channel, target) {
                return Ok(channel);
            }
            // It was opened for a cluster that the client has left, and must not lead it back there.
            if channel.cluster.get().is_some() && tries < MAX_TRIES {
                channel.retire();
                continue;
            }
            let may_be_stale = channel.opened_at < started || channel.has_answered();
            match self.check_cluster_id_by_grpc(&channel, target, budget, started).await {
                Ok(()) => return Ok(channel),
                Err(error) if tries >= MAX_TRIES => return Err(error),
                // It was closed while idle, which says nothing about the server.
                Err(_) if may_be_stale && channel.is_retired() => {}
                // The server may take only one request on each connection.
                Err(_) if !goes_alone && channel.is_going_away() && !channel.has_complaint() => {}
                // The connection had no stream for the query. A failure after sending would have retired it.
                Err(error) if error.status() == Status::Io && !channel.is_retired() => {}
                Err(error) => {
                    channel.retire();
                    return Err(error);
                }
            }
        }
    }

    /// Whether the channel's server is known to be one that the request may go to.
    pub(super) fn is_verified(&self, channel: &Channel, target: &Target) -> bool {
        match (self.own_cluster.expected_id(target), channel.cluster.get()) {
            (Some(expected), Some(known)) => known == expected,
            (None, None) if channel.is_checked() => true,
            _ => !self.own_cluster.needs_check(target),
        }
    }

    /// Opens a channel for one task alone. At an endpoint of the application, the caller checks the cluster by the
    /// first response.
    pub async fn own_channel(self, target: &Target, budget: &Budget) -> Result<Arc<Channel>, Error> {
        let (target, started) = (&target.for_any_cluster(), clock::now());
        let opening =
            self.or_open_channel(target, Box::pin(self.connect_verified(target, budget, started, Sharing::OneTask)));
        let opened = within(budget.connect_limit(started, started), opening).await;
        opened.unwrap_or_else(|limit| Err(timeout(target, limit, started, "connecting")))
    }

    /// Returns an open channel, or opens one.
    pub async fn channel(
        &self,
        is_large_request: bool,
        target: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<Arc<Channel>, Error> {
        suspend_if_expired(budget.deadline).await;
        let limit = budget.connect_limit(clock::now(), started);
        let connect = Box::pin(self.open_in_task(target, budget, open_for_calls, keep_for_calls));
        // A server of another cluster may still serve a call that names it.
        let can_inherit = |error: &Error| error.status() != Status::InvalidResponse || target.is_for_own_cluster;
        let opening = self.pool.channels().open(&target.origin, is_large_request, can_inherit, connect);
        let opened = within(limit, self.or_open_channel(target, Box::pin(opening))).await;
        opened.unwrap_or_else(|limit| Err(timeout(target, limit, started, "connecting")))
    }

    /// A new connection needs a descriptor, a valid certificate and a server that takes one more. An open one does not.
    async fn or_open_channel(
        &self,
        target: &Target,
        opening: BoxFuture<'_, Result<Arc<Channel>, Error>>,
    ) -> Result<Arc<Channel>, Error> {
        let opened = async {
            match opening.await {
                Ok(channel) => Ok(channel),
                Err(error) => self.answering_channel(target).await.ok_or(error),
            }
        };
        let patience = SHARE_AFTER
            + self.pool.channels().find_busy(&target.origin).map_or(Duration::ZERO, |open| 4 * open.round_trip());
        let open = async {
            self.answering_channel(target)
                .await
                .ok_or_else(|| Error::new(Status::Connect, "no open connection answers"))
        };
        hedge(opened, patience, open).await
    }

    async fn answering_channel(&self, target: &Target) -> Option<Arc<Channel>> {
        let channel = self.pool.channels().find_busy(&target.origin)?;
        let asking = self.own_cluster.query().send_grpc(channel.clone());
        matches!(clock::timeout(SHARE_AFTER + channel.round_trip(), asking).await, Ok(Ok(_))).then_some(channel)
    }

    /// Checks the cluster before other calls get the channel, or each of them would.
    async fn connect_verified(
        &self,
        target: &Target,
        budget: &Budget,
        started: Instant,
        sharing: Sharing,
    ) -> Result<Arc<Channel>, Error> {
        let channel = self.connect_grpc(target, sharing).await?;
        if self.own_cluster.needs_check(target) {
            self.check_cluster_id_by_grpc(&channel, target, budget, started).await?;
        }
        Ok(channel)
    }

    /// Opens a channel. Even a plain one tunnels through a proxy, because proxies do not take HTTP/2 requests.
    pub fn connect_grpc<'a>(
        &'a self,
        target: &'a Target,
        sharing: Sharing,
    ) -> BoxFuture<'a, Result<Arc<Channel>, Error>> {
        Box::pin(async move {
            let (origin, addresses) = (&target.origin, target.addresses.as_ref());
            self.pool.count_connect();
            self.connector
                .tunnel(origin, addresses, Alpn::Http2, &|transport| {
                    Box::pin(self.start_http2(transport, target, sharing))
                })
                .await
        })
    }

    async fn start_http2(
        &self,
        transport: Transport,
        target: &Target,
        sharing: Sharing,
    ) -> Result<Arc<Channel>, Error> {
        let stream = self.connector.secure(&target.origin, transport, Alpn::Http2).await?;
        let invalid =
            |error| Error::new(Status::InvalidArgument, format!("the host cannot stand in a request: {error}"));
        let authority = Authority {
            host: target.host_header.parse().map_err(invalid)?,
            is_encrypted: target.origin.scheme.is_encrypted(),
            headers: self.own_cluster.has_endpoint(&target.origin).then(|| self.connector.headers.clone()),
            has_eavesdropper: self.connector.proxies.eavesdropper(&target.origin).is_some(),
        };
        let opened = clock::timeout(SILENCE_LIMIT, Channel::open(Socket::new(stream), authority, sharing)).await;
        let opened = opened.unwrap_or(Err(ConnectionError::Silent(SILENCE_LIMIT)));
        opened.map_err(|error| self.explain_grpc_error(error, target, "before the answer"))
    }
}

fn open_for_calls<'a>(sender: Sender<'a>, target: &'a Target) -> BoxFuture<'a, Result<Arc<Channel>, Error>> {
    Box::pin(async move { sender.connect_verified(target, &Budget::default(), clock::now(), Sharing::Calls).await })
}

fn keep_for_calls(pool: &Pool, target: &Target, channel: Arc<Channel>) {
    pool.channels().add(&target.origin, false, channel);
}

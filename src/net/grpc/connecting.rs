//! Gets a channel for a request that has found none ready: opens one, and checks the cluster of its server.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::channel::{Channel, Sharing};
use super::channel_list::Found;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::cluster_id::ClusterId;
use crate::net::deadline::Budget;
use crate::net::exchange::{Session, suspend_if_expired, within};
use crate::net::http_errors::timeout;
use crate::net::message::Target;
use crate::rt::{clock, lane};

/// How many connections a request tries in all. Other calls may take a connection's last stream first, which is no
/// fault of the server, so this limit is generous.
pub(super) const MAX_TRIES: usize = 100;

/// How long a call tries to open a parallel channel. Where connecting is slower, the network decides a call's time.
const MAX_PARALLEL_CONNECT: Duration = Duration::from_millis(50);

/// A call whose attempt has less time left opens no parallel channel.
const MIN_TIME_FOR_PARALLEL: Duration = Duration::from_millis(500);

impl Session<'_> {
    /// Returns a channel to a server of the target's cluster.
    pub(super) async fn verified_channel(
        &self,
        found: Found,
        is_large_request: bool,
        target: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<Arc<Channel>, Error> {
        let mut first = match found {
            Found::Channel(channel) => Some(channel),
            Found::Crowded => self.open_parallel(target, budget, started).await,
            Found::Nothing => None,
        };
        let mut tries = 0;
        loop {
            tries += 1;
            let channel = match first.take() {
                Some(channel) => channel,
                None => self.channel(is_large_request, target, budget, started).await?,
            };
            let Some(cluster) = target.cluster.filter(|_| !is_verified(&channel, target.cluster)) else {
                return Ok(channel);
            };
            let was_used = channel.with_connection(|connection| connection.has_answered());
            let is_retired = || channel.with_connection(|connection| connection.is_retired());
            match self.check_cluster_id_by_grpc(&channel, cluster, target, budget, started).await {
                Ok(()) => return Ok(channel),
                Err(error) if tries >= MAX_TRIES => return Err(error),
                // It was closed while idle, which says nothing about the server.
                Err(_) if was_used && is_retired() => {}
                // The connection had no stream for the query. A failure after sending would have retired it.
                Err(error) if error.status() == Status::Io && !is_retired() => {}
                Err(error) => {
                    channel.retire();
                    return Err(error);
                }
            }
        }
    }

    /// Opens a parallel channel if that is quick and the call has time to spare. The call does not depend on it.
    async fn open_parallel(&self, target: &Target, budget: &Budget, started: Instant) -> Option<Arc<Channel>> {
        let now = clock::now();
        let until = budget.connect_until(budget.connect_limit(now, started));
        if !lane::shares_sockets() || until.is_some_and(|until| until < now + MIN_TIME_FOR_PARALLEL) {
            return None;
        }
        let open = Box::pin(async {
            let until = Some(now + MAX_PARALLEL_CONNECT);
            let channel = self.connector.connect_grpc(target, until, Sharing::Threads).await.ok()?;
            // A balancer may accept a connection that it does not serve, so no call gets it before it has responded.
            let reported = self.connector.cluster_id_query.send_grpc(channel.clone()).await.ok()?;
            if let Some(cluster) = target.cluster {
                cluster.verify(reported, &target.origin).ok()?;
                channel.cluster.get_or_init(|| cluster);
            }
            Some(channel)
        });
        let channel = clock::timeout(MAX_PARALLEL_CONNECT, open).await.ok()??;
        self.pool.channels().add_parallel(&target.origin, &channel);
        Some(channel)
    }

    /// Opens a channel for one task alone, to a server of the target's cluster.
    pub async fn own_channel(self, target: &Target, budget: &Budget) -> Result<Arc<Channel>, Error> {
        let started = clock::refresh();
        let limit = budget.connect_limit(started, started);
        let opening = async {
            let channel = self.connector.connect_grpc(target, budget.connect_until(limit), Sharing::OneTask).await?;
            if let Some(cluster) = target.cluster {
                self.check_cluster_id_by_grpc(&channel, cluster, target, budget, started).await?;
            }
            Ok(channel)
        };
        within(limit, opening).await.unwrap_or_else(|limit| Err(timeout(target, limit, started, "connecting")))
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
        let sharing = if lane::shares_sockets() { Sharing::Threads } else { Sharing::Tasks };
        let connect = Box::pin(self.connector.connect_grpc(target, budget.connect_until(limit), sharing));
        let opened = within(limit, self.pool.channels().open(&target.origin, is_large_request, connect)).await;
        self.pool.start_reaper();
        opened.unwrap_or_else(|limit| Err(timeout(target, limit, started, "connecting")))
    }
}

pub(super) fn is_verified(channel: &Channel, cluster: Option<ClusterId>) -> bool {
    cluster.is_none() || channel.cluster.get() == cluster.as_ref()
}

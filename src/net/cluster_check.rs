//! Checks a server's cluster id before the first request on a connection to an address that came from a member or a
//! redirect. From this host, such an address may lead to another cluster. One check covers the life of the connection.

use std::pin::Pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::cluster_id::ClusterId;
use super::deadline::Budget;
use super::exchange::{Session, within};
use super::grpc::channel::Channel;
use super::http_errors::timeout;
use super::message::{Failure, Target};
use super::progress::Progress;
use crate::common::error::Result;
use crate::rt::clock;
use crate::rt::future::boxed_cold;

/// How long a server that has responded over HTTP may take to respond over gRPC too.
const GRPC_QUERY_TIMEOUT: Duration = Duration::from_secs(1);

impl Session<'_> {
    /// Fetches the cluster id over HTTP/1.1, and fails if it is another cluster's.
    pub fn check_cluster_id<'a>(
        &'a self,
        cluster: ClusterId,
        target: &'a Target,
        budget: &'a Budget,
    ) -> Pin<Box<dyn Future<Output = Result<()>> + Send + 'a>> {
        boxed_cold(move || async move {
            let request = self.connector.cluster_id_query.http_request();
            // Another cluster must not see the credentials.
            let anonymous =
                Target { path_and_query: request.path.clone(), credentials: None, cluster: None, ..target.clone() };
            let session = Session { long_lived_body: false, ..*self };
            let reported = match session.send(&request, &anonymous, budget, &Progress::default()).await {
                Ok(response) => ClusterId::from_headers(&response.headers),
                Err(Failure::NotSent(error) | Failure::Unknown(error)) => return Err(error),
            };
            let reported =
                if reported.is_some() { reported } else { session.fetch_cluster_id_by_grpc(target, budget).await };
            cluster.verify(reported, &target.origin)
        })
    }

    /// A server without the v2 API still serves `/version` and `/health`, but reports its cluster id only over gRPC.
    async fn fetch_cluster_id_by_grpc(&self, target: &Target, budget: &Budget) -> Option<ClusterId> {
        let query = async {
            let channel = self.channel(false, target, budget, clock::now()).await.ok()?;
            self.connector.cluster_id_query.send_grpc(channel).await.ok()?
        };
        clock::timeout(GRPC_QUERY_TIMEOUT, query).await.ok()?
    }

    /// Like `check_cluster_id`, but over gRPC on `channel`, which remembers the result.
    pub async fn check_cluster_id_by_grpc(
        &self,
        channel: &Arc<Channel>,
        cluster: ClusterId,
        target: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<()> {
        let result =
            within(budget.header_limit(started), self.connector.cluster_id_query.send_grpc(channel.clone())).await;
        let result = result.map_err(|limit| timeout(target, limit, started, "waiting for the id of its cluster"))?;
        let reported = result.map_err(|error| self.explain_grpc_error(error, target, "before the answer"))?;
        cluster.verify(reported, &target.origin)?;
        channel.cluster.get_or_init(|| cluster);
        Ok(())
    }
}

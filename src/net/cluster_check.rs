//! A look at who answers, before the first request on a connection to an address that the application has not named: a member or a
//! redirect has, and from here another cluster may listen there. One look serves for as long as the connection lasts.

use std::pin::Pin;
use std::time::{Duration, Instant};

use super::cluster_id::ClusterId;
use super::deadline::Budget;
use super::exchange::{Session, within};
use super::explain::timeout;
use super::grpc::connection::Channel;
use super::message::{Failure, Target};
use super::progress::Progress;
use crate::common::error::Result;
use crate::rt::clock;
use crate::rt::future::boxed_cold;

/// How long a server that has answered by HTTP may take to answer by gRPC too.
const PATIENCE: Duration = Duration::from_secs(1);

impl Session<'_> {
    /// Asks by HTTP/1.1, and fails where another cluster answers.
    pub fn check_cluster_id<'a>(
        &'a self,
        cluster: ClusterId,
        hop: &'a Target,
        budget: &'a Budget,
    ) -> Pin<Box<dyn Future<Output = Result<()>> + Send + 'a>> {
        boxed_cold(move || async move {
            let question = self.connector.cluster_id_query.http_request();
            // Another cluster must not learn who the client is.
            let asked =
                Target { path_and_query: question.path.clone(), credentials: None, cluster: None, ..hop.clone() };
            let session = Session { body_lasts: false, ..*self };
            let told = match session.send(&question, &asked, budget, &Progress::default()).await {
                Ok(answer) => ClusterId::of(&answer.headers),
                Err(Failure::NotSent(error) | Failure::Unknown(error)) => return Err(error),
            };
            let told = if told.is_some() { told } else { session.told_by_grpc(hop, budget).await };
            cluster.expect(told, &hop.origin)
        })
    }

    /// A server without the v2 API answers `/version` and `/health` all the same, and tells its cluster by gRPC alone.
    async fn told_by_grpc(&self, hop: &Target, budget: &Budget) -> Option<ClusterId> {
        let asking = async {
            let mut channel: Box<Channel> = self.connection(&hop.origin, hop, budget, clock::now()).await.ok()?;
            self.connector.cluster_id_query.send_grpc(&mut channel, hop).await.ok()?
        };
        clock::timeout(PATIENCE, asking).await.ok()?
    }

    /// The same by gRPC, on this connection, which rests then.
    pub async fn check_cluster_id_by_grpc(
        &self,
        mut channel: Box<Channel>,
        cluster: ClusterId,
        hop: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<()> {
        let asked =
            within(budget.header_limit(started), self.connector.cluster_id_query.send_grpc(&mut channel, hop)).await;
        let asked = asked.map_err(|limit| timeout(hop, limit, started, "waiting for the id of its cluster"))?;
        let told = asked.map_err(|broken| self.explain_call(broken, hop, "before the answer"))?;
        cluster.expect(told, &hop.origin)?;
        channel.cluster = Some(cluster);
        if channel.rest() {
            self.pool.put(&hop.origin, channel);
        }
        Ok(())
    }
}

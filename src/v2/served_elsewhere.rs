//! Checks whether another member serves the v2 API when one does not: the cluster may be in the middle of an upgrade.

use std::pin::Pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::{Duration, Instant};

use super::{members_request, not_served};
use crate::cluster::endpoint::Endpoint;
use crate::net::deadline::Budget;
use crate::net::exchange::Session;
use crate::net::progress::Progress;
use crate::rt::clock;

/// Limits how long an unresponsive member can delay protocol detection.
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);

/// Probes `others` concurrently. Any response counts, except that of a server without the API.
pub async fn is_served(session: Session<'_>, others: Vec<Arc<Endpoint>>, deadline: Option<Instant>) -> bool {
    let left = deadline.map(|deadline| deadline.saturating_duration_since(clock::read()) / 4);
    let timeout = left.map_or(PROBE_TIMEOUT, |left| left.min(PROBE_TIMEOUT));
    let probe = |endpoint: Arc<Endpoint>| -> Pin<Box<dyn Future<Output = bool> + Send + '_>> {
        Box::pin(async move { is_served_by(session, &endpoint, timeout).await })
    };
    let mut pending: Vec<_> = others.into_iter().map(probe).collect();
    let first = std::future::poll_fn(|context| {
        let mut is_served = false;
        pending.retain_mut(|future| match future.as_mut().poll(context) {
            Poll::Ready(serves) => {
                is_served |= serves;
                false
            }
            Poll::Pending => true,
        });
        if is_served || pending.is_empty() { Poll::Ready(is_served) } else { Poll::Pending }
    });
    clock::timeout(timeout, first).await.unwrap_or(false)
}

async fn is_served_by(session: Session<'_>, endpoint: &Endpoint, timeout: Duration) -> bool {
    let request = members_request::list();
    let target = endpoint.request_target(endpoint.path_and_query(&request.path, &request.query));
    let limit = Some(timeout);
    let budget = Budget { header_timeout: limit, connect_timeout: limit, may_resend: true, ..Budget::default() };
    // Separate progress: this request does not affect the call's outcome.
    let progress = Progress::default();
    let session = Session { long_lived_body: false, ..session };
    let response = session.send(&request, &target, &budget, &progress).await;
    response.is_ok_and(|response| !not_served::is_not_served(&response) && !not_served::is_grpc_only(&response))
}

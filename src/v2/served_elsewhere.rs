//! Whether another member serves the v2 API that one does not serve: a cluster may be in the middle of an upgrade.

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

/// Who is silent for longer keeps nobody from finding out what the others speak.
const PATIENCE: Duration = Duration::from_secs(1);

/// Asks all of them at once. Any answer counts that is not that of a server without the API.
pub async fn is_served(session: Session<'_>, others: Vec<Arc<Endpoint>>, deadline: Option<Instant>) -> bool {
    let left = deadline.map(|deadline| deadline.saturating_duration_since(Instant::now()) / 4);
    let patience = left.map_or(PATIENCE, |left| left.min(PATIENCE));
    let ask = |endpoint: Arc<Endpoint>| -> Pin<Box<dyn Future<Output = bool> + Send + '_>> {
        Box::pin(async move { is_served_by(session, &endpoint, patience).await })
    };
    let mut asked: Vec<_> = others.into_iter().map(ask).collect();
    let first = std::future::poll_fn(|context| {
        let mut is_served = false;
        asked.retain_mut(|one| match one.as_mut().poll(context) {
            Poll::Ready(serves) => {
                is_served |= serves;
                false
            }
            Poll::Pending => true,
        });
        if is_served || asked.is_empty() { Poll::Ready(is_served) } else { Poll::Pending }
    });
    clock::timeout(patience, first).await.unwrap_or(false)
}

async fn is_served_by(session: Session<'_>, endpoint: &Endpoint, patience: Duration) -> bool {
    let request = members_request::list();
    let hop = endpoint.request_target(endpoint.path_and_query(&request.path, &request.query));
    let limit = Some(patience);
    let budget =
        Budget { deadline: None, share: None, header_timeout: limit, connect_timeout: limit, may_resend: true };
    // No part of the call: what becomes of it says nothing about that.
    let progress = Progress::default();
    let session = Session { body_lasts: false, ..session };
    let answer = session.send(&request, &hop, &budget, &progress).await;
    answer.is_ok_and(|answer| !not_served::is_not_served(&answer))
}

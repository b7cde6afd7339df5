//! Calls over the v2 API: one request, with failover.

use crate::cluster::call::Answered;
use crate::cluster::call::Destination;
use crate::cluster::call::Subject;
use crate::cluster::call::ask_around;
use std::sync::Arc;

use super::attempt::HttpAttempt;
use crate::cluster::Shared;
use crate::common::error::Result;
use crate::net::message::Request;
use crate::net::pool::Pool;
use crate::rt::context::Context;

/// Carries `request` out over the connections of `pool`, on whatever runtime polls this.
pub fn http(
    client: Arc<Shared>,
    pool: Arc<Pool>,
    request: Request,
    context: Option<Context>,
) -> impl Future<Output = Result<Answered>> + Send {
    let destination = Destination { endpoints: client.ring.current(), with_credentials: true };
    http_to(client, pool, request, context, destination)
}

/// As `http`, at other endpoints than those of the client.
pub async fn http_to(
    client: Arc<Shared>,
    pool: Arc<Pool>,
    request: Request,
    context: Option<Context>,
    destination: Destination,
) -> Result<Answered> {
    let Destination { endpoints, with_credentials } = destination;
    let attempt = HttpAttempt::new(&client, &pool, &request, &endpoints);
    let attempt = if with_credentials { attempt } else { attempt.without_credentials() };
    let subject = Subject { effect: request.effect, text: request.path.as_bytes() };
    ask_around(&client, &pool, &attempt, subject, context.as_ref(), &endpoints).await
}

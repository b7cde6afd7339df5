//! Runs a call over the v2 API: one HTTP request, with failover. Those for a member's own status and event history go
//! to that member alone.

use std::time::Duration;

use super::attempt::HttpAttempt;
use super::failure::RequestInfo;
use crate::cluster::attempt::{Attempt, Failed};
use crate::cluster::call;
use crate::cluster::call::Answered;
use crate::cluster::caller::{Boxed, Caller, Destination};
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check::no_answer;
use crate::cluster::selection::Endpoints;
use crate::common::error::{Error, Quoted, Result};
use crate::common::status::Status;
use crate::net::body::StreamingResponse;
use crate::net::deadline::Budget;
use crate::net::message::{HttpResponse, Request, Target};
use crate::net::progress::Progress;
use crate::rt::clock;

/// Runs the call at the client's endpoints.
pub fn run(caller: &Caller, request: Request) -> Boxed<Answered> {
    let caller = caller.clone();
    Box::pin(async move { run_at(&caller, caller.all_endpoints(), &request).await })
}

/// Runs the call at the given endpoints.
pub async fn run_at(caller: &Caller, destination: Destination, request: &Request) -> Result<Answered> {
    let Destination { endpoints, with_credentials } = destination;
    let attempt = HttpAttempt::new(caller, request, &endpoints);
    let attempt = if with_credentials { attempt } else { attempt.without_credentials() };
    call::run(caller, &attempt, &endpoints).await
}

/// Like `run`, and decodes the response.
pub fn run_and_decode<T: Send + 'static>(
    caller: Caller,
    request: Request,
    decode: impl FnOnce(&HttpResponse, RequestInfo<'_>) -> Result<T> + Send + 'static,
) -> Boxed<T> {
    Box::pin(async move {
        let effect = request.effect;
        let answered = run_at(&caller, caller.all_endpoints(), &request).await?;
        let result = decode(&answered.response, RequestInfo { endpoint: &answered.endpoint, effect });
        let operation = || format!("send {} {}", request.method, Quoted(request.path.as_bytes()));
        result.map_err(|error| answered.annotate(caller.cluster.explain_denial(error, &operation)))
    })
}

/// A member's response to a watch request, which blocks if there is no event yet.
pub enum WatchReply {
    Complete(HttpResponse),
    /// The head arrived, but the body did not start in time.
    Pending(Box<(StreamingResponse, Target)>),
}

/// Sends a request to one member, without failover.
pub async fn send(caller: &Caller, endpoint: &Endpoint, request: &Request, timeout: Duration) -> Result<HttpResponse> {
    let endpoints = caller.cluster.ring.current();
    let attempt = HttpAttempt::new(caller, request, &endpoints);
    match send_and_wait(&attempt, endpoint, timeout, timeout).await? {
        WatchReply::Complete(response) => Ok(response),
        WatchReply::Pending(_) => {
            let text = format!("{} sent a head and nothing behind it for {} ms", endpoint.url(), timeout.as_millis());
            Err(Error::new(Status::Timeout, text).at(endpoint.url()))
        }
    }
}

/// Like `send`, without the client's credentials, and within the limits of `budget`.
pub async fn send_anonymously(
    caller: &Caller,
    server: &Endpoint,
    request: &Request,
    budget: &Budget,
) -> Result<HttpResponse> {
    // A redirect to an endpoint would get the credentials in its URL.
    let no_endpoints = Endpoints::in_order(Vec::new(), Vec::new());
    let attempt = HttpAttempt::new(caller, request, &no_endpoints).without_credentials();
    attempt.run(server, budget, &Progress::default()).await.map_err(Failed::into_error)
}

/// Like `send`, for a watch. A missing head is an error and not `Pending`: the request may still be in transit.
pub async fn send_watch(
    caller: &Caller,
    endpoint: &Endpoint,
    request: &Request,
    timeout: Duration,
    body_timeout: Duration,
) -> Result<WatchReply> {
    let endpoints = caller.cluster.ring.current();
    let attempt = HttpAttempt::new(caller, request, &endpoints);
    send_and_wait(&attempt, endpoint, timeout, body_timeout).await
}

async fn send_and_wait(
    attempt: &HttpAttempt<'_>,
    endpoint: &Endpoint,
    timeout: Duration,
    body_timeout: Duration,
) -> Result<WatchReply> {
    let budget = Budget::for_one_member(timeout);
    let timed_out = |_| no_answer(endpoint, timeout);
    let progress = Progress::default();
    let sending = clock::timeout(timeout, attempt.send_streaming(endpoint, &budget, &progress));
    let (mut streaming, target) = sending.await.map_err(timed_out)?.map_err(Failed::into_error)?;
    match clock::timeout(body_timeout, streaming.wait_for_body(&target)).await {
        Ok(begun) => begun?,
        Err(_) => return Ok(WatchReply::Pending(Box::new((streaming, target)))),
    }
    let reading = attempt.read_body(streaming, &target, endpoint, &budget, &progress);
    clock::timeout(timeout, reading).await.map_err(timed_out)?.map(WatchReply::Complete).map_err(Failed::into_error)
}

/// Like `send`, but does not download the body of a success, which may be large.
pub async fn send_for_head(
    caller: &Caller,
    endpoint: &Endpoint,
    request: &Request,
    timeout: Duration,
) -> Result<HttpResponse> {
    let endpoints = caller.cluster.ring.current();
    let attempt = HttpAttempt::new(caller, request, &endpoints);
    let budget = Budget::for_one_member(timeout);
    let progress = Progress::default();
    let sending = async {
        let (mut streaming, target) = attempt.send_streaming(endpoint, &budget, &progress).await?;
        if streaming.http_status == 200 {
            return Ok(streaming.take_head());
        }
        attempt.read_body(streaming, &target, endpoint, &budget, &progress).await
    };
    clock::timeout(timeout, sending).await.map_err(|_| no_answer(endpoint, timeout))?.map_err(Failed::into_error)
}

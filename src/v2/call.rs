//! Runs a call over the v2 API: one HTTP request, with failover.

use super::attempt::HttpAttempt;
use super::failure::RequestInfo;
use crate::cluster::call;
use crate::cluster::call::{Answered, CallInfo};
use crate::cluster::caller::{Boxed, Caller, Destination};
use crate::common::error::Result;
use crate::net::message::{HttpResponse, Request};

/// Runs the call at the client's endpoints.
pub fn run(caller: &Caller, request: Request) -> Boxed<Answered> {
    run_at(caller, caller.all_endpoints(), request)
}

/// Runs the call at the given endpoints.
pub fn run_at(caller: &Caller, destination: Destination, request: Request) -> Boxed<Answered> {
    let caller = caller.clone();
    Box::pin(async move { run_unboxed(&caller, destination, &request).await })
}

/// Like `run_at`, without the allocation: for keys calls.
pub async fn run_unboxed(caller: &Caller, destination: Destination, request: &Request) -> Result<Answered> {
    let Destination { endpoints, with_credentials } = destination;
    let attempt = HttpAttempt::new(caller, request, &endpoints);
    let attempt = if with_credentials { attempt } else { attempt.without_credentials() };
    let info = CallInfo { effect: request.effect, is_lengthy: false, fault_text: request.path.as_bytes(), early: None };
    call::run(caller, &attempt, info, &endpoints).await
}

/// Like `run`, and decodes the response.
pub fn run_and_decode<T: Send + 'static>(
    caller: Caller,
    request: Request,
    decode: impl FnOnce(&HttpResponse, RequestInfo<'_>) -> Result<T> + Send + 'static,
) -> Boxed<T> {
    Box::pin(async move {
        let effect = request.effect;
        let answered = run(&caller, request).await?;
        let result = decode(&answered.response, RequestInfo { endpoint: &answered.endpoint, effect });
        result.map_err(|error| answered.annotate(error))
    })
}

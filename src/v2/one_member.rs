//! A read of one member and no other: what it says about itself, and what is in its own history.

use std::time::Duration;

use super::attempt::HttpAttempt;
use super::{health, keys};
use crate::cluster::attempt::Failed;
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::net::body::StreamingResponse;
use crate::net::deadline::Budget;
use crate::net::message::{HttpResponse, Request, Target};
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::types::key_path::ABSENT_KEY;
use crate::types::keys::{GetOptions, Operation};

/// What a member said to a request that waits where it finds nothing.
pub enum WatchReply {
    Answer(HttpResponse),
    /// The head of its answer has come, and after ample time nothing behind it.
    Nothing(Box<(StreamingResponse, Target)>),
}

pub async fn send(caller: &Caller, endpoint: &Endpoint, request: &Request, patience: Duration) -> Result<HttpResponse> {
    let endpoints = caller.cluster.ring.current();
    let attempt = HttpAttempt::new(caller, request, &endpoints);
    match wait(&attempt, endpoint, patience, patience).await? {
        WatchReply::Answer(answer) => Ok(answer),
        WatchReply::Nothing(_) => {
            let text = format!("{} sent a head and nothing behind it for {} ms", endpoint.url(), patience.as_millis());
            Err(Error::new(Status::Timeout, text).at(endpoint.url()))
        }
    }
}

/// The same for a watch. Without a head nothing is known: the request may be on its way still.
pub async fn send_watch(
    caller: &Caller,
    endpoint: &Endpoint,
    request: &Request,
    patience: Duration,
    ample: Duration,
) -> Result<WatchReply> {
    let endpoints = caller.cluster.ring.current();
    let attempt = HttpAttempt::new(caller, request, &endpoints).whose_body_lasts();
    wait(&attempt, endpoint, patience, ample).await
}

async fn wait(
    attempt: &HttpAttempt<'_>,
    endpoint: &Endpoint,
    patience: Duration,
    ample: Duration,
) -> Result<WatchReply> {
    let budget = Budget::for_one_member(patience);
    let late = |_| {
        let text = format!("{} did not answer within {} ms", endpoint.url(), patience.as_millis());
        Error::new(Status::Timeout, text).at(endpoint.url())
    };
    let progress = Progress::default();
    let opening = clock::timeout(patience, attempt.send_streaming(endpoint, &budget, &progress));
    let (mut open, hop) = opening.await.map_err(late)?.map_err(Failed::into_error)?;
    match clock::timeout(ample, open.begin(&hop)).await {
        Ok(begun) => begun?,
        Err(_) => return Ok(WatchReply::Nothing(Box::new((open, hop)))),
    }
    let completing = attempt.read_body(open, &hop, endpoint, &budget, &progress);
    clock::timeout(patience, completing).await.map_err(late)?.map(WatchReply::Answer).map_err(Failed::into_error)
}

/// Returns the store's index that the quorum has agreed on, or 0 if the member reports none.
///
/// None means that the user lacks the rights; etcd checks them before it asks the quorum.
pub async fn read_with_quorum(caller: &Caller, endpoint: &Endpoint, patience: Duration) -> Result<Option<u64>> {
    let options = GetOptions { quorum: Some(true), ..GetOptions::default() };
    let operation = Operation::Get { key: ABSENT_KEY, options: &options };
    let request = keys::request::keys_request(&caller.config().keys, &operation, None)?;
    match send(caller, endpoint, &request, patience).await {
        Ok(answer) if matches!(answer.http_status, 401 | 403) => Ok(None),
        Ok(answer) => Ok(Some(keys::response::index_of(&answer).unwrap_or(0))),
        // A server that answers is alive, even if it serves no keys.
        Err(error) if (1..500).contains(&error.http_status()) => Ok(Some(0)),
        Err(error) => Err(error),
    }
}

/// `/health` also reads through the quorum, and needs no rights.
pub async fn check_health(caller: &Caller, endpoint: &Endpoint, patience: Duration) -> Result<()> {
    let answer = send(caller, endpoint, &health::request(), patience).await?;
    if !health::is_unhealthy(&answer) {
        return Ok(());
    }
    let text = format!("{} calls itself not healthy: it has no leader, or no majority", endpoint.url());
    Err(Error::new(Status::NoLeader, text).at(endpoint.url()).with_http_status(answer.http_status))
}

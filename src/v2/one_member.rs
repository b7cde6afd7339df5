//! A read of one member and no other: what it says about itself, and what is in its own history.

use std::time::{Duration, Instant};

use super::attempt::HttpAttempt;
use crate::cluster::Shared;
use crate::cluster::attempt::Failed;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::net::body::OpenAnswer;
use crate::net::deadline::Budget;
use crate::net::message::{Answer, Hop, Request};
use crate::net::pool::Pool;
use crate::net::progress::Progress;
use crate::net::url::Endpoint;
use crate::rt::clock;

/// What a member said to a request that waits where it finds nothing.
pub enum Told {
    Answer(Answer),
    /// The head of its answer has come, and after ample time nothing behind it.
    Nothing(Box<(OpenAnswer, Hop)>),
}

pub async fn ask(
    client: &Shared,
    pool: &Pool,
    endpoint: &Endpoint,
    request: &Request,
    patience: Duration,
) -> Result<Answer> {
    let endpoints = client.ring.current();
    let attempt = HttpAttempt::new(client, pool, request, &endpoints);
    match wait(&attempt, endpoint, patience, patience).await? {
        Told::Answer(answer) => Ok(answer),
        Told::Nothing(_) => {
            let text = format!("{} sent a head and nothing behind it for {} ms", endpoint.url(), patience.as_millis());
            Err(Error::new(Status::Timeout, text).at(endpoint.url()))
        }
    }
}

/// The same for a watch. Without a head nothing is known: the request may be on its way still.
pub async fn ask_history(
    client: &Shared,
    pool: &Pool,
    endpoint: &Endpoint,
    request: &Request,
    patience: Duration,
    ample: Duration,
) -> Result<Told> {
    let endpoints = client.ring.current();
    let attempt = HttpAttempt::new(client, pool, request, &endpoints).whose_body_lasts();
    wait(&attempt, endpoint, patience, ample).await
}

async fn wait(attempt: &HttpAttempt<'_>, endpoint: &Endpoint, patience: Duration, ample: Duration) -> Result<Told> {
    let budget = Budget {
        // Patience ends it, and no deadline.
        deadline: None,
        header_timeout: None,
        connect_timeout: None,
        share: Instant::now().checked_add(patience),
        may_resend: true,
    };
    let late = |_| {
        let text = format!("{} did not answer within {} ms", endpoint.url(), patience.as_millis());
        Error::new(Status::Timeout, text).at(endpoint.url())
    };
    let progress = Progress::default();
    let opening = clock::timeout(patience, attempt.open(endpoint, &budget, &progress));
    let (mut open, hop) = opening.await.map_err(late)?.map_err(Failed::into_error)?;
    match clock::timeout(ample, open.begin(&hop)).await {
        Ok(begun) => begun?,
        Err(_) => return Ok(Told::Nothing(Box::new((open, hop)))),
    }
    let completing = attempt.complete(open, &hop, endpoint, &budget, &progress);
    clock::timeout(patience, completing).await.map_err(late)?.map(Told::Answer).map_err(Failed::into_error)
}

//! Asks a member whether it is alive and belongs to a cluster that can decide. One answer serves every watch on the
//! member, so that a thousand quiet watches cost it no more than one.

use std::time::{Duration, Instant};

use super::Shared;
use super::health::{Proof, Trouble};
use super::protocol::Protocol;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::deadline::{Budget, LONGEST_SHARE};
use crate::net::pool::Pool;
use crate::net::url::Endpoint;
use crate::rt::clock;
use crate::types::key_path::ABSENT_KEY;
use crate::types::keys::{GetOptions, Operation};
use crate::{v2, v3};

/// A question that a dying leader had in hand is never answered: after this time it is asked again.
const LOST: Duration = Duration::from_secs(2);

/// How old the proof may be that a member is not cut off from the others, where its plain answers are to be trusted.
const PROOF_LASTS: Duration = Duration::from_secs(3);

/// When the member was asked, and the index of the store that it has reached (0 when it does not tell), or why it is not to
/// be trusted.
#[derive(Debug, Clone)]
pub struct Check {
    pub asked_at: Instant,
    pub result: Result<u64, Error>,
}

/// Held while the member is asked: whoever comes meanwhile waits for the same answer.
pub type LastCheck = tokio::sync::Mutex<Option<Check>>;

/// An answer to a question not older than `fresh`; a new question may take `patience`.
pub async fn check(client: &Shared, pool: &Pool, endpoint: &Endpoint, fresh: Duration, patience: Duration) -> Check {
    let asked_at = Instant::now();
    // Another watch may be asking right now, and more patiently.
    let Ok(mut last) = clock::timeout(patience, endpoint.last_check().lock()).await else {
        let text = format!("no answer to the question of another watch after {} ms", patience.as_millis());
        return Check { asked_at, result: Err(Error::new(Status::Timeout, text).at(endpoint.url())) };
    };
    if let Some(check) = &*last
        && check.asked_at.elapsed() < fresh
    {
        return check.clone();
    }
    // On the internal runtime nothing else looks after what a burst has left over.
    pool.close_old(Instant::now());
    // In a box, because one asks and thousands may wait.
    let check = Check { asked_at: Instant::now(), result: Box::pin(ask(client, pool, endpoint, patience)).await };
    *last = Some(check.clone());
    check
}

/// A new question by one who may stand still on the way: it holds nothing that others would wait for.
pub async fn look(client: &Shared, pool: &Pool, endpoint: &Endpoint, patience: Duration) -> Result<u64, Error> {
    let check = Check { asked_at: Instant::now(), result: Box::pin(ask(client, pool, endpoint, patience)).await };
    if let Ok(mut last) = endpoint.last_check().try_lock()
        && last.as_ref().is_none_or(|last| last.asked_at < check.asked_at)
    {
        *last = Some(check.clone());
    }
    check.result
}

/// Asks, and notes what the answer says about the endpoint.
async fn ask(client: &Shared, pool: &Pool, endpoint: &Endpoint, patience: Duration) -> Result<u64, Error> {
    let started = Instant::now();
    let asked = ask_through_the_quorum(client, pool, endpoint, patience).await;
    note(endpoint, started, asked.as_ref().err());
    asked
}

/// Notes what a question to the quorum says about the endpoint, which has failed with `error` or was answered.
pub fn note(endpoint: &Endpoint, asked_at: Instant, error: Option<&Error>) {
    match error {
        None => endpoint.condition().answered(Proof::Quorum),
        // Whether it is gone or cut off: only the quorum can show that it is neither.
        Some(error) if error.status() == Status::Timeout => endpoint.condition().failed(Trouble::Isolated),
        Some(error) => endpoint.condition().failed(Trouble::of(error, asked_at.elapsed())),
    }
}

async fn ask_through_the_quorum(
    client: &Shared,
    pool: &Pool,
    endpoint: &Endpoint,
    patience: Duration,
) -> Result<u64, Error> {
    let options = GetOptions { quorum: Some(true), ..GetOptions::default() };
    let operation = Operation::Get { key: ABSENT_KEY, options: &options };
    let request = v2::keys::request::keys_request(&client.config.keys, &operation, None)?;
    let mut left = patience;
    loop {
        let share = left.min(LOST);
        left = left.saturating_sub(share);
        let is_last = left.is_zero();
        if client.protocol.now() == Protocol::V3 {
            match v3::one_member::ask_the_quorum(client, pool, endpoint, share).await {
                Err(error) if error.status() == Status::Timeout && !is_last => continue,
                asked => return asked,
            }
        }
        match v2::one_member::ask(client, pool, endpoint, &request, share).await {
            // A user without rights is refused before the quorum is asked.
            Ok(answer) if matches!(answer.http_status, 401 | 403) => {
                return ask_for_health(client, pool, endpoint, share.saturating_add(left)).await;
            }
            Ok(answer) => return Ok(v2::keys::response::index_of(&answer).unwrap_or(0)),
            // Whoever answers, be it that there are no keys here, is alive.
            Err(error) if (1..500).contains(&error.http_status()) => return Ok(0),
            Err(error) if error.status() == Status::Timeout && !is_last => {}
            Err(error) => return Err(error),
        }
    }
}

/// `/health` reads through the quorum too, and asks nobody who he is. It knows no index.
async fn ask_for_health(client: &Shared, pool: &Pool, endpoint: &Endpoint, patience: Duration) -> Result<u64, Error> {
    let answer = v2::one_member::ask(client, pool, endpoint, &v2::health::request(), patience).await?;
    match v2::health::is_unhealthy(&answer) {
        false => Ok(0),
        true => {
            let text = format!("{} calls itself not healthy: it has no leader, or no majority", endpoint.url());
            Err(Error::new(Status::NoLeader, text).at(endpoint.url()).with_http_status(answer.http_status))
        }
    }
}

/// Whether it answers a question that needs no other member.
pub async fn is_alive(client: &Shared, pool: &Pool, endpoint: &Endpoint, patience: Duration) -> Result<(), Error> {
    match client.protocol.now() {
        Protocol::V3 => v3::one_member::is_alive(client, pool, endpoint, patience).await,
        _ => v2::one_member::ask(client, pool, endpoint, &v2::version::request(), patience).await.map(|_| ()),
    }
}

/// That the member had a majority a moment ago, so that what it answers by itself is not older than that.
pub async fn prove(client: &Shared, pool: &Pool, endpoint: &Endpoint, budget: &Budget) -> Result<(), Error> {
    // Within its share, so that where nobody can show it the call ends by that, and not by its deadline.
    let share = budget.share.and_then(|share| share.checked_duration_since(Instant::now()));
    let patience = share.unwrap_or(LONGEST_SHARE).mul_f64(0.8);
    let check = check(client, pool, endpoint, PROOF_LASTS, patience).await;
    check.result.map(|_| ()).map_err(|error| {
        let (url, why) = (endpoint.url(), error.message());
        let text = format!(
            "{url} cannot show that it belongs to the majority of its cluster, so what it knows may be old: {why}"
        );
        Error::new(Status::NoLeader, text).at(url).with_http_status(error.http_status())
    })
}

//! The loop that sends a gRPC request to one server, for as long as `resends.rs` says.

use std::pin::pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use super::login::Login;
use super::refusal;
use super::resends::{Ending, Resends, Situation, Step, Token};
use super::wire::method;
use crate::cluster::Cluster;
use crate::cluster::attempt::Failed;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::health::Evidence;
use crate::common::error::{Error, Finding};
use crate::common::status::Status;
use crate::net::grpc::call::CallResult;
use crate::net::grpc::exchange::{Exchange, Reply};
use crate::net::message::Failure;
use crate::rt::clock;
use crate::rt::future::{First, boxed_cold, first};

/// The login whose token a request has, and the attempt that can get another.
#[derive(Clone)]
pub struct LoggedIn<'a> {
    pub attempt: &'a EndpointAttempt<'a>,
    pub login: Option<Arc<Login>>,
    /// When the request began to wait for the login.
    pub wanted_at: Instant,
}

/// Sends a request with the token that it has. Never logs in.
pub async fn send_as_given(cluster: &Cluster, endpoint: &Endpoint, exchange: Exchange<'_>) -> Reply {
    let no_login = |_| Err(Failure::NotSent(Error::new(Status::Internal, "a request has logged in unasked")));
    send(cluster, endpoint, exchange, None).await.unwrap_or_else(no_login)
}

/// Fails if a login does, or if etcd has blocked the request for its token.
pub async fn send(
    cluster: &Cluster,
    endpoint: &Endpoint,
    mut exchange: Exchange<'_>,
    mut user: Option<LoggedIn<'_>>,
) -> Result<Reply> {
    let mut sent_at = clock::now();
    let mut resends = Resends::new(user.as_ref().map_or(sent_at, |user| user.wanted_at));
    let mut pause = None;
    let mut blocked = pin!(until_blocked(user.clone()));
    let mut is_in_doubt = false;
    exchange.token_cluster = user.as_ref().and_then(|user| user.login.as_ref()?.cluster_of_log_index());
    loop {
        if is_in_doubt && exchange.budget.caller_resends {
            return Err(left_to_caller(endpoint));
        }
        let ended = first(pin!(send_copy(&mut exchange, pause.take())), blocked.as_mut()).await;
        let token = user.as_ref().map_or(Token::Given, |user| Token::Of(user.login.as_deref()));
        let (step, reply) = match ended {
            First::Left(Ok(result)) => {
                let ending = ending_of(&result, &mut exchange);
                match decide(&mut resends, cluster, endpoint, &exchange, ending, token) {
                    step @ (Step::Repeat(next_pause) | Step::RepeatInDoubt(next_pause)) => {
                        if matches!(step, Step::RepeatInDoubt(_)) {
                            exchange.progress.start_resend();
                            is_in_doubt = true;
                        }
                        // The steps do not tell whether the server has got a read, and a renewal counts as one.
                        if !exchange.request.effect.is_write() {
                            is_in_doubt = true;
                        }
                        exchange.discard_copy();
                        pause = next_pause;
                        continue;
                    }
                    step => (step, exchange.finish(result)),
                }
            }
            First::Left(Err(reply)) if has_broken_while_opening(&reply) => {
                match decide(&mut resends, cluster, endpoint, &exchange, Ending::BrokenWhileOpening, token) {
                    Step::Repeat(_) => continue,
                    _ => (Step::Stop, reply),
                }
            }
            First::Left(Err(reply)) => (Step::Stop, reply),
            First::Right(attempt) => {
                exchange.restart();
                let refusal = attempt.give_up_blocked(&exchange.request).map_err(AttemptError::Failed)?;
                is_in_doubt = true;
                let step = decide(&mut resends, cluster, endpoint, &exchange, Ending::Blocked, token);
                (step, Ok(Err(refusal)))
            }
        };
        let is_token_served = is_token_served(&reply);
        if is_token_served && let Token::Of(Some(login)) = token {
            let took = clock::now().saturating_duration_since(sent_at);
            // etcd 3.4 tells its status without looking at the token, and the client asks for that beside blocked calls.
            if exchange.request.method == method::STATUS {
                login.silence.end_unless_older_than(sent_at);
                login.end_trust_if_quick(took);
            } else {
                login.on_response(took);
            }
        }
        match (step, &mut user) {
            (Step::LogIn, Some(LoggedIn { attempt, login, .. })) => {
                blocked.set(until_blocked(None));
                *login = attempt.login(login.as_ref()).await?;
                exchange.request.token = login.as_ref().and_then(|login| login.token()).cloned();
                exchange.token_cluster = None;
            }
            (Step::Resend, _) => {}
            _ => return Ok(reply),
        }
        if is_token_served {
            sent_at = clock::now();
            blocked.set(until_blocked(user.clone()));
        }
    }
}

#[cold]
fn left_to_caller(endpoint: &Endpoint) -> AttemptError {
    let url = endpoint.url();
    AttemptError::Failed(Failed::Unknown(Error::new(Status::Io, format!("{url}: the request got no answer")).at(url)))
}

async fn send_copy(exchange: &mut Exchange<'_>, pause: Option<Duration>) -> std::result::Result<CallResult, Reply> {
    if let Some(pause) = pause {
        boxed_cold(|| clock::sleep(pause)).await;
    }
    exchange.send_copy().await
}

fn ending_of<'a>(result: &'a CallResult, exchange: &mut Exchange<'_>) -> Ending<'a> {
    match result {
        Ok(Ok(_)) => Ending::Response,
        Ok(Err(refusal)) => Ending::Refusal(refusal),
        Err(cause) => Ending::Broken(cause, exchange.examine_break(cause)),
    }
}

/// Takes an error of `Exchange::send_copy`.
fn has_broken_while_opening(reply: &Reply) -> bool {
    let Err(Failure::NotSent(error) | Failure::Unknown(error)) = reply else { return false };
    error.status() == Status::Io || error.finding() == Some(Finding::TlsHangup)
}

fn decide(
    resends: &mut Resends,
    cluster: &Cluster,
    endpoint: &Endpoint,
    exchange: &Exchange<'_>,
    ending: Ending<'_>,
    token: Token<'_>,
) -> Step {
    // Some facts of the situation take a lock, and only a break needs them.
    let is_broken = matches!(ending, Ending::Broken(..) | Ending::BrokenWhileOpening);
    let was_outage = endpoint.health().is_proxy_without_members();
    let mut situation = Situation {
        effect: exchange.request.effect,
        was_sent_before: is_broken && exchange.progress.was_sent_before(),
        has_next_endpoint: exchange.budget.has_next_endpoint,
        is_only_endpoint: is_broken && cluster.ring.current().list().len() == 1,
        has_fallback: is_broken && exchange.has_response_begun() && exchange.progress.is_divisible(),
        token,
        is_outage: was_outage,
        now: clock::now(),
    };
    let step = resends.decide(ending, &mut situation);
    if situation.is_outage != was_outage {
        cluster.report(endpoint, Evidence::Proxy { has_members: !situation.is_outage });
    }
    step
}

/// Whether etcd has got as far as the request's token.
fn is_token_served(reply: &Reply) -> bool {
    match reply {
        Ok(Ok(_)) => true,
        Ok(Err(refusal)) => refusal::classify(refusal).is_final(),
        Err(_) => false,
    }
}

async fn until_blocked(user: Option<LoggedIn<'_>>) -> &EndpointAttempt<'_> {
    let Some(LoggedIn { attempt, login: Some(login), .. }) = user else { return std::future::pending().await };
    attempt.until_token_proves_stale(Some(&login)).await;
    attempt
}

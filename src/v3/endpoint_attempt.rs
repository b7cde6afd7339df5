//! Sends the requests of one attempt to one endpoint. At most one of them, the main request, may apply the call's
//! write.

use std::pin::pin;
use std::time::Duration;

use bytes::Bytes;
use http::HeaderValue;
use prost::Message;

use super::logins::held_refusal;
use super::refusal::Elections;
use super::refusal_code::RefusalKind;
use super::wire::decode::{Decode, DecodeError};
use super::wire::{decode, method};
use super::{Api, login, refusal};
use crate::cluster::attempt::Failed;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check::explain_missing_grpc;
use crate::common::error::{Effect, Error, Outcome};
use crate::common::log::Level;
use crate::common::memory::over_limit_message;
use crate::common::secrets::Credentials;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::exchange::Sender;
use crate::net::grpc::message::{PREFIX_LEN, encode};
use crate::net::grpc::request::GrpcRequest;
use crate::net::grpc::status::{Code, Refusal};
use crate::net::message::{Failure, Target};
use crate::net::progress::Progress;
use crate::net::survey::Asking;
use crate::rt::clock;
use crate::rt::future::{First, boxed_cold, first};

/// How often a request is resent with the same token after it raced with a change of users or roles. Such races are
/// brief.
const MAX_RACES: u32 = 5;

/// How often a request is resent with a new token.
pub const MAX_RENEWALS: u32 = 2;

/// A token that an outage has held up for this long may have expired on its way, so its refusal does not count.
const LATE_REFUSAL: Duration = Duration::from_secs(1);
/// The limit that includes such tokens.
const MAX_ALL_RENEWALS: u32 = 8;

/// Why an attempt ends early.
#[derive(Debug, Clone)]
pub enum AttemptError {
    /// The server refused the request and applied nothing.
    Refused(Refusal),
    /// The server refused a write, but may have applied it.
    MaybeApplied(Refusal),
    /// The response amounts to an error that every endpoint would return.
    Answered(Error),
    /// The endpoint gave no usable response.
    Failed(Failed),
}

impl AttemptError {
    /// Whether the server lacks the method, or a proxy does not let it through.
    pub fn is_method_barred(&self) -> bool {
        match self {
            AttemptError::Refused(refusal) => refusal.code == Code::PERMISSION_DENIED,
            AttemptError::Failed(Failed::NotSent(error) | Failed::Unknown(error)) => {
                error.status() == Status::ApiNotServed || error.http_status() == 403
            }
            _ => false,
        }
    }

    /// Whether the write is certainly not in the store, and never will be.
    pub fn is_not_applied(&self) -> bool {
        match self {
            AttemptError::Refused(_) => true,
            AttemptError::Answered(error) => {
                error.outcome() == Outcome::NotApplied && error.status() != Status::InvalidResponse
            }
            AttemptError::MaybeApplied(_) | AttemptError::Failed(_) => false,
        }
    }
}

impl From<Error> for AttemptError {
    fn from(error: Error) -> AttemptError {
        AttemptError::Answered(error)
    }
}

pub type Result<T> = std::result::Result<T, AttemptError>;

#[derive(Clone, Copy)]
pub struct EndpointAttempt<'a> {
    pub api: &'a Api,
    pub endpoint: &'a Endpoint,
    /// The credentials for this endpoint, if any.
    pub credentials: Option<&'a Credentials>,
    pub budget: &'a Budget,
    /// The progress of the main request.
    pub progress: &'a Progress,
}

impl EndpointAttempt<'_> {
    /// Sends the call's main request. If it fails midway, `effect` decides whether another endpoint is tried.
    pub async fn send<A: Decode>(&self, method: &'static str, request: &impl Message, effect: Effect) -> Result<A> {
        let response = self.send_encoded(method, encode(request)?, effect).await?;
        self.decode(method, response, effect)
    }

    /// Like `send`, but takes and returns encoded messages.
    pub async fn send_encoded(&self, method: &'static str, message: Bytes, effect: Effect) -> Result<Bytes> {
        self.send_logged_in(method, message, effect, self.api.config().max_body).await
    }

    /// Like `send_encoded`, for a read whose response may have at most `max_response` bytes.
    pub async fn send_limited(&self, method: &'static str, message: Bytes, max_response: usize) -> Result<Bytes> {
        self.send_logged_in(method, message, Effect::Read, max_response.min(self.api.config().max_body)).await
    }

    /// Sends a request that precedes or follows the main one. It never counts as having applied the call.
    pub async fn send_auxiliary<A: Decode>(&self, method: &'static str, request: &impl Message) -> Result<A> {
        // Here, so that the progress of the call shows the login.
        self.login(None).await?;
        let progress = self.progress.start_auxiliary();
        let auxiliary = EndpointAttempt { progress: &progress, ..*self };
        let response = auxiliary.send_encoded(method, encode(request)?, Effect::Read).await.map_err(as_not_sent)?;
        self.progress.mark_prepared(clock::now());
        self.decode(method, response, Effect::Read)
    }

    /// Like `send_auxiliary`, but with the given token or none. Never logs in.
    pub async fn send_with_token<A: Decode>(
        &self,
        method: &'static str,
        request: &impl Message,
        token: Option<HeaderValue>,
    ) -> Result<A> {
        let is_login = method == method::AUTHENTICATE;
        let request = GrpcRequest { is_costly: is_login, ..GrpcRequest::read(method, encode(request)?, token) };
        // A login is the main request of an attempt of its own.
        let auxiliary =
            EndpointAttempt { progress: if is_login { self.progress } else { &Progress::default() }, ..*self };
        let response = auxiliary.send_request(&request, self.api.config().max_body).await.map_err(as_not_sent)?;
        self.decode(method, response, Effect::Read)
    }

    fn decode<A: Decode>(&self, method: &str, response: Bytes, effect: Effect) -> Result<A> {
        Ok(decode(self.endpoint.url(), method, response, effect, self.api.config().max_body)?)
    }

    /// Resends a request that was refused for an outdated login, since it had no effect.
    async fn send_logged_in(
        &self,
        method: &'static str,
        message: Bytes,
        effect: Effect,
        max_response: usize,
    ) -> Result<Bytes> {
        self.api.cluster().warn_of_paths();
        let log = &self.api.config().log;
        if log.is_enabled(Level::Debug) {
            let bytes = message.len();
            log.write(Level::Debug, &format!("gRPC {} with {bytes} bytes", grpc_target(self.endpoint, method).url()));
        }
        self.choose_cluster(effect.is_write() || matches!(method, method::LEASE_GRANT | method::LEASE_KEEP_ALIVE))
            .await?;
        let mut asked_at = self.credentials.map(|_| clock::now());
        let mut login = self.login(None).await?;
        let (mut races, mut renewals, mut all_renewals) = (0, 0, 0);
        loop {
            let token = login.as_ref().and_then(|login| login.token()).cloned();
            let is_streaming = method == method::LEASE_KEEP_ALIVE;
            let traceparent = self.api.caller.traceparent();
            // A member without a leader then refuses at once. The last choice waits for one, so that writes outlast elections.
            let has_choice =
                self.budget.has_next_endpoint || (self.budget.is_unresolved && self.endpoint.address_count() > 1);
            let needs_leader =
                self.budget.needs_leader || (effect.is_write() && has_choice && method != method::MEMBER_PROMOTE);
            let request = GrpcRequest {
                effect,
                is_streaming,
                needs_leader,
                traceparent,
                ..GrpcRequest::read(method, message.clone(), token)
            };
            let sent = login.as_ref().map(|login| (login, clock::now()));
            let ended = {
                let response = pin!(self.send_request(&request, max_response));
                first(response, pin!(self.until_held(login.as_ref()))).await
            };
            let response = match ended {
                First::Left(response) => response,
                First::Right(()) => Err(self.give_up_held(&request)),
            };
            if !matches!(response, Err(AttemptError::Failed(_))) {
                sent.iter().for_each(|(login, at)| login.on_response(clock::now().saturating_duration_since(*at)));
            }
            match (response, &login) {
                // Also without a login, for a user whom a certificate names.
                (Err(AttemptError::Refused(refusal)), _)
                    if races < MAX_RACES && login::is_auth_revision_old(&refusal) =>
                {
                    races += 1;
                }
                (Err(AttemptError::Refused(refusal)), Some(outdated))
                    if renewals < MAX_RENEWALS && all_renewals < MAX_ALL_RENEWALS && outdated.is_outdated(&refusal) =>
                {
                    reach(Branch::TokenIsRenewed);
                    let is_late = asked_at.replace(clock::now()).is_some_and(|at| clock::since(at) >= LATE_REFUSAL);
                    (renewals, all_renewals) = (renewals + u32::from(!is_late), all_renewals + 1);
                    login = self.login(Some(outdated)).await?;
                }
                (response, _) => return response,
            }
        }
    }

    /// Compares the clusters at the endpoints, if that is due. `is_binding` is whether the request writes or holds a lease.
    pub async fn choose_cluster(&self, is_binding: bool) -> Result<()> {
        if self.api.cluster().identity.is_settled() {
            return Ok(());
        }
        let choosing = || async move {
            let (sender, target) = (self.api.caller.sender(), grpc_target(self.endpoint, method::WATCH));
            if is_binding && sender.must_compare(&target) {
                let connected = sender.connect_and_compare(&target, self.budget).await;
                if let Err(error) = connected {
                    return Err(self.failed(Failure::NotSent(error), Effect::Read).await);
                }
                self.progress.mark_prepared(clock::now());
            }
            sender.review_cluster(&target, self.budget, Asking::OverGrpc).await;
            Ok(())
        };
        boxed_cold(choosing).await
    }

    async fn failed(&self, failure: Failure, effect: Effect) -> AttemptError {
        let explained = Box::pin(self.api.cluster().connector.explain_failure(failure, self.endpoint.origin())).await;
        let failed = Failed::classify(explained, effect);
        AttemptError::Failed(
            boxed_cold(|| explain_missing_grpc(&self.api.caller, self.endpoint, self.budget, failed)).await,
        )
    }

    /// The former cluster may have applied the request, and a restored one may have inherited that. Of the writes that
    /// must not be repeated, only a grant does no harm twice.
    #[cold]
    fn give_up_held(&self, request: &GrpcRequest) -> AttemptError {
        let refusal = held_refusal();
        if !request.effect.may_resend() && request.method != method::LEASE_GRANT {
            let url = self.endpoint.url();
            return AttemptError::Failed(Failed::Unknown(
                Error::new(Status::Timeout, format!("{url}: {}", refusal.message)).at(url),
            ));
        }
        if request.effect.is_write() {
            self.progress.start_resend();
        }
        AttemptError::Refused(refusal)
    }

    async fn send_request(&self, request: &GrpcRequest, max_response: usize) -> Result<Bytes> {
        let sender = Sender { max_body: max_response, ..self.api.caller.sender() };
        let (target, mut elections) = (grpc_target(self.endpoint, request.method), Elections::default());
        let response = loop {
            match sender.send_grpc(request, &target, self.budget, self.progress).await {
                Ok(Err(refusal)) if elections.allow_resend(&refusal) => {}
                response => break response,
            }
        };
        match response {
            Ok(Ok(response)) => Ok(response),
            // A follower also says this after it has passed the promotion to a leader that then died.
            Ok(Err(refusal)) if request.method == method::MEMBER_PROMOTE && refusal.message.contains("no leader") => {
                Err(AttemptError::Failed(Failed::Unknown(refusal::failure(refusal, self.endpoint))))
            }
            Ok(Err(refusal)) => {
                let request_size = request.message.len().saturating_sub(PREFIX_LEN);
                Err(self.refusal_error(refusal::compare_size(refusal, request_size), request.effect))
            }
            Err(failure) => Err(self.failed(failure, request.effect).await),
        }
    }

    /// What a refusal means for the attempt.
    pub fn refusal_error(&self, refusal: Refusal, effect: Effect) -> AttemptError {
        let refusal = refusal::restore_code(refusal);
        match refusal::classify(&refusal) {
            RefusalKind::MaybeApplied if effect.is_write() => AttemptError::MaybeApplied(refusal),
            RefusalKind::Refused | RefusalKind::MaybeApplied => AttemptError::Refused(refusal),
            RefusalKind::NotStarted => AttemptError::Failed(Failed::NotSent(refusal::failure(refusal, self.endpoint))),
            RefusalKind::Undecided => AttemptError::Failed(Failed::Pending(refusal::failure(refusal, self.endpoint))),
            RefusalKind::Unknown => AttemptError::Failed(Failed::Unknown(refusal::failure(refusal, self.endpoint))),
        }
    }
}

/// The target of a gRPC method at an endpoint.
pub fn grpc_target(endpoint: &Endpoint, method: &'static str) -> Target {
    endpoint.request_target(method.to_owned())
}

/// Decodes a response whose lists may take up to `limit` bytes.
pub fn decode<A: Decode>(
    endpoint: &str,
    method: &str,
    response: Bytes,
    effect: Effect,
    limit: usize,
) -> std::result::Result<A, Error> {
    decode::read(response, limit).map_err(|why| decode_error(endpoint, method, why, effect, limit))
}

#[cold]
pub fn decode_error(endpoint: &str, method: &str, why: DecodeError, effect: Effect, limit: usize) -> Error {
    let error = match why {
        DecodeError::Malformed(why) => {
            let text =
                format!("the answer of {endpoint} to {method} makes no sense ({why}); is it an etcd client port?");
            Error::new(Status::InvalidResponse, text)
        }
        DecodeError::TooLarge => {
            let text = format!("what the answer of {endpoint} to {method} lists is {}", over_limit_message(limit));
            Error::new(Status::TooLarge, text)
        }
        DecodeError::Failed(error) => error,
    };
    error.at(endpoint).with_outcome(effect.outcome_if_unanswered())
}

/// Marks the failure of an auxiliary request as not sent, because that request cannot have applied the call.
fn as_not_sent(attempt_error: AttemptError) -> AttemptError {
    match attempt_error {
        AttemptError::Failed(Failed::Unknown(error) | Failed::Pending(error)) => {
            AttemptError::Failed(Failed::NotSent(error))
        }
        other => other,
    }
}

//! Sends the requests of one attempt to one endpoint. At most one of them, the main request, may apply the call's
//! write.

use bytes::Bytes;
use http::HeaderValue;
use prost::Message;

use super::logins::stale_token_refusal;
use super::refusal_code::{RefusalCode, RefusalKind};
use super::send::{LoggedIn, send};
use super::wire::decode::{Decode, DecodeError};
use super::wire::{decode, method};
use super::{Api, refusal, watch_starts};
use crate::cluster::attempt::Failed;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check::explain_missing_grpc;
use crate::common::error::{Effect, Error, Outcome};
use crate::common::log::Level;
use crate::common::memory::over_limit_message;
use crate::common::secrets::Credentials;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::exchange::Sender;
use crate::net::grpc::exchange::Exchange;
use crate::net::grpc::message::{PREFIX_LEN, encode};
use crate::net::grpc::request::GrpcRequest;
use crate::net::grpc::status::{Code, Refusal};
use crate::net::message::{Failure, Target};
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::rt::future::boxed_cold;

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
    /// For work that has no `Procedure` to explain its refusals.
    pub fn into_error(self, endpoint: &Endpoint) -> Error {
        match self {
            AttemptError::Refused(refused) | AttemptError::MaybeApplied(refused) => {
                refusal::numbered(refused, endpoint, Status::Api)
            }
            AttemptError::Answered(error) => error,
            AttemptError::Failed(failed) => failed.into_error(),
        }
    }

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

    /// Whether a learner has refused the request. It serves only plain serializable reads.
    pub fn is_of_learner(&self) -> bool {
        matches!(self, AttemptError::Failed(Failed::NotSent(error))
            if refusal::code_of_failure(error) == Some(RefusalCode::NotSupportedForLearner))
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

/// What a request to one member needs if it is no attempt of a call.
pub struct AtMember<'a> {
    api: &'a Api,
    endpoint: &'a Endpoint,
    credentials: Option<Credentials>,
    budget: Budget,
    progress: Progress,
}

impl Api {
    /// For requests to this endpoint alone, with the client's credentials and without failover.
    pub fn at_member<'a>(&'a self, endpoint: &'a Endpoint, budget: Budget) -> AtMember<'a> {
        let credentials = self.cluster().credentials_at(endpoint);
        AtMember { api: self, endpoint, credentials, budget, progress: Progress::default() }
    }
}

impl AtMember<'_> {
    pub fn attempt(&self) -> EndpointAttempt<'_> {
        let AtMember { api, endpoint, credentials, budget, progress } = self;
        EndpointAttempt { api, endpoint, credentials: credentials.as_ref(), budget, progress }
    }
}

impl EndpointAttempt<'_> {
    /// Sends the call's main request. If it fails midway, `effect` decides whether another endpoint is tried.
    pub async fn send<A: Decode>(&self, method: &'static str, request: &impl Message, effect: Effect) -> Result<A> {
        self.send_up_to(method, request, effect, self.api.config().max_body).await
    }

    /// Like `send`, with another limit for the size of the response than the client's.
    pub async fn send_up_to<A: Decode>(
        &self,
        method: &'static str,
        request: &impl Message,
        effect: Effect,
        max_response: usize,
    ) -> Result<A> {
        let response = self.send_logged_in(method, encode(request)?, effect, max_response).await?;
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
        let response = self.send_auxiliary_encoded(method, encode(request)?).await?;
        self.decode(method, response, Effect::Read)
    }

    /// Like `send_auxiliary`, but takes and returns encoded messages.
    pub async fn send_auxiliary_encoded(&self, method: &'static str, message: Bytes) -> Result<Bytes> {
        // The login comes first, so that the progress of the call shows it.
        self.login(None).await?;
        let progress = self.progress.start_auxiliary();
        let auxiliary = EndpointAttempt { progress: &progress, ..*self };
        let response = auxiliary.send_encoded(method, message, Effect::Read).await.map_err(as_not_sent)?;
        self.progress.mark_prepared(clock::now());
        Ok(response)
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
        let response = auxiliary.send_request(request, self.api.config().max_body, None).await.map_err(as_not_sent)?;
        self.decode(method, response, Effect::Read)
    }

    fn decode<A: Decode>(&self, method: &str, response: Bytes, effect: Effect) -> Result<A> {
        Ok(decode(self.endpoint.url(), method, response, effect, self.api.config().max_body)?)
    }

    /// Like `send_up_to`, but takes and returns encoded messages.
    pub async fn send_logged_in(
        &self,
        method: &'static str,
        message: Bytes,
        effect: Effect,
        max_response: usize,
    ) -> Result<Bytes> {
        let log = &self.api.config().log;
        if log.is_enabled(Level::Debug) {
            let bytes = message.len();
            log.write(Level::Debug, &format!("gRPC {} with {bytes} bytes", grpc_target(self.endpoint, method).url()));
        }
        if effect.is_write() && self.api.cluster().starts_over_v3.has_any() {
            watch_starts::fix_before(*self, method, &message).await?;
        }
        let wanted_at = clock::now();
        let login = self.login(None).await?;
        // A member without a leader then refuses at once. The last choice waits for one, so that writes outlast
        // elections.
        let has_other_choice =
            self.budget.has_next_endpoint || (self.budget.is_unresolved && self.endpoint.address_count() > 1);
        let request = GrpcRequest {
            effect,
            is_streaming: method == method::LEASE_KEEP_ALIVE,
            stays_open: method == method::LEASE_KEEP_ALIVE,
            needs_leader: self.budget.needs_leader
                || (effect.is_write() && has_other_choice && method != method::MEMBER_PROMOTE),
            traceparent: self.api.caller.traceparent(),
            ..GrpcRequest::read(method, message, login.as_ref().and_then(|login| login.token()).cloned())
        };
        self.send_request(request, max_response, Some(LoggedIn { attempt: self, login, wanted_at })).await
    }

    /// Explains and classifies a request that got no response.
    async fn failed(&self, failure: Failure, effect: Effect) -> AttemptError {
        let explained = Box::pin(self.api.cluster().connector.explain_failure(failure, self.endpoint.origin())).await;
        let failed = Failed::classify(explained, effect);
        AttemptError::Failed(
            boxed_cold(|| explain_missing_grpc(&self.api.caller, self.endpoint, self.budget, failed)).await,
        )
    }

    /// Returns the refusal of a blocked request that may be sent again.
    ///
    /// The former cluster may have applied the request, and a restored one may have inherited that. Of the writes that
    /// must not be repeated, only a grant does no harm twice.
    #[cold]
    pub(super) fn give_up_blocked(&self, request: &GrpcRequest) -> std::result::Result<Refusal, Failed> {
        let refusal = stale_token_refusal();
        if !request.effect.may_resend() && request.method != method::LEASE_GRANT {
            let url = self.endpoint.url();
            return Err(Failed::Unknown(Error::new(Status::Timeout, format!("{url}: {}", refusal.message)).at(url)));
        }
        if request.effect.is_write() {
            self.progress.start_resend();
        }
        Ok(refusal)
    }

    async fn send_request(
        &self,
        mut request: GrpcRequest,
        max_response: usize,
        user: Option<LoggedIn<'_>>,
    ) -> Result<Bytes> {
        require_no_path(self.endpoint).map_err(|error| AttemptError::Failed(Failed::Final(error)))?;
        let GrpcRequest { method, effect, .. } = request;
        let size = request.message.len().saturating_sub(PREFIX_LEN);
        // An empty login only asks whether etcd has authentication.
        request.has_password =
            size > 0 && matches!(method, method::AUTHENTICATE | method::USER_ADD | method::USER_CHANGE_PASSWORD);
        let sender = Sender { max_body: max_response, ..self.api.caller.sender() };
        let target = grpc_target(self.endpoint, method);
        let exchange = Exchange::new(sender, request, &target, self.budget, self.progress);
        match send(self.api.cluster(), self.endpoint, exchange, user).await? {
            Ok(Ok(response)) => Ok(response),
            // A follower also says this after it has passed the promotion to a leader that then died.
            Ok(Err(refusal)) if method == method::MEMBER_PROMOTE && refusal.message.contains("no leader") => {
                Err(AttemptError::Failed(Failed::Unknown(refusal::failure(refusal, self.endpoint))))
            }
            Ok(Err(refusal)) => Err(self.refusal_error(refusal::compare_size(refusal, size), effect)),
            Err(failure) => Err(self.failed(failure, effect).await),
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

/// gRPC has no place for a path or a query. One that was meant as a namespace, or as a proxy's route, would be lost unseen.
pub fn require_no_path(endpoint: &Endpoint) -> std::result::Result<(), Error> {
    if !endpoint.has_path_or_query() {
        return Ok(());
    }
    let url = endpoint.url();
    let text = format!(
        "{url} has a path or a query, which only the v2 API can use; leave it out, and for a prefix of keys use the setting \
         namespace or v3_root"
    );
    Err(Error::new(Status::InvalidArgument, text).at(url))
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

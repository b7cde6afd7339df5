//! Runs a call of a single request and translates its refusal. The members and auth APIs use it.

use bytes::Bytes;
use prost::Message;

use crate::cluster::call::Answered;
use crate::cluster::caller::Destination;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::{Effect, Error, Result, ServerError};
use crate::common::status::Status;
use crate::net::grpc::message::encode;
use crate::net::grpc::status::Refusal;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt, decode};
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::wire::decode::Decode;
use crate::v3::wire::describe;
use crate::v3::{Api, refusal};

/// The v2 equivalent of a v3 refusal.
#[derive(Debug)]
pub struct V2Error {
    pub http_status: u16,
    pub message: String,
    /// Advice for the user; empty if the message is enough.
    pub advice: &'static str,
}

/// How an API converts refusals to errors.
#[derive(Clone, Copy)]
pub struct Refusals<'a> {
    pub status: Status,
    /// Returns None for a refusal that has no v2 equivalent.
    pub explain: &'a (dyn Fn(&Refusal) -> Option<V2Error> + Sync),
}

impl Refusals<'_> {
    pub fn error(&self, refusal: Refusal, endpoint: &Endpoint) -> Error {
        if refusal::is_auth_failure(&refusal) {
            return refusal::numbered(refusal, endpoint, self.status);
        }
        match (self.explain)(&refusal) {
            Some(v2_error) => v2_error.for_refusal(self.status, endpoint.url(), refusal),
            None => refusal::numbered(refusal, endpoint, self.status),
        }
    }
}

impl V2Error {
    /// The error with v2's text and v3's codes.
    pub fn for_refusal(mut self, status: Status, endpoint: &str, refusal: Refusal) -> Error {
        let code = RefusalCode::of(&refusal);
        if self.advice.is_empty() {
            self.advice = code.map_or("", RefusalCode::advice);
        }
        let error = self.error(status, endpoint, refusal.message);
        error.with_api_code(code.map_or(0, RefusalCode::number)).with_grpc_code(refusal.code.0)
    }

    /// `cause` is v3's text, if there is one.
    pub fn error(self, status: Status, endpoint: &str, cause: String) -> Error {
        let V2Error { http_status, message, advice } = self;
        let separator = if advice.is_empty() { "" } else { "; " };
        // Scripts search for etcd's own text.
        let own = if cause.is_empty() || cause == message { String::new() } else { format!(" ({cause})") };
        let text = format!("{} at {endpoint}{own}{separator}{advice}", message.trim_end_matches('.'));
        let server = ServerError { message, cause, ..ServerError::default() };
        Error::new(status, text).with_server(server).at(endpoint).with_http_status(http_status)
    }
}

struct UnaryProcedure<'a> {
    method: &'static str,
    message: Bytes,
    effect: Effect,
    refusals: Refusals<'a>,
}

impl Procedure for UnaryProcedure<'_> {
    fn describe(&self) -> String {
        describe::request(self.method, &self.message)
    }

    fn effect(&self) -> Effect {
        self.effect
    }

    fn refusal_status(&self) -> Status {
        self.refusals.status
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            match attempt.send_encoded(self.method, self.message.clone(), self.effect).await {
                Ok(answer) => Ok(Value::Message(answer)),
                Err(AttemptError::Refused(refusal)) => Err(self.refusals.error(refusal, attempt.endpoint).into()),
                Err(attempt_error) => Err(attempt_error),
            }
        })
    }
}

/// Runs the call at the client's endpoints and decodes the response.
pub async fn run<A: Decode>(
    api: &Api,
    method: &'static str,
    request: &impl Message,
    effect: Effect,
    refusals: Refusals<'_>,
) -> Result<A> {
    let destination = api.caller.all_endpoints();
    let answered = run_at(api, &destination, method, request, effect, refusals).await?;
    Ok(answered.response)
}

/// Like `run`, but at the given endpoints. Also returns the endpoint that responded.
pub async fn run_at<A: Decode>(
    api: &Api,
    destination: &Destination,
    method: &'static str,
    request: &impl Message,
    effect: Effect,
    refusals: Refusals<'_>,
) -> Result<Answered<A>> {
    let procedure = UnaryProcedure { method, message: encode(request)?, effect, refusals };
    let Answered { response: answer, endpoint, outcome, errors } = api.run_at(destination, &procedure).await?;
    let message: Bytes = answer.try_into()?;
    let answer = decode(&endpoint, method, message, effect, api.config().max_body)?;
    Ok(Answered { response: answer, endpoint, outcome, errors })
}

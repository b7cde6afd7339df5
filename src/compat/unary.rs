//! Runs a call of a single request and translates its refusal. The members and auth APIs use it.

use prost::Message;

use crate::cluster::call::Answered;
use crate::cluster::caller::Destination;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::{Effect, Error, Result, ServerError};
use crate::common::status::Status;
use crate::net::grpc::status::Refusal;
use crate::v3::refusal_code::RefusalCode;
use crate::v3::request::Request;
use crate::v3::wire::decode::Decode;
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
    let explain = |refusal, endpoint: &Endpoint| refusals.error(refusal, endpoint);
    let request = Request::new(method, request, effect)?.with_refusals(refusals.status, &explain);
    request.decode(api, api.run_at(destination, &request).await?)
}

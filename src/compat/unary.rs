//! Runs a call of a single request and translates its refusal. The members and auth APIs use it.

use crate::cluster::call::Answered;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::{Error, Result, ServerError};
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

/// Sends a request whose refusals have this status. `explain` returns None for one that has no v2 equivalent.
pub async fn send<A: Decode>(
    api: &Api,
    request: Request<'_>,
    status: Status,
    explain: &(dyn Fn(&Refusal) -> Option<V2Error> + Sync),
) -> Result<Answered<A>> {
    let translate = |refusal, endpoint: &Endpoint| match explain(&refusal) {
        Some(v2_error) if !refusal::is_auth_failure(&refusal) => v2_error.for_refusal(status, endpoint.url(), refusal),
        _ => refusal::numbered(refusal, endpoint, status),
    };
    api.send(&request.with_refusals(status, &translate), None).await
}

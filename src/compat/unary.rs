//! A call of one request, as all APIs but that of the keys make them.

use bytes::Bytes;
use prost::Message;

use crate::cluster::call::{Answered, Destination};
use crate::cluster::endpoint::Endpoint;
use crate::common::error::{Effect, Error, Result, ServerError};
use crate::common::status::Status;
use crate::net::grpc::message::encode;
use crate::net::grpc::status::Refusal;
use crate::types::value::Value;
use crate::v3;
use crate::v3::Api;
use crate::v3::decode::Decode;
use crate::v3::endpoint_session::{EndpointSession, Interrupted, decode};
use crate::v3::procedure::{BoxedAnswer, Procedure};

/// How v2 refuses the same.
#[derive(Debug)]
pub struct V2Error {
    pub http_status: u16,
    pub message: String,
    /// What to do next; empty where the words say it all.
    pub advice: &'static str,
}

/// What an API makes of refusals.
#[derive(Clone, Copy)]
pub struct Refusals<'a> {
    pub status: Status,
    /// None for those that v2 does not know.
    pub explain: &'a (dyn Fn(&Refusal) -> Option<V2Error> + Sync),
}

impl Refusals<'_> {
    pub fn error(&self, refusal: Refusal, endpoint: &Endpoint) -> Error {
        if v3::refusal::is_for_rights(&refusal) {
            return v3::refusal::refused(refusal, endpoint, self.status);
        }
        match (self.explain)(&refusal) {
            Some(told) => told.error(self.status, endpoint.url(), refusal.message),
            None => v3::refusal::refused(refusal, endpoint, self.status),
        }
    }
}

impl V2Error {
    /// The cause is in the words of v3, where there are any.
    pub fn error(self, status: Status, endpoint: &str, cause: String) -> Error {
        let V2Error { http_status, message, advice } = self;
        let separator = if advice.is_empty() { "" } else { "; " };
        let text = format!("{} at {endpoint}{separator}{advice}", message.trim_end_matches('.'));
        let server = ServerError { message, cause, ..ServerError::default() };
        Error::new(status, text).with_server(server).at(endpoint).with_http_status(http_status)
    }
}

struct OneRequest<'a> {
    method: &'static str,
    message: Bytes,
    effect: Effect,
    refusals: Refusals<'a>,
}

impl Procedure for OneRequest<'_> {
    fn effect(&self) -> Effect {
        self.effect
    }

    fn refused_as(&self) -> Status {
        self.refusals.status
    }

    fn run<'a>(&'a self, session: EndpointSession<'a>) -> BoxedAnswer<'a> {
        Box::pin(async move {
            match session.send_encoded(self.method, self.message.clone(), self.effect).await {
                Ok(answer) => Ok(Value::Message(answer)),
                Err(Interrupted::Refused(refusal)) => Err(self.refusals.error(refusal, session.endpoint).into()),
                Err(stop) => Err(stop),
            }
        })
    }
}

/// The answer of v3, or the error that a refusal is.
pub async fn run<A: Decode>(
    api: &Api,
    method: &'static str,
    request: &impl Message,
    effect: Effect,
    refusals: Refusals<'_>,
) -> Result<A> {
    let destination = api.caller.all_endpoints();
    let answered = run_at(api, &destination, method, request, effect, refusals).await?;
    Ok(answered.answer)
}

/// The same at other endpoints than those of the client, with the one that has answered.
pub async fn run_at<A: Decode>(
    api: &Api,
    destination: &Destination,
    method: &'static str,
    request: &impl Message,
    effect: Effect,
    refusals: Refusals<'_>,
) -> Result<Answered<A>> {
    let procedure = OneRequest { method, message: encode(request)?, effect, refusals };
    let Answered { answer, endpoint, outcome, errors } = api.run_at(destination, &procedure).await?;
    let message: Bytes = answer.try_into()?;
    let answer = decode(&endpoint, method, message, effect, api.config().max_body)?;
    Ok(Answered { answer, endpoint, outcome, errors })
}

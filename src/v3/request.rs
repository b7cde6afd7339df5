//! A call that is a single gRPC request, such as those for members, users and maintenance.

use bytes::Bytes;
use prost::Message;

use super::Api;
use super::endpoint_attempt::{AttemptError, EndpointAttempt, decode};
use super::procedure::{Procedure, ProcedureFuture};
use super::wire::decode::Decode;
use super::wire::{describe, method};
use crate::cluster::call::Answered;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::{Effect, Error, Result};
use crate::common::status::Status;
use crate::net::grpc::message::encode;
use crate::net::grpc::status::Refusal;
use crate::types::value::Value;

type Explain<'a> = &'a (dyn Fn(Refusal, &Endpoint) -> Error + Sync);

pub struct Request<'a> {
    method: &'static str,
    message: Bytes,
    effect: Effect,
    refusal_status: Status,
    explain: Option<Explain<'a>>,
}

impl<'a> Request<'a> {
    pub fn new(method: &'static str, request: &impl Message, effect: Effect) -> Result<Request<'a>> {
        Ok(Request { method, message: encode(request)?, effect, refusal_status: Status::Api, explain: None })
    }

    /// For an API that words refusals by itself.
    pub fn with_refusals(self, refusal_status: Status, explain: Explain<'a>) -> Request<'a> {
        Request { refusal_status, explain: Some(explain), ..self }
    }

    pub fn decode<A: Decode>(&self, api: &Api, answered: Answered<Value>) -> Result<Answered<A>> {
        let Answered { response, endpoint, outcome, errors } = answered;
        let response = decode(&endpoint, self.method, response.try_into()?, self.effect, api.config().max_body)?;
        Ok(Answered { response, endpoint, outcome, errors })
    }
}

impl Procedure for Request<'_> {
    fn describe(&self) -> String {
        describe::request(self.method, &self.message)
    }

    fn effect(&self) -> Effect {
        self.effect
    }

    fn needs_quorum(&self) -> bool {
        match self.method {
            method::ALARM | method::DOWNGRADE => true,
            method::DEFRAGMENT => false,
            _ => self.effect.is_write(),
        }
    }

    fn is_lengthy(&self) -> bool {
        self.method == method::DEFRAGMENT
    }

    fn refusal_status(&self) -> Status {
        self.refusal_status
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            match (attempt.send_encoded(self.method, self.message.clone(), self.effect).await, self.explain) {
                (Err(AttemptError::Refused(refusal)), Some(explain)) => Err(explain(refusal, attempt.endpoint).into()),
                (result, _) => result.map(Value::Message),
            }
        })
    }
}

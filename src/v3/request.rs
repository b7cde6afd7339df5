//! A call that is a single gRPC request, such as those for members, users, maintenance and receipts.

use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use prost::Message;

use super::Api;
use super::beside_3_4::HarmTo34;
use super::endpoint_attempt::{self, AttemptError, EndpointAttempt, decode};
use super::features::Feature;
use super::procedure::{Procedure, ProcedureFuture};
use super::read_set::ReadSet;
use super::wire::decode::Decode;
use super::wire::{describe, method};
use crate::cluster::call::Answered;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::policy::{Length, Policy, Source};
use crate::common::error::{Effect, Error, Result};
use crate::common::status::Status;
use crate::net::grpc::message::encode;
use crate::net::grpc::status::Refusal;
use crate::rt::future::boxed_cold;
use crate::types::value::Value;

type Explain<'a> = &'a (dyn Fn(Refusal, &Endpoint) -> Error + Sync);

pub struct Request<'a> {
    method: &'static str,
    message: Bytes,
    effect: Effect,
    refusal_status: Status,
    explain: Option<Explain<'a>>,
    /// The newest feature that the request uses.
    pub needs: Option<Feature>,
    /// Set for a transaction that has the application's operations.
    pub members_may_disagree: bool,
    pub harm_to_3_4: Option<HarmTo34>,
    pub read_set: Option<&'a ReadSet>,
    is_refusal_ambiguous: AtomicBool,
}

impl<'a> Request<'a> {
    pub fn new(method: &'static str, request: &impl Message, effect: Effect) -> Result<Request<'a>> {
        Ok(Request {
            method,
            message: encode(request)?,
            effect,
            refusal_status: Status::Api,
            explain: None,
            needs: None,
            members_may_disagree: false,
            harm_to_3_4: None,
            read_set: None,
            is_refusal_ambiguous: AtomicBool::new(false),
        })
    }

    /// For an API that words refusals by itself.
    pub fn with_refusals(self, refusal_status: Status, explain: Explain<'a>) -> Request<'a> {
        Request { refusal_status, explain: Some(explain), ..self }
    }

    /// Whether etcd has refused a repeatable write in words that it also uses after applying one. The outcome of the
    /// error does not include this doubt.
    pub fn is_refusal_ambiguous(&self) -> bool {
        self.is_refusal_ambiguous.load(Ordering::Relaxed)
    }

    async fn send(&self, attempt: EndpointAttempt<'_>) -> endpoint_attempt::Result<Bytes> {
        if let Some(feature) = self.needs {
            boxed_cold(|| attempt.require(feature)).await?;
        }
        if let Some(harm) = self.harm_to_3_4 {
            boxed_cold(|| attempt.require_no_harm(harm)).await?;
        }
        if self.members_may_disagree {
            return boxed_cold(|| attempt.send_agreed_txn(self.read_set, &self.message, self.effect)).await;
        }
        attempt.send_if(self.read_set, self.method, self.message.clone(), self.effect).await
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

    fn policy(&self) -> Policy<'_> {
        let usual = Policy { subject: &self.message, ..Policy::of(self.effect) };
        match self.method {
            method::ALARM | method::DOWNGRADE | method::LEASE_GRANT | method::RANGE | method::TXN => {
                Policy { source: Source::Quorum, ..usual }
            }
            method::DEFRAGMENT => Policy { source: Source::Member, length: Length::Unlimited, ..usual },
            _ => usual,
        }
    }

    fn refusal_status(&self) -> Status {
        self.refusal_status
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            match (self.send(attempt).await, self.explain) {
                (Err(AttemptError::Refused(refusal)), Some(explain)) => Err(explain(refusal, attempt.endpoint).into()),
                (Err(AttemptError::MaybeApplied(refusal)), _) if self.effect.may_resend() => {
                    self.is_refusal_ambiguous.store(true, Ordering::Relaxed);
                    Err(AttemptError::Refused(refusal))
                }
                (result, _) => result.map(Value::Message),
            }
        })
    }
}

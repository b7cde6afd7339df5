//! Sends the requests of a write with a receipt, each until etcd answers.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use prost::Message;

use crate::cluster::call::Answered;
use crate::cluster::retry::Retries;
use crate::common::error::{Effect, Outcome, Result};
use crate::net::grpc::message::encode;
use crate::rt::future::{BoxFuture, boxed_cold};
use crate::types::value::Value;
use crate::v3::Api;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt, decode};
use crate::v3::features::Feature;
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::read_set::ReadSet;
use crate::v3::wire::decode::Decode;
use crate::v3::wire::describe;
use crate::v3::wire::messages::{TxnRequest, TxnResponse};
use crate::v3::wire::method;

/// Safe to send twice, unless it is `unguarded`.
pub struct Request<'p> {
    method: &'static str,
    message: Bytes,
    /// `Read` unless it can apply the caller's write.
    effect: Effect,
    needs: Option<Feature>,
    /// Transactions that run nothing, but fail if the user lacks a permission that the request would not check.
    permission_checks: Vec<TxnRequest>,
    /// Whether etcd has sent a refusal that it also sends after applying a write.
    is_refusal_ambiguous: AtomicBool,
    pub read_set: Option<&'p ReadSet>,
}

pub struct Answer<T> {
    pub response: T,
    pub endpoint: Arc<str>,
    /// Whether another copy of a write got no response.
    pub has_late_copy: bool,
}

impl<'p> Request<'p> {
    pub fn auxiliary(method: &'static str, request: &impl Message) -> Result<Request<'p>> {
        let (needs, permission_checks, is_refusal_ambiguous) = Default::default();
        Ok(Request {
            method,
            message: encode(request)?,
            effect: Effect::Read,
            needs,
            permission_checks,
            is_refusal_ambiguous,
            read_set: None,
        })
    }

    pub fn write(txn: &TxnRequest, needs: Option<Feature>, permission_checks: Vec<TxnRequest>) -> Result<Request<'p>> {
        Ok(Request {
            effect: Effect::IdempotentWrite,
            needs,
            permission_checks,
            ..Request::auxiliary(method::TXN, txn)?
        })
    }

    pub fn unguarded(txn: &TxnRequest, needs: Option<Feature>) -> Result<Request<'p>> {
        Ok(Request { effect: Effect::OneShotWrite, needs, ..Request::auxiliary(method::TXN, txn)? })
    }

    /// The outcome of an error from `send` does not include this doubt.
    pub fn is_refusal_ambiguous(&self) -> bool {
        self.is_refusal_ambiguous.load(Ordering::Relaxed)
    }

    pub async fn send<T: Decode>(&self, api: &Api, retries: &mut Retries) -> Result<Answer<T>> {
        let send = |caller| -> BoxFuture<'_, _> {
            let api = api.with_caller(caller);
            Box::pin(async move { api.run_at(&api.caller.all_endpoints(), self).await })
        };
        let (answered, earlier) = retries.run(&api.caller, &send).await?;
        self.decode(api, answered, earlier)
    }

    pub async fn send_once<T: Decode>(&self, api: &Api) -> Result<Answer<T>> {
        self.decode(api, api.run_at(&api.caller.all_endpoints(), self).await?, Outcome::NotApplied)
    }

    fn decode<T: Decode>(&self, api: &Api, answered: Answered<Value>, earlier: Outcome) -> Result<Answer<T>> {
        let Answered { response, endpoint, outcome, .. } = answered;
        let response = decode(&endpoint, self.method, response.try_into()?, self.effect, api.config().max_body)?;
        Ok(Answer { response, endpoint, has_late_copy: outcome.max(earlier) != Outcome::NotApplied })
    }
}

impl Procedure for Request<'_> {
    fn describe(&self) -> String {
        describe::request(self.method, &self.message)
    }

    fn effect(&self) -> Effect {
        self.effect
    }

    fn subject(&self) -> &[u8] {
        &self.message
    }

    fn needs_quorum(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            if let Some(feature) = self.needs {
                boxed_cold(|| attempt.require(feature)).await?;
            }
            if !self.permission_checks.is_empty() && !boxed_cold(|| attempt.checks_nested_permissions()).await? {
                for check in &self.permission_checks {
                    boxed_cold(|| attempt.send_auxiliary::<TxnResponse>(method::TXN, check)).await?;
                }
            }
            match attempt.send_if(self.read_set, self.method, self.message.clone(), self.effect).await {
                Err(AttemptError::MaybeApplied(refusal)) if self.effect.may_resend() => {
                    self.is_refusal_ambiguous.store(true, Ordering::Relaxed);
                    Err(AttemptError::Refused(refusal))
                }
                result => result.map(Value::Message),
            }
        })
    }
}

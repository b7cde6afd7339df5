//! Runs a maintenance call at a named endpoint, or at any of the client's.

use bytes::Bytes;

use super::ServesV3;
use crate::cluster::call::Answered;
use crate::cluster::caller::Destination;
use crate::cluster::unavailable::unwrap_single_error;
use crate::common::error::{Effect, Error, Result};
use crate::rt::future::BoxFuture;
use crate::types::value::Value;
use crate::v3::decode::Decode;
use crate::v3::endpoint_session::{EndpointSession, decode};
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::{Api, method};

/// The server that a maintenance call is for.
pub struct Recipient {
    pub api: Api,
    /// None for the first of the client's endpoints that responds.
    pub named: Option<Destination>,
}

impl Recipient {
    /// Boxed, so that it is compiled once.
    pub fn run<'a>(&'a self, procedure: &'a dyn Procedure) -> BoxFuture<'a, Result<Answered<Value>>> {
        Box::pin(async move {
            let mut destination = self.named.clone().unwrap_or_else(|| self.api.caller.all_endpoints());
            let mut may_need_token = self.api.config().credentials.is_some();
            loop {
                let error = match self.api.run_at(&destination, procedure).await {
                    Err(error) if self.named.is_some() => unwrap_single_error(error),
                    result => return result,
                };
                let demands_user = is(&error, RefusalCode::UserEmpty) || is(&error, RefusalCode::PermissionDenied);
                if demands_user && !destination.with_credentials {
                    self.check_encryption(&destination, &error)?;
                    destination.with_credentials = true;
                } else if is(&error, RefusalCode::NotSupportedForLearner) && std::mem::take(&mut may_need_token) {
                    // A learner refuses logins, but accepts the token of a login at another member.
                    self.api.run(&ServesV3).await?;
                } else {
                    return Err(error);
                }
            }
        })
    }

    /// A client that encrypts everything must not send its password in plain text because of one mistyped URL.
    fn check_encryption(&self, destination: &Destination, refusal: &Error) -> Result<()> {
        let is_encrypted =
            |at: &Destination| at.endpoints.list().iter().all(|endpoint| endpoint.origin().scheme.is_encrypted());
        if is_encrypted(destination) || !is_encrypted(&self.api.caller.all_endpoints()) {
            return Ok(());
        }
        let why = "no password goes there, because it is plain text and the client's endpoints are encrypted";
        Err(refusal.with_message(format!("{}; {why}", refusal.message())))
    }

    pub(super) async fn send<A: Decode>(&self, method: &'static str, message: Bytes, effect: Effect) -> Result<A> {
        let Answered { response, endpoint, .. } = self.run(&Request { method, message, effect }).await?;
        decode(&endpoint, method, response.try_into()?, effect, self.api.config().max_body)
    }
}

fn is(error: &Error, code: RefusalCode) -> bool {
    error.server().is_some_and(|server| server.code == code.number())
}

struct Request {
    method: &'static str,
    message: Bytes,
    effect: Effect,
}

impl Procedure for Request {
    fn effect(&self) -> Effect {
        self.effect
    }

    fn needs_quorum(&self) -> bool {
        self.method == method::ALARM
    }

    fn is_lengthy(&self) -> bool {
        self.method == method::DEFRAGMENT
    }

    fn run<'a>(&'a self, session: EndpointSession<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            session.send_encoded(self.method, self.message.clone(), self.effect).await.map(Value::Message)
        })
    }
}

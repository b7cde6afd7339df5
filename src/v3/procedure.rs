//! An attempt over gRPC: runs a procedure, which may send several requests, at one endpoint.

use std::pin::Pin;
use std::time::Duration;

use super::endpoint_session::{EndpointSession, Interrupted, Result};
use super::{Api, refusal};
use crate::cluster::attempt::{Attempt, Failed};
use crate::cluster::endpoint::Endpoint;
use crate::cluster::health::Proof;
use crate::cluster::member_check;
use crate::common::error::{Effect, Error, Outcome};
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::progress::Progress;
use crate::types::value::Value;

/// Boxed so that the failover code is compiled once, not for each procedure.
pub type ProcedureFuture<'a> = Pin<Box<dyn Future<Output = Result<Value>> + Send + 'a>>;

/// The steps of a call at one endpoint. The default methods describe a read.
pub trait Procedure: Send + Sync {
    fn effect(&self) -> Effect {
        Effect::Read
    }

    /// Identifies the call to the tests that inject panics.
    fn subject(&self) -> &[u8] {
        b""
    }

    /// Whether the quorum has to agree on the response.
    fn needs_quorum(&self) -> bool {
        self.effect().is_write()
    }

    /// Whether this is a read of keys that a member serves locally.
    fn is_plain_read(&self) -> bool {
        false
    }

    /// The status for refusals that the procedure does not convert itself.
    fn refusal_status(&self) -> Status {
        Status::Api
    }

    fn run<'a>(&'a self, session: EndpointSession<'a>) -> ProcedureFuture<'a>;
}

pub struct GrpcAttempt<'a> {
    pub api: &'a Api,
    pub procedure: &'a dyn Procedure,
    /// Whether the client's credentials may be sent to these endpoints.
    pub with_credentials: bool,
}

impl Attempt for GrpcAttempt<'_> {
    /// An error that the server has decided on also completes the attempt.
    type Response = std::result::Result<Value, Error>;

    async fn run(
        &self,
        endpoint: &Endpoint,
        budget: &Budget,
        progress: &Progress,
    ) -> std::result::Result<Self::Response, Failed> {
        if self.api.config().refuse_isolated && self.procedure.is_plain_read() {
            Box::pin(member_check::require_majority(&self.api.caller, endpoint, budget))
                .await
                .map_err(Failed::NotSent)?;
        }
        let credentials = self.api.config().credentials_at(endpoint).filter(|_| self.with_credentials);
        let session = EndpointSession { api: self.api, endpoint, credentials, budget, progress };
        match self.procedure.run(session).await {
            Ok(value) => Ok(Ok(value)),
            Err(Interrupted::Answered(error)) => Ok(Err(error)),
            Err(Interrupted::Refused(refusal)) => {
                Ok(Err(refusal::refused(refusal, endpoint, self.procedure.refusal_status())))
            }
            Err(Interrupted::MaybeApplied(refusal)) => {
                let error = refusal::refused(refusal, endpoint, self.procedure.refusal_status());
                Ok(Err(error.with_outcome(Outcome::MaybeApplied)))
            }
            Err(Interrupted::Failed(failed)) => Err(failed),
        }
    }

    fn proof(&self, _: &Self::Response) -> Proof {
        if self.procedure.needs_quorum() { Proof::Quorum } else { Proof::Alive }
    }

    async fn is_alive(&self, endpoint: &Endpoint, timeout: Duration) -> std::result::Result<(), Error> {
        member_check::is_alive(&self.api.caller, endpoint, timeout).await
    }
}

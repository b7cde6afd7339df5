//! An attempt over gRPC: a procedure, which may take several requests, at one endpoint.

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

/// In a box, so that the engine is compiled once, and not for each call.
pub type BoxedAnswer<'a> = Pin<Box<dyn Future<Output = Result<Value>> + Send + 'a>>;

/// How a call is carried out at one endpoint, whichever it is. One that says nothing else about itself only reads.
pub trait Procedure: Send + Sync {
    fn effect(&self) -> Effect {
        Effect::Read
    }

    /// For the tests of panics.
    fn subject(&self) -> &[u8] {
        b""
    }

    /// Whether the quorum has to agree on the answer.
    fn asks_the_quorum(&self) -> bool {
        self.effect().is_write()
    }

    /// A read of keys to which every member answers by itself.
    fn is_plain_read(&self) -> bool {
        false
    }

    /// What a refusal is told as that the procedure does not explain itself.
    fn refused_as(&self) -> Status {
        Status::Api
    }

    fn run<'a>(&'a self, session: EndpointSession<'a>) -> BoxedAnswer<'a>;
}

pub struct GrpcAttempt<'a> {
    pub api: &'a Api,
    pub procedure: &'a dyn Procedure,
    /// Whether the client's user may log in there.
    pub with_credentials: bool,
}

impl Attempt for GrpcAttempt<'_> {
    /// An error is an answer too: that of a server which has decided.
    type Answer = std::result::Result<Value, Error>;

    async fn run(
        &self,
        endpoint: &Endpoint,
        budget: &Budget,
        progress: &Progress,
    ) -> std::result::Result<Self::Answer, Failed> {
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
                Ok(Err(refusal::refused(refusal, endpoint, self.procedure.refused_as())))
            }
            Err(Interrupted::LeftOpen(refusal)) => {
                let error = refusal::refused(refusal, endpoint, self.procedure.refused_as());
                Ok(Err(error.with_outcome(Outcome::MaybeApplied)))
            }
            Err(Interrupted::Failed(failed)) => Err(failed),
        }
    }

    fn proof(&self, _: &Self::Answer) -> Proof {
        if self.procedure.asks_the_quorum() { Proof::Quorum } else { Proof::Alive }
    }

    async fn is_alive(&self, endpoint: &Endpoint, patience: Duration) -> std::result::Result<(), Error> {
        member_check::is_alive(&self.api.caller, endpoint, patience).await
    }
}

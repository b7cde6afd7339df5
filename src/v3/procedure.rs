//! An attempt over gRPC: runs a procedure, which may send several requests, at one endpoint.

use std::pin::Pin;
use std::time::Duration;

use super::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use super::refusal_code::RefusalCode;
use super::{Api, refusal};
use crate::cluster::attempt::{Attempt, Failed};
use crate::cluster::endpoint::Endpoint;
use crate::cluster::health::{Evidence, Proof, Symptom};
use crate::cluster::member_check;
use crate::cluster::member_check::Question;
use crate::common::error::{Effect, Error, Outcome};
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::grpc::status::Code;
use crate::net::progress::Progress;
use crate::rt::future::hedge;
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

    /// What the user may not do if etcd denies the permission, such as "put 'k'".
    fn describe(&self) -> String {
        "make this call".to_owned()
    }

    /// Whether the quorum has to agree on the response.
    fn needs_quorum(&self) -> bool {
        self.effect().is_write()
    }

    /// Whether this is a read of keys that a member serves locally.
    fn is_plain_read(&self) -> bool {
        false
    }

    /// See `CallInfo::is_lengthy`.
    fn is_lengthy(&self) -> bool {
        false
    }

    /// See `Attempt::may_take_long`.
    fn may_take_long(&self) -> bool {
        false
    }

    /// See `Attempt::has_fallback`.
    fn has_fallback(&self) -> bool {
        false
    }

    /// The status for refusals that the procedure does not convert itself.
    fn refusal_status(&self) -> Status {
        Status::Api
    }

    /// Whether refusals have the codes of v2, as in the keys API, and not a `RefusalCode`.
    fn has_v2_codes(&self) -> bool {
        false
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a>;
}

pub struct GrpcAttempt<'a> {
    pub api: &'a Api,
    pub procedure: &'a dyn Procedure,
    /// Whether the client's credentials may be sent to these endpoints.
    pub with_credentials: bool,
}

impl GrpcAttempt<'_> {
    /// Returns the error that ends the call, or else the failure of this endpoint.
    fn explain(&self, attempt_error: AttemptError, endpoint: &Endpoint) -> std::result::Result<Error, Failed> {
        let (status, is_numbered) = (self.procedure.refusal_status(), !self.procedure.has_v2_codes());
        let convert = if is_numbered { refusal::numbered } else { refusal::refused };
        match attempt_error {
            AttemptError::Answered(error) => Ok(error),
            // "unhealthy cluster" refuses a change of members, which converts it itself. Here it is about the member.
            AttemptError::Refused(refusal)
                if is_numbered
                    && refusal.code == Code::UNAVAILABLE
                    && RefusalCode::of(&refusal).is_none_or(|code| code == RefusalCode::UnhealthyCluster) =>
            {
                Err(Failed::NotSent(refusal::failure(refusal, endpoint)))
            }
            AttemptError::Refused(refusal) => Ok(convert(refusal, endpoint, status)),
            AttemptError::MaybeApplied(refusal) => {
                let error = convert(refusal, endpoint, status);
                let text = format!("{}; this write may be in the store all the same", error.message());
                Ok(error.with_message(text).with_outcome(Outcome::MaybeApplied))
            }
            AttemptError::Failed(Failed::NotSent(error)) if is_numbered => {
                Err(Failed::NotSent(refusal::numbered_failure(error, endpoint, status)))
            }
            AttemptError::Failed(failed) => Err(failed),
        }
    }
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
        let credentials = self.api.cluster().credentials_at(endpoint).filter(|_| self.with_credentials);
        let attempt = EndpointAttempt { api: self.api, endpoint, credentials: credentials.as_ref(), budget, progress };
        if budget.deadline.is_none()
            && self.procedure.is_lengthy()
            && let Err(attempt_error) = Box::pin(attempt.require_token_is_served()).await
        {
            return self.explain(attempt_error, endpoint).map(Err);
        }
        match self.procedure.run(attempt).await {
            Ok(value) => Ok(Ok(value)),
            Err(attempt_error) => self.explain(attempt_error, endpoint).map(Err),
        }
    }

    fn proof(&self, _: &Self::Response) -> Proof {
        if self.procedure.needs_quorum() { Proof::Quorum } else { Proof::Alive }
    }

    fn may_take_long(&self) -> bool {
        self.procedure.may_take_long()
    }

    fn has_fallback(&self, _: &Error) -> bool {
        self.procedure.has_fallback()
    }

    async fn is_alive(&self, endpoint: &Endpoint, timeout: Duration) -> std::result::Result<(), Error> {
        let ask = |question, timeout| member_check::check(&self.api.caller, endpoint, question, timeout);
        // A member whose disk is slow will still answer this call. Later calls are better off elsewhere.
        let is_running = async {
            let running = ask(Question::Running, timeout / 2).await?;
            let error = Error::new(Status::Timeout, "it runs, but its store does not answer").at(endpoint.url());
            self.api.cluster().report(endpoint, Evidence::Failure(Symptom::Silent, &error));
            Ok(running)
        };
        hedge(ask(Question::Alive, timeout), timeout / 2, is_running).await.map(drop)
    }
}

//! The entry point of the v3 API: every call over gRPC starts at `Api`, which hands its attempts to the failover.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use super::endpoint_attempt::{AttemptError, EndpointAttempt};
use super::features::Feature;
use super::kv::last_puts::LastPuts;
use super::lease::open_revokes::OpenRevokes;
use super::lease::registry::Leases;
use super::lock_turns::Locks;
use super::logins::Logins;
use super::procedure::Procedure;
use super::receipts::pool::Receipts;
use super::refusal;
use super::refusal_code::RefusalCode;
use super::request::Request;
use super::rights::AllRights;
use super::running_revokes::RunningRevokes;
use super::server_limits::ServerLimits;
use super::sizer::Sizer;
use super::watch::subscriptions::{ReadPermits, Subscriptions};
use super::wire::decode::Decode;
use crate::cluster::attempt::{Attempt, Failed};
use crate::cluster::call::Answered;
use crate::cluster::caller::{Caller, Destination};
use crate::cluster::config::Config;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::health::{Evidence, Proof, Symptom};
use crate::cluster::member_check::Question;
use crate::cluster::policy::{Length, Policy, Source};
use crate::cluster::retry::{Cause, Retries};
use crate::cluster::{Cluster, call, member_check};
use crate::common::error::{Error, Outcome, Result};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::grpc::status::Code;
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::rt::context::Context;
use crate::rt::future::{BoxFuture, boxed_cold, hedge};
use crate::types::value::Value;

/// A client's v3 state. It has no pointer to the cluster, which would form a cycle through the cluster's probe.
#[derive(Default)]
pub struct State {
    pub logins: Logins,
    /// The leases that share the client's keep-alive stream.
    pub leases: Leases,
    pub open_revokes: OpenRevokes,
    pub running_revokes: RunningRevokes,
    pub last_puts: LastPuts,
    pub locks: Arc<Locks>,
    pub receipts: Receipts,
    pub server_limits: ServerLimits,
    pub all_rights: AllRights,
    /// The sizer of requests for lists of keys, as the last such read has left it.
    pub list_sizer: Mutex<Option<Sizer>>,
    /// The watchers that share the client's watch stream.
    pub watches: Subscriptions,
    pub watch_reads: ReadPermits,
    /// Whether the application has made a call that speaks v3 whatever the protocol of the client.
    pub has_native_calls: AtomicBool,
}

/// A caller together with the client's v3 state.
#[derive(Clone)]
pub struct Api {
    pub caller: Caller,
    pub state: Arc<State>,
}

impl Api {
    pub fn cluster(&self) -> &Cluster {
        &self.caller.cluster
    }

    pub fn config(&self) -> &Config {
        self.caller.config()
    }

    /// See `Caller::with_shared_deadline`.
    pub fn with_shared_deadline(self) -> Api {
        Api { caller: self.caller.with_shared_deadline(), ..self }
    }

    /// The same connections under another context, for work that is not part of this call.
    pub fn with_context(&self, context: Option<Context>) -> Api {
        self.with_caller(Caller { context, ..self.caller.clone() })
    }

    pub fn with_caller(&self, caller: Caller) -> Api {
        Api { caller, state: self.state.clone() }
    }

    /// Whether a put that keeps its key's lease should say so, and not name the lease. For a lease that is named, etcd checks
    /// the user's permission for every key on it.
    pub fn prefers_ignore_lease(&self) -> bool {
        self.has_user() && !self.is_missing_somewhere(Feature::IgnoreValueOrLease)
    }

    /// Whether etcd may know the client as a user, by a password, a token or a certificate.
    pub fn has_user(&self) -> bool {
        let cluster = self.cluster();
        let has_user = |endpoint: &Arc<Endpoint>| {
            cluster.credentials_at(endpoint).is_some() || cluster.connector.offers_certificate(endpoint.origin())
        };
        cluster.ring.current().pinned().is_some_and(has_user) || cluster.connector.headers.get().has_authorization()
    }

    /// Runs a procedure at the client's endpoints, with failover.
    pub async fn run(&self, procedure: &dyn Procedure) -> Result<Value> {
        let answered = self.run_at(&self.caller.all_endpoints(), procedure).await?;
        let was_resent = answered.outcome != Outcome::NotApplied;
        Ok(match answered.response {
            Value::Response(response) => Value::Response(Box::new(response.with_resent(was_resent))),
            value => value,
        })
    }

    /// Runs a write of which at most one copy can pass. While it is in doubt and some server is in reach, it is sent again.
    /// The outcome tells of the earlier copies.
    pub async fn run_guarded(&self, procedure: &dyn Procedure) -> Result<Answered<Value>> {
        let started = clock::now();
        match self.run_at(&self.caller.all_endpoints(), procedure).await {
            Err(error) if error.outcome() == Outcome::MaybeApplied => {
                boxed_cold(|| self.run_again(procedure, started, error)).await
            }
            result => result,
        }
    }

    /// Goes on with a call that began at `started`, and that `error` has left in doubt.
    async fn run_again(
        &self,
        procedure: &dyn Procedure,
        started: Instant,
        mut error: Error,
    ) -> Result<Answered<Value>> {
        let deadline = self.caller.deadline(started);
        let context = self.caller.context.clone().unwrap_or_else(|| Context::since(started, deadline));
        let api = self.with_context(Some(context));
        let mut retries = Retries::for_call();
        while Cause::of(&error) == Cause::Unavailable {
            retries.pause(&api.caller, error).await?;
            match api.run_at(&api.caller.all_endpoints(), procedure).await {
                Ok(answered) => return Ok(Answered { outcome: Outcome::MaybeApplied, ..answered }),
                Err(next) => error = next.with_outcome(Outcome::MaybeApplied),
            }
        }
        Err(error)
    }

    /// Sends a single request as `run_with_retries` does, and decodes its response.
    pub async fn send<T: Decode>(&self, request: &Request<'_>, retries: Option<&mut Retries>) -> Result<Answered<T>> {
        request.decode(self, self.run_with_retries(request, retries).await?)
    }

    /// Like `run`, but goes on after all endpoints have failed if it has `retries`. The procedure must then be safe to
    /// repeat. The outcome includes that of the tries that have failed.
    pub async fn run_with_retries(
        &self,
        procedure: &dyn Procedure,
        retries: Option<&mut Retries>,
    ) -> Result<Answered<Value>> {
        let run = |caller| -> BoxFuture<'_, _> {
            let api = self.with_caller(caller);
            Box::pin(async move { api.run_at(&api.caller.all_endpoints(), procedure).await })
        };
        let Some(retries) = retries else { return run(self.caller.clone()).await };
        let (answered, earlier) = retries.run(&self.caller, &run).await?;
        Ok(Answered { outcome: answered.outcome.max(earlier), ..answered })
    }

    /// Like `run`, but at the given endpoints. Also returns the endpoint that responded.
    pub async fn run_at(&self, destination: &Destination, procedure: &dyn Procedure) -> Result<Answered<Value>> {
        let attempt = GrpcAttempt { api: self, procedure, with_credentials: destination.with_credentials };
        let running = call::run(&self.caller, &attempt, &destination.endpoints);
        let Answered { response, endpoint, outcome, errors } = Box::pin(running).await?;
        match response {
            Ok(value) => Ok(Answered { response: value, endpoint, outcome, errors }),
            Err(error) => {
                let error = self.cluster().explain_denial(error, &|| procedure.describe());
                Err(error.with_outcome(outcome).with_list(errors))
            }
        }
    }
}

/// Runs a procedure at one endpoint.
struct GrpcAttempt<'a> {
    api: &'a Api,
    procedure: &'a dyn Procedure,
    /// Whether the client's credentials may be sent to these endpoints.
    with_credentials: bool,
}

impl GrpcAttempt<'_> {
    /// Returns the error that ends the call, or else the failure of this endpoint.
    fn explain(&self, attempt_error: AttemptError, endpoint: &Endpoint) -> Result<Error, Failed> {
        let status = self.procedure.refusal_status();
        let is_numbered = !self.procedure.has_v2_codes();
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
                Ok(convert(refusal, endpoint, status).with_outcome(Outcome::MaybeApplied))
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
    type Response = Result<Value>;

    async fn run(&self, endpoint: &Endpoint, budget: &Budget, progress: &Progress) -> Result<Self::Response, Failed> {
        if self.api.config().refuse_isolated && self.policy().source == Source::LocalKeys {
            Box::pin(member_check::require_majority(&self.api.caller, endpoint, budget))
                .await
                .map_err(Failed::NotSent)?;
        }
        let credentials = if self.with_credentials { self.api.cluster().credentials_at(endpoint) } else { None };
        let attempt = EndpointAttempt { api: self.api, endpoint, credentials: credentials.as_ref(), budget, progress };
        if budget.deadline.is_none()
            && self.policy().length == Length::Unlimited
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
        if self.policy().source == Source::Quorum { Proof::Quorum } else { Proof::Alive }
    }

    fn policy(&self) -> Policy<'_> {
        self.procedure.policy()
    }

    fn has_fallback(&self, _: &Error) -> bool {
        self.procedure.has_fallback()
    }

    async fn is_alive(&self, endpoint: &Endpoint, timeout: Duration) -> Result<()> {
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

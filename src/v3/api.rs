//! The entry point of the v3 API: every call over gRPC starts at `Api`.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use super::features::{Feature, Releases};
use super::lease::registry::Leases;
use super::lock_turns::Locks;
use super::logins::Logins;
use super::procedure::{GrpcAttempt, Procedure};
use super::receipts::pool::Receipts;
use super::server_limits::ServerLimits;
use super::watch::subscriptions::{ReadPermits, Subscriptions};
use crate::cluster::call::{Answered, CallInfo};
use crate::cluster::caller::{Caller, Destination};
use crate::cluster::config::Config;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::{Cluster, call};
use crate::common::error::{Outcome, Result};
use crate::rt::context::Context;
use crate::types::value::Value;

/// A client's v3 state. It has no pointer to the cluster, which would form a cycle through the cluster's probe.
#[derive(Default)]
pub struct State {
    pub logins: Logins,
    pub releases: Releases,
    /// The leases that share the client's keep-alive stream.
    pub leases: Leases,
    pub locks: Arc<Locks>,
    pub receipts: Receipts,
    pub server_limits: ServerLimits,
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
        let caller = Caller { context, ..self.caller.clone() };
        Api { caller, state: self.state.clone() }
    }

    pub fn with_caller(&self, caller: Caller) -> Api {
        Api { caller, state: self.state.clone() }
    }

    /// Whether a put that keeps its key's lease should say so, and not name the lease. For a lease that is named, etcd checks
    /// the user's permission for every key on it.
    pub fn prefers_ignore_lease(&self) -> bool {
        self.has_user() && !self.state.releases.is_missing_somewhere(Feature::IgnoreValueOrLease)
    }

    /// Whether etcd may know the client as a user, by a password, a token or a certificate.
    pub fn has_user(&self) -> bool {
        let cluster = self.cluster();
        let has_user = |endpoint: &Arc<Endpoint>| {
            cluster.credentials_at(endpoint).is_some() || cluster.connector.offers_certificate(endpoint.origin())
        };
        cluster.ring.current().pinned().is_some_and(has_user)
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

    /// Like `run`, but at the given endpoints. Also returns the endpoint that responded.
    pub async fn run_at(&self, destination: &Destination, procedure: &dyn Procedure) -> Result<Answered<Value>> {
        let attempt = GrpcAttempt { api: self, procedure, with_credentials: destination.with_credentials };
        let info = CallInfo {
            effect: procedure.effect(),
            is_lengthy: procedure.is_lengthy(),
            fault_text: procedure.subject(),
        };
        let running = call::run(&self.caller, &attempt, info, &destination.endpoints);
        let Answered { response: answer, endpoint, outcome, errors } = Box::pin(running).await?;
        match answer {
            Ok(answer) => Ok(Answered { response: answer, endpoint, outcome, errors }),
            Err(error) => Err(self
                .cluster()
                .explain_denial(error, &|| procedure.describe())
                .with_outcome(outcome)
                .with_list(errors)),
        }
    }
}

//! `Dispatcher`: one call of a client, before the protocol is chosen. Its methods are the operations of the C API, in a
//! file for each API.
//!
//! Native calls always speak v3. The first of the others detects which of etcd's APIs the cluster serves, and decides
//! for the client's lifetime: v2 and v3 are separate stores, so a client that switched would silently lose sight of its
//! data.

use std::pin::pin;
use std::sync::Arc;

use super::admission::{AsyncAdmission, Pacing};
use super::chains::Chains;
use super::turns::Turns;
use crate::cluster::Cluster;
use crate::cluster::caller::{Boxed, Caller};
use crate::cluster::config::Protocol;
use crate::cluster::health::{Evidence, Proof};
use crate::cluster::retry::Cause;
use crate::common::error::{Effect, Error, Outcome, Result};
use crate::common::log::Level;
use crate::common::status::Status;
use crate::rt::clock::UptimeTimers;
use crate::rt::context::Context;
use crate::rt::future::join;
use crate::v2::not_served::{may_be_grpc_only, with_protocol_advice};
use crate::v2::watch::state::WatchState;
use crate::v3::Api;
use crate::v3::batch::Batches;
use crate::v3::probes::ServesV3;
use crate::{compat, v3};

/// What the calls of a client share besides the cluster.
#[derive(Default)]
pub struct CallState {
    pub admission: AsyncAdmission,
    pub batches: Arc<Batches>,
    pub registrations: Pacing,
    pub update_chains: Arc<Chains>,
    pub update_turns: Arc<Turns>,
    pub uptime_timers: UptimeTimers,
    pub v2_watches: Arc<WatchState>,
    pub v3: Arc<v3::State>,
    pub compat: Arc<compat::State>,
}

#[derive(Clone)]
pub struct Dispatcher {
    pub caller: Caller,
    pub state: Arc<CallState>,
}

impl Dispatcher {
    pub fn cluster(&self) -> &Cluster {
        &self.caller.cluster
    }

    /// See `Caller::with_shared_deadline`.
    pub fn with_shared_deadline(self) -> Dispatcher {
        Dispatcher { caller: self.caller.with_shared_deadline(), ..self }
    }

    pub fn with_context(&self, context: Option<Context>) -> Dispatcher {
        Dispatcher { caller: Caller { context, ..self.caller.clone() }, state: self.state.clone() }
    }

    pub fn with_caller(&self, caller: Caller) -> Dispatcher {
        Dispatcher { caller, state: self.state.clone() }
    }

    /// For a call that speaks v3 whatever the protocol of the client.
    pub fn into_native(self) -> v3::Api {
        let api = self.into_v3();
        v3::kv::record_native_call(&api);
        api
    }

    pub fn into_v3(self) -> v3::Api {
        v3::Api { state: self.state.v3.clone(), caller: self.caller }
    }

    pub fn v3(&self) -> v3::Api {
        self.clone().into_v3()
    }

    /// Runs a call over the API that the cluster serves. If it serves both, v2 is used, because an operator enables v2
    /// for the data stored there.
    ///
    /// The first call goes straight to v2, so detecting v2 costs no extra request. A server without v2 refuses the
    /// request and changes nothing.
    pub async fn dispatch<T>(self, v2: impl FnOnce(Caller) -> Boxed<T>, v3: impl FnOnce(Api) -> Boxed<T>) -> Result<T> {
        self.dispatch_with_effect(Effect::OneShotWrite, v2, v3).await.map(|(value, _)| value)
    }

    /// Like `dispatch`, for a call whose effect is known. Also returns the outcome of any copy that was sent over v2 to
    /// a member that did not respond.
    pub async fn dispatch_with_effect<T>(
        self,
        effect: Effect,
        v2: impl FnOnce(Caller) -> Boxed<T>,
        v3: impl FnOnce(Api) -> Boxed<T>,
    ) -> Result<(T, Outcome)> {
        let sent_once = |value: T| (value, Outcome::NotApplied);
        match self.cluster().protocol.get() {
            Protocol::V2 => v2(self.caller).await.map(sent_once),
            Protocol::V3 => v3(self.into_v3()).await.map(sent_once),
            Protocol::Auto => {
                // The v2 and v3 requests share one deadline.
                let dispatcher = self.with_shared_deadline();
                let v2_result = v2(dispatcher.caller.clone()).await;
                let v2_outcome = v2_result.as_ref().err().map_or(Outcome::NotApplied, Error::outcome);
                let detecting = dispatcher.detect_protocol(v2_result.as_ref().err(), effect);
                let mut over_v3 = pin!(async { v3(dispatcher.v3()).await });
                // A read does no harm if v3 is not chosen after all, so it does not wait for that.
                let is_refused = v2_result.as_ref().is_err_and(|error| error.status() == Status::ApiNotServed);
                let (protocol, early) = match is_refused && effect == Effect::Read {
                    true => join(detecting, async { Some(over_v3.as_mut().await) }).await,
                    false => (detecting.await, None),
                };
                let v3_result = match (protocol.map_err(|error| error.with_outcome(v2_outcome))?, early) {
                    (Protocol::V3, _) if v2_result.is_ok() => return Err(protocol_conflict()),
                    (Protocol::V3, Some(result)) => result,
                    (Protocol::V3, None) => over_v3.await,
                    _ => return v2_result.map(sent_once),
                };
                v3_result.map(|value| (value, v2_outcome)).map_err(|error| error.with_outcome(v2_outcome))
            }
        }
    }

    /// Like `dispatch`, for a read that concerns no store. It also tries v3 where it stays uncertain whether v2 is
    /// served, which decides nothing.
    pub async fn dispatch_to_either<T>(
        self,
        v2: impl FnOnce(Caller) -> Boxed<T>,
        v3: fn(Api) -> Boxed<T>,
    ) -> Result<T> {
        let is_undecided = self.cluster().protocol.get() == Protocol::Auto;
        let dispatcher = if is_undecided { self.with_shared_deadline() } else { self };
        let error = match dispatcher.clone().dispatch(v2, v3).await {
            Err(error) if dispatcher.cluster().protocol.get() == Protocol::Auto && may_be_grpc_only(&error) => error,
            result => return result,
        };
        v3(dispatcher.into_v3()).await.map_err(|_| error)
    }

    /// Decides the protocol from the result of a first v2 call, and probes v3 if v2 is not served. Returns `Auto` if
    /// the error is inconclusive, or else the error with advice if setting the protocol may help.
    pub async fn detect_protocol(&self, error: Option<&Error>, effect: Effect) -> Result<Protocol> {
        let protocol = &self.cluster().protocol;
        // A request that another member may have applied over v2 is retried over v3 only if it is safe to resend.
        let may_retry = |error: &Error| effect.may_resend() || error.outcome() == Outcome::NotApplied;
        let not_served = match error {
            Some(error) if error.status() == Status::ApiNotServed && may_retry(error) => error,
            Some(error) if may_be_grpc_only(error) && !is_v2_refusal(error) => return Err(with_protocol_advice(error)),
            Some(error) if !is_v2_refusal(error) => return Ok(Protocol::Auto),
            _ => return Ok(protocol.decide(Protocol::V2)),
        };
        // Each of many first calls would otherwise leave a connection at every endpoint.
        self.caller.pool.close_idle_http1();
        if protocol.get() != Protocol::Auto {
            return Ok(protocol.get());
        }
        match self.v3().run(&ServesV3 { prepares: effect }).await {
            Err(error) if !is_v3_refusal(&error) => return Err(neither_api_served(not_served, error)),
            _ => {}
        }
        self.restore_health(not_served);
        if protocol.get() == Protocol::Auto {
            let text = format!(
                "this client speaks etcd v3 from now on, where the keys API shares its keys with every v3 program: {}",
                not_served.message()
            );
            self.cluster().config.log.write(Level::Info, &text);
        }
        Ok(protocol.decide(Protocol::V3))
    }

    /// Marks the endpoints that only refused v2 as healthy, so that calls can start there immediately.
    fn restore_health(&self, error: &Error) {
        let errors = if error.list().is_empty() { std::slice::from_ref(error) } else { error.list() };
        let refused = errors.iter().filter(|error| error.status() == Status::ApiNotServed);
        let origins: Vec<&str> = refused.filter_map(Error::endpoint).collect();
        for endpoint in self.cluster().ring.current().list() {
            if origins.contains(&&*endpoint.origin().to_string()) {
                self.cluster().report(endpoint.as_ref(), Evidence::Response(Proof::Alive));
            }
        }
    }
}

/// Whether the error is a refusal by etcd's v2 API, which proves that the API is served.
fn is_v2_refusal(error: &Error) -> bool {
    match error.status() {
        Status::Api | Status::Auth | Status::Members => error.server().is_some(),
        _ => false,
    }
}

/// Whether the error is a refusal by etcd's v3 API, such as an authentication failure.
fn is_v3_refusal(error: &Error) -> bool {
    matches!(error.status(), Status::Api | Status::Auth)
}

/// Passes an interruption or an outage through. Otherwise reports the missing v2 API first, as the more useful fact.
fn neither_api_served(not_served: &Error, error: Error) -> Error {
    // A server that breaks off every request of both APIs has given no sign of being etcd.
    let is_only_broken = not_served.http_status() == 0 && error.list().iter().all(|error| error.status() == Status::Io);
    if error.status().is_interruption() || (Cause::of(&error) <= Cause::Unreachable && !is_only_broken) {
        return error;
    }
    let text = format!("{}; and v3 cannot be reached either: {}", not_served.message(), error.message());
    not_served.with_message(text)
}

/// The error when two first calls race: this one reached a member that serves v2, but the other has chosen v3.
fn protocol_conflict() -> Error {
    let text = "this call was carried out over v2, while another one found that the cluster speaks v3, which this client keeps to \
                from now on: repeat it";
    Error::new(Status::ApiNotServed, text).with_outcome(Outcome::MaybeApplied)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::config::Decision;

    #[test]
    fn the_first_word_counts() {
        let undecided = Decision::new(Protocol::Auto);
        assert_eq!(undecided.get(), Protocol::Auto);
        assert_eq!(undecided.decide(Protocol::V3), Protocol::V3);
        assert_eq!(undecided.decide(Protocol::V2), Protocol::V3);
        assert_eq!(Decision::new(Protocol::V2).decide(Protocol::V3), Protocol::V2, "as it was configured");
    }
}

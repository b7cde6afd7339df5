//! `Dispatcher`: one call of a client, before the protocol is chosen. Its methods are the operations of the C API, in a
//! file for each API.
//!
//! Native calls always speak v3. The others speak the client's protocol, which the first of them lets
//! `cluster/membership/protocol_choice.rs` choose.

use std::pin::pin;
use std::sync::Arc;

use super::admission::{AsyncAdmission, Pacing};
use super::chains::Chains;
use super::turns::Turns;
use crate::cluster::Cluster;
use crate::cluster::caller::{Boxed, Caller};
use crate::cluster::config::Protocol;
use crate::cluster::membership::protocol_choice::may_be_grpc_only;
use crate::common::error::{Effect, Error, Finding, Outcome, Result};
use crate::common::status::Status;
use crate::rt::clock::UptimeTimers;
use crate::rt::context::Context;
use crate::rt::future::join;
use crate::v2::keys::call::ReadRefusal;
use crate::v2::watch::state::WatchState;
use crate::v3::Api;
use crate::v3::batch::Batches;
use crate::{compat, v3};

/// What a call is about.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Subject {
    /// Keys, users or roles, of which v2 and v3 each have their own.
    Store,
    /// The members, which are the same over both.
    Members,
}

/// What the calls of a client share besides the cluster.
#[derive(Default)]
pub struct CallState {
    pub admission: AsyncAdmission,
    pub batches: Arc<Batches>,
    pub registrations: Pacing,
    pub update_chains: Arc<Chains>,
    pub update_turns: Arc<Turns>,
    pub uptime_timers: UptimeTimers,
    pub v2_read_refusal: ReadRefusal,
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

    /// Runs a call over the client's protocol.
    pub async fn dispatch<T>(self, v2: impl FnOnce(Caller) -> Boxed<T>, v3: impl FnOnce(Api) -> Boxed<T>) -> Result<T> {
        let (value, _) = self.dispatch_with_effect(Effect::OneShotWrite, v2, v3).await?;
        Ok(value)
    }

    /// Like `dispatch`, for a call whose effect is known. Also returns the outcome of any copy that was sent over v2 to
    /// a member that did not respond.
    pub fn dispatch_with_effect<T>(
        self,
        effect: Effect,
        v2: impl FnOnce(Caller) -> Boxed<T>,
        v3: impl FnOnce(Api) -> Boxed<T>,
    ) -> impl Future<Output = Result<(T, Outcome)>> {
        self.dispatch_about(Subject::Store, effect, v2, v3)
    }

    /// Like `dispatch`, for a call that concerns no store. It also works where the client cannot choose between two.
    pub async fn dispatch_about_members<T>(
        self,
        v2: impl FnOnce(Caller) -> Boxed<T>,
        v3: impl FnOnce(Api) -> Boxed<T>,
    ) -> Result<T> {
        let (value, _) = self.dispatch_about(Subject::Members, Effect::OneShotWrite, v2, v3).await?;
        Ok(value)
    }

    /// Like `dispatch_about_members`, for a read. It also tries v3 where it stays uncertain whether v2 is served, which
    /// decides nothing.
    pub async fn dispatch_to_either<T>(
        self,
        v2: impl FnOnce(Caller) -> Boxed<T>,
        v3: fn(Api) -> Boxed<T>,
    ) -> Result<T> {
        let is_undecided = self.cluster().protocol.get() == Protocol::Auto;
        let dispatcher = if is_undecided { self.with_shared_deadline() } else { self };
        let error = match dispatcher.clone().dispatch_about_members(v2, v3).await {
            Err(error) if dispatcher.cluster().protocol.get() == Protocol::Auto && may_be_grpc_only(&error) => error,
            result => return result,
        };
        v3(dispatcher.into_v3()).await.map_err(|_| error)
    }

    async fn dispatch_about<T>(
        self,
        subject: Subject,
        effect: Effect,
        v2: impl FnOnce(Caller) -> Boxed<T>,
        v3: impl FnOnce(Api) -> Boxed<T>,
    ) -> Result<(T, Outcome)> {
        match self.cluster().protocol.get() {
            Protocol::V2 => return Ok((v2(self.caller).await?, Outcome::NotApplied)),
            Protocol::V3 => return Ok((v3(self.into_v3()).await?, Outcome::NotApplied)),
            Protocol::Auto => {}
        }
        // The v2 and v3 requests share one deadline.
        let dispatcher = self.with_shared_deadline();
        let v2_result = v2(dispatcher.caller.clone()).await;
        let v2_error = v2_result.as_ref().err();
        let v2_outcome = v2_error.map_or(Outcome::NotApplied, Error::outcome);
        let choosing = dispatcher.caller.choose_protocol(v2_error, effect);
        let mut over_v3 = pin!(async { v3(dispatcher.v3()).await });
        // A read does no harm if v3 is not chosen after all, so it does not wait for that.
        let reads_early =
            effect == Effect::Read && v2_error.is_some_and(|error| error.status() == Status::ApiNotServed);
        let (chosen, early_result) = match reads_early {
            true => join(choosing, async { Some(over_v3.as_mut().await) }).await,
            false => (choosing.await, None),
        };
        match chosen {
            Ok(Protocol::V3) if v2_result.is_ok() => return Err(protocol_conflict()),
            Ok(Protocol::V3) => {}
            Ok(Protocol::V2 | Protocol::Auto) => return Ok((v2_result?, Outcome::NotApplied)),
            Err(error) if subject == Subject::Members && error.finding() == Some(Finding::SecondStore) => {}
            Err(error) => return Err(error.with_outcome(v2_outcome)),
        }
        let v3_result = match early_result {
            Some(result) => result,
            None => over_v3.await,
        };
        v3_result.map(|value| (value, v2_outcome)).map_err(|error| error.with_outcome(v2_outcome))
    }
}

/// The error when two first calls race: this one reached a member that serves v2, but the other has chosen v3.
fn protocol_conflict() -> Error {
    let text = "this call was carried out over v2, while another one found that the cluster speaks v3, which this client keeps to \
                from now on: repeat it";
    Error::new(Status::ApiNotServed, text).with_outcome(Outcome::MaybeApplied)
}

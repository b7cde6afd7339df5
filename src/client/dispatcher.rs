//! `Dispatcher`: one call of a client, before the protocol is chosen. Its methods are the operations of the C API, in a
//! file for each API.
//!
//! Native calls always speak v3. The others speak the client's protocol, which `cluster/membership` chooses.

use std::sync::Arc;

use super::admission::{AsyncAdmission, Pacing};
use super::chains::Chains;
use super::turns::Turns;
use crate::cluster::Cluster;
use crate::cluster::caller::{Boxed, Caller};
use crate::cluster::config::Protocol;
use crate::cluster::membership::state::Need;
use crate::common::error::Result;
use crate::rt::clock;
use crate::rt::clock::UptimeTimers;
use crate::rt::context::Context;
use crate::rt::future::boxed_cold;
use crate::v2::keys::call::ReadRefusal;
use crate::v2::watch::state::WatchState;
use crate::v3::Api;
use crate::v3::batch::Batches;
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

    /// Waits until the client has a protocol. That wait and the call share one deadline.
    pub async fn with_protocol(self) -> Result<Dispatcher> {
        if self.protocol() != Protocol::Auto {
            return Ok(self);
        }
        let dispatcher = self.with_shared_deadline();
        boxed_cold(|| dispatcher.caller.wait_for_verdict(Need::Protocol, clock::now())).await?;
        Ok(dispatcher)
    }

    pub fn protocol(&self) -> Protocol {
        self.cluster().membership.protocol()
    }

    /// Runs a call over the client's protocol.
    pub async fn dispatch<T>(self, v2: impl FnOnce(Caller) -> Boxed<T>, v3: impl FnOnce(Api) -> Boxed<T>) -> Result<T> {
        let dispatcher = self.with_protocol().await?;
        match dispatcher.protocol() {
            Protocol::V2 => v2(dispatcher.caller).await,
            Protocol::V3 | Protocol::Auto => v3(dispatcher.into_v3()).await,
        }
    }

    /// Like `dispatch`, for a call that concerns no store. See `Caller::api_for_members`.
    pub async fn dispatch_about_members<T>(
        self,
        answerer: Answerer,
        v2: impl FnOnce(Caller) -> Boxed<T>,
        v3: impl FnOnce(Api) -> Boxed<T>,
    ) -> Result<T> {
        let (api, dispatcher) = self.for_members(answerer).await?;
        match api {
            Protocol::V2 => v2(dispatcher.caller).await,
            Protocol::V3 | Protocol::Auto => v3(dispatcher.into_v3()).await,
        }
    }

    pub async fn for_members(self, answerer: Answerer) -> Result<(Protocol, Dispatcher)> {
        if self.cluster().membership.has(Need::Protocol) {
            return Ok((self.protocol(), self));
        }
        let Dispatcher { caller, state } = self.with_shared_deadline();
        let api = boxed_cold(|| caller.api_for_members(answerer == Answerer::OwnCluster)).await?;
        Ok((api, Dispatcher { caller: caller.without_verdict(), state }))
    }
}

/// Who may answer a call about members.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Answerer {
    OwnCluster,
    /// Also the only cluster that answers, so that one can be set up member by member.
    OnlyCluster,
}

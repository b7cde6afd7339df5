//! `Dispatcher`: one call of a client, before the protocol is chosen.
//!
//! Its methods are the operations of the C API. They are in `keys.rs`, `members.rs`, `member_list.rs`, `auth.rs`,
//! `monitoring.rs`, `maintenance.rs` and `sync.rs`; `protocol.rs` chooses between v2 and v3 for them.

use std::sync::Arc;

use super::admission::AsyncAdmission;
use super::lock::Locks;
use super::registration::Pacing;
use crate::cluster::Cluster;
use crate::cluster::caller::Caller;
use crate::rt::context::Context;
use crate::rt::uptime_timers::UptimeTimers;
use crate::v2::watch::state::WatchState;
use crate::{compat, v3};

/// What the calls of a client share besides the cluster.
#[derive(Default)]
pub struct CallState {
    pub admission: AsyncAdmission,
    pub locks: Arc<Locks>,
    pub registrations: Pacing,
    pub uptime_timers: UptimeTimers,
    pub v2_watches: Arc<WatchState>,
    pub v3: Arc<v3::State>,
    pub compat: Arc<compat::State>,
}

#[derive(Clone)]
pub struct Dispatcher {
    pub(super) caller: Caller,
    pub(super) state: Arc<CallState>,
}

impl Dispatcher {
    pub(super) fn cluster(&self) -> &Cluster {
        &self.caller.cluster
    }

    /// See `Caller::with_shared_deadline`.
    pub(super) fn with_shared_deadline(self) -> Dispatcher {
        Dispatcher { caller: self.caller.with_shared_deadline(), ..self }
    }

    pub(super) fn with_context(&self, context: Option<Context>) -> Dispatcher {
        Dispatcher { caller: Caller { context, ..self.caller.clone() }, state: self.state.clone() }
    }

    /// For a call that speaks v3 whatever the protocol of the client.
    pub(super) fn into_native(self) -> v3::Api {
        let api = self.into_v3();
        v3::kv::record_native_call(&api);
        api
    }

    pub(super) fn into_v3(self) -> v3::Api {
        v3::Api { state: self.state.v3.clone(), caller: self.caller }
    }

    pub(super) fn v3(&self) -> v3::Api {
        self.clone().into_v3()
    }
}

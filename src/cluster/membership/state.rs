//! The verdicts of a client. The protocol is chosen once, because v2 and v3 are separate stores. All else begins anew when
//! the application replaces the endpoints.

use std::sync::atomic::{AtomicBool, AtomicU8, Ordering};
use std::sync::{Arc, Weak};

use tokio::sync::Notify;

use super::protocol::Protocol;
use super::report::Report;
use super::verdict::Known;
use crate::common::error::Error;
use crate::common::mutex::Mutex;
use crate::net::cluster_id::{ClusterId, SharedClusterId};
use crate::net::url::Origin;

/// The verdict that a call needs. Each has its own survey, so that native calls cause no request over HTTP/1.1.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Need {
    Cluster,
    /// The cluster, the protocol, and that this harms no member.
    Protocol,
}

/// Calls read the atomic fields, which change only under the lock.
pub struct Membership {
    /// Unknown until a server has reported it.
    pub(super) id: SharedClusterId,
    pub(super) is_named: bool,
    protocol: AtomicU8,
    has_cluster: AtomicBool,
    has_protocol: AtomicBool,
    pub(super) state: Mutex<State>,
    /// Notified when a round has ended, and when the cluster, the endpoints or the credentials have changed.
    pub changed: Notify,
}

#[derive(Default)]
pub(super) struct State {
    /// Rises with new endpoints, and so ends the surveys of the former ones.
    pub generation: u64,
    pub facts: Facts,
    cluster_rounds: Rounds,
    protocol_rounds: Rounds,
}

/// What the surveys have found out about the client's cluster.
#[derive(Clone, Default)]
pub struct Facts {
    /// The proxies that drop the question for the id, so that their connections cannot be checked.
    pub(super) uncheckable: Vec<Arc<Origin>>,
    pub(super) has_several_members: bool,
    pub(super) too_new: Option<Arc<str>>,
    pub(super) second_store: Option<SeenStore>,
    /// Whether a member serves v2.
    pub has_v2: bool,
    /// At a member that serves v2, `/health` is a quorum read over v2.
    pub health_may_crash_member: bool,
}

/// A v2 store in use, at a member that is no endpoint.
#[derive(Clone)]
pub(super) struct SeenStore {
    pub member_id: u64,
    /// Names the member in a message.
    pub description: String,
}

/// What a call that gives up can see of a survey.
pub(super) trait Reporting: Send + Sync {
    fn reports(&self) -> Vec<Report>;
}

#[derive(Default)]
pub(super) struct Rounds {
    pub running: Option<Weak<dyn Reporting>>,
    pub ended: u64,
    /// Why the last one has had no verdict.
    pub failure: Option<Error>,
    /// The API that has answered in the last one, unless several clusters have.
    pub api_of_only_cluster: Option<Protocol>,
}

impl Rounds {
    pub fn is_running(&self) -> bool {
        self.running.as_ref().is_some_and(|survey| survey.strong_count() > 0)
    }
}

impl State {
    pub fn rounds(&mut self, need: Need) -> &mut Rounds {
        if need == Need::Cluster { &mut self.cluster_rounds } else { &mut self.protocol_rounds }
    }
}

impl Membership {
    pub fn new(cluster_id: Option<ClusterId>, protocol: Protocol) -> Membership {
        let id = SharedClusterId::default();
        if let Some(named) = cluster_id {
            id.set(named);
        }
        Membership {
            id,
            is_named: cluster_id.is_some(),
            protocol: AtomicU8::new(protocol as u8),
            has_cluster: AtomicBool::new(false),
            has_protocol: AtomicBool::new(false),
            state: Mutex::default(),
            changed: Notify::new(),
        }
    }

    pub fn id(&self) -> Option<ClusterId> {
        self.id.get()
    }

    /// Returns `Auto` until the protocol is chosen.
    pub fn protocol(&self) -> Protocol {
        match self.protocol.load(Ordering::Relaxed) {
            2 => Protocol::V2,
            3 => Protocol::V3,
            _ => Protocol::Auto,
        }
    }

    pub(super) fn set_protocol(&self, protocol: Protocol) {
        self.protocol.store(protocol as u8, Ordering::Relaxed);
    }

    pub fn has(&self, need: Need) -> bool {
        self.verdict_flag(need).load(Ordering::Acquire)
    }

    pub(super) fn set_has(&self, need: Need, has_verdict: bool) {
        self.verdict_flag(need).store(has_verdict, Ordering::Release);
    }

    fn verdict_flag(&self, need: Need) -> &AtomicBool {
        if need == Need::Cluster { &self.has_cluster } else { &self.has_protocol }
    }

    pub fn facts(&self) -> Facts {
        self.state.lock().facts.clone()
    }

    pub(super) fn known(&self) -> Known {
        let Facts { has_several_members, too_new, .. } = self.facts();
        let id = self.id().filter(|_| self.is_named || self.has(Need::Cluster));
        Known { id, is_named: self.is_named, has_several_members, protocol: self.protocol(), too_new }
    }

    /// For new endpoints. Until their verdict, the id still guards the calls that are under way.
    pub fn begin_anew(&self) {
        let mut state = self.state.lock();
        state.generation += 1;
        state.facts = Facts::default();
        for need in [Need::Cluster, Need::Protocol] {
            state.rounds(need).running = None;
            self.set_has(need, false);
        }
    }
}

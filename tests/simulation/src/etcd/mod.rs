//! A model of etcd: members that serve real gRPC, and share one log in place of Raft.
//!
//! Start reading at `service.rs`, which answers the requests. `state.rs` applies the log to `store.rs` and `users.rs`.
//! `consensus.rs` decides who leads and when a member has an entry, `lessor.rs` lets leases expire, and `watch.rs`
//! serves a watch stream. `operator.rs` has what is done to a cluster from outside, and `version.rs` what differs
//! between releases. A comment such as `mvcc/kvstore.go` names the file of etcd's server that a rule is taken from.

mod admin;
mod cluster;
mod consensus;
pub mod grpc;
mod http;
mod lessor;
mod operator;
mod refusal;
mod rights;
mod rules;
mod service;
mod state;
mod store;
mod txn;
mod users;
mod version;
mod watch;

use std::cell::{Cell, Ref, RefCell};
use std::rc::Rc;
use std::time::Duration;

use bytes::Bytes;
pub use etcd_client::testing::messages;

pub use self::cluster::{Cluster, Entry};
use self::consensus::{Consensus, Member};
pub use self::refusal::Refusal;
pub use self::rules::Rules;
pub use self::state::{Cause, Command};
pub use self::store::{KeyRange, Store};
pub use self::users::{PASSWORD, TENANT, TENANT_PASSWORD, USER, UserCommand};
pub use self::version::Version;
use crate::machine::{self, Process, Signal};
use crate::network::Host;

/// `--heartbeat-interval`. It is also the period of `syncWatchersLoop` in `mvcc/watchable_store.go`.
const TICK: Duration = Duration::from_millis(100);
/// `--election-timeout`.
const ELECTION_TICKS: u32 = 10;
/// `ReqTimeout` in `config/config.go`.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(7);
/// `--max-request-bytes`, and what gRPC accepts beyond it.
const MAX_REQUEST_BYTES: usize = 1536 << 10;
const GRPC_OVERHEAD_BYTES: usize = 512 << 10;

pub struct Etcd {
    pub version: Version,
    pub rules: Cell<Rules>,
    /// Between members. A write takes three times as long.
    latency: Duration,
    consensus: RefCell<Consensus>,
    /// Notified after each change of `consensus`.
    pub changed: Signal,
    /// Notified when a member begins to stop.
    draining: Signal,
    requests: RefCell<Vec<Request>>,
    interceptor: RefCell<Option<Interceptor>>,
    /// How often all tokens have expired so far.
    pub token_expiries: Cell<usize>,
}

type Interceptor = Box<dyn FnMut(&Request) -> Treatment>;

/// A request, or one message of a stream, as a member has read it.
#[derive(Debug, Clone)]
pub struct Request {
    pub at: Duration,
    pub member: usize,
    pub from: Host,
    pub connection: usize,
    /// Without its service, as in "Range".
    pub method: Rc<str>,
    pub message: Bytes,
}

/// What a test wants a member to do with a request.
#[derive(Debug, Clone)]
pub enum Treatment {
    Serve,
    ServeAfter(Duration),
    /// Serves this message in its place, so that the answer does not fit the request.
    ServeInstead(Bytes),
    /// Neither applies it nor answers.
    Ignore,
    Refuse(Refusal),
}

impl Etcd {
    /// Starts a cluster that has a leader. With `has_users`, every call needs the login of `USER`.
    pub fn start(version: Version, members: usize, has_users: bool, latency: Duration) -> Rc<Etcd> {
        let consensus = RefCell::new(Consensus::new(version, Cluster::new(1, members, has_users), members));
        let (changed, draining, requests, interceptor, token_expiries) = Default::default();
        let etcd = Rc::new(Etcd {
            version,
            rules: Cell::default(),
            latency,
            consensus,
            changed,
            draining,
            requests,
            interceptor,
            token_expiries,
        });
        (0..members).for_each(|member| etcd.listen(member));
        let ticking = etcd.clone();
        Process::WORLD.spawn(async move {
            loop {
                machine::sleep(TICK).await;
                ticking.tick();
            }
        });
        etcd
    }

    pub fn member_count(&self) -> usize {
        self.consensus.borrow().members.len()
    }

    /// Every cluster that there has been, oldest first.
    pub fn clusters(&self) -> Ref<'_, [Cluster]> {
        Ref::map(self.consensus.borrow(), |consensus| consensus.clusters.as_slice())
    }

    /// The number of the cluster that the clients should use. It changes with a restore or a rebuild.
    pub fn current(&self) -> usize {
        self.consensus.borrow().current
    }

    pub fn cluster(&self) -> Ref<'_, Cluster> {
        Ref::map(self.clusters(), |clusters| &clusters[self.current()])
    }

    /// All that the current cluster has committed.
    pub fn store(&self) -> Ref<'_, Store> {
        Ref::map(self.cluster(), |cluster| &cluster.state.store)
    }

    /// The member that the current cluster has elected last.
    pub fn leader(&self) -> usize {
        self.cluster().leader
    }

    /// Oldest first.
    pub fn requests(&self) -> Ref<'_, [Request]> {
        Ref::map(self.requests.borrow(), Vec::as_slice)
    }

    pub fn forget_requests(&self) {
        self.requests.borrow_mut().clear();
    }

    /// Lets a test decide about each request from now on.
    pub fn intercept(&self, interceptor: impl FnMut(&Request) -> Treatment + 'static) {
        self.interceptor.replace(Some(Box::new(interceptor)));
    }

    fn member(&self, member: usize) -> Ref<'_, Member> {
        Ref::map(self.consensus.borrow(), |consensus| &consensus.members[member])
    }

    fn cluster_of(&self, member: usize) -> Ref<'_, Cluster> {
        Ref::map(self.clusters(), |clusters| &clusters[self.member(member).cluster])
    }

    fn change<T>(&self, change: impl FnOnce(&mut Consensus) -> T) -> T {
        let result = change(&mut self.consensus.borrow_mut());
        self.changed.notify();
        result
    }
}

/// The id of a member that has a process.
pub fn member_id(member: usize) -> u64 {
    0xe0 + member as u64
}

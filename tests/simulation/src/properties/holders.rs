//! Properties "locks" and "sessions": one holder at a time, no fenced write of a former holder, and a holder that knows
//! of its loss before the lease ends.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;

use etcd_test_checker::locks::{self, Change};
use etcd_test_harness::capi::status::ETCD_OK;
use etcd_test_harness::{Lock, Session};

use super::{Check, Exception, Judge, histories};
use crate::etcd::{Cause, Command, Etcd, KeyRange, messages};
use crate::machine::Process;
use crate::network::Host;

pub const LOCK_NAME: &str = "lock";
/// Its value begins with the revision of the writer's lock.
pub const FENCED_KEY: &str = "fenced";

pub fn queue() -> KeyRange {
    KeyRange::prefix(&format!("{LOCK_NAME}/"))
}

#[derive(Default)]
pub struct Holders {
    claims: RefCell<Vec<Claim>>,
    /// The leases that an operator or a deposed leader has revoked, or whose keys were deleted.
    pub taken_away: RefCell<BTreeSet<i64>>,
}

/// A session or a lock that a program counts on.
struct Claim {
    host: Host,
    process: Process,
    lease: i64,
    /// For a lock: the cluster that was current when it was asked for.
    lock_cluster: Option<usize>,
    /// None after it was freed.
    status: Box<dyn Fn() -> Option<i32>>,
}

impl Claim {
    /// A stopped process is asked too, because its next instruction may be this question.
    fn is_held(&self) -> bool {
        self.process.enter(&self.status) == Some(ETCD_OK)
    }
}

impl Holders {
    pub fn add_session(&self, host: Host, session: &Rc<Session>) {
        let (lease, session) = (session.lease(), Rc::downgrade(session));
        let status = Box::new(move || Some(session.upgrade()?.status()));
        self.claims.borrow_mut().push(Claim { host, process: Process::current(), lease, lock_cluster: None, status });
    }

    /// A lock that is lost stays lost, so two holders can only come about here.
    pub fn add_lock(&self, etcd: &Etcd, judge: &Judge, host: Host, lock: &Rc<Lock>, asked_in_cluster: usize) {
        let key = String::from_utf8(lock.key()).expect("text");
        let lease = i64::from_str_radix(&key[LOCK_NAME.len() + 1..], 16).expect("a lease");
        let lock = Rc::downgrade(lock);
        let status = Box::new(move || Some(lock.upgrade()?.status()));
        let new = Claim { host, process: Process::current(), lease, lock_cluster: Some(asked_in_cluster), status };
        let mut claims = self.claims.borrow_mut();
        claims.retain(|claim| claim.lock_cluster.is_none() || claim.is_held());
        for old in claims.iter().filter(|old| old.lock_cluster.is_some() && new.is_held()) {
            if [old, &new].iter().any(|claim| claim.lock_cluster != Some(etcd.current())) {
                judge.except(Exception::LockOfReplacedCluster);
            } else if [old, &new].iter().any(|claim| self.taken_away.borrow().contains(&claim.lease)) {
                judge.except(Exception::LockWasTakenAway);
            } else {
                let detail = format_args!("{host} has it with lease {lease:x}, and {} with {:x}", old.host, old.lease);
                judge.report(Check::TwoHolders, detail);
            }
        }
        claims.push(new);
        judge.count("locks", 1);
    }

    /// Looks at the holders at the very moment at which a lease expires. It never ends.
    pub async fn check_expiries(&self, etcd: &Etcd, judge: &Judge) {
        let mut seen = (0, 0);
        let look = || {
            let (number, cluster) = (etcd.current(), etcd.cluster());
            for entry in &cluster.log[if seen.0 == number { seen.1 } else { cluster.log.len() }..] {
                if let Command::Revoke(lease, Cause::DeposedLeader) = entry.command {
                    self.taken_away.borrow_mut().insert(lease);
                }
                let Command::Revoke(lease, Cause::Expiry) = entry.command else { continue };
                judge.count("expired leases", 1);
                if let Some(claim) = self.claims.borrow().iter().find(|claim| claim.lease == lease && claim.is_held()) {
                    judge.report(Check::ToldTooLate, format_args!("{} still counts on lease {lease:x}", claim.host));
                }
            }
            seen = (number, cluster.log.len());
            false
        };
        etcd.changed.wait_until(look).await;
    }
}

pub fn check_fenced_writes(etcd: &Etcd, judge: &Judge) {
    let queue = queue();
    let change = |kv: &messages::KeyValue| match kv.version {
        0 if queue.contains(&kv.key) => Some(Change::Dequeued { key: kv.key.to_vec() }),
        _ if queue.contains(&kv.key) => Some(Change::Enqueued { key: kv.key.to_vec(), token: kv.create_revision }),
        _ if kv.key == FENCED_KEY => {
            Some(Change::Written { token: str::from_utf8(&kv.value).ok()?.split(' ').next()?.parse().ok()? })
        }
        _ => None,
    };
    for cluster in histories(&etcd.clusters()) {
        let history: Vec<_> = cluster.state.store.all_changes().iter().filter_map(change).collect();
        if let Some(token) = locks::stale_writes(&history).first() {
            judge.report(Check::StaleWrite, format_args!("its lock had the revision {token}"));
        }
    }
}

//! Properties "locks" and "sessions": a writer overlaps nobody, no fenced write of a former holder, and a holder that knows
//! of its loss before the lease ends.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use etcd_client::coordination::{Lock, Session};
use etcd_client::{Context, Result};
use etcd_test_checker::locks::{self, Change};

use super::{Check, Exception, Judge, histories};
use crate::etcd::{Cause, Command, Etcd, KeyRange, messages};
use crate::machine::{self, Process};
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
    /// When an operator or a deposed leader last revoked each lease, or deleted one of its keys.
    taken_away: RefCell<BTreeMap<i64, Duration>>,
}

/// A session or a lock that a program counts on.
struct Claim {
    host: Host,
    process: Process,
    lease: i64,
    /// None for a session.
    asked: Option<Asked>,
    is_reader: bool,
    holds: Box<dyn Fn() -> bool>,
}

/// When a lock was asked for, and which cluster was current then.
#[derive(Clone, Copy)]
pub struct Asked {
    at: Duration,
    pub cluster: usize,
}

impl Asked {
    pub fn now(etcd: &Etcd) -> Asked {
        Asked { at: machine::now(), cluster: etcd.current() }
    }
}

impl Claim {
    /// A stopped process is asked too, because its next instruction may be this question.
    fn is_held(&self) -> bool {
        self.process.enter(&self.holds)
    }
}

impl Holders {
    pub fn take_away(&self, lease: i64) {
        self.taken_away.borrow_mut().insert(lease, machine::now());
    }

    pub fn was_taken_away(&self, lock: &Lock) -> bool {
        self.taken_away.borrow().contains_key(&lease_of(lock))
    }

    pub fn add_session(&self, host: Host, session: &Rc<Session>) {
        self.claims.borrow_mut().push(Claim {
            host,
            process: Process::current(),
            lease: session.lease(),
            asked: None,
            is_reader: false,
            holds: holding(session, Session::check, session.context()),
        });
    }

    /// A lock that is lost stays lost, so two holders can only come about here.
    pub fn add_lock(&self, etcd: &Etcd, judge: &Judge, host: Host, lock: &Rc<Lock>, asked: Asked) {
        let (lease, is_reader) = (lease_of(lock), locks::is_key_of_reader(lock.key()));
        let holds = holding(lock, Lock::check, lock.context());
        let new = Claim { host, process: Process::current(), lease, asked: Some(asked), is_reader, holds };
        let mut claims = self.claims.borrow_mut();
        claims.retain(|claim| claim.asked.is_none() || claim.is_held());
        for (old, old_asked) in claims.iter().filter(|_| new.is_held()).filter_map(|old| Some((old, old.asked?))) {
            let both = [(old.lease, old_asked), (lease, asked)];
            let was_taken = |(lease, asked): &(i64, Asked)| self.taken_away.borrow().get(lease) >= Some(&asked.at);
            if old.is_reader && is_reader {
                judge.count("readers beside others", 1);
            } else if both.iter().any(|(_, asked)| asked.cluster != etcd.current()) {
                judge.except(Exception::LockOfReplacedCluster);
            } else if both.iter().any(was_taken) {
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
                    self.take_away(lease);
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

fn lease_of(lock: &Lock) -> i64 {
    let key = str::from_utf8(lock.key()).expect("text");
    let name = &key[LOCK_NAME.len() + 1..];
    i64::from_str_radix(name.split('-').nth(1).unwrap_or(name), 16).expect("a lease")
}

/// The promise is for the object and for its context, so either one counts as holding.
fn holding<T: 'static>(object: &Rc<T>, check: fn(&T) -> Result<()>, context: Context) -> Box<dyn Fn() -> bool> {
    let object = Rc::downgrade(object);
    Box::new(move || context.ended().is_none() || object.upgrade().is_some_and(|object| check(&object).is_ok()))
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

//! Property "shared keys": collects the history for the checker that also judges real clusters.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::time::Duration;

use etcd_test_checker::shared_keys::{self, Call, History, Outcome, Property, Pulse, Request};
use etcd_test_checker::watch_events::Watched;
use etcd_test_load::shared_keys::{DIRECTORY, HOUR};

use super::{Check, Exception, Judge, calls, was_replaced};
use crate::etcd::{Cluster, Etcd, KeyRange};
use crate::machine;
use crate::trace::{self, Level};

const PULSE_INTERVAL: Duration = Duration::from_millis(100);

#[derive(Default)]
pub struct SharedKeys(RefCell<History>);

impl SharedKeys {
    /// The checker knows one cluster alone, so the history ends with a restore or a rebuild.
    pub fn add(&self, etcd: &Etcd, call: Call) {
        let replacement = super::histories(&etcd.clusters()).nth(1).map(|cluster| cluster.began_at);
        let calls = &mut self.0.borrow_mut().calls;
        match replacement {
            None => calls.push(call),
            Some(replaced_at) if Duration::from_nanos(call.start) <= replaced_at => {
                let open = in_doubt(call.key, call.request, "the cluster was replaced");
                calls.push(Call { client: call.client, start: call.start, ..open });
            }
            Some(_) => {}
        }
    }

    pub fn add_watcher(&self, watched: Watched) {
        self.0.borrow_mut().watchers.push(watched);
    }

    /// An operator who revokes a lease deletes its keys. The marker of a directory stands for that directory.
    pub fn take_away(&self, cluster: &Cluster, lease: i64) {
        let store = &cluster.state.store;
        for stored in store.range(&KeyRange::prefix(DIRECTORY), store.revision) {
            if stored.lease == lease {
                let key = String::from_utf8_lossy(&stored.key).trim_end_matches('/').to_owned();
                self.0.borrow_mut().calls.push(in_doubt(key, Request::Delete, "an operator has revoked its lease"));
            }
        }
    }

    /// It never ends.
    pub async fn observe(&self, etcd: &Etcd) {
        loop {
            if let Some(term) = etcd.working_term() {
                self.0.borrow_mut().pulses.push(Pulse { during: calls::now()..calls::now(), term });
            }
            machine::sleep(PULSE_INTERVAL).await;
        }
    }

    pub fn check(&self, etcd: &Etcd, judge: &Judge) {
        let mut history = self.0.take();
        if history.calls.is_empty() {
            return;
        }
        if was_replaced(etcd) {
            judge.except(Exception::CallOfReplacedCluster);
        }
        history.empty_leases = empty_leases(&etcd.clusters()[0]);
        judge.count("calls and events of shared keys", history.calls.len());
        for (property, violation) in shared_keys::check(&history) {
            // The verdict keeps only the first of each kind.
            trace::write(Level::Detail, format_args!("{property:?}: {violation}"));
            judge.report(check_of(property), violation);
        }
    }
}

fn in_doubt(key: String, request: Request, why: &str) -> Call {
    Call {
        client: 0,
        key,
        request,
        start: calls::now(),
        end: calls::now(),
        was_calm: false,
        outcome: Outcome::Failed { may_be_applied: true, message: why.to_owned() },
        nodes: Vec::new(),
        previous: None,
        listed_at: None,
    }
}

/// Brief leases cannot pile up, and may belong to other loads.
fn empty_leases(cluster: &Cluster) -> usize {
    let store = &cluster.state.store;
    let used: BTreeSet<_> = store.range(&KeyRange::prefix(""), store.revision).map(|stored| stored.lease).collect();
    cluster.state.leases.iter().filter(|(id, ttl)| **ttl >= HOUR as i64 && !used.contains(id)).count()
}

fn check_of(property: Property) -> Check {
    match property {
        Property::KeyStays => Check::KeyIsLost,
        Property::KeyGoes => Check::KeyLingers,
        Property::TrueTtl => Check::UntrueTtl,
        Property::RisingNames => Check::InOrderNames,
        Property::Progress => Check::ClientStarves,
        Property::BoundedLeases => Check::LeasesPileUp,
        Property::Events => Check::Events,
    }
}

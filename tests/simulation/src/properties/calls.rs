//! Property "calls": the history is linearizable, and each outcome is true.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use etcd_client::Outcome::{MaybeApplied, NotApplied};
use etcd_client::{Error, Result};
use etcd_test_checker::transactions::{self, Call, Entry, Outcome};
use etcd_test_checker::{Answer, History, Operation, counters, linearizability};
use etcd_test_load::kv_calls::value_name;

use super::{Check, Exception, Judge, histories};
use crate::etcd::{Cluster, Command, Etcd, UserCommand};
use crate::machine;
use crate::schedule::{Keys, Settings};

/// The key of the calls in `Calls::counter`.
pub const COUNTER: &str = "counters/single";

/// Longer values name no write.
const MAX_NAME_LEN: usize = 40;

#[derive(Default)]
pub struct Calls {
    pub kv: RefCell<Vec<Call>>,
    pub keys: RefCell<Vec<(String, Operation)>>,
    pub counter: RefCell<Vec<counters::Call>>,
    named: RefCell<Vec<NamedWrite>>,
}

/// One of the other writes.
struct NamedWrite {
    name: String,
    /// None if it has succeeded.
    outcome: Option<etcd_client::Outcome>,
    end: u64,
    has_receipt: bool,
}

/// The time of the checker.
pub fn now() -> u64 {
    nanoseconds(machine::now())
}

fn nanoseconds(time: Duration) -> u64 {
    time.as_nanos() as u64
}

impl Calls {
    /// `name` is the value, user, role, peer URL or lease id of this write, and of no other.
    pub fn add_write<T>(&self, name: &str, result: &Result<T>) {
        self.add_kv_write(name, result, false);
    }

    /// The same for a write of `Client::kv`, the only kind that can have a receipt.
    pub fn add_kv_write<T>(&self, name: &str, result: &Result<T>, has_receipt: bool) {
        self.add_named(name, result.as_ref().err().map(Error::outcome), has_receipt);
    }

    /// For a name that a run of an update has prepared, before it met a conflict.
    pub fn add_unwritten(&self, name: &str, has_receipt: bool) {
        self.add_named(name, Some(NotApplied), has_receipt);
    }

    fn add_named(&self, name: &str, outcome: Option<etcd_client::Outcome>, has_receipt: bool) {
        self.named.borrow_mut().push(NamedWrite { name: name.to_owned(), outcome, end: now(), has_receipt });
    }

    pub fn check(&self, etcd: &Etcd, judge: &Judge, settings: Settings) {
        let clusters = etcd.clusters();
        let clusters: Vec<_> = histories(&clusters).collect();
        let mut written: Vec<_> = clusters.iter().map(|cluster| written_names(cluster)).collect();
        for (number, written) in written.iter_mut().enumerate() {
            let history = transactions::History {
                calls: self.kv_calls_of(&clusters, number, judge),
                changes: kv_changes(clusters[number]),
                batches_transactions: settings.batch_transactions,
            };
            match transactions::check(&history) {
                Ok(counts) => judge.count("transactions that shared a revision", counts.sharing),
                Err(violation) => judge.report(Check::KvHistory, violation),
            }
            match counters::check(&self.counter_history(&clusters, number, settings.combine_updates)) {
                Ok(combined) => {
                    judge.count("combined updates", combined.len());
                    written.extend(combined.into_iter().map(|name| (name, 1)));
                }
                Err(violation) => judge.report(Check::LostUpdate, violation),
            }
        }
        if let Err(violation) = linearizability::check(&self.keys_history(end_of(&clusters, 0), judge)) {
            judge.report(Check::KeysHistory, violation);
        }
        self.check_named_writes(&clusters, &written, judge);
    }

    /// The calls that one cluster must explain: its own, and the earlier ones whose revisions it has inherited.
    fn kv_calls_of(&self, clusters: &[&Cluster], number: usize, judge: &Judge) -> Vec<Call> {
        let inherited = |cluster: &&Cluster| cluster.revision_at(cluster.began_at - Duration::from_nanos(1));
        let of_this_cluster = |call: &Call| {
            let first = (0..=number).find(|cluster| call.start < end_of(clusters, *cluster))?;
            let Outcome::Answered { revision, .. } = call.outcome else { return Some(call.clone()) };
            if call.end >= end_of(clusters, first) {
                judge.except(Exception::CallOfReplacedCluster);
                return Some(Call { outcome: Outcome::Maybe, ..call.clone() });
            }
            clusters[first + 1..=number].iter().all(|later| revision <= inherited(later)).then(|| call.clone())
        };
        self.kv.borrow().iter().filter_map(of_this_cluster).collect()
    }

    /// A cluster may have any run of a call that is not its own. `check_named_writes` judges the outcomes of those.
    fn counter_history(&self, clusters: &[&Cluster], number: usize, combines_updates: bool) -> counters::History {
        let (cluster, mut calls) = (clusters[number], Vec::new());
        for call in self.counter.borrow().iter() {
            if nanoseconds(cluster.began_at) <= call.start && call.end < end_of(clusters, number) {
                calls.push(call.clone());
            } else {
                let outcome = counters::Outcome::Maybe;
                calls.extend(call.runs.iter().map(|run| counters::Call { runs: vec![run.clone()], outcome, ..*call }));
            }
        }
        let changes = cluster.state.store.all_changes().iter().filter(|change| change.key == COUNTER);
        let changes = changes.map(|change| (change.mod_revision, String::from_utf8_lossy(&change.value).into()));
        counters::History { calls, changes: changes.collect(), combines_updates }
    }

    /// This checker knows one cluster alone.
    fn keys_history(&self, replaced_at: u64, judge: &Judge) -> History {
        let mut history = History::default();
        let later = self.keys.borrow().iter().filter(|(_, operation)| operation.end >= replaced_at).count();
        (0..later).for_each(|_| judge.except(Exception::CallOfReplacedCluster));
        for (key, operation) in self.keys.borrow().iter().filter(|(_, operation)| operation.start < replaced_at) {
            let answer = if operation.end < replaced_at { operation.answer.clone() } else { Answer::Maybe };
            history.add(key, Operation { answer, ..operation.clone() });
        }
        history
    }

    /// A write with a receipt is sent again to a restored cluster, and then has the outcome of that copy.
    fn check_named_writes(&self, clusters: &[&Cluster], written: &[BTreeMap<String, usize>], judge: &Judge) {
        for NamedWrite { name, outcome, end, has_receipt } in self.named.borrow().iter() {
            let times_since =
                |first: usize| written[first..].iter().filter_map(|names| names.get(name)).max().copied().unwrap_or(0);
            let times = times_since(0);
            let replaced = (0..clusters.len()).filter(|number| end_of(clusters, *number) <= *end).count();
            if *outcome == Some(NotApplied) && times == 1 && times_since(replaced) == 0 && *has_receipt {
                judge.except(Exception::CallOfReplacedCluster);
                continue;
            }
            let (possible, told) = match *outcome {
                Some(NotApplied) => (0..=0, "not applied"),
                Some(MaybeApplied) => (0..=1, "maybe applied"),
                _ => (1..=1, "applied"),
            };
            if !possible.contains(&times) {
                judge
                    .report(Check::Outcome, format_args!("'{name}' was reported as {told}, and written {times} times"));
            }
        }
    }
}

/// When the next cluster took its place.
fn end_of(clusters: &[&Cluster], number: usize) -> u64 {
    clusters.get(number + 1).map_or(u64::MAX, |next| nanoseconds(next.began_at))
}

fn kv_changes(cluster: &Cluster) -> Vec<Entry> {
    let changes = cluster.state.store.all_changes().iter().filter_map(|change| {
        let &[key] = change.key.strip_prefix(Keys::Small.prefix().as_bytes())? else { return None };
        let (version, create_revision, mod_revision) = (change.version, change.create_revision, change.mod_revision);
        Some(Entry { key, value: value_name(&change.value), version, create_revision, mod_revision })
    });
    changes.collect()
}

/// How often each name was written.
fn written_names(cluster: &Cluster) -> BTreeMap<String, usize> {
    let values = cluster.state.store.all_changes().iter().filter(|change| change.value.len() <= MAX_NAME_LEN);
    // A set with a TTL that meets an election refreshes its key, which writes no value.
    let values = values.filter(|change| !matches!(change.lease.to_be_bytes(), [b'v', b'2', b'k', 0x80..=0xff, ..]));
    let values = values.map(|change| String::from_utf8_lossy(&change.value).into_owned());
    let others = cluster.log.iter().filter(|entry| !entry.was_refused).filter_map(|entry| match &entry.command {
        Command::Users(UserCommand::AddUser { user: name, .. } | UserCommand::AddRole(name)) => Some(name.clone()),
        Command::AddMember(member) => member.peer_urls.first().cloned(),
        Command::Grant { id, .. } => Some(id.to_string()),
        _ => None,
    });
    let mut names = BTreeMap::new();
    values.chain(others).for_each(|name| *names.entry(name).or_default() += 1);
    names
}

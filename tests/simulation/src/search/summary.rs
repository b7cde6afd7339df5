//! What a search has reached, and what it has found.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Debug, Display};
use std::time::Duration;

use etcd_client::testing::simulation::Branch;

use crate::properties::{Check, Exception};
use crate::run::Report;
use crate::schedule::{Fault, Schedule};

#[derive(Default)]
pub struct Summary {
    pub schedules: u64,
    simulated: Duration,
    counts: BTreeMap<&'static str, u64>,
    exceptions: BTreeMap<Exception, u64>,
    /// These count schedules.
    setups: BTreeMap<String, u64>,
    loads: BTreeMap<String, u64>,
    faults: BTreeMap<String, u64>,
    /// Two faults that were there at the same time, with their names in order.
    pairs: BTreeMap<(String, String), u64>,
    branches: BTreeMap<Branch, u64>,
    /// The seeds that have violated each check.
    pub failures: BTreeMap<Check, BTreeSet<u64>>,
}

fn add_once<K: Ord>(counts: &mut BTreeMap<K, u64>, keys: impl IntoIterator<Item = K>) {
    keys.into_iter().collect::<BTreeSet<_>>().into_iter().for_each(|key| *counts.entry(key).or_default() += 1);
}

/// A fault of one moment counts as lasting for as long as a client takes to recover from it.
fn overlap(one: &Fault, other: &Fault) -> bool {
    let end = |fault: &Fault| fault.for_ms.map_or(u64::MAX, |for_ms| fault.at_ms + for_ms.max(1000));
    one.at_ms < end(other) && other.at_ms < end(one)
}

impl Summary {
    pub(super) fn add(&mut self, schedule: &Schedule, report: &Report) {
        let (setup, verdict) = (schedule.setup, &report.verdict);
        self.schedules += 1;
        self.simulated += report.duration;
        verdict.counts.iter().for_each(|(what, count)| *self.counts.entry(what).or_default() += count);
        verdict.exceptions.iter().for_each(|(case, count)| *self.exceptions.entry(*case).or_default() += count);
        let users = setup.has_users.then(|| "users".to_owned());
        let rules = [
            setup.has_narrow_user().then(|| "narrow rights".to_owned()),
            setup.rules.max_streams.map(|_| "few streams".to_owned()),
            setup.rules.max_age_ms.map(|_| "ageing connections".to_owned()),
        ];
        let parts = [
            format!("etcd {}", setup.version.name()),
            format!("front {:?}", setup.front),
            format!("{} members", setup.members),
        ];
        add_once(&mut self.setups, parts.into_iter().chain(users.into_iter().chain(rules.into_iter().flatten())));
        add_once(&mut self.loads, schedule.loads.iter().map(|load| load.work.name()));
        add_once(&mut self.faults, schedule.faults.iter().map(|fault| fault.kind.name()));
        let pairs = schedule.faults.iter().flat_map(|one| schedule.faults.iter().map(move |other| (one, other)));
        let pairs =
            pairs.filter(|(one, other)| overlap(one, other)).map(|(one, other)| (one.kind.name(), other.kind.name()));
        add_once(&mut self.pairs, pairs.filter(|(one, other)| one < other));
        add_once(&mut self.branches, report.branches.keys().copied());
        for violation in &verdict.violations {
            self.failures.entry(violation.check).or_default().insert(schedule.seed);
        }
    }

    pub fn failed_seeds(&self) -> BTreeSet<u64> {
        self.failures.values().flatten().copied().collect()
    }

    /// The pairs of faults that can meet, the rarest first.
    fn pairs_by_count(&self) -> Vec<(String, u64)> {
        let kinds = Schedule::kinds_of_fault();
        let pairs = kinds.iter().flat_map(|one| kinds.iter().map(move |other| (one, other)));
        let pairs = pairs.filter(|(one, other)| one.can_meet(**other)).map(|(one, other)| (one.name(), other.name()));
        let count =
            |pair: (String, String)| (format!("{}+{}", pair.0, pair.1), self.pairs.get(&pair).copied().unwrap_or(0));
        let mut pairs: Vec<_> = pairs.filter(|(one, other)| one < other).map(count).collect();
        pairs.sort_by_key(|(_, count)| *count);
        pairs
    }
}

/// A paragraph of names with their counts.
fn list<K: Display>(
    out: &mut fmt::Formatter<'_>,
    title: &str,
    counts: impl IntoIterator<Item = (K, u64)>,
) -> fmt::Result {
    const WIDTH: usize = 118;
    let mut column = WIDTH;
    write!(out, "\n{title}:")?;
    for entry in counts.into_iter().map(|(name, count)| format!("  {name} {count}")) {
        if column + entry.len() > WIDTH {
            column = 0;
            writeln!(out)?;
        }
        column += entry.len();
        write!(out, "{entry}")?;
    }
    writeln!(out, "{}", if column == WIDTH { " none" } else { "" })
}

fn named<K: Debug>((key, count): (K, u64)) -> (String, u64) {
    (format!("{key:?}"), count)
}

impl Display for Summary {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let count = |count: Option<&u64>| count.copied().unwrap_or(0);
        writeln!(out, "{} schedules, {:.1} simulated hours", self.schedules, self.simulated.as_secs_f64() / 3600.0)?;
        list(out, "Checked", self.counts.clone())?;
        let [judged, all] = ["calls judged for availability", "calls"].map(|what| count(self.counts.get(what)) as f64);
        writeln!(out, "  Availability was judged for {:.1} % of the calls.", 100.0 * judged / all.max(1.0))?;
        list(out, "Excepted (properties/check.rs says why)", self.exceptions.clone().into_iter().map(named))?;
        list(out, "Schedules with each setup", self.setups.clone())?;
        list(out, "... with each load", self.loads.clone())?;
        let faults =
            Schedule::kinds_of_fault().into_iter().map(|kind| (kind.name(), count(self.faults.get(&kind.name()))));
        list(out, "... with each fault", faults)?;
        let pairs = self.pairs_by_count();
        let reached = pairs.iter().filter(|(_, count)| *count > 0).count();
        let title = format!("... with two faults at once: {reached} of {} pairs were reached; the rarest", pairs.len());
        list(out, &title, pairs.into_iter().take(10))?;
        let branches = Branch::ALL.iter().map(|branch| named((branch, count(self.branches.get(branch)))));
        list(out, "... with each rare branch of the client (0 is a gap)", branches)
    }
}

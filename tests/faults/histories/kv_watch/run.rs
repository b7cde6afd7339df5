//! One scenario: readers start at one member, the fault strikes under load, and all records are checked.

use std::thread;
use std::time::{Duration, Instant};

use etcd_client::{Config, Context};
use etcd_test_clients::{config, starting_at_first};
use etcd_test_support::{Laboratory, Relay, Skipped, wait_until};

use super::go_client::GoProgram;
use super::readers::{MEASURED, Reader, readers};
use super::record::{Record, Verdict};
use super::scenarios::Scenario;
use super::writers::{QUIET_KEY, Writers};
use crate::client_log::logging;
use crate::faults::Faulty;
use crate::settings::Seed;

pub(super) struct Setup<'a> {
    pub(super) laboratory: &'a Laboratory,
    /// What the readers get in place of the members' endpoints.
    pub(super) endpoints: Option<&'a [String]>,
    pub(super) configure: &'a (dyn Fn(Config) -> Config + Sync),
    /// The least time that a fault lasts.
    pub(super) length: Duration,
    pub(super) go: Option<&'a GoProgram>,
}

/// What a scenario works with.
pub(super) struct Run<'a> {
    pub(super) laboratory: &'a Laboratory,
    /// The member at which all readers start.
    pub(super) watched: usize,
    pub(super) balancer: &'a Relay,
    pub(super) writers: &'a Writers<'a>,
    readers: &'a [Reader],
    length: Duration,
}

/// Ends the threads, also after a panic.
struct CancelWhenDropped<'a>(&'a Context);

impl Drop for CancelWhenDropped<'_> {
    fn drop(&mut self) {
        self.0.cancel();
    }
}

impl<'a> Setup<'a> {
    pub(super) fn new(laboratory: &'a Laboratory) -> Self {
        Setup { laboratory, endpoints: None, configure: &|config| config, length: Duration::ZERO, go: None }
    }

    /// Panics if one of our readers breaks a guarantee. Returns the verdicts on all, or none if the fault was skipped.
    pub(super) fn check(&self, scenario: Scenario) -> Vec<Verdict> {
        self.check_with(scenario, |run| scenario.strike(run))
    }

    /// The same with a fault of the caller's.
    pub(super) fn check_with(
        &self,
        scenario: Scenario,
        strike: impl FnOnce(&Run<'_>) -> Result<(), Skipped> + Send,
    ) -> Vec<Verdict> {
        let writers = Writers::new(self.laboratory.member(0));
        let readers = readers(&writers.prefix, writers.start);
        let Ok((end, of_go)) =
            self.laboratory.in_client_namespace(|| self.record(scenario, &writers, &readers, strike))
        else {
            return Vec::new();
        };
        let (history, mut writes) = writers.finish();
        writes.retain(|write| write.revision <= end);
        let judge = |record: &Record| record.judge(&history, &writes, end);
        let mut verdicts: Vec<_> = readers.iter().map(|reader| judge(&reader.record)).collect();
        verdicts.iter().for_each(Verdict::assert_correct);
        let delays: Vec<_> = verdicts[..MEASURED.len()].iter().filter_map(|verdict| verdict.delay).collect();
        println!("{scenario:?}: {} changes, delays of {MEASURED:?} {delays:.1?}", history.changes.len());
        verdicts.extend(of_go.iter().map(judge));
        verdicts
    }

    /// Returns the revision that all readers have reached, and the records of Go's client.
    fn record(
        &self,
        scenario: Scenario,
        writers: &Writers<'_>,
        readers: &[Reader],
        strike: impl FnOnce(&Run<'_>) -> Result<(), Skipped>,
    ) -> Result<(i64, Vec<Record>), Skipped> {
        let (laboratory, seed) = (self.laboratory, Seed::choose(&format!("{scenario:?}")));
        let watched = scenario.watched(laboratory.cluster());
        let balancer = &Relay::to(laboratory.member(watched).endpoint());
        let mut endpoints = laboratory.endpoints();
        endpoints.rotate_left(watched);
        if let Some(given) = self.endpoints {
            endpoints = given.to_vec();
        } else if scenario.has_balancer() {
            endpoints = vec![balancer.endpoint()];
        }
        let client = || starting_at_first(&(self.configure)(logging(config(&endpoints))), &endpoints[0]);
        let (shared, stop) = (&client(), &Context::new());
        let go = self.go.map_or_else(Vec::new, |go| go.start(laboratory, &endpoints, writers));
        let of_go: Vec<_> = go.iter().map(|watch| watch.record.clone()).collect();
        let all_catch_up = || {
            let revision = writers.write_for_all();
            wait_for_all(readers.iter().map(|reader| &reader.record), revision);
            go.iter().for_each(|watch| watch.wait(revision));
            revision
        };
        thread::scope(|scope| {
            let _stopping = CancelWhenDropped(stop);
            for reader in readers {
                let own = MEASURED.contains(&reader.record.name).then(client);
                scope.spawn(move || reader.run(own.as_ref().unwrap_or(shared), stop));
            }
            for (member, number) in laboratory.cluster().members().iter().zip(0..) {
                scope.spawn(move || writers.run(member, seed.sequence(number), stop));
            }
            writers.wait(10);
            all_catch_up();
            strike(&Run { laboratory, watched, balancer, writers, readers, length: self.length })?;
            laboratory.heal();
            writers.wait(20);
            Ok((all_catch_up(), of_go))
        })
    }
}

impl Run<'_> {
    /// Another member than the watched one.
    pub(super) fn other(&self, offset: usize) -> usize {
        (self.watched + offset) % self.laboratory.cluster().members().len()
    }

    /// Waits, while the fault lasts, until our readers have a revision that was written after it began.
    pub(super) fn recover(&self) {
        let began = Instant::now();
        let busy = self.readers.iter().map(|reader| &reader.record).filter(|record| record.name != QUIET_KEY);
        wait_for_all(busy, self.writers.wait(20));
        thread::sleep(self.length.saturating_sub(began.elapsed()));
    }
}

fn wait_for_all<'a>(records: impl Iterator<Item = &'a Record>, revision: i64) {
    for record in records {
        wait_until(&format!("'{}' reaches revision {revision}", record.name), || record.revision() >= revision);
    }
}

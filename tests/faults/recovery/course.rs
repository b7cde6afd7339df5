//! How a scenario goes: clients at work, a fault in the middle of it, and the time after it.

use std::thread;
use std::time::{Duration, Instant};

use etcd_test_support::{Laboratory, Relay, Skipped, wait_until};

use crate::judgement::{Course, Judgement, Times, judge};
use crate::record::{Moment, Record, Written, now};
use crate::scenarios::{Asked, Broken, Place, Scenario, Way};
use crate::subject::{DEADLINE_MS, PACE_MS, Plan, Running, Subject, THREADS};
use crate::writer::{Store, Writer, set};

/// How long a watcher may take for what was written, when all members are healthy again.
const GRACE: Duration = Duration::from_secs(15);
const TICK: Duration = Duration::from_millis(20);
/// Good calls of each thread that make a running load: one of each kind.
const ROUND: usize = 6;

/// How long a fault lasts.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Lasts {
    /// The same for all clients.
    For(Duration),
    /// Until our client works and watches as before, and no longer than that.
    UntilRecovered(Duration),
}

/// The cluster, and a proxy before each member.
pub(crate) struct Stage {
    laboratory: Laboratory,
    proxies: Vec<Relay>,
    header_timeout_ms: u64,
}

impl Stage {
    pub(crate) fn new(laboratory: Laboratory, header_timeout_ms: u64) -> Stage {
        let endpoints = laboratory.endpoints();
        let proxies = laboratory.in_client_namespace(|| endpoints.into_iter().map(Relay::to).collect());
        Stage { laboratory, proxies, header_timeout_ms }
    }

    pub(crate) fn laboratory(&self) -> &Laboratory {
        &self.laboratory
    }

    /// Runs a scenario on all clients at once, so that each meets the very same fault.
    pub(crate) fn run(
        &self,
        number: usize,
        scenario: &Scenario,
        subjects: &[Subject],
        lasts: Lasts,
    ) -> Result<Vec<Option<Judgement>>, Skipped> {
        let cluster = self.laboratory.cluster();
        cluster.wait_healthy();
        let asked = match scenario.asked {
            Asked::Leader => cluster.leader(),
            Asked::Follower => cluster.followers()[0],
        };
        let dir = format!("/fault-{number}");
        let meets = |subject: &Subject| scenario.way == Way::Direct || subject.store() == Store::V2;
        let present: Vec<_> = subjects.iter().enumerate().filter(|(_, subject)| meets(subject)).collect();
        let plans = present.iter().map(|(number, subject)| self.plan(scenario, asked, &dir, *number, subject.store()));
        // Each watches from before the first write on.
        let plans: Vec<_> = plans.collect();
        let mut writer = Writer::start(&self.laboratory, &dir);
        let loads: Vec<_> =
            present.iter().zip(&plans).map(|((_, subject), plan)| subject.start(&self.laboratory, plan)).collect();
        wait_until("each client is at work", || loads.iter().all(is_at_work));

        // So that it strikes other calls each time.
        thread::sleep(Duration::from_millis(fastrand::u64(..PACE_MS * ROUND as u64)));
        let place = Place { laboratory: &self.laboratory, asked, proxy: &self.proxies[asked], writer: &writer };
        let ours: Vec<_> = present.iter().zip(&loads).filter(|((_, subject), _)| subject.is_ours()).collect();
        let ours: Vec<_> = ours.into_iter().map(|((_, subject), load)| (load, subject.store())).collect();
        let times = suffer(scenario, &place, lasts, &ours);
        writer.stop();
        let written: Vec<_> = present.iter().map(|(_, subject)| writer.written(subject.store())).collect();
        if let Ok(times) = &times {
            let has_come_through =
                |(load, written): (&Running, &Vec<_>)| load.look(|record| has_come_through(record, times, written));
            within(GRACE, || loads.iter().zip(&written).all(has_come_through));
        }
        let records: Vec<_> = loads.into_iter().map(Running::stop).collect();
        let times = times?;
        let mut judgements = vec![None; subjects.len()];
        for (((number, subject), record), written) in present.iter().zip(&records).zip(written) {
            let course = Course { times: times.clone(), blows: scenario.blows, written, store: subject.store() };
            judgements[*number] = Some(judge(record, &course));
        }
        Ok(judgements)
    }

    fn plan(&self, scenario: &Scenario, asked: usize, dir: &str, subject: usize, store: Store) -> Plan {
        let mut endpoints = self.laboratory.endpoints();
        if scenario.way == Way::Proxy {
            endpoints[asked] = self.proxies[asked].endpoint();
        }
        let address = self.laboratory.endpoints()[asked].replace("http://", "").parse().expect("an address and a port");
        let begin = || set(address, store, &format!("{dir}/started/{subject}"), "");
        let after_index = self.laboratory.in_client_namespace(begin).expect("an answer").expect("an index");
        Plan {
            first: endpoints[asked].clone(),
            endpoints,
            dir: dir.into(),
            calls: format!("{dir}/calls-{subject}"),
            after_index,
            threads: THREADS,
            pace_ms: PACE_MS,
            deadline_ms: DEADLINE_MS,
            header_timeout_ms: self.header_timeout_ms,
        }
    }
}

fn is_at_work(load: &Running) -> bool {
    load.look(|record| !record.events.is_empty() && has_good_calls(record, 0, ROUND))
}

fn has_good_calls(record: &Record, since: Moment, count: usize) -> bool {
    record.good_since(since, THREADS).iter().all(|good| *good >= count)
}

/// Whether a client has recovered, and its watcher has seen everything.
fn has_come_through(record: &Record, times: &Times, written: &[Written]) -> bool {
    has_good_calls(record, times.struck, 1) && record.has_seen(written)
}

/// Injects the fault, and waits until it has ended and all members are healthy.
fn suffer(scenario: &Scenario, place: &Place<'_>, lasts: Lasts, ours: &[(&Running, Store)]) -> Result<Times, Skipped> {
    let began = now();
    let broken = scenario.strike(place)?;
    let struck = if matches!(broken, Broken::Nothing) { began } else { now() };
    hold(lasts, struck, ours, place.writer);
    broken.end();
    place.laboratory.cluster().wait_healthy();
    Ok(Times { began, struck, healed: now() })
}

/// Lets the fault go on.
fn hold(lasts: Lasts, struck: Moment, ours: &[(&Running, Store)], writer: &Writer) {
    match lasts {
        Lasts::For(length) => drop(within(length, || false)),
        Lasts::UntilRecovered(limit) => drop(within(limit, || {
            ours.iter().all(|(load, store)| {
                let written = writer.written(*store);
                let sees = |record: &Record| sees_what_is_new(record, &written, struck);
                load.look(|record| has_good_calls(record, struck, 2 * ROUND) && sees(record))
            })
        })),
    }
}

/// Whether the watcher has got to what was written after the fault struck.
fn sees_what_is_new(record: &Record, written: &[Written], struck: Moment) -> bool {
    let new = written.iter().find(|write| write.at > struck + TICK.as_micros() as Moment);
    new.is_some_and(|write| record.events.iter().any(|event| event.index >= write.index))
}

/// Waits for a condition; false when it did not come in time.
fn within(limit: Duration, mut condition: impl FnMut() -> bool) -> bool {
    let start = Instant::now();
    while !condition() {
        if start.elapsed() >= limit {
            return false;
        }
        thread::sleep(TICK);
    }
    true
}

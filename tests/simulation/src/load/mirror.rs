//! A mirror, whose program reads all its keys and its age again and again.

use std::rc::Rc;
use std::time::Duration;

use etcd_client::coordination::Mirror;
use etcd_client::kv::GetOptions;

use super::crowd;
use super::program::{Limit, NOTICE_TIME, Program, blocking};
use crate::etcd::{Command, KeyRange};
use crate::machine;
use crate::properties::mirrors::Sample;
use crate::properties::watches::told_summary;
use crate::properties::{Check, Exception, was_replaced};
use crate::schedule::{Keys, LOAD_ENDS_AT, Limits};

/// The setting `max_mirror_age` promises an age below this while a mirror is connected.
const MAX_AGE: Duration = Duration::from_secs(5);

/// How long a mirror may stay old after its first state of a cluster, while nothing is wrong.
const MAX_CATCHING_UP: Duration = Duration::from_secs(20);

struct Mirrored<'a> {
    program: &'a Program,
    keys: Keys,
    range: KeyRange,
    mirror: &'a Mirror,
}

pub(super) fn run(program: &Program, keys: Keys, renews_ms: Option<u64>) {
    program.shared.effort.borrow_mut().long_lived += 1;
    let pause_ms = if keys == Keys::Small { 400 } else { 1500 };
    while let Ok(mirror) = program.client.mirror(keys.prefix()) {
        let mirrored = Mirrored::new(program, keys, &mirror);
        let renews_at = renews_ms.map(|ms| machine::now() + Duration::from_millis(program.below(2 * ms)));
        // The first state of each cluster is as old as its download has taken.
        let (mut cluster, mut replaced_at) = (program.etcd().current(), Duration::ZERO);
        let (mut has_caught_up, mut catching_up) = (false, (machine::now(), None));
        let mut first_state = None;
        while program.pause(pause_ms) && renews_at.is_none_or(|at| machine::now() < at) {
            mirrored.check_age();
            let age = mirrored.mirror.age();
            first_state = first_state.or(age.map(|age| (machine::now(), age)));
            if cluster != program.etcd().current() {
                (cluster, replaced_at) = (program.etcd().current(), machine::now());
                (has_caught_up, catching_up.1) = (false, None);
            }
            if age.is_none() || !program.has_stayed(catching_up.1) {
                catching_up = (machine::now(), program.calm());
            }
            let cluster_age = machine::now() - replaced_at;
            has_caught_up |= age.is_some_and(|age| age < cluster_age.min(MAX_AGE / 2))
                || machine::now() > catching_up.0 + MAX_CATCHING_UP;
            // A stream that has lost only its requests is left when its events pause, however late that is.
            let max_age = if program.trouble().has_silent_connections() { 2 * MAX_AGE } else { MAX_AGE };
            // The reads that were planned for a faster link come late once: see etcd_mirror_age_ms.
            let round_trip = program.trouble().new_round_trip(MAX_AGE);
            // The time that the first state took comes on top, until a later read has confirmed it.
            let unconfirmed = first_state.filter(|(seen_at, _)| age > Some(machine::now() - *seen_at));
            let max_age = max_age + 3 * round_trip + unconfirmed.map_or(Duration::ZERO, |(_, first_age)| first_age);
            if let Some(age) = age
                && has_caught_up
                && program.calm().is_some()
                && age >= max_age
            {
                let why = format!("that of {keys:?} is {} ms old while nothing is wrong", age.as_millis());
                program.report_late(Check::MirrorBehind, &why);
            }
            mirrored.wait_now_and_then();
        }
        if !program.is_running() {
            program.eventually(Check::MirrorBehind, || mirrored.has_recovered());
            return mirrored.count_bytes();
        }
        mirrored.count_bytes();
    }
}

pub(super) fn run_crowd(program: &Program, threads: u64, limits: Limits) {
    program.shared.effort.borrow_mut().long_lived += 1;
    let Ok(mirror) = program.client.mirror(Keys::Small.prefix()).map(Rc::new) else { return };
    let shared = mirror.clone();
    crowd::run(program, threads, move |member| {
        let mirrored = Mirrored::new(member, Keys::Small, &shared);
        crowd::in_rounds(member, |_| {
            write_now_and_then(member);
            mirrored.read_current(member.limit(limits).for_waiting());
        });
    });
    Mirrored::new(program, Keys::Small, &mirror).count_bytes();
}

/// Writes past the network, so that the next read begins before the client can have heard of it.
fn write_now_and_then(program: &Program) {
    let key = match program.below(4) {
        0 => format!("{}current", Keys::Small.prefix()),
        1 => "elsewhere".to_owned(),
        _ => return,
    };
    crowd::straggle(program);
    if program.is_running() {
        let write = program.etcd().commit(|_| Command::put(key, program.new_name()));
        // A mirror is also read while there is no quorum.
        machine::block_on(machine::timeout(Duration::from_millis(100), write));
    }
}

impl<'a> Mirrored<'a> {
    fn new(program: &'a Program, keys: Keys, mirror: &'a Mirror) -> Self {
        Mirrored { program, keys, range: KeyRange::prefix(keys.prefix()), mirror }
    }

    /// None before the first state, and if the content is wrong.
    fn sample(&self) -> Option<Sample<'_>> {
        // Copying the large values would take most of a run's time.
        let keys_only = self.keys != Keys::Small;
        let options = GetOptions::new().prefix(true).keys_only(keys_only);
        let response = self.mirror.get_with(self.keys.prefix(), &options).ok()?;
        self.program.judge().count("reads of mirrors", 1);
        Some(Sample { range: &self.range, keys_only, response })
            .filter(|sample| sample.check_content(self.program.etcd(), self.program.judge()))
    }

    fn check_age(&self) -> Option<Sample<'_>> {
        let sample = self.sample()?;
        let age = self.mirror.age().expect("the age of a state");
        // More can be written in the same instant in which the mirror was current.
        let current_at = machine::now().saturating_sub(age + Duration::from_nanos(1));
        if !sample.was_current_at(self.program.etcd(), current_at) {
            self.report(Check::MirrorAge, &sample, &format!("an age of {age:?}"), current_at);
        }
        Some(sample)
    }

    fn wait_now_and_then(&self) {
        let (program, asked_at, limit) = (self.program, machine::now(), Limit::Deadline(2000));
        let wanted = program.etcd().store().revision;
        let result = match program.below(16) {
            0 => return self.read_current(limit),
            // A revision does not name its cluster, so the mirror must have had the time to notice a new one.
            1 if !was_replaced(program.etcd()) || program.calm().is_some() => {
                program.call("wait", limit, blocking(self.mirror.wait_for(wanted)))
            }
            2 => return self.wait_for_change(),
            _ => return,
        };
        if let Some(sample) = result.ok().and_then(|()| self.sample())
            && !sample.was_current_at(program.etcd(), asked_at)
            // More can be written in the same instant in which a revision is chosen.
            && sample.response.header.revision < wanted
        {
            self.report(Check::MirrorWait, &sample, "a wait", asked_at);
        }
    }

    /// The read is linearizable: it is a state of the store, and lacks nothing that was committed before the call.
    fn read_current(&self, limit: Limit) {
        let (program, asked_at) = (self.program, machine::now());
        let result = program.call("mirror sync", limit, blocking(self.mirror.sync()));
        let Some(sample) = result.ok().and_then(|()| self.sample()) else { return };
        program.judge().count("current reads of mirrors", 1);
        if !sample.was_current_at(program.etcd(), asked_at) {
            self.report(Check::MirrorWait, &sample, "a wait", asked_at);
        }
    }

    fn wait_for_change(&self) {
        let (program, known, calm) = (self.program, self.mirror.revision().unwrap_or(0), self.program.calm());
        let result = program.call("changed", Limit::Deadline(3000), blocking(self.mirror.changed(known)));
        let cluster = program.etcd().cluster();
        let revision_before = |time| cluster.revision_at(machine::now().saturating_sub(time));
        let noticed = revision_before(NOTICE_TIME);
        let mut due = noticed;
        // A stream that has lost only its requests delivers until its window is used up, however late that is. That
        // does not excuse a wait for what the mirror has received.
        if program.trouble().has_silent_connections() {
            let received = self.mirror.revision().unwrap_or(0);
            due = noticed.min(received).max(revision_before(2 * MAX_AGE));
        }
        if result.is_err() && due < noticed {
            program.judge().count("waits on a stalled stream", 1);
        }
        let earlier = cluster.state.store.changes(known, due);
        // A key that came and went may be skipped, so only one that is still there counts.
        let is_kept = |key: &[u8]| self.range.contains(key) && cluster.state.store.get(key, i64::MAX).is_some();
        // The first state can take longer than the wait.
        if result.is_err() && known > 0 && program.has_stayed(calm) && earlier.iter().any(|change| is_kept(&change.key))
        {
            program.report(Check::MissedChange, format_args!("a mirror, after revision {known}"));
        }
    }

    fn report(&self, check: Check, sample: &Sample<'_>, claim: &str, at: Duration) {
        if self.program.trouble().has_silent_connections() && sample.is_of_former_cluster(self.program.etcd(), MAX_AGE)
        {
            return self.program.judge().except(Exception::RevisionsLookAlike);
        }
        let (revision, due) = (sample.response.header.revision, self.program.etcd().cluster().revision_at(at));
        let detail = format_args!(
            "after {claim}, {} is at {revision}; etcd had {due} at {:.3}",
            self.program.host(),
            at.as_secs_f64()
        );
        self.program.judge().report(check, detail);
    }

    /// Wrong content has been reported as such.
    fn has_recovered(&self) -> Result<(), String> {
        let Some(age) = self.mirror.age() else { return Err("it has no state".to_owned()) };
        let is_current =
            |sample: &Sample<'_>| age < MAX_AGE && sample.was_current_at(self.program.etcd(), LOAD_ENDS_AT);
        match self.check_age() {
            Some(sample) if !is_current(&sample) => Err(format!(
                "at {} it has {}, and an age of {age:?}",
                sample.response.header.revision,
                told_summary(&sample.response.kvs)
            )),
            _ => Ok(()),
        }
    }

    /// A mirror needs at most every change of its keys once.
    fn count_bytes(&self) {
        let store = self.program.etcd().store();
        let changes = store.all_changes().iter().filter(|change| self.range.contains(&change.key));
        let bytes: usize = changes.map(prost::Message::encoded_len).sum();
        self.program.shared.effort.borrow_mut().bytes += bytes as u64;
    }
}

//! Injects one fault after another while processes compete for the lock, and records what happens.

use std::collections::BTreeMap;
use std::path::Path;
use std::thread::sleep;
use std::time::Duration;

use etcd_test_checker::Seeded;
use etcd_test_checker::locks::{Change, Tenure};
use etcd_test_support::oracle::{Stored, V3Store};
use etcd_test_support::{EtcdServer, Laboratory, Skipped, wait_for};

use super::contenders::Contenders;
use super::notes::{Notes, now};
use super::record::{REVOCATION_WINDOW, Record};
use crate::faults::Faulty;
use crate::schedule::{Fault, Kind, Victim};
use crate::settings::Seed;

/// Waits count looks and not time, so that a stall of the machine does not end them.
const LOOK_EVERY: Duration = Duration::from_millis(100);
const LOOKS_UNTIL_ORPHANED: u32 = 100;
const MOST_LOOKS: u32 = 600;

/// etcd revokes 16 leases at a time. If these requests are lost while it steps down, the others follow after their timeout.
const LATEST_REVOCATION: Duration = Duration::from_secs(9);

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Step {
    KillHolder,
    StopHolder,
    CutOffHolder,
    /// The step, with a holder that is a reader.
    OfReader(&'static Step),
    /// Any process, at any point of its turn, for up to 1.5 TTLs.
    StopAny,
    Leader(Kind),
    Follower(Kind),
    /// Two faults begin together at the leader. The first ends while the leases last, and the second after them.
    LeaderWithBoth(Kind, Kind),
    FollowerWithBoth(Kind, Kind),
    /// The leader is frozen and cut off from its peers, and continues while it is cut off. The holder reaches no other member.
    DeposeLeaderOfHolder,
}

struct Contest<'a> {
    laboratory: &'a Laboratory,
    store: V3Store,
    contenders: Contenders<'a>,
    ttl: Duration,
    /// Whether some of the processes are Go's.
    is_mixed: bool,
    random: Seeded,
    /// Up to the current one.
    steps: Vec<Step>,
    /// How often each lease that gave up was seen in the queue.
    suspects: BTreeMap<i64, u32>,
    record: Record,
}

/// Runs a contest on a cluster of its own.
pub(super) fn run(programs: &[&Path], ttl_seconds: u64, seed: Seed, steps: impl Iterator<Item = Step>) -> Record {
    let laboratory = Laboratory::start_with(3, EtcdServer::builder().plain());
    run_at(&laboratory, &laboratory.endpoints(), programs, ttl_seconds, seed, steps)
}

/// Runs a contest through these endpoints, on a cluster whose store is new.
pub(super) fn run_at(
    laboratory: &Laboratory,
    endpoints: &[String],
    programs: &[&Path],
    ttl_seconds: u64,
    seed: Seed,
    steps: impl Iterator<Item = Step>,
) -> Record {
    let mut contest = Contest {
        laboratory,
        store: laboratory.member(0).oracle().v3(),
        contenders: Contenders::start(laboratory, endpoints, programs, ttl_seconds, seed.sequence(0)),
        ttl: Duration::from_secs(ttl_seconds),
        is_mixed: programs.iter().any(|program| *program != programs[0]),
        random: seed.sequence(1),
        steps: Vec::new(),
        suspects: BTreeMap::new(),
        record: Record::default(),
    };
    contest.settle();
    for step in steps {
        println!("{:.3?}: {step:?}", now());
        contest.steps.push(step);
        if contest.inject(step).is_ok() {
            contest.record.faults += 1;
        }
        contest.settle();
    }
    contest.finish()
}

impl Contest<'_> {
    fn inject(&mut self, step: Step) -> Result<(), Skipped> {
        match step {
            Step::KillHolder => {
                let (holder, killed_at) = (self.pin_holder(), now());
                self.contenders.kill_and_replace(holder.process);
                let next = self.successor(&holder);
                self.record.takeovers.push((next.process, next.acquired.saturating_sub(killed_at)));
            }
            Step::StopHolder => {
                let holder = self.pin_holder();
                self.contenders.stop(holder.process);
                self.successor(&holder);
                self.contenders.wake(holder.process);
                self.wait_for_loss(&holder);
            }
            Step::CutOffHolder => {
                let holder = self.pin_holder();
                let _cut = self.contenders.cut_off(holder.process)?;
                self.successor(&holder);
                self.wait_for_loss(&holder);
            }
            Step::OfReader(step) => self.inject(*step)?,
            Step::StopAny => {
                let process = self.random.below(self.contenders.count() as u64) as usize;
                self.contenders.stop(process);
                sleep(self.ttl * self.random.below(150) as u32 / 100);
                self.contenders.wake(process);
            }
            Step::Leader(Kind::Freeze) => self.freeze_leader(),
            Step::Leader(kind) => self.break_member(kind, self.laboratory.cluster().leader())?,
            Step::Follower(kind) => {
                let follower = self.choose_follower();
                self.break_member(kind, follower)?;
            }
            Step::LeaderWithBoth(first, second) => {
                self.break_member_twice([first, second], self.laboratory.cluster().leader())?;
            }
            Step::FollowerWithBoth(first, second) => {
                let follower = self.choose_follower();
                self.break_member_twice([first, second], follower)?;
            }
            Step::DeposeLeaderOfHolder => self.depose_leader_of_holder()?,
        }
        Ok(())
    }

    fn choose_follower(&mut self) -> usize {
        *self.random.choose(&self.laboratory.cluster().followers())
    }

    /// Half of these faults meet one long tenure, and half a lock that changes hands.
    fn break_member(&mut self, kind: Kind, member: usize) -> Result<(), Skipped> {
        if self.random.below(2) == 0 {
            self.pin_holder();
        }
        let _broken = self.laboratory.inject(Fault { kind, victim: Victim::Member(member) })?;
        sleep(self.ttl * 3 / 2);
        Ok(())
    }

    fn break_member_twice(&mut self, kinds: [Kind; 2], number: usize) -> Result<(), Skipped> {
        self.pin_holder();
        let laboratory = self.laboratory;
        let expired_before = expired_leases(laboratory.member(number));
        let [first, second] = kinds.map(|kind| laboratory.inject(Fault { kind, victim: Victim::Member(number) }));
        let (first, second) = (first?, second?);
        sleep(self.within_leases());
        drop(first);
        sleep(self.ttl);
        self.bring_back(number, expired_before, second);
        Ok(())
    }

    /// The former leader answers renewals until it misses its peers, while the holder's lease runs out at the new one.
    fn depose_leader_of_holder(&mut self) -> Result<(), Skipped> {
        let (holder, laboratory) = (self.pin_holder(), self.laboratory);
        let leader = laboratory.cluster().leader();
        let _confined = self.contenders.confine(holder.process, leader)?;
        // By then its renewals go to the leader.
        sleep(self.ttl);
        let expired_before = expired_leases(laboratory.member(leader));
        let frozen = laboratory.freeze(leader);
        let cut = laboratory.cut_off_from_peers(leader)?;
        sleep(self.within_leases());
        frozen.end();
        if self.is_mixed {
            // A Go waiter that watches at the former leader never learns of its turn, and holds up the queue.
            sleep(self.ttl * 2);
        } else {
            self.successor(&holder);
        }
        let is_go = self.is_mixed && holder.process >= self.contenders.count() / 2;
        if !is_go {
            self.wait_for_loss(&holder);
        }
        self.bring_back(leader, expired_before, cut);
        Ok(())
    }

    /// A time without renewals that a session survives: it renews after a third of the TTL.
    fn within_leases(&self) -> Duration {
        self.ttl * 11 / 20
    }

    fn freeze_leader(&mut self) {
        self.pin_holder();
        let leader = self.laboratory.cluster().leader();
        let expired_before = expired_leases(self.laboratory.member(leader));
        let frozen = self.laboratory.freeze(leader);
        sleep(self.ttl * 3 / 2);
        self.bring_back(leader, expired_before, frozen);
    }

    /// Ends the last fault of a member. A former leader can then revoke leases that its successor has renewed
    /// (etcd-io/etcd#15247). The proof is that it expired leases, and logged that it had been replaced.
    fn bring_back<Faults>(&mut self, number: usize, mut expired: u64, faults: Faults) {
        let member = self.laboratory.member(number);
        let (logged, woke_at) = (member.log().len(), now());
        let mut looked_at = woke_at;
        drop(faults);
        let has_stepped_down = || member.log()[logged..].contains("became follower");
        while now() < woke_at + if has_stepped_down() { LATEST_REVOCATION } else { REVOCATION_WINDOW } {
            sleep(LOOK_EVERY);
            let (at, count) = (now(), expired_leases(member));
            if count > expired && has_stepped_down() {
                println!(
                    "{at:.3?}: {} woke up at {woke_at:.3?}, and has expired {} leases",
                    member.name(),
                    count - expired
                );
                // The count rises when the revocation has been applied, by which time others may have acted on it.
                self.record.revocations.push(woke_at.max(looked_at - LOOK_EVERY));
                expired = count;
            }
            looked_at = at;
        }
    }

    /// Makes holders keep the lock until they lose it, and returns the current one. For each kind of step it comes from
    /// the two halves of the processes in turn, so that both clients meet the same faults.
    fn pin_holder(&mut self) -> Tenure {
        let (count, since) = (self.contenders.count(), now() + LOOK_EVERY);
        let repetitions = self.steps.iter().filter(|step| Some(*step) == self.steps.last()).count();
        if matches!(self.steps.last(), Some(Step::OfReader(_))) {
            // Go's processes are the second half, and never readers.
            self.contenders.forbid_release_as_reader(self.random.below(count as u64 / 2) as usize);
        } else {
            self.contenders.forbid_release(if repetitions % 2 == 1 { 0..count / 2 } else { count / 2..count });
        }
        let holder = self.wait_for("a holder", |notes| notes.kept.clone().filter(|kept| kept.last_held > Some(since)));
        self.contenders.forbid_release(0..count);
        // An orphan would delay the next holder.
        self.clear_suspects();
        holder
    }

    fn successor(&mut self, holder: &Tenure) -> Tenure {
        let succeeds = |next: &&Tenure| next.token > holder.token && !(next.is_reader && holder.is_reader);
        self.wait_for("a new holder", |notes| notes.tenures.iter().find(succeeds).cloned())
    }

    fn wait_for_loss(&mut self, holder: &Tenure) {
        self.wait_for("the loss", |notes| notes.tenures.iter().rfind(|tenure| tenure.token == holder.token)?.lost);
    }

    /// Waits until the lock changes hands again, and every entry that was given up is gone or counted.
    fn settle(&mut self) {
        self.contenders.allow_release();
        self.laboratory.heal();
        let wanted = self.contenders.notes().tenures.len() + self.contenders.count() / 2;
        self.wait_for("more turns", |notes| (notes.tenures.len() >= wanted).then_some(()));
        self.clear_suspects();
    }

    fn clear_suspects(&mut self) {
        while !self.suspects.is_empty() {
            self.look_for_orphans();
        }
    }

    fn wait_for<T>(&mut self, what: &str, find: impl Fn(&Notes) -> Option<T>) -> T {
        for _ in 0..MOST_LOOKS {
            self.look_for_orphans();
            if let Some(found) = find(self.contenders.notes()) {
                return found;
            }
        }
        panic!("waited in vain for {what}; the store has {:?}", self.store.all());
    }

    /// Counts an orphan and removes it, because it would block the lock for as long as its session lives.
    fn look_for_orphans(&mut self) {
        sleep(LOOK_EVERY);
        let gave_up = &self.contenders.notes().gave_up;
        let Some(stored) = self.store.try_all() else { return };
        let leases = stored.iter().map(|entry| entry.lease).filter(|lease| gave_up.contains_key(lease));
        self.suspects = leases.map(|lease| (lease, self.suspects.get(&lease).unwrap_or(&0) + 1)).collect();
        for (lease, _) in self.suspects.iter().filter(|(_, looks)| **looks >= LOOKS_UNTIL_ORPHANED) {
            for entry in stored.iter().filter(|entry| entry.lease == *lease) {
                let key = String::from_utf8_lossy(&entry.key).into_owned();
                println!("{:.3?}: process {} has orphaned {key}", now(), gave_up[lease]);
                self.record.orphans.push(gave_up[lease]);
                wait_for("the orphan is deleted", || self.store.try_write(&[(key.clone(), None)]));
            }
        }
    }

    fn finish(mut self) -> Record {
        (0..self.contenders.count()).for_each(|process| self.contenders.stop(process));
        let notes = self.contenders.notes();
        let version = self.laboratory.member(0).oracle().get("/version").json();
        Record {
            etcd_version: version["etcdserver"].as_str().expect("a version").to_owned(),
            tenures: notes.tenures.clone(),
            gave_up: notes.gave_up.values().copied().collect(),
            history: self.store.changes_after(1).into_iter().map(change).collect(),
            ..self.record
        }
    }
}

fn change(Stored { key, value, version, create_revision, .. }: Stored) -> Change {
    match version {
        _ if key == b"fenced" => Change::Written { token: String::from_utf8_lossy(&value).parse().expect("a token") },
        0 => Change::Dequeued { key },
        _ => Change::Enqueued { key, token: create_revision },
    }
}

fn expired_leases(member: &EtcdServer) -> u64 {
    let metrics = member.oracle().get("/metrics");
    let count = metrics.text().lines().find_map(|line| line.strip_prefix("etcd_debugging_server_lease_expired_total "));
    count.and_then(|count| count.parse().ok()).expect("the number of expired leases")
}

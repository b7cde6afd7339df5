//! What does the faults of a schedule to a cluster while a load runs.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread;
use std::time::Instant;

use etcd_test_clients::config;
use etcd_test_support::{Fault as Broken, Laboratory, Skipped, wait_until};

use crate::laboratory::laboratory;
use crate::load_client::LoadClient;
use crate::schedule::{Fault, Kind, Lasts, Step, Victim};
use crate::settings::{elapsed, length};

/// What does the faults of a schedule.
pub(crate) trait Faulty {
    /// The fault lasts until all that is returned is dropped. A pinned victim is known to the client alone: [`drive`] has
    /// put its number in the place.
    fn inject(&self, fault: Fault) -> Result<Vec<Broken<'_>>, Skipped>;
    /// Waits until all members are healthy, and starts those that died of a fault.
    fn heal(&self);
    /// Prints which members have died, and why.
    fn tell_the_dead(&self);
}

/// A load that stands still may do so because etcd has died of a fault.
struct TellTheDead<'a>(&'a Laboratory);

impl Drop for TellTheDead<'_> {
    fn drop(&mut self) {
        if thread::panicking() {
            self.0.tell_the_dead();
        }
    }
}

/// What the load has got done so far.
#[derive(Debug)]
pub(crate) struct Progress {
    writes: AtomicUsize,
    undecided: AtomicUsize,
    /// The calls of each thread.
    ended: Vec<AtomicUsize>,
}

/// How a call ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Ended {
    Written,
    Undecided,
    Otherwise,
}

impl Progress {
    pub(crate) fn of(threads: usize) -> Progress {
        let ended = (0..threads).map(|_| AtomicUsize::new(0)).collect();
        Progress { writes: AtomicUsize::new(0), undecided: AtomicUsize::new(0), ended }
    }

    pub(crate) fn note(&self, thread: usize, how: Ended) {
        // The last look at the end of a load is none of its threads.
        self.ended.get(thread).map(|ended| ended.fetch_add(1, Ordering::Relaxed));
        match how {
            Ended::Written => drop(self.writes.fetch_add(1, Ordering::Relaxed)),
            Ended::Undecided => drop(self.undecided.fetch_add(1, Ordering::Relaxed)),
            Ended::Otherwise => {}
        }
    }

    pub(crate) fn wait(&self, lasts: Lasts, when: &str) {
        let now = |counter: &AtomicUsize| counter.load(Ordering::Relaxed);
        let (writes, undecided) = (now(&self.writes), now(&self.undecided));
        let ended: Vec<_> = self.ended.iter().map(now).collect();
        let what = format!("{lasts:?} of the load {when}");
        if let Lasts::Writes(more) = lasts {
            // The time limit is for a load that stands still. One whose password etcd hashes for each request is only slow.
            (0..more).step_by(300).for_each(|part| wait_until(&what, || now(&self.writes) >= writes + part));
        }
        let have_all_ended =
            |more: usize| self.ended.iter().zip(&ended).all(|(thread, before)| now(thread) >= before + more);
        wait_until(&what, || match lasts {
            Lasts::Writes(more) => now(&self.writes) >= writes + more,
            Lasts::Undecided(more) => now(&self.undecided) >= undecided + more,
            Lasts::FailedCalls => now(&self.undecided) >= undecided + 4 || have_all_ended(2),
            Lasts::RunningCalls => have_all_ended(1),
        });
    }
}

/// Ends the load, also when the thread that drives the faults panics.
pub(crate) struct StopWhenDropped<'a>(pub(crate) &'a AtomicBool);

impl Drop for StopWhenDropped<'_> {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

/// What is done between two faults, so that each meets a running load.
pub(crate) const BETWEEN: &[Lasts] = &[Lasts::Writes(150)];

/// As many writes, with five time limits. After a member was out of reach, Debian's HAProxy can keep a connection to it
/// that lacks the preface of HTTP/2, so that every third request times out.
pub(crate) const BETWEEN_BEHIND_PROXY: &[Lasts] = &[Lasts::Writes(30); 5];

/// The same fault, with the number of the member that the client uses.
fn resolved(fault: Fault, cluster: &Laboratory, client: &LoadClient) -> Fault {
    if fault.victim != Victim::Pinned {
        return fault;
    }
    let pinned = client.endpoint_in_use();
    let number =
        cluster.endpoints().iter().position(|endpoint| *endpoint == pinned).expect("an endpoint of the cluster");
    Fault { victim: Victim::Member(number), ..fault }
}

/// Does one fault after another to a cluster under a running load, for as long as the settings say.
pub(crate) fn drive(cluster: &Laboratory, client: &LoadClient, steps: impl Iterator<Item = Step>, progress: &Progress) {
    drive_all(cluster, client, in_time(steps, 1), BETWEEN, progress);
}

/// The items that are asked for while a load runs, and the first `least` in any case.
pub(crate) fn in_time<T>(items: impl Iterator<Item = T>, least: usize) -> impl Iterator<Item = T> {
    let started = Instant::now();
    items
        .enumerate()
        .take_while(move |(number, _)| *number < least || started.elapsed() <= length())
        .map(|(_, item)| item)
}

/// Like [`drive`], however long the steps take.
pub(crate) fn drive_all(
    cluster: &Laboratory,
    client: &LoadClient,
    steps: impl Iterator<Item = Step>,
    between: &[Lasts],
    progress: &Progress,
) {
    let _telling = TellTheDead(cluster);
    let let_load_run = |when: &str| {
        for lasts in between {
            progress.wait(*lasts, when);
        }
    };
    let_load_run("before the faults");
    for step in steps {
        let fault = resolved(step.fault, cluster, client);
        println!("{:.3} s: {step:?}: {:?}", elapsed(), fault.victim);
        if let Ok(broken) = cluster.inject(fault) {
            progress.wait(step.lasts, &format!("during {step:?}"));
            drop(broken);
            cluster.heal();
            let_load_run(&format!("after {step:?}"));
        }
    }
}

#[test]
fn two_kills_of_the_pinned_member_strike_different_members() {
    let cluster: &Laboratory = &laboratory();
    cluster.in_client_namespace(|| {
        let client = LoadClient::new(config(&cluster.endpoints()));
        let write = || wait_until("a write succeeds", || client.keys().set("/pinned", "").wait().is_ok());
        let kill_pinned = || {
            let fault = resolved(Fault { kind: Kind::Kill, victim: Victim::Pinned }, cluster, &client);
            let killed = cluster.inject(fault).expect("a kill needs no rights");
            write();
            drop(killed);
            cluster.heal();
            fault.victim
        };
        write();
        let first = kill_pinned();
        let second = kill_pinned();
        assert_ne!(first, second);
    });
}

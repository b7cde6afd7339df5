//! A schedule of faults as data: what is done, to which member, and how long it lasts.

use etcd_test_checker::Seeded;

use crate::settings::Seed;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Victim {
    Member(usize),
    Leader,
    /// The one that the client of the load asks first.
    Pinned,
    /// The leader and one more of three: nothing is decided any more.
    Majority,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    /// SIGKILL, and a new start at the end of the fault.
    Kill,
    /// SIGSTOP, and SIGCONT at the end of the fault.
    Freeze,
    /// Cut off from everybody.
    CutOff,
    /// Cut off from the other members; clients reach it.
    Isolate,
    /// It hears nothing of the other members, which hear it.
    Deafen,
    /// The other members hear nothing of it.
    Mute,
    /// What clients send does not arrive.
    LoseRequests,
    /// What it sends to clients does not arrive.
    LoseAnswers,
    /// A fifth of all packets is lost.
    LosePackets,
    /// Everything arrives 200 ms later.
    Delay,
    Unplug,
    SlowDisk,
    FullDisk,
    /// Removed from the cluster, which gets another member at the end.
    Replace,
    /// All members, one after another.
    RollingRestart,
    /// Another member leads.
    HandOver,
    /// Its link carries 256 kilobits a second.
    Throttle,
    /// Cut off from the next member alone.
    CutLink,
    /// A fourth member joins and leaves.
    Grow,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Fault {
    pub(crate) kind: Kind,
    pub(crate) victim: Victim,
}

/// How long a fault lasts, measured by what the load gets done meanwhile.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Lasts {
    /// Until so many more writes were acknowledged.
    Writes(usize),
    /// Until so many more calls were given up undecided.
    Undecided(usize),
    /// Until some calls have failed for lack of a quorum. Few of the keys API are undecided, because its later writes are not sent.
    FailedCalls,
    /// Until every call that was running at its beginning has ended, which at a frozen member is when it is given up.
    RunningCalls,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Step {
    pub(crate) fault: Fault,
    pub(crate) lasts: Lasts,
}

pub(crate) const ALL: &[Kind] = &[
    Kind::CutOff,
    Kind::Isolate,
    Kind::Deafen,
    Kind::Mute,
    Kind::LoseRequests,
    Kind::LoseAnswers,
    Kind::LosePackets,
    Kind::Delay,
    Kind::Unplug,
    Kind::Kill,
    Kind::Freeze,
    Kind::SlowDisk,
    Kind::FullDisk,
    Kind::Replace,
    Kind::RollingRestart,
    Kind::HandOver,
];

/// What happens to the network alone.
pub(crate) const NETWORK: &[Kind] = &[
    Kind::CutOff,
    Kind::Isolate,
    Kind::Deafen,
    Kind::Mute,
    Kind::LoseRequests,
    Kind::LoseAnswers,
    Kind::LosePackets,
    Kind::Delay,
    Kind::Unplug,
];

/// More writes than a member makes between two snapshots, for which a full disk has no room.
pub(crate) const UNTIL_A_SNAPSHOT: usize = 600;

/// Faults without end: all of these kinds in some order, and then all in another one.
pub(crate) fn schedule(seed: Seed, kinds: &[Kind]) -> impl Iterator<Item = Step> {
    let mut random = seed.sequence(u64::MAX);
    let mut left = Vec::new();
    std::iter::from_fn(move || {
        if left.is_empty() {
            left = kinds.to_vec();
        }
        let kind = left.swap_remove(random.below(left.len() as u64) as usize);
        Some(step(&mut random, kind))
    })
}

fn step(random: &mut Seeded, kind: Kind) -> Step {
    let victim = match random.below(8) {
        0..2 => Victim::Leader,
        2..4 => Victim::Pinned,
        4 if kind.stops_a_majority() => Victim::Majority,
        number => Victim::Member(number as usize % 3),
    };
    let lasts = || *random.choose(&[Lasts::Writes(20), Lasts::Writes(300), Lasts::RunningCalls]);
    Step::new(Fault { kind, victim }, lasts)
}

impl Step {
    /// `lasts` decides where the fault leaves a choice.
    pub(crate) fn new(fault: Fault, lasts: impl FnOnce() -> Lasts) -> Step {
        let lasts = match (fault.kind, fault.victim) {
            (_, Victim::Majority) => Lasts::FailedCalls,
            (Kind::FullDisk, _) => Lasts::Writes(UNTIL_A_SNAPSHOT),
            _ if fault.kind.slows() => Lasts::Writes(20),
            _ => lasts(),
        };
        Step { fault, lasts }
    }
}

impl Kind {
    /// Whether nothing is decided while it happens to a majority.
    pub(crate) fn stops_a_majority(self) -> bool {
        let stopping = [Kind::Kill, Kind::Freeze, Kind::CutOff, Kind::Isolate, Kind::Deafen, Kind::Mute, Kind::Unplug];
        stopping.contains(&self)
    }

    /// Whether many writes would take too long.
    pub(crate) fn slows(self) -> bool {
        [Kind::LosePackets, Kind::Delay, Kind::Throttle, Kind::SlowDisk, Kind::RollingRestart, Kind::HandOver]
            .contains(&self)
    }
}

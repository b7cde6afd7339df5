//! What happened in a contest, and the score of one client's processes in it.

use std::collections::BTreeSet;
use std::ops::Range;
use std::time::Duration;

use etcd_test_checker::locks::{Change, Overlap, Tenure, overlaps, stale_writes};

/// A loss is blamed on a former leader only if the holder learns of it within this time after that leader revoked leases.
pub(super) const REVOCATION_WINDOW: Duration = Duration::from_secs(3);

#[derive(Default)]
pub(super) struct Record {
    pub(super) etcd_version: String,
    pub(super) faults: usize,
    pub(super) tenures: Vec<Tenure>,
    pub(super) history: Vec<Change>,
    /// After each crash, the new holder's process and the time until it had the lock.
    pub(super) takeovers: Vec<(usize, Duration)>,
    /// The process of each call that gave up and was checked for an orphan.
    pub(super) gave_up: Vec<usize>,
    /// The process of each orphan.
    pub(super) orphans: Vec<usize>,
    /// When a former leader revoked leases.
    pub(super) revocations: Vec<Duration>,
}

#[derive(Debug)]
pub(super) struct Score {
    pub(super) tenures: usize,
    /// Of these, the readers' that began while another reader held the lock.
    pub(super) shared: usize,
    pub(super) losses: usize,
    pub(super) overlaps: Vec<Overlap>,
    /// The losses and overlaps that a former leader caused. They are not among those above.
    pub(super) revoked: usize,
    pub(super) revoked_overlaps: Vec<Overlap>,
    pub(super) writes: usize,
    pub(super) stale_writes: Vec<i64>,
    pub(super) takeovers: Vec<Duration>,
    pub(super) gave_up: usize,
    pub(super) orphans: usize,
}

impl Record {
    pub(super) fn score(&self, processes: Range<usize>) -> Score {
        let tenures: Vec<_> = self.tenures.iter().filter(|tenure| processes.contains(&tenure.process)).collect();
        let tokens: BTreeSet<_> = tenures.iter().map(|tenure| tenure.token).collect();
        let (revoked_overlaps, overlaps) = overlaps(&self.tenures)
            .into_iter()
            .filter(|overlap| processes.contains(&overlap.former.process))
            .partition(|overlap| self.follows_revocation(overlap.next.acquired) && self.was_revoked(&overlap.former));
        let revoked = tenures.iter().filter(|tenure| self.was_revoked(tenure)).count();
        let is_write = |change: &&Change| matches!(change, Change::Written { token } if tokens.contains(token));
        let takeovers = self.takeovers.iter().filter(|(process, _)| processes.contains(process));
        let count = |list: &[usize]| list.iter().filter(|process| processes.contains(process)).count();
        Score {
            tenures: tenures.len(),
            shared: tenures.iter().filter(|tenure| self.has_joined_reader(tenure)).count(),
            losses: tenures.iter().filter(|tenure| tenure.lost.is_some()).count() - revoked,
            overlaps,
            revoked,
            revoked_overlaps,
            writes: self.history.iter().filter(is_write).count(),
            stale_writes: stale_writes(&self.history).into_iter().filter(|token| tokens.contains(token)).collect(),
            takeovers: takeovers.map(|(_, time)| *time).collect(),
            gave_up: count(&self.gave_up),
            orphans: count(&self.orphans),
        }
    }

    fn has_joined_reader(&self, tenure: &Tenure) -> bool {
        let is_joined = |other: &Tenure| other.acquired < tenure.acquired && other.last_held > Some(tenure.acquired);
        tenure.is_reader && self.tenures.iter().any(|other| other.is_reader && is_joined(other))
    }

    fn was_revoked(&self, tenure: &Tenure) -> bool {
        tenure.lost.is_some_and(|lost| self.follows_revocation(lost))
    }

    fn follows_revocation(&self, time: Duration) -> bool {
        self.revocations.iter().any(|&revoked_at| (revoked_at..revoked_at + REVOCATION_WINDOW).contains(&time))
    }
}

impl Score {
    pub(super) fn assert_correct(&self) {
        assert!(self.overlaps.is_empty() && self.stale_writes.is_empty() && self.orphans == 0, "{self:#?}");
        assert!(self.losses > 0 && self.writes > 0, "the contest proves nothing: {self:#?}");
    }
}

#[test]
fn a_former_leader_excuses_only_an_overlap_that_begins_and_ends_soon_after_it_woke_up() {
    let at = Duration::from_secs;
    for (woke_at, is_excused) in [(17, false), (19, false), (20, true), (21, false)] {
        let former = Tenure {
            process: 0,
            token: 1,
            is_reader: false,
            acquired: at(0),
            last_held: Some(at(22)),
            lost: Some(at(22)),
        };
        let next = Tenure { process: 1, token: 2, is_reader: false, acquired: at(20), last_held: None, lost: None };
        let record = Record { tenures: vec![former, next], revocations: vec![at(woke_at)], ..Record::default() };
        assert_eq!(record.score(0..1).overlaps.is_empty(), is_excused, "{woke_at}");
        assert!(record.score(1..2).overlaps.is_empty());
    }
}

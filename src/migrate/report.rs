//! What a run tells its caller: findings about paths, its progress, and the summary of each pass.

use std::collections::{BTreeMap, BTreeSet};

use super::error::Side;
use crate::api;

/// What a run has done with a path, or has found there.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Finding {
    /// It was copied, or a dry run would copy it.
    Copied,
    /// Its copy was deleted, or a dry run would delete it.
    Deleted,
    /// Both sides agree.
    Same,
    /// It has gone from the source as a whole. Its copies stay, because programs may have switched to them.
    Kept,
    /// Its copy was changed or deleted over v3, and is left so.
    Newer,
    /// It is not copied, because somebody else has written there over v3.
    Conflict,
    /// It is not copied, because it would expire with a directory whose TTL this run does not renew.
    WouldExpire,
    /// The directory's TTL is unchanged, because others keep writing there over v3.
    Busy,
    /// The copy of the directory has expired before its source.
    ExpiredEarly,
    /// The directory has in-order keys, which need `renumber`.
    Queue,
    /// The in-order keys of the directory have other names over v3.
    Renumbered,
    /// The directory has names that only look like in-order ones, and stay.
    Numbered,
    /// It has too many levels for one transaction.
    TooDeep,
    /// Its value is more than the destination takes.
    TooLarge,
    /// Its name has a NUL, and is reported up to that.
    NulInName,
    /// Its name or value is not UTF-8, and v2 does not tell such bytes.
    NotUtf8,
    /// The directory has a TTL that this run would not carry over.
    DirectoryTtl,
    /// The directory gets no TTL, because it is inside or around another that has one.
    NestedTtl,
    /// The key gets no TTL of its own, because that would not fit into its directory's.
    LongerTtl,
    /// The directory gets no TTL, because one transaction cannot name all its keys.
    TooManyKeys,
    /// The directory gets no TTL, or no shorter one, because it has keys that must not expire sooner.
    TtlLeftOut,
    /// The directory is left out, because it is empty and gets no marker.
    EmptyDirectory,
    /// A user of v2, which is not copied.
    User,
    /// A role of v2, which is not copied.
    Role,
    /// The source lacks a path of the run.
    NoSource,
    /// Both sides lack a path that was to be compared.
    OnNeitherSide,
    /// Only the source has it.
    OnlyV2,
    /// Only the destination has it.
    OnlyV3,
    /// The two sides have different values.
    OtherValue,
    /// Only one side has a TTL.
    OtherTtl,
    /// The copy of an in-order key is in another place of its queue.
    OtherOrder,
}

impl Finding {
    /// Whether it is more than the usual work. Such a finding is reported once for each name in a pass.
    pub fn needs_attention(self) -> bool {
        !matches!(self, Finding::Copied | Finding::Deleted | Finding::Same)
    }
}

/// What a run tells while it works.
#[derive(Debug)]
pub enum Event<'a> {
    /// A finding about a path, a user or a role. A directory's path ends with a slash.
    Found {
        /// What was found.
        finding: Finding,
        /// The path in the source, or the name.
        name: &'a [u8],
        /// How many findings of this kind the pass has had, with this one.
        count: u64,
    },
    /// Something about the run as a whole.
    Note(Note),
    /// Progress counts from 0 again.
    Stage(Stage),
    /// The keys or changes that the stage has dealt with.
    Progress {
        /// How many are done. It can exceed the total, which is an estimate.
        done: u64,
        /// How many there are, or 0 if that is unknown.
        total: u64,
    },
    /// A side has failed, and the run tries again by itself.
    Retrying(Side, &'a api::Error),
    /// A pass through all keys has ended.
    PassEnded(&'a Summary),
}

/// Something about the run as a whole.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Note {
    /// The source's users and roles cannot be listed, and so are not among the findings.
    UsersUnknown,
    /// The checks before the first write have passed.
    Begun,
    /// A follower has caught up, so programs may switch.
    CaughtUp,
    /// A follower has missed changes, and begins another pass.
    ChangesMissed,
    /// The copy of a directory has expired too soon, so another pass begins.
    PassRepeated,
    /// A follower was told to stop, and begins its last pass.
    Stopping,
}

/// The parts of a run, in their order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    /// It lists the source.
    Listing,
    /// It looks for copies whose source has gone.
    CheckingCopies,
    /// It copies the listed keys.
    Copying,
    /// It compares the listed keys, and writes nothing.
    Comparing,
    /// It looks for keys that only the destination has.
    LookingForOthers,
    /// It applies the source's changes.
    Following,
}

/// The findings of a pass.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Summary {
    counts: BTreeMap<Finding, u64>,
    pub(super) quota_bytes: u64,
    pub(super) had_nested_ttl: bool,
}

impl Summary {
    /// How often the pass has had a finding.
    pub fn count(&self, finding: Finding) -> u64 {
        self.counts.get(&finding).copied().unwrap_or(0)
    }

    /// The findings that the pass has had, in their order, each with its count.
    pub fn counts(&self) -> impl Iterator<Item = (Finding, u64)> + '_ {
        self.counts.iter().map(|(finding, count)| (*finding, *count))
    }

    /// A dry run's estimate of the bytes that the copy takes of etcd's quota. 0 for other runs.
    pub fn quota_bytes(&self) -> u64 {
        self.quota_bytes
    }

    /// Whether a follower has found a nested TTL before this pass. The copy of such a directory outlasts its source,
    /// so a later pass may not see it.
    pub fn had_nested_ttl(&self) -> bool {
        self.had_nested_ttl
    }
}

/// Counts the findings, and passes the events on.
pub struct Report<'a> {
    receiver: &'a mut dyn FnMut(Event<'_>),
    pub summary: Summary,
    named: BTreeSet<(Finding, Vec<u8>)>,
    done: u64,
    total: u64,
}

impl<'a> Report<'a> {
    pub fn new(receiver: &'a mut dyn FnMut(Event<'_>)) -> Report<'a> {
        Report { receiver, summary: Summary::default(), named: BTreeSet::new(), done: 0, total: 0 }
    }

    pub fn found(&mut self, finding: Finding, name: impl AsRef<[u8]>) {
        let name = name.as_ref();
        if finding.needs_attention() && !self.named.insert((finding, name.to_vec())) {
            return;
        }
        let count = self.summary.counts.entry(finding).or_default();
        *count += 1;
        (self.receiver)(Event::Found { finding, name, count: *count });
    }

    pub fn has(&self, finding: Finding) -> bool {
        self.summary.count(finding) > 0
    }

    pub fn note(&mut self, note: Note) {
        (self.receiver)(Event::Note(note));
    }

    pub fn retrying(&mut self, side: Side, error: &api::Error) {
        (self.receiver)(Event::Retrying(side, error));
    }

    pub fn begin_pass(&mut self) {
        self.summary = Summary::default();
        self.named.clear();
        self.begin_stage(Stage::Listing, 0);
    }

    pub fn end_pass(&mut self) {
        (self.receiver)(Event::PassEnded(&self.summary));
    }

    pub fn begin_stage(&mut self, stage: Stage, total: usize) {
        self.done = 0;
        self.total = total as u64;
        (self.receiver)(Event::Stage(stage));
    }

    /// Says how much more is to come, if that is known.
    pub fn expect(&mut self, count: Option<usize>) {
        self.total = count.map_or(0, |count| self.done + count as u64);
    }

    pub fn advance(&mut self) {
        self.done += 1;
        (self.receiver)(Event::Progress { done: self.done, total: self.total });
    }
}

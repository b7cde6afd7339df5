//! A directory with a TTL keeps its files until that has passed, and then they all go.
//!
//! v3 differs from v2 in four ways. A write with a TTL inside can renew the directory. A change of its TTL gives its plain
//! files a new index, and can lose to writers. And a former leader can end a lease that was renewed in place.

use std::collections::BTreeMap;

use super::file::Version;
use super::history::{Call, History, Outcome, Request, SECOND};
use super::leadership::Leadership;

#[derive(Default)]
pub(super) struct Directory<'a> {
    /// The calls that have or may have set or removed its TTL.
    updates: Vec<&'a Call>,
    /// Those, and all other writes at or below it, whatever their outcome.
    writes: Vec<&'a Call>,
}

/// The directories that some call has tried to give a TTL. None lies inside another.
pub(super) struct Directories<'a>(BTreeMap<&'a str, Directory<'a>>);

impl<'a> Directories<'a> {
    pub(super) fn collect(history: &'a History) -> Directories<'a> {
        let mut directories = BTreeMap::<&str, Directory>::new();
        for call in &history.calls {
            if matches!(call.request, Request::Directory { .. }) {
                let directory = directories.entry(&call.key).or_default();
                if call.may_have_written() {
                    directory.updates.push(call);
                }
            }
        }
        for call in history.calls.iter().filter(|call| call.request.is_write()) {
            for path in paths_to(&call.key) {
                if let Some(directory) = directories.get_mut(path) {
                    directory.writes.push(call);
                }
            }
        }
        Directories(directories)
    }

    pub(super) fn around(&self, key: &str) -> Option<&Directory<'a>> {
        paths_to(key).find_map(|path| self.0.get(path))
    }
}

/// The key and its directories.
pub(super) fn paths_to(key: &str) -> impl Iterator<Item = &str> {
    key.match_indices('/').map(|(position, _)| &key[..position]).chain([key])
}

impl Directory<'_> {
    /// Whether it can have expired between a write of a file and the call that has missed that file.
    pub(super) fn can_have_expired(&self, write: &Call, witness: &Call, leadership: &Leadership) -> bool {
        self.updates.iter().any(|update| {
            let Some(ttl) = update.request.ttl() else { return false };
            let ends_at = update.start + ttl * SECOND;
            let has_former_leader = leadership.has_changed_between(update.start, witness.end);
            let replaces_it = |later: &&Call| {
                let is_renewal = later.request.ttl() == Some(ttl);
                let is_in_time = later.end < ends_at.max(write.start);
                later.index().is_some() && update.end < later.start && is_in_time && !(is_renewal && has_former_leader)
            };
            ends_at <= witness.end && (update.is_in_doubt() || !self.updates.iter().any(replaces_it))
        })
    }

    /// Returns an update after which this version should have gone before the call began.
    pub(super) fn has_outlived(&self, version: &Version, call: &Call, leadership: &Leadership) -> Option<&Call> {
        self.updates.iter().copied().find(|update| {
            let Some(ttl) = update.request.ttl() else { return false };
            // A file that is written after the expiry makes a new directory, without a TTL.
            let is_written_in_time = version.known_at < self.earliest_end_since(update)
                && !leadership.has_changed_between(update.start.saturating_sub(ttl * SECOND), version.known_at);
            let is_inside = version.known_at < update.start || is_written_in_time;
            update.index().is_some()
                && update.end < call.start
                && is_inside
                && self.gone_at(update, call, leadership).is_some_and(|gone_at| gone_at < call.start)
        })
    }

    /// A later update can shorten the TTL of this one.
    fn earliest_end_since(&self, update: &Call) -> u64 {
        let later = self.updates.iter().filter(|other| other.end >= update.start);
        let ends = later.filter_map(|other| Some(other.start + other.request.ttl()? * SECOND));
        ends.min().unwrap_or(0)
    }

    /// The latest end after an update, by the writes up to a call. None if it need not end.
    fn gone_at(&self, update: &Call, call: &Call, leadership: &Leadership) -> Option<u64> {
        let mut longest_ttl = 0;
        let mut renewed_by = 0;
        for write in &self.writes {
            let has_failed = matches!(write.outcome, Outcome::Failed { .. });
            if write.start > call.end || (write.end < update.start && !has_failed) {
                continue;
            }
            match (&write.request, write.request.ttl()) {
                (Request::Directory { .. }, None) => return None,
                (Request::Delete, _) if write.key == update.key => return None,
                (_, None) => {}
                (_, Some(_)) if has_failed => return None,
                (_, Some(ttl)) => {
                    longest_ttl = longest_ttl.max(ttl);
                    renewed_by = renewed_by.max(write.end);
                }
            }
        }
        Some(leadership.expiry(renewed_by, longest_ttl, call.end).is_gone_at)
    }

    /// Whether a change of its TTL can have put a plain file again, at this index.
    pub(super) fn can_have_moved(&self, index: u64) -> bool {
        self.updates.iter().any(|update| update.index() == Some(index) || update.is_in_doubt())
    }

    /// Whether other writes have kept a change of its TTL from getting through.
    pub(super) fn was_busy_during(&self, update: &Call) -> bool {
        let is_rival =
            |write: &&&Call| write.may_have_written() && write.start < update.end && update.start < write.end;
        self.writes.iter().filter(is_rival).count() > 1
    }
}

//! A follower: a pass, then the source's changes until it is told to stop, and a last pass.

use super::backlog::{Backlog, Change, End};
use super::entry::Entry;
use super::error::{Error, Result, Side};
use super::migration::Migration;
use super::path;
use super::pending::MAX_PENDING;
use super::report::{Finding, Note, Stage, Summary};
use super::source::SourceNode;
use crate::types::response::Action;

impl Migration<'_> {
    pub fn follow(&mut self) -> Result<Summary> {
        let mut had_nested_ttl = false;
        while self.options.keeps_following() {
            if self.has_begun {
                self.report.note(Note::ChangesMissed);
            }
            // The watches come first, because a large listing alone can take longer than v2's history reaches back.
            let backlog = self.watch_trees()?;
            self.run_pass()?;
            self.apply_changes(&backlog)?;
            had_nested_ttl |= self.report.has(Finding::NestedTtl);
        }
        // Only a listing shows the latest refreshes, and that no event is still on its way.
        self.report.note(Note::Stopping);
        let mut summary = self.run_last_pass()?;
        summary.had_nested_ttl = had_nested_ttl;
        Ok(summary)
    }

    /// Each tree needs a watch, because that of a directory does not see its hidden keys.
    fn watch_trees(&mut self) -> Result<Backlog> {
        let mut backlog = Backlog::new();
        for tree in self.options.paths.trees() {
            let index = self.fetch_source_index(tree)?;
            let watching = backlog.watch(self.source, tree, index);
            watching.map_err(|error| Error::Failed(Side::Source, self.source.exported(error)))?;
        }
        Ok(backlog)
    }

    /// Returns when the run should stop, and at a gap in the events or in the copy.
    fn apply_changes(&mut self, backlog: &Backlog) -> Result<()> {
        let mut has_caught_up = false;
        self.report.begin_stage(Stage::Following, 0);
        loop {
            // What has arrived before a stop is still applied, because the last pass would not delete a directory.
            let is_last = !self.options.keeps_following();
            let arrived = backlog.take();
            if let Some(error) = arrived.outage {
                self.report.retrying(Side::Source, &self.source.exported(error));
            }
            let is_behind = arrived.changes.len() > MAX_PENDING;
            self.report.expect(is_behind.then_some(arrived.changes.len()));
            for change in arrived.changes {
                self.submit_change(&change)?;
                self.apply_due_rereads()?;
                self.report.advance();
            }
            self.apply_pending()?;
            self.apply_due_rereads()?;
            match arrived.end {
                Some(End::Failed(error)) => return Err(Error::Failed(Side::Source, self.source.exported(error))),
                Some(End::Gap) => return Ok(()),
                None if is_last || self.needs_another_pass() => return Ok(()),
                None => {}
            }
            if !has_caught_up && !is_behind {
                has_caught_up = true;
                self.source_wins = false;
                self.report.note(Note::CaughtUp);
            }
        }
    }

    fn submit_change(&mut self, change: &Change) -> Result<()> {
        let response = &change.event;
        let tree = &*change.tree;
        let Some(found) = response.node().map(|node| SourceNode { response, node }) else { return Ok(()) };
        let previous = response.prev_node().map(|node| SourceNode { response, node });
        let index = found.node.modified_index;
        if self.listed_at.get(tree).is_some_and(|listed_at| index <= *listed_at) {
            return Ok(());
        }
        self.source_index = self.source_index.max(index);
        // Events from v2's history include hidden keys.
        let key = String::from_utf8_lossy(found.key());
        if !path::is_listed_in(tree, &key) && !path::is_within(&key, tree) {
            return Ok(());
        }
        if response.action().removes() {
            return match previous.unwrap_or(found).path() {
                Some(path) if response.action() == Action::Expire => self.submit_expired(tree, &path, index),
                Some(path) => self.submit_deleted(tree, &path, index),
                None => Ok(()),
            };
        }
        let replaced_file = previous.filter(|previous| found.node.is_dir && !previous.node.is_dir);
        if let Some(path) = replaced_file.and_then(SourceNode::path) {
            self.submit_deleted(tree, &path, index)?;
        }
        self.submit_ended_above(&key)?;
        let Some(path) = self.admit(found) else { return Ok(()) };
        let mut entry = self.entry_of(found, path, index, change.received_at);
        if found.node.is_dir && found.ttl_seconds() > 0 {
            entry.full_ttl = Some(found.ttl_seconds());
        }
        if entry.is_in_order && !self.admit_to_queue(&entry.path) {
            return Ok(());
        }
        self.submit(entry)
    }

    /// A write makes its missing directories again, without a TTL and without an event. It must not inherit the lease of
    /// an earlier one.
    fn submit_ended_above(&mut self, key: &str) -> Result<()> {
        for above in path::ancestors(key) {
            if self.ended.contains(above) && !self.pending.has_expiring_directory(above) {
                self.submit(Entry::unread(above))?;
            }
        }
        Ok(())
    }
}

//! Finds the copies whose source is gone.
//!
//! Whoever moves a store in stages deletes a directory over v2 once its programs have switched, and its copies are then the
//! only data left. So a listing carries over only the deletes of single keys. That of a directory, or of a key that any run
//! has named, takes an event or `force`.
//!
//! A directory also expires over v2 once its programs have switched, and nothing tells that from their death. So an expiry
//! deletes the copies only if the directory has got no TTL over v3, where nothing else would ever end them.

use super::entry::{Entry, Guard};
use super::error::{Result, Side};
use super::listing::Listing;
use super::migration::Migration;
use super::path;
use super::scan::PathScan;

impl Migration<'_> {
    /// Submits a removal for each record of the tree whose path the listing lacks, with the guard that may keep its copy.
    pub fn submit_unlisted(&mut self, listing: &Listing<'_>) -> Result<()> {
        self.submit_removals(listing.tree, |migration, path| {
            if listing.node(path).is_some() {
                return None;
            }
            let guard = migration.guard_of(listing, path);
            // A comparison finds the other copies among the unexpected keys.
            if migration.options.verifies() && guard.is_none() {
                return None;
            }
            Some(Entry::gone(path, listing.reading.index, guard))
        })
    }

    fn guard_of(&self, listing: &Listing<'_>, path: &str) -> Option<Guard> {
        let mut parent = None;
        let directories = path::ancestors(path).chain(path::is_directory(path).then_some(path));
        for directory in directories.filter(|directory| directory.len() > listing.tree.len().max(1)) {
            parent = listing.node(directory);
            if parent.is_some() {
                continue;
            }
            // A key has taken the directory's place. Its markers may make room, since only empty directories are deleted.
            if path::is_directory(path) && listing.node(path::name_of(directory)).is_some() {
                return None;
            }
            return Some(Guard::for_all_of(directory));
        }
        if self.named.contains(path) {
            return Some(Guard::for_all_of(path));
        }
        // Any write over v2 makes a deleted directory again, but then it is younger than the keys that went with it.
        Some(Guard { top: path::parent(path).to_owned(), before_index: parent?.created_index })
    }

    /// For an event that has deleted the path at that index.
    pub fn submit_deleted(&mut self, tree: &str, path: &str, index: u64) -> Result<()> {
        self.submit_gone(tree, path, index, None)
    }

    /// For an event in which the path has expired at that index.
    pub fn submit_expired(&mut self, tree: &str, path: &str, index: u64) -> Result<()> {
        let is_guarded = path::is_directory(path) && self.outlasts_source(path)?;
        self.submit_gone(tree, path, index, is_guarded.then(|| Guard::for_all_of(path)))
    }

    fn outlasts_source(&mut self, directory: &str) -> Result<bool> {
        // Its TTL may still be waiting.
        self.apply_pending()?;
        if self.has_expiring_marker(directory)? {
            return Ok(true);
        }
        // With the record alone, a program has removed the copy's TTL.
        let key = self.layout.ttl_record(directory);
        let record = self.persist(Side::Destination, |migration| migration.destination.get(key.clone().into()))?;
        Ok(record.is_some())
    }

    fn submit_gone(&mut self, tree: &str, path: &str, index: u64, guard: Option<Guard>) -> Result<()> {
        if !path::is_directory(path) {
            return self.submit(Entry::gone(path, index, None));
        }
        let name = path::name_of(path);
        let top = if path::is_within(name, tree) { tree } else { name };
        self.submit_removals(top, |migration, path| {
            // The event is not about a kept copy, whose key was already gone.
            if migration.kept.contains(path) {
                return None;
            }
            Some(Entry::gone(path, index, guard.clone()))
        })
    }

    /// Asks `removal_of` about each path that has a record in the tree.
    fn submit_removals(&mut self, top: &str, removal_of: impl Fn(&Self, &str) -> Option<Entry>) -> Result<()> {
        self.apply_pending()?;
        let mut scan = PathScan::new(&self.layout.records, top);
        let mut directories = Vec::new();
        while let Some(path) = scan.next(self)? {
            self.apply_due_rereads()?;
            self.report.advance();
            match removal_of(self, &path) {
                Some(entry) if entry.is_directory() => directories.push(entry),
                Some(entry) => self.submit(entry)?,
                None => {}
            }
        }
        // Only an empty directory is deleted, so the inner ones go first.
        for entry in directories.into_iter().rev() {
            self.submit(entry)?;
        }
        Ok(())
    }
}

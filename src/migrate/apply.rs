//! Applies entries to the destination, many in each transaction.

use super::batch::{Batch, MAX_SLOTS, Slot, Step};
use super::entry::{Entry, State};
use super::error::{Result, Setback, Side, Try};
use super::migration::Migration;
use super::pending::Kind;
use super::report::Finding;

/// etcd stores a revision and some numbers with each key, and leaves a part of each page free.
const BYTES_PER_KEY: usize = 56;
const RECORD_VALUE_BYTES: usize = 32;
const BYTES_PER_LEASE: usize = 80;
const PERCENT_WITH_FREE_SPACE: usize = 125;

impl Migration<'_> {
    /// The entry is applied by the next `apply_pending` at the latest.
    pub fn submit(&mut self, entry: Entry) -> Result<()> {
        let may_expire = self.expiring.contains(&entry.path) || self.pending.has_expiring_directory(&entry.path);
        if entry.state == State::Gone && may_expire && self.options.follows() && self.options.directory_ttls {
            self.ended.insert(entry.path.clone());
        }
        let is_expiring = entry.state == State::Unread || entry.ttl.is_some() || (entry.exists() && may_expire);
        let kind = if entry.is_directory() && is_expiring { Kind::ExpiringDirectory } else { Kind::Plain };
        self.pending.push(entry, kind);
        if self.pending.is_full() {
            self.apply_pending()?;
        }
        Ok(())
    }

    pub fn apply_pending(&mut self) -> Result<()> {
        for (kind, mut entries) in std::mem::take(&mut self.pending).into_waves() {
            match kind {
                Kind::Plain => self.apply_in_order(&mut entries)?,
                Kind::ExpiringDirectory => self.apply_expiring_directories(entries)?,
            }
        }
        Ok(())
    }

    /// Reads the keys again whose TTL ends soon. It is cheap enough to call for each key.
    pub fn apply_due_rereads(&mut self) -> Result<()> {
        if !self.options.follows() {
            return Ok(());
        }
        let Some(due) = self.rereads.begin_round() else { return Ok(()) };
        for entry in due {
            self.submit(entry)?;
        }
        self.apply_pending()?;
        self.rereads.end_round();
        Ok(())
    }

    /// None of them is inside another.
    fn apply_expiring_directories(&mut self, mut entries: Vec<Entry>) -> Result<()> {
        // A listing goes on with the directory's keys, and those of a directory that has been made again come as events.
        let do_keys_follow = |entry: &&Entry| entry.is_listed || self.ended.contains(&entry.path);
        let refilled: Vec<String> = entries.iter().filter(do_keys_follow).map(|entry| entry.path.clone()).collect();
        self.drop_vanished(&mut entries)?;
        if self.options.writes() {
            let known: Vec<&Entry> = entries.iter().filter(|entry| self.expiring.contains(&entry.path)).collect();
            let mut lapsed = self.forget_lapsed(&known)?;
            for path in &refilled {
                lapsed.remove(path);
            }
            for path in lapsed {
                self.report.found(Finding::ExpiredEarly, path);
            }
        }
        for entry in &entries {
            self.ended.remove(&entry.path);
        }
        self.apply_in_order(&mut entries)?;
        if self.options.directory_ttls && !self.options.verifies() {
            self.carry_ttls(&entries)?;
        }
        Ok(())
    }

    /// The keys of a directory that has gone may still be waiting. They must not make it again, because it would then
    /// never expire.
    fn drop_vanished(&mut self, directories: &mut Vec<Entry>) -> Result<()> {
        self.reread(directories.iter_mut())?;
        for gone in directories.extract_if(.., |entry| !entry.exists()) {
            self.rereads.schedule(&gone);
            self.vanished.insert(gone.path, gone.as_of_index);
        }
        Ok(())
    }

    fn apply_in_order(&mut self, mut entries: &mut [Entry]) -> Result<()> {
        while !entries.is_empty() {
            let done = self.apply_some(entries)?;
            entries = entries.get_mut(done..).unwrap_or_default();
        }
        Ok(())
    }

    /// Deals with one or more of the first entries, and returns their number.
    fn apply_some(&mut self, entries: &mut [Entry]) -> Result<usize> {
        let mut count = MAX_SLOTS;
        let mut failures = 0;
        loop {
            if !self.options.is_dry_run() {
                self.reread(entries.iter_mut().take(count).filter(|entry| !entry.is_directory()))?;
            }
            let (mut batch, taken) = Batch::of_first(entries.iter().take(count));
            let Err(setback) = self.apply_batch(&mut batch)? else { return Ok(taken) };
            match (setback.exceeded_limit(), &*entries) {
                (Some(limit), [first, ..]) if taken == 1 => {
                    self.report.found(limit, &first.path);
                    return Ok(1);
                }
                // A smaller batch is also less likely to meet another writer.
                (limit, _) if limit.is_some() || matches!(setback, Setback::Changed) => count = taken.div_ceil(2),
                _ => self.recover(Side::Destination, setback, &mut failures)?,
            }
        }
    }

    fn apply_batch(&mut self, batch: &mut Batch) -> Result<Try<()>> {
        if let Err(setback) = self.read_batch(batch).and_then(|()| self.read_inheritance(batch)) {
            return Ok(Err(setback));
        }
        if self.options.verifies() {
            self.verify(batch);
        } else {
            self.decide(batch);
        }
        if self.options.writes() {
            if let Some(directory) = self.find_expired_directory(batch) {
                self.settle_expired_directory(directory)?;
                return Ok(Err(Setback::Changed));
            }
            if let Err(setback) = self.write_batch(batch) {
                return Ok(Err(setback));
            }
        }
        for slot in &batch.slots {
            self.finish(slot);
        }
        Ok(Ok(()))
    }

    /// The copy of a directory that had a TTL is gone, and a key would make it again, or would pass for deleted with it.
    fn find_expired_directory<'b>(&self, batch: &'b Batch) -> Option<&'b str> {
        let is_expired = |slot: &&Slot| {
            let is_needed = slot.step == Step::Put || (slot.is_implied && slot.finding == Some(Finding::Newer));
            is_needed && slot.copy.is_none() && slot.has_record() && self.expiring.contains(&slot.entry.path)
        };
        batch.slots.iter().find(is_expired).map(|slot| slot.entry.path.as_str())
    }

    fn settle_expired_directory(&mut self, path: &str) -> Result<()> {
        self.expiring.remove(path);
        let mut directories = vec![Entry::unread(path)];
        self.drop_vanished(&mut directories)?;
        for path in self.forget_lapsed(&Vec::from_iter(&directories))? {
            self.report.found(Finding::ExpiredEarly, path);
        }
        Ok(())
    }

    fn finish(&mut self, slot: &Slot) {
        let entry = &slot.entry;
        if slot.finding == Some(Finding::Kept) {
            self.kept.insert(entry.path.clone());
        } else {
            self.kept.remove(&entry.path);
        }
        if self.options.is_dry_run() && slot.step == Step::Put {
            self.report.summary.quota_bytes += self.quota_bytes(entry) as u64;
        }
        if slot.is_implied {
            return;
        }
        if !entry.exists() {
            self.carried.remove(&entry.path);
        }
        match (slot.finding, &entry.guard) {
            (Some(Finding::Kept), Some(guard)) => self.report.found(Finding::Kept, &guard.top),
            (Some(finding), _) => self.report.found(finding, &entry.path),
            (None, _) => {}
        }
        if self.lacks_own_ttl(slot) {
            self.report.found(Finding::LongerTtl, &entry.path);
        }
        if self.options.is_dry_run() && slot.step == Step::Delete {
            self.removed.insert(entry.path.clone());
        }
        // A queue's entry without a copy gets its place from the next pass, which knows the order.
        let awaits_pass = slot.needs_name() && slot.step != Step::Put;
        if self.options.follows() && !slot.is_outdated && !awaits_pass {
            self.rereads.schedule(entry);
        }
    }

    /// Whether the copy of a file with a TTL has only that of its directory.
    fn lacks_own_ttl(&self, slot: &Slot) -> bool {
        if !slot.entry.is_file_with_ttl() || self.options.verifies() {
            return false;
        }
        match slot.step {
            Step::Put if self.options.is_dry_run() => !self.gets_own_lease(slot),
            Step::Put => slot.new_lease == 0,
            _ => slot.finding == Some(Finding::Same) && slot.own_lease() == 0,
        }
    }

    /// Estimates how much of etcd's quota a copy takes.
    fn quota_bytes(&self, entry: &Entry) -> usize {
        let copy = BYTES_PER_KEY + self.layout.root.len() + entry.path.len() + entry.value.len();
        let record = BYTES_PER_KEY + self.layout.records.len() + entry.path.len() + RECORD_VALUE_BYTES;
        let lease = if entry.ttl.is_some() { BYTES_PER_LEASE } else { 0 };
        (copy + record + lease) * PERCENT_WITH_FREE_SPACE / 100
    }
}

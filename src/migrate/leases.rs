//! The leases of a batch, by the rules of the keys API. A file with a TTL has a lease of its own. Inside a directory with a
//! TTL, that must be no longer than the directory's and must not end after it, and all other keys share the directory's.

use std::collections::{BTreeMap, BTreeSet};

use super::batch::{Batch, Inheritance, Slot, Step};
use super::destination::{LeaseTimes, seconds, unix_time_in};
use super::entry::{Entry, MAX_TTL_SECONDS};
use super::error::{Setback, Try};
use super::migration::Migration;
use crate::compat::keys::format::{self, Reason};

/// A key can be refreshed in its last moment, so a follower's copy has to last until that has been read.
const GRACE_SECONDS: i64 = 5;

impl Migration<'_> {
    fn grace_seconds(&self) -> i64 {
        if self.options.follows() { GRACE_SECONDS } else { 0 }
    }

    /// How long the lease of the entry's copy has to be.
    pub fn lease_seconds(&self, entry: &Entry) -> i64 {
        let left = entry.ttl.map(|ttl| ttl.left()).unwrap_or_default();
        let rounded_up = seconds(left) + i64::from(left.subsec_nanos() > 0);
        let needed = entry.full_ttl.unwrap_or(rounded_up.max(1));
        needed.saturating_add(self.grace_seconds()).min(MAX_TTL_SECONDS)
    }

    /// Whether a file may have a lease of its own in a directory, if those are granted for these times. A program that has
    /// switched refreshes the directory without the grace, and the keys API refuses that if a file's lease is longer.
    pub fn fits_into(&self, file_seconds: i64, directory_seconds: i64) -> bool {
        file_seconds <= directory_seconds - self.grace_seconds()
    }

    /// Whether the slot's key has a TTL in the source, and can have one of its own in the destination.
    pub fn gets_own_lease(&self, slot: &Slot) -> bool {
        let fits = |directory: LeaseTimes| self.fits_into(self.lease_seconds(&slot.entry), directory.granted_seconds);
        slot.entry.is_file_with_ttl() && slot.inheritance.times.is_none_or(fits)
    }

    /// Sets the inheritance of each slot of a batch that has been read.
    pub fn read_inheritance(&self, batch: &mut Batch) -> Try<()> {
        let inheritances: Vec<Inheritance> = batch.slots.iter().map(|slot| self.inheritance_of(batch, slot)).collect();
        for (slot, inheritance) in batch.slots.iter_mut().zip(inheritances) {
            slot.inheritance = inheritance;
        }
        if self.options.verifies() {
            return Ok(());
        }
        let needs_times = |slot: &&Slot| {
            slot.inheritance.lease != 0 && slot.inheritance.times.is_none() && slot.entry.is_file_with_ttl()
        };
        let leases: BTreeSet<i64> = batch.slots.iter().filter(needs_times).map(|slot| slot.inheritance.lease).collect();
        for (lease, times) in leases.iter().zip(self.destination.lease_times(leases.iter().copied())) {
            let times = times?;
            for slot in batch.slots.iter_mut().filter(|slot| slot.inheritance.lease == *lease) {
                slot.inheritance.times = Some(times);
            }
        }
        Ok(())
    }

    fn inheritance_of(&self, batch: &Batch, slot: &Slot) -> Inheritance {
        let mut inheritance = Inheritance::default();
        let mut directories = slot.entry.is_directory().then_some(slot).into_iter().chain(batch.above(slot));
        if let Some(marker) = directories.find_map(|directory| directory.copy.as_ref())
            && let Some(expiring) = format::directory_of(&marker.key, marker.lease)
            && let Some(path) = expiring.strip_prefix(self.layout.root.as_bytes())
        {
            inheritance.lease = marker.lease;
            inheritance.directory = String::from_utf8_lossy(path).into_owned();
        }
        // A dry run has not given the directory its lease.
        if self.options.is_dry_run()
            && let Some(granted_seconds) = self.carried_above(&slot.entry.path)
        {
            inheritance.times = Some(LeaseTimes { granted_seconds, seconds_left: granted_seconds });
        }
        inheritance
    }

    /// Gives each file with a TTL that is put a new lease. After a setback, some may have one.
    pub fn grant_leases(&self, batch: &mut Batch) -> Try<()> {
        let mut wanted = Vec::new();
        let mut files = Vec::new();
        for slot in batch.slots.iter_mut().filter(|slot| slot.step == Step::Put) {
            slot.record.lasts_until = 0;
            slot.record.may_share_lease = self.options.directory_ttls || slot.inheritance.lease != 0;
            if self.gets_own_lease(slot) {
                let seconds = self.lease_seconds(&slot.entry);
                slot.record.lasts_until = unix_time_in(seconds);
                // Watchers report no event for a refresh.
                wanted.push((if slot.has_same_value() { Reason::Refresh } else { Reason::Value }, seconds));
                files.push(slot);
            }
        }
        let mut result = Ok(());
        for (slot, granted) in files.into_iter().zip(self.destination.grant(wanted.into_iter())) {
            match granted {
                Ok(granted) => slot.new_lease = granted.id,
                Err(setback) => result = result.and(Err(setback)),
            }
        }
        result
    }

    /// Renews the directories that would end before the new leases of the batch.
    pub fn outlast_files(&self, batch: &Batch) -> Try<()> {
        let mut leases = BTreeMap::new();
        for slot in batch.slots.iter().filter(|slot| slot.new_lease != 0) {
            if slot.inheritance.times.is_some_and(|times| self.lease_seconds(&slot.entry) >= times.seconds_left) {
                leases.insert(slot.inheritance.directory.as_str(), slot.inheritance.lease);
            }
        }
        let directories = self.read_directories(leases.keys().copied())?;
        let directories = self.with_lease_times(directories).into_iter().collect::<Try<Vec<_>>>()?;
        if !directories.iter().map(|directory| &directory.lease).eq(leases.values()) {
            return Err(Setback::Changed);
        }
        self.renew_directories(&Vec::from_iter(&directories)).into_iter().collect()
    }

    /// The lease of a deleted key stays, because watchers tell a delete from an expiry by it.
    pub fn revoke_replaced_leases(&self, batch: &Batch) {
        let is_replaced = |slot: &&Slot| slot.step == Step::Put && slot.is_untouched() && !slot.entry.is_directory();
        let leases = batch.slots.iter().filter(is_replaced).map(Slot::own_lease);
        self.destination.revoke(leases.filter(|lease| *lease != 0));
    }

    /// For a batch that has certainly not been written.
    pub fn revoke_new_leases(&self, batch: &Batch) {
        self.destination.revoke(batch.slots.iter().map(|slot| slot.new_lease).filter(|lease| *lease != 0));
    }
}

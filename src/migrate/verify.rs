//! Finds how a copy differs from its source. It takes no step.

use super::batch::{Batch, Slot};
use super::migration::Migration;
use super::path;
use super::report::Finding;
use crate::compat::keys::format;
use crate::compat::keys::tree_move::MAX_MOVED_KEYS;

impl Migration<'_> {
    /// Sets the finding of each slot of a batch that has been read.
    pub fn verify(&mut self, batch: &mut Batch) {
        for slot in &mut batch.slots {
            if slot.is_guarded() {
                slot.finding = Some(Finding::Kept);
            }
            // The listing lacks a path with a guard, so its copy is not expected.
            if slot.entry.guard.is_some() || (self.options.no_markers && slot.entry.is_directory()) {
                continue;
            }
            // Any other entry that does not exist has expired since the listing, and its copy may last a moment longer.
            if slot.entry.exists() && !self.has_vanished(&slot.entry.path, slot.entry.as_of_index) {
                slot.finding = Some(self.difference(slot));
            }
            if slot.copy.is_some() {
                self.expected.insert(slot.path_of_copy());
            }
        }
    }

    fn difference(&mut self, slot: &Slot) -> Finding {
        if slot.copy.is_none() {
            return Finding::OnlyV2;
        }
        if slot.entry.is_directory() {
            return directory_difference(slot);
        }
        if !slot.has_same_value() {
            return Finding::OtherValue;
        }
        match ttl_difference(slot) {
            Finding::OtherTtl => Finding::OtherTtl,
            _ if !self.keeps_order(slot) => Finding::OtherOrder,
            finding => finding,
        }
    }

    fn keeps_order(&mut self, slot: &Slot) -> bool {
        if slot.record.name == 0 {
            return true;
        }
        let last = self.last_names.insert(path::parent(&slot.entry.path).to_owned(), slot.record.name);
        last.is_none_or(|last| last < slot.record.name)
    }
}

fn directory_difference(slot: &Slot) -> Finding {
    let copy_has_ttl = format::is_of_directory(slot.own_lease());
    let source_has_ttl = slot.entry.expiration != 0;
    if copy_has_ttl == source_has_ttl {
        Finding::Same
    } else if copy_has_ttl {
        Finding::OtherTtl
    } else if slot.inheritance.lease != 0 {
        Finding::NestedTtl
    } else if slot.entry.key_count > MAX_MOVED_KEYS {
        Finding::TooManyKeys
    } else {
        Finding::OtherTtl
    }
}

fn ttl_difference(slot: &Slot) -> Finding {
    let lease = slot.lease();
    if slot.inheritance.lease != 0 && lease == 0 {
        Finding::OtherTtl
    } else if slot.agrees_on_ttl() {
        Finding::Same
    } else if lease != 0 && lease == slot.inheritance.lease {
        Finding::LongerTtl
    } else {
        Finding::OtherTtl
    }
}

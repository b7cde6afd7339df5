//! Compares the source, the copy and the record of each path, and chooses its step.

use super::batch::{Batch, Slot, Step};
use super::destination::unix_time_in;
use super::migration::Migration;
use super::path;
use super::record::hash_of;
use super::report::Finding;

/// etcd does not tell its --max-request-bytes, so a dry run assumes the default, less the rest of the request.
const USUAL_MAX_VALUE_BYTES: usize = 1536 * 1024 - 512;

#[derive(Clone, Copy)]
struct Decision(Step, Option<Finding>);

const NOTHING: Decision = Decision(Step::Leave, None);
const COPY: Decision = Decision(Step::Put, Some(Finding::Copied));
const DELETE: Decision = Decision(Step::Delete, Some(Finding::Deleted));
const FORGET: Decision = Decision(Step::DeleteRecord, None);

fn leave(finding: Finding) -> Decision {
    Decision(Step::Leave, Some(finding))
}

impl Batch {
    /// Goes through the slots in their order, so that each sees what was decided for the directories above it.
    fn decide_each(&mut self, decide: impl Fn(&Batch, &Slot) -> Option<Decision>) {
        for position in 0..self.slots.len() {
            let decision = self.slots.get(position).and_then(|slot| decide(self, slot));
            if let Some(Decision(step, finding)) = decision
                && let Some(slot) = self.slots.get_mut(position)
            {
                slot.step = step;
                slot.finding = finding;
            }
        }
    }

    /// A key that is put needs the markers above it, and a new entry of a queue needs a name.
    fn add_markers(&mut self) {
        let puts = self.slots.iter().filter(|slot| slot.step == Step::Put);
        let needs: Vec<(Option<usize>, bool)> = puts.map(|slot| (slot.parent, slot.needs_name())).collect();
        for (mut parent, needs_name) in needs {
            if needs_name && let Some(queue) = parent.and_then(|position| self.slots.get_mut(position)) {
                queue.new_names += 1;
            }
            while let Some(above) = parent.and_then(|position| self.slots.get_mut(position)) {
                if above.copy.is_none() {
                    above.step = Step::Put;
                    above.finding = Some(Finding::Copied);
                }
                parent = above.parent;
            }
        }
    }
}

impl Migration<'_> {
    /// Sets the step and the finding of each slot of a batch that has been read.
    pub fn decide(&self, batch: &mut Batch) {
        for slot in &mut batch.slots {
            // A removal still applies, because finding that a directory has gone deletes none of its copies.
            let has_vanished = slot.entry.exists() && self.has_vanished(&slot.entry.path, slot.entry.as_of_index);
            slot.is_outdated = self.is_overtaken(slot) || has_vanished;
        }
        batch.decide_each(|batch, slot| self.is_live_directory(slot).then(|| self.decide_directory(batch, slot)));
        batch.decide_each(|batch, slot| {
            if slot.is_outdated {
                None
            } else if !slot.entry.exists() {
                Some(self.decide_removal(slot))
            } else if slot.entry.is_directory() {
                None
            } else {
                Some(self.decide_file(batch, slot))
            }
        });
        if !self.options.no_markers {
            batch.add_markers();
        }
    }

    /// Whether a directory above the path was found to be gone after that index.
    pub fn has_vanished(&self, path: &str, index: u64) -> bool {
        path::ancestors(path).any(|above| self.has_vanished_itself(above, index))
    }

    fn has_vanished_itself(&self, directory: &str, index: u64) -> bool {
        self.vanished.get(directory).is_some_and(|vanished_at| *vanished_at > index)
    }

    fn is_live_directory(&self, slot: &Slot) -> bool {
        let path = &slot.entry.path;
        let has_vanished = self.has_vanished(path, slot.needed_at) || self.has_vanished_itself(path, slot.needed_at);
        slot.entry.exists() && slot.entry.is_directory() && !has_vanished
    }

    /// Reading a TTL again can overtake events. An index that the source has not reached is from before it was restored.
    fn is_overtaken(&self, slot: &Slot) -> bool {
        slot.entry.as_of_index < slot.record.modified_index && slot.record.modified_index <= self.source_index
    }

    fn decide_removal(&self, slot: &Slot) -> Decision {
        // Watchers would take the delete of a marker for that of all keys in the directory. A dry run has not emptied it.
        let has_contents = slot.entry.is_directory() && slot.has_obstacle && !self.options.is_dry_run();
        if slot.is_guarded() && !self.source_wins {
            leave(Finding::Kept)
        } else if !slot.has_record() || has_contents {
            NOTHING
        } else if slot.copy.is_none() {
            FORGET
        } else if slot.is_untouched() || self.source_wins {
            DELETE
        } else {
            leave(Finding::Newer)
        }
    }

    fn decide_directory(&self, batch: &Batch, slot: &Slot) -> Decision {
        if self.is_blocked(batch, slot) {
            leave(Finding::Conflict)
        } else if self.options.no_markers {
            decide_without_marker(slot)
        } else if self.is_left_to_expire(slot) {
            leave(Finding::WouldExpire)
        } else if slot.copy.is_some() && !slot.has_obstacle {
            leave(Finding::Same)
        } else if slot.has_record() && !self.source_wins {
            leave(Finding::Newer)
        } else if self.would_expire(slot) {
            leave(Finding::WouldExpire)
        } else {
            COPY
        }
    }

    /// An earlier run has given the copy a TTL, and this one would not renew it.
    fn is_left_to_expire(&self, slot: &Slot) -> bool {
        let has_our_ttl = slot.own_lease() != 0 && self.expiring.contains(&slot.entry.path);
        has_our_ttl && !self.options.directory_ttls && !self.source_wins
    }

    fn decide_file(&self, batch: &Batch, slot: &Slot) -> Decision {
        let entry = &slot.entry;
        let has_new_value = !slot.has_record() || slot.record.value_hash != hash_of(&entry.value);
        let was_written = has_new_value || slot.record.modified_index != entry.modified_index;
        let is_in_line = if slot.is_untouched() {
            // A copy that had to share its directory's TTL gets its own as soon as it can.
            !was_written && (slot.own_lease() != 0 || !self.gets_own_lease(slot))
        } else {
            // Force also replaces an equal key of somebody else, because only a copy follows the source's later changes.
            slot.agrees_on_ttl() && !self.source_wins
        };
        let is_free = slot.copy.is_none() && !slot.has_record();
        let has_expired =
            slot.copy.is_none() && was_written && (1..=unix_time_in(0)).contains(&slot.record.lasts_until);
        // A program may refresh its key, switch, and delete it. Unless that refresh is recorded, the delete would later look
        // like an expiry.
        let passive_step = if slot.has_record() && was_written { Step::PutRecord } else { Step::Leave };

        if slot.has_same_value() && is_in_line {
            Decision(passive_step, Some(Finding::Same))
        } else if is_free || slot.is_untouched() || has_expired || self.source_wins {
            self.decide_put(batch, slot)
        } else if has_new_value {
            leave(Finding::Conflict)
        } else {
            Decision(passive_step, Some(Finding::Newer))
        }
    }

    fn decide_put(&self, batch: &Batch, slot: &Slot) -> Decision {
        if self.is_blocked(batch, slot) {
            leave(Finding::Conflict)
        } else if self.would_expire(slot) {
            leave(Finding::WouldExpire)
        } else if self.options.is_dry_run() && slot.entry.value.len() > USUAL_MAX_VALUE_BYTES {
            leave(Finding::TooLarge)
        } else {
            COPY
        }
    }

    /// Whether a key of the other kind is in the way, here or above.
    fn is_blocked(&self, batch: &Batch, slot: &Slot) -> bool {
        let is_parent_blocked = batch.parent_of(slot).is_some_and(|parent| parent.finding == Some(Finding::Conflict));
        let has_obstacle = slot.has_obstacle && !self.removed.contains(&path::other_kind(&slot.path_of_copy()));
        (is_parent_blocked || has_obstacle) && !self.source_wins
    }

    /// Whether a put would make the key expire with a directory whose TTL this run does not keep in line with the source.
    fn would_expire(&self, slot: &Slot) -> bool {
        let gets_new_lease = slot.inheritance.lease != 0 && slot.inheritance.lease != slot.lease();
        gets_new_lease && !self.source_wins && self.carried_above(&slot.entry.path).is_none()
    }
}

/// The markers of earlier runs go too, except above the paths, where they serve other programs as well.
fn decide_without_marker(slot: &Slot) -> Decision {
    if slot.is_implied || !slot.has_record() {
        NOTHING
    } else if slot.copy.is_none() {
        FORGET
    } else if slot.inheritance.lease != 0 {
        leave(Finding::WouldExpire)
    } else if slot.is_untouched() {
        DELETE
    } else {
        leave(Finding::Newer)
    }
}

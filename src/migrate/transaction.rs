//! Reads and writes a batch in the destination.

use std::collections::BTreeSet;

use bytes::Bytes;

use super::batch::{Batch, Slot, Step};
use super::error::{Setback, Try};
use super::migration::Migration;
use super::path;
use super::record::{Layout, Record, hash_of};
use crate::common::error::Outcome;
use crate::compat::keys::format;
use crate::compat::txn::{
    Responses, delete_all, has_lease, is_empty, nested, put, read_first, read_one, rights_for, was_changed_at,
    was_created_at,
};
use crate::v3::wire::messages::{Compare, PutRequest, RequestOp, TxnRequest};

/// The flat keys of a slot.
struct Keys {
    copy: Bytes,
    record: Bytes,
    /// The range in which an obstacle would be. Its end is empty for one key.
    obstacle: Option<(Bytes, Bytes)>,
}

impl Keys {
    fn of(layout: &Layout, slot: &Slot) -> Keys {
        let path = slot.path_of_copy();
        let copy = layout.copy(&path);
        let other_kind = layout.copy(&path::other_kind(&path));
        let obstacle = match (slot.entry.exists(), slot.entry.is_directory()) {
            (true, true) if path == "/" => None,
            (true, true) => Some((other_kind, Bytes::new())),
            (true, false) => Some((other_kind, format::end_of(&copy))),
            (false, true) => Some((format::after(&copy), format::end_of(&copy))),
            (false, false) => None,
        };
        Keys { copy, record: layout.record(&slot.entry.path), obstacle }
    }
}

impl Migration<'_> {
    /// Reads the copy, the record and the obstacle of each slot, all at one revision.
    pub fn read_batch(&self, batch: &mut Batch) -> Try<()> {
        // Only its record tells where a renumbered copy is.
        while self.read_with_assumed_names(batch)? == Names::Corrected {}
        Ok(())
    }

    fn read_with_assumed_names(&self, batch: &mut Batch) -> Try<Names> {
        let keys: Vec<Keys> = batch.slots.iter().map(|slot| Keys::of(&self.layout, slot)).collect();
        let mut reads = Vec::new();
        for keys in &keys {
            reads.push(read_one(keys.record.clone()));
            reads.push(read_one(keys.copy.clone()));
            reads.extend(keys.obstacle.clone().map(|(from, end)| read_first(from, end)));
        }
        let (revision, mut responses) = self.destination.read(reads)?;
        batch.revision = revision;
        let mut names = Names::Confirmed;
        for (slot, keys) in batch.slots.iter_mut().zip(keys) {
            let stored = responses.read_one()?;
            let record = stored.as_ref().map(Record::parse).transpose()?.unwrap_or_default();
            if record.name != slot.record.name {
                names = Names::Corrected;
            }
            slot.record = record;
            slot.record_revision = stored.map_or(0, |stored| stored.mod_revision);
            slot.copy = responses.read_one()?;
            slot.has_obstacle = keys.obstacle.is_some() && responses.read_one()?.is_some();
            // What has the source's name over v3 is another entry of the queue.
            if slot.needs_name() {
                slot.copy = None;
                slot.has_obstacle = false;
            }
        }
        Ok(names)
    }

    /// Takes all steps or none.
    pub fn write_batch(&self, batch: &mut Batch) -> Try<()> {
        if batch.slots.iter().all(|slot| slot.step == Step::Leave) {
            return Ok(());
        }
        let result = self.prepare_and_commit(batch);
        match &result {
            Ok(()) => self.revoke_replaced_leases(batch),
            Err(setback) if setback.is_not_applied() => self.revoke_new_leases(batch),
            Err(_) => {}
        }
        result
    }

    fn prepare_and_commit(&self, batch: &mut Batch) -> Try<()> {
        self.grant_leases(batch)?;
        self.outlast_files(batch)?;
        self.assign_names(batch)?;
        self.commit(batch)
    }

    /// Names the new entries of each queue. The free names are those above the revision of its marker, up to the store's
    /// next one. If they are too few, this raises the store's revision.
    fn assign_names(&self, batch: &mut Batch) -> Try<()> {
        let mut last_name = batch.revision + 1;
        for queue in batch.slots.iter().filter(|slot| slot.new_names > 0) {
            last_name = last_name.max(queue.copy.as_ref().map_or(0, |marker| marker.mod_revision) + queue.new_names);
        }
        let mut names: Vec<i64> = batch.slots.iter().map(|queue| last_name - queue.new_names).collect();
        for slot in batch.slots.iter_mut().filter(|slot| slot.step == Step::Put && slot.needs_name()) {
            if let Some(name) = slot.parent.and_then(|queue| names.get_mut(queue)) {
                *name += 1;
                slot.record.name = name.cast_unsigned();
            }
        }
        let request = TxnRequest { success: vec![self.layout.use_up_revision()], ..Default::default() };
        self.destination.write_each((batch.revision + 1..last_name).map(|_| request.clone()).collect())
    }

    fn commit(&self, batch: &Batch) -> Try<()> {
        // If a key that a program has named holds the next in-order name, only another revision gets past it.
        let mut request = TxnRequest { failure: vec![self.layout.use_up_revision()], ..Default::default() };
        for slot in &batch.slots {
            let keys = Keys::of(&self.layout, slot);
            request.compare.extend(conditions(slot, &keys));
            request.success.extend(self.writes(slot, &keys));
        }
        let shares_lease = batch.slots.iter().any(|slot| slot.inheritance.lease != 0 && slot.writes_copy());
        let response = if shares_lease {
            let mut responses = Responses::new(self.destination.write(self.envelope(batch, request)?)?);
            responses.innermost().map_err(|error| error.with_outcome(Outcome::MaybeApplied))?
        } else {
            self.destination.write(request)?
        };
        if response.succeeded { Ok(()) } else { Err(Setback::Changed) }
    }

    fn writes(&self, slot: &Slot, keys: &Keys) -> Vec<RequestOp> {
        let delete = |key: Bytes| delete_all(key, Bytes::new());
        let mut writes = Vec::new();
        if slot.step == Step::Put && slot.has_obstacle {
            writes.extend(keys.obstacle.clone().map(|(from, end)| delete_all(from, end)));
        }
        if slot.step == Step::Put || slot.new_names > 0 {
            let lease = if slot.new_lease != 0 { slot.new_lease } else { slot.inheritance.lease };
            let value = slot.entry.value.clone();
            writes.push(put(PutRequest { key: keys.copy.clone(), value, lease, ..Default::default() }));
        }
        match slot.step {
            Step::Leave => {}
            Step::Put | Step::PutRecord => {
                let modified_index = slot.entry.modified_index;
                let record = Record { modified_index, value_hash: hash_of(&slot.entry.value), ..slot.record };
                writes.push(record.put(keys.record.clone()));
            }
            Step::Delete => writes.extend([delete(keys.copy.clone()), delete(keys.record.clone())]),
            Step::DeleteRecord => writes.push(delete(keys.record.clone())),
        }
        if ends_marker(slot) {
            writes.push(delete(self.layout.ttl_record(&slot.entry.path).into()));
        }
        writes
    }

    /// Only newer members want the rights for all keys on a put's lease, so this makes all of them want those.
    fn envelope(&self, batch: &Batch, request: TxnRequest) -> Try<TxnRequest> {
        let mut ranges = BTreeSet::new();
        for slot in batch.slots.iter().filter(|slot| slot.writes_copy()) {
            let keys = Keys::of(&self.layout, slot);
            if slot.inheritance.lease == 0 {
                ranges.insert((keys.copy, Bytes::new()));
            } else {
                let marker = self.layout.copy(&slot.inheritance.directory);
                ranges.insert((marker.clone(), format::end_of(&marker)));
            }
            if slot.step == Step::Put && slot.has_obstacle {
                ranges.extend(keys.obstacle);
            }
        }
        let mut failure = vec![self.layout.rights_for_records()?];
        failure.extend(ranges.into_iter().map(|(from, end)| rights_for(from, end)));
        Ok(TxnRequest { compare: Vec::new(), success: vec![nested(request)], failure })
    }
}

#[derive(PartialEq, Eq)]
enum Names {
    Confirmed,
    Corrected,
}

fn conditions(slot: &Slot, keys: &Keys) -> Vec<Compare> {
    let is_marker = slot.entry.is_directory();
    if slot.step == Step::Leave && !is_marker {
        return Vec::new();
    }
    let copy = slot.copy.as_ref();
    // The in-order creates of others put a marker again, which matters only to whoever puts it too.
    let mut conditions = if is_marker && slot.new_names == 0 && slot.step != Step::Put {
        vec![was_created_at(keys.copy.clone(), copy.map_or(0, |copy| copy.create_revision))]
    } else {
        vec![was_changed_at(keys.copy.clone(), copy.map_or(0, |copy| copy.mod_revision))]
    };
    if slot.step == Step::Leave {
        // The keys below inherit this lease.
        conditions.extend(copy.map(|copy| has_lease(keys.copy.clone(), copy.lease)));
        return conditions;
    }
    conditions.push(was_changed_at(keys.record.clone(), slot.record_revision));
    if !slot.has_obstacle {
        conditions.extend(keys.obstacle.clone().map(|(from, end)| is_empty(from, end)));
    }
    conditions
}

/// Whether an earlier marker is gone after the step, so that the record of its TTL must go too.
fn ends_marker(slot: &Slot) -> bool {
    let is_gone = match slot.step {
        Step::Delete | Step::DeleteRecord => true,
        Step::Put => slot.copy.is_none(),
        Step::Leave | Step::PutRecord => false,
    };
    is_gone && slot.entry.is_directory() && slot.has_record()
}

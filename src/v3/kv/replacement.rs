//! Makes a *replacement* safe: a transaction that deletes a range without an end, and then puts a key in that range.
//!
//! etcd refuses to delete and put one key, but overlooks such a range. A compaction at the revision of the transaction then
//! erases the put, and the member crashes at the next read of the key. So the delete is sent in *pieces*: deletes of the
//! ranges between the keys that are put, and a get of each of those keys, which tells what the delete would have found.
//! A transaction that cannot be split is refused.

use super::request::KvRequest;
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::options::{PutOptions, Query};
use crate::types::kv::range::{KeyRange, Namespace, ReceiptRange, UNBOUNDED};
use crate::types::kv::response::{Part, PartKind};
use crate::types::kv::txn::{Fence, Step, Txn};

/// A delete with more pieces has them in nested transactions, which count less towards etcd's limit of operations.
const MAX_FLAT_PIECES: usize = 64;
/// This size leaves the most room for puts: about 100 with the default limit.
const PIECES_PER_GROUP: usize = 14;
/// The search takes a time that grows with the square of this. By default, etcd takes 128 operations in a branch.
const MAX_STEPS: usize = 4096;

const WHAT: &str = "a transaction";

const ADVICE: &str = "etcd can crash after the whole delete, so commit the delete and the puts apart";

/// A safe request that has the same result as the caller's.
pub struct Split {
    pub request: KvRequest,
    steps: Vec<Planned>,
}

/// A step of the caller's transaction, and what becomes of it.
struct Planned {
    step: Step<Stored>,
    /// The branches of transactions with comparisons that lead to it, from the outermost on.
    conditions: Vec<Branch>,
    /// False in the else branch of a transaction without comparisons.
    can_run: bool,
    /// For a delete, the positions of the puts that it leaves out, in the order of their keys.
    spared_puts: Vec<usize>,
    /// Whether it is one of those puts.
    is_spared: bool,
    /// How many operations stand for it in the request.
    operations: usize,
}

struct Stored {
    action: Action,
    range: KeyRange<'static>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
struct Branch {
    /// The position of the first step in its transaction.
    txn: usize,
    is_else: bool,
}

impl Split {
    /// Returns None if the transaction is no replacement. Fails if it is one that cannot be split.
    pub fn of(txn: &Txn, namespace: &Namespace) -> Result<Option<Box<Split>>> {
        // The end of a namespace bounds the range, and etcd then refuses the transaction.
        if namespace.range_end(UNBOUNDED) != [b"", UNBOUNDED] {
            return Ok(None);
        }
        let mut steps = list_steps(txn)?;
        let mut has_split = false;
        for position in 0..steps.len() {
            let spared_puts = puts_to_spare(&steps, position)
                .ok_or_else(|| refusal("another operation or a nested comparison depends on it"))?;
            has_split |= !spared_puts.is_empty();
            for &put_position in &spared_puts {
                if let Some(put) = steps.get_mut(put_position) {
                    put.is_spared = true;
                }
            }
            if let Some(delete) = steps.get_mut(position) {
                delete.spared_puts = spared_puts;
            }
        }
        if !has_split {
            return Ok(None);
        }
        // The pieces can make a transaction too large or too deep.
        let split_txn = split_deletes(txn, &mut steps).map_err(|error| explain(&error))?;
        let request = KvRequest::commit_as_is(&split_txn, namespace)?;
        Ok(Some(Box::new(Split { request, steps })))
    }

    pub fn with_receipt(self, range: &ReceiptRange) -> Result<Box<Split>> {
        let request = self.request.with_receipt(Some(range)).map_err(|error| explain(&error))?;
        Ok(Box::new(Split { request, steps: self.steps }))
    }
}

fn refusal(why: &str) -> Error {
    let what = "deletes a range without an end and then puts a key, but the delete cannot be split around that key";
    Error::invalid_argument("txn", format_args!("{what}, because {why}; {ADVICE}"))
}

/// For an error that the caller's own transaction might not have had.
pub fn explain(error: &Error) -> Error {
    error.with_message(format!(
        "{error}; the client has split a delete without an end around the keys that are put after it, which takes more \
         operations and the right to read those keys; {ADVICE}"
    ))
}

fn list_steps(txn: &Txn) -> Result<Vec<Planned>> {
    /// A transaction whose end is yet to come.
    struct Open {
        branch: Branch,
        has_comparison: bool,
    }
    let begin_at = |txn| Open { branch: Branch { txn, is_else: false }, has_comparison: false };
    let mut open = vec![begin_at(0)];
    let mut steps = Vec::new();
    txn.visit(&mut |step| {
        if steps.len() == MAX_STEPS {
            return Err(refusal("there are too many operations"));
        }
        let step = match (step, open.last_mut()) {
            (Step::Operation(Operation { action, range, .. }), innermost) => {
                if let (Action::Compare(..), Some(innermost)) = (action, innermost) {
                    innermost.has_comparison = true;
                }
                Step::Operation(Stored { action: *action, range: range.try_to_owned()? })
            }
            (Step::Else, innermost) => {
                if let Some(innermost) = innermost {
                    innermost.branch.is_else = true;
                }
                Step::Else
            }
            (Step::Begin, _) => {
                open.push(begin_at(steps.len() + 1));
                Step::Begin
            }
            (Step::End, _) => {
                open.pop();
                Step::End
            }
        };
        let conditional = open.iter().filter(|txn| txn.has_comparison);
        let can_run = open.iter().all(|txn| txn.has_comparison || !txn.branch.is_else);
        let conditions = memory::collect(conditional.map(|txn| txn.branch), WHAT)?;
        memory::reserve(&mut steps, 1, WHAT)?;
        steps.push(Planned { step, conditions, can_run, spared_puts: Vec::new(), is_spared: false, operations: 1 });
        Ok(())
    })?;
    Ok(steps)
}

impl Planned {
    fn operation(&self) -> Option<&Stored> {
        if let Step::Operation(operation) = &self.step { Some(operation) } else { None }
    }

    fn key(&self) -> &[u8] {
        self.operation().map_or(b"", |operation| &operation.range.key)
    }

    fn put_options(&self) -> Option<&PutOptions> {
        if let Action::Put(options) = &self.operation()?.action { Some(options) } else { None }
    }

    fn can_run_with(&self, other: &Planned) -> bool {
        let mut pairs = self.conditions.iter().zip(&other.conditions);
        let exclude_each_other = pairs.any(|(own, others)| own.txn == others.txn && own.is_else != others.is_else);
        self.can_run && other.can_run && !exclude_each_other
    }

    /// Whether its result depends on whether the key exists at this point. All comparisons come before the first write.
    fn sees(&self, key: &[u8]) -> bool {
        let Some(Stored { action, range }) = self.operation() else { return false };
        let looks = matches!(action, Action::Get(Query { revision: ..=0, .. }) | Action::Delete { .. });
        looks && contains(range, key)
    }
}

fn contains(range: &KeyRange<'_>, key: &[u8]) -> bool {
    if range.is_single() {
        return *range.key == *key;
    }
    *range.key <= *key && (*range.end == *UNBOUNDED || *key < *range.end)
}

/// The puts that the step at `position` must leave out, if it is a delete without an end. Returns None if that would change
/// the effect or the result of the transaction, or make etcd refuse it.
fn puts_to_spare(steps: &[Planned], position: usize) -> Option<Vec<usize>> {
    let delete = steps.get(position)?;
    let Some(deleted) = delete.operation().filter(|one| is_delete_without_end(one.action, &one.range)) else {
        return Some(Vec::new());
    };
    let mut later_puts = Vec::new();
    let mut has_earlier_put = false;
    for (put_position, put) in steps.iter().enumerate() {
        let Some(options) = put.put_options() else { continue };
        if !contains(&deleted.range, put.key()) || !put.can_run_with(delete) {
            continue;
        }
        if put_position < position {
            has_earlier_put = true;
            continue;
        }
        let always_follows = delete.conditions.starts_with(&put.conditions);
        // The put has a previous value only if the delete has not run.
        let has_known_result = !options.prev_kv || delete.conditions == put.conditions;
        let between = steps.get(position + 1..put_position)?;
        let is_missed = between.iter().any(|other| other.can_run_with(delete) && other.sees(put.key()));
        if !always_follows || !has_known_result || is_missed {
            return None;
        }
        later_puts.push(put_position);
    }
    // etcd would refuse a piece with an end that deletes an earlier put.
    if has_earlier_put && !later_puts.is_empty() {
        return None;
    }
    later_puts.sort_by_key(|put_position| steps.get(*put_position).map(Planned::key));
    Some(later_puts)
}

pub fn is_delete_without_end(action: Action, range: &KeyRange<'_>) -> bool {
    matches!(action, Action::Delete { .. }) && *range.end == *UNBOUNDED
}

/// Also records how many operations each step has become.
fn split_deletes(txn: &Txn, steps: &mut [Planned]) -> Result<Txn> {
    let mut outer = Vec::new();
    let mut current = Txn::default();
    let mut position = 0;
    txn.visit(&mut |step| {
        match step {
            Step::Operation(operation) => {
                let operations = add_in_place_of(operation, position, steps, &mut current)?;
                if let Some(planned) = steps.get_mut(position) {
                    planned.operations = operations;
                }
            }
            Step::Else => current.start_else()?,
            Step::Begin => outer.push(std::mem::take(&mut current)),
            Step::End => {
                let nested = std::mem::replace(&mut current, outer.pop().unwrap_or_default());
                current.add_nested(&nested)?;
            }
        }
        position += 1;
        Ok(())
    })?;
    current.fence = txn.fence.as_ref().map(Fence::try_clone).transpose()?;
    Ok(current)
}

/// Returns how many operations it has added to `txn`.
fn add_in_place_of(operation: &Operation<'_>, position: usize, steps: &[Planned], txn: &mut Txn) -> Result<usize> {
    let Some(planned) = steps.get(position) else { return Ok(0) };
    match operation.action {
        Action::Delete { prev_kv, .. } if !planned.spared_puts.is_empty() => {
            let spared_keys = planned.spared_puts.iter().filter_map(|put| steps.get(*put)).map(Planned::key);
            add_pieces(&pieces(operation, prev_kv, spared_keys)?, txn)
        }
        // After the delete, the put would have found no previous value.
        Action::Put(options) if planned.is_spared => {
            let action = Action::Put(PutOptions { prev_kv: false, ..options });
            txn.add(&Operation { value: operation.value, ..operation.on_same_key(action) })?;
            Ok(1)
        }
        _ => {
            txn.add(operation)?;
            Ok(1)
        }
    }
}

fn pieces<'a>(
    delete: &Operation<'_>,
    prev_kv: bool,
    spared_keys: impl Iterator<Item = &'a [u8]>,
) -> Result<Vec<Operation<'a>>> {
    let get = Action::Get(Query { count_only: !prev_kv, ..Query::default() });
    let mut pieces = Vec::new();
    let mut rest = delete.range.try_to_owned()?;
    for key in spared_keys {
        if *rest.key < *key {
            let range = KeyRange { key: memory::copy_bytes(&rest.key, "a key")?.into(), end: key.into() };
            pieces.push(Operation { action: delete.action, range, value: b"" });
        }
        pieces.push(Operation { action: get, range: KeyRange::single(key)?, value: b"" });
        rest.start_after(key)?;
    }
    pieces.push(Operation { action: delete.action, range: rest, value: b"" });
    Ok(pieces)
}

/// Returns how many operations it has added to `txn`.
fn add_pieces(pieces: &[Operation<'_>], txn: &mut Txn) -> Result<usize> {
    if pieces.len() <= MAX_FLAT_PIECES {
        pieces.iter().try_for_each(|piece| txn.add(piece))?;
        return Ok(pieces.len());
    }
    for group in pieces.chunks(PIECES_PER_GROUP) {
        let mut nested = Txn::default();
        group.iter().try_for_each(|piece| nested.add(piece))?;
        txn.add_nested(&nested)?;
    }
    Ok(pieces.len().div_ceil(PIECES_PER_GROUP))
}

impl Split {
    /// Turns the response to the split transaction into that to the caller's.
    pub fn join_pieces(&self, response: &mut Part) -> Result<()> {
        let revision = response.revision;
        join_in_txn(&mut self.steps.iter(), Some(response), revision)
    }
}

/// Consumes the steps of one transaction, whose response is None if it did not run. `revision` is that of the commit.
fn join_in_txn(
    steps: &mut std::slice::Iter<'_, Planned>,
    mut response: Option<&mut Part>,
    revision: i64,
) -> Result<()> {
    let mut is_else = false;
    let mut next_part = 0;
    while let Some(planned) = steps.next() {
        let running = response.as_deref_mut().filter(|response| response.succeeded != is_else);
        match &planned.step {
            Step::Operation(Stored { action: Action::Compare(..), .. }) => continue,
            Step::Operation(_) if planned.spared_puts.is_empty() => {}
            Step::Operation(_) => {
                if let Some(Part { parts, .. }) = running
                    && next_part + planned.operations <= parts.len()
                {
                    let delete = joined(&mut parts.drain(next_part..next_part + planned.operations), revision)?;
                    parts.insert(next_part, delete);
                }
            }
            Step::Begin => join_in_txn(steps, running.and_then(|txn| txn.parts.get_mut(next_part)), revision)?,
            Step::Else => {
                is_else = true;
                next_part = 0;
                continue;
            }
            Step::End => break,
        }
        next_part += 1;
    }
    Ok(())
}

fn joined(pieces: &mut dyn Iterator<Item = Part>, revision: i64) -> Result<Part> {
    let mut delete = Part::empty(PartKind::Delete);
    for mut piece in pieces {
        if piece.kind == PartKind::Txn {
            piece = joined(&mut piece.parts.into_iter(), revision)?;
        }
        memory::reserve(&mut delete.entries, piece.entries.len(), "an answer")?;
        delete.entries.append(&mut piece.entries);
        delete.count = delete.count.saturating_add(piece.count);
        // An operation reports the new revision from the first change on.
        delete.revision = if delete.count > 0 { revision } else { piece.revision };
    }
    Ok(delete)
}

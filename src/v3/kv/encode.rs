//! Encodes the requests of the KV service from borrowed arguments. The field numbers are those of `v3/wire/etcd.proto`.
//!
//! In a fenced transaction neither branch may run without the lock, which takes a second level. But the rights for
//! nested writes take another request (see `v3/agreed_txn.rs`), so as much as possible stays at the first.

use std::slice;

use bytes::Bytes;

use super::decode::{OP_DELETE_RANGE, OP_PUT, OP_RANGE, OP_TXN};
use super::leases::NewLease;
use crate::common::error::Result;
use crate::types::kv::operation::{Action, Operand, Operation};
use crate::types::kv::options::{Query, Sort, SortField};
use crate::types::kv::range::Namespace;
use crate::types::kv::txn::{MAX_OPERATIONS, Step, Txn, Visitor};
use crate::v3::wire::writer::Writer;

/// More than the tags, lengths and numbers of any one operation take.
const MAX_OVERHEAD: usize = 96;

/// The fields of `TxnRequest`.
const COMPARE: u64 = 1;
pub const SUCCESS: u64 = 2;
pub const FAILURE: u64 = 3;

/// Passes the steps of a transaction to a visitor, the same ones at each call.
pub type Steps<'a> = &'a dyn Fn(Visitor<'_>) -> Result<()>;

/// `leases` has one lease if the operation is a put with a TTL.
pub fn single(operation: &Operation<'_>, namespace: &Namespace, leases: &[NewLease]) -> Result<Bytes> {
    let keys = 2 * namespace.prefix().len() + operation.range.key.len() + operation.range.end.len();
    let mut writer = Writer::flat(keys + operation.value.len() + MAX_OVERHEAD)?;
    write_operation(&mut writer, operation, namespace, &mut leases.iter());
    Ok(writer.finish())
}

pub fn compaction(revision: i64, physical: bool) -> Result<Bytes> {
    let mut writer = Writer::flat(MAX_OVERHEAD)?;
    writer.number(1, revision);
    writer.number(2, physical);
    Ok(writer.finish())
}

/// `leases` has one lease for each put with a TTL, in the order of the steps.
pub fn txn(steps: Steps<'_>, namespace: &Namespace, leases: &[NewLease]) -> Result<Bytes> {
    Writer::nested(&|writer| {
        let (mut branch, mut outer_branches, mut leases) = (SUCCESS, Vec::new(), leases.iter());
        steps(&mut |step| {
            match step {
                Step::Operation(operation) => {
                    let path: &[u64] = match operation.action {
                        Action::Compare(..) => &[COMPARE],
                        Action::Get(_) => &[branch, OP_RANGE],
                        Action::Put(_) => &[branch, OP_PUT],
                        Action::Delete { .. } => &[branch, OP_DELETE_RANGE],
                    };
                    path.iter().try_for_each(|field| writer.begin(*field))?;
                    write_operation(writer, operation, namespace, &mut leases);
                    path.iter().for_each(|_| writer.end());
                }
                Step::Else => branch = FAILURE,
                Step::Begin => {
                    writer.begin(branch)?;
                    writer.begin(OP_TXN)?;
                    outer_branches.push(std::mem::replace(&mut branch, SUCCESS));
                }
                Step::End => {
                    writer.end();
                    writer.end();
                    branch = outer_branches.pop().unwrap_or(SUCCESS);
                }
            }
            Ok(())
        })
    })
}

fn write_operation(
    writer: &mut Writer,
    operation: &Operation<'_>,
    namespace: &Namespace,
    leases: &mut slice::Iter<'_, NewLease>,
) {
    let key = [namespace.prefix(), &operation.range.key];
    let range_end = namespace.range_end(&operation.range.end);
    let value = [operation.value, b""];
    match &operation.action {
        Action::Get(query) => {
            writer.bytes(1, key);
            writer.bytes(2, range_end);
            write_query(writer, query);
        }
        Action::Put(options) => {
            let new_lease = options.ttl_seconds.and_then(|_| leases.next());
            writer.bytes(1, key);
            writer.bytes(2, value);
            writer.number(3, new_lease.map_or(options.lease, |lease| lease.id));
            writer.number(4, options.prev_kv);
            writer.number(5, options.ignore_value);
            writer.number(6, options.ignore_lease);
        }
        Action::Delete { prev_kv, .. } => {
            writer.bytes(1, key);
            writer.bytes(2, range_end);
            writer.number(3, *prev_kv);
        }
        Action::Compare(relation, operand) => {
            let (target, field, number) = match *operand {
                Operand::Version(number) => (0, 4, Some(number)),
                Operand::CreateRevision(number) | Operand::Fence(number) => (1, 5, Some(number)),
                Operand::ModRevision(number) => (2, 6, Some(number)),
                Operand::Value => (3, 7, None),
                Operand::Lease(number) => (4, 8, Some(number)),
            };
            writer.number(1, *relation as i64);
            writer.number(2, target);
            let (key, range_end): ([&[u8]; 2], [&[u8]; 2]) = match operand {
                Operand::Fence(_) => ([b"", &operation.range.key], [b"", &operation.range.end]),
                _ => (key, range_end),
            };
            writer.bytes(3, key);
            match number {
                Some(number) => writer.explicit_number(field, number),
                None => writer.explicit_bytes(field, value),
            }
            writer.bytes(64, range_end);
        }
    }
}

fn write_query(writer: &mut Writer, query: &Query) {
    const ASCEND: i64 = 1;
    const DESCEND: i64 = 2;
    writer.number(3, query.limit);
    writer.number(4, query.revision);
    match query.sort {
        // Keys ascend anyway, and an explicit order makes etcd read the whole range despite a limit.
        None | Some(Sort { field: SortField::Key, descending: false }) => {}
        Some(Sort { field, descending }) => {
            writer.number(5, if descending { DESCEND } else { ASCEND });
            writer.number(6, field as i64);
        }
    }
    writer.number(7, query.serializable);
    writer.number(8, query.keys_only);
    writer.number(9, query.count_only);
    writer.number(10, query.mod_revisions.min);
    writer.number(11, query.mod_revisions.max);
    writer.number(12, query.create_revisions.min);
    writer.number(13, query.create_revisions.max);
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Layout {
    /// `if fence then T`, for a write without comparisons, whose else branch never runs.
    Flat,
    /// `if fence and C then T else (if fence then E)`. So many steps precede the nested transaction in the outline.
    ElseNested { begin: usize },
    /// `if fence then (if C then T else E)`, for branches that together exceed etcd's limit.
    Nested,
}

/// Where a step of the caller's transaction belongs.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Section {
    If,
    Then,
    Else,
}

impl Layout {
    /// `fence` has the comparisons that check the lock. `spare` operations of etcd's limit stay unused.
    pub fn choose(txn: &Txn, fence: &[Operation<'_>], spare: usize) -> Result<Layout> {
        let (mut comparisons, mut then, mut otherwise, mut below) = (fence.len(), 0, 0, 0);
        let (mut then_outline, mut then_writes) = (0, false);
        visit(txn, &mut |section, is_outermost, step| {
            let action = if let Step::Operation(operation) = step { Some(operation.action) } else { None };
            let count = match section {
                _ if !is_outermost => &mut below,
                Section::If => &mut comparisons,
                Section::Then => &mut then,
                Section::Else => &mut otherwise,
            };
            *count += usize::from(!matches!(step, Step::Else | Step::End));
            if section == Section::Then {
                then_outline += usize::from(!matches!(action, Some(Action::Compare(..))));
                then_writes |= action.is_some_and(|action| action.is_write());
            }
            Ok(())
        })?;
        // Without a write, only a nested transaction makes etcd check the fence through the quorum.
        Ok(if comparisons == fence.len() && then_writes {
            Layout::Flat
        } else if comparisons.max(then) + otherwise.max(fence.len()) + below + spare <= MAX_OPERATIONS {
            Layout::ElseNested { begin: then_outline + 1 }
        } else {
            Layout::Nested
        })
    }

    /// Passes the steps of the fenced transaction to `visitor`.
    pub fn visit(self, txn: &Txn, fence: &[Operation<'_>], visitor: Visitor<'_>) -> Result<()> {
        let check = |visitor: Visitor<'_>| fence.iter().map(Step::Operation).try_for_each(visitor);
        let only = |is_else: bool, visitor: Visitor<'_>| {
            visit(txn, &mut |section, _, step| {
                if (section == Section::Else) == is_else { visitor(step) } else { Ok(()) }
            })
        };
        check(visitor)?;
        match self {
            Layout::Flat => return only(false, visitor),
            Layout::ElseNested { .. } => {
                only(false, visitor)?;
                visitor(Step::Else)?;
                visitor(Step::Begin)?;
                check(visitor)?;
                only(true, visitor)?;
            }
            Layout::Nested => {
                visitor(Step::Begin)?;
                txn.visit(visitor)?;
            }
        }
        visitor(Step::End)
    }

    /// The position in the outline of the step that begins the added transaction.
    pub fn added_step(self) -> Option<usize> {
        match self {
            Layout::Flat => None,
            Layout::ElseNested { begin } => Some(begin),
            Layout::Nested => Some(0),
        }
    }
}

type SectionVisitor<'v> = &'v mut dyn FnMut(Section, bool, Step<&Operation<'_>>) -> Result<()>;

/// Passes each step but the outermost else, with its section and whether it is on the outermost level.
fn visit(txn: &Txn, visitor: SectionVisitor<'_>) -> Result<()> {
    let (mut section, mut depth) = (Section::If, 0_usize);
    txn.visit(&mut |step| {
        let is_outermost = depth == 0;
        match step {
            Step::Else if is_outermost => {
                section = Section::Else;
                return Ok(());
            }
            Step::Begin => depth += 1,
            Step::End => depth = depth.saturating_sub(1),
            Step::Else | Step::Operation(_) => {}
        }
        if section == Section::If && !matches!(step, Step::Operation(Operation { action: Action::Compare(..), .. })) {
            section = Section::Then;
        }
        visitor(section, is_outermost, step)
    })
}

#[cfg(test)]
#[path = "encode_tests.rs"]
mod tests;

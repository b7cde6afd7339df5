//! Converts the arguments of the KV service to prost's messages, and encodes them.
//!
//! In a fenced transaction neither branch may run without the lock, which takes a second level. But the rights for
//! nested writes take another request (see `v3/agreed_txn.rs`), so as much as possible stays at the first.

use std::{mem, slice};

use bytes::Bytes;
use prost::Message;

use super::leases::NewLease;
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::memory::SmallAllocations;
use crate::common::status::Status;
use crate::net::grpc::message::encode;
use crate::types::kv::operation::{Action, Operand, Operation, Relation};
use crate::types::kv::options::{Query, Sort, SortField};
use crate::types::kv::range::Namespace;
use crate::types::kv::txn::{MAX_OPERATIONS, Step, Txn, Visitor};
use crate::v3::wire::messages::compare::{CompareTarget, TargetUnion};
use crate::v3::wire::messages::range_request::{SortOrder, SortTarget};
use crate::v3::wire::messages::request_op::Request;
use crate::v3::wire::messages::{Compare, DeleteRangeRequest, PutRequest, RangeRequest, RequestOp, TxnRequest};

/// protobuf's own limit.
const MAX_MESSAGE_LEN: usize = i32::MAX as usize;

const WHAT: &str = "a request";

/// Passes the steps of a transaction to a visitor, the same ones at each call.
pub type Steps<'a> = &'a dyn Fn(Visitor<'_>) -> Result<()>;

/// `leases` has one lease if the operation is a put with a TTL.
pub fn single(operation: &Operation<'_>, namespace: &Namespace, leases: &[NewLease]) -> Result<Bytes> {
    match Converter::new(namespace, leases).request(operation)? {
        Request::RequestRange(get) => encode_within_limit(&get),
        Request::RequestPut(put) => encode_within_limit(&put),
        Request::RequestDeleteRange(delete) => encode_within_limit(&delete),
        Request::RequestTxn(txn) => encode_within_limit(&txn),
    }
}

/// `leases` has one lease for each put with a TTL, in the order of the steps.
pub fn txn(steps: Steps<'_>, namespace: &Namespace, leases: &[NewLease]) -> Result<Bytes> {
    let mut converter = Converter::new(namespace, leases);
    let mut current = UnfinishedTxn::default();
    let mut outer = Vec::new();
    steps(&mut |step| {
        match step {
            Step::Operation(operation @ Operation { action: Action::Compare(relation, operand), .. }) => {
                memory::reserve(&mut current.txn.compare, 1, WHAT)?;
                current.txn.compare.push(converter.comparison(operation, *relation, *operand)?);
            }
            Step::Operation(operation) => current.add(converter.request(operation)?)?,
            Step::Else => current.is_in_else = true,
            Step::Begin => outer.push(mem::take(&mut current)),
            Step::End => {
                let nested = mem::replace(&mut current, outer.pop().unwrap_or_default());
                current.add(Request::RequestTxn(nested.txn))?;
            }
        }
        // A short list has spare room, so a step can take several elements.
        converter.allocations.add(4 * size_of::<RequestOp>(), WHAT)
    })?;
    encode_within_limit(&current.txn)
}

fn encode_within_limit(message: &impl Message) -> Result<Bytes> {
    check_length(message.encoded_len())?;
    encode(message)
}

fn check_length(length: usize) -> Result<()> {
    if length > MAX_MESSAGE_LEN {
        let why = format!("is larger than the {MAX_MESSAGE_LEN} bytes that gRPC accepts; split it");
        return Err(Error::invalid_argument("request", why));
    }
    Ok(())
}

#[derive(Default)]
struct UnfinishedTxn {
    txn: TxnRequest,
    is_in_else: bool,
}

impl UnfinishedTxn {
    fn add(&mut self, request: Request) -> Result<()> {
        let branch = if self.is_in_else { &mut self.txn.failure } else { &mut self.txn.success };
        memory::reserve(branch, 1, WHAT)?;
        branch.push(RequestOp { request: Some(request) });
        Ok(())
    }
}

struct Converter<'a> {
    namespace: &'a Namespace,
    leases: slice::Iter<'a, NewLease>,
    allocations: SmallAllocations,
}

impl<'a> Converter<'a> {
    fn new(namespace: &'a Namespace, leases: &'a [NewLease]) -> Converter<'a> {
        Converter { namespace, leases: leases.iter(), allocations: SmallAllocations::default() }
    }

    /// prost's messages own their bytes, so each argument is copied once.
    fn copy(&mut self, [first, second]: [&[u8]; 2]) -> Result<Bytes> {
        let length = first.len() + second.len();
        check_length(length)?;
        self.allocations.add(length, WHAT)?;
        let mut copy = memory::vec_with_capacity(length, WHAT)?;
        copy.extend_from_slice(first);
        copy.extend_from_slice(second);
        Ok(copy.into())
    }

    fn request(&mut self, Operation { action, range, value }: &Operation<'_>) -> Result<Request> {
        let key = self.copy([self.namespace.prefix(), &range.key])?;
        let range_end = self.copy(self.namespace.range_end(&range.end))?;
        Ok(match *action {
            Action::Get(query) => Request::RequestRange(range_request(key, range_end, &query)),
            Action::Put(options) => {
                let new_lease = options.ttl_seconds.and_then(|_| self.leases.next());
                Request::RequestPut(PutRequest {
                    key,
                    value: self.copy([value, b""])?,
                    lease: new_lease.map_or(options.lease, |lease| lease.id),
                    prev_kv: options.prev_kv,
                    ignore_value: options.ignore_value,
                    ignore_lease: options.ignore_lease,
                })
            }
            Action::Delete { prev_kv, .. } => {
                Request::RequestDeleteRange(DeleteRangeRequest { key, range_end, prev_kv })
            }
            Action::Compare(..) => return Err(Error::new(Status::Internal, "a comparison is outside a transaction")),
        })
    }

    fn comparison(&mut self, operation: &Operation<'_>, relation: Relation, operand: Operand) -> Result<Compare> {
        let (target, union) = match operand {
            Operand::Version(number) => (CompareTarget::Version, TargetUnion::Version(number)),
            Operand::CreateRevision(number) | Operand::Fence(number) => {
                (CompareTarget::Create, TargetUnion::CreateRevision(number))
            }
            Operand::ModRevision(number) => (CompareTarget::Mod, TargetUnion::ModRevision(number)),
            Operand::Value => (CompareTarget::Value, TargetUnion::Value(self.copy([operation.value, b""])?)),
            Operand::Lease(number) => (CompareTarget::Lease, TargetUnion::Lease(number)),
        };
        let range = &operation.range;
        let (key, range_end): ([&[u8]; 2], [&[u8]; 2]) = match operand {
            Operand::Fence(_) => ([b"", &range.key], [b"", &range.end]),
            _ => ([self.namespace.prefix(), &range.key], self.namespace.range_end(&range.end)),
        };
        Ok(Compare {
            result: relation as i32,
            target: target.into(),
            key: self.copy(key)?,
            range_end: self.copy(range_end)?,
            target_union: Some(union),
        })
    }
}

fn range_request(key: Bytes, range_end: Bytes, query: &Query) -> RangeRequest {
    let (sort_order, sort_target) = match query.sort {
        // Keys ascend anyway, and an explicit order makes etcd read the whole range despite a limit.
        None | Some(Sort { field: SortField::Key, descending: false }) => (SortOrder::None, SortTarget::Key.into()),
        Some(Sort { field, descending: false }) => (SortOrder::Ascend, field as i32),
        Some(Sort { field, descending: true }) => (SortOrder::Descend, field as i32),
    };
    RangeRequest {
        key,
        range_end,
        limit: query.limit,
        revision: query.revision,
        sort_order: sort_order.into(),
        sort_target,
        serializable: query.serializable,
        keys_only: query.keys_only,
        count_only: query.count_only,
        min_mod_revision: query.mod_revisions.min,
        max_mod_revision: query.mod_revisions.max,
        min_create_revision: query.create_revisions.min,
        max_create_revision: query.create_revisions.max,
    }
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

//! Turns a key-value call into one encoded request, and decides whether that is a read or a write. Its `Outline` is the
//! structure of a transaction without keys and values, which shows whether a response fits, and which puts did not run.

use bytes::Bytes;

use super::combined::SingleKey;
use super::encode;
use super::encode::{Layout, Steps};
use super::leases::NewLease;
use super::replacement::{Split, is_delete_without_end};
use crate::common::error::{Effect, Error, Result};
use crate::common::memory;
use crate::common::status::Status;
use crate::net::grpc::message;
use crate::types::kv::KvCall;
use crate::types::kv::operation::{Action, Operand, Operation, Relation};
use crate::types::kv::options::{PutOptions, Query};
use crate::types::kv::range::{KeyRange, Namespace};
use crate::types::kv::response::{Part, PartKind};
use crate::types::kv::txn::{Fence, Step, Txn, Visitor};
use crate::v3::features::Feature;
use crate::v3::read_set::ReadSet;
use crate::v3::receipts::write::Write;
use crate::v3::wire::messages::CompactionRequest;

/// How the request differs from what the caller asked for. The response is converted back.
#[derive(Clone, Copy)]
pub(super) enum Rewrite {
    None,
    /// A put or delete became a transaction that compares the mod revision, and otherwise reads the key. With a fence,
    /// a nested transaction after that read tells which comparison failed.
    CompareAndSwap {
        expected: i64,
    },
    /// A transaction of only comparisons gained a read.
    AddedRead,
    /// The write became the only operation of a transaction that checks a lock.
    Fenced,
    FencedTxn(Layout),
}

/// Owns all that a call needs, so that it can move to another thread.
pub struct KvRequest {
    /// With its gRPC prefix.
    pub message: Bytes,
    /// `IdempotentWrite` only after `repeatable`, or if it `is_guarded`: a second copy of a put could undo another
    /// client's write.
    pub effect: Effect,
    /// See `guarded.rs`.
    pub(super) is_guarded: bool,
    /// Whether a member answers without asking the others.
    pub is_serializable: bool,
    /// Whether its keys lie in the client's namespace. Those of the keys API do not.
    pub has_namespace: bool,
    /// Set for a read whose response has another limit than the client's, in bytes.
    pub max_response: Option<usize>,
    pub(super) kind: PartKind,
    pub(super) rewrite: Rewrite,
    pub(super) nesting: usize,
    /// The newest feature that the server must have.
    pub(super) needs: Option<Feature>,
    pub(super) outline: Outline,
    /// The leases that the message names, and that must be granted before it is sent.
    pub(super) leases: Vec<NewLease>,
    /// The number of comparisons, operations and nested transactions.
    pub(super) steps: usize,
    /// Set if it is sent with a receipt.
    pub(super) receipt_write: Option<Box<Write>>,
    /// Set for the commit of an update.
    pub read_set: Option<Box<ReadSet>>,
    /// Set if it can be one operation of a transaction that other requests share.
    pub single_key: Option<SingleKey>,
    /// Whether its operations are the transactions of several calls.
    pub(super) nests_calls: bool,
    /// Whether it compares a range, other than for a fence, or reads at a given revision. To rebuild its response, any
    /// number of keys must then be read, or a revision that may be compacted by now.
    pub(super) is_hard_to_rebuild: bool,
    /// Whether it has a get at a given revision.
    pub(super) reads_the_past: bool,
    has_delete_without_end: bool,
    /// Whether a put follows such a delete.
    may_be_replacement: bool,
    pub(super) replacement: Option<Box<Split>>,
}

impl KvRequest {
    /// A transaction without operations, which is not encoded yet.
    pub(super) fn empty(namespace: &Namespace) -> KvRequest {
        KvRequest {
            message: Bytes::new(),
            effect: Effect::Read,
            is_guarded: false,
            is_serializable: true,
            has_namespace: !namespace.prefix().is_empty(),
            max_response: None,
            kind: PartKind::Txn,
            rewrite: Rewrite::None,
            nesting: 0,
            needs: None,
            outline: Outline::default(),
            leases: Vec::new(),
            steps: 0,
            receipt_write: None,
            read_set: None,
            single_key: None,
            nests_calls: false,
            is_hard_to_rebuild: false,
            reads_the_past: false,
            has_delete_without_end: false,
            may_be_replacement: false,
            replacement: None,
        }
    }

    pub fn new(call: &KvCall<'_>, namespace: &Namespace) -> Result<KvRequest> {
        let mut request = KvRequest::empty(namespace);
        request.message = match call {
            KvCall::Single(operation) => match operation.action.prev_revision() {
                None => request.encode_single(operation, namespace),
                Some(expected) => request.encode_compare_and_swap(operation, expected, None, namespace),
            },
            KvCall::Fenced(write, fence) => match write.action.prev_revision() {
                None => request.encode_fenced(write, fence, namespace),
                Some(expected) => request.encode_compare_and_swap(write, expected, Some(fence), namespace),
            },
            KvCall::Commit(txn) => request.encode_commit(txn, namespace),
            KvCall::Compact { revision, physical } => {
                (request.kind, request.effect, request.is_serializable) =
                    (PartKind::Compact, Effect::OneShotWrite, false);
                message::encode(&CompactionRequest { revision: *revision, physical: *physical })
            }
        }?;
        if request.may_be_replacement
            && let KvCall::Commit(txn) = call
        {
            request.replacement = Split::of(txn, namespace)?;
        }
        Ok(request)
    }

    /// Like `new`, but does not look for a replacement.
    pub(super) fn commit_as_is(txn: &Txn, namespace: &Namespace) -> Result<KvRequest> {
        let mut request = KvRequest::empty(namespace);
        request.message = request.encode_commit(txn, namespace)?;
        Ok(request)
    }

    /// For the requests of locks and registrations, which recognize a second copy of their own write.
    pub fn repeatable(self) -> KvRequest {
        KvRequest { effect: if self.effect.is_write() { Effect::IdempotentWrite } else { self.effect }, ..self }
    }

    fn encode_single(&mut self, operation: &Operation<'_>, namespace: &Namespace) -> Result<Bytes> {
        let expected = self.register(operation)?;
        self.kind = expected.ok_or_else(|| Error::new(Status::Internal, "a comparison is outside a transaction"))?.kind;
        self.single_key = SingleKey::of(operation);
        encode::single(operation, namespace, &self.leases)
    }

    fn encode_compare_and_swap(
        &mut self,
        write: &Operation<'_>,
        expected: i64,
        fence: Option<&Fence>,
        namespace: &Namespace,
    ) -> Result<Bytes> {
        self.rewrite = Rewrite::CompareAndSwap { expected };
        let compare = write.on_same_key(Action::Compare(Relation::Equal, Operand::ModRevision(expected)));
        let read = write.on_same_key(Action::Get(Query::default()));
        let steps = [Step::Operation(&compare), Step::Operation(write), Step::Else, Step::Operation(&read)];
        let Some(is_held) = fence.map(Fence::comparisons) else {
            return self.encode_steps(&|visitor| steps.into_iter().try_for_each(visitor), namespace);
        };
        // The write stays at the top level, because some versions of etcd check no permissions below it.
        self.nesting = 1;
        let is_held: Vec<_> = is_held.iter().map(Step::Operation).collect();
        let steps = [&is_held[..], &steps, &[Step::Begin], &is_held, &[Step::End]].concat();
        self.encode_steps(&|visitor| steps.iter().copied().try_for_each(visitor), namespace)
    }

    fn encode_fenced(&mut self, write: &Operation<'_>, fence: &Fence, namespace: &Namespace) -> Result<Bytes> {
        self.rewrite = Rewrite::Fenced;
        let is_held = fence.comparisons();
        let steps = |visitor: Visitor<'_>| {
            is_held.iter().try_for_each(|comparison| visitor(Step::Operation(comparison)))?;
            visitor(Step::Operation(write))
        };
        self.encode_steps(&steps, namespace)
    }

    fn encode_commit(&mut self, txn: &Txn, namespace: &Namespace) -> Result<Bytes> {
        self.nesting = txn.nesting();
        if let Some(fence) = &txn.fence {
            let mut is_held = fence.comparisons();
            // The long fence of a reader must not take the room of a receipt.
            let spare = if is_held.len() > 2 { 2 } else { 0 };
            if Layout::choose(txn, &is_held, spare)? == Layout::Nested {
                // A fence counts as one operation, so the comparisons of other entries may have no room.
                is_held.truncate(1);
            }
            let layout = Layout::choose(txn, &is_held, 0)?;
            self.rewrite = Rewrite::FencedTxn(layout);
            self.nesting += usize::from(layout != Layout::Flat);
            return self.encode_steps(&|visitor| layout.visit(txn, &is_held, visitor), namespace);
        }
        let Some(key) = txn.key_if_only_comparisons() else {
            return self.encode_steps(&|visitor| txn.visit(visitor), namespace);
        };
        // Without a linearizable read in a branch, etcd compares with the member's own state, which may be old.
        self.rewrite = Rewrite::AddedRead;
        let action = Action::Get(Query { count_only: true, ..Query::default() });
        let read = Operation { action, range: KeyRange::single(key)?, value: b"" };
        self.encode_steps(&|visitor| txn.visit(visitor).and_then(|()| visitor(Step::Operation(&read))), namespace)
    }

    fn encode_steps(&mut self, steps: Steps<'_>, namespace: &Namespace) -> Result<Bytes> {
        // etcd proposes every transaction with a nested one to the cluster.
        self.is_serializable &= self.nesting == 0;
        steps(&mut |step| {
            self.steps += 1;
            let step = match step {
                Step::Operation(operation) => self.register(operation)?.map(Step::Operation),
                Step::Else => Some(Step::Else),
                Step::Begin => {
                    self.needs = Some(Feature::NestedTransaction);
                    Some(Step::Begin)
                }
                Step::End => Some(Step::End),
            };
            step.map_or(Ok(()), |step| self.outline.push(step))
        })?;
        encode::txn(steps, namespace, &self.leases)
    }

    /// Records the effect, the needs and the lease of an operation. Returns None for a comparison, which has no response.
    fn register(&mut self, Operation { action, range, .. }: &Operation<'_>) -> Result<Option<Expected>> {
        self.needs = self.needs.max(match action {
            Action::Compare(..) if !range.is_single() => Some(Feature::RangeComparison),
            Action::Compare(_, Operand::Lease(_)) => Some(Feature::LeaseComparison),
            Action::Put(options) if options.ignore_value || options.ignore_lease => Some(Feature::IgnoreValueOrLease),
            _ => None,
        });
        self.is_hard_to_rebuild |= match action {
            Action::Compare(_, Operand::Fence(_)) | Action::Put(_) | Action::Delete { .. } => false,
            Action::Compare(..) => !range.is_single(),
            Action::Get(query) => query.revision != 0,
        };
        self.reads_the_past |= matches!(action, Action::Get(query) if query.revision != 0);
        self.has_delete_without_end |= is_delete_without_end(*action, range);
        self.may_be_replacement |= self.has_delete_without_end && matches!(action, Action::Put(_));
        let kind = match action {
            Action::Compare(..) => return Ok(None),
            Action::Get(_) => PartKind::Get,
            Action::Put(_) => PartKind::Put,
            Action::Delete { .. } => PartKind::Delete,
        };
        self.is_serializable &= matches!(action, Action::Get(Query { serializable: true, .. }));
        if action.is_write() {
            self.effect = Effect::OneShotWrite;
        }
        let Action::Put(PutOptions { ttl_seconds: Some(ttl_seconds), .. }) = *action else {
            return Ok(Some(Expected { kind, new_lease: None }));
        };
        let lease = NewLease::for_put(&range.key, ttl_seconds)?;
        memory::reserve(&mut self.leases, 1, "a transaction")?;
        self.leases.push(lease);
        Ok(Some(Expected { kind, new_lease: Some(lease.id) }))
    }
}

#[derive(Clone, Copy)]
pub struct Expected {
    pub kind: PartKind,
    /// The lease that is granted for this put alone.
    pub new_lease: Option<i64>,
}

/// Empty if the request is not a transaction.
#[derive(Default)]
pub struct Outline(Vec<Step<Expected>>);

impl Outline {
    pub fn push(&mut self, step: Step<Expected>) -> Result<()> {
        memory::reserve(&mut self.0, 1, "a transaction")?;
        self.0.push(step);
        Ok(())
    }

    /// Whether the response has one part of the right kind for each operation that ran.
    pub fn matches(&self, response: &Part) -> bool {
        walk(&mut self.0.iter(), Some(response), &mut |_| {}).is_some()
    }

    /// kine answers a get and a delete, which is Kubernetes' unconditional delete, with the part of the delete alone.
    pub fn matches_delete_of_kine(&self, response: &Part) -> bool {
        let [Step::Operation(first), Step::Operation(second)] = self.0.as_slice() else { return false };
        (first.kind, second.kind) == (PartKind::Get, PartKind::Delete)
            && response.succeeded
            && matches!(response.parts.as_slice(), [only] if only.kind == PartKind::Delete)
    }

    /// The new leases of the branches that did not run. `response` is the caller's, so it lacks the transaction that a
    /// fence has added at `added_step`.
    pub fn unused_leases(&self, response: &Part, added_step: Option<usize>) -> Vec<i64> {
        let mut unused = Vec::new();
        let steps = self.0.iter().enumerate().filter(|(position, _)| Some(*position) != added_step);
        walk(&mut steps.map(|(_, step)| step), Some(response), &mut |lease| unused.push(lease));
        unused
    }
}

/// Consumes the steps of one transaction, whose response is None if it did not run. Returns None at a mismatch.
fn walk(
    steps: &mut dyn Iterator<Item = &Step<Expected>>,
    response: Option<&Part>,
    unused: &mut dyn FnMut(i64),
) -> Option<()> {
    let mut parts = response.map(|response| response.parts.iter()).unwrap_or_default();
    let mut has_run = response.is_some_and(|response| response.succeeded);
    while let Some(step) = steps.next() {
        let mut next_part = |kind| parts.next().filter(|part| part.kind == kind);
        match step {
            Step::Operation(expected) if has_run => _ = next_part(expected.kind)?,
            Step::Operation(expected) => expected.new_lease.into_iter().for_each(&mut *unused),
            Step::Else => has_run = response.is_some_and(|response| !response.succeeded),
            Step::Begin if has_run => walk(steps, Some(next_part(PartKind::Txn)?), unused)?,
            Step::Begin => walk(steps, None, unused)?,
            Step::End => break,
        }
    }
    parts.next().is_none().then_some(())
}

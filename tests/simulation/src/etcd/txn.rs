//! Ranges, puts, deletes and transactions, as in `etcdserver/txn`. A single operation runs as a transaction of one.

use std::cmp::Ordering;
use std::collections::BTreeSet;

use bytes::Bytes;

use super::messages::compare::{CompareResult, CompareTarget, TargetUnion};
use super::messages::range_request::{SortOrder, SortTarget};
use super::messages::request_op::Request;
use super::messages::response_op::Response;
use super::messages::*;
use super::refusal::{Refusal, Result};
use super::state::State;
use super::store::{KeyRange, Store};

/// `--max-txn-ops`.
const MAX_OPS: usize = 128;

/// What one member has of the store.
#[derive(Clone, Copy)]
pub(super) struct View {
    pub(super) revision: i64,
    pub(super) compacted: i64,
    /// See `Version::has_newer_transactions`.
    pub(super) is_newer: bool,
}

fn operations(ops: &[RequestOp]) -> impl Iterator<Item = &Request> {
    ops.iter().filter_map(|op| op.request.as_ref())
}

fn header(revision: i64) -> Option<ResponseHeader> {
    Some(ResponseHeader { revision, ..ResponseHeader::default() })
}

/// The checks that need no store: `api/v3rpc/key.go`.
pub(super) fn validate(request: &Request) -> Result<()> {
    validate_within(request, MAX_OPS)?;
    if let Request::RequestTxn(txn) = request {
        written_keys(&txn.success)?;
        written_keys(&txn.failure)?;
    }
    Ok(())
}

fn validate_within(request: &Request, max_ops: usize) -> Result<()> {
    let refuse_if = |condition, refusal| if condition { Err(refusal) } else { Ok(()) };
    match request {
        Request::RequestRange(range) => refuse_if(range.key.is_empty(), Refusal::EMPTY_KEY),
        Request::RequestDeleteRange(delete) => refuse_if(delete.key.is_empty(), Refusal::EMPTY_KEY),
        Request::RequestPut(put) => {
            refuse_if(put.key.is_empty(), Refusal::EMPTY_KEY)?;
            refuse_if(put.ignore_value && !put.value.is_empty(), Refusal::VALUE_PROVIDED)?;
            refuse_if(put.ignore_lease && put.lease != 0, Refusal::LEASE_PROVIDED)
        }
        Request::RequestTxn(txn) => {
            let count = txn.compare.len().max(txn.success.len()).max(txn.failure.len());
            refuse_if(count > max_ops, Refusal::TOO_MANY_OPS)?;
            refuse_if(txn.compare.iter().any(|compare| compare.key.is_empty()), Refusal::EMPTY_KEY)?;
            let mut all = operations(&txn.success).chain(operations(&txn.failure));
            all.try_for_each(|request| validate_within(request, max_ops - count))
        }
    }
}

/// The puts and the deletes of a branch, unless they overlap: `checkIntervals`.
fn written_keys(branch: &[RequestOp]) -> Result<(BTreeSet<Bytes>, Vec<KeyRange>)> {
    let (mut puts, mut deletes) = (BTreeSet::new(), Vec::new());
    for request in operations(branch) {
        if let Request::RequestDeleteRange(delete) = request {
            deletes.push(KeyRange::new(&delete.key, &delete.range_end));
        }
    }
    let mut add_put = |key: Bytes, deletes: &[KeyRange]| {
        // etcd takes the end "\0" for a key here, so that such a range is empty.
        let is_deleted = deletes.iter().any(|range| *range.end != [0] && range.contains(&key));
        if is_deleted || !puts.insert(key) { Err(Refusal::DUPLICATE_KEY) } else { Ok(()) }
    };
    for request in operations(branch) {
        if let Request::RequestTxn(txn) = request {
            let (then, otherwise) = (written_keys(&txn.success)?, written_keys(&txn.failure)?);
            then.0.union(&otherwise.0).try_for_each(|key| add_put(key.clone(), &deletes))?;
            deletes.extend(then.1.into_iter().chain(otherwise.1));
        }
    }
    for request in operations(branch) {
        if let Request::RequestPut(put) = request {
            add_put(put.key.clone(), &deletes)?;
        }
    }
    Ok((puts, deletes))
}

/// None for a request that goes through the log. Otherwise whether it is serializable.
pub(super) fn as_read(request: &Request) -> Option<bool> {
    let of_range = |request: &Request| match request {
        Request::RequestRange(range) => Some(range.serializable),
        _ => None,
    };
    match request {
        Request::RequestTxn(txn) => {
            let mut all = operations(&txn.success).chain(operations(&txn.failure));
            all.try_fold(true, |is_serializable, request| Some(of_range(request)? && is_serializable))
        }
        single => of_range(single),
    }
}

/// Answers a request for which `as_read` is Some.
pub(super) fn read(store: &Store, view: View, request: &Request) -> Result<Response> {
    match request {
        Request::RequestRange(range) => {
            check_revision(view, range.revision)?;
            Ok(Response::ResponseRange(read_range(store, view, range)))
        }
        Request::RequestTxn(txn) => {
            let (succeeded, branch) = choose_branch(store, view.revision, txn);
            let parts = operations(branch).map(|request| read(store, view, request));
            Ok(txn_response(succeeded, parts.collect::<Result<Vec<_>>>()?))
        }
        _ => unreachable!("a write"),
    }
}

/// Changes nothing if any operation is refused.
pub(super) fn write(state: &mut State, view: View, request: &Request) -> Result<Response> {
    let mut chosen = chosen_operations(&state.store, view.revision, request);
    // Older releases check all puts of a transaction before its ranges, and a put's key before its lease.
    let is_older_txn = !view.is_newer && matches!(request, Request::RequestTxn(_));
    chosen.sort_by_key(|operation| is_older_txn && matches!(operation, Request::RequestRange(_)));
    for operation in chosen {
        match operation {
            Request::RequestRange(range) => check_revision(view, range.revision)?,
            Request::RequestPut(put) if is_older_txn => check_key(state, put).and(check_lease(state, put))?,
            Request::RequestPut(put) => check_lease(state, put).and(check_key(state, put))?,
            _ => {}
        }
    }
    Ok(apply(&mut state.store, view, request))
}

/// What a request comes to after its comparisons.
fn chosen_operations<'a>(store: &Store, revision: i64, request: &'a Request) -> Vec<&'a Request> {
    let Request::RequestTxn(txn) = request else { return vec![request] };
    let branch = operations(choose_branch(store, revision, txn).1);
    branch.flat_map(|part| chosen_operations(store, revision, part)).collect()
}

fn check_lease(state: &State, put: &PutRequest) -> Result<()> {
    if put.lease == 0 || state.leases.contains_key(&put.lease) { Ok(()) } else { Err(Refusal::LEASE_NOT_FOUND) }
}

fn check_key(state: &State, put: &PutRequest) -> Result<()> {
    let is_missing = state.store.get(&put.key, state.store.revision).is_none();
    if is_missing && (put.ignore_value || put.ignore_lease) { Err(Refusal::KEY_NOT_FOUND) } else { Ok(()) }
}

pub(super) fn check_revision(view: View, revision: i64) -> Result<()> {
    match revision {
        ..=0 => Ok(()),
        _ if revision > view.revision => Err(Refusal::FUTURE_REVISION),
        _ if revision < view.compacted => Err(Refusal::COMPACTED),
        _ => Ok(()),
    }
}

/// `before` is the store as it was before the transaction, which is what every comparison sees.
fn apply(store: &mut Store, before: View, request: &Request) -> Response {
    let revision = store.visible_revision();
    match request {
        Request::RequestRange(range) => Response::ResponseRange(read_range(store, View { revision, ..before }, range)),
        Request::RequestPut(put) => {
            let old = store.get(&put.key, revision).cloned();
            let value = old.as_ref().filter(|_| put.ignore_value).map_or(&put.value, |old| &old.value);
            let lease = old.as_ref().filter(|_| put.ignore_lease).map_or(put.lease, |old| old.lease);
            store.put(put.key.clone(), value.clone(), lease);
            let prev_kv = old.filter(|_| put.prev_kv);
            Response::ResponsePut(PutResponse { header: header(store.visible_revision()), prev_kv })
        }
        Request::RequestDeleteRange(delete) => {
            let old: Vec<_> = store.range(&KeyRange::new(&delete.key, &delete.range_end), revision).cloned().collect();
            old.iter().for_each(|old| store.delete(old.key.clone()));
            let (deleted, prev_kvs) = (old.len() as i64, if delete.prev_kv { old } else { Vec::new() });
            let header = header(store.visible_revision());
            Response::ResponseDeleteRange(DeleteRangeResponse { header, deleted, prev_kvs })
        }
        Request::RequestTxn(txn) => {
            let (succeeded, branch) = choose_branch(store, before.revision, txn);
            txn_response(succeeded, operations(branch).map(|part| apply(store, before, part)).collect())
        }
    }
}

fn txn_response(succeeded: bool, parts: Vec<Response>) -> Response {
    let responses = parts.into_iter().map(|part| ResponseOp { response: Some(part) }).collect();
    Response::ResponseTxn(TxnResponse { header: header(0), succeeded, responses })
}

fn choose_branch<'a>(store: &Store, revision: i64, txn: &'a TxnRequest) -> (bool, &'a [RequestOp]) {
    let succeeded = txn.compare.iter().all(|compare| {
        let range = KeyRange::new(&compare.key, &compare.range_end);
        let mut found = store.range(&range, revision).peekable();
        match found.peek() {
            None => compare.target() != CompareTarget::Value && holds(compare, &KeyValue::default()),
            Some(_) => found.all(|found| holds(compare, found)),
        }
    });
    (succeeded, if succeeded { &txn.success } else { &txn.failure })
}

fn holds(compare: &Compare, found: &KeyValue) -> bool {
    use TargetUnion::*;
    let (number, value) = match &compare.target_union {
        Some(Version(number) | CreateRevision(number) | ModRevision(number) | Lease(number)) => (*number, &[][..]),
        Some(Value(value)) => (0, &value[..]),
        None => (0, &[][..]),
    };
    let order = match compare.target() {
        CompareTarget::Version => found.version.cmp(&number),
        CompareTarget::Create => found.create_revision.cmp(&number),
        CompareTarget::Mod => found.mod_revision.cmp(&number),
        CompareTarget::Lease => found.lease.cmp(&number),
        CompareTarget::Value => found.value[..].cmp(value),
    };
    match compare.result() {
        CompareResult::Equal => order.is_eq(),
        CompareResult::NotEqual => order.is_ne(),
        CompareResult::Greater => order.is_gt(),
        CompareResult::Less => order.is_lt(),
    }
}

fn read_range(store: &Store, view: View, request: &RangeRequest) -> RangeResponse {
    let range = KeyRange::new(&request.key, &request.range_end);
    let revision = if request.revision > 0 { request.revision } else { view.revision };
    let mut found: Vec<&KeyValue> = store.range(&range, revision).collect();
    let count = found.len() as i64;
    let is_within = |revision, min, max| revision >= min && (max == 0 || revision <= max);
    found.retain(|found| {
        !request.count_only
            && is_within(found.mod_revision, request.min_mod_revision, request.max_mod_revision)
            && is_within(found.create_revision, request.min_create_revision, request.max_create_revision)
    });
    let is_descending = request.sort_order() == SortOrder::Descend;
    found.sort_by(|a, b| if is_descending { order(request, b, a) } else { order(request, a, b) });
    let limit = usize::try_from(request.limit).ok().filter(|limit| *limit > 0).unwrap_or(usize::MAX);
    let hides_lease = view.is_newer && request.sort_target() != SortTarget::Value;
    let returned = |found: &&KeyValue| match request.keys_only {
        true => KeyValue { value: Bytes::new(), lease: if hides_lease { 0 } else { found.lease }, ..(*found).clone() },
        false => (*found).clone(),
    };
    let kvs = found.iter().take(limit).map(returned).collect();
    RangeResponse { header: header(view.revision), kvs, more: found.len() > limit, count }
}

fn order(request: &RangeRequest, a: &KeyValue, b: &KeyValue) -> Ordering {
    match request.sort_target() {
        SortTarget::Key => a.key.cmp(&b.key),
        SortTarget::Version => a.version.cmp(&b.version),
        SortTarget::Create => a.create_revision.cmp(&b.create_revision),
        SortTarget::Mod => a.mod_revision.cmp(&b.mod_revision),
        SortTarget::Value => a.value.cmp(&b.value),
    }
}

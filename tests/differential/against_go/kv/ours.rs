//! Makes an operation with `etcd_kv_*`.

use etcd_test_harness::capi::kv::arguments::ETCD_KV_VALUE;
use etcd_test_harness::{Kv, KvDelete, KvGet, KvPut, Txn as Builder};

use super::answer::Answer;
use super::operation::{Bytes, Compare, Delete, Get, Operation, Put, Txn};

pub(super) fn run(kv: Kv<'_>, operation: &Operation, as_future: bool) -> Answer {
    Answer::from(match operation {
        Operation::Get(get) if as_future => kv.get_async(&get.range.key, &get_options(get)).finish_kv(),
        Operation::Get(get) => kv.get_with(&get.range.key, &get_options(get)),
        Operation::Put(put) if as_future => kv.put_async(&put.key, &put.value, &put_options(put)).finish_kv(),
        Operation::Put(put) => kv.put_with(&put.key, &put.value, &put_options(put)),
        Operation::Delete(delete) if as_future => {
            kv.delete_async(&delete.range.key, &delete_options(delete)).finish_kv()
        }
        Operation::Delete(delete) => kv.delete_with(&delete.range.key, &delete_options(delete)),
        Operation::Txn(txn) if as_future => kv.commit_async(&build(txn)).finish_kv(),
        Operation::Txn(txn) => kv.commit(&build(txn)),
        Operation::Compact { revision, physical } => match kv.compact(*revision, *physical) {
            Ok(()) => return Answer::Done,
            Err(failure) => Err(failure),
        },
        Operation::Compare(_) => panic!("a comparison outside a transaction"),
    })
}

fn build(txn: &Txn) -> Builder {
    let builder = txn.comparisons.iter().chain(&txn.then).fold(Builder::new(), add);
    if txn.otherwise.is_empty() { builder } else { txn.otherwise.iter().fold(builder.otherwise(), add) }
}

fn add(builder: Builder, operation: &Operation) -> Builder {
    match operation {
        Operation::Get(get) => builder.get_with(&get.range.key, &get_options(get)),
        Operation::Put(put) => builder.put_with(&put.key, &put.value, &put_options(put)),
        Operation::Delete(delete) => builder.delete_with(&delete.range.key, &delete_options(delete)),
        Operation::Txn(txn) => builder.txn(&build(txn)),
        &Operation::Compare(Compare { ref range, field, relation, number, ref value }) => match &range.end {
            Some(end) => builder.if_range(&range.key, end, field, relation, number),
            None if range.from_key => builder.if_range(&range.key, "\0", field, relation, number),
            None if range.prefix => builder.if_prefix(&range.key, field, relation, number),
            None if field == ETCD_KV_VALUE => builder.if_value(&range.key, relation, value),
            None => builder.if_field(&range.key, field, relation, number),
        },
        Operation::Compact { .. } => panic!("a compaction inside a transaction"),
    }
}

fn get_options(get: &Get) -> KvGet<'_> {
    KvGet {
        prefix: get.range.prefix,
        from_key: get.range.from_key,
        range_end: get.range.end.as_ref().map(Bytes::as_ref),
        after_key: get.after_key.as_ref().map(Bytes::as_ref),
        limit: get.limit,
        revision: get.revision,
        sort: get.sort.map(|field| (field, get.descending)),
        serializable: get.serializable,
        keys_only: get.keys_only,
        count_only: get.count_only,
        mod_revisions: get.mod_revisions,
        create_revisions: get.create_revisions,
    }
}

fn put_options(&Put { lease, ttl_ms, prev_kv, ignore_value, ignore_lease, prev_revision, .. }: &Put) -> KvPut {
    KvPut { lease, ttl_ms, prev_kv, ignore_value, ignore_lease, prev_revision }
}

fn delete_options(&Delete { ref range, prev_kv, prev_revision }: &Delete) -> KvDelete<'_> {
    let range_end = range.end.as_ref().map(Bytes::as_ref);
    KvDelete { prefix: range.prefix, from_key: range.from_key, range_end, prev_kv, prev_revision }
}

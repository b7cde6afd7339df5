//! Makes an operation with our client.

use etcd_client::kv::{self, DeleteOptions, GetOptions, Kv, PutOptions};
use etcd_client::{Call, Output};
use etcd_test_clients::ms;

use super::answer::{Answer, Response};
use super::operation::{Compare, Delete, Field, Get, Operation, Put, Txn};

pub(super) fn run(kv: Kv<'_>, operation: &Operation, as_future: bool) -> Answer {
    match operation {
        Operation::Get(get) => answer(kv.get_with(&get.range.key, &get_options(get)), as_future),
        Operation::Put(put) => answer(kv.put_with(&put.key, &put.value, &put_options(put)), as_future),
        Operation::Delete(delete) => answer(kv.delete_with(&delete.range.key, &delete_options(delete)), as_future),
        Operation::Txn(txn) => answer(kv.commit(&build(txn)), as_future),
        &Operation::Compact { revision, physical } => {
            let call = if physical { kv.compact_physically(revision) } else { kv.compact(revision) };
            call.wait().map_or_else(Answer::from, |_| Answer::Done)
        }
        Operation::Compare(_) => panic!("a comparison outside a transaction"),
    }
}

fn answer<T: Output + Into<Response>>(call: Call<T>, as_future: bool) -> Answer {
    let result = if as_future { call.start().wait() } else { call.wait() };
    result.map_or_else(Answer::from, |response| Answer::Response(response.into()))
}

fn build(txn: &Txn) -> kv::Txn {
    let builder = txn.comparisons.iter().chain(&txn.then).fold(kv::Txn::new(), add);
    if txn.otherwise.is_empty() { builder } else { txn.otherwise.iter().fold(builder.otherwise(), add) }
}

fn add(builder: kv::Txn, operation: &Operation) -> kv::Txn {
    match operation {
        Operation::Get(get) => builder.get_with(&get.range.key, &get_options(get)),
        Operation::Put(put) => builder.put_with(&put.key, &put.value, &put_options(put)),
        Operation::Delete(delete) => builder.delete_with(&delete.range.key, &delete_options(delete)),
        Operation::Txn(txn) => builder.nested(&build(txn)),
        Operation::Compare(compare) => builder.when(comparison(compare)),
        Operation::Compact { .. } => panic!("a compaction inside a transaction"),
    }
}

fn comparison(&Compare { ref range, field, relation, number, ref value }: &Compare) -> kv::Compare {
    let of_key = match field {
        Field::Version => kv::Compare::version(&range.key, relation, number),
        Field::CreateRevision => kv::Compare::create_revision(&range.key, relation, number),
        Field::ModRevision => kv::Compare::mod_revision(&range.key, relation, number),
        Field::Value => kv::Compare::value(&range.key, relation, value),
        Field::Lease => kv::Compare::lease(&range.key, relation, number),
    };
    match &range.end {
        Some(end) => of_key.range_end(end),
        None if range.from_key => of_key.range_end("\0"),
        None if range.prefix => of_key.prefix(),
        None => of_key,
    }
}

fn get_options(get: &Get) -> GetOptions {
    let mut options = GetOptions::new()
        .prefix(get.range.prefix)
        .from_key(get.range.from_key)
        .limit(get.limit)
        .revision(get.revision)
        .serializable(get.serializable)
        .keys_only(get.keys_only)
        .count_only(get.count_only)
        .mod_revisions(get.mod_revisions.0, get.mod_revisions.1)
        .create_revisions(get.create_revisions.0, get.create_revisions.1);
    if let Some(end) = &get.range.end {
        options = options.range_end(end);
    }
    if let Some(key) = &get.after_key {
        options = options.after_key(key);
    }
    match get.sort {
        Some(field) if get.descending => options.sort_descending(field),
        Some(field) => options.sort(field),
        None => options,
    }
}

fn put_options(put: &Put) -> PutOptions {
    let mut options =
        PutOptions::new().prev_kv(put.prev_kv).ignore_value(put.ignore_value).ignore_lease(put.ignore_lease);
    if let Some(lease) = put.lease {
        options = options.lease(lease);
    }
    if let Some(ttl_ms) = put.ttl_ms {
        options = options.ttl(ms(ttl_ms));
    }
    if let Some(revision) = put.prev_revision {
        options = options.prev_revision(revision);
    }
    options
}

fn delete_options(delete: &Delete) -> DeleteOptions {
    let mut options =
        DeleteOptions::new().prefix(delete.range.prefix).from_key(delete.range.from_key).prev_kv(delete.prev_kv);
    if let Some(end) = &delete.range.end {
        options = options.range_end(end);
    }
    if let Some(revision) = delete.prev_revision {
        options = options.prev_revision(revision);
    }
    options
}

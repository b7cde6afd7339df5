//! From the checker's requests to calls of the library, and from their results to its outcomes.

use std::ops::Range;
use std::slice;

use etcd_test_checker::transactions::{Compare, Entry, Outcome, Reply, Request};
use etcd_test_harness::capi::kv_constants::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Future, KeyValue, Kv, KvDelete, KvGet, KvPut, KvResponse, KvResult, Txn};

/// A request as the arguments of its call.
enum Arguments<'a> {
    Get([u8; 1], KvGet<'a>),
    Put([u8; 1], &'a str, KvPut),
    Delete([u8; 1], KvDelete<'a>),
    Txn(Txn),
}

pub(super) fn run(kv: Kv<'_>, request: &Request) -> KvResult {
    match arguments(request) {
        Arguments::Get(key, options) => kv.get_with(key, &options),
        Arguments::Put(key, value, options) => kv.put_with(key, value, &options),
        Arguments::Delete(key, options) => kv.delete_with(key, &options),
        Arguments::Txn(txn) => kv.commit(&txn),
    }
}

pub(super) fn start(kv: Kv<'_>, request: &Request) -> Future {
    match arguments(request) {
        Arguments::Get(key, options) => kv.get_async(key, &options),
        Arguments::Put(key, value, options) => kv.put_async(key, value, &options),
        Arguments::Delete(key, options) => kv.delete_async(key, &options),
        Arguments::Txn(txn) => kv.commit_async(&txn),
    }
}

fn add_operation(txn: Txn, request: &Request) -> Txn {
    match arguments(request) {
        Arguments::Get(key, options) => txn.get_with(key, &options),
        Arguments::Put(key, value, options) => txn.put_with(key, value, &options),
        Arguments::Delete(key, options) => txn.delete_with(key, &options),
        Arguments::Txn(nested) => txn.txn(&nested),
    }
}

fn add_compare(txn: Txn, compare: &Compare) -> Txn {
    match compare {
        Compare::ModRevisionIs(key, revision) => txn.if_field([*key], ETCD_KV_MOD_REVISION, ETCD_EQUAL, *revision),
        Compare::ValueIs(key, value) => txn.if_value([*key], ETCD_EQUAL, value),
        Compare::Exists(key) => txn.if_field([*key], ETCD_KV_VERSION, ETCD_GREATER, 0),
        Compare::NotModifiedAfter(keys, revision) => {
            txn.if_range([keys.start], [keys.end], ETCD_KV_MOD_REVISION, ETCD_LESS, revision + 1)
        }
    }
}

fn arguments(request: &Request) -> Arguments<'_> {
    match *request {
        Request::Get { ref keys, revision } => {
            Arguments::Get([keys.start], KvGet { range_end: range_end(keys), revision, ..KvGet::default() })
        }
        Request::Put { key, ref value, prev_revision } => {
            Arguments::Put([key], value, KvPut { prev_kv: true, prev_revision, ..KvPut::default() })
        }
        Request::Delete { ref keys, prev_revision } => {
            let options = KvDelete { range_end: range_end(keys), prev_kv: true, prev_revision, ..KvDelete::default() };
            Arguments::Delete([keys.start], options)
        }
        Request::Txn { ref compares, ref then, ref otherwise } => {
            let txn = then.iter().fold(compares.iter().fold(Txn::new(), add_compare), add_operation);
            Arguments::Txn(otherwise.iter().fold(txn.otherwise(), add_operation))
        }
    }
}

fn range_end(keys: &Range<u8>) -> Option<&[u8]> {
    (keys.len() > 1).then_some(slice::from_ref(&keys.end))
}

pub(super) fn outcome(request: &Request, result: KvResult) -> Outcome {
    let failure = match result {
        Ok(response) => return Outcome::Answered { revision: response.revision, reply: reply(&response) },
        Err(failure) => failure,
    };
    match (failure.status, failure.outcome) {
        (ETCD_ERR_CONDITION, ETCD_NOT_APPLIED) => {
            let reply = Reply::Conflict(failure.kv.as_deref().map(entry));
            Outcome::Answered { revision: failure.api_index as i64, reply }
        }
        // The statuses about the context, the cluster and an endpoint.
        (ETCD_ERR_CANCELED..ETCD_ERR_API, ETCD_NOT_APPLIED) => Outcome::NotApplied,
        (ETCD_ERR_CANCELED..ETCD_ERR_API, ETCD_MAYBE_APPLIED) => Outcome::Maybe,
        _ => panic!("no fault explains this failure of {request:?}: {failure:?}"),
    }
}

/// No branch of the load's transactions is empty, so only they have parts.
fn reply(response: &KvResponse) -> Reply {
    match response.parts.as_slice() {
        [] => Reply::Entries(response.kvs.iter().map(entry).collect()),
        parts => Reply::Txn { succeeded: response.succeeded, parts: parts.iter().map(reply).collect() },
    }
}

fn entry(kv: &KeyValue) -> Entry {
    let KeyValue { version, create_revision, mod_revision, .. } = *kv;
    let [key] = kv.key[..] else { panic!("not a key of the load: {kv:?}") };
    Entry { key, value: String::from_utf8_lossy(&kv.value).into(), version, create_revision, mod_revision }
}

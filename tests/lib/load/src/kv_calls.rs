//! From the checker's requests to calls of the v3 API, and from their results to its outcomes.
//!
//! The checker's key is one byte, which follows a prefix in the store. Its value `NAME*N` stands for that text, filled
//! up to N bytes.

use std::ops::Range;

use etcd_test_checker::transactions::{Compare, Entry, Outcome, Reply, Request};
use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{
    Context, Failure, Future, KeyValue, Kv, KvDelete, KvGet, KvPut, KvResponse, KvResult, Mirror, Txn,
};

/// The calls on the keys below this prefix.
#[derive(Clone, Copy)]
pub struct KvCalls(pub &'static str);

/// A request as the arguments of its call.
enum Arguments<'a> {
    Get(Vec<u8>, KvGet<'a>),
    Put(Vec<u8>, Vec<u8>, KvPut),
    Delete(Vec<u8>, KvDelete<'a>),
    Txn(Txn),
}

impl KvCalls {
    pub fn run(self, kv: Kv<'_>, request: &Request) -> KvResult {
        self.with_arguments(request, |arguments| match arguments {
            Arguments::Get(key, options) => kv.get_with(key, &options),
            Arguments::Put(key, value, options) => kv.put_with(key, value, &options),
            Arguments::Delete(key, options) => kv.delete_with(key, &options),
            Arguments::Txn(txn) => kv.commit(&txn),
        })
    }

    pub fn start(self, kv: Kv<'_>, request: &Request) -> Future {
        self.with_arguments(request, |arguments| match arguments {
            Arguments::Get(key, options) => kv.get_async(key, &options),
            Arguments::Put(key, value, options) => kv.put_async(key, value, &options),
            Arguments::Delete(key, options) => kv.delete_async(key, &options),
            Arguments::Txn(txn) => kv.commit_async(&txn),
        })
    }

    /// A linearizable get from a mirror's memory.
    pub fn read_current(self, mirror: &Mirror, context: &Context, keys: &Range<u8>) -> KvResult {
        mirror.wait(Some(context), -1)?;
        let end = self.range_end(keys);
        mirror.get_with(self.key(keys.start), &KvGet { range_end: end.as_deref(), ..KvGet::default() })
    }

    fn add_operation(self, txn: Txn, request: &Request) -> Txn {
        self.with_arguments(request, |arguments| match arguments {
            Arguments::Get(key, options) => txn.get_with(key, &options),
            Arguments::Put(key, value, options) => txn.put_with(key, value, &options),
            Arguments::Delete(key, options) => txn.delete_with(key, &options),
            Arguments::Txn(nested) => txn.txn(&nested),
        })
    }

    fn add_compare(self, txn: Txn, compare: &Compare) -> Txn {
        match *compare {
            Compare::ModRevisionIs(key, revision) => {
                txn.if_field(self.key(key), ETCD_KV_MOD_REVISION, ETCD_EQUAL, revision)
            }
            Compare::ValueIs(key, ref value) => txn.if_value(self.key(key), ETCD_EQUAL, stored_value(value)),
            Compare::Exists(key) => txn.if_field(self.key(key), ETCD_KV_VERSION, ETCD_GREATER, 0),
            Compare::NotModifiedAfter(ref keys, revision) => {
                txn.if_range(self.key(keys.start), self.key(keys.end), ETCD_KV_MOD_REVISION, ETCD_LESS, revision + 1)
            }
        }
    }

    fn with_arguments<T>(self, request: &Request, call: impl FnOnce(Arguments<'_>) -> T) -> T {
        match *request {
            Request::Get { ref keys, revision } => {
                let end = self.range_end(keys);
                let options = KvGet { range_end: end.as_deref(), revision, ..KvGet::default() };
                call(Arguments::Get(self.key(keys.start), options))
            }
            Request::Put { key, ref value, prev_revision } => {
                let options = KvPut { prev_kv: true, prev_revision, ..KvPut::default() };
                call(Arguments::Put(self.key(key), stored_value(value), options))
            }
            Request::Delete { ref keys, prev_revision } => {
                let end = self.range_end(keys);
                let options =
                    KvDelete { range_end: end.as_deref(), prev_kv: true, prev_revision, ..KvDelete::default() };
                call(Arguments::Delete(self.key(keys.start), options))
            }
            Request::PlainPut { key, ref value } => {
                call(Arguments::Put(self.key(key), stored_value(value), KvPut::default()))
            }
            Request::PlainDelete { key } => call(Arguments::Delete(self.key(key), KvDelete::default())),
            Request::Txn { ref compares, ref then, ref otherwise } => {
                let add_operation = |txn, request| self.add_operation(txn, request);
                let txn = compares.iter().fold(Txn::new(), |txn, compare| self.add_compare(txn, compare));
                let txn = then.iter().fold(txn, add_operation);
                call(Arguments::Txn(otherwise.iter().fold(txn.otherwise(), add_operation)))
            }
        }
    }

    fn key(self, key: u8) -> Vec<u8> {
        [self.0.as_bytes(), &[key]].concat()
    }

    fn range_end(self, keys: &Range<u8>) -> Option<Vec<u8>> {
        (keys.len() > 1).then(|| self.key(keys.end))
    }
}

fn stored_value(value: &str) -> Vec<u8> {
    let mut bytes = value.as_bytes().to_vec();
    if let Some((_, size)) = value.split_once('*') {
        bytes.resize(size.parse().expect("a size"), b' ');
    }
    bytes
}

/// The checker's form of a value. One of the wrong size gets a name that no put has.
pub fn value_name(stored: &[u8]) -> String {
    let name = String::from_utf8_lossy(stored.split(|byte| *byte == b' ').next().unwrap_or_default());
    let size = name.split_once('*').map_or(Some(name.len()), |(_, size)| size.parse().ok());
    if size == Some(stored.len()) { name.into() } else { format!("{name} with {} bytes", stored.len()) }
}

/// Fails with an error that no fault of the network explains.
pub fn outcome(result: KvResult) -> Result<Outcome, Failure> {
    let failure = match result {
        Ok(response) => return Ok(Outcome::Answered { revision: response.revision, reply: reply(&response) }),
        Err(failure) => failure,
    };
    match (failure.status, failure.outcome) {
        (ETCD_ERR_CONDITION, ETCD_NOT_APPLIED) => {
            let reply = Reply::Conflict(failure.kv.as_deref().map(entry));
            Ok(Outcome::Answered { revision: failure.api_index as i64, reply })
        }
        // The statuses about the context, the cluster and an endpoint.
        (ETCD_ERR_CANCELED..ETCD_ERR_API, ETCD_NOT_APPLIED) => Ok(Outcome::NotApplied),
        (ETCD_ERR_CANCELED..ETCD_ERR_API, ETCD_MAYBE_APPLIED) => Ok(Outcome::Maybe),
        _ => Err(failure),
    }
}

/// No branch of the load's transactions is empty, so only they have parts.
fn reply(response: &KvResponse) -> Reply {
    match response.parts.as_slice() {
        [] if response.kvs.is_empty() && response.count > 0 => Reply::Deleted,
        [] => Reply::Entries(response.kvs.iter().map(entry).collect()),
        parts => Reply::Txn { succeeded: response.succeeded, parts: parts.iter().map(reply).collect() },
    }
}

fn entry(kv: &KeyValue) -> Entry {
    let KeyValue { version, create_revision, mod_revision, .. } = *kv;
    let key = *kv.key.last().expect("a key");
    Entry { key, value: value_name(&kv.value), version, create_revision, mod_revision }
}

//! From the checker's requests to calls of the v3 API, and from their results to its outcomes.
//!
//! The checker's key is one byte, which follows a prefix in the store. Its value `NAME*N` stands for that text, filled
//! up to N bytes.

use std::ops::Range;

use etcd_client::coordination::Mirror;
use etcd_client::kv::{
    self, DeleteOptions, DeleteResponse, GetOptions, GetResponse, KeyValue, Kv, OpResponse, PutOptions, PutResponse,
    Relation, Txn, TxnResponse,
};
use etcd_client::{Context, Error, ErrorKind, Outcome as WriteOutcome, Pending, Result};
use etcd_test_checker::transactions::{Compare, Entry, Outcome, Reply, Request};

use crate::within;

/// The calls on the keys below this prefix.
#[derive(Clone, Copy)]
pub struct KvCalls(pub &'static str);

/// A request as the arguments of its call.
enum Arguments {
    Get(Vec<u8>, GetOptions),
    Put(Vec<u8>, Vec<u8>, PutOptions),
    Delete(Vec<u8>, DeleteOptions),
    Txn(Txn),
}

/// The call of a request, which is running.
#[must_use = "dropping it cancels the call"]
pub enum Started {
    Get(Pending<GetResponse>),
    Put(Pending<PutResponse>),
    Delete(Pending<DeleteResponse>),
    Txn(Pending<TxnResponse>),
}

impl Started {
    pub fn wait(self) -> Result<OpResponse> {
        match self {
            Started::Get(pending) => pending.wait().map(OpResponse::Get),
            Started::Put(pending) => pending.wait().map(OpResponse::Put),
            Started::Delete(pending) => pending.wait().map(OpResponse::Delete),
            Started::Txn(pending) => pending.wait().map(OpResponse::Txn),
        }
    }
}

impl KvCalls {
    pub fn run(self, kv: Kv<'_>, context: Option<&Context>, request: &Request) -> Result<OpResponse> {
        match self.arguments(request) {
            Arguments::Get(key, options) => within(context, kv.get_with(key, &options)).wait().map(OpResponse::Get),
            Arguments::Put(key, value, options) => {
                within(context, kv.put_with(key, value, &options)).wait().map(OpResponse::Put)
            }
            Arguments::Delete(key, options) => {
                within(context, kv.delete_with(key, &options)).wait().map(OpResponse::Delete)
            }
            Arguments::Txn(txn) => within(context, kv.commit(&txn)).wait().map(OpResponse::Txn),
        }
    }

    pub fn start(self, kv: Kv<'_>, context: Option<&Context>, request: &Request) -> Started {
        match self.arguments(request) {
            Arguments::Get(key, options) => Started::Get(within(context, kv.get_with(key, &options)).start()),
            Arguments::Put(key, value, options) => {
                Started::Put(within(context, kv.put_with(key, value, &options)).start())
            }
            Arguments::Delete(key, options) => Started::Delete(within(context, kv.delete_with(key, &options)).start()),
            Arguments::Txn(txn) => Started::Txn(within(context, kv.commit(&txn)).start()),
        }
    }

    /// A linearizable get from a mirror's memory.
    pub fn read_current(self, mirror: &Mirror, context: &Context, keys: &Range<u8>) -> Result<OpResponse> {
        mirror.sync().context(context).wait()?;
        mirror.get_with(self.key(keys.start), &self.get_options(keys)).map(OpResponse::Get)
    }

    fn add_operation(self, txn: Txn, request: &Request) -> Txn {
        match self.arguments(request) {
            Arguments::Get(key, options) => txn.get_with(key, &options),
            Arguments::Put(key, value, options) => txn.put_with(key, value, &options),
            Arguments::Delete(key, options) => txn.delete_with(key, &options),
            Arguments::Txn(nested) => txn.nested(&nested),
        }
    }

    fn comparison(self, compare: &Compare) -> kv::Compare {
        match *compare {
            Compare::ModRevisionIs(key, revision) => {
                kv::Compare::mod_revision(self.key(key), Relation::Equal, revision)
            }
            Compare::ValueIs(key, ref value) => kv::Compare::value(self.key(key), Relation::Equal, stored_value(value)),
            Compare::Exists(key) => kv::Compare::version(self.key(key), Relation::Greater, 0),
            Compare::NotModifiedAfter(ref keys, revision) => {
                kv::Compare::mod_revision(self.key(keys.start), Relation::Less, revision + 1)
                    .range_end(self.key(keys.end))
            }
        }
    }

    fn arguments(self, request: &Request) -> Arguments {
        match *request {
            Request::Get { ref keys, revision } => {
                Arguments::Get(self.key(keys.start), self.get_options(keys).revision(revision))
            }
            Request::Put { key, ref value, prev_revision } => {
                let mut options = PutOptions::new().prev_kv(true);
                if let Some(revision) = prev_revision {
                    options = options.prev_revision(revision);
                }
                Arguments::Put(self.key(key), stored_value(value), options)
            }
            Request::Delete { ref keys, prev_revision } => {
                let mut options = DeleteOptions::new().prev_kv(true);
                if let Some(end) = self.range_end(keys) {
                    options = options.range_end(end);
                }
                if let Some(revision) = prev_revision {
                    options = options.prev_revision(revision);
                }
                Arguments::Delete(self.key(keys.start), options)
            }
            Request::PlainPut { key, ref value } => {
                Arguments::Put(self.key(key), stored_value(value), PutOptions::new())
            }
            Request::PlainDelete { key } => Arguments::Delete(self.key(key), DeleteOptions::new()),
            Request::Txn { ref compares, ref then, ref otherwise } => {
                let add_operation = |txn, request| self.add_operation(txn, request);
                let txn = compares.iter().fold(Txn::new(), |txn, compare| txn.when(self.comparison(compare)));
                let txn = then.iter().fold(txn, add_operation);
                Arguments::Txn(otherwise.iter().fold(txn.otherwise(), add_operation))
            }
        }
    }

    fn get_options(self, keys: &Range<u8>) -> GetOptions {
        self.range_end(keys).map_or_else(GetOptions::new, |end| GetOptions::new().range_end(end))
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
pub fn outcome(result: Result<OpResponse>) -> Result<Outcome> {
    let error = match result {
        Ok(response) => return Ok(Outcome::Answered { revision: revision(&response), reply: reply(&response) }),
        Err(error) => error,
    };
    match error.outcome() {
        WriteOutcome::NotApplied if error.kind() == ErrorKind::Condition => {
            let reply = Reply::Conflict(error.kv().as_ref().map(entry));
            Ok(Outcome::Answered { revision: error.api_index().unwrap_or(0) as i64, reply })
        }
        WriteOutcome::NotApplied if is_explained_by_a_fault(&error) => Ok(Outcome::NotApplied),
        WriteOutcome::MaybeApplied if is_explained_by_a_fault(&error) => Ok(Outcome::Maybe),
        _ => Err(error),
    }
}

/// Whether the error is about the context, the cluster or an endpoint.
pub fn is_explained_by_a_fault(error: &Error) -> bool {
    matches!(error.kind(), ErrorKind::Canceled | ErrorKind::DeadlineExceeded) || error.is_unreachable()
}

fn revision(response: &OpResponse) -> i64 {
    match response {
        OpResponse::Get(get) => get.header.revision,
        OpResponse::Put(put) => put.header.revision,
        OpResponse::Delete(delete) => delete.header.revision,
        OpResponse::Txn(txn) => txn.header.revision,
        other => panic!("an unknown response: {other:?}"),
    }
}

fn reply(response: &OpResponse) -> Reply {
    match response {
        OpResponse::Get(get) => Reply::Entries(get.kvs.iter().map(entry).collect()),
        OpResponse::Put(put) => Reply::Entries(put.prev_kv.iter().map(entry).collect()),
        OpResponse::Delete(delete) if delete.prev_kvs.is_empty() && delete.deleted > 0 => Reply::Deleted,
        OpResponse::Delete(delete) => Reply::Entries(delete.prev_kvs.iter().map(entry).collect()),
        OpResponse::Txn(txn) => {
            Reply::Txn { succeeded: txn.succeeded, parts: txn.responses.iter().map(reply).collect() }
        }
        other => panic!("an unknown response: {other:?}"),
    }
}

fn entry(kv: &KeyValue) -> Entry {
    Entry {
        key: *kv.key().last().expect("a key"),
        value: value_name(kv.value()),
        version: kv.version(),
        create_revision: kv.create_revision(),
        mod_revision: kv.mod_revision(),
    }
}

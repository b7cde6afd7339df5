//! Key-values and responses in forms that an assertion can compare as a whole.

use etcd_client::kv::{GetResponse, Header, KeyValue, OpResponse};
use etcd_test_support::oracle::Stored;

/// A key-value as the oracle gives it.
pub(super) fn to_stored(kv: &KeyValue) -> Stored {
    Stored {
        key: kv.key().to_vec(),
        value: kv.value().to_vec(),
        version: kv.version(),
        create_revision: kv.create_revision(),
        mod_revision: kv.mod_revision(),
        lease: kv.lease().unwrap_or(0),
    }
}

pub(super) fn all_stored(kvs: &[KeyValue]) -> Vec<Stored> {
    kvs.iter().map(to_stored).collect()
}

/// All that a get has found.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Found {
    pub(super) revision: i64,
    pub(super) kvs: Vec<Stored>,
    pub(super) count: i64,
    pub(super) more: bool,
}

pub(super) fn to_found(response: &GetResponse) -> Found {
    let kvs = all_stored(&response.kvs);
    Found { revision: response.header.revision, kvs, count: response.count, more: response.more }
}

/// The cluster id, the member id and the Raft term.
pub(super) fn responder(header: Header) -> [u64; 3] {
    [header.cluster_id, header.member_id, header.raft_term]
}

pub(super) fn revision_of(response: &OpResponse) -> i64 {
    match response {
        OpResponse::Get(get) => get.header.revision,
        OpResponse::Put(put) => put.header.revision,
        OpResponse::Delete(delete) => delete.header.revision,
        OpResponse::Txn(txn) => txn.header.revision,
        other => panic!("an unknown operation: {other:?}"),
    }
}

/// A response with all its parts as text. Each header's revision passes through `shift`, and each key-value through
/// `change`, so that responses from different times or for different keys can be equal.
pub(super) fn describe(response: &OpResponse, shift: &dyn Fn(i64) -> i64, change: &dyn Fn(Stored) -> Stored) -> String {
    let changed = |kvs: &[KeyValue]| kvs.iter().map(to_stored).map(change).collect::<Vec<_>>();
    let content = match response {
        OpResponse::Get(get) => format!("get of {:?}, count {}, more {}", changed(&get.kvs), get.count, get.more),
        OpResponse::Put(put) => format!("put over {:?}", changed(put.prev_kv.as_slice())),
        OpResponse::Delete(delete) => format!("delete of {} keys, {:?}", delete.deleted, changed(&delete.prev_kvs)),
        OpResponse::Txn(txn) => {
            let parts: Vec<_> = txn.responses.iter().map(|part| describe(part, shift, change)).collect();
            format!("transaction, succeeded {}, [{}]", txn.succeeded, parts.join("; "))
        }
        other => panic!("an unknown operation: {other:?}"),
    };
    format!("{content} at {}", shift(revision_of(response)))
}

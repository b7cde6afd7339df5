//! The responses of the key-value calls.

use super::KeyValue;
use crate::api::Client;
use crate::api::output::FromValue;
use crate::common::error::Result;
use crate::common::memory;
use crate::types::kv::response::{KvResponse, Part, PartKind, Responder};
use crate::types::value::Value;

const WHAT: &str = "an answer";

/// Who has sent a response, and when. The ids and the term are 0 if no server has told them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct Header {
    /// The store's revision at the time of the response. After a write, it is the mod revision that the write gave. For
    /// a page of a scan and for a list of keys, it is the revision that all the keys show.
    pub revision: i64,
    /// The id of the cluster.
    pub cluster_id: u64,
    /// The id of the member.
    pub member_id: u64,
    /// The member's Raft term, which rises with each election.
    pub raft_term: u64,
}

/// The response to a get, or a page of a scan.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct GetResponse {
    /// Who has answered, and when.
    pub header: Header,
    /// The key-values that were found.
    pub kvs: Vec<KeyValue>,
    /// The number of keys in the range, whatever the limit and the filters.
    pub count: i64,
    /// Whether the limit has left out keys.
    pub more: bool,
}

/// The response to a get of a list of keys.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct GetManyResponse {
    /// Who has answered, and when.
    pub header: Header,
    /// For each key of the list its key-value, or `None` if it is missing.
    pub kvs: Vec<Option<KeyValue>>,
}

/// The response to a put.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct PutResponse {
    /// Who has answered, and when.
    pub header: Header,
    /// With the option `prev_kv`, the key-value that was replaced.
    pub prev_kv: Option<KeyValue>,
}

/// The response to a delete.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct DeleteResponse {
    /// Who has answered, and when.
    pub header: Header,
    /// The number of keys that were deleted.
    pub deleted: i64,
    /// With the option `prev_kv`, their key-values.
    pub prev_kvs: Vec<KeyValue>,
}

/// The response to a transaction.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct TxnResponse {
    /// Who has answered, and when.
    pub header: Header,
    /// Whether all comparisons held.
    pub succeeded: bool,
    /// The responses to the operations of the branch that ran, in their order.
    pub responses: Vec<OpResponse>,
}

/// The response to one operation of a transaction.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub enum OpResponse {
    /// That of a get.
    Get(GetResponse),
    /// That of a put.
    Put(PutResponse),
    /// That of a delete.
    Delete(DeleteResponse),
    /// That of a nested transaction.
    Txn(TxnResponse),
}

impl Header {
    pub(crate) fn of(response: &KvResponse, part: &Part) -> Header {
        let Responder { cluster_id, member_id, raft_term } = response.responder;
        Header { revision: part.revision, cluster_id, member_id, raft_term }
    }
}

impl GetResponse {
    pub(crate) fn of(response: &KvResponse, part: &Part) -> Result<GetResponse> {
        let kvs = key_values(response, part)?;
        Ok(GetResponse { header: Header::of(response, part), kvs, count: part.count, more: part.more })
    }
}

impl GetManyResponse {
    fn of(response: &KvResponse, part: &Part) -> Result<GetManyResponse> {
        let found =
            part.entries.iter().map(|entry| (entry.key.len > 0).then(|| KeyValue::new(&response.buffer, *entry)));
        Ok(GetManyResponse { header: Header::of(response, part), kvs: memory::collect(found, WHAT)? })
    }
}

impl PutResponse {
    fn of(response: &KvResponse, part: &Part) -> PutResponse {
        let prev_kv = part.entries.first().map(|entry| KeyValue::new(&response.buffer, *entry));
        PutResponse { header: Header::of(response, part), prev_kv }
    }
}

impl DeleteResponse {
    fn of(response: &KvResponse, part: &Part) -> Result<DeleteResponse> {
        let prev_kvs = key_values(response, part)?;
        Ok(DeleteResponse { header: Header::of(response, part), deleted: part.count, prev_kvs })
    }
}

impl TxnResponse {
    pub(crate) fn of(response: &KvResponse, part: &Part) -> Result<TxnResponse> {
        let mut responses = memory::vec_with_capacity(part.parts.len(), WHAT)?;
        for part in &part.parts {
            responses.push(match part.kind {
                PartKind::Get => OpResponse::Get(GetResponse::of(response, part)?),
                PartKind::Put => OpResponse::Put(PutResponse::of(response, part)),
                PartKind::Delete => OpResponse::Delete(DeleteResponse::of(response, part)?),
                // A compaction is never part of a transaction.
                PartKind::Txn | PartKind::Compact => OpResponse::Txn(TxnResponse::of(response, part)?),
            });
        }
        Ok(TxnResponse { header: Header::of(response, part), succeeded: part.succeeded, responses })
    }
}

fn key_values(response: &KvResponse, part: &Part) -> Result<Vec<KeyValue>> {
    memory::collect(part.entries.iter().map(|entry| KeyValue::new(&response.buffer, *entry)), WHAT)
}

/// Implements `FromValue` for types that are made from the root of a `KvResponse`.
macro_rules! from_response {
    ($($type:ty => $convert:expr;)*) => {$(
        impl FromValue for $type {
            type Raw = Box<KvResponse>;

            fn from_value(value: Value, _: &Client) -> Result<$type> {
                let response = Box::<KvResponse>::try_from(value)?;
                $convert(&response, &response.root)
            }
        }
    )*};
}

from_response! {
    Header => |response, part| Ok(Header::of(response, part));
    GetResponse => GetResponse::of;
    GetManyResponse => GetManyResponse::of;
    PutResponse => |response, part| Ok(PutResponse::of(response, part));
    DeleteResponse => DeleteResponse::of;
    TxnResponse => TxnResponse::of;
}

//! The results of both clients in one form. `tests/lib/go/v3/driver/answer.go` writes it as JSON.

use etcd_client::kv::{DeleteResponse, GetResponse, Header, KeyValue, OpResponse, PutResponse, TxnResponse};
use etcd_client::{Error, ErrorKind, Outcome};
use serde::Deserialize;

use super::operation::{Bytes, LEASES};

#[derive(Debug, PartialEq, Deserialize)]
#[serde(rename_all_fields = "PascalCase")]
pub(super) enum Answer {
    Response(Response),
    Done,
    /// A compare-and-swap found another state.
    Condition {
        revision: u64,
        current: Option<Entry>,
    },
    Refusal {
        code: i32,
        grpc_code: u32,
        message: String,
    },
    /// The client refused the arguments.
    Invalid,
    /// Any other failure, and any that may have been applied.
    Failure(String),
}

#[derive(Debug, PartialEq, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Response {
    pub(super) revision: i64,
    pub(super) succeeded: bool,
    pub(super) entries: Vec<Entry>,
    pub(super) count: i64,
    pub(super) more: bool,
    pub(super) parts: Vec<Response>,
}

#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Entry {
    pub(super) key: Bytes,
    pub(super) value: Bytes,
    pub(super) version: i64,
    pub(super) create_revision: i64,
    pub(super) mod_revision: i64,
    pub(super) lease: Lease,
}

#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(from = "i64")]
pub(super) enum Lease {
    #[default]
    None,
    Shared(i64),
    /// Its id differs between the servers. `Store` has its TTL and its key.
    OfOnePut,
}

/// All that a server holds.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Store {
    keys: Response,
    leases: Vec<String>,
}

impl Store {
    /// Our client revokes the leases that its puts have emptied, and Go's does not.
    pub(super) fn equals_but_for_revoked_leases(&self, of_go: &Store) -> bool {
        let mut only_of_go = of_go.leases.clone();
        for lease in &self.leases {
            let Some(position) = only_of_go.iter().position(|other| other == lease) else { return false };
            only_of_go.swap_remove(position);
        }
        self.keys == of_go.keys && only_of_go.iter().all(|lease| lease.ends_with(": []"))
    }
}

impl Answer {
    /// A word for the tally of a run.
    pub(super) fn kind(&self) -> String {
        match self {
            Answer::Response(response) if response.parts.iter().any(|part| !part.parts.is_empty()) => "nested",
            Answer::Response(response) if !response.succeeded => "else",
            Answer::Response(response) if !response.parts.is_empty() => "then",
            Answer::Response(response) if response.more => "more",
            Answer::Response(response) if !response.entries.is_empty() => "keys",
            Answer::Response(_) => "no keys",
            Answer::Done => "done",
            Answer::Condition { .. } => "condition",
            Answer::Refusal { code, .. } => return code.to_string(),
            Answer::Invalid => "invalid",
            Answer::Failure(_) => "failure",
        }
        .into()
    }
}

impl From<Error> for Answer {
    fn from(error: Error) -> Answer {
        match (error.kind(), error.outcome()) {
            (ErrorKind::InvalidArgument, Outcome::NotApplied) => Answer::Invalid,
            (ErrorKind::Condition, Outcome::NotApplied) => {
                Answer::Condition { revision: error.api_index().unwrap_or(0), current: error.kv().map(Entry::from) }
            }
            (ErrorKind::Api, Outcome::NotApplied) => Answer::Refusal {
                code: error.api_code().map_or(0, i32::from),
                grpc_code: error.grpc_code().unwrap_or(0),
                message: error.api_message().unwrap_or_default().to_owned(),
            },
            _ => Answer::Failure(format!("{error:?}")),
        }
    }
}

impl Response {
    /// The driver says of every response but a transaction's that it has succeeded.
    fn of(header: Header, kvs: impl IntoIterator<Item = KeyValue>) -> Response {
        let entries = kvs.into_iter().map(Entry::from).collect();
        Response { revision: header.revision, succeeded: true, entries, count: 0, more: false, parts: Vec::new() }
    }
}

impl From<GetResponse> for Response {
    fn from(get: GetResponse) -> Response {
        Response { count: get.count, more: get.more, ..Response::of(get.header, get.kvs) }
    }
}

impl From<PutResponse> for Response {
    fn from(put: PutResponse) -> Response {
        Response::of(put.header, put.prev_kv)
    }
}

impl From<DeleteResponse> for Response {
    fn from(delete: DeleteResponse) -> Response {
        Response { count: delete.deleted, ..Response::of(delete.header, delete.prev_kvs) }
    }
}

impl From<TxnResponse> for Response {
    fn from(txn: TxnResponse) -> Response {
        let parts = txn.responses.into_iter().map(Response::from).collect();
        Response { succeeded: txn.succeeded, parts, ..Response::of(txn.header, []) }
    }
}

impl From<OpResponse> for Response {
    fn from(response: OpResponse) -> Response {
        match response {
            OpResponse::Get(get) => get.into(),
            OpResponse::Put(put) => put.into(),
            OpResponse::Delete(delete) => delete.into(),
            OpResponse::Txn(txn) => txn.into(),
            other => panic!("no operation here is answered with {other:?}"),
        }
    }
}

impl From<KeyValue> for Entry {
    fn from(kv: KeyValue) -> Entry {
        Entry {
            key: kv.key().into(),
            value: kv.value().into(),
            version: kv.version(),
            create_revision: kv.create_revision(),
            mod_revision: kv.mod_revision(),
            lease: kv.lease().map_or(Lease::None, Lease::from),
        }
    }
}

impl From<i64> for Lease {
    fn from(id: i64) -> Lease {
        match id {
            0 => Lease::None,
            _ if LEASES.contains(&id) => Lease::Shared(id),
            _ => Lease::OfOnePut,
        }
    }
}

//! The results of both clients in one form. `tests/lib/go/v3/driver/answer.go` writes it as JSON.

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{KeyValue, KvResponse, KvResult};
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
        grpc_code: i32,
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

impl From<KvResult> for Answer {
    fn from(result: KvResult) -> Answer {
        let failure = match result {
            Ok(response) => return Answer::Response(response.into()),
            Err(failure) => failure,
        };
        match (failure.status, failure.outcome) {
            (ETCD_ERR_INVALID_ARGUMENT, ETCD_NOT_APPLIED) => Answer::Invalid,
            (ETCD_ERR_CONDITION, ETCD_NOT_APPLIED) => {
                Answer::Condition { revision: failure.api_index, current: failure.kv.map(|kv| (*kv).into()) }
            }
            (ETCD_ERR_API, ETCD_NOT_APPLIED) => Answer::Refusal {
                code: failure.api_code,
                grpc_code: failure.grpc_code,
                message: failure.api_message.unwrap_or_default(),
            },
            _ => Answer::Failure(format!("{failure:?}")),
        }
    }
}

impl From<KvResponse> for Response {
    fn from(KvResponse { revision, succeeded, kvs, count, more, parts }: KvResponse) -> Response {
        let entries = kvs.into_iter().map(Entry::from).collect();
        Response { revision, succeeded, entries, count, more, parts: parts.into_iter().map(Response::from).collect() }
    }
}

impl From<KeyValue> for Entry {
    fn from(KeyValue { key, value, version, create_revision, mod_revision, lease }: KeyValue) -> Entry {
        Entry { key: key.into(), value: value.into(), version, create_revision, mod_revision, lease: lease.into() }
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

//! What an operator has restricted: the rights of the clients' user, and the use of a connection.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::KeyRange;
use super::messages::request_op::Request;
use super::refusal::{Refusal, Result};
use super::service::Call;

/// Each load keeps to one of these, apart from its receipts.
const GRANTED_PREFIXES: [&str; 13] = [
    "small/",
    "large/",
    "counters/",
    "lock/",
    "free/",
    "services/",
    "leased/",
    "receipts/",
    "/",
    "first",
    "fenced",
    "recovered",
    "new/",
];

/// Of this directory of the keys API, the user has rights on the contents alone.
const CONTENTS_ONLY: &str = "/contents";

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rules {
    /// Whether the user may use only the prefixes of the loads. It has no effect on a cluster without users.
    pub has_narrow_rights: bool,
    /// `--max-concurrent-streams`.
    pub max_streams: Option<u32>,
    /// `MaxConnectionAge` of grpc-go: a GOAWAY comes after this time, and the accepted streams may go on.
    pub max_age_ms: Option<u64>,
}

impl Call {
    /// `isRangeOpPermitted` in `auth/range_perm_cache.go`.
    pub(super) fn check_range(&self, key: &Bytes, end: &Bytes) -> Result<()> {
        let covers = |granted: KeyRange| granted.contains(key) && **end != [0] && *end <= granted.end;
        let is_narrow = self.etcd.rules.get().has_narrow_rights && self.has_auth();
        let is_granted =
            !is_narrow || (key != CONTENTS_ONLY && GRANTED_PREFIXES.into_iter().map(KeyRange::prefix).any(covers));
        if is_granted { Ok(()) } else { Err(Refusal::PERMISSION_DENIED) }
    }

    /// Both branches are checked: `CheckTxnAuth` in `etcdserver/txn`.
    pub(super) fn check_rights(&self, request: &Request) -> Result<()> {
        match request {
            Request::RequestRange(get) => self.check_range(&get.key, &get.range_end),
            Request::RequestPut(put) => self.check_range(&put.key, &Bytes::new()),
            Request::RequestDeleteRange(delete) => self.check_range(&delete.key, &delete.range_end),
            Request::RequestTxn(txn) => {
                txn.compare.iter().try_for_each(|compare| self.check_range(&compare.key, &compare.range_end))?;
                let mut requests = txn.success.iter().chain(&txn.failure).flat_map(|operation| &operation.request);
                requests.try_for_each(|request| match request {
                    Request::RequestTxn(_) if !self.etcd.version.checks_nested_permissions() => Ok(()),
                    _ => self.check_rights(request),
                })
            }
        }
    }
}

//! The errors of keys calls: v2's store errors with their codes and causes, and advice on v3's limits and permissions.
//! The depth of a key is limited too: a transaction may check every ancestor directory by its full name, and etcd limits
//! the number of its operations.

use std::borrow::Cow;

use super::call::KeysCall;
use super::tree_key::TreeKey;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::{Effect, Error, Quoted, ServerError};
use crate::common::memory;
use crate::common::status::Status;
use crate::net::grpc::status::{Code, Refusal};
use crate::types::api_code;
use crate::v3::endpoint_attempt::{AttemptError, Result};
use crate::v3::refusal;
use crate::v3::refusal::is_auth_failure;
use crate::v3::refusal_code::RefusalCode;
use crate::v3::wire::messages::{Compare, TxnRequest, TxnResponse};
use crate::v3::wire::method;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoreError {
    code: i32,
    cause: String,
}

impl StoreError {
    pub fn not_found(tree_key: &TreeKey) -> StoreError {
        StoreError::new(100, tree_key.key())
    }

    pub fn compare_failed(cause: String) -> StoreError {
        StoreError { code: 101, cause }
    }

    pub fn not_a_file(tree_key: &TreeKey) -> StoreError {
        StoreError::new(102, tree_key.key())
    }

    pub fn not_a_directory(tree_key: &TreeKey) -> StoreError {
        StoreError::new(104, tree_key.key())
    }

    pub fn exists(tree_key: &TreeKey) -> StoreError {
        StoreError::new(105, tree_key.key())
    }

    pub fn root_is_read_only() -> StoreError {
        StoreError::new(107, "/")
    }

    pub fn not_empty(tree_key: &TreeKey) -> StoreError {
        StoreError::new(108, tree_key.key())
    }

    /// v2 gives no cause for this error.
    pub fn root_is_not_a_file() -> StoreError {
        StoreError::new(102, "")
    }

    pub fn refresh_with_a_value() -> StoreError {
        StoreError::new(211, "A value was provided on a refresh")
    }

    pub fn refresh_without_ttl() -> StoreError {
        StoreError::new(212, "No TTL value set")
    }

    /// A watch needs index `wanted`, but the history begins at `first`.
    pub fn cleared(first: u64, wanted: u64) -> StoreError {
        StoreError { code: 401, cause: format!("the requested history has been cleared [{first}/{wanted}]") }
    }

    pub fn is_not_found(&self) -> bool {
        self.code == 100
    }

    fn new(code: i32, cause: &str) -> StoreError {
        StoreError { code, cause: cause.to_owned() }
    }

    /// Converts to the caller's error. `index` is the store's index.
    pub fn at(self, endpoint: &Endpoint, index: u64) -> Error {
        self.at_url(endpoint.url(), index)
    }

    fn at_url(self, url: &str, index: u64) -> Error {
        let StoreError { code, cause } = self;
        let server = ServerError { code, message: api_code::message(code).to_owned(), cause, index };
        api_code::store_refusal(server, url).with_http_status(api_code::http_status(code))
    }
}

/// The error for a request that v3 refuses and v2 would have accepted: the server's text, with advice for known limits.
pub fn with_limit_advice(refusal: Refusal, endpoint: &Endpoint, tree_key: &TreeKey) -> Error {
    let advice: Cow<'_, str> = if RefusalCode::TooManyOps.is(&refusal) {
        let depth = tree_key.depth();
        format!("the key lies in {depth} directories; etcd takes some 60, unless its --max-txn-ops allows more").into()
    } else if let Some(advice) = refusal::size_advice(&refusal) {
        advice.into()
    } else if refusal.message.contains("request is too large") {
        "etcd v3 takes 1.5 MiB in one request, unless its --max-request-bytes says otherwise".into()
    } else if RefusalCode::NoSpace.is(&refusal) {
        "the store is full: compact and defragment it, then disarm its alarm (etcdctl alarm disarm); unlike v2, v3 \
         keeps every old value unless etcd runs with --auto-compaction-retention"
            .into()
    } else {
        return refusal::refused(refusal, endpoint, Status::Api);
    };
    let is_too_large = RefusalCode::RequestTooLarge.is(&refusal);
    let error = refusal::refused(refusal, endpoint, Status::Api);
    let error = error.with_message(format!("{}; {advice}", error.message()));
    if is_too_large { error.with_api_code(api_code::INVALID_FORM) } else { error }
}

/// Adds v3's more specific reason, and the least that the role needs: a call looks at its key as a file and as a directory.
pub fn with_permission_hint(error: Error, refusal: &Refusal, tree_key: &TreeKey, effect: Effect) -> Error {
    let mut hint = "check user name, password and the role's permissions; where they end at a prefix, name it by \
                    «etcd_config_set_v3_root», and the keys as seen from there"
        .to_owned();
    if refusal.code == Code::PERMISSION_DENIED && !tree_key.is_root() {
        let access = if effect.is_write() { "read and write" } else { "read" };
        let key = tree_key.file();
        let prefix = tree_key.directory();
        hint += &format!(
            "; over v3, the role needs to {access} the key {} and the prefix {}",
            Quoted(&key),
            Quoted(&prefix)
        );
    }
    let text = refusal::auth_failure_message(refusal, error.endpoint().unwrap_or_default(), &hint);
    error.with_message(text).with_grpc_code(refusal.code.0)
}

/// v2's single error for a user that is missing, unknown or lacks a permission. None for other refusals.
pub fn unauthorized(refusal: &Refusal) -> Option<StoreError> {
    is_auth_failure(refusal).then(|| StoreError::new(110, "Insufficient credentials"))
}

/// The error of a refused watch. A missing permission is reported as on v2, without an index.
pub fn watch_error(refusal: &Refusal, error: &Error, tree_key: &TreeKey) -> Error {
    let Some(store_error) = unauthorized(refusal) else { return error.clone() };
    with_permission_hint(store_error.at_url(error.endpoint().unwrap_or_default(), 0), refusal, tree_key, Effect::Read)
        .with_list(error.list().to_vec())
}

/// The same for a read that checks a watcher's history, whose error has a code of the v3 API.
pub fn history_read_error(error: Error, tree_key: &TreeKey) -> Error {
    let Some(server) = error.server().filter(|server| server.code != api_code::UNAUTHORIZED) else { return error };
    watch_error(&Refusal::new(Code(error.grpc_code()), &server.message), &error, tree_key)
}

/// etcd's default for `--max-txn-ops`.
const USUAL_MAX_OPERATIONS: usize = 128;

impl KeysCall<'_> {
    /// Refuses a key before building a lookup that etcd would refuse. That has two operations for each level.
    pub async fn refuse_too_deep(&self) -> Result<()> {
        self.require_operations(2 * (self.tree_key.depth() + 1)).await
    }

    /// A tree could grow level by level, until a write no longer fits beside its lookup. `depth` is that of the new key.
    pub async fn refuse_too_deep_to_create(&self, depth: usize) -> Result<()> {
        self.require_operations(2 * (depth + 1) + 1).await
    }

    async fn require_operations(&self, count: usize) -> Result<()> {
        if count <= USUAL_MAX_OPERATIONS { Ok(()) } else { Box::pin(self.try_operations(count)).await }
    }

    /// Sends as many empty comparisons. If the server accepts their number, it refuses them for being empty.
    async fn try_operations(&self, count: usize) -> Result<()> {
        let compare = memory::collect((0..count).map(|_| Compare::default()), "a request")?;
        match self
            .attempt
            .send_auxiliary::<TxnResponse>(method::TXN, &TxnRequest { compare, ..Default::default() })
            .await
        {
            Err(AttemptError::Refused(refusal)) if !RefusalCode::TooManyOps.is(&refusal) => Ok(()),
            response => response.map(drop),
        }
    }
}

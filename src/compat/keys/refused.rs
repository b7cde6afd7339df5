//! What v2's store refuses, in its codes and with its causes.

use std::borrow::Cow;

use super::depth::is_too_deep;
use super::tree_key::TreeKey;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::{Error, ServerError};
use crate::common::status::Status;
use crate::net::grpc::status::Refusal;
use crate::types::api_code;
use crate::v3;
use crate::v3::refusal::is_for_rights;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoreError {
    code: i32,
    cause: String,
}

impl StoreError {
    pub fn not_found(place: &TreeKey) -> StoreError {
        StoreError::with(100, place.key())
    }

    pub fn not_as_compared(cause: String) -> StoreError {
        StoreError { code: 101, cause }
    }

    pub fn not_a_file(place: &TreeKey) -> StoreError {
        StoreError::with(102, place.key())
    }

    pub fn not_a_directory(place: &TreeKey) -> StoreError {
        StoreError::with(104, place.key())
    }

    pub fn exists(place: &TreeKey) -> StoreError {
        StoreError::with(105, place.key())
    }

    pub fn is_the_root() -> StoreError {
        StoreError::with(107, "/")
    }

    pub fn not_empty(place: &TreeKey) -> StoreError {
        StoreError::with(108, place.key())
    }

    /// v2 names no cause then.
    pub fn root_is_no_file() -> StoreError {
        StoreError::with(102, "")
    }

    pub fn refresh_with_a_value() -> StoreError {
        StoreError::with(211, "A value was provided on a refresh")
    }

    pub fn refresh_without_ttl() -> StoreError {
        StoreError::with(212, "No TTL value set")
    }

    /// History that a watch wanted, which begins at `first`.
    pub fn cleared(first: u64, wanted: u64) -> StoreError {
        StoreError { code: 401, cause: format!("the requested history has been cleared [{first}/{wanted}]") }
    }

    pub fn is_not_found(&self) -> bool {
        self.code == 100
    }

    fn with(code: i32, cause: &str) -> StoreError {
        StoreError { code, cause: cause.to_owned() }
    }

    /// What whoever called gets. `index` is that of the store.
    pub fn at(self, endpoint: &Endpoint, index: u64) -> Error {
        self.at_url(endpoint.url(), index)
    }

    fn at_url(self, url: &str, index: u64) -> Error {
        let StoreError { code, cause } = self;
        let server = ServerError { code, message: api_code::message(code).to_owned(), cause, index };
        api_code::refused_by_the_store(server, url).with_http_status(api_code::http_status(code))
    }
}

/// What v3 refuses and v2 would not have: the server's words, and what to do.
pub fn limited(refusal: Refusal, endpoint: &Endpoint, place: &TreeKey) -> Error {
    let says = |part: &str| refusal.message.contains(part);
    let advice: Cow<'_, str> = if is_too_deep(&refusal.message) {
        let depth = place.depth();
        format!("the key lies in {depth} directories; etcd takes some 42, unless its --max-txn-ops allows more").into()
    } else if let Some(most) = most_bytes(&refusal.message) {
        format!("this server takes {most} bytes in one request, as its --max-request-bytes says").into()
    } else if says("request is too large") {
        "etcd v3 takes 1.5 MiB in one request, unless its --max-request-bytes says otherwise".into()
    } else if says("database space exceeded") {
        "the store is full: compact and defragment it, then disarm its alarm (etcdctl alarm disarm)".into()
    } else {
        return v3::refusal::refused(refusal, endpoint, Status::Api);
    };
    let error = v3::refusal::refused(refusal, endpoint, Status::Api);
    error.with_message(format!("{}; {advice}", error.message()))
}

/// The --max-request-bytes of a server that refuses a longer message: `received message larger than max (9000000 vs. 2097152)`.
fn most_bytes(refusal: &str) -> Option<usize> {
    /// What etcd allows for the rest of a message.
    const OVERHEAD: usize = 512 << 10;
    let (_, numbers) = refusal.split_once("message larger than max (")?;
    let most: usize = numbers.split_once(" vs. ")?.1.trim_end_matches(')').parse().ok()?;
    most.checked_sub(OVERHEAD)
}

/// v3 tells more than v2, and asks for more: a call looks at the directories above its key.
pub fn with_a_hint(refused: Error, refusal: &Refusal) -> Error {
    let hint = "check user name, password and the role's permissions; where they end at a prefix, name it by \
                etcd_config_set_v3_root, and the keys as seen from there";
    refused.with_message(v3::refusal::cause_first(refusal, refused.endpoint().unwrap_or_default(), hint))
}

/// A user without the right to do it: v2 says it in one way, whether the user is missing, unknown or weak.
pub fn lacks_rights(refusal: &Refusal) -> Option<StoreError> {
    is_for_rights(refusal).then(|| StoreError::with(110, "Insufficient credentials"))
}

/// The error of a refused watch. Missing rights are reported as v2 reports them, without an index.
pub fn of_watch(refusal: &Refusal, error: &Error) -> Error {
    let Some(refused) = lacks_rights(refusal) else { return error.clone() };
    with_a_hint(refused.at_url(error.endpoint().unwrap_or_default(), 0), refusal).with_list(error.list().to_vec())
}

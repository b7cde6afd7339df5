//! A hint about keys that are outside the tree because they have no leading slash. `etcdctl put foo bar` creates one,
//! but a get of `foo` reads `/foo`.

use std::sync::atomic::Ordering;

use bytes::Bytes;

use super::call::KeysCall;
use super::refused::StoreError;
use super::tree_key::TreeKey;
use crate::net::grpc::status::{Code, Refusal};
use crate::v3::endpoint_session::Interrupted;
use crate::v3::messages::{RangeRequest, RequestOp, ResponseHeader};
use crate::v3::txn::{Responses, read, read_first};

/// Longer or deeper keys get no hint, because their lookup leaves no room in the transaction.
const MAX_KEY_LENGTH: usize = 256;

/// The reads for the hint. They are appended to the lookup's transaction.
pub fn requests(call: KeysCall<'_>) -> Vec<RequestOp> {
    let key = call.tree_key.without_slash().filter(|key| key.len() <= MAX_KEY_LENGTH && key.matches('/').count() < 16);
    match key {
        Some(key) if !call.state.is_outside_forbidden.load(Ordering::Relaxed) => {
            let itself =
                RangeRequest { key: Bytes::copy_from_slice(key.as_bytes()), keys_only: true, ..Default::default() };
            vec![read(itself), read_first(format!("{key}/").into(), format!("{key}0").into())]
        }
        _ => Vec::new(),
    }
}

/// Whether the transaction was refused for a missing permission. If so, the client omits these reads from now on.
pub fn is_forbidden(call: KeysCall<'_>, refusal: &Refusal) -> bool {
    let is_forbidden = refusal.code == Code::PERMISSION_DENIED;
    if is_forbidden {
        call.state.is_outside_forbidden.store(true, Ordering::Relaxed);
    }
    is_forbidden
}

/// The error of a failed lookup, with a hint if the key exists without its leading slash.
pub fn refuse(
    call: KeysCall<'_>,
    store_error: StoreError,
    header: &ResponseHeader,
    responses: &mut Responses,
) -> Interrupted {
    let hint = if store_error.is_not_found() { hint(call.tree_key, responses) } else { None };
    match (call.refuse(store_error, header), hint) {
        (Interrupted::Answered(error), Some(hint)) => {
            Interrupted::Answered(error.with_message(format!("{}; {hint}", error.message())))
        }
        (interrupted, _) => interrupted,
    }
}

fn hint(tree_key: &TreeKey, responses: &mut Responses) -> Option<String> {
    let key = tree_key.without_slash()?;
    let (itself, below) = (responses.read_one().ok()?, responses.read_one().ok()?);
    let (what, command) = match (itself, below) {
        (Some(_), _) => (format!("a key '{key}'"), format!("etcdctl get {key}")),
        (None, Some(_)) => (format!("keys that begin with '{key}/'"), format!("etcdctl get --prefix {key}/")),
        (None, None) => return None,
    };
    Some(format!(
        "etcd has {what}, without a slash in front and so outside of this tree; '{command}' shows what is there"
    ))
}

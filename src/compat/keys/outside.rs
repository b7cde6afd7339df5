//! Keys that are in no directory, since no slash begins them: `etcdctl put foo bar` makes one, and a get of `foo` asks for `/foo`.

use std::sync::atomic::Ordering;

use bytes::Bytes;

use super::call::KeysCall;
use super::refused::StoreError;
use super::tree_key::TreeKey;
use crate::net::grpc::status::{Code, Refusal};
use crate::v3::endpoint_session::Interrupted;
use crate::v3::messages::{RangeRequest, RequestOp, ResponseHeader};
use crate::v3::txn::{Answers, read, read_first};

/// A key below many directories leaves no room in the transaction.
const LONGEST: usize = 256;

/// They go along with the question what there is at the key, after all others.
pub fn requests(call: KeysCall<'_>) -> Vec<RequestOp> {
    let key = call.place.without_slash().filter(|key| key.len() <= LONGEST && key.matches('/').count() < 16);
    match key {
        Some(key) if !call.state.is_kept_inside.load(Ordering::Relaxed) => {
            let itself =
                RangeRequest { key: Bytes::copy_from_slice(key.as_bytes()), keys_only: true, ..Default::default() };
            vec![read(itself), read_first(format!("{key}/").into(), format!("{key}0").into())]
        }
        _ => Vec::new(),
    }
}

/// Whether the transaction was refused for a user who may see a part of the tree alone: it goes without them from then on.
pub fn is_forbidden(call: KeysCall<'_>, refusal: &Refusal) -> bool {
    let is_forbidden = refusal.code == Code::PERMISSION_DENIED;
    if is_forbidden {
        call.state.is_kept_inside.store(true, Ordering::Relaxed);
    }
    is_forbidden
}

/// What whoever finds nothing in the tree is told, with a hint where there is something without the slash.
pub fn refuse(call: KeysCall<'_>, refused: StoreError, header: &ResponseHeader, answers: &mut Answers) -> Interrupted {
    let hint = if refused.is_not_found() { hint(call.place, answers) } else { None };
    match (call.refuse(refused, header), hint) {
        (Interrupted::Answered(error), Some(hint)) => {
            Interrupted::Answered(error.with_message(format!("{}; {hint}", error.message())))
        }
        (stop, _) => stop,
    }
}

fn hint(place: &TreeKey, answers: &mut Answers) -> Option<String> {
    let key = place.without_slash()?;
    let (itself, below) = (answers.read_one().ok()?, answers.read_one().ok()?);
    let (what, command) = match (itself, below) {
        (Some(_), _) => (format!("a key '{key}'"), format!("etcdctl get {key}")),
        (None, Some(_)) => (format!("keys that begin with '{key}/'"), format!("etcdctl get --prefix {key}/")),
        (None, None) => return None,
    };
    Some(format!(
        "etcd has {what}, without a slash in front and so outside of this tree; '{command}' shows what is there"
    ))
}

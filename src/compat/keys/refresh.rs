//! A refresh extends a key's TTL: the key keeps its value and gets a new index, and watchers see no event.
//!
//! etcd has no renewal with a condition, so it takes three steps. The read comes first, because a refused refresh must renew
//! nothing. The new index comes last, because other clients conclude from it that the key was renewed.

use super::call::{Change, KeysCall};
use super::conditions::{SetKind, directory_ttl_error, mismatch};
use super::lease::{Lease, Reason};
use super::lookup::Found;
use super::refused::StoreError;
use super::{lease, lookup};
use crate::compat::txn::{Responses, put, read_one, was_changed_at};
use crate::types::keys::{SetOptions, Ttl};
use crate::types::value::Value;
use crate::v3::endpoint_attempt::Result;
use crate::v3::wire::messages::{KeyValue, PutRequest, RequestOp, ResponseHeader, TxnRequest, TxnResponse};
use crate::v3::wire::method;

pub async fn refresh(call: KeysCall<'_>, kind: SetKind, ttl: Ttl, options: &SetOptions) -> Result<Value> {
    loop {
        let (current, file) = fetch_file(call, kind, options).await?;
        let renewed =
            if lease::is_ours(file.lease) { lease::renew(call.attempt, file.lease, ttl).await? } else { None };
        let lease = match renewed {
            // The TTL counts from the start of the call, so the read can be the proof.
            Some(lease) if lease.is_proven_by(&current) => Lease { renewal: None, ..lease },
            _ => lease::grant(call, ttl, Reason::Refresh).await?,
        };
        // Retry if the key has changed since it was read.
        if let Some((header, node)) = attach_lease(call, &file, lease).await? {
            let wants_nodes = !options.no_value_on_success;
            let change = Change {
                action: kind.action(),
                node: wants_nodes.then_some(node),
                was_removed: false,
                previous: wants_nodes.then_some(file),
            };
            return call.report(&header, change, Some(lease)).await;
        }
    }
}

/// Reads the file to refresh and checks the conditions.
async fn fetch_file(call: KeysCall<'_>, kind: SetKind, options: &SetOptions) -> Result<(ResponseHeader, KeyValue)> {
    let tree_key = call.tree_key;
    let (header, found) = find(call).await?;
    let store_error = match found {
        Found::Nothing(store_error) => store_error,
        Found::Directory(_) if kind == SetKind::Update => return Err(directory_ttl_error(tree_key)),
        Found::Directory(_) => StoreError::not_a_file(tree_key),
        Found::File(file) => {
            let (value, index) = (options.prev_value.as_deref(), options.prev_index);
            match mismatch(&file, value.filter(|_| !options.dir), index)? {
                Some(store_error) => store_error,
                None => return Ok((header, file)),
            }
        }
    };
    Err(call.refuse(store_error, &header))
}

async fn find(call: KeysCall<'_>) -> Result<(ResponseHeader, Found)> {
    let (header, mut responses) = read(call, vec![read_one(call.tree_key.file())]).await?;
    if let Some(file) = responses.read_one()? {
        return Ok((header, Found::File(file)));
    }
    let (header, mut responses) = read(call, lookup::for_write(call).await?).await?;
    Ok((header, lookup::found(call, &mut responses)?))
}

async fn read(call: KeysCall<'_>, success: Vec<RequestOp>) -> Result<(ResponseHeader, Responses)> {
    let response: TxnResponse =
        call.attempt.send_auxiliary(method::TXN, &TxnRequest { success, ..Default::default() }).await?;
    Ok((response.header.unwrap_or_default(), Responses::new(response)))
}

/// Attaches the lease to the key. That raises its index, which shows other clients that it is kept alive. Returns None
/// if the key has changed meanwhile.
async fn attach_lease(call: KeysCall<'_>, file: &KeyValue, lease: Lease) -> Result<Option<(ResponseHeader, KeyValue)>> {
    let key = file.key.clone();
    let request = TxnRequest {
        compare: vec![was_changed_at(key.clone(), file.mod_revision)],
        success: vec![put(PutRequest { key, lease: lease.id, ignore_value: true, ..Default::default() })],
        failure: Vec::new(),
    };
    let result = call.send_txn(&request).await;
    let was_refused = match &result {
        Ok((_, response)) => !response.succeeded,
        Err(attempt_error) => attempt_error.is_not_applied(),
    };
    if was_refused && lease.id != file.lease {
        lease::release_unused(call.attempt, &call.state.spare_leases, lease);
    }
    let (header, response) = result?;
    let node = KeyValue { mod_revision: header.revision, lease: lease.id, ..file.clone() };
    Ok(response.succeeded.then_some((header, node)))
}

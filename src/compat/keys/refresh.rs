//! Refresh: extends a key's TTL. The key keeps its value and gets a new index, and watchers see no event.

use super::call::{Change, KeysCall};
use super::conditions::{SetKind, directory_ttl_error, mismatch};
use super::lease::{Lease, Reason};
use super::lifetimes::Lifetimes;
use super::lookup::Found;
use super::refused::StoreError;
use super::{lease, lookup};
use crate::types::keys::{SetOptions, Ttl};
use crate::types::value::Value;
use crate::v3::endpoint_session::Result;
use crate::v3::lease::is_proven;
use crate::v3::messages::{KeyValue, PutRequest, ResponseHeader, TxnRequest, TxnResponse};
use crate::v3::method;
use crate::v3::txn::{Responses, put, was_changed_at};

pub async fn refresh(call: KeysCall<'_>, kind: SetKind, ttl: Ttl, options: &SetOptions) -> Result<Value> {
    loop {
        let (current, file) = fetch_file(call, kind, options).await?;
        let renewed =
            if lease::is_ours(file.lease) { lease::renew(call.session, file.lease, ttl).await? } else { None };
        let lease = match renewed {
            // The TTL counts from the start of the call, so the read can be the proof.
            Some((lease, header)) if is_proven(&header, &current) => lease,
            _ => lease::grant(call.session, &call.state.spare_leases, ttl, Reason::Refresh).await?,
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
            return call.report(&header, change, Lifetimes::from_granted(lease)).await;
        }
    }
}

/// Reads the file to refresh and checks the conditions.
async fn fetch_file(call: KeysCall<'_>, kind: SetKind, options: &SetOptions) -> Result<(ResponseHeader, KeyValue)> {
    let tree_key = call.tree_key;
    call.refuse_too_deep().await?;
    let request = TxnRequest { success: lookup::existence_requests(tree_key), ..Default::default() };
    let mut response: TxnResponse = call.session.send_auxiliary(method::TXN, &request).await?;
    let header = response.header.take().unwrap_or_default();
    let store_error = match lookup::found(tree_key, &mut Responses::new(response))? {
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
        Err(interrupted) => interrupted.is_not_applied(),
    };
    if was_refused && lease.id != file.lease {
        lease::release_unused(call.session, &call.state.spare_leases, lease);
    }
    let (header, response) = result?;
    let node = KeyValue { mod_revision: header.revision, lease: lease.id, ..file.clone() };
    Ok(response.succeeded.then_some((header, node)))
}

//! A refresh: the key keeps its value and lives longer, with a new index, and nobody who watches hears of it.

use super::call::{Change, KeysCall};
use super::lease::{Lease, Reason};
use super::lifetimes::Lifetimes;
use super::lookup::Found;
use super::refused::StoreError;
use super::set::{Kind, differs, no_ttl_of_directories};
use super::{lease, lookup};
use crate::types::keys::{SetOptions, Ttl};
use crate::types::value::Value;
use crate::v3;
use crate::v3::endpoint_session::Result;
use crate::v3::messages::{KeyValue, PutRequest, ResponseHeader, TxnRequest, TxnResponse};
use crate::v3::txn::{Answers, put, was_changed_at};

pub async fn refresh(call: KeysCall<'_>, kind: Kind, ttl: Ttl, options: &SetOptions) -> Result<Value> {
    loop {
        let file = find(call, kind, options).await?;
        let kept = if lease::is_ours(file.lease) { lease::renew(call.session, file.lease, ttl).await? } else { None };
        let lease = match kept {
            Some(lease) => lease,
            None => lease::grant(call.session, &call.state.spare_leases, ttl, Reason::Refresh).await?,
        };
        // Otherwise the key has changed since it was looked at.
        if let Some((header, node)) = change(call, &file, lease).await? {
            let wants_nodes = !options.no_value_on_success;
            let change = Change {
                action: kind.action(),
                node: wants_nodes.then_some(node),
                was_removed: false,
                previous: wants_nodes.then_some(file),
            };
            return call.report(&header, change, Lifetimes::of_new(lease)).await;
        }
    }
}

/// The file that is to be refreshed.
async fn find(call: KeysCall<'_>, kind: Kind, options: &SetOptions) -> Result<KeyValue> {
    let place = call.place;
    call.refuse_too_deep().await?;
    let request = TxnRequest { success: lookup::requests_of_existence(place), ..Default::default() };
    let mut answer: TxnResponse = call.session.send_auxiliary(v3::method::TXN, &request).await?;
    let header = answer.header.take().unwrap_or_default();
    let refused = match lookup::found(place, &mut Answers::of(answer))? {
        Found::Nothing(refused) => refused,
        Found::Directory(_) if kind == Kind::Update => return Err(no_ttl_of_directories(place)),
        Found::Directory(_) => StoreError::not_a_file(place),
        Found::File(file) => {
            let (value, index) = (options.prev_value.as_deref(), options.prev_index);
            match differs(&file, value.filter(|_| !options.dir), index)? {
                Some(refused) => refused,
                None => return Ok(file),
            }
        }
    };
    Err(call.refuse(refused, &header))
}

/// Gives the key its lease, which raises its index, by which others know that somebody cares for it. None where the key has changed
/// meanwhile.
async fn change(call: KeysCall<'_>, file: &KeyValue, lease: Lease) -> Result<Option<(ResponseHeader, KeyValue)>> {
    let key = file.key.clone();
    let request = TxnRequest {
        compare: vec![was_changed_at(key.clone(), file.mod_revision)],
        success: vec![put(PutRequest { key, lease: lease.id, ignore_value: true, ..Default::default() })],
        failure: Vec::new(),
    };
    let decided = call.send_txn(&request).await;
    let is_in_vain = match &decided {
        Ok((_, answer)) => !answer.succeeded,
        Err(stop) => stop.excludes_the_write(),
    };
    if is_in_vain && lease.id != file.lease {
        lease::give_back_unused(call.session, &call.state.spare_leases, lease);
    }
    let (header, answer) = decided?;
    let node = KeyValue { mod_revision: header.revision, lease: lease.id, ..file.clone() };
    Ok(answer.succeeded.then_some((header, node)))
}

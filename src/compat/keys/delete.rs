//! Delete and compare-and-delete.

use bytes::Bytes;

use super::call::{Change, KeysCall};
use super::conditions::{comparisons, expected_value, mismatch};
use super::deleted_tree;
use super::format;
use super::reach::{Found, Goal, Reach, Subject, as_marker};
use super::refused::StoreError;
use super::tree_key::TreeKey;
use crate::compat::txn::{Responses, delete, delete_all, exists, is_empty, read_first, with_compared_reads};
use crate::types::keys::DeleteOptions;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::Result;
use crate::v3::wire::messages::{KeyValue, ResponseHeader, TxnRequest};

pub async fn run(call: KeysCall<'_>, options: &DeleteOptions) -> Result<Value> {
    if call.tree_key.is_root() {
        let store_error =
            if compares(options) { StoreError::root_is_not_a_file() } else { StoreError::root_is_read_only() };
        return Err(call.refuse_root(store_error).await);
    }
    call.refuse_too_deep().await?;
    let change = apply(call, options).await?;
    call.report(change, None).await
}

fn compares(options: &DeleteOptions) -> bool {
    options.prev_value.is_some() || options.prev_index != 0
}

async fn apply(call: KeysCall<'_>, options: &DeleteOptions) -> Result<Change> {
    let key = call.tree_key;
    let takes_directory = (options.dir || options.recursive) && !compares(options);
    let mut reach = Reach::new(call, Goal::Delete, Subject::of(call, takes_directory));
    let expected_value = expected_value(options.prev_value.as_deref())?;
    loop {
        let (header, response) = reach.send(call, |reach| txn(key, options, expected_value.clone(), reach)).await?;
        let was_file = response.succeeded;
        let mut responses = Responses::new(response);
        if was_file {
            let action = if compares(options) { "compareAndDelete" } else { "delete" };
            return Ok(removal(action, header, responses.delete()?.prev_kvs.pop()));
        }
        let Some(found) = reach.examine(&mut responses)? else { continue };
        let store_error = match found {
            Found::Nothing(store_error) => store_error,
            Found::File(file) => mismatch(&file, options.prev_value.as_deref(), options.prev_index)?,
            Found::Directory(_) if !takes_directory => StoreError::not_a_file(key),
            // The branch that has found the tree has also deleted it.
            Found::Directory(first) if options.recursive => {
                call.attempt.progress.mark_applied();
                let count = responses.last_delete()?.deleted;
                if count > 1 || first.key != key.directory() {
                    Box::pin(deleted_tree::release_leases(call, header.revision, count)).await;
                }
                return Ok(removal("delete", header, Some(as_marker(key, first))));
            }
            Found::Directory(_) => match Box::pin(delete_empty_directory(call)).await? {
                Some(change) => return Ok(change),
                None => continue,
            },
        };
        return Err(call.refuse(store_error, &header));
    }
}

fn txn(key: &TreeKey, options: &DeleteOptions, expected_value: Option<Bytes>, reach: &Reach) -> TxnRequest {
    let mut otherwise = reach.lookup();
    if options.recursive && !compares(options) && reach.has_directory() {
        otherwise.push(delete_all(key.directory(), key.end()));
    }
    let mut compare = reach.conditions();
    if !reach.has_file() {
        return TxnRequest { compare, success: Vec::new(), failure: otherwise };
    }
    compare.extend(comparisons(key, expected_value, options.prev_index));
    TxnRequest { compare, success: vec![delete(key.file())], failure: otherwise }
}

/// Returns None if the directory has gone since it was found.
async fn delete_empty_directory(call: KeysCall<'_>) -> Result<Option<Change>> {
    let key = call.tree_key;
    // An older server would ignore the range of the comparison.
    call.require_current_server().await?;
    let request = TxnRequest {
        compare: vec![exists(key.directory()), is_empty(format::after(&key.directory()), key.end())],
        success: vec![delete(key.directory())],
        failure: vec![read_first(key.directory(), key.end())],
    };
    let (header, response) = call.send_txn(&with_compared_reads(request)).await?;
    if response.succeeded {
        return Ok(Some(removal("delete", header, Responses::new(response).delete()?.prev_kvs.pop())));
    }
    match Responses::new(response).read_one()? {
        Some(_) => Err(call.refuse(StoreError::not_empty(key), &header)),
        None => Ok(None),
    }
}

fn removal(action: &'static str, header: ResponseHeader, previous: Option<KeyValue>) -> Change {
    let node = KeyValue {
        mod_revision: header.revision,
        lease: 0,
        value: Bytes::new(),
        ..previous.clone().unwrap_or_default()
    };
    Change { action, header, node, was_removed: true, previous }
}

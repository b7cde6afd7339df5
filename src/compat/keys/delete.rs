//! Delete and compare-and-delete: one transaction each.

use super::call::{Change, KeysCall};
use super::conditions::{comparisons, expected_value, mismatch};
use super::lookup;
use super::lookup::Found;
use super::refused::StoreError;
use super::tree_key::TreeKey;
use crate::compat::txn::{Responses, delete, delete_all, exists, is_empty, nested};
use crate::types::keys::DeleteOptions;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::Result;
use crate::v3::wire::messages::{KeyValue, RequestOp, ResponseHeader, TxnRequest};

pub async fn run(call: KeysCall<'_>, options: &DeleteOptions) -> Result<Value> {
    let tree_key = call.tree_key;
    let compares = options.prev_value.is_some() || options.prev_index != 0;
    if tree_key.is_root() {
        let store_error = if compares { StoreError::root_is_not_a_file() } else { StoreError::root_is_read_only() };
        return Err(call.refuse_root(store_error).await);
    }
    if compares { compare_and_delete(call, options).await } else { delete_unconditionally(call, options).await }
}

async fn compare_and_delete(call: KeysCall<'_>, options: &DeleteOptions) -> Result<Value> {
    let tree_key = call.tree_key;
    let mut compare = vec![exists(tree_key.file())];
    compare.extend(comparisons(tree_key, expected_value(options.prev_value.as_deref())?, options.prev_index));
    let failure = lookup::for_write(call).await?;
    let request = TxnRequest { compare, success: vec![delete(tree_key.file())], failure };
    let (header, response) = call.send_txn(&request).await?;
    let succeeded = response.succeeded;
    let mut responses = Responses::new(response);
    if succeeded {
        return report_deleted(call, "compareAndDelete", &header, responses.delete()?.prev_kvs.into_iter().next())
            .await;
    }
    let store_error = match lookup::found(call, &mut responses)? {
        Found::Nothing(store_error) => store_error,
        Found::File(file) => mismatch(&file, options.prev_value.as_deref(), options.prev_index)?
            .unwrap_or_else(|| StoreError::compare_failed(String::new())),
        Found::Directory(_) => StoreError::not_a_file(tree_key),
    };
    Err(call.refuse(store_error, &header))
}

async fn delete_unconditionally(call: KeysCall<'_>, options: &DeleteOptions) -> Result<Value> {
    let tree_key = call.tree_key;
    // Runs if the key is not a file.
    let mut otherwise = lookup::for_write(call).await?;
    if options.recursive {
        otherwise.push(delete_all(tree_key.directory(), tree_key.end()));
    } else if options.dir {
        otherwise = vec![delete_empty_directory(tree_key, otherwise)];
    }
    let compare = vec![exists(tree_key.file())];
    let request = TxnRequest { compare, success: vec![delete(tree_key.file())], failure: otherwise };
    let (header, response) = call.send_txn(&request).await?;
    let succeeded = response.succeeded;
    let mut responses = Responses::new(response);
    if succeeded {
        return report_deleted(call, "delete", &header, responses.delete()?.prev_kvs.into_iter().next()).await;
    }
    if options.dir && !options.recursive {
        let response = responses.nested()?;
        let was_empty = response.succeeded;
        responses = Responses::new(response);
        if was_empty {
            return report_deleted(call, "delete", &header, responses.delete()?.prev_kvs.into_iter().next()).await;
        }
    }
    let store_error = match lookup::found(call, &mut responses)? {
        Found::Nothing(store_error) => store_error,
        Found::Directory(inside) if options.recursive => {
            let first = inside.kvs.into_iter().next().unwrap_or_default();
            return report_deleted(call, "delete", &header, Some(KeyValue { key: tree_key.directory(), ..first }))
                .await;
        }
        Found::Directory(_) if options.dir => StoreError::not_empty(tree_key),
        Found::Directory(_) | Found::File(_) => StoreError::not_a_file(tree_key),
    };
    Err(call.refuse(store_error, &header))
}

fn delete_empty_directory(tree_key: &TreeKey, otherwise: Vec<RequestOp>) -> RequestOp {
    let after_marker = [&tree_key.directory()[..], b"\0"].concat();
    nested(TxnRequest {
        compare: vec![exists(tree_key.directory()), is_empty(after_marker.into(), tree_key.end())],
        success: vec![delete(tree_key.directory())],
        failure: otherwise,
    })
}

async fn report_deleted(
    call: KeysCall<'_>,
    action: &'static str,
    header: &ResponseHeader,
    previous: Option<KeyValue>,
) -> Result<Value> {
    let node = previous.as_ref().map(|previous| KeyValue {
        mod_revision: header.revision,
        lease: 0,
        value: Default::default(),
        ..previous.clone()
    });
    // The lease is left to expire or be reused, because watches use it to distinguish a delete from an expiry.
    call.report(header, Change { action, node, was_removed: true, previous }, None).await
}

//! Delete and compare-and-delete: one transaction each.

use super::call::{Change, KeysCall};
use super::lifetimes::Lifetimes;
use super::lookup;
use super::lookup::Found;
use super::refused::StoreError;
use super::set::{compared, comparisons, differs};
use super::tree_key::TreeKey;
use crate::types::keys::DeleteOptions;
use crate::types::value::Value;
use crate::v3::endpoint_session::Result;
use crate::v3::messages::{KeyValue, RequestOp, ResponseHeader, TxnRequest};
use crate::v3::txn::{Answers, delete, delete_all, exists, is_empty, nested, read_first};

pub async fn run(call: KeysCall<'_>, options: &DeleteOptions) -> Result<Value> {
    let place = call.place;
    let compares = options.prev_value.is_some() || options.prev_index != 0;
    if place.is_root() {
        let refused = if compares { StoreError::root_is_no_file() } else { StoreError::is_the_root() };
        return Err(call.refuse_at_the_root(refused).await);
    }
    call.refuse_too_deep().await?;
    if compares { compare_and_delete(call, options).await } else { delete_it(call, options).await }
}

async fn compare_and_delete(call: KeysCall<'_>, options: &DeleteOptions) -> Result<Value> {
    let place = call.place;
    let mut compare = vec![exists(place.file())];
    compare.extend(comparisons(place, compared(options.prev_value.as_deref())?, options.prev_index));
    let failure = lookup::requests_of_existence(place);
    let request = TxnRequest { compare, success: vec![delete(place.file())], failure };
    let (header, answer) = call.send_txn(&request).await?;
    let succeeded = answer.succeeded;
    let mut answers = Answers::of(answer);
    if succeeded {
        return deleted(call, "compareAndDelete", &header, answers.delete()?.prev_kvs.into_iter().next()).await;
    }
    let refused = match lookup::found(place, &mut answers)? {
        Found::Nothing(refused) => refused,
        Found::File(file) => differs(&file, options.prev_value.as_deref(), options.prev_index)?
            .unwrap_or_else(|| StoreError::not_as_compared(String::new())),
        Found::Directory(_) => StoreError::not_a_file(place),
    };
    Err(call.refuse(refused, &header))
}

async fn delete_it(call: KeysCall<'_>, options: &DeleteOptions) -> Result<Value> {
    let place = call.place;
    // Where there is no file.
    let otherwise = match (options.recursive, options.dir) {
        (true, _) => delete_directory_with_all(place),
        (false, true) => vec![delete_empty_directory(place)],
        (false, false) => lookup::requests_of_existence(place),
    };
    let compare = vec![exists(place.file())];
    let request = TxnRequest { compare, success: vec![delete(place.file())], failure: otherwise };
    let (header, answer) = call.send_txn(&request).await?;
    let succeeded = answer.succeeded;
    let mut answers = Answers::of(answer);
    if succeeded {
        return deleted(call, "delete", &header, answers.delete()?.prev_kvs.into_iter().next()).await;
    }
    if options.dir && !options.recursive {
        let answer = answers.nested()?;
        let was_empty = answer.succeeded;
        answers = Answers::of(answer);
        if was_empty {
            return deleted(call, "delete", &header, answers.delete()?.prev_kvs.into_iter().next()).await;
        }
    }
    let refused = match lookup::found(place, &mut answers)? {
        Found::Nothing(refused) => refused,
        Found::Directory(inside) if options.recursive => {
            let first = inside.kvs.into_iter().next().unwrap_or_default();
            return deleted(call, "delete", &header, Some(KeyValue { key: place.directory(), ..first })).await;
        }
        Found::Directory(_) if options.dir => StoreError::not_empty(place),
        Found::Directory(_) | Found::File(_) => StoreError::not_a_file(place),
    };
    Err(call.refuse(refused, &header))
}

/// Its answers begin as those of `lookup`.
fn delete_directory_with_all(place: &TreeKey) -> Vec<RequestOp> {
    let mut requests = lookup::requests_of_existence(place);
    requests.push(delete_all(place.directory(), place.end()));
    requests
}

fn delete_empty_directory(place: &TreeKey) -> RequestOp {
    let behind_the_marker = [&place.directory()[..], b"\0"].concat();
    nested(TxnRequest {
        compare: vec![exists(place.directory()), is_empty(behind_the_marker.into(), place.end())],
        success: vec![delete(place.directory())],
        failure: lookup::requests(place, read_first(place.directory(), place.end())),
    })
}

async fn deleted(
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
    // Its lease is left to end by itself, or taken again: a watch tells by it whether a key was deleted or has expired.
    call.report(header, Change { action, node, was_removed: true, previous }, Lifetimes::default()).await
}

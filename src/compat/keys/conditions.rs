//! The conditions of v2's writes as v3 comparisons. A *lookup* reads the key and its ancestors at one revision, and so
//! determines the v2 error code of a call that has failed.

use bytes::Bytes;

use super::refused::StoreError;
use super::tree_key::TreeKey;
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::status::Status;
use crate::compat::txn::{Responses, has_value, is_empty, is_missing, read, read_first, read_one, was_changed_at};
use crate::types::keys::{PREV_VALUE_LABEL, PrevExist, SetOptions};
use crate::v3::endpoint_attempt::AttemptError;
use crate::v3::wire::decode;
use crate::v3::wire::messages::{Compare, KeyValue, RangeRequest, RangeResponse, RequestOp};

/// The v2 action that a set's conditions select.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SetKind {
    Set,
    Create,
    Update,
    CompareAndSwap,
}

impl SetKind {
    pub fn of(options: &SetOptions) -> SetKind {
        // A directory has no value to compare with.
        let compares = options.prev_index != 0 || (options.prev_value.is_some() && !options.dir);
        match options.prev_exist {
            PrevExist::NoExist => SetKind::Create,
            _ if compares => SetKind::CompareAndSwap,
            PrevExist::Exist => SetKind::Update,
            PrevExist::Ignore => SetKind::Set,
        }
    }

    pub fn action(self) -> &'static str {
        match self {
            SetKind::Set => "set",
            SetKind::Create => "create",
            SetKind::Update => "update",
            SetKind::CompareAndSwap => "compareAndSwap",
        }
    }
}

pub fn no_files_above(tree_key: &TreeKey) -> Vec<Compare> {
    tree_key.ancestors().map(|above| is_missing(above.file())).collect()
}

/// The marker is compared first, so that the server need not scan a directory that has one.
pub fn no_directory(tree_key: &TreeKey) -> [Compare; 2] {
    [is_missing(tree_key.directory()), is_empty(tree_key.directory(), tree_key.end())]
}

/// Copies the expected value for use in a request.
pub fn expected_value(value: Option<&[u8]>) -> Result<Option<Bytes>> {
    value.map(|value| memory::copy_bytes(value, PREV_VALUE_LABEL).map(Bytes::from)).transpose()
}

pub fn comparisons(tree_key: &TreeKey, value: Option<Bytes>, index: u64) -> Vec<Compare> {
    let value = value.map(|value| has_value(tree_key.file(), value));
    // An index beyond v3's range matches no key.
    let revision = (index != 0).then(|| i64::try_from(index).unwrap_or(i64::MAX));
    value.into_iter().chain(revision.map(|revision| was_changed_at(tree_key.file(), revision))).collect()
}

/// The v2 error for a failed comparison, or None if the file matches.
pub fn mismatch(file: &KeyValue, value: Option<&[u8]>, index: u64) -> Result<Option<StoreError>> {
    const CAUSE: &str = "the two values that differ";
    let modified = decode::index(file.mod_revision);
    let wrong_value = value.filter(|value| *value != file.value);
    let wrong_index = (index != 0 && index != modified).then(|| format!("[{index} != {modified}]"));
    let cause = match (wrong_value, wrong_index) {
        (None, None) => return Ok(None),
        (None, Some(wrong_index)) => wrong_index,
        (Some(value), wrong_index) => {
            let (wanted, found) = (memory::lossy(value, CAUSE)?, memory::lossy(&file.value, CAUSE)?);
            let separator = if wrong_index.is_some() { " " } else { "" };
            memory::concat(&["[", &wanted, " != ", &found, "]", separator, &wrong_index.unwrap_or_default()], CAUSE)?
        }
    };
    Ok(Some(StoreError::compare_failed(cause)))
}

pub fn directory_ttl_error(tree_key: &TreeKey) -> AttemptError {
    let text = format!(
        "directories have no TTL on etcd v3, and {} is one; give the TTL to the keys in it, which a directory outlives",
        tree_key.key()
    );
    AttemptError::Answered(Error::new(Status::Unsupported, text))
}

/// The kind of node at a key.
pub enum Found {
    File(KeyValue),
    /// Holds the requested part of its contents, starting with its marker if it has one.
    Directory(RangeResponse),
    /// The key is missing, or one of its ancestors is a file.
    Nothing(StoreError),
}

/// Two requests for each directory above the key, and two for the key itself.
pub fn lookup_requests(tree_key: &TreeKey, inside: RequestOp) -> Vec<RequestOp> {
    let above =
        tree_key.ancestors().flat_map(|above| [read_one_key(&above), read_first(above.directory(), above.end())]);
    let mut requests: Vec<_> = above.collect();
    if !tree_key.is_root() {
        requests.push(read_one(tree_key.file()));
    }
    requests.push(inside);
    requests
}

/// Like `lookup_requests`, but reads only enough of a directory to know that it exists.
pub fn existence_requests(tree_key: &TreeKey) -> Vec<RequestOp> {
    lookup_requests(tree_key, read_first(tree_key.directory(), tree_key.end()))
}

fn read_one_key(tree_key: &TreeKey) -> RequestOp {
    read(RangeRequest { key: tree_key.file(), keys_only: true, ..Default::default() })
}

/// Interprets the responses to `lookup_requests`.
pub fn found(tree_key: &TreeKey, responses: &mut Responses) -> Result<Found> {
    let mut ancestor_error = None;
    for above in tree_key.ancestors() {
        let (file, inside) = (responses.read_one()?, responses.read_one()?);
        let store_error = match (file, inside) {
            (Some(_), _) => StoreError::not_a_directory(&above),
            (None, None) => StoreError::not_found(&above),
            (None, Some(_)) => continue,
        };
        ancestor_error = ancestor_error.or(Some(store_error));
    }
    let file = if tree_key.is_root() { None } else { responses.read_one()? };
    let inside = responses.read()?;
    Ok(match (ancestor_error, file) {
        (Some(store_error), _) => Found::Nothing(store_error),
        (None, Some(file)) => Found::File(file),
        // The root always exists.
        (None, None) if !inside.kvs.is_empty() || tree_key.is_root() => Found::Directory(inside),
        (None, None) => Found::Nothing(StoreError::not_found(tree_key)),
    })
}

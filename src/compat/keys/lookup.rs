//! Reads a key and its ancestors at one revision. The result determines the v2 error code of a failed call.

use super::refused::StoreError;
use super::tree_key::TreeKey;
use crate::common::error::Result;
use crate::v3::messages::{KeyValue, RangeRequest, RangeResponse, RequestOp};
use crate::v3::txn::{Responses, read, read_first, read_one};

/// The kind of node at a key.
pub enum Found {
    File(KeyValue),
    /// Holds the requested part of its contents, starting with its marker if it has one.
    Directory(RangeResponse),
    /// The key is missing, or one of its ancestors is a file.
    Nothing(StoreError),
}

/// Two requests for each directory above the key, and two for the key itself.
pub fn requests(tree_key: &TreeKey, inside: RequestOp) -> Vec<RequestOp> {
    let above =
        tree_key.ancestors().flat_map(|above| [read_one_key(&above), read_first(above.directory(), above.end())]);
    let mut requests: Vec<_> = above.collect();
    if !tree_key.is_root() {
        requests.push(read_one(tree_key.file()));
    }
    requests.push(inside);
    requests
}

/// Like `requests`, but reads only enough of a directory to know that it exists.
pub fn existence_requests(tree_key: &TreeKey) -> Vec<RequestOp> {
    requests(tree_key, read_first(tree_key.directory(), tree_key.end()))
}

fn read_one_key(tree_key: &TreeKey) -> RequestOp {
    read(RangeRequest { key: tree_key.file(), keys_only: true, ..Default::default() })
}

/// Interprets the responses to `requests`.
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

//! A *lookup* reads a key and its ancestors at one revision, and so determines the v2 error code of a call.
//!
//! etcd counts all keys of a range, even for a limit of 1. So a directory is found by its marker, and its range is read only
//! if it has none. A write leaves that choice to nested transactions. Those would make a read a proposal, so a read assumes
//! the markers, and is repeated if one is missing.

use std::sync::atomic::Ordering;

use super::call::KeysCall;
use super::refused::StoreError;
use super::tree_key::TreeKey;
use crate::common::error::Result;
use crate::compat::txn::{Responses, exists, nested, read_first, read_key, read_one};
use crate::rt::future::BoxFuture;
use crate::v3::endpoint_attempt;
use crate::v3::features::Feature;
use crate::v3::wire::messages::{KeyValue, RangeResponse, RequestOp, TxnRequest};

/// The kind of node at a key.
pub enum Found {
    File(KeyValue),
    /// Holds the requested part of its contents, starting with its marker if it has one.
    Directory(RangeResponse),
    /// The key is missing, or one of its ancestors is a file.
    Nothing(StoreError),
}

/// The lookup in the transaction of a write. It reads only the first key of a directory.
#[inline(never)]
pub fn for_write(call: KeysCall<'_>) -> BoxFuture<'_, endpoint_attempt::Result<Vec<RequestOp>>> {
    Box::pin(async move {
        call.refuse_too_deep().await?;
        let first_key = if may_nest(call).await { by_marker_or_range } else { by_range };
        Ok(requests(call.tree_key, &first_key, first_key(call.tree_key)))
    })
}

/// Nested transactions need etcd 3.3. Asking for the release is worth a round trip only once a lookup was needed.
async fn may_nest(KeysCall { attempt, state, .. }: KeysCall<'_>) -> bool {
    if state.has_write_looked_up.load(Ordering::Relaxed) {
        // Without an answer, the flat lookup does.
        drop(Box::pin(attempt.release()).await);
    }
    attempt.api.state.releases.has(attempt.endpoint.origin(), Feature::KeysOverV3)
}

/// The lookup of a read, which assumes that the upper `marked` ancestors have markers. `inside` reads the key as a directory.
pub fn for_read(tree_key: &TreeKey, marked: usize, inside: RequestOp) -> Vec<RequestOp> {
    let first_key =
        |above: &TreeKey| if above.depth() < marked { read_key(above.directory()) } else { by_range(above) };
    requests(tree_key, &first_key, inside)
}

/// Two requests for each directory above the key, and two for the key itself.
fn requests(tree_key: &TreeKey, first_key: &dyn Fn(&TreeKey) -> RequestOp, inside: RequestOp) -> Vec<RequestOp> {
    let mut requests: Vec<_> =
        tree_key.ancestors().flat_map(|above| [read_key(above.file()), first_key(&above)]).collect();
    if !tree_key.is_root() {
        requests.push(read_one(tree_key.file()));
    }
    requests.push(inside);
    requests
}

fn by_range(directory: &TreeKey) -> RequestOp {
    read_first(directory.directory(), directory.end())
}

fn by_marker_or_range(directory: &TreeKey) -> RequestOp {
    let marker = directory.directory();
    let (compare, success) = (vec![exists(marker.clone())], vec![read_key(marker)]);
    nested(TxnRequest { compare, success, failure: vec![by_range(directory)] })
}

/// The responses to a lookup.
pub struct Lookup {
    pub file: Option<KeyValue>,
    inside: RangeResponse,
    /// The topmost ancestor that is a file.
    file_above: Option<TreeKey>,
    /// How many ancestors, from the top, are known to exist.
    pub existing: usize,
}

impl Lookup {
    pub fn read(tree_key: &TreeKey, responses: &mut Responses) -> Result<Lookup> {
        let (mut file_above, mut existing) = (None, 0);
        for (count, above) in (1..).zip(tree_key.ancestors()) {
            let (file, inside) = (responses.read_one()?, responses.read_one()?);
            existing = if inside.is_some() { count } else { existing };
            file_above = file_above.or(file.map(|_| above));
        }
        let file = if tree_key.is_root() { None } else { responses.read_one()? };
        let inside = responses.read()?;
        // Any key proves the directories above it, and below a file they make no difference.
        if file.is_some() || !inside.kvs.is_empty() || file_above.is_some() {
            existing = tree_key.depth();
        }
        Ok(Lookup { file, inside, file_above, existing })
    }

    pub fn found(self, tree_key: &TreeKey) -> Found {
        match (self.file_above, self.file) {
            (Some(above), _) => Found::Nothing(StoreError::not_a_directory(&above)),
            (None, Some(file)) => Found::File(file),
            // The root always exists.
            (None, None) if !self.inside.kvs.is_empty() || tree_key.is_root() => Found::Directory(self.inside),
            (None, None) => {
                let missing = tree_key.ancestors().nth(self.existing);
                Found::Nothing(StoreError::not_found(missing.as_ref().unwrap_or(tree_key)))
            }
        }
    }
}

/// Interprets the responses to `for_write`.
pub fn found(KeysCall { tree_key, state, .. }: KeysCall<'_>, responses: &mut Responses) -> Result<Found> {
    state.has_write_looked_up.store(true, Ordering::Relaxed);
    Ok(Lookup::read(tree_key, responses)?.found(tree_key))
}

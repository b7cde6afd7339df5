//! What there is at a key and on the way to it, at one moment: from it follows why a write was refused, in the codes of v2.

use super::refused::StoreError;
use super::tree_key::TreeKey;
use crate::common::error::Result;
use crate::v3::messages::{KeyValue, RangeResponse, RequestOp};
use crate::v3::txn::{Answers, read_first, read_one};

/// What there is at a key.
pub enum Found {
    File(KeyValue),
    /// With what was asked for of its inside, which begins with its marker where it has one.
    Directory(RangeResponse),
    /// Neither, or a file on the way to it.
    Nothing(StoreError),
}

/// Two requests for each directory above the key, and two for the key itself.
pub fn requests(place: &TreeKey, inside: RequestOp) -> Vec<RequestOp> {
    let above = place.ancestors().flat_map(|above| [read_one_key(&above), read_first(above.directory(), above.end())]);
    let mut requests: Vec<_> = above.collect();
    if !place.is_root() {
        requests.push(read_one(place.file()));
    }
    requests.push(inside);
    requests
}

/// For whoever wants to know no more of a directory than that it is there.
pub fn requests_of_existence(place: &TreeKey) -> Vec<RequestOp> {
    requests(place, read_first(place.directory(), place.end()))
}

fn read_one_key(place: &TreeKey) -> RequestOp {
    use crate::v3::messages::RangeRequest;
    crate::v3::txn::read(RangeRequest { key: place.file(), keys_only: true, ..Default::default() })
}

/// Reads the answers to `requests`.
pub fn found(place: &TreeKey, answers: &mut Answers) -> Result<Found> {
    let mut on_the_way = None;
    for above in place.ancestors() {
        let (file, inside) = (answers.read_one()?, answers.read_one()?);
        let refused = match (file, inside) {
            (Some(_), _) => StoreError::not_a_directory(&above),
            (None, None) => StoreError::not_found(&above),
            (None, Some(_)) => continue,
        };
        on_the_way = on_the_way.or(Some(refused));
    }
    let file = if place.is_root() { None } else { answers.read_one()? };
    let inside = answers.read()?;
    Ok(match (on_the_way, file) {
        (Some(refused), _) => Found::Nothing(refused),
        (None, Some(file)) => Found::File(file),
        // The root is always there.
        (None, None) if !inside.kvs.is_empty() || place.is_root() => Found::Directory(inside),
        (None, None) => Found::Nothing(StoreError::not_found(place)),
    })
}

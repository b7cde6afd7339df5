//! How deep a key may lie. A transaction looks at each directory above it, with its whole name, and etcd takes a limited number of
//! operations in one.

use super::call::KeysCall;
use super::tree_key::TreeKey;
use crate::common::memory;
use crate::v3;
use crate::v3::endpoint_session::{Interrupted, Result};
use crate::v3::messages::{Compare, TxnRequest, TxnResponse};

impl KeysCall<'_> {
    /// Refuses a key that lies too deep before the request is made, which would be as long as all names above it together. The server
    /// says so of a transaction with as many operations that are empty; where it takes their number, it refuses them for that.
    pub async fn refuse_too_deep(&self) -> Result<()> {
        if names_above(self.place) <= memory::LARGE {
            return Ok(());
        }
        // A lookup has two for each directory.
        let compare = memory::collected((0..2 * self.place.depth()).map(|_| Compare::default()), "a request")?;
        match self
            .session
            .send_auxiliary::<TxnResponse>(v3::method::TXN, &TxnRequest { compare, ..Default::default() })
            .await
        {
            Err(Interrupted::Refused(refusal)) if !is_too_deep(&refusal.message) => Ok(()),
            answer => answer.map(drop),
        }
    }
}

/// Whether the server refuses a transaction for the number of its operations.
pub fn is_too_deep(refusal: &str) -> bool {
    refusal.contains("too many operations in txn")
}

/// How long the names of all directories above the key are together.
fn names_above(place: &TreeKey) -> usize {
    place.key().match_indices('/').map(|(slash, _)| slash).sum()
}

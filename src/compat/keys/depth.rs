//! The limit on the depth of a key. A transaction checks every ancestor directory by its full name, and etcd limits the
//! number of operations in a transaction.

use super::call::KeysCall;
use super::tree_key::TreeKey;
use crate::common::memory;
use crate::v3::endpoint_session::{Interrupted, Result};
use crate::v3::messages::{Compare, TxnRequest, TxnResponse};
use crate::v3::method;

impl KeysCall<'_> {
    /// Refuses a key that is too deep before building its request, which would contain the names of all ancestors. The
    /// test is a transaction with as many empty operations. If the server accepts their number, it refuses them for
    /// being empty.
    pub async fn refuse_too_deep(&self) -> Result<()> {
        if ancestor_names_length(self.tree_key) <= memory::LARGE {
            return Ok(());
        }
        // A lookup has two operations per directory.
        let compare = memory::collect((0..2 * self.tree_key.depth()).map(|_| Compare::default()), "a request")?;
        match self
            .session
            .send_auxiliary::<TxnResponse>(method::TXN, &TxnRequest { compare, ..Default::default() })
            .await
        {
            Err(Interrupted::Refused(refusal)) if !is_too_deep(&refusal.message) => Ok(()),
            response => response.map(drop),
        }
    }
}

/// Whether the server refused a transaction for having too many operations.
pub fn is_too_deep(refusal: &str) -> bool {
    refusal.contains("too many operations in txn")
}

/// The total length of the names of the key's ancestors.
fn ancestor_names_length(tree_key: &TreeKey) -> usize {
    tree_key.key().match_indices('/').map(|(slash, _)| slash).sum()
}

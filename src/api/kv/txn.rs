//! Builds transactions. Their fence comes from a lock, so `coordination` sets it.

use std::fmt;

use super::{DeleteOptions, GetOptions, PutOptions};
use crate::api::values::Refusal;
use crate::common::error::{Quoted, Result};
use crate::types::kv::operation::{Action, Operand, Operation, Relation};
use crate::types::kv::range::{KeyRange, RangeEnd};
use crate::types::kv::txn;

/// A transaction for [`Kv::commit`](super::Kv::commit), which reports the first step that was refused.
///
/// Build it in the order in which it runs: comparisons, the operations to run if all of them hold,
/// [`otherwise`](Txn::otherwise), and the operations to run if not. Each part may be missing.
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// use etcd_client::kv::{Compare, OpResponse, Relation, Txn};
///
/// let claim = Txn::new()
///     .when(Compare::version("owner", Relation::Equal, 0))
///     .put("owner", "ann")
///     .otherwise()
///     .get("owner");
/// assert!(client.kv().commit(&claim).wait()?.succeeded);
///
/// let again = client.kv().commit(&claim).wait()?;
/// assert!(matches!(&again.responses[..], [OpResponse::Get(owner)] if owner.kvs[0].value() == b"ann"));
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[derive(Clone, Default)]
#[must_use]
pub struct Txn {
    pub(crate) raw: txn::Txn,
    refusal: Refusal,
}

impl Txn {
    /// An empty transaction.
    pub fn new() -> Txn {
        Txn::default()
    }

    /// Adds a comparison. All of them come before the first operation.
    pub fn when(self, compare: Compare) -> Txn {
        let end = compare.end.as_deref().map_or(RangeEnd::Prefix, RangeEnd::Key);
        self.change("«etcd_kv_txn_if»", |txn| {
            txn.add_comparison(&compare.key, end, compare.relation, compare.operand, &compare.value)
        })
    }

    /// Adds a get to the current branch. It sees the writes that precede it.
    pub fn get(self, key: impl AsRef<[u8]>) -> Txn {
        self.get_with(key, &GetOptions::new())
    }

    /// Adds a get with options.
    pub fn get_with(self, key: impl AsRef<[u8]>, options: &GetOptions) -> Txn {
        self.change("«etcd_kv_txn_get»", |txn| txn.add_get(key.as_ref(), options))
    }

    /// Adds a put to the current branch.
    pub fn put(self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Txn {
        self.put_with(key, value, &PutOptions::new())
    }

    /// Adds a put with options, other than `prev_revision` and `lock`.
    pub fn put_with(self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>, options: &PutOptions) -> Txn {
        self.change("«etcd_kv_txn_put»", |txn| txn.add_put(key.as_ref(), value.as_ref(), options))
    }

    /// Adds a delete to the current branch.
    pub fn delete(self, key: impl AsRef<[u8]>) -> Txn {
        self.delete_with(key, &DeleteOptions::new())
    }

    /// Adds a delete with options, other than `prev_revision` and `lock`.
    pub fn delete_with(self, key: impl AsRef<[u8]>, options: &DeleteOptions) -> Txn {
        self.change("«etcd_kv_txn_delete»", |txn| txn.add_delete(key.as_ref(), options))
    }

    /// Adds a copy of `nested` to the current branch. Its comparisons see the store as it was before the outermost
    /// transaction.
    pub fn nested(self, nested: &Txn) -> Txn {
        self.change("«etcd_kv_txn_txn»", |txn| txn.add_nested(nested))
    }

    /// Starts the second branch: the operations that follow run if a comparison does not hold.
    pub fn otherwise(self) -> Txn {
        self.change("«etcd_kv_txn_else»", Txn::start_else)
    }
}

impl Txn {
    pub(crate) fn add_comparison(
        &mut self,
        key: &[u8],
        end: RangeEnd<'_>,
        relation: Relation,
        operand: Operand,
        value: &[u8],
    ) -> Result<()> {
        self.raw.add(&Operation { action: Action::Compare(relation, operand), range: KeyRange::new(key, end)?, value })
    }

    pub(crate) fn add_get(&mut self, key: &[u8], options: &GetOptions) -> Result<()> {
        self.raw.add(&options.get(key)?)
    }

    pub(crate) fn add_put(&mut self, key: &[u8], value: &[u8], options: &PutOptions) -> Result<()> {
        self.raw.add_write(&options.put(key, value)?)
    }

    pub(crate) fn add_delete(&mut self, key: &[u8], options: &DeleteOptions) -> Result<()> {
        self.raw.add_write(&options.delete(key)?)
    }

    pub(crate) fn add_nested(&mut self, nested: &Txn) -> Result<()> {
        self.raw.add_nested(nested.checked()?)
    }

    pub(crate) fn add_own_copy(&mut self) -> Result<()> {
        self.raw.add_nested(&self.raw.try_clone()?)
    }

    pub(crate) fn start_else(&mut self) -> Result<()> {
        self.raw.start_else()
    }

    pub(crate) fn checked(&self) -> Result<&txn::Txn> {
        self.refusal.check()?;
        Ok(&self.raw)
    }

    pub(crate) fn change(mut self, method: &str, change: impl FnOnce(&mut Txn) -> Result<()>) -> Txn {
        let result = change(&mut self);
        self.refusal.note_step(method, result);
        self
    }
}

/// Omits the steps, because a value may be a secret.
impl fmt::Debug for Txn {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Txn").finish_non_exhaustive()
    }
}

/// A comparison for [`Txn::when`]. The numbers of a missing key are all 0.
#[derive(Clone)]
#[must_use]
pub struct Compare {
    key: Vec<u8>,
    /// None for a prefix, and empty for one key.
    end: Option<Vec<u8>>,
    relation: Relation,
    operand: Operand,
    value: Vec<u8>,
}

impl Compare {
    /// Compares the number of puts since the key was created.
    pub fn version(key: impl AsRef<[u8]>, relation: Relation, version: i64) -> Compare {
        Compare::new(key.as_ref(), relation, Operand::Version(version))
    }

    /// Compares the revision that created the key.
    pub fn create_revision(key: impl AsRef<[u8]>, relation: Relation, revision: i64) -> Compare {
        Compare::new(key.as_ref(), relation, Operand::CreateRevision(revision))
    }

    /// Compares the revision that last changed the key.
    pub fn mod_revision(key: impl AsRef<[u8]>, relation: Relation, revision: i64) -> Compare {
        Compare::new(key.as_ref(), relation, Operand::ModRevision(revision))
    }

    /// Compares the id of the key's lease, which is 0 for a permanent key.
    pub fn lease(key: impl AsRef<[u8]>, relation: Relation, lease: i64) -> Compare {
        Compare::new(key.as_ref(), relation, Operand::Lease(lease))
    }

    /// Compares the key's value, in byte order. For a missing key it never holds, not even with [`Relation::NotEqual`].
    pub fn value(key: impl AsRef<[u8]>, relation: Relation, value: impl AsRef<[u8]>) -> Compare {
        Compare { value: value.as_ref().to_vec(), ..Compare::new(key.as_ref(), relation, Operand::Value) }
    }

    /// The comparison must hold for all keys that begin with the key. No keys compare like a missing key.
    pub fn prefix(self) -> Compare {
        Compare { end: None, ..self }
    }

    /// The comparison must hold for all keys from the key up to but excluding `end`.
    pub fn range_end(self, end: impl AsRef<[u8]>) -> Compare {
        Compare { end: Some(end.as_ref().to_vec()), ..self }
    }

    fn new(key: &[u8], relation: Relation, operand: Operand) -> Compare {
        Compare { key: key.to_vec(), end: Some(Vec::new()), relation, operand, value: Vec::new() }
    }
}

/// Omits the value, which may be a secret.
impl fmt::Debug for Compare {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("Compare")
            .field("key", &format_args!("{}", Quoted(&self.key)))
            .field("relation", &self.relation)
            .field("operand", &self.operand)
            .finish_non_exhaustive()
    }
}

//! The conditions of v2's writes as v3 comparisons.

use bytes::Bytes;

use super::refused::StoreError;
use super::tree_key::TreeKey;
use crate::common::error::Result;
use crate::common::memory;
use crate::compat::txn::{has_value, is_empty, is_missing, was_changed_at};
use crate::types::keys::{PREV_VALUE_LABEL, PrevExist, SetOptions};
use crate::v3::wire::decode;
use crate::v3::wire::messages::{Compare, KeyValue};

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

/// Whether the `comparisons` hold for this file.
pub fn is_met(file: &KeyValue, value: Option<&[u8]>, index: u64) -> bool {
    value.is_none_or(|value| value == file.value) && (index == 0 || index == decode::index(file.mod_revision))
}

/// The v2 error for a failed comparison.
pub fn mismatch(file: &KeyValue, value: Option<&[u8]>, index: u64) -> Result<StoreError> {
    const CAUSE: &str = "the two values that differ";
    let modified = decode::index(file.mod_revision);
    let wrong_value = value.filter(|value| *value != file.value);
    let wrong_index = (index != 0 && index != modified).then(|| format!("[{index} != {modified}]"));
    let cause = match (wrong_value, wrong_index) {
        (None, wrong_index) => wrong_index.unwrap_or_default(),
        (Some(value), wrong_index) => {
            let (wanted, found) = (memory::lossy(value, CAUSE)?, memory::lossy(&file.value, CAUSE)?);
            let separator = if wrong_index.is_some() { " " } else { "" };
            memory::concat(&["[", &wanted, " != ", &found, "]", separator, &wrong_index.unwrap_or_default()], CAUSE)?
        }
    };
    Ok(StoreError::compare_failed(cause))
}

//! Converts the arguments of a keys call, blocking or asynchronous, to an `Operation`.

use std::ffi::c_char;

use super::border;
use super::options::{etcd_create_in_order_options, etcd_delete_options, etcd_get_options, etcd_set_options};
use crate::common::error::Result;
use crate::ffi::strings;
use crate::types::keys::{CreateInOrderOptions, DeleteOptions, GetOptions, Operation, PrevExist, SetOptions};

/// Runs or starts the operation. It is a callback because the operation borrows from local values.
pub(super) type Run<'a> = &'a dyn Fn(&Operation<'_>) -> Result<()>;

/// # Safety
/// The pointers are NULL or valid, as the header asks; here and below.
pub(super) unsafe fn get(key: *const c_char, options: *const etcd_get_options, run: Run<'_>) -> Result<()> {
    let defaults = GetOptions::default();
    // SAFETY: the caller's promise.
    let options = unsafe { border::optional("options", options) }?.unwrap_or(&defaults);
    // SAFETY: the caller's promise.
    run(&Operation::Get { key: unsafe { strings::text("key", key) }?, options })
}

/// # Safety
/// As for `get`.
pub(super) unsafe fn set(
    key: *const c_char,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_set_options,
    run: Run<'_>,
) -> Result<()> {
    let defaults = SetOptions::default();
    // SAFETY: the caller's promises.
    unsafe {
        let options = border::optional("options", options)?.unwrap_or(&defaults);
        set_with(key, value, value_len, options, run)
    }
}

/// # Safety
/// As for `get`.
pub(super) unsafe fn create(key: *const c_char, value: *const c_char, value_len: usize, run: Run<'_>) -> Result<()> {
    let options = SetOptions { prev_exist: PrevExist::NoExist, ..SetOptions::default() };
    // SAFETY: the caller's promises.
    unsafe { set_with(key, value, value_len, &options, run) }
}

/// # Safety
/// As for `get`.
pub(super) unsafe fn update(key: *const c_char, value: *const c_char, value_len: usize, run: Run<'_>) -> Result<()> {
    let options = SetOptions { prev_exist: PrevExist::Exist, ..SetOptions::default() };
    // SAFETY: the caller's promises.
    unsafe { set_with(key, value, value_len, &options, run) }
}

/// # Safety
/// As for `get`.
unsafe fn set_with(
    key: *const c_char,
    value: *const c_char,
    value_len: usize,
    options: &SetOptions,
    run: Run<'_>,
) -> Result<()> {
    // SAFETY: the caller's promises.
    let (key, value) = unsafe { (strings::text("key", key)?, strings::bytes("value", value, value_len)?) };
    run(&Operation::Set { key, value, options })
}

/// # Safety
/// As for `get`.
pub(super) unsafe fn create_in_order(
    dir: *const c_char,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_create_in_order_options,
    run: Run<'_>,
) -> Result<()> {
    let defaults = CreateInOrderOptions::default();
    // SAFETY: the caller's promises.
    unsafe {
        let options = border::optional("options", options)?.unwrap_or(&defaults);
        let (dir, value) = (strings::text("dir", dir)?, strings::bytes("value", value, value_len)?);
        run(&Operation::CreateInOrder { dir, value, options })
    }
}

/// # Safety
/// As for `get`.
pub(super) unsafe fn delete(key: *const c_char, options: *const etcd_delete_options, run: Run<'_>) -> Result<()> {
    let defaults = DeleteOptions::default();
    // SAFETY: the caller's promises.
    unsafe {
        let options = border::optional("options", options)?.unwrap_or(&defaults);
        run(&Operation::Delete { key: strings::text("key", key)?, options })
    }
}

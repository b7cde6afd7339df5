//! Converts the arguments of a keys call, blocking or asynchronous, to an `Operation`.

use std::ffi::c_char;

use super::guard;
use super::options::{etcd_create_in_order_options, etcd_delete_options, etcd_get_options, etcd_set_options};
use crate::common::error::Result;
use crate::ffi::strings;
use crate::types::keys::{CreateInOrderOptions, DeleteOptions, GetOptions, Operation, PrevExist, SetOptions};

/// Runs or starts the operation. It is a callback because the operation borrows from local values.
pub(super) type Run<'a> = &'a dyn Fn(&Operation<'_>) -> Result<()>;

pub(super) unsafe fn get(key: *const c_char, options: *const etcd_get_options, run: Run<'_>) -> Result<()> {
    let defaults = GetOptions::default();
    let options = guard::optional("options", options)?.unwrap_or(&defaults);
    run(&Operation::Get { key: strings::text("key", key)?, options })
}

pub(super) unsafe fn set(
    key: *const c_char,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_set_options,
    run: Run<'_>,
) -> Result<()> {
    let defaults = SetOptions::default();
    let options = guard::optional("options", options)?.unwrap_or(&defaults);
    set_with(key, value, value_len, options, run)
}

pub(super) unsafe fn create(key: *const c_char, value: *const c_char, value_len: usize, run: Run<'_>) -> Result<()> {
    let options = SetOptions { prev_exist: PrevExist::NoExist, ..SetOptions::default() };
    set_with(key, value, value_len, &options, run)
}

pub(super) unsafe fn update(key: *const c_char, value: *const c_char, value_len: usize, run: Run<'_>) -> Result<()> {
    let options = SetOptions { prev_exist: PrevExist::Exist, ..SetOptions::default() };
    set_with(key, value, value_len, &options, run)
}

unsafe fn set_with(
    key: *const c_char,
    value: *const c_char,
    value_len: usize,
    options: &SetOptions,
    run: Run<'_>,
) -> Result<()> {
    let (key, value) = (strings::text("key", key)?, strings::bytes("value", value, value_len)?);
    run(&Operation::Set { key, value, options })
}

pub(super) unsafe fn create_in_order(
    dir: *const c_char,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_create_in_order_options,
    run: Run<'_>,
) -> Result<()> {
    let defaults = CreateInOrderOptions::default();
    let options = guard::optional("options", options)?.unwrap_or(&defaults);
    let (dir, value) = (strings::text("dir", dir)?, strings::bytes("value", value, value_len)?);
    run(&Operation::CreateInOrder { dir, value, options })
}

pub(super) unsafe fn delete(key: *const c_char, options: *const etcd_delete_options, run: Run<'_>) -> Result<()> {
    let defaults = DeleteOptions::default();
    let options = guard::optional("options", options)?.unwrap_or(&defaults);
    run(&Operation::Delete { key: strings::text("key", key)?, options })
}

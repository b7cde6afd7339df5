//! Converts the arguments that blocking calls, asynchronous calls and transactions have in common.

use std::ffi::c_char;

use super::builder;
use super::kv_get_options::etcd_kv_get_options;
use super::kv_write_options::{etcd_kv_delete_options, etcd_kv_put_options};
use crate::common::error::{Error, Result};
use crate::ffi::strings;
use crate::types::kv::KvCall;
use crate::types::kv::fence::Fence;
use crate::types::kv::operation::Operation;
use crate::types::kv::range::RangeEnd;

pub(super) unsafe fn range_end<'a>(range_end: *const c_char, len: usize) -> Result<RangeEnd<'a>> {
    match len {
        strings::PREFIX if range_end.is_null() => Ok(RangeEnd::Prefix),
        strings::PREFIX => Err(Error::invalid_argument("range_end", "must be NULL if its length is ETCD_PREFIX")),
        _ => strings::bytes("range_end", range_end, len).map(RangeEnd::Key),
    }
}

pub(super) unsafe fn get<'a>(
    key: *const c_char,
    key_len: usize,
    options: *const etcd_kv_get_options,
) -> Result<Operation<'a>> {
    Operation::get(strings::bytes("key", key, key_len)?, builder::optional("options", options)?)
}

pub(super) unsafe fn put<'a>(
    key: *const c_char,
    key_len: usize,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_kv_put_options,
) -> Result<KvCall<'a>> {
    let (key, value) = (strings::bytes("key", key, key_len)?, strings::bytes("value", value, value_len)?);
    let fenced = builder::optional("options", options)?;
    let put = Operation::put(key, value, fenced.map(|fenced| &fenced.options))?;
    Ok(write(put, fenced.and_then(|fenced| fenced.fence.as_ref())))
}

pub(super) unsafe fn delete<'a>(
    key: *const c_char,
    key_len: usize,
    options: *const etcd_kv_delete_options,
) -> Result<KvCall<'a>> {
    let (key, fenced) = (strings::bytes("key", key, key_len)?, builder::optional("options", options)?);
    let delete = Operation::delete(key, fenced.map(|fenced| &fenced.options))?;
    Ok(write(delete, fenced.and_then(|fenced| fenced.fence.as_ref())))
}

fn write<'a>(operation: Operation<'a>, fence: Option<&'a Fence>) -> KvCall<'a> {
    match fence {
        Some(fence) => KvCall::Fenced(operation, fence),
        None => KvCall::Single(operation),
    }
}

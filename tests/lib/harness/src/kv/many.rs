//! The calls with a list of keys.

use std::ffi::c_char;
use std::ptr::null_mut;

use ::etcd_client::capi::kv::many::*;
use ::etcd_client::capi::kv::response::*;
use ::etcd_client::capi::recipes::lock_fence::etcd_kv_put_options_set_lock;

use super::{KeyValue, Kv, KvGet, KvPut, KvResult, bytes, kv_result};
use crate::client::outcome;
use crate::{Failure, Future, Lock};

/// The revision, and an entry for each key.
pub type Found = (i64, Vec<Option<KeyValue>>);

fn arrays(list: &[impl AsRef<[u8]>]) -> (Vec<*const c_char>, Vec<usize>) {
    list.iter().map(bytes).unzip()
}

impl Kv<'_> {
    pub fn get_many(&self, keys: &[impl AsRef<[u8]>], options: &KvGet<'_>) -> Result<Found, Failure> {
        let ((client, context), (keys, lens)) = (self.handles(), arrays(keys));
        let (mut response, mut error) = (null_mut(), null_mut());
        // SAFETY: everything lives for the call, and the response is freed last.
        unsafe {
            let status = options.with(|options| {
                etcd_kv_get_many(
                    client,
                    context,
                    keys.as_ptr(),
                    lens.as_ptr(),
                    keys.len(),
                    options,
                    &mut response,
                    &mut error,
                )
            });
            outcome(status, error)?;
            let read = |index| KeyValue::read(etcd_kv_response_get(response, index));
            let entries: Vec<_> = (0..etcd_kv_response_len(response)).map(read).collect();
            assert_eq!(etcd_kv_response_count(response), entries.iter().flatten().count() as i64);
            let revision = etcd_kv_response_revision(response);
            etcd_kv_response_free(response);
            Ok((revision, entries))
        }
    }

    pub fn put_many(&self, keys: &[impl AsRef<[u8]>], values: &[impl AsRef<[u8]>], options: &KvPut) -> KvResult {
        self.put_many_fenced(keys, values, options, None)
    }

    pub fn put_many_fenced(
        &self,
        keys: &[impl AsRef<[u8]>],
        values: &[impl AsRef<[u8]>],
        options: &KvPut,
        lock: Option<&Lock>,
    ) -> KvResult {
        let ((client, context), (keys, key_lens), (values, lens)) = (self.handles(), arrays(keys), arrays(values));
        assert_eq!(keys.len(), values.len());
        // SAFETY: everything lives for the call.
        options.with(|options| {
            kv_result(|out, error| unsafe {
                lock.inspect(|lock| _ = etcd_kv_put_options_set_lock(options.cast_mut(), lock.raw()));
                let (count, keys, values) = (keys.len(), keys.as_ptr(), values.as_ptr());
                etcd_kv_put_many(
                    client,
                    context,
                    keys,
                    key_lens.as_ptr(),
                    values,
                    lens.as_ptr(),
                    count,
                    options,
                    out,
                    error,
                )
            })
        })
    }

    pub fn put_many_async(&self, keys: &[impl AsRef<[u8]>], values: &[impl AsRef<[u8]>]) -> Future {
        let ((client, context), (keys, key_lens), (values, lens)) = (self.handles(), arrays(keys), arrays(values));
        assert_eq!(keys.len(), values.len());
        let (count, keys, values, options) = (keys.len(), keys.as_ptr(), values.as_ptr(), std::ptr::null());
        // SAFETY: everything lives for the call.
        Future::of(unsafe {
            etcd_kv_put_many_async(client, context, keys, key_lens.as_ptr(), values, lens.as_ptr(), count, options)
        })
    }
}

//! The key-value calls of etcd v3: `client.kv().put("a", "1")`.

mod mirror;
mod options;
mod response;
mod scan;
mod stm;
mod txn;
mod watcher;

pub use options::{KvDelete, KvGet, KvPut};
pub use response::{KeyValue, KvResponse};
pub use txn::Txn;
pub use watcher::{KvEvents, KvWatch, KvWatcher};

use std::ffi::c_char;
use std::ptr::{null, null_mut};

use ::etcd_client::capi::border::context::etcd_context;
use ::etcd_client::capi::border::error::etcd_error;
use ::etcd_client::capi::client::config::etcd_config_set_namespace;
use ::etcd_client::capi::client::etcd_client;
use ::etcd_client::capi::kv::response::*;
use ::etcd_client::capi::kv::*;
use ::etcd_client::capi::recipes::lock_fence::*;

use crate::harness::client::outcome;
use crate::harness::{Client, Config, Failure, Lock};

// These two are macros of the header.
pub const ETCD_STRLEN: usize = usize::MAX;
pub const ETCD_PREFIX: usize = usize::MAX - 1;

pub type KvResult = Result<KvResponse, Failure>;

/// The key-value calls of a client, without a context.
#[derive(Clone, Copy)]
pub struct Kv<'a> {
    client: &'a Client,
}

impl Config {
    pub fn namespace(self, prefix: impl AsRef<[u8]>) -> Config {
        let (prefix, len) = bytes(&prefix);
        // SAFETY: the configuration is alive, the prefix lives for the call.
        self.change(|config| unsafe { etcd_config_set_namespace(config, prefix, len) })
    }
}

impl Client {
    pub fn kv(&self) -> Kv<'_> {
        Kv { client: self }
    }
}

impl Kv<'_> {
    fn handles(&self) -> (*mut etcd_client, *const etcd_context) {
        (self.client.raw(), null())
    }

    pub fn get(&self, key: impl AsRef<[u8]>) -> KvResult {
        self.get_with(key, &KvGet::default())
    }

    pub fn get_with(&self, key: impl AsRef<[u8]>, options: &KvGet) -> KvResult {
        let ((client, context), key) = (self.handles(), bytes(&key));
        // SAFETY: everything lives for the call.
        options.with(|options| {
            kv_result(|out, error| unsafe { etcd_kv_get(client, context, key.0, key.1, options, out, error) })
        })
    }

    pub fn put(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> KvResult {
        self.put_with(key, value, &KvPut::default())
    }

    pub fn put_with(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>, options: &KvPut) -> KvResult {
        let ((client, context), key, value) = (self.handles(), bytes(&key), bytes(&value));
        // SAFETY: everything lives for the call.
        options.with(|options| {
            kv_result(|out, error| unsafe {
                etcd_kv_put(client, context, key.0, key.1, value.0, value.1, options, out, error)
            })
        })
    }

    pub fn delete(&self, key: impl AsRef<[u8]>) -> KvResult {
        self.delete_with(key, &KvDelete::default())
    }

    pub fn delete_with(&self, key: impl AsRef<[u8]>, options: &KvDelete) -> KvResult {
        let ((client, context), key) = (self.handles(), bytes(&key));
        // SAFETY: everything lives for the call.
        options.with(|options| {
            kv_result(|out, error| unsafe { etcd_kv_delete(client, context, key.0, key.1, options, out, error) })
        })
    }

    pub fn put_fenced(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>, options: &KvPut, lock: &Lock) -> KvResult {
        let ((client, context), key, value) = (self.handles(), bytes(&key), bytes(&value));
        // SAFETY: everything lives for the call.
        options.with(|options| unsafe {
            etcd_kv_put_options_set_lock(options.cast_mut(), lock.raw());
            kv_result(|out, error| etcd_kv_put(client, context, key.0, key.1, value.0, value.1, options, out, error))
        })
    }

    pub fn commit(&self, txn: &Txn) -> KvResult {
        let (client, context) = self.handles();
        // SAFETY: everything lives for the call.
        kv_result(|out, error| unsafe { etcd_kv_commit(client, context, txn.raw(), out, error) })
    }
}

/// Gives a call its two outputs, and takes what it puts there.
pub fn kv_result(call: impl FnOnce(*mut *mut etcd_kv_response, *mut *mut etcd_error) -> i32) -> KvResult {
    let (mut response, mut error) = (null_mut(), null_mut());
    let status = call(&mut response, &mut error);
    assert_eq!(status == 0, !response.is_null(), "a response on success and only then");
    outcome(status, error).map(|()| KvResponse::take(response))
}

/// Pointer and length for an input.
pub(crate) fn bytes(input: &impl AsRef<[u8]>) -> (*const c_char, usize) {
    (input.as_ref().as_ptr().cast(), input.as_ref().len())
}

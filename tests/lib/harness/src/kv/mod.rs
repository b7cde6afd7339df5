//! The key-value calls of etcd v3: `client.kv().put("a", "1")`.

mod many;
mod mirror;
mod options;
mod response;
mod scan;
mod stm;
mod txn;
mod watcher;

pub use mirror::Mirror;
pub use options::{KvDelete, KvGet, KvPut};
pub use response::{KeyValue, KvResponse};
pub use scan::Scan;
pub use stm::Stm;
pub use txn::Txn;
pub use watcher::{KvEvent, KvEvents, KvWatch, KvWatcher};

use std::ffi::c_char;
use std::ptr::null_mut;

use ::etcd_client::capi::border::context::etcd_context;
use ::etcd_client::capi::border::error::etcd_error;
use ::etcd_client::capi::client::config::{etcd_config_set_namespace, etcd_config_set_receipts};
use ::etcd_client::capi::client::etcd_client;
use ::etcd_client::capi::kv::response::*;
use ::etcd_client::capi::kv::*;
use ::etcd_client::capi::recipes::lock_fence::*;

use crate::calls::{etcd_kv_commit, etcd_kv_compact, etcd_kv_delete, etcd_kv_get, etcd_kv_put};
use crate::client::{outcome, raw};
use crate::{Client, Config, Context, Failure, Future, Lock};

// These two are macros of the header.
pub const ETCD_STRLEN: usize = usize::MAX;
pub const ETCD_PREFIX: usize = usize::MAX - 1;

pub type KvResult = Result<KvResponse, Failure>;

/// The key-value calls of a client, with a context or without.
#[derive(Clone, Copy)]
pub struct Kv<'a> {
    client: &'a Client,
    context: Option<&'a Context>,
}

impl Config {
    pub fn receipts(self, prefix: &str) -> Config {
        // SAFETY: the configuration is alive, the prefix lives for the call.
        self.change(|config| unsafe { etcd_config_set_receipts(config, prefix.as_ptr().cast(), prefix.len()) })
    }

    pub fn namespace(self, prefix: impl AsRef<[u8]>) -> Config {
        let (prefix, len) = bytes(&prefix);
        // SAFETY: the configuration is alive, the prefix lives for the call.
        self.change(|config| unsafe { etcd_config_set_namespace(config, prefix, len) })
    }
}

impl Client {
    pub fn kv(&self) -> Kv<'_> {
        self.kv_with(None)
    }

    pub fn kv_with<'a>(&'a self, context: Option<&'a Context>) -> Kv<'a> {
        Kv { client: self, context }
    }
}

impl Kv<'_> {
    fn handles(&self) -> (*mut etcd_client, *const etcd_context) {
        (self.client.raw(), raw(self.context))
    }

    pub fn get(&self, key: impl AsRef<[u8]>) -> KvResult {
        self.get_with(key, &KvGet::default())
    }

    pub fn get_with(&self, key: impl AsRef<[u8]>, options: &KvGet<'_>) -> KvResult {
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

    pub fn delete_with(&self, key: impl AsRef<[u8]>, options: &KvDelete<'_>) -> KvResult {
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

    pub fn delete_fenced(&self, key: impl AsRef<[u8]>, options: &KvDelete<'_>, lock: &Lock) -> KvResult {
        let ((client, context), key) = (self.handles(), bytes(&key));
        // SAFETY: everything lives for the call.
        options.with(|options| unsafe {
            etcd_kv_delete_options_set_lock(options.cast_mut(), lock.raw());
            kv_result(|out, error| etcd_kv_delete(client, context, key.0, key.1, options, out, error))
        })
    }

    pub fn commit(&self, txn: &Txn) -> KvResult {
        let (client, context) = self.handles();
        // SAFETY: everything lives for the call.
        kv_result(|out, error| unsafe { etcd_kv_commit(client, context, txn.raw(), out, error) })
    }

    /// The cluster id, member id and Raft term of the response to a put.
    pub fn responder_of_put(&self) -> [u64; 3] {
        self.put_async("a", "", &KvPut::default()).finish_responder()
    }

    pub fn compact(&self, revision: i64, physical: bool) -> Result<(), Failure> {
        let ((client, context), mut error) = (self.handles(), null_mut());
        // SAFETY: everything lives for the call.
        let status = unsafe { etcd_kv_compact(client, context, revision, physical.into(), &mut error) };
        outcome(status, error)
    }

    pub fn get_async(&self, key: impl AsRef<[u8]>, options: &KvGet<'_>) -> Future {
        let ((client, context), key) = (self.handles(), bytes(&key));
        // SAFETY: everything lives for the call.
        Future::of(options.with(|options| unsafe { etcd_kv_get_async(client, context, key.0, key.1, options) }))
    }

    pub fn put_async(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>, options: &KvPut) -> Future {
        let ((client, context), key, value) = (self.handles(), bytes(&key), bytes(&value));
        // SAFETY: everything lives for the call.
        let start = |options| unsafe { etcd_kv_put_async(client, context, key.0, key.1, value.0, value.1, options) };
        Future::of(options.with(start))
    }

    pub fn delete_async(&self, key: impl AsRef<[u8]>, options: &KvDelete<'_>) -> Future {
        let ((client, context), key) = (self.handles(), bytes(&key));
        // SAFETY: everything lives for the call.
        Future::of(options.with(|options| unsafe { etcd_kv_delete_async(client, context, key.0, key.1, options) }))
    }

    pub fn commit_async(&self, txn: &Txn) -> Future {
        let (client, context) = self.handles();
        // SAFETY: everything lives for the call.
        Future::of(unsafe { etcd_kv_commit_async(client, context, txn.raw()) })
    }
}

impl Future {
    pub fn take_kv(&self) -> KvResult {
        // SAFETY: the future is alive, the out-parameters are ours.
        kv_result(|out, error| unsafe { etcd_future_take_kv_response(self.raw(), out, error) })
    }

    /// Waits, and returns the cluster id, member id and Raft term of the response.
    pub fn finish_responder(&self) -> [u64; 3] {
        let mut response = null_mut();
        // SAFETY: the future is alive; the response is freed after its last use.
        unsafe {
            assert_eq!(etcd_future_take_kv_response(self.completed().raw(), &mut response, null_mut()), 0);
            let found = [etcd_kv_response_cluster_id, etcd_kv_response_member_id, etcd_kv_response_raft_term]
                .map(|read| read(response));
            etcd_kv_response_free(response);
            found
        }
    }

    /// Waits and takes.
    pub fn finish_kv(&self) -> KvResult {
        assert_eq!(self.wait(-1), 0);
        self.take_kv()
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

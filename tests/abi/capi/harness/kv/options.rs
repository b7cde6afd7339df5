//! A field with its default value calls no setter. No setter's status is checked: the call reports one that failed.

use ::etcd_client::capi::kv::get_options::*;
use ::etcd_client::capi::kv::write_options::*;

/// Options of a get.
#[derive(Debug, Clone, Copy, Default)]
pub struct KvGet {
    pub prefix: bool,
    pub limit: i64,
    pub revision: i64,
    /// The field, and whether the order is descending.
    pub sort: Option<(i32, bool)>,
    pub mod_revisions: (i64, i64),
}

/// Options of a put.
#[derive(Debug, Clone, Copy, Default)]
pub struct KvPut {
    pub lease: Option<i64>,
    pub ttl_ms: Option<i64>,
    pub prev_revision: Option<i64>,
}

/// Options of a delete.
#[derive(Debug, Clone, Copy, Default)]
pub struct KvDelete {
    pub prefix: bool,
    pub prev_revision: Option<i64>,
}

impl KvGet {
    pub fn prefix() -> Self {
        Self { prefix: true, ..Self::default() }
    }

    pub(crate) fn with<T>(&self, body: impl FnOnce(*const etcd_kv_get_options) -> T) -> T {
        // SAFETY: the options are made here, used by this thread, and freed at the end.
        unsafe {
            let options = etcd_kv_get_options_new();
            if self.prefix {
                etcd_kv_get_options_set_prefix(options, 1);
            }
            if self.limit != 0 {
                etcd_kv_get_options_set_limit(options, self.limit);
            }
            if self.revision != 0 {
                etcd_kv_get_options_set_revision(options, self.revision);
            }
            if let Some((field, descending)) = self.sort {
                etcd_kv_get_options_set_sort(options, field, descending.into());
            }
            if self.mod_revisions != (0, 0) {
                etcd_kv_get_options_set_mod_revisions(options, self.mod_revisions.0, self.mod_revisions.1);
            }
            let result = body(options);
            etcd_kv_get_options_free(options);
            result
        }
    }
}

impl KvPut {
    pub(crate) fn with<T>(&self, body: impl FnOnce(*const etcd_kv_put_options) -> T) -> T {
        // SAFETY: the options are made here, used by this thread, and freed at the end.
        unsafe {
            let options = etcd_kv_put_options_new();
            if let Some(lease) = self.lease {
                etcd_kv_put_options_set_lease(options, lease);
            }
            if let Some(ttl_ms) = self.ttl_ms {
                etcd_kv_put_options_set_ttl_ms(options, ttl_ms);
            }
            if let Some(prev_revision) = self.prev_revision {
                etcd_kv_put_options_set_prev_revision(options, prev_revision);
            }
            let result = body(options);
            etcd_kv_put_options_free(options);
            result
        }
    }
}

impl KvDelete {
    pub fn prefix() -> Self {
        Self { prefix: true, ..Self::default() }
    }

    pub(crate) fn with<T>(&self, body: impl FnOnce(*const etcd_kv_delete_options) -> T) -> T {
        // SAFETY: the options are made here, used by this thread, and freed at the end.
        unsafe {
            let options = etcd_kv_delete_options_new();
            if self.prefix {
                etcd_kv_delete_options_set_prefix(options, 1);
            }
            if let Some(prev_revision) = self.prev_revision {
                etcd_kv_delete_options_set_prev_revision(options, prev_revision);
            }
            let result = body(options);
            etcd_kv_delete_options_free(options);
            result
        }
    }
}

use std::ptr::{dangling_mut, null_mut};

use ::etcd_client::capi::border::error::etcd_error;
use ::etcd_client::capi::kv::response::etcd_kv_response;
use ::etcd_client::capi::kv::scan::*;

use super::{Kv, KvGet, KvResponse, bytes};
use crate::harness::client::{outcome, raw};
use crate::harness::{Context, Failure, Future};

/// None after the last page.
type PageResult = Result<Option<KvResponse>, Failure>;

/// A scan; freed when dropped.
#[derive(Debug)]
pub struct Scan(*mut etcd_kv_scan);

impl Kv<'_> {
    pub fn scan(&self, key: impl AsRef<[u8]>, options: &KvGet, page_len: i64) -> Result<Scan, Failure> {
        let ((key, len), mut scan, mut error) = (bytes(&key), dangling_mut(), null_mut());
        // SAFETY: everything lives for the call.
        let status = options.with(|options| unsafe {
            etcd_kv_scan_new(self.client.raw(), key, len, options, page_len, &mut scan, &mut error)
        });
        assert_eq!(status == 0, !scan.is_null(), "a scan on success and only then");
        outcome(status, error).map(|()| Scan(scan))
    }
}

impl Scan {
    pub fn raw(&self) -> *mut etcd_kv_scan {
        self.0
    }

    pub fn next_with(&self, context: Option<&Context>) -> PageResult {
        // SAFETY: scan and context are alive, the out-parameters are ours.
        page_result(|page, error| unsafe { etcd_kv_scan_next(self.0, raw(context), page, error) })
    }

    pub fn next_async(&self, context: Option<&Context>) -> Future {
        // SAFETY: scan and context are alive.
        Future::of(unsafe { etcd_kv_scan_next_async(self.0, raw(context)) })
    }

    /// The next page, which must exist.
    #[track_caller]
    pub fn page(&self) -> KvResponse {
        self.next_with(None).expect("no error").expect("a page")
    }
}

impl Drop for Scan {
    fn drop(&mut self) {
        // SAFETY: the scan is ours.
        unsafe { etcd_kv_scan_free(self.0) }
    }
}

fn page_result(call: impl FnOnce(*mut *mut etcd_kv_response, *mut *mut etcd_error) -> i32) -> PageResult {
    let (mut page, mut error) = (dangling_mut(), null_mut());
    let status = call(&mut page, &mut error);
    assert!(status == 0 || page.is_null(), "no page after a failure");
    let page = (!page.is_null()).then(|| KvResponse::take(page));
    assert!(page.as_ref().is_none_or(|page| !page.kvs.is_empty()), "no page is empty");
    outcome(status, error).map(|()| page)
}

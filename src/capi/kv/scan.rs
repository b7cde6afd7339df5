//! Scans: large ranges, page by page.

use std::ffi::c_char;
use std::ptr;

use super::get_options::etcd_kv_get_options;
use super::response;
use super::response::etcd_kv_response;
use crate::api::Client;
use crate::api::kv::Scan;
use crate::capi::border::call::Owner;
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::{builder, call, guard};
use crate::capi::client::etcd_client;
use crate::capi::status::etcd_status;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out, strings};

/// Reads a range of any size page by page, at one revision. Keeps its client alive. Use it from one thread at a time.
/// It holds at most one response, which may serve several pages. On etcd 3.7, a scan of over 32 MiB may keep a
/// connection of its own, and start the client's background thread, which closes that within a second of a pause.
pub struct etcd_kv_scan {
    _opaque: [u8; 0],
}

impl Handle for etcd_kv_scan {
    type Value = Scan;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656b_7673_6361_6e31;

    fn is_inherited(scan: &Scan) -> bool {
        scan.client().is_inherited()
    }
}

impl Owner for etcd_kv_scan {
    const NAME: &str = "scan";

    fn client(scan: &Scan) -> &Client {
        scan.client()
    }
}

/// Creates a scan of the keys that etcd_kv_get would return for `key` and `options`, which are copied. Sends nothing.
/// The caller frees the scan with etcd_kv_scan_free. May be called from any thread and inside callbacks.
///
/// Without etcd_kv_get_options_set_prefix, etcd_kv_get_options_set_from_key or etcd_kv_get_options_set_range_end in
/// `options`, the scan covers only `key` itself.
///
/// `page_len` is the most keys of a page; 0 lets the library choose. Any page may be shorter: the first is, and so are
/// those of large values or on a slow link, so that each arrives in time and stays within
/// etcd_config_set_max_response_bytes.
///
/// etcd_kv_get_options_set_limit limits the whole scan. All pages show the revision of
/// etcd_kv_get_options_set_revision, or else the store's revision at the first response. The library itself applies
/// etcd_kv_get_options_set_mod_revisions and etcd_kv_get_options_set_create_revisions, so the keys that they exclude
/// still cross the network.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or scan is NULL, page_len is negative, the options have
/// etcd_kv_get_options_set_sort or etcd_kv_get_options_set_count_only, or etcd_kv_get would refuse the arguments.
/// ETCD_ERR_NO_MEMORY, ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_scan_new(
    client: *mut etcd_client,
    key: *const c_char,
    key_len: usize,
    options: *const etcd_kv_get_options,
    page_len: i64,
    scan: *mut *mut etcd_kv_scan,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(scan, ptr::null_mut());
    call::direct(client, ptr::null(), error, |client, _| {
        guard::present("scan", scan)?;
        let key = strings::bytes("key", key, key_len)?;
        let new = builder::with_options(options, |options| client.kv().new_scan(key, options, page_len))??;
        out::put(scan, handle::give(new));
        Ok(())
    })
}

/// Reads the next page, in the order of keys. No page is empty. After the last page, every call returns ETCD_OK and sets
/// `*page` to NULL. If `page` is NULL, the page is skipped. The caller frees a page with etcd_kv_response_free; it may
/// outlive the scan. A NULL context means the client's request timeout, for each call.
///
/// etcd_kv_response_count of a page is the number of keys in the whole range. etcd_kv_response_more is false if the
/// page is known to be the last. After an error, the next call goes on at the same key.
///
/// ETCD_ERR_INVALID_ARGUMENT: scan is NULL.
/// ETCD_ERR_API: etcd refused the request. After ETCD_API_COMPACTED the scan's revision is gone: start a new scan, with
/// etcd_kv_get_options_set_after_key if the remaining keys may show a newer revision. After ETCD_API_FUTURE_REVISION
/// start from the beginning: the cluster was restored or replaced, or the server has sent fewer keys than it has
/// counted.
/// ETCD_ERR_TOO_LARGE: a single key-value is larger than etcd_config_set_max_response_bytes allows.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED: the context ended.
/// ETCD_ERR_CLUSTER: no endpoint returned a usable response.
/// ETCD_ERR_INVALID_RESPONSE: a response is malformed.
/// ETCD_ERR_API_NOT_SERVED, ETCD_ERR_NO_MEMORY, ETCD_ERR_CLOSED, ETCD_ERR_FORKED,
/// ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_scan_next(
    scan: *mut etcd_kv_scan,
    context: *const etcd_context,
    page: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(page, ptr::null_mut());
    call::blocking(scan, context, error, |scan| Ok(scan.next_call()), |claim, _| response::put_page(page, claim))
}

/// Starts etcd_kv_scan_next asynchronously; see etcd_kv_get_async. etcd_future_take_kv_response gives the page, or
/// ETCD_OK and NULL after the last one. The caller frees the future with etcd_future_free.
///
/// A page that nobody takes comes with the next call. Several calls on one scan run one after the other, and give the
/// pages in the order in which their results are taken.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_scan_next_async(
    scan: *mut etcd_kv_scan,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(scan, context, |scan| Ok(scan.next_call()))
}

/// Frees a scan, also before its end. A call that runs in a future continues, and its page can still be taken. NULL is
/// ignored. May be called from any thread. In a forked child, an inherited scan is left untouched.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_scan_free(scan: *mut etcd_kv_scan) {
    guard::free(scan)
}

//! Contexts: cancellation and deadlines, like Go's context.

use super::guard;
use super::status::etcd_status;
use crate::common::status::Status;
use crate::ffi::handle;
use crate::ffi::handle::Handle;
use crate::rt::context::Context;

/// Cancels calls and sets their deadline, like Go's context. May be used from many threads at once. A freed context
/// stays alive for the calls and child contexts that still use it. In a forked child process, calls with an inherited
/// context return ETCD_ERR_FORKED. The child can free that context and create new ones.
pub struct etcd_context {
    _opaque: [u8; 0],
}

impl Handle for etcd_context {
    type Value = Context;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6563_6f6e_7465_7874;

    fn is_inherited(context: &Context) -> bool {
        context.is_inherited()
    }
}

/// Creates a context that ends when it is cancelled or its parent ends. parent may be NULL. The caller frees it with
/// etcd_context_free. Returns NULL only when out of memory or if parent is not a context. May be called from any
/// thread. In a forked child process, a context derived from an inherited one is also unusable.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_context_new(parent: *const etcd_context) -> *mut etcd_context {
    make(parent, Context::new)
}

/// Like etcd_context_new, with a deadline `ms` milliseconds from now. If ms is 0 or negative, the context has already
/// expired, as in Go: calls that use it send nothing and fail with ETCD_ERR_DEADLINE_EXCEEDED. May be called from any
/// thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_context_with_timeout_ms(parent: *const etcd_context, ms: i64) -> *mut etcd_context {
    make(parent, |parent| Context::with_timeout_ms(parent, ms))
}

unsafe fn make(parent: *const etcd_context, body: impl FnOnce(Option<&Context>) -> Context) -> *mut etcd_context {
    let parent = guard::optional_or_inherited("parent", parent);
    guard::infallible(std::ptr::null_mut(), || parent.map_or(std::ptr::null_mut(), |parent| handle::give(body(parent))))
}

/// Cancels a context and its children. Calls blocked on them return ETCD_ERR_CANCELED immediately, or within 20 ms if
/// they have only just started. Idempotent. NULL is ignored. May be called from any thread, but not from a signal
/// handler, because it takes locks. In a forked child process it has no effect on an inherited context, and the
/// parent's calls continue.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_context_cancel(context: *mut etcd_context) {
    let context = handle::borrow(context.cast_const());
    guard::infallible((), || context.into_iter().for_each(Context::cancel));
}

/// Returns ETCD_OK while the context is active. After it has ended, returns ETCD_ERR_CANCELED or
/// ETCD_ERR_DEADLINE_EXCEEDED, whichever happened first. May be called from any thread.
///
/// ETCD_ERR_FORKED: the context or an ancestor was created in another process, before fork().
/// ETCD_ERR_INVALID_ARGUMENT: context is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_context_status(context: *const etcd_context) -> etcd_status {
    let context = handle::borrow(context);
    guard::infallible(Status::Internal.number(), || context.map_or(Status::InvalidArgument, Context::status).number())
}

/// Frees a context without cancelling it. NULL is ignored. May be called from any thread. In a forked child process, an
/// inherited context is left untouched and its memory is not released.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_context_free(context: *mut etcd_context) {
    guard::free(context)
}

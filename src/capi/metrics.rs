//! What a client knows about its own work: counters, and whether it reaches its cluster.

use std::ffi::{c_char, c_void};
use std::ptr;

use super::client::etcd_client;
use super::context::etcd_context;
use super::error::{ErrorText, etcd_error};
use super::queue::etcd_queue;
use super::status::etcd_status;
use super::user_data::{UserData, etcd_drop_fn};
use super::{call, queue};
use crate::common::error::Error;
use crate::ffi::handle::Object;
use crate::ffi::{handle, out, strings};
use crate::rt::callback;
use crate::rt::callback::target::CallbackTarget;

/// Called when the cluster has become unreachable, or reachable again. `reason` is NULL if it is reachable. Otherwise
/// it says why not, and is borrowed for the duration of the callback.
///
/// The callback may start asynchronous calls, cancel, and free any object. Blocking calls return
/// ETCD_ERR_WOULD_DEADLOCK. The callback must not throw or longjmp.
pub type etcd_reachability_fn =
    Option<unsafe extern "C" fn(user_data: *mut c_void, reachable: bool, reason: *const etcd_error)>;

/// Gets the client's counters in the text format of Prometheus, to append to a service's own page: calls and their
/// duration, attempts, failovers, connections, reconnects and lag of watches, and lost leases. Every name begins with
/// `prefix` and an underscore; NULL means "etcd_client". Clients that share a page need different prefixes.
///
/// The caller frees the text with etcd_string_free. `len` receives its length without the NUL. Both may be NULL. Sends
/// nothing and does not block. May be called from any thread, inside callbacks, and after etcd_client_close.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, or prefix is not 1 to 200 letters, digits and underscores, or begins with
/// a digit.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_metrics(
    client: *mut etcd_client,
    prefix: *const c_char,
    text: *mut *mut c_char,
    len: *mut usize,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(text, ptr::null_mut());
    out::put(len, 0);
    call::with(client, ptr::null(), error, |owner, _| {
        let page =
            owner.client.metrics().to_text(strings::optional_text("prefix", prefix)?.unwrap_or("etcd_client"))?;
        out::put(len, page.len());
        if !text.is_null() {
            out::put(text, strings::give(strings::c_string(&page)));
        }
        Ok(())
    })
}

/// Calls `fn` whenever the cluster becomes unreachable or reachable again, even while the program makes no calls. The
/// cluster counts as reachable at first, so the calls alternate and begin with false. Does not block. May be called
/// from any thread, and more than once.
///
/// The client sends a quorum read to one endpoint every `interval_ms` milliseconds; 0 means 1000. If that fails or takes
/// 3 seconds, the next read goes to all endpoints, and the cluster is unreachable if it succeeds at none. So a cluster
/// without a majority is unreachable, and one that refuses the client's user is not.
///
/// This goes on until the context ends, the client is closed or freed, or the queue is freed. A NULL context means no
/// limit. `fn` runs inside etcd_queue_poll on `queue`, or on the client's callback thread if queue is NULL. `drop` may be
/// NULL. It is called once with user_data: after the last call of `fn`, or at once if this call fails.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or fn is NULL, interval_ms is negative, or queue is not a queue.
/// ETCD_ERR_INTERNAL: no thread could be started.
/// ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_on_reachability(
    client: *mut etcd_client,
    context: *const etcd_context,
    interval_ms: i64,
    queue: *mut etcd_queue,
    r#fn: etcd_reachability_fn,
    user_data: *mut c_void,
    drop: etcd_drop_fn,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let user_data = UserData::new(user_data, drop);
    call::with(client, context, error, |owner, context| {
        let function = r#fn.ok_or_else(|| Error::invalid_argument("fn", "is NULL"))?;
        let target = CallbackTarget::new(queue::optional(queue)?, owner.client.callbacks().clone());
        let on_change = Box::new(move |failure: Option<Error>| {
            let failure = failure.map(|error| Object::borrowed::<etcd_error>(ErrorText::new(error)));
            let reason = failure.as_ref().map_or(ptr::null(), handle::inside::<etcd_error>);
            // SAFETY: the application registered the function with this user data, and the reason outlives the call.
            callback::call(|| unsafe { function(user_data.pointer(), reason.is_null(), reason) });
        });
        owner.client.monitor_reachability(context, interval_ms, target, on_change)
    })
}

//! Native watchers and their options: the changes to a range of keys, revision by revision.

use std::ffi::{c_char, c_int, c_void};
use std::ptr;

use super::events::{EventsView, etcd_kv_events};
use super::{arguments, events};
use crate::api::Client;
use crate::api::kv::WatchOptions;
use crate::api::kv::raw::KvSource;
use crate::api::raw::{Error, Kind, Watch, timeout_from_ms};
use crate::capi::border::builder::Builder;
use crate::capi::border::call::Owner;
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::queue::{UserData, etcd_drop_fn, etcd_queue};
use crate::capi::border::{builder, call, guard, queue};
use crate::capi::client::etcd_client;
use crate::capi::keys::watcher::invoke;
use crate::capi::status::etcd_status;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out, strings};

/// A watch on one key or range of etcd v3. Keeps its client alive. May be used from many threads at once, but only one
/// call at a time can wait for events. All watchers of a client share one stream.
pub struct etcd_kv_watcher {
    _opaque: [u8; 0],
}

impl Handle for etcd_kv_watcher {
    type Value = Watch<KvSource>;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656b_7677_6174_6368;

    fn is_inherited(watcher: &Watch<KvSource>) -> bool {
        watcher.client().is_inherited()
    }
}

impl Owner for etcd_kv_watcher {
    const NAME: &str = "watcher";

    fn client(watcher: &Watch<KvSource>) -> &Client {
        watcher.client()
    }
}

/// Receives events or an error, as etcd_kv_watcher_next would return them. Exactly one of the two is not NULL. Both are
/// valid only during the callback; use etcd_kv_events_clone to keep the events. The rules of etcd_watch_fn apply.
pub type etcd_kv_watch_fn =
    Option<unsafe extern "C" fn(user_data: *mut c_void, events: *const etcd_kv_events, error: *const etcd_error)>;

/// Creates a watcher of `key`, or of the range that `options` describe. Both are copied, and options may be NULL. Returns
/// at once, also while etcd is down. The caller frees the watcher with etcd_kv_watcher_free. May be called from any thread
/// and inside callbacks. The user needs permission to read only the watched keys.
///
/// Without a revision or a state in its options, the watch begins now, on the background thread. It misses no later write
/// of this client, and no write of another client that follows etcd_kv_watcher_ready. Otherwise it sends nothing until
/// the first etcd_kv_watcher_ready, etcd_kv_watcher_next or etcd_kv_watcher_start.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or watcher is NULL, the key is empty without a range, the options contradict each
/// other, the range is empty, or one of their setters has failed.
/// ETCD_ERR_NO_MEMORY, ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_new(
    client: *mut etcd_client,
    key: *const c_char,
    key_len: usize,
    options: *const etcd_kv_watcher_options,
    watcher: *mut *mut etcd_kv_watcher,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(watcher, ptr::null_mut());
    call::direct(client, ptr::null(), error, |client, _| {
        guard::present("watcher", watcher)?;
        let key = strings::bytes("key", key, key_len)?;
        let new = builder::with_options(options, |options| client.kv().new_watch(key, options))??;
        out::put(watcher, handle::give(new));
        Ok(())
    })
}

/// Waits until etcd has accepted the watch. After ETCD_OK no later change is missed, so call it before
/// asking somebody else for a change. With etcd_kv_watcher_options_set_state it also reads the state. It takes no events, and
/// may be called again, beside etcd_kv_watcher_next, and after etcd_kv_watcher_start. A NULL context means the client's
/// request timeout.
///
/// Returns the statuses of etcd_kv_watcher_next, except ETCD_ERR_BUSY. etcd reports a compacted history only after it
/// has accepted the watch, so ETCD_API_COMPACTED can follow ETCD_OK.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_ready(
    watcher: *mut etcd_kv_watcher,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::direct(watcher, context, error, |watcher, context| watcher.wait_until_ready(context))
}

/// Starts etcd_kv_watcher_ready asynchronously; see etcd_kv_get_async. Take the status with etcd_future_take. The caller
/// frees the future with etcd_future_free. Stopping or freeing the watcher ends the call with ETCD_ERR_CLOSED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_ready_async(
    watcher: *mut etcd_kv_watcher,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(watcher, context, |watcher| Ok(watcher.ready()))
}

/// Waits for the state, or for the events of one or more revisions. If `events` is NULL, they are skipped. The caller
/// frees them with etcd_kv_events_free. A NULL context waits without a limit.
///
/// All changes of one revision come together, in order, none twice and none missing, whichever member sends them.
/// Between calls about 8 MiB are buffered. A slower reader continues from etcd's history.
///
/// Two losses can go unnoticed without etcd_kv_watcher_options_set_state. Before 3.4.36 and 3.5.18, etcd erases the
/// deletes of the revision at which it compacts: a watch that resumes exactly there has lost its history, but continues
/// if that revision also put a watched key, and in the rarer cases of docs/guide/etcd-releases.md. And a new cluster
/// looks like the old one if it has the same id and has passed the watcher's revision. With
/// etcd_kv_watcher_options_set_state, the first is still possible in the revision that follows that of
/// etcd_kv_watcher_options_set_after_revision.
///
/// ETCD_API_COMPACTED, ETCD_API_FUTURE_REVISION, ETCD_ERR_CLOSED, ETCD_ERR_FORKED and ETCD_ERR_PANIC are final: every
/// later call returns the same error, unless its context has ended. After any other error, the next call continues at the
/// same position, after a pause of up to 3 seconds. etcd_error_is_transient tells whether waiting can cure the error.
/// A connection that is cut causes no error if the watcher can connect again.
///
/// ETCD_ERR_API: etcd refused the watch, the login or a read that checks the history, or the history is lost and the
/// watcher has no etcd_kv_watcher_options_set_state. After ETCD_API_COMPACTED, etcd_error_api_index is the last revision
/// that is lost, after which a new watch can start. ETCD_API_FUTURE_REVISION means that the cluster has not reached the
/// watcher's revision, or is another cluster.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED, ETCD_ERR_LEASE_LOST: the context ended. No event is lost.
/// ETCD_ERR_CLOSED: the watcher was stopped or the client closed, or the watcher was freed during the wait.
/// ETCD_ERR_BUSY: another call waits for events, or etcd_kv_watcher_start has registered a callback.
/// ETCD_ERR_CLUSTER: every endpoint failed in turn while the call waited.
/// ETCD_ERR_TOO_LARGE: the changes of one revision exceed both 64 MiB and etcd_config_set_max_response_bytes, or a
/// key-value of the state exceeds the latter.
/// ETCD_ERR_INVALID_ARGUMENT: watcher is NULL.
/// ETCD_ERR_API_NOT_SERVED, ETCD_ERR_INVALID_RESPONSE, ETCD_ERR_NO_MEMORY, ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK,
/// ETCD_ERR_PANIC, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_next(
    watcher: *mut etcd_kv_watcher,
    context: *const etcd_context,
    events: *mut *mut etcd_kv_events,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(events, ptr::null_mut());
    call::direct(watcher, context, error, |watcher, context| {
        watcher.wait_for_next(context, &mut |batch| events::put(events, batch))
    })
}

/// Starts etcd_kv_watcher_next asynchronously; see etcd_kv_get_async. etcd_future_take_kv_events gives the events. The
/// caller frees the future with etcd_future_free. Stopping or freeing the watcher ends the call with ETCD_ERR_CLOSED.
///
/// The next call may start once this future is ready, cancelled, or freed without a callback. The events of a future
/// that is freed untaken come with the next call. etcd_kv_watcher_next and a callback always get the oldest untaken
/// events; a ready future then has ETCD_ERR_ALREADY_TAKEN.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_next_async(
    watcher: *mut etcd_kv_watcher,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::next_future(Kind::KvEvents, watcher, context, |watcher, context| watcher.start_next(Kind::KvEvents, context))
}

/// Starts the watch and calls `fn` with user_data for all events and errors, in order and never concurrently. It runs
/// inside etcd_queue_poll on `queue`, or on the client's callback thread if queue is NULL. Does not wait: a watch from
/// now on begins some time later, and etcd_kv_watcher_ready waits for that.
///
/// A final error (see etcd_kv_watcher_next) is the last callback. There is none after etcd_kv_watcher_stop or
/// etcd_kv_watcher_free. `drop` may be NULL. It is called once with user_data: after the last callback, on the thread
/// that runs callbacks; or when this call fails; or when the queue is freed, which ends the watch.
///
/// ETCD_ERR_BUSY: the watcher already has a callback, or a call waits for its events.
/// ETCD_ERR_API: an earlier call has reported that the history is lost.
/// ETCD_ERR_CLOSED: the watcher was stopped or the client closed.
/// ETCD_ERR_INVALID_ARGUMENT: watcher or fn is NULL, or queue is not a queue.
/// ETCD_ERR_INTERNAL: no thread could be started.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_start(
    watcher: *mut etcd_kv_watcher,
    queue: *mut etcd_queue,
    r#fn: etcd_kv_watch_fn,
    user_data: *mut c_void,
    drop: etcd_drop_fn,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let user_data = UserData::new(user_data, drop);
    call::direct(watcher, ptr::null(), error, |watcher, _| {
        let function = r#fn.ok_or_else(|| Error::invalid_argument("fn", "is NULL"))?;
        watcher.deliver(queue::optional(queue)?, EventsView::new, move |batch| {
            invoke::<etcd_kv_events>(function, &user_data, batch);
        })
    })
}

/// Stops the watch permanently. Waiting and later calls return ETCD_ERR_CLOSED, and the callback is not called again.
/// Waits up to `timeout_ms` milliseconds (0 = no limit) for a blocking call or a callback to return, except inside this
/// watcher's own callback. The watcher must still be freed. May be called twice, and from any thread.
///
/// ETCD_ERR_DEADLINE_EXCEEDED: a call or callback did not return in time. The watcher is stopped anyway.
/// ETCD_ERR_WOULD_DEADLOCK: it would have to wait inside another callback. The watcher is stopped anyway.
/// ETCD_ERR_INVALID_ARGUMENT: watcher is NULL, or timeout_ms is negative.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_stop(watcher: *mut etcd_kv_watcher, timeout_ms: i64) -> etcd_status {
    guard::status(|| guard::required("watcher", watcher.cast_const())?.stop(timeout_ms))
}

/// Returns the revision up to which all changes were delivered. Save it to resume later with
/// etcd_kv_watcher_options_set_after_revision. While the watched keys do not change, it follows the store's revision
/// within a few seconds, unless etcd is busy with the history of this client's watches. Before 3.4.25 and 3.5.8, a
/// watch that has resumed in the past or had a burst of events may follow only after its next event or etcd's periodic
/// notification. Up to 3.4.30 and 3.5.12, so may all watches of the client after one has resumed in the past. It falls
/// only with the state of a replaced cluster. The events of a running callback count inside that callback, and for
/// other threads after it.
///
/// Returns 0 if watcher is NULL or was inherited through fork, and while the watch has no position yet. May be called
/// from any thread, also after the watcher has ended.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_revision(watcher: *const etcd_kv_watcher) -> i64 {
    guard::infallible(None, || handle::borrow(watcher)?.revision()).unwrap_or(0)
}

/// Stops the watch and frees the watcher. NULL is ignored. Never blocks: a call that waits on another thread or in a
/// future returns ETCD_ERR_CLOSED. May be called from any thread and inside callbacks. In a forked child, an inherited
/// watcher is left untouched.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_free(watcher: *mut etcd_kv_watcher) {
    guard::free(watcher)
}

/// Options for etcd_kv_watcher_new. Many threads may share them while none modifies them. Like etcd_kv_get_options,
/// they remember the first setter that failed.
pub struct etcd_kv_watcher_options {
    _opaque: [u8; 0],
}

impl Handle for etcd_kv_watcher_options {
    type Value = Builder<WatchOptions>;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656b_7677_6174_6f70;
}

/// Creates options with default values. The caller frees them with etcd_kv_watcher_options_free. Never returns NULL:
/// without memory, it returns options with which every setter and call fails with ETCD_ERR_NO_MEMORY.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_kv_watcher_options_new() -> *mut etcd_kv_watcher_options {
    builder::new()
}

/// Frees the options. NULL is ignored. Watchers that were given them are not affected.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_free(options: *mut etcd_kv_watcher_options) {
    guard::free(options)
}

/// If `on` is nonzero, watches all keys that begin with the key. An empty key then means all keys. A call refuses
/// options in which etcd_kv_watcher_options_set_prefix, etcd_kv_watcher_options_set_from_key and
/// etcd_kv_watcher_options_set_range_end contradict each other.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_prefix(
    options: *mut etcd_kv_watcher_options,
    on: c_int,
) -> etcd_status {
    builder::set(options, |options| options.raw.range.prefix = on != 0)
}

/// If `on` is nonzero, watches the key and all greater keys, in byte order. An empty key then means all keys.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_from_key(
    options: *mut etcd_kv_watcher_options,
    on: c_int,
) -> etcd_status {
    builder::set(options, |options| options.raw.range.from_key = on != 0)
}

/// Watches the keys from the key up to but excluding `range_end`, in byte order. NULL with length 0, the default, means
/// only the key. NULL with length ETCD_PREFIX is like etcd_kv_watcher_options_set_prefix. One zero byte with length 1
/// is like etcd_kv_watcher_options_set_from_key.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or range_end does not fit its length.
/// ETCD_ERR_NO_MEMORY: out of memory for the copy.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_range_end(
    options: *mut etcd_kv_watcher_options,
    range_end: *const c_char,
    range_end_len: usize,
) -> etcd_status {
    builder::change(options, "«etcd_kv_watcher_options_set_range_end»", |options| {
        options.raw.range.set_end(arguments::range_end(range_end, range_end_len)?)
    })
}

/// Starts with the first change after `revision`, such as that of a response, of events or of an earlier watcher. By default
/// the watch begins when etcd accepts it. A revision that the cluster has not reached counts as lost history.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or revision is 0 (which a failed get gives) or negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_after_revision(
    options: *mut etcd_kv_watcher_options,
    revision: i64,
) -> etcd_status {
    builder::change(options, "«etcd_kv_watcher_options_set_after_revision»", |options| {
        options.raw.settings.set_after_revision(revision)
    })
}

/// Starts with the changes of `revision` itself, as etcdctl's --rev does. 1 means the whole history. If the cluster has
/// not reached the revision, the watch waits for it, and etcd_kv_watcher_revision is the one before it meanwhile. That
/// does not hold up the client's other watchers. A call refuses this option together with
/// etcd_kv_watcher_options_set_after_revision.
///
/// Do not resume with it: after a restore, it would wait instead of reporting the lost history.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or revision is 0 or negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_start_revision(
    options: *mut etcd_kv_watcher_options,
    revision: i64,
) -> etcd_status {
    builder::change(options, "«etcd_kv_watcher_options_set_start_revision»", |options| {
        options.raw.settings.set_start_revision(revision)
    })
}

/// If `on` is nonzero, the whole state comes first (etcd_kv_events_is_state), and the changes follow without a
/// gap. The state comes again in place of an error if the history was compacted, the cluster was replaced, or one
/// revision is too large. With etcd_kv_watcher_options_set_after_revision or etcd_kv_watcher_options_set_start_revision
/// it comes only then. It is read page by page, so only memory limits its size. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_state(
    options: *mut etcd_kv_watcher_options,
    on: c_int,
) -> etcd_status {
    builder::set(options, |options| options.raw.settings.state = on != 0)
}

/// If `on` is nonzero, each change has the key-value before it: see etcd_kv_events_prev_kv. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_prev_kv(
    options: *mut etcd_kv_watcher_options,
    on: c_int,
) -> etcd_status {
    builder::set(options, |options| options.raw.settings.prev_kv = on != 0)
}

/// If `on` is nonzero, etcd omits the changes that are puts. A state is still whole. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_skip_puts(
    options: *mut etcd_kv_watcher_options,
    on: c_int,
) -> etcd_status {
    builder::set(options, |options| options.raw.settings.skip_puts = on != 0)
}

/// If `on` is nonzero, etcd omits the changes that are deletes. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_skip_deletes(
    options: *mut etcd_kv_watcher_options,
    on: c_int,
) -> etcd_status {
    builder::set(options, |options| options.raw.settings.skip_deletes = on != 0)
}

/// Sets the time, in milliseconds, within which the watch leaves a member that is stopped, unreachable or cut off from
/// the majority, as etcd_watcher_options_set_idle_timeout_ms does. The shortest timeout of a client's watchers applies
/// to all. 0 disables the checks. Default: 10000.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or ms is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_idle_timeout_ms(
    options: *mut etcd_kv_watcher_options,
    ms: i64,
) -> etcd_status {
    builder::change(options, "«etcd_kv_watcher_options_set_idle_timeout_ms»", |options| {
        options.raw.settings.idle_timeout = timeout_from_ms("ms", ms)?;
        Ok(())
    })
}

//! Watchers: the changes to a key or tree, in order, by a call or by a callback.

use std::ffi::{c_char, c_int, c_void};
use std::ptr;

use super::response::{ResponseObject, etcd_response, put_event};
use crate::api::Client;
use crate::api::keys::WatchOptions;
use crate::api::keys::raw::KeysSource;
use crate::api::raw::{Error, Kind, Result, Watch, callback, timeout_from_ms};
use crate::capi::border::call::Owner;
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::{ErrorText, etcd_error};
use crate::capi::border::future::etcd_future;
use crate::capi::border::queue::{UserData, etcd_drop_fn, etcd_queue};
use crate::capi::border::{call, guard, queue};
use crate::capi::client::etcd_client;
use crate::capi::status::etcd_status;
use crate::ffi::handle::{Handle, Object};
use crate::ffi::{handle, out, strings};

/// A watch on one key or tree. May be used from many threads at once, but only one at a time can wait for an event. The
/// client may be freed before the watcher.
pub struct etcd_watcher {
    _opaque: [u8; 0],
}

/// Options for etcd_watcher_new. While one thread modifies them, no other may use them.
pub struct etcd_watcher_options {
    _opaque: [u8; 0],
}

impl Handle for etcd_watcher {
    type Value = Watch<KeysSource>;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6577_6174_6368_6572;

    fn is_inherited(watcher: &Watch<KeysSource>) -> bool {
        watcher.client().is_inherited()
    }
}

impl Owner for etcd_watcher {
    const NAME: &str = "watcher";

    fn client(watcher: &Watch<KeysSource>) -> &Client {
        watcher.client()
    }
}

impl Handle for etcd_watcher_options {
    type Value = WatchOptions;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6577_6174_6f70_7473;
}

/// Creates options with default values. The caller frees them with etcd_watcher_options_free. Returns NULL only when
/// out of memory.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_watcher_options_new() -> *mut etcd_watcher_options {
    guard::infallible(ptr::null_mut(), || handle::give(WatchOptions::default()))
}

/// Frees options. NULL is ignored.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_options_free(options: *mut etcd_watcher_options) {
    guard::free(options)
}

/// Starts the watch with the first event after `index`. Pass the etcd_response_index of the get that read the state, or
/// the etcd_error_api_index of its error if the key did not exist. With 0, the default, the watch begins now: see
/// etcd_watcher_new.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_options_set_after_index(
    options: *mut etcd_watcher_options,
    index: u64,
) -> etcd_status {
    guard::set(options, |options| options.raw.after_index = index)
}

/// Leaves out the first `count` events of the index that follows that of etcd_watcher_options_set_after_index. So a
/// watcher can go on inside a transaction of v3, whose events share one index: see etcd_response_more_follow. Has no effect
/// over v2, or on a watch that begins now. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_options_set_skip(options: *mut etcd_watcher_options, count: u64) -> etcd_status {
    guard::set(options, |options| options.raw.skip = count)
}

/// For a program that makes a watcher for each event. After the watcher is stopped or freed, its watch stays open for `ms`
/// milliseconds, and then pauses: see etcd_watcher_next. A watcher that has given no event also pauses that long after a
/// wait has ended. With 0, the default, a watch stays for a second if its watcher had an after_index and has given exactly
/// one event, and otherwise ends with its watcher.
///
/// A new watcher of the same client takes an open or paused watch over at its first read, if it has the same key and other
/// options and goes on exactly where the former one has stopped. A client keeps up to 32 such watches. It ends them when its
/// credentials or headers are set, or all its endpoints are replaced.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or ms is negative or more than a day.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_options_set_linger_ms(
    options: *mut etcd_watcher_options,
    ms: i64,
) -> etcd_status {
    guard::change(options, |options| options.set_linger_ms(ms))
}

/// If `on` is non-zero, also watches everything below the key, except hidden keys (names that begin with _).
/// Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_options_set_recursive(
    options: *mut etcd_watcher_options,
    on: c_int,
) -> etcd_status {
    guard::set(options, |options| options.raw.recursive = on != 0)
}

/// If `on` is non-zero, etcd_watcher_next returns a full snapshot instead of the error ETCD_API_EVENT_INDEX_CLEARED
/// when etcd has discarded the next events. (v2 keeps 1000 events for the whole store; v3 keeps all until compaction.)
/// Default: 0.
///
/// The snapshot is a response with the action ETCD_ACTION_RESYNC. Its node is the result of a sorted quorum get of the
/// key, recursive if the watch is, without hidden keys. The node is NULL if the key does not exist. The snapshot
/// replaces all earlier state, and the watch continues from its index.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_options_set_resync(options: *mut etcd_watcher_options, on: c_int) -> etcd_status {
    guard::set(options, |options| options.raw.resync = on != 0)
}

/// If `on` is non-zero, the default, one request streams many events. If 0, the watch sends one request per event, like
/// the Go client. Use that with a proxy that buffers responses (nginx with proxy_buffering, etcd --proxy on). A watch
/// detects such a proxy automatically, but that takes a second or more, up to the idle timeout. Has no effect over v3,
/// where all watches of a client share one stream.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_options_set_stream(options: *mut etcd_watcher_options, on: c_int) -> etcd_status {
    guard::set(options, |options| options.raw.stream = on != 0)
}

/// Sets the time, in milliseconds, within which a watch leaves a member that is stopped, unreachable or cut off from
/// the majority, and continues on another without losing events. 0 disables all the checks below, as in the Go client.
/// Default: 10000.
///
/// After two thirds of this time without an event, the client probes the member, once for all watches on it. The probe
/// is a quorum read of a nonexistent key (/_etcd_client_is_this_member_alive). If the user may not read it, the probe
/// over v2 reads that name below a watched key, or else the watched key itself.
/// The member has the remaining time to respond, but at least 500 ms. The first probe is sent no sooner than one second
/// after the watch started on that member. On a busy store, probes are more frequent, up to five per second. With
/// authentication enabled, each probe takes etcd a tenth of a second or more, so avoid very short timeouts. Over v2 a
/// probe takes as long as a write, so raise the default if writes can take more than 3 seconds.
///
/// Over v2, an idle watch also checks the history with a non-streaming request when the store's index has advanced. It
/// therefore loses no event if its connection died silently, if its member stopped behind a URL that several members
/// share, or if a proxy buffers streams. Up to 64 watches per client check at once; the others take turns. One extra
/// request per client, a recursive watch of / at a future index, notifies the watches when the store has advanced by
/// 200 changes. It is omitted if the user lacks permission. With a password, the watches of a client check about one
/// per second, and more slowly if etcd is slow. Finding a missed event can then take longer than this timeout: a
/// minute with 40 quiet watches. Without a password, that begins at about 400 quiet watches.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or ms is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_options_set_idle_timeout_ms(
    options: *mut etcd_watcher_options,
    ms: i64,
) -> etcd_status {
    guard::change(options, |options| {
        options.raw.idle_timeout = timeout_from_ms("ms", ms)?;
        Ok(())
    })
}

/// Creates a watcher for `key`. `options` are copied and may be NULL. Returns at once, also while etcd is down. The caller
/// frees the watcher with etcd_watcher_free. May be called from any thread and inside callbacks.
///
/// Without etcd_watcher_options_set_after_index, the watch begins now, on the background thread. It misses no later write
/// of this client, and no write of another client that follows etcd_watcher_ready. With an index, it sends nothing until
/// the first etcd_watcher_ready, etcd_watcher_next or etcd_watcher_start.
///
/// ETCD_ERR_INVALID_ARGUMENT: client, key or watcher is NULL, or the key is invalid (see etcd_keys_get).
/// ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_new(
    client: *mut etcd_client,
    key: *const c_char,
    options: *const etcd_watcher_options,
    watcher: *mut *mut etcd_watcher,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(watcher, ptr::null_mut());
    call::direct(client, ptr::null(), error, |client, _| {
        guard::present("watcher", watcher)?;
        let key = strings::text("key", key)?;
        let defaults = WatchOptions::new();
        let options = guard::optional("options", options)?.unwrap_or(&defaults);
        out::put(watcher, handle::give(client.keys().new_watch(key, options)?));
        Ok(())
    })
}

/// Waits until etcd has accepted the watch. After ETCD_OK no later change is missed, so call it before asking somebody
/// else for a change. It takes no event, and may be called again, from any thread, beside etcd_watcher_next, and after
/// etcd_watcher_start. A NULL context means the client's request timeout.
///
/// Returns the statuses of etcd_watcher_next, except ETCD_ERR_BUSY. Over v3, etcd reports a lost history only after it has
/// accepted the watch, so ETCD_API_EVENT_INDEX_CLEARED can follow ETCD_OK.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_ready(
    watcher: *mut etcd_watcher,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::direct(watcher, context, error, |watcher, context| watcher.wait_until_ready(context))
}

/// Starts etcd_watcher_ready asynchronously; see etcd_keys_get_async. Take the status with etcd_future_take. The caller
/// frees the future with etcd_future_free. Stopping or freeing the watcher ends the call with ETCD_ERR_CLOSED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_ready_async(
    watcher: *mut etcd_watcher,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(watcher, context, |watcher| Ok(watcher.ready()))
}

/// Waits for the next event. `response` may be NULL; otherwise the caller frees it with etcd_response_free. A NULL
/// context waits indefinitely: the client's request timeout and header timeout do not apply to watches.
///
/// An event has an action, the affected node (without a value after a delete) and the previous node. etcd v3 reports
/// neither the conditions of a write nor the TTL that it set. Over v3 the action is therefore ETCD_ACTION_CREATE for a
/// new key, ETCD_ACTION_SET for any other write, ETCD_ACTION_DELETE or ETCD_ACTION_EXPIRE.
///
/// Events arrive in index order, without duplicates or gaps, whichever member serves them. Between calls they are
/// buffered up to a limit. A reader that stays too slow gets ETCD_API_EVENT_INDEX_CLEARED (or a resync), never a gap.
///
/// While more than 32 watchers of a client have begun and have no call waiting, each new watch pauses the one that has been
/// unread for longest. A paused watch has no connection, and drops its buffer unless that holds a resync or an error. The next
/// call resumes it from etcd's history, and gets every event or that error.
///
/// An error neither ends the watch nor loses events. The next call resumes at the same position, after a delay of up to
/// 3 seconds that prevents a busy loop while the cluster is down. Only ETCD_ERR_CLOSED and ETCD_ERR_PANIC are final,
/// and ETCD_ERR_INTERNAL if it reports that the watch has ended. Some errors recur on every call, because the watch
/// cannot pass that position: ETCD_ERR_TOO_LARGE and, without resync, ETCD_API_EVENT_INDEX_CLEARED or an event from
/// another cluster. In those cases, create a new watcher that starts after the position. etcd_error_is_transient tells
/// whether waiting can cure an error.
///
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED, ETCD_ERR_LEASE_LOST: the context ended. An event that arrived
/// meanwhile is kept for the next call.
/// ETCD_ERR_CLOSED: the watcher was stopped or the client closed, before or during the wait, or the watcher was freed
/// during the wait. (As with any object, no call may start after the free: stop, join the readers, then free.)
/// ETCD_ERR_BUSY: another call is waiting on this watcher, or etcd_watcher_start has registered a callback.
/// ETCD_ERR_API: etcd refused the request. The code ETCD_API_EVENT_INDEX_CLEARED means that the next events were
/// discarded: read the current state and watch again from its index.
/// ETCD_ERR_CLUSTER: every endpoint failed in turn.
/// ETCD_ERR_INVALID_RESPONSE: the response is not an etcd event, or comes from another cluster.
/// ETCD_ERR_NO_MEMORY: out of memory for the event; the next call tries it again.
/// ETCD_ERR_INVALID_ARGUMENT: watcher is NULL.
/// ETCD_ERR_API_NOT_SERVED, ETCD_ERR_TOO_LARGE, ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC,
/// ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_next(
    watcher: *mut etcd_watcher,
    context: *const etcd_context,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    call::direct(watcher, context, error, |watcher, context| {
        watcher.wait_for_next(context, &mut |event| put_event(response, event))
    })
}

/// Takes the next event if it has already arrived, and never waits. It serves languages in which a wait that can be
/// interrupted costs more than the event. `context` and `response` are as for etcd_watcher_next. May be called from any
/// thread and inside callbacks.
///
/// After any status but ETCD_OK, call etcd_watcher_next or etcd_watcher_next_async. Only those report a failure of the
/// watch, and this function keeps no event or error from them. Like etcd_watcher_next, it takes the event of a future that
/// is ready but has not been taken.
///
/// ETCD_ERR_NOT_READY: no event is buffered.
/// The other statuses are those of etcd_watcher_next for its arguments, an ended context, a watch that has ended,
/// another reader or a lack of memory.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_try_next(
    watcher: *mut etcd_watcher,
    context: *const etcd_context,
    response: *mut *mut etcd_response,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    call::direct(watcher, context, ptr::null_mut(), |watcher, context| {
        watcher.try_next(context, &mut |event| put_event(response, event))
    })
}

/// Starts etcd_watcher_next asynchronously; see etcd_keys_get_async. A NULL context means no time limit.
/// etcd_future_take_response gives the event. The caller frees the future with etcd_future_free. Stopping or freeing the
/// watcher ends the call with ETCD_ERR_CLOSED.
///
/// The next call may start once this future is ready, cancelled, or freed without a callback. The event of a future
/// that is freed untaken comes with the next call. etcd_watcher_next and a callback always get the oldest untaken event;
/// a ready future then has ETCD_ERR_ALREADY_TAKEN.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_next_async(
    watcher: *mut etcd_watcher,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::next_future(Kind::Response, watcher, context, |watcher, context| watcher.start_next(Kind::Response, context))
}

/// Stops the watch permanently. An etcd_watcher_next waiting on another thread returns ETCD_ERR_CLOSED immediately, as
/// do all later ones. After this call returns, the callback of etcd_watcher_start is not called again.
///
/// Waits up to `timeout_ms` milliseconds (0 = no limit) for a running call or callback to return. Inside this watcher's
/// own callback it returns immediately, and that callback is the last. The watcher must still be freed. It is safe to
/// stop a watcher twice, or after a caught panic.
///
/// ETCD_ERR_DEADLINE_EXCEEDED: a call or callback did not return in time. The watcher is stopped anyway.
/// ETCD_ERR_WOULD_DEADLOCK: a call or callback is running on another thread, and this call was made inside a different
/// callback, which must not wait. The watcher is stopped anyway.
/// ETCD_ERR_INVALID_ARGUMENT: watcher is NULL, or timeout_ms is negative.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_stop(watcher: *mut etcd_watcher, timeout_ms: i64) -> etcd_status {
    guard::status(|| guard::required("watcher", watcher.cast_const())?.stop(timeout_ms))
}

/// Stops the watch and frees the watcher. NULL is ignored. Never blocks: an etcd_watcher_next waiting on another thread
/// returns ETCD_ERR_CLOSED. May be called from any thread, before or after the client is freed. In a forked child, an
/// inherited watcher is left untouched.
///
/// The watch can stay open for the next watcher: see etcd_watcher_options_set_linger_ms.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_free(watcher: *mut etcd_watcher) {
    guard::free(watcher)
}

/// Receives an event or an error, as etcd_watcher_next would return it. Exactly one of the two is not NULL. Both are
/// valid only during the callback; use etcd_response_clone to keep a response.
///
/// The callback may start calls, stop or free this watcher, and free any other object. Blocking calls and
/// etcd_queue_poll return ETCD_ERR_WOULD_DEADLOCK. The callback must not throw or longjmp. If it forks, the child must
/// exec or _exit instead of returning.
pub type etcd_watch_fn =
    Option<unsafe extern "C" fn(user_data: *mut c_void, response: *const etcd_response, error: *const etcd_error)>;

/// Starts the watch and calls `fn` with user_data for each event, in order and never concurrently. It runs inside
/// etcd_queue_poll on `queue`. If queue is NULL, it runs on the client's single callback thread, which this call starts
/// if necessary. From then on, events can be read only through the callback.
///
/// To miss no change of other clients, call etcd_watcher_ready, or read first and watch after the index of that
/// response (etcd_watcher_options_set_after_index). While the callback runs or the queue is not polled, events are
/// buffered up to a limit, as between calls of etcd_watcher_next.
///
/// An error does not end the watch. As with etcd_watcher_next, it resumes at the same position after a delay of up to 3
/// seconds. An error is reported every time; stop the watcher unless etcd_error_is_transient. A final callback reports
/// ETCD_ERR_CLOSED if the client was closed, or ETCD_ERR_INTERNAL or ETCD_ERR_PANIC if the watch failed permanently.
/// There is no final callback after etcd_watcher_stop or etcd_watcher_free.
///
/// `drop` may be NULL. It is called once with user_data: after the last callback, on the thread that runs callbacks; or
/// when this call fails; or when the queue is freed, which ends the watch.
///
/// ETCD_ERR_BUSY: the watcher already has a callback, or a call is waiting for its next event.
/// ETCD_ERR_CLOSED: the watcher was stopped or the client closed.
/// ETCD_ERR_INVALID_ARGUMENT: watcher or fn is NULL, or queue is not a queue.
/// ETCD_ERR_INTERNAL: no thread could be started.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_start(
    watcher: *mut etcd_watcher,
    queue: *mut etcd_queue,
    r#fn: etcd_watch_fn,
    user_data: *mut c_void,
    drop: etcd_drop_fn,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let user_data = UserData::new(user_data, drop);
    call::direct(watcher, ptr::null(), error, |watcher, _| {
        let function = r#fn.ok_or_else(|| Error::invalid_argument("fn", "is NULL"))?;
        watcher.deliver(queue::optional(queue)?, ResponseObject::new, move |event| {
            invoke::<etcd_response>(function, &user_data, event);
        })
    })
}

/// Runs a watcher's callback. Its arguments are marked as borrowed, so freeing them does nothing.
pub(crate) fn invoke<H: Handle<Storage = handle::Boxed>>(
    function: unsafe extern "C" fn(*mut c_void, *const H, *const etcd_error),
    user_data: &UserData,
    result: Result<H::Value>,
) {
    let result =
        result.map(Object::borrowed::<H>).map_err(|error| Object::borrowed::<etcd_error>(ErrorText::new(error)));
    let item = result.as_ref().map_or(ptr::null(), handle::inside::<H>);
    let error = result.as_ref().err().map_or(ptr::null(), handle::inside::<etcd_error>);
    // SAFETY: the application registered the function with this user data, and both objects outlive the call.
    callback::call(|| unsafe { function(user_data.pointer(), item, error) });
}

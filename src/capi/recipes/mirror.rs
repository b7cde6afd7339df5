//! Mirrors: reads without the network.

use std::ffi::c_char;
use std::ptr;

use crate::api::coordination::Mirror;
use crate::api::coordination::raw::{ChangeClaim, LocalResponse};
use crate::api::raw::{Kind, to_ms};
use crate::api::{self, Client};
use crate::capi::border::call::Owner;
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::{builder, call, future, guard};
use crate::capi::client::etcd_client;
use crate::capi::kv::get_options::etcd_kv_get_options;
use crate::capi::kv::response;
use crate::capi::kv::response::etcd_kv_response;
use crate::capi::status::etcd_status;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out, strings};

/// A copy in memory of all keys below a prefix, which follows etcd. Keeps its client alive. May be used from many
/// threads at once.
pub struct etcd_mirror {
    _opaque: [u8; 0],
}

impl Handle for etcd_mirror {
    type Value = Mirror;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656d_6972_726f_7231;

    fn is_inherited(mirror: &Mirror) -> bool {
        mirror.client().is_inherited()
    }
}

impl Owner for etcd_mirror {
    const NAME: &str = "mirror";

    fn client(mirror: &Mirror) -> &Client {
        mirror.client()
    }
}

/// Returns `default` for a mirror that cannot be used.
unsafe fn inspect(mirror: *const etcd_mirror, default: i64, read: impl FnOnce(&Mirror) -> Option<i64>) -> i64 {
    guard::infallible(None, || read(handle::borrow(mirror)?)).unwrap_or(default)
}

/// Creates a mirror of all keys that begin with `prefix`, which is copied. An empty prefix means all keys. The caller
/// frees the mirror with etcd_mirror_free. Does not block. May be called from any thread and inside callbacks.
///
/// In the background, the mirror reads the keys and then watches them. It retries after every failure, and reads all
/// keys again if the history that it needs was compacted or the cluster was replaced. It is unrelated to
/// `etcdctl make-mirror`, which copies keys to another cluster.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or mirror is NULL, or prefix is NULL with a length other than 0.
/// ETCD_ERR_NO_MEMORY, ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_PANIC, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_mirror_new(
    client: *mut etcd_client,
    prefix: *const c_char,
    prefix_len: usize,
    mirror: *mut *mut etcd_mirror,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(mirror, ptr::null_mut());
    call::direct(client, ptr::null(), error, |client, _| {
        guard::present("mirror", mirror)?;
        let new = client.mirror(strings::bytes("prefix", prefix, prefix_len)?).map_err(api::Error::into_raw)?;
        out::put(mirror, handle::give(new));
        Ok(())
    })
}

/// Waits until the mirror has all changes up to `revision`, also if etcd has not reached it yet. To read your own
/// write, pass the revision of its response. 0 waits for the first state. -1 asks etcd, and waits until the mirror has
/// all that was committed before this call, so that a get after it is linearizable. That normally takes one or two
/// round trips, which concurrent calls share. A NULL context means no limit. An outage does not end the wait.
/// For a linearizable read of only a few keys, etcd_kv_get is quicker.
///
/// ETCD_ERR_INVALID_ARGUMENT: mirror is NULL, or revision is less than -1.
/// ETCD_ERR_CLUSTER, or the status of one endpoint: waiting cannot cure the cause, such as a wrong certificate.
/// ETCD_ERR_API: etcd refused the mirror, for example with ETCD_API_PERMISSION_DENIED; the mirror keeps trying.
/// ETCD_API_FUTURE_REVISION means that a cluster with a lower revision has replaced the old one during the wait.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED, ETCD_ERR_LEASE_LOST: the context ended. The message says what keeps the
/// mirror from etcd.
/// ETCD_ERR_CLOSED: the mirror was freed, or the client was closed.
/// ETCD_ERR_API_NOT_SERVED, ETCD_ERR_UNSUPPORTED, ETCD_ERR_TOO_LARGE, ETCD_ERR_NO_MEMORY, ETCD_ERR_FORKED,
/// ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_mirror_wait(
    mirror: *mut etcd_mirror,
    context: *const etcd_context,
    revision: i64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::direct(mirror, context, error, |mirror, context| mirror.wait_for_revision(context, revision))
}

/// Starts etcd_mirror_wait asynchronously; see etcd_kv_get_async. A NULL context means no time limit. Take the status
/// with etcd_future_take. The caller frees the future with etcd_future_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_mirror_wait_async(
    mirror: *mut etcd_mirror,
    context: *const etcd_context,
    revision: i64,
) -> *mut etcd_future {
    call::future(mirror, context, |mirror| Ok(mirror.wait_for(revision)))
}

/// Like etcd_kv_get, but from memory. The key includes the prefix. The response shows all changes up to its revision
/// and no later ones. `options` and `response` may be NULL. The caller frees the response with etcd_kv_response_free;
/// it may outlive the mirror. Does not block. May be called from many threads at once and inside callbacks.
///
/// While etcd is unreachable, gets succeed with the last known state: see etcd_mirror_age_ms. Keys that are equal in
/// the field of etcd_kv_get_options_set_sort come in ascending order.
///
/// ETCD_ERR_NOT_READY: the first state has not arrived; see etcd_mirror_wait.
/// ETCD_ERR_INVALID_ARGUMENT: mirror is NULL, the key or range is not completely below the prefix, the options have
/// etcd_kv_get_options_set_revision, or etcd_kv_get would refuse the arguments.
/// ETCD_ERR_TOO_LARGE: the response would have 4 GiB or more.
/// ETCD_ERR_NO_MEMORY, ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_mirror_get(
    mirror: *mut etcd_mirror,
    key: *const c_char,
    key_len: usize,
    options: *const etcd_kv_get_options,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    guard::fallible(error, || {
        let mirror = guard::required("mirror", mirror.cast_const())?;
        match mirror.read(strings::bytes("key", key, key_len)?, builder::optional("options", options)?)? {
            LocalResponse::Key { revision, found } => response::put_one(response, found, revision),
            LocalResponse::Whole { revision, tree } => response::put_tree(response, tree, revision)?,
            LocalResponse::Range(range) => response::put(response, range, false)?,
        }
        Ok(())
    })
}

/// What etcd_mirror_value returns for a key that does not exist.
pub const ETCD_MIRROR_MISSING: i64 = -1;
/// What etcd_mirror_value returns where etcd_mirror_get would fail. That call gives the reason.
pub const ETCD_MIRROR_FAILED: i64 = -2;

/// Copies the value of one key, for languages in which each call is expensive. Returns its length in bytes,
/// ETCD_MIRROR_MISSING or ETCD_MIRROR_FAILED. If the length is above `capacity` or `buffer` is NULL, nothing is copied:
/// call again with more room, and check again, since the value may have changed. No NUL is appended. All else is as in
/// etcd_mirror_get.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_mirror_value(
    mirror: *const etcd_mirror,
    key: *const c_char,
    key_len: usize,
    buffer: *mut c_char,
    capacity: usize,
) -> i64 {
    inspect(mirror, ETCD_MIRROR_FAILED, |mirror| {
        let copy = |value: &[u8]| {
            if value.len() <= capacity && !buffer.is_null() {
                // SAFETY: the caller has given that much room.
                unsafe { ptr::copy_nonoverlapping(value.as_ptr(), buffer.cast(), value.len()) };
            }
            value.len() as i64
        };
        let found = mirror.read_value(strings::bytes("key", key, key_len).ok()?, copy).ok()?;
        Some(found.unwrap_or(ETCD_MIRROR_MISSING))
    })
}

/// Returns the revision up to which the mirror has all changes. It also rises while only other keys change, and falls
/// only if the cluster is replaced. Returns 0 before the first state, for NULL, and in a forked child.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_mirror_revision(mirror: *const etcd_mirror) -> i64 {
    inspect(mirror, 0, Mirror::revision)
}

/// Waits until a key of the mirror has changed after `known_revision`. The first state counts as a change, so 0 waits
/// for that. `revision` may be NULL. It receives the mirror's revision, which is the next call's `known_revision`, or 0
/// after a failure. A NULL context means no limit. An outage does not end the wait.
///
/// The state of a replaced cluster is a change for every call that waits, for the next call, and for any call with a
/// revision that the mirror has not reached since. But the new cluster uses the old numbers again. So where several
/// threads follow one mirror, each also compares etcd_mirror_replacements before it waits.
///
/// ETCD_ERR_INVALID_ARGUMENT: mirror is NULL, or known_revision is negative.
/// The other statuses are those of etcd_mirror_wait.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_mirror_changed(
    mirror: *mut etcd_mirror,
    context: *const etcd_context,
    known_revision: i64,
    revision: *mut i64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(revision, 0);
    call::direct(mirror, context, error, |mirror, context| {
        mirror.wait_for_change(context, known_revision).map(|changed| out::put(revision, changed))
    })
}

/// Starts etcd_mirror_changed asynchronously; see etcd_kv_get_async. A NULL context means no time limit. Take the result
/// with etcd_future_take_revision. The caller frees the future with etcd_future_free. Until a result is taken, the state
/// of a replaced cluster is still a change for the next call.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_mirror_changed_async(
    mirror: *mut etcd_mirror,
    context: *const etcd_context,
    known_revision: i64,
) -> *mut etcd_future {
    call::future(mirror, context, |mirror| Ok(mirror.changed(known_revision)))
}

/// Like etcd_future_take_response, for etcd_mirror_changed_async. `revision` may be NULL. It receives the mirror's
/// revision, or 0 after a failure.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_FORKED, ETCD_ERR_PANIC, or:
/// ETCD_ERR_INVALID_ARGUMENT: future is NULL, or has another kind of result, which is not consumed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_revision(
    future: *mut etcd_future,
    revision: *mut i64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(revision, 0);
    future::take(future, Some(Kind::Revision), error, |value, _| {
        ChangeClaim::try_from(value).map(|claim| out::put(revision, claim()))
    })
}

/// Returns how often the mirror has taken the state of a cluster that was restored or replaced. Revisions from before
/// and after cannot be compared. Returns 0 for NULL and in a forked child. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_mirror_replacements(mirror: *const etcd_mirror) -> i64 {
    inspect(mirror, 0, |mirror| i64::try_from(mirror.replacements()).ok())
}

/// Returns the milliseconds since the mirror was last known to have all that the cluster had committed, including any
/// time for which the machine was suspended. While its connections work, that stays below 5000, or what
/// etcd_config_set_max_mirror_age_ms says, even if nothing changes. The time that a state or a burst of changes takes to
/// arrive comes on top, and so do a few round trips of a link that has just become slower. Returns -1 before the first
/// state, for NULL, and in a forked child.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_mirror_age_ms(mirror: *const etcd_mirror) -> i64 {
    inspect(mirror, -1, |mirror| mirror.age().map(to_ms))
}

/// Frees a mirror and ends its watch. Calls that wait in etcd_mirror_wait, etcd_mirror_changed or their futures return
/// ETCD_ERR_CLOSED; no other call on it may be running. NULL is ignored. May be called from any thread. In a forked
/// child, an inherited mirror is left untouched.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_mirror_free(mirror: *mut etcd_mirror) {
    guard::free(mirror)
}

//! Acquires locks.

use std::ffi::c_char;
use std::ptr;

use super::call::Subject;
use super::client::etcd_client;
use super::client_handle::Finished;
use super::context::etcd_context;
use super::error::etcd_error;
use super::future::etcd_future;
use super::lock::{LockHandle, etcd_lock};
use super::session::etcd_session;
use super::status::etcd_status;
use super::{call, future, guard};
use crate::client::call::Call;
use crate::client::lock::{Acquisition, Mode, OwnedLock, Owner};
use crate::common::error::Result;
use crate::ffi::{handle, out, strings};
use crate::types::value::Kind;

struct Request {
    mode: Mode,
    name: *const c_char,
    name_len: usize,
    value: *const c_char,
    value_len: usize,
}

impl Request {
    unsafe fn prepare(&self, owner: Owner) -> Result<Call<OwnedLock>> {
        let name = strings::bytes("name", self.name, self.name_len)?;
        Acquisition::prepare(owner, self.mode, name, strings::bytes("value", self.value, self.value_len)?)
    }
}

unsafe fn run<H: Subject>(
    subject: *mut H,
    context: *const etcd_context,
    lock: *mut *mut etcd_lock,
    error: *mut *mut etcd_error,
    prepare: impl FnOnce(H::Object) -> Result<Call<OwnedLock>>,
) -> etcd_status {
    out::put(lock, ptr::null_mut());
    let prepare = |object| guard::present("lock", lock).and_then(|()| prepare(object));
    call::run(subject, context, error, prepare, |acquired, finished| put(lock, acquired, finished))
}

unsafe fn put(output: *mut *mut etcd_lock, lock: OwnedLock, finished: Finished<'_>) -> Result<()> {
    out::put_with(output, || Ok(handle::give(LockHandle { lock, client: finished.owner.clone() })))
}

/// Waits until the session holds the lock `name`. Sessions get a lock in the order in which they asked, and threads
/// that share a session exclude each other too. A leader publishes `value`; a plain lock has NULL with length 0. The
/// caller frees the lock with etcd_lock_free. A NULL context means no time limit. The context limits this call, not the
/// lock. Any number of threads may call it at once. A session has one place in the queue: its next thread joins when the
/// previous one has left.
///
/// The keys are those of Go's concurrency package and of etcdctl: the name, a slash, and the lease in hexadecimal. So
/// the lock "n" also waits for the holders of "n/b". After etcd_session_resume, the call takes over the entry that the
/// lease already has, with its place and revision, and sets its value.
///
/// The locks of a client send up to 32 requests at a time, each with the client's request timeout. If etcd has not
/// confirmed the entry by then, the call fails with ETCD_ERR_CLUSTER. After that, a waiter keeps its place while
/// endpoints fail. A call that fails removes its entry. It waits up to 250 ms for that, even past its deadline, and then
/// leaves it to the background thread.
///
/// ETCD_ERR_INVALID_ARGUMENT: session or lock is NULL, or name is empty, ends in a slash or is longer than 64 KiB.
/// ETCD_ERR_LEASE_LOST: the session has ended, or somebody deleted the waiter's entry.
/// ETCD_ERR_CLOSED: the session is detached, or it was freed or closed during the call, or the client was closed.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED: the context ended.
/// ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, and the statuses of etcd_kv_put.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_acquire(
    session: *mut etcd_session,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    value: *const c_char,
    value_len: usize,
    lock: *mut *mut etcd_lock,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let request = Request { mode: Mode::Wait, name, name_len, value, value_len };
    run(session, context, lock, error, |session| request.prepare(Owner::Shared(session)))
}

/// Starts etcd_lock_acquire asynchronously; see etcd_kv_get_async. A NULL context means no time limit. Take the result
/// with etcd_future_take_lock. The caller frees the future with etcd_future_free, which releases a lock that was not
/// taken. Waiters do not delay other asynchronous calls.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_acquire_async(
    session: *mut etcd_session,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    value: *const c_char,
    value_len: usize,
) -> *mut etcd_future {
    let request = Request { mode: Mode::Wait, name, name_len, value, value_len };
    call::start(session, context, |session| request.prepare(Owner::Shared(session)))
}

/// Like etcd_lock_acquire, but does not wait for a holder. A NULL context means the client's request timeout. If a
/// resumed session has an entry that is not the first, the call removes it. The caller frees the lock with
/// etcd_lock_free.
///
/// Statuses as for etcd_lock_acquire, and:
/// ETCD_ERR_LOCKED: another session or thread holds the lock. etcd_error_kv is the holder's key-value, and
/// etcd_error_api_index the store's revision.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_try(
    session: *mut etcd_session,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    value: *const c_char,
    value_len: usize,
    lock: *mut *mut etcd_lock,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let request = Request { mode: Mode::Try, name, name_len, value, value_len };
    run(session, context, lock, error, |session| request.prepare(Owner::Shared(session)))
}

/// Starts etcd_lock_try asynchronously; see etcd_lock_acquire_async. A NULL context means the client's request timeout.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_try_async(
    session: *mut etcd_session,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    value: *const c_char,
    value_len: usize,
) -> *mut etcd_future {
    let request = Request { mode: Mode::Try, name, name_len, value, value_len };
    call::start(session, context, |session| request.prepare(Owner::Shared(session)))
}

/// Like etcd_lock_acquire, with a new session that ends with the lock. `ttl_ms` is its TTL in milliseconds, as for
/// etcd_session_new; 0 means 60 s. The caller frees the lock with etcd_lock_free.
///
/// Statuses as for etcd_lock_acquire, and:
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, or ttl_ms is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_lock(
    client: *mut etcd_client,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    value: *const c_char,
    value_len: usize,
    ttl_ms: i64,
    lock: *mut *mut etcd_lock,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let request = Request { mode: Mode::Wait, name, name_len, value, value_len };
    run(client, context, lock, error, |owner| request.prepare(Owner::Private { client: owner.client.clone(), ttl_ms }))
}

/// Like etcd_lock_try, with a new session as in etcd_client_lock. The caller frees the lock with etcd_lock_free.
///
/// Statuses as for etcd_client_lock, and ETCD_ERR_LOCKED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_try_lock(
    client: *mut etcd_client,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    value: *const c_char,
    value_len: usize,
    ttl_ms: i64,
    lock: *mut *mut etcd_lock,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let request = Request { mode: Mode::Try, name, name_len, value, value_len };
    run(client, context, lock, error, |owner| request.prepare(Owner::Private { client: owner.client.clone(), ttl_ms }))
}

/// Like etcd_future_take_response, for etcd_lock_acquire_async and etcd_lock_try_async. The caller frees the lock with
/// etcd_lock_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_FORKED, ETCD_ERR_PANIC, or:
/// ETCD_ERR_INVALID_ARGUMENT: future or lock is NULL, or the future has another kind of result, which is not consumed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_lock(
    future: *mut etcd_future,
    lock: *mut *mut etcd_lock,
    error: *mut *mut etcd_error,
) -> etcd_status {
    if lock.is_null() {
        return guard::fallible(error, || guard::present("lock", lock));
    }
    out::put(lock, ptr::null_mut());
    future::take(future, Some(Kind::Lock), error, |value, finished| put(lock, value.into_object()?, finished))
}

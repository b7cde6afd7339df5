//! Acquires locks.

use std::ffi::c_char;
use std::ptr;
use std::sync::Arc;

use super::client::{ClientHandle, etcd_client};
use super::context::etcd_context;
use super::error::etcd_error;
use super::future::etcd_future;
use super::lock::{LockHandle, etcd_lock};
use super::session::etcd_session;
use super::status::etcd_status;
use super::{future_take, guard, lock_call};
use crate::client::Client;
use crate::client::lock::{Acquisition, Call, CallKind, Mode, Owner};
use crate::common::error::Result;
use crate::ffi::{handle, out, strings};
use crate::types::value::{Kind, Value};

struct Request {
    mode: Mode,
    name: *const c_char,
    name_len: usize,
    value: *const c_char,
    value_len: usize,
}

impl Request {
    fn kind(&self) -> CallKind {
        if self.mode == Mode::Wait { CallKind::Acquire } else { CallKind::Try }
    }

    unsafe fn prepare(&self, owner: Owner) -> Result<Call> {
        let name = strings::bytes("name", self.name, self.name_len)?;
        Acquisition::prepare(owner, self.mode, name, strings::bytes("value", self.value, self.value_len)?)
    }

    #[inline(never)]
    unsafe fn run_in(
        &self,
        session: *mut etcd_session,
        context: *const etcd_context,
        lock: *mut *mut etcd_lock,
        error: *mut *mut etcd_error,
    ) -> etcd_status {
        out::put(lock, ptr::null_mut());
        guard::fallible(error, || {
            let handle = guard::required("session", session.cast_const())?.clone();
            guard::present("lock", lock)?;
            let prepare = |_: &Arc<Client>| self.prepare(Owner::Shared(handle.session.clone()));
            lock_call::run(self.kind(), &handle.client, context, &prepare, &|value| give(&handle.client, value, lock))
        })
    }

    #[inline(never)]
    unsafe fn run_with_own_session(
        &self,
        client: *mut etcd_client,
        context: *const etcd_context,
        ttl_ms: i64,
        lock: *mut *mut etcd_lock,
        error: *mut *mut etcd_error,
    ) -> etcd_status {
        out::put(lock, ptr::null_mut());
        guard::fallible(error, || {
            let client = guard::required("client", client.cast_const())?.clone();
            guard::present("lock", lock)?;
            let prepare = |client: &Arc<Client>| self.prepare(Owner::Private { client: client.clone(), ttl_ms });
            lock_call::run(self.kind(), &client, context, &prepare, &|value| give(&client, value, lock))
        })
    }

    #[inline(never)]
    unsafe fn start(&self, session: *mut etcd_session, context: *const etcd_context) -> *mut etcd_future {
        let handle = guard::required("session", session.cast_const());
        let client = handle.clone().map(|handle| &handle.client);
        lock_call::start(self.kind(), client, context, &|_| {
            self.prepare(Owner::Shared(handle.clone()?.session.clone()))
        })
    }
}

unsafe fn give(client: &Arc<ClientHandle>, value: Value, lock: *mut *mut etcd_lock) -> Result<()> {
    out::put(lock, handle::give(LockHandle { lock: value.into_object()?, client: client.clone() }));
    Ok(())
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
    Request { mode: Mode::Wait, name, name_len, value, value_len }.run_in(session, context, lock, error)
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
    Request { mode: Mode::Try, name, name_len, value, value_len }.run_in(session, context, lock, error)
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
    Request { mode: Mode::Wait, name, name_len, value, value_len }
        .run_with_own_session(client, context, ttl_ms, lock, error)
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
    Request { mode: Mode::Try, name, name_len, value, value_len }
        .run_with_own_session(client, context, ttl_ms, lock, error)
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
    Request { mode: Mode::Wait, name, name_len, value, value_len }.start(session, context)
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
    Request { mode: Mode::Try, name, name_len, value, value_len }.start(session, context)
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
    future_take::take_dyn(future, Some(Kind::Lock), error, &|value, _| {
        give(guard::required("future", future.cast_const())?.client()?, value, lock)
    })
}

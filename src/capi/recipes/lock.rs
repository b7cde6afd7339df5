//! Locks: acquiring, holding and observing them.

use std::ffi::c_char;
use std::ptr;

use super::session;
use super::session::etcd_session;
use crate::api::coordination::Lock;
use crate::api::coordination::raw::{OwnedLock, Request};
use crate::api::raw::{Error, Finished, Kind, Result};
use crate::api::{self, Call, Client};
use crate::capi::border::call::Owner;
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::{call, future, guard};
use crate::capi::client::etcd_client;
use crate::capi::kv::response;
use crate::capi::kv::response::etcd_kv_response;
use crate::capi::status::etcd_status;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out, strings};

/// How to ask for a lock: 0, or ETCD_LOCK_SHARED and ETCD_LOCK_NO_WAIT combined with `|`.
pub type etcd_lock_flags = i32;

/// Asks as a reader. Readers hold a lock together, while a writer holds it alone.
pub const ETCD_LOCK_SHARED: etcd_lock_flags = 1;
/// Fails with ETCD_ERR_LOCKED instead of waiting.
pub const ETCD_LOCK_NO_WAIT: etcd_lock_flags = 2;

unsafe fn request<'a>(
    name: *const c_char,
    name_len: usize,
    value: *const c_char,
    value_len: usize,
    flags: etcd_lock_flags,
) -> Result<Request<'a>> {
    let name = strings::bytes("name", name, name_len)?;
    if flags & !(ETCD_LOCK_SHARED | ETCD_LOCK_NO_WAIT) != 0 {
        return Err(Error::invalid_argument("flags", format_args!("{flags} has a flag that is unknown")));
    }
    let value = strings::bytes("value", value, value_len)?;
    Ok(Request { name, value, shared: flags & ETCD_LOCK_SHARED != 0, no_wait: flags & ETCD_LOCK_NO_WAIT != 0 })
}

unsafe fn run<H: Owner>(
    owner: *mut H,
    context: *const etcd_context,
    lock: *mut *mut etcd_lock,
    error: *mut *mut etcd_error,
    prepare: impl FnOnce(&H::Value) -> Result<Call<Lock>>,
) -> etcd_status {
    out::put(lock, ptr::null_mut());
    let prepare = |value: &H::Value| guard::present("lock", lock).and_then(|()| prepare(value));
    call::blocking(owner, context, error, prepare, |acquired, finished| put(lock, acquired, finished))
}

unsafe fn put(output: *mut *mut etcd_lock, lock: OwnedLock, finished: Finished<'_>) -> Result<()> {
    out::put_with(output, || Ok(handle::give(Lock::new(finished.owner, lock))))
}

/// Waits until the session holds the lock `name`. Sessions get a lock in the order in which they asked, and threads
/// that share a session exclude each other too. A leader publishes `value`; a plain lock has NULL with length 0. The
/// caller frees the lock with etcd_lock_free. A NULL context means no time limit. The context limits this call, not the
/// lock. Any number of threads may call it at once. A session has one place in the queue: its next thread joins when the
/// previous one has left.
///
/// The keys are those of Go's concurrency package and of etcdctl: the name, a slash, and the lease in hexadecimal. So
/// the lock "n" also waits for the holders of "n/b". After etcd_session_resume, the call takes over the entry that the
/// lease already has, with its place and revision, and sets its value. An observer sees that as a change, even to the same
/// value.
///
/// The locks of a client send up to 32 requests at a time, and send one again if its member fails. If etcd has not
/// confirmed the entry within the client's request timeout, the call fails with ETCD_ERR_CLUSTER, unless the client
/// waits for ready. After that, a waiter keeps its place while endpoints fail. A call that fails removes its entry. It
/// waits up to 250 ms for that, even past its deadline, and then leaves it to the background thread.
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
    etcd_lock_acquire_with_flags(session, context, name, name_len, value, value_len, 0, lock, error)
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
    etcd_lock_acquire_with_flags_async(session, context, name, name_len, value, value_len, 0)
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
    etcd_lock_acquire_with_flags(session, context, name, name_len, value, value_len, ETCD_LOCK_NO_WAIT, lock, error)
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
    etcd_lock_acquire_with_flags_async(session, context, name, name_len, value, value_len, ETCD_LOCK_NO_WAIT)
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
    etcd_client_lock_with_flags(client, context, name, name_len, value, value_len, ttl_ms, 0, lock, error)
}

/// Starts etcd_client_lock asynchronously; see etcd_lock_acquire_async. A NULL context means no time limit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_lock_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    value: *const c_char,
    value_len: usize,
    ttl_ms: i64,
) -> *mut etcd_future {
    etcd_client_lock_with_flags_async(client, context, name, name_len, value, value_len, ttl_ms, 0)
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
    etcd_client_lock_with_flags(
        client,
        context,
        name,
        name_len,
        value,
        value_len,
        ttl_ms,
        ETCD_LOCK_NO_WAIT,
        lock,
        error,
    )
}

/// Starts etcd_client_try_lock asynchronously; see etcd_lock_acquire_async. A NULL context means the client's request
/// timeout.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_try_lock_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    value: *const c_char,
    value_len: usize,
    ttl_ms: i64,
) -> *mut etcd_future {
    etcd_client_lock_with_flags_async(client, context, name, name_len, value, value_len, ttl_ms, ETCD_LOCK_NO_WAIT)
}

/// Acquires a lock as `flags` say. Without flags it is etcd_lock_acquire, and with ETCD_LOCK_NO_WAIT it is etcd_lock_try.
/// Hooks and metrics show it under those two names. The caller frees the lock with etcd_lock_free.
///
/// With ETCD_LOCK_SHARED, the call asks as a reader; every other call asks as a writer. A reader waits only for the writers
/// that asked before it, and a writer for everybody before it. Threads that share a session can read together. There is
/// no upgrade: a thread that holds the lock as a reader and asks as a writer waits for itself, and so does one that asks as
/// a reader again while a writer waits. A reader's try fails if a writer holds the lock or waits for it, and etcd_error_kv
/// is the oldest writer's key-value.
///
/// A writer that crashes can leave half of an update, so write all keys in one transaction. A reader can fence its
/// writes to etcd, and should check etcd_lock_status after reading, to know that it held the lock throughout. Go's
/// concurrency.Mutex and `etcdctl lock` count as writers. Do not share a name with Go's experimental RWMutex, because the
/// two do not reliably exclude each other.
///
/// A reader's key is the name, "/shared-", the lease in hexadecimal, a dash and a number. Every key below the name that does
/// not begin like that counts as a writer's. A reader joins the queue only after the earlier writers of its session have
/// joined it.
///
/// After etcd_session_resume, each reader takes over one entry of the lease's former readers, the oldest first. When that
/// oldest one is given up, the library removes those that no reader has taken over. The session's first call on a name
/// removes the lease's entries of the other kind, for which it would wait for ever.
///
/// Statuses as for etcd_lock_try, and:
/// ETCD_ERR_INVALID_ARGUMENT: a flag is unknown.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_acquire_with_flags(
    session: *mut etcd_session,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    value: *const c_char,
    value_len: usize,
    flags: etcd_lock_flags,
    lock: *mut *mut etcd_lock,
    error: *mut *mut etcd_error,
) -> etcd_status {
    run(
        session,
        context,
        lock,
        error,
        |session| Ok(session.acquire(&request(name, name_len, value, value_len, flags)?)),
    )
}

/// Starts etcd_lock_acquire_with_flags asynchronously; see etcd_lock_acquire_async. A NULL context means no time limit, and
/// with ETCD_LOCK_NO_WAIT the client's request timeout.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_acquire_with_flags_async(
    session: *mut etcd_session,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    value: *const c_char,
    value_len: usize,
    flags: etcd_lock_flags,
) -> *mut etcd_future {
    call::future(session, context, |session| Ok(session.acquire(&request(name, name_len, value, value_len, flags)?)))
}

/// Like etcd_lock_acquire_with_flags, with a new session as in etcd_client_lock. Hooks and metrics show it as that function,
/// or as etcd_client_try_lock. The caller frees the lock with etcd_lock_free.
///
/// Statuses as for etcd_client_try_lock, and:
/// ETCD_ERR_INVALID_ARGUMENT: a flag is unknown.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_lock_with_flags(
    client: *mut etcd_client,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    value: *const c_char,
    value_len: usize,
    ttl_ms: i64,
    flags: etcd_lock_flags,
    lock: *mut *mut etcd_lock,
    error: *mut *mut etcd_error,
) -> etcd_status {
    run(client, context, lock, error, |client| {
        Ok(client.acquire(&request(name, name_len, value, value_len, flags)?, ttl_ms))
    })
}

/// Starts etcd_client_lock_with_flags asynchronously; see etcd_lock_acquire_with_flags_async.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_lock_with_flags_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    value: *const c_char,
    value_len: usize,
    ttl_ms: i64,
    flags: etcd_lock_flags,
) -> *mut etcd_future {
    call::future(client, context, |client| {
        Ok(client.acquire(&request(name, name_len, value, value_len, flags)?, ttl_ms))
    })
}

/// Like etcd_future_take_response, for etcd_lock_acquire_async and the other calls that acquire a lock. The caller
/// frees the lock with etcd_lock_free.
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

/// A lock that was acquired, and may have been released or lost since. Keeps its session renewed and its client alive.
/// May be used from many threads at once.
pub struct etcd_lock {
    _opaque: [u8; 0],
}

impl Handle for etcd_lock {
    type Value = Lock;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656c_6f63_6b31_3131;

    fn is_inherited(lock: &Lock) -> bool {
        lock.client().is_inherited()
    }
}

impl Owner for etcd_lock {
    const NAME: &str = "lock";

    fn client(lock: &Lock) -> &Client {
        lock.client()
    }
}

/// Releases the lock. It is given up whatever the call returns: if etcd cannot be reached, the background thread
/// removes its key as soon as it can. The caller still frees the lock. A NULL context means the client's request
/// timeout, which also limits each request under another context. Do not pass the lock's own context, which this call
/// ends. Any thread may release a lock, and that also works while the store is full.
///
/// The request is sent again if its member fails. A copy that finds the key gone cannot tell who has removed it, so
/// ETCD_OK does not prove that the lock was held until now. Only a fenced write does.
///
/// ETCD_ERR_INVALID_ARGUMENT: lock is NULL.
/// ETCD_ERR_LEASE_LOST: the lock had been lost or released before.
/// ETCD_ERR_CLOSED: the session is detached; or during the call the lock was freed, or its session or client closed.
/// ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, and the statuses of etcd_kv_put.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_release(
    lock: *mut etcd_lock,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::blocking(lock, context, error, |lock| Ok(lock.release_now()), call::no_value)
}

/// Starts etcd_lock_release asynchronously; see etcd_kv_get_async. The lock is given up when this function returns.
/// Take the status with etcd_future_take. Freeing the lock ends the call with ETCD_ERR_CLOSED, but not the removal of
/// its key.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_release_async(
    lock: *mut etcd_lock,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(lock, context, |lock| Ok(lock.release_now()))
}

/// Publishes another value, if the lock is still held in the store. The lock keeps its revision. A NULL context means
/// the client's request timeout.
///
/// Statuses as for etcd_lock_release, and:
/// ETCD_ERR_INVALID_ARGUMENT: value is NULL with a nonzero length.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_set_value(
    lock: *mut etcd_lock,
    context: *const etcd_context,
    value: *const c_char,
    value_len: usize,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::blocking(
        lock,
        context,
        error,
        |lock| Ok(lock.set_value(strings::bytes("value", value, value_len)?)),
        call::no_value,
    )
}

/// Starts etcd_lock_set_value asynchronously; see etcd_kv_get_async. Take the status with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_set_value_async(
    lock: *mut etcd_lock,
    context: *const etcd_context,
    value: *const c_char,
    value_len: usize,
) -> *mut etcd_future {
    call::future(lock, context, |lock| Ok(lock.set_value(strings::bytes("value", value, value_len)?)))
}

/// Returns ETCD_OK while the lock is held. Sends nothing. When the session's time runs out, it reports the loss before
/// etcd can give the lock to another. If somebody deletes the key or revokes the lease, it reports the loss when that
/// event arrives, but not within 50 ms of asking for the lock. If a restore of the cluster takes the lock away, it
/// reports that after the client has reconnected.
///
/// ETCD_ERR_LEASE_LOST: the lock was lost or released, or its session or client was closed.
/// ETCD_ERR_CLOSED: the session is detached.
/// ETCD_ERR_INVALID_ARGUMENT: lock is NULL.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_status(lock: *const etcd_lock) -> etcd_status {
    guard::status(|| guard::required("lock", lock)?.check().map_err(api::Error::into_raw))
}

/// Returns the lock's key without the client's namespace, or NULL if lock is NULL. It is NUL-terminated and borrowed
/// from the lock. `len` may be NULL, and receives its length. Change the key only with etcd_lock_set_value: a plain put
/// detaches its lease, and it would then block the lock after a crash.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_key(lock: *const etcd_lock, len: *mut usize) -> *const c_char {
    let key = handle::borrow(lock).map(Lock::key);
    out::put(len, key.map_or(0, <[u8]>::len));
    key.map_or(ptr::null(), |key| key.as_ptr().cast())
}

/// Returns the create revision of the lock's key, or 0 if lock is NULL. It rises from writer to writer, so other
/// systems can use it as a fencing token. A reader's is no such token, because other readers hold the lock with other
/// revisions.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_revision(lock: *const etcd_lock) -> i64 {
    handle::borrow(lock).map_or(0, Lock::revision)
}

/// Creates a context that ends with the lock or with `parent`, which may be NULL. The caller frees it with
/// etcd_context_free. Returns NULL only when out of memory.
///
/// Its status becomes ETCD_ERR_LEASE_LOST when the lock is lost or its key deleted, and at once if lock is NULL. It
/// becomes ETCD_ERR_CANCELED when the lock is released or freed, its session closed or detached, or its client closed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_context(lock: *const etcd_lock, parent: *const etcd_context) -> *mut etcd_context {
    session::ownership_context(lock, parent, Lock::raw_context)
}

/// Frees a lock. If it is still held, the background thread releases it; call etcd_client_close before the process
/// exits to wait for that. Calls on the lock end with ETCD_ERR_CLOSED. NULL is ignored. May be called from any thread.
/// In a forked child, and after etcd_session_detach, it releases nothing.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_free(lock: *mut etcd_lock) {
    guard::free(lock)
}

/// Reads who holds the lock `name`. The response has the holder's key-value, or none if nobody holds the lock. If
/// several readers hold it, that is the one who asked first. The response's count includes all holders and waiters.
/// `response` may be NULL. The caller frees it with etcd_kv_response_free. Context and threads are as for etcd_kv_get.
///
/// Statuses as for etcd_kv_get, and:
/// ETCD_ERR_INVALID_ARGUMENT: name is empty, ends in a slash or is longer than 64 KiB.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_holder(
    client: *mut etcd_client,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    let prepare = |client: &Client| Ok(client.lock_holder(strings::bytes("name", name, name_len)?));
    call::blocking(client, context, error, prepare, |found, _| response::put(response, *found, false))
}

/// Starts etcd_lock_holder asynchronously; see etcd_kv_get_async.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_holder_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.lock_holder(strings::bytes("name", name, name_len)?)))
}

/// Like etcd_lock_holder, but waits until the holder or its value has changed. `known_revision` is the mod revision of
/// the key-value in the last response, or 0 at first and after a response without one. So with 0 it waits while nobody
/// holds the lock. It returns the current state, and may skip states in between. A NULL context means no time limit.
/// etcd must first answer within the client's request timeout. After that, the call keeps waiting while endpoints fail.
/// The caller frees the response with etcd_kv_response_free.
///
/// Statuses as for etcd_lock_holder, and:
/// ETCD_ERR_INVALID_ARGUMENT: known_revision is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_observe(
    client: *mut etcd_client,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    known_revision: i64,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    let prepare = |client: &Client| Ok(client.observe_lock(strings::bytes("name", name, name_len)?, known_revision));
    call::blocking(client, context, error, prepare, |found, _| response::put(response, *found, false))
}

/// Starts etcd_lock_observe asynchronously; see etcd_kv_get_async. A NULL context means no time limit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_observe_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    known_revision: i64,
) -> *mut etcd_future {
    call::future(client, context, |client| {
        Ok(client.observe_lock(strings::bytes("name", name, name_len)?, known_revision))
    })
}

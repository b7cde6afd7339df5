//! Sessions: leases that renew themselves.

use std::ptr;

use crate::api::coordination::Session;
use crate::api::coordination::raw::lost_context;
use crate::api::raw::{Context, Kind, Result, callback, to_ms};
use crate::api::{self, Call, Client};
use crate::capi::border::call::Owner;
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::{call, future, guard};
use crate::capi::client::etcd_client;
use crate::capi::status::etcd_status;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out};

/// A lease that the client's background thread renews. Keeps its client alive. May be used from many threads at once.
pub struct etcd_session {
    _opaque: [u8; 0],
}

impl Handle for etcd_session {
    type Value = Session;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6573_6573_7369_6f6e;

    fn is_inherited(session: &Session) -> bool {
        session.client().is_inherited()
    }
}

impl Owner for etcd_session {
    const NAME: &str = "session";

    fn client(session: &Session) -> &Client {
        session.client()
    }
}

unsafe fn put(output: *mut *mut etcd_session, session: Session) -> Result<()> {
    out::put_with(output, || Ok(handle::give(session)))
}

unsafe fn open(
    client: *mut etcd_client,
    context: *const etcd_context,
    session: *mut *mut etcd_session,
    error: *mut *mut etcd_error,
    prepare: impl FnOnce(&Client) -> Call<Session>,
) -> etcd_status {
    out::put(session, ptr::null_mut());
    let prepare = |client: &Client| guard::present("session", session).map(|()| prepare(client));
    call::blocking(client, context, error, prepare, |new, finished| put(session, Session::new(finished.owner, new)))
}

/// Creates the context of a session or lock, by its `new_context`.
pub(crate) unsafe fn ownership_context<H: Handle>(
    holder: *const H,
    parent: *const etcd_context,
    new_context: impl FnOnce(&H::Value, Option<&Context>) -> Context,
) -> *mut etcd_context {
    guard::infallible(ptr::null_mut(), || {
        handle::give(match (handle::borrow(holder), guard::optional_or_inherited("parent", parent)) {
            (Some(holder), Ok(parent)) => new_context(holder, parent),
            // NULL would mean "no limit" to the calls that get it.
            _ => lost_context(),
        })
    })
}

/// Grants a lease and renews it after each third of its TTL, on the client's background thread. All sessions of a client
/// share one stream. Keys that are put with etcd_session_lease disappear at most `ttl_ms` milliseconds after the process
/// dies. 0 means 60 seconds; other values are rounded up to seconds and to the server's minimum.
///
/// The context limits this call, not the session; NULL or one without a deadline means the client's request timeout. The
/// caller frees the session with etcd_session_free. May be called from any thread. The other statuses are those of
/// etcd_lease_grant.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or session is NULL, or ttl_ms is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_session_new(
    client: *mut etcd_client,
    context: *const etcd_context,
    ttl_ms: i64,
    session: *mut *mut etcd_session,
    error: *mut *mut etcd_error,
) -> etcd_status {
    open(client, context, session, error, |client| client.session_ms(ttl_ms))
}

/// Starts etcd_session_new asynchronously; see etcd_kv_get_async. Take the result with etcd_future_take_session. The
/// caller frees the future with etcd_future_free, which revokes the lease of a session that was not taken.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_session_new_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    ttl_ms: i64,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.session_ms(ttl_ms)))
}

/// Like etcd_session_new, for a lease that exists, such as one from before a restart. Renews it at once, and keeps its
/// TTL. The caller frees the session with etcd_session_free.
///
/// The earlier session must be detached, or its process gone. Two sessions with one lease both get its locks, with the
/// same revision, and no fence tells them apart.
///
/// ETCD_ERR_API with ETCD_API_LEASE_NOT_FOUND: the lease has expired or was revoked.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_session_resume(
    client: *mut etcd_client,
    context: *const etcd_context,
    lease: i64,
    session: *mut *mut etcd_session,
    error: *mut *mut etcd_error,
) -> etcd_status {
    open(client, context, session, error, |client| client.resume_session(lease))
}

/// Starts etcd_session_resume asynchronously; see etcd_session_new_async. The caller frees the future with
/// etcd_future_free. If the session was not taken, that revokes the lease, with the keys and locks from before.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_session_resume_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    lease: i64,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.resume_session(lease)))
}

/// Like etcd_future_take_response, for etcd_session_new_async and etcd_session_resume_async. The caller frees the
/// session with etcd_session_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_FORKED or ETCD_ERR_PANIC.
/// ETCD_ERR_INVALID_ARGUMENT: future or session is NULL, or the future is of another call; the result is not consumed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_session(
    future: *mut etcd_future,
    session: *mut *mut etcd_session,
    error: *mut *mut etcd_error,
) -> etcd_status {
    if session.is_null() {
        return guard::fallible(error, || guard::present("session", session));
    }
    out::put(session, ptr::null_mut());
    future::take(future, Some(Kind::Session), error, |value, finished| {
        put(session, Session::new(finished.owner, value.into_object()?))
    })
}

/// Returns the id of the session's lease, also after the session has ended. Returns 0 if session is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_session_lease(session: *const etcd_session) -> i64 {
    handle::borrow(session).map_or(0, Session::lease)
}

/// Returns ETCD_OK while the session is held. Sends nothing and never blocks.
///
/// A session counts as lost before etcd can let its lease expire, even if the process was stopped or the machine
/// suspended; a Linux sandbox must allow CLOCK_BOOTTIME for the latter. A renewal counts only when a quorum has
/// confirmed its leader. A loss is final. A lease that somebody revokes is noticed at the next renewal.
///
/// The loss is reported a tenth of the TTL before the expiry for a TTL of up to 20 s, 2 s before it for one of up to
/// 200 s, and otherwise a hundredth of the TTL before it. Renewals also fail when the user's password changes, so give
/// the client the new one right away.
///
/// ETCD_ERR_LEASE_LOST: the session was lost or closed, or its client was closed.
/// ETCD_ERR_CLOSED: the session was detached.
/// ETCD_ERR_INVALID_ARGUMENT: session is NULL.
/// ETCD_ERR_FORKED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_session_status(session: *const etcd_session) -> etcd_status {
    guard::status(|| guard::required("session", session)?.check().map_err(api::Error::into_raw))
}

/// Returns the milliseconds until the session counts as lost if no further renewal succeeds. Returns 0 if
/// etcd_session_status is not ETCD_OK, as for NULL. Never blocks.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_session_left_ms(session: *const etcd_session) -> i64 {
    guard::infallible(0, || handle::borrow(session).map_or(0, |session| to_ms(session.time_left())))
}

/// Creates a context that ends with the session or with `parent`, which may be NULL. Its status, which every call that
/// it interrupts returns too, is ETCD_ERR_LEASE_LOST after a loss. It is ETCD_ERR_CANCELED after the session is closed,
/// detached or freed, or its client is closed. Cancelling the context does not end the session.
///
/// If session is NULL or parent is not a context, the context has already ended with ETCD_ERR_LEASE_LOST. The caller
/// frees it with etcd_context_free. Returns NULL only when out of memory.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_session_context(
    session: *const etcd_session,
    parent: *const etcd_context,
) -> *mut etcd_context {
    ownership_context(session, parent, Session::raw_context)
}

/// Ends the session and revokes its lease, which deletes its keys and frees its locks at once. If the request fails, the
/// session has still ended, and the library revokes the lease in the background. The session must still be freed.
///
/// A NULL context means the client's request timeout. Do not pass the session's own context, which this call ends. The
/// other statuses are those of etcd_lease_grant.
///
/// ETCD_ERR_LEASE_LOST: the session had been lost or closed before.
/// ETCD_ERR_CLOSED: the session was detached, or freed during the call, or its client was closed.
/// ETCD_ERR_INVALID_ARGUMENT: session is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_session_close(
    session: *mut etcd_session,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
) -> etcd_status {
    // A call that may not block must leave the session as it is.
    let prepare = |session: &Session| callback::check_may_block().map(|()| session.close_now());
    call::blocking(session, context, error, prepare, call::no_value)
}

/// Starts etcd_session_close asynchronously; see etcd_kv_get_async. The session has ended when this returns. If it is
/// freed before the result, the future ends with ETCD_ERR_CLOSED, and the lease is revoked in the background.
/// Take the status with etcd_future_take. The caller frees the future with etcd_future_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_session_close_async(
    session: *mut etcd_session,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(session, context, |session| Ok(session.close_now()))
}

/// Stops the renewal and leaves the lease, its keys and its locks in etcd, so that another process can call
/// etcd_session_resume before the lease expires. Neither etcd_session_free nor etcd_client_close releases them. Later
/// calls on the session and its locks return ETCD_ERR_CLOSED. Sends nothing and never blocks.
///
/// ETCD_ERR_LEASE_LOST: the session had been lost or closed before.
/// ETCD_ERR_CLOSED: the session was detached before, or its client was closed.
/// ETCD_ERR_INVALID_ARGUMENT: session is NULL.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_session_detach(session: *mut etcd_session) -> etcd_status {
    guard::status(|| guard::required("session", session.cast_const())?.detach_in_place())
}

/// Frees a session. Calls that wait on it return ETCD_ERR_CLOSED. The renewal stops when its locks are freed too. Its
/// keys stay until the lease expires or etcd_client_close revokes it; etcd_session_close removes them at once.
///
/// NULL is ignored. Never blocks. May be called from any thread. In a forked child, an inherited session is left
/// untouched.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_session_free(session: *mut etcd_session) {
    guard::free(session)
}

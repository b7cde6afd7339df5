//! Read, change, write: the loops `etcd_kv_update` and `etcd_kv_transact`, and the steps that they are made of.

use std::ffi::{c_char, c_void};
use std::ptr;

use super::lock::etcd_lock;
use super::lock_fence::optional_fence;
use crate::api::Client;
use crate::api::coordination::Stm;
use crate::api::kv::PutOptions;
use crate::api::kv::raw::KvResponse;
use crate::api::raw::{Context, Error, Finished, Result, Status, memory};
use crate::capi::border::builder;
use crate::capi::border::call::Owner;
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::key_value::etcd_kv;
use crate::capi::border::{call, guard, key_value};
use crate::capi::client::etcd_client;
use crate::capi::kv::response;
use crate::capi::kv::response::etcd_kv_response;
use crate::capi::kv::write_options::etcd_kv_put_options;
use crate::capi::status::etcd_status;
use crate::ffi::handle::{Handle, Object};
use crate::ffi::{handle, out, panics, strings};

/// The reads and writes of a function that changes keys depending on their values, like the STM of Go's client. All
/// reads see one revision, and the writes wait for the commit. Keeps its client alive. May be used from many threads
/// at once; its reads and commits run one after another. Commit only when all reads have ended.
///
/// It remembers the first function that failed on it. The commit then writes nothing, and returns that error.
pub struct etcd_kv_stm {
    _opaque: [u8; 0],
}

impl Handle for etcd_kv_stm {
    type Value = Stm;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656b_7673_746d_3131;

    fn is_inherited(stm: &Stm) -> bool {
        stm.client().is_inherited()
    }
}

impl Owner for etcd_kv_stm {
    const NAME: &str = "stm";

    fn client(stm: &Stm) -> &Client {
        stm.client()
    }
}

/// What the function of etcd_kv_update wants done with its key. It is valid only during that function.
pub struct etcd_kv_change {
    _opaque: [u8; 0],
}

pub struct ChangeHandle {
    stm: Stm,
    key: Vec<u8>,
}

impl Handle for etcd_kv_change {
    type Value = ChangeHandle;
    type Storage = handle::Embedded;
    const TAG: u64 = 0x656b_7663_6861_6e67;
}

/// Decides on the new state of a key, with etcd_kv_change_put or etcd_kv_change_delete. Without either, the key stays as
/// it is. `current` is borrowed, and is NULL if the key does not exist. Returns ETCD_OK, or another status to give up.
///
/// It runs on the calling thread, and may block and make calls. It may run many times, so it should have no other
/// effect. It must not throw or longjmp.
pub type etcd_kv_update_fn = Option<
    unsafe extern "C" fn(user_data: *mut c_void, current: *const etcd_kv, change: *mut etcd_kv_change) -> etcd_status,
>;

/// Reads and writes through `stm`, which is borrowed, and passes `context` to its reads. Otherwise like
/// etcd_kv_update_fn. It does not commit. If a read fails, it returns that status.
pub type etcd_kv_transact_fn = Option<
    unsafe extern "C" fn(user_data: *mut c_void, stm: *mut etcd_kv_stm, context: *const etcd_context) -> etcd_status,
>;

/// Reads a key, lets `fn` decide on its new state, and writes that unless somebody has changed the key meanwhile. After
/// such a conflict it starts again, soon with random pauses, until the context ends. A NULL context means the
/// client's request timeout for all of that. The key keeps its lease. Any number of threads may call it at once.
///
/// `lock` may be NULL. Otherwise it fences the write, as etcd_kv_put_options_set_lock does. `response` may be NULL. It
/// is that of etcd_kv_stm_commit, and the caller frees it with etcd_kv_response_free.
///
/// A write with the outcome ETCD_MAYBE_APPLIED is reported and never repeated. With etcd_config_set_receipts, the call
/// finds out what happened and goes on.
///
/// With the setting combine_updates, `fn` may get the result of another update of this client, and both share a commit and
/// its revision. The revisions and the version of such a value are 0. The call returns only when the commit has confirmed the
/// value, even if `fn` changes nothing or gives up. If `fn` takes more than 100 ms, the others go on, and it runs again alone.
/// They go on sooner if one before it has less than 400 ms left: after a quarter of that time.
/// Watchers miss the values between two commits, and the key's version counts commits.
///
/// Statuses as for etcd_kv_put, except ETCD_ERR_CONDITION, and:
/// ETCD_ERR_INVALID_ARGUMENT: fn is NULL, lock is not a lock, or fn has returned a number that is no status.
/// ETCD_ERR_DEADLINE_EXCEEDED: also if there were conflicts until the deadline. A distant client can keep losing to a near one.
/// If that happens, have both take a lock.
/// Any status that fn returns. Nothing was written.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_update(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    key_len: usize,
    lock: *const etcd_lock,
    r#fn: etcd_kv_update_fn,
    user_data: *mut c_void,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    call::direct(client, context, error, |client, context| {
        let function = r#fn.ok_or_else(|| Error::invalid_argument("fn", "is NULL"))?;
        let key = memory::copy_bytes(strings::bytes("key", key, key_len)?, "a key")?;
        let stm = client.kv().new_stm(optional_fence(lock)?)?;
        let change = Object::borrowed::<etcd_kv_change>(ChangeHandle { stm: stm.clone(), key });
        repeat(&stm, context, response, &|| {
            let get = stm.get_now(Ok(&change.value().key), context.is_some());
            let found = get.wait_raw(context, |found, _| Ok(found))?;
            let current = found.root.entries.first().map(|entry| key_value::view(&found.buffer, *entry));
            let current = current.as_ref().map_or(ptr::null(), handle::inside);
            // SAFETY: the application has passed the function with this user data, and both objects outlive the call.
            Ok(panics::as_the_host(|| unsafe {
                function(user_data, current, handle::inside::<etcd_kv_change>(&change).cast_mut())
            }))
        })
    })
}

/// Stores `value` in the key of etcd_kv_update. The value is copied. A later change replaces this one.
///
/// ETCD_ERR_INVALID_ARGUMENT: change is NULL, or value is NULL with a nonzero length.
/// ETCD_ERR_NO_MEMORY: out of memory for the copy.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_change_put(
    change: *mut etcd_kv_change,
    value: *const c_char,
    value_len: usize,
) -> etcd_status {
    guard::status(|| {
        let ChangeHandle { stm, key } = guard::required("change", change.cast_const())?;
        stm.step(|| stm.add_put(key, strings::bytes("value", value, value_len)?, &PutOptions::new()))
    })
}

/// Deletes the key of etcd_kv_update.
///
/// ETCD_ERR_INVALID_ARGUMENT: change is NULL.
/// ETCD_ERR_NO_MEMORY: out of memory for a copy of the key.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_change_delete(change: *mut etcd_kv_change) -> etcd_status {
    guard::status(|| {
        let ChangeHandle { stm, key } = guard::required("change", change.cast_const())?;
        stm.step(|| stm.add_delete(key))
    })
}

/// Like etcd_kv_update, for several keys: `fn` reads and writes with etcd_kv_stm_get, etcd_kv_stm_put and
/// etcd_kv_stm_delete. Its writes are applied together, if none of the keys that it has read has changed.
///
/// Statuses as for etcd_kv_update and etcd_kv_stm_commit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_transact(
    client: *mut etcd_client,
    context: *const etcd_context,
    lock: *const etcd_lock,
    r#fn: etcd_kv_transact_fn,
    user_data: *mut c_void,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    call::direct(client, context, error, |client, context| {
        let function = r#fn.ok_or_else(|| Error::invalid_argument("fn", "is NULL"))?;
        let stm = client.kv().new_stm(optional_fence(lock)?)?;
        let lent = Object::borrowed::<etcd_kv_stm>(stm.clone());
        // A copy, because another thread may free the application's context during the call.
        let lent_context = context.cloned().map(Object::borrowed::<etcd_context>);
        let arguments = (
            handle::inside::<etcd_kv_stm>(&lent).cast_mut(),
            lent_context.as_ref().map_or(ptr::null(), handle::inside),
        );
        // SAFETY: the application has passed the function with this user data, and both objects outlive the call.
        let run = || Ok(panics::as_the_host(|| unsafe { function(user_data, arguments.0, arguments.1) }));
        repeat(&stm, context, response, &run)
    })
}

/// See `Stm::repeat`.
unsafe fn repeat(
    stm: &Stm,
    context: Option<&Context>,
    response: *mut *mut etcd_kv_response,
    function: &dyn Fn() -> Result<etcd_status>,
) -> Result<()> {
    let committed = stm.repeat(context, &|| function().map(Status::from_number))?;
    let finished = Finished { owner: stm.client(), is_write: true };
    finished.catch(|| put_commit(response, *committed, finished))
}

unsafe fn put_commit(output: *mut *mut etcd_kv_response, committed: KvResponse, finished: Finished<'_>) -> Result<()> {
    response::put(output, committed, true).map_err(|error| finished.after_success(error))
}

/// Creates an STM for a program that runs the loop of etcd_kv_transact itself, as on an event loop: read, write, and
/// commit, and all that again while the status is ETCD_ERR_CONDITION. `lock` may be NULL; otherwise it fences the
/// commit. Sends nothing. The caller frees it with etcd_kv_stm_free. May be called from any thread and inside callbacks.
///
/// Pass the same context to all its calls. NULL means the client's request timeout, measured from now.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or stm is NULL, or lock is not a lock.
/// ETCD_ERR_CLOSED: the client is closed, or the lock's session is detached.
/// ETCD_ERR_NO_MEMORY, ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_stm_new(
    client: *mut etcd_client,
    lock: *const etcd_lock,
    stm: *mut *mut etcd_kv_stm,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(stm, ptr::null_mut());
    call::direct(client, ptr::null(), error, |client, _| {
        guard::present("stm", stm)?;
        let new = client.kv().new_stm(optional_fence(lock)?)?;
        out::put(stm, handle::give(new));
        Ok(())
    })
}

/// Frees an STM, and discards the writes that were not committed. NULL and a borrowed one are ignored. Calls in flight
/// continue. May be called from any thread. In a forked child, an inherited one is left untouched.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_stm_free(stm: *mut etcd_kv_stm) {
    guard::free(stm)
}

/// Reads one key. The first read is linearizable, and all others see its revision. After a put or delete of the key it
/// returns that state, whose revisions, version and lease are 0. A missing key gives a response without key-values. The
/// caller frees the response with etcd_kv_response_free. The read is repeated during an election.
///
/// After a conflict, the first read may return what a commit has shown since the reads of the run before. With the setting
/// combine_updates it may return a value that is not committed, as for etcd_kv_update. Act on that only after the commit.
///
/// Statuses as for etcd_kv_get, and:
/// ETCD_ERR_CONDITION: that revision was compacted, or a combined update reads a second key. Go on to etcd_kv_stm_commit,
/// which begins the next run.
/// ETCD_ERR_INVALID_ARGUMENT: stm is NULL or was committed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_stm_get(
    stm: *mut etcd_kv_stm,
    context: *const etcd_context,
    key: *const c_char,
    key_len: usize,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    let put = |found: Box<KvResponse>, _: Finished<'_>| response::put(response, *found, false);
    let prepare = |stm: &Stm| Ok(stm.get_now(strings::bytes("key", key, key_len), !context.is_null()));
    let status = call::blocking(stm, context, error, prepare, put);
    // A read can also fail before it starts or after it ends, and a function must not take that for a missing key.
    if let Some(status) = Status::from_number(status).filter(|status| *status != Status::Ok) {
        change(stm, |_| Err(Error::new(status, format!("a read has failed: {}", status.text().to_string_lossy()))));
    }
    status
}

/// Starts etcd_kv_stm_get asynchronously; see etcd_kv_get_async.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_stm_get_async(
    stm: *mut etcd_kv_stm,
    context: *const etcd_context,
    key: *const c_char,
    key_len: usize,
) -> *mut etcd_future {
    call::future(stm, context, |stm| Ok(stm.get_now(strings::bytes("key", key, key_len), !context.is_null())))
}

unsafe fn change(stm: *mut etcd_kv_stm, body: impl FnOnce(&Stm) -> Result<()>) -> etcd_status {
    guard::status(|| {
        // Cloned, because another thread may free the handle meanwhile.
        let stm = guard::required("stm", stm.cast_const())?.clone();
        stm.step(|| body(&stm))
    })
}

/// Sets the value of a key at the commit. Both are copied. Sends nothing. The key keeps its lease, unless `options` has
/// etcd_kv_put_options_set_lease or etcd_kv_put_options_set_ttl_ms, or the key was deleted before in this run. To keep
/// it, the commit reads the key if the function has not. `options` may be NULL.
///
/// ETCD_ERR_INVALID_ARGUMENT: stm is NULL or its commit has begun, etcd_kv_put would refuse the arguments, or the
/// options have etcd_kv_put_options_set_prev_kv, etcd_kv_put_options_set_ignore_value,
/// etcd_kv_put_options_set_prev_revision or etcd_kv_put_options_set_lock. ETCD_ERR_NO_MEMORY, ETCD_ERR_FORKED,
/// ETCD_ERR_PANIC, and the status of an earlier failure.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_stm_put(
    stm: *mut etcd_kv_stm,
    key: *const c_char,
    key_len: usize,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_kv_put_options,
) -> etcd_status {
    change(stm, |stm| {
        let key = strings::bytes("key", key, key_len)?;
        let value = strings::bytes("value", value, value_len)?;
        builder::with_options(options, |options| stm.add_put(key, value, options))?
    })
}

/// Deletes a key at the commit. Sends nothing.
///
/// ETCD_ERR_INVALID_ARGUMENT: stm is NULL or its commit has begun, or the key is empty.
/// ETCD_ERR_NO_MEMORY, ETCD_ERR_FORKED, ETCD_ERR_PANIC, and the status of an earlier failure.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_stm_delete(stm: *mut etcd_kv_stm, key: *const c_char, key_len: usize) -> etcd_status {
    change(stm, |stm| stm.add_delete(strings::bytes("key", key, key_len)?))
}

/// Forgets the writes of this run, for a function that gives up. Sends nothing. May be called from any thread.
///
/// Returns true if the run has read a value that no commit has confirmed, which happens only with the setting combine_updates.
/// Then call etcd_kv_stm_commit before you report the function's reason, and run the function again after ETCD_ERR_CONDITION.
/// Does nothing and returns false if stm is NULL or inherited, or its commit has begun.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_stm_discard(stm: *mut etcd_kv_stm) -> bool {
    guard::infallible(false, || handle::borrow(stm.cast_const()).cloned().is_some_and(|stm| stm.discard()))
}

/// Applies the writes in one transaction, if none of the keys that were read has changed. `response` may be NULL, and
/// the caller frees it with etcd_kv_response_free. Its revision is that of the writes. Without writes nothing is sent,
/// no lock is checked, and the revision is that of the reads; a combined update still waits for the commit that it shares.
///
/// Statuses as for etcd_kv_commit, and:
/// ETCD_ERR_CONDITION: a conflict. Nothing was changed, any pause is over, and the STM is empty for the next run. Any
/// other status ends the STM.
/// ETCD_ERR_API: ETCD_API_TOO_MANY_OPS if more keys were read, or more written, than etcd allows (by default 128).
/// ETCD_ERR_INVALID_ARGUMENT: stm is NULL or was committed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_stm_commit(
    stm: *mut etcd_kv_stm,
    context: *const etcd_context,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    let put = |committed: Box<KvResponse>, finished: Finished<'_>| put_commit(response, *committed, finished);
    call::blocking(stm, context, error, |stm| Ok(stm.commit_now(!context.is_null())), put)
}

/// Starts etcd_kv_stm_commit asynchronously; see etcd_kv_get_async.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_stm_commit_async(
    stm: *mut etcd_kv_stm,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(stm, context, |stm| Ok(stm.commit_now(!context.is_null())))
}

//! Registrations: a key that stays in etcd while the process lives.

use std::ffi::c_char;
use std::ptr;

use crate::api::coordination::Registration;
use crate::api::raw::callback;
use crate::api::{self, Client};
use crate::capi::border::call::Owner;
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::{call, guard};
use crate::capi::client::etcd_client;
use crate::capi::status::etcd_status;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out, strings};

/// Keeps one key in etcd while the process lives. Keeps its client alive. May be used from many threads at once.
pub struct etcd_registration {
    _opaque: [u8; 0],
}

impl Handle for etcd_registration {
    type Value = Registration;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6572_6567_6973_7431;

    fn is_inherited(registration: &Registration) -> bool {
        registration.client().is_inherited()
    }
}

impl Owner for etcd_registration {
    const NAME: &str = "registration";

    fn client(registration: &Registration) -> &Client {
        registration.client()
    }
}

/// Starts to keep `key` in etcd, on the client's background thread, and returns at once. The registration writes the key
/// with a lease of its own and renews that. It writes the key again after a loss of the lease, a deletion, or a
/// replacement of the cluster, and keeps trying after any failure. Only a value that is too large for etcd is not sent
/// again until the next etcd_registration_set_value or etcd_registration_wait. The user needs the rights to read and
/// write the key.
///
/// The first write replaces whatever is there. If another program overwrites the key later, the registration ends and
/// leaves the key alone. It then no longer renews its lease.
///
/// `ttl_ms` is how many milliseconds the key may outlast the process; see etcd_session_new. Key and value are copied. The
/// caller frees the registration with etcd_registration_free. May be called from any thread and inside callbacks.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or registration is NULL, key is NULL or empty, or ttl_ms is negative.
/// ETCD_ERR_NO_MEMORY, ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_PANIC, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_registration_new(
    client: *mut etcd_client,
    key: *const c_char,
    key_len: usize,
    value: *const c_char,
    value_len: usize,
    ttl_ms: i64,
    registration: *mut *mut etcd_registration,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(registration, ptr::null_mut());
    call::direct(client, ptr::null(), error, |client, _| {
        guard::present("registration", registration)?;
        let key = strings::bytes("key", key, key_len)?;
        out::put(
            registration,
            handle::give(client.register_ms(key, strings::bytes("value", value, value_len)?, ttl_ms)?),
        );
        Ok(())
    })
}

/// Waits until etcd confirms that it has the key with the latest value. Each call asks etcd anew. An outage does not
/// end the wait. A NULL context means the client's request timeout.
///
/// ETCD_ERR_API: etcd refused the lease or the write. The registration keeps trying.
/// ETCD_ERR_CLUSTER, or the status of one endpoint: waiting cannot cure the cause, such as a wrong certificate. The
/// registration keeps trying then too.
/// ETCD_ERR_CONDITION: another program has overwritten the key; etcd_error_kv has what it wrote.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED, ETCD_ERR_LEASE_LOST: the context ended. The error names the last failure.
/// ETCD_ERR_CLOSED: the registration was closed or freed, or its client was closed.
/// ETCD_ERR_INVALID_ARGUMENT: registration is NULL.
/// ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_registration_wait(
    registration: *mut etcd_registration,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::direct(registration, context, error, Registration::wait_until_confirmed)
}

/// Starts etcd_registration_wait asynchronously; see etcd_kv_get_async. Take the status with etcd_future_take. The
/// caller frees the future with etcd_future_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_registration_wait_async(
    registration: *mut etcd_registration,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(registration, context, |registration| Ok(registration.confirm()))
}

/// Changes the value, which is copied and written in the background. Of values that follow each other quickly, only the
/// last may be written. Never blocks; etcd_registration_wait waits for the write.
///
/// ETCD_ERR_CONDITION: another program has overwritten the key.
/// ETCD_ERR_INVALID_ARGUMENT: registration is NULL, or value is NULL with a length other than 0.
/// ETCD_ERR_NO_MEMORY, ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_registration_set_value(
    registration: *mut etcd_registration,
    value: *const c_char,
    value_len: usize,
) -> etcd_status {
    call::direct(registration, ptr::null(), ptr::null_mut(), |registration, _| {
        registration.set_value(strings::bytes("value", value, value_len)?).map_err(api::Error::into_raw)
    })
}

/// Ends the registration and deletes its key. If a request fails, the registration has still ended, and the library
/// deletes the key in the background. The registration must still be freed. A NULL context means the client's request
/// timeout. The other statuses are those of etcd_lease_grant.
///
/// ETCD_ERR_CONDITION: another program has overwritten the key, which stays; etcd_error_kv has what it wrote.
/// ETCD_ERR_CLOSED: the registration or its client was closed before, or it was freed during the call.
/// ETCD_ERR_INVALID_ARGUMENT: registration is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_registration_close(
    registration: *mut etcd_registration,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
) -> etcd_status {
    // A call that may not block must leave the registration as it is.
    let prepare = |registration: &Registration| callback::check_may_block().map(|()| registration.close_now());
    call::blocking(registration, context, error, prepare, call::no_value)
}

/// Starts etcd_registration_close asynchronously; see etcd_kv_get_async. The registration has ended when this function
/// returns. Take the status with etcd_future_take. The caller frees the future with etcd_future_free. Freeing the
/// registration ends the call with ETCD_ERR_CLOSED, but not the deletion of its key.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_registration_close_async(
    registration: *mut etcd_registration,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(registration, context, |registration| Ok(registration.close_now()))
}

/// Frees a registration. Its key is deleted in the background, unless another program has overwritten it;
/// etcd_client_close waits for that. Calls that wait on the registration return ETCD_ERR_CLOSED.
///
/// NULL is ignored. Never blocks. May be called from any thread. In a forked child, an inherited registration is left
/// untouched.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_registration_free(registration: *mut etcd_registration) {
    guard::free(registration)
}

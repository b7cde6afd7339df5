//! Takes the result of a future, with one function for each kind of result.

use std::ffi::c_char;
use std::ptr;

use super::client::{VersionText, etcd_server_version};
use super::error::etcd_error;
use super::future::etcd_future;
use super::members::etcd_members;
use super::response::etcd_response;
use super::status::etcd_status;
use super::strings::etcd_strings;
use super::{client, guard, members, response, strings as string_list};
use crate::common::error::{Error, Outcome, Result};
use crate::ffi::{handle, out, panics, strings};
use crate::types::member::Member;
use crate::types::role::RolePrefixes;
use crate::types::value::{Kind, Output, Value};
use crate::types::version::ServerVersion;

/// Takes a result of type `T`, and passes it to `body` for conversion to C.
unsafe fn take<T: Output + TryFrom<Value, Error = Error>>(
    future: *mut etcd_future,
    error: *mut *mut etcd_error,
    body: impl Fn(T) -> Result<()>,
) -> etcd_status {
    take_dyn(future, Some(T::KIND), error, &|value, _| body(value.try_into()?))
}

/// Not generic, so that all exported functions share one copy. `body` receives the result and whether the call was a
/// write.
#[inline(never)]
pub(super) unsafe fn take_dyn(
    future: *mut etcd_future,
    wanted: Option<Kind>,
    error: *mut *mut etcd_error,
    body: &dyn Fn(Value, bool) -> Result<()>,
) -> etcd_status {
    let take = || {
        let future = guard::required("future", future.cast_const())?;
        future.poison_on_panic(|| body(future.take(wanted)?, future.is_write()))
    };
    guard::fallible(error, take)
}

/// Takes the result of an asynchronous keys call. `response` may be NULL; otherwise the caller frees it with
/// etcd_response_free. A result, whether response or error, can be taken only once. The response is parsed on the
/// calling thread. Never blocks. May be called from any thread and inside callbacks.
///
/// Returns the status that the blocking version of the call would return, or one of those below. If the result of a
/// write cannot be taken, etcd_error_outcome reports that the write may have been applied.
///
/// ETCD_ERR_NOT_READY: the call is still running.
/// ETCD_ERR_ALREADY_TAKEN: the result was already taken.
/// ETCD_ERR_INVALID_ARGUMENT: future is NULL or does not belong to a keys call; the result is not consumed.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_response(
    future: *mut etcd_future,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let body = |value: Value, is_write| {
        let give = || {
            let answer = value.into_response()?;
            if !response.is_null() {
                // The response reported success, so a write has been applied.
                let outcome = if is_write { Outcome::Applied } else { Outcome::NotApplied };
                let given = response::give(answer).map_err(|error| error.with_outcome(outcome))?;
                out::put(response, given);
            }
            Ok(())
        };
        client::mark_write_after_panic(|| is_write, panics::catch(give))
    };
    out::put(response, ptr::null_mut());
    take_dyn(future, Some(Kind::Response), error, &body)
}

/// Takes the status of any asynchronous call and discards its value. Intended for calls that have no value. Otherwise
/// like etcd_future_take_response.
///
/// ETCD_ERR_INVALID_ARGUMENT: future is NULL (futures of every kind are accepted).
/// ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take(future: *mut etcd_future, error: *mut *mut etcd_error) -> etcd_status {
    let body = |value, is_write| match value {
        // A malformed response is an error even if the caller discards it.
        Value::Unparsed(parse) => client::mark_write_after_panic(|| is_write, panics::catch(|| parse().map(drop))),
        Value::Events(claim) => claim.take(&mut |_| Ok(())),
        Value::Page(claim) => claim.take(&|_| Ok(())),
        _ => Ok(()),
    };
    take_dyn(future, None, error, &body)
}

/// Like etcd_future_take_response, for etcd_members_list_async, etcd_members_add_async and etcd_members_leader_async.
/// `members` may be NULL. The caller frees the list with etcd_members_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_members(
    future: *mut etcd_future,
    members: *mut *mut etcd_members,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let body = |value: Value, is_write| {
        if !members.is_null() {
            let give = || match value {
                Value::Member(member) => members::give(&[member]),
                list => members::give(&Vec::<Member>::try_from(list)?),
            };
            // The call succeeded, so an added member exists even if it cannot be returned.
            let outcome = if is_write { Outcome::Applied } else { Outcome::NotApplied };
            let given = panics::catch(give).and_then(|given| given);
            out::put(members, given.map_err(|error| error.with_outcome(outcome))?);
        }
        Ok(())
    };
    out::put(members, ptr::null_mut());
    take_dyn(future, Some(Kind::Members), error, &body)
}

/// Like etcd_future_take_response, for etcd_auth_user_get_async, etcd_auth_user_list_async and
/// etcd_auth_role_list_async. `strings` may be NULL. The caller frees the list with etcd_strings_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_strings(
    future: *mut etcd_future,
    strings: *mut *mut etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let body = |list: Vec<String>| {
        if !strings.is_null() {
            out::put(strings, string_list::give(&list)?);
        }
        Ok(())
    };
    out::put(strings, ptr::null_mut());
    take(future, error, body)
}

/// Like etcd_future_take_response, for etcd_auth_role_get_async. Either output may be NULL. The caller frees both lists
/// with etcd_strings_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_prefixes(
    future: *mut etcd_future,
    read_prefixes: *mut *mut etcd_strings,
    write_prefixes: *mut *mut etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let body = |prefixes: RolePrefixes| {
        let lists = [string_list::c_strings(&prefixes.read)?, string_list::c_strings(&prefixes.write)?];
        for (list, output) in lists.into_iter().zip([read_prefixes, write_prefixes]) {
            if !output.is_null() {
                out::put(output, handle::give(list));
            }
        }
        Ok(())
    };
    out::put(read_prefixes, ptr::null_mut());
    out::put(write_prefixes, ptr::null_mut());
    take(future, error, body)
}

/// Like etcd_future_take_response, for etcd_auth_status_async and etcd_client_health_async. `value` may be NULL, and is
/// set to false on failure.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_bool(
    future: *mut etcd_future,
    value: *mut bool,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let body = |flag: bool| {
        out::put(value, flag);
        Ok(())
    };
    out::put(value, false);
    take(future, error, body)
}

/// Like etcd_future_take_response, for etcd_client_stats_async. The caller frees `text` with etcd_string_free. `len`
/// receives its length without the NUL. Either output may be NULL.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_string(
    future: *mut etcd_future,
    text: *mut *mut c_char,
    len: *mut usize,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let body = |taken: String| {
        if !text.is_null() {
            let taken = strings::large_c_string(&taken, "statistics")?;
            out::put(len, taken.count_bytes());
            out::put(text, strings::give(taken));
        }
        Ok(())
    };
    out::put(text, ptr::null_mut());
    out::put(len, 0);
    take(future, error, body)
}

/// Like etcd_future_take_response, for etcd_client_version_async. `version` may be NULL. The caller frees it with
/// etcd_server_version_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_version(
    future: *mut etcd_future,
    version: *mut *mut etcd_server_version,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let body = |taken: ServerVersion| {
        if !version.is_null() {
            out::put(version, handle::give(VersionText::new(&taken)?));
        }
        Ok(())
    };
    out::put(version, ptr::null_mut());
    take(future, error, body)
}

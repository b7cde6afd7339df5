//! Checks that all exported functions share: catch panics, validate handles, return errors to C.

use super::error;
use super::error::etcd_error;
use crate::api::raw::{Error, Result, Status};
use crate::capi::status::etcd_status;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out, panics};

/// Runs the body of a function that can fail; `error` receives an object on failure and NULL on success.
pub(crate) unsafe fn fallible(error: *mut *mut etcd_error, body: impl FnOnce() -> Result<()>) -> etcd_status {
    out::put(error, std::ptr::null_mut());
    report(error, panics::catch(body))
}

#[inline(never)]
unsafe fn report(error: *mut *mut etcd_error, ended: Result<Result<()>>) -> etcd_status {
    match ended.and_then(|result| result) {
        Ok(()) => Status::Ok.number(),
        Err(failure) => {
            let status = failure.status().number();
            if !error.is_null() {
                let object = panics::catch(|| error::give(failure)).unwrap_or(std::ptr::null_mut());
                out::put(error, object);
            }
            status
        }
    }
}

/// Runs the body of a function that returns a status but no error object.
pub(crate) fn status(body: impl FnOnce() -> Result<()>) -> etcd_status {
    // SAFETY: NULL is allowed.
    unsafe { report(std::ptr::null_mut(), panics::catch(body)) }
}

/// Runs the body of a function that cannot report an error. Returns `otherwise` after a panic.
pub(crate) fn infallible<T>(otherwise: T, body: impl FnOnce() -> T) -> T {
    panics::catch(body).unwrap_or(otherwise)
}

/// Borrows a handle argument that must not be NULL.
pub(crate) unsafe fn required<'a, H: Handle>(argument: &str, pointer: *const H) -> Result<&'a H::Value> {
    handle::borrow(pointer).ok_or_else(|| invalid_pointer(argument, pointer.is_null()))
}

/// Runs the body of a setter. The header allows only one thread at a time to use such an object.
pub(crate) unsafe fn change<H: Handle<Storage = handle::Boxed>>(
    pointer: *mut H,
    body: impl FnOnce(&mut H::Value) -> Result<()>,
) -> etcd_status {
    status(|| body(required_mut("the object", pointer)?))
}

/// Like `required`, for an object that the call modifies.
pub(crate) unsafe fn required_mut<'a, H: Handle<Storage = handle::Boxed>>(
    argument: &str,
    pointer: *mut H,
) -> Result<&'a mut H::Value> {
    handle::borrow_mut(pointer).ok_or_else(|| invalid_pointer(argument, pointer.is_null()))
}

/// Like `change`, for a setter that cannot fail.
pub(crate) unsafe fn set<H: Handle<Storage = handle::Boxed>>(
    pointer: *mut H,
    body: impl FnOnce(&mut H::Value),
) -> etcd_status {
    change(pointer, |value| {
        body(value);
        Ok(())
    })
}

/// Borrows a handle argument that may be NULL.
pub(crate) unsafe fn optional<'a, H: Handle>(argument: &str, pointer: *const H) -> Result<Option<&'a H::Value>> {
    let value = optional_or_inherited(argument, pointer)?;
    if value.is_some_and(H::is_inherited) {
        let text = format!("{argument}: it was made before fork(); make a new one in the child");
        return Err(Error::new(Status::Forked, text));
    }
    Ok(value)
}

/// Like `optional`, but also accepts an object created before a fork.
pub(crate) unsafe fn optional_or_inherited<'a, H: Handle>(
    argument: &str,
    pointer: *const H,
) -> Result<Option<&'a H::Value>> {
    if pointer.is_null() {
        return Ok(None);
    }
    required(argument, pointer).map(Some)
}

/// Checks that an out-parameter is not NULL. Functions reset their outputs before anything can fail.
pub(crate) fn present<T>(argument: &str, pointer: *mut T) -> Result<()> {
    if pointer.is_null() { Err(invalid_pointer(argument, true)) } else { Ok(()) }
}

/// Frees an object, ignoring NULL. An object created before a fork is leaked, because dropping it may take its locks.
pub(crate) unsafe fn free<H: Handle<Storage = handle::Boxed>>(pointer: *mut H) {
    infallible((), || {
        if let Some(value) = handle::take(pointer)
            && H::is_inherited(&value)
        {
            std::mem::forget(value);
        }
    });
}

#[cold]
#[inline(never)]
fn invalid_pointer(argument: &str, is_null: bool) -> Error {
    let why = if is_null { "is NULL" } else { "is not an object of the right type, or was freed" };
    Error::invalid_argument(argument, why)
}

//! Options and transactions that remember a failed setter. Few programs check what a setter returns, and a guard that
//! could not be set must not become a write without a guard.

use std::ptr;

use super::guard;
use crate::api::raw::{Error, Result, Status, language};
use crate::capi::status::etcd_status;
use crate::ffi::handle::{Boxed, Handle};
use crate::ffi::{handle, panics};

/// Its address stands for an object that could not be allocated, because NULL would mean the default options. It is the
/// tag of no type, so freeing it does nothing.
static UNALLOCATED: u64 = 0;

#[derive(Default)]
pub struct Builder<T> {
    value: T,
    /// The first call that failed.
    failure: Option<Error>,
}

/// Never returns NULL.
pub(crate) fn new<H: Handle<Value: Default, Storage = Boxed>>() -> *mut H {
    handle::try_give(H::Value::default()).unwrap_or((&raw const UNALLOCATED).cast_mut().cast())
}

fn is_unallocated<H>(pointer: *const H) -> bool {
    ptr::addr_eq(pointer, &raw const UNALLOCATED)
}

/// Runs the body of the setter `function`.
pub(crate) unsafe fn change<T, H: Handle<Value = Builder<T>, Storage = Boxed>>(
    pointer: *mut H,
    function: &str,
    body: impl FnOnce(&mut T) -> Result<()>,
) -> etcd_status {
    if is_unallocated(pointer) {
        return Status::NoMemory.number();
    }
    let Some(builder) = handle::borrow_mut(pointer) else { return Status::InvalidArgument.number() };
    match panics::catch(|| body(&mut builder.value)).and_then(|result| result) {
        Ok(()) => Status::Ok.number(),
        Err(error) => remember(&mut builder.failure, function, error),
    }
}

/// Like `change`, for a setter that cannot fail.
pub(crate) unsafe fn set<T, H: Handle<Value = Builder<T>, Storage = Boxed>>(
    pointer: *mut H,
    body: impl FnOnce(&mut T),
) -> etcd_status {
    change(pointer, "a setter", |value| {
        body(value);
        Ok(())
    })
}

#[cold]
fn remember(failure: &mut Option<Error>, function: &str, error: Error) -> etcd_status {
    failure.get_or_insert_with(|| error.with_message(format!("{function} failed: {error}")));
    error.status().number()
}

/// Borrows an argument that must not be NULL. Fails if one of its setters has failed.
pub(crate) unsafe fn required<'a, T, H: Handle<Value = Builder<T>>>(
    argument: &str,
    pointer: *const H,
) -> Result<&'a T> {
    if is_unallocated(pointer) {
        return Err(unusable(argument, Status::NoMemory, "there was no memory to create the object"));
    }
    let builder = guard::required(argument, pointer)?;
    match &builder.failure {
        None => Ok(&builder.value),
        Some(failure) => Err(unusable(argument, failure.status(), failure.message())),
    }
}

/// Like `required`, for an argument that may be NULL.
pub(crate) unsafe fn optional<'a, T, H: Handle<Value = Builder<T>>>(
    argument: &str,
    pointer: *const H,
) -> Result<Option<&'a T>> {
    if pointer.is_null() { Ok(None) } else { required(argument, pointer).map(Some) }
}

/// Passes the argument `options` to `body`, or the defaults for NULL.
pub(crate) unsafe fn with_options<T: Default, R, H: Handle<Value = Builder<T>>>(
    options: *const H,
    body: impl FnOnce(&T) -> R,
) -> Result<R> {
    Ok(body(optional("options", options)?.unwrap_or(&T::default())))
}

#[cold]
fn unusable(argument: &str, status: Status, why: &str) -> Error {
    // Nesting a failed transaction again and again must not make the message grow.
    const MAX_QUOTED: usize = 400;
    let quoted = language::tail(why, MAX_QUOTED);
    let omitted = if quoted.len() < why.len() { "..." } else { "" };
    Error::new(status, format!("{argument}: {omitted}{quoted}"))
}

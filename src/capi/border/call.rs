//! Takes a call across the border: looks up its handle and context, catches panics, and then blocks or makes a future.

use std::convert::Infallible;
use std::ptr;

use super::context::etcd_context;
use super::error::etcd_error;
use super::future::{FutureView, etcd_future};
use super::guard;
use crate::api::raw::{Context, Error, Finished, FutureHandle, Kind, Result, after_panic};
use crate::api::{Call, Client, Output};
use crate::capi::status::etcd_status;
use crate::ffi::handle::{Counted, Handle};
use crate::ffi::panics;

/// A handle on which the application makes calls: a client, or an object that belongs to one.
pub(crate) trait Owner: Handle {
    /// The name of such an argument in the header.
    const NAME: &str;

    fn client(value: &Self::Value) -> &Client;

    /// What a function works on. `client` is the function's own clone, which lasts if another thread frees the handle.
    fn lend<'a>(value: &'a Self::Value, _client: &'a Client) -> &'a Self::Value {
        value
    }
}

/// Runs a blocking call. `prepare` converts the C arguments, and `put` hands the result to C.
pub(crate) unsafe fn blocking<H: Owner, T: Output>(
    owner: *mut H,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
    prepare: impl FnOnce(&H::Value) -> Result<Call<T>>,
    put: impl FnOnce(T::Raw, Finished<'_>) -> Result<()>,
) -> etcd_status {
    guard::fallible(error, || {
        let (call, context) = prepared(owner, context, prepare)?;
        call.wait_raw(context.as_ref(), put)
    })
}

/// Starts an asynchronous call. Invalid arguments are also reported through the future.
pub(crate) unsafe fn future<H: Owner, T: Output>(
    owner: *mut H,
    context: *const etcd_context,
    prepare: impl FnOnce(&H::Value) -> Result<Call<T>>,
) -> *mut etcd_future {
    give_future(Call::<T>::kind(), || {
        let (call, context) = prepared(owner, context, prepare)?;
        call.start_raw(context.as_ref())
    })
}

/// Starts the wait for a watcher's next item, which is no `Call` here because that would cost an allocation.
pub(crate) unsafe fn next_future<H: Owner>(
    kind: Kind,
    owner: *mut H,
    context: *const etcd_context,
    start: impl FnOnce(&H::Value, Option<&Context>) -> Result<FutureHandle>,
) -> *mut etcd_future {
    give_future(kind, || enter(owner, context, start))
}

/// The `Call` checks for a fork and a panic itself, and keeps the client alive.
unsafe fn prepared<H: Owner, T: Output>(
    owner: *mut H,
    context: *const etcd_context,
    prepare: impl FnOnce(&H::Value) -> Result<Call<T>>,
) -> Result<(Call<T>, Option<Context>)> {
    let value = guard::required(H::NAME, owner.cast_const())?;
    // Cloned first, because another thread may free the handle from here on.
    let client = H::client(value).clone();
    let context = guard::optional("context", context)?.cloned();
    let call = prepare(H::lend(value, &client)).map_err(|error| first_error(&client, error))?;
    Ok((call, context))
}

/// A client that is unusable is reported before an argument that is.
#[cold]
#[inline(never)]
fn first_error(client: &Client, of_argument: Error) -> Error {
    let Err(error) = client.call(|_| Err::<Infallible, _>(of_argument));
    error
}

/// Runs a function that is no `Call`. Another thread may free the handle once `body` blocks, so that clones what it needs.
pub(crate) unsafe fn direct<H: Owner>(
    owner: *mut H,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
    body: impl FnOnce(&H::Value, Option<&Context>) -> Result<()>,
) -> etcd_status {
    guard::fallible(error, || enter(owner, context, body))
}

/// Runs `body`, unless a handle is invalid, or the client was inherited through fork or poisoned by a panic.
unsafe fn enter<H: Owner, T>(
    owner: *mut H,
    context: *const etcd_context,
    body: impl FnOnce(&H::Value, Option<&Context>) -> Result<T>,
) -> Result<T> {
    let value = guard::required(H::NAME, owner.cast_const())?;
    let client = H::client(value).clone();
    let context = guard::optional("context", context)?.cloned();
    client.call(|_| body(H::lend(value, &client), context.as_ref()))
}

/// Hands the future that `start` makes to C, or else one that has its error.
fn give_future(kind: Kind, start: impl FnOnce() -> Result<FutureHandle>) -> *mut etcd_future {
    guard::infallible(ptr::null_mut(), || {
        let running = panics::catch(start)
            .and_then(|started| started)
            .unwrap_or_else(|error| FutureHandle::failed(kind, after_panic(error)));
        Counted::<etcd_future>::new(FutureView::new(running)).give()
    })
}

/// The `put` of a call that has no value.
pub(crate) fn no_value((): (), _: Finished<'_>) -> Result<()> {
    Ok(())
}

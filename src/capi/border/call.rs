//! Takes a call across the border: looks up its handle and context, catches panics, and then blocks or makes a future.

use std::ffi::CStr;
use std::ptr;
use std::sync::Arc;

use super::client_handle::{ClientHandle, Finished};
use super::context::etcd_context;
use super::error::etcd_error;
use super::future::{FutureHandle, etcd_future};
use super::guard;
use crate::capi::status::etcd_status;
use crate::client::call::{Call, PendingCall};
use crate::common::error::{Error, Outcome, Result};
use crate::common::status::Status;
use crate::ffi::handle::{Counted, Handle};
use crate::ffi::panics;
use crate::rt::context::Context;
use crate::types::value::{Kind, Output};

/// A handle on which the application makes calls: a client, or an object that belongs to one.
pub(crate) trait Subject: Handle {
    /// The name of such an argument in the header.
    const ARGUMENT: &str;

    type Object;

    /// Returns new references, so that another thread may free the handle during the call.
    fn share(value: &Self::Value) -> (Arc<ClientHandle>, Self::Object);
}

/// Runs a function that is no `Call`, unless the client was inherited through fork or poisoned by a panic.
pub(crate) unsafe fn with<H: Subject>(
    subject: *mut H,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
    body: impl FnOnce(H::Object, Option<&Context>) -> Result<()>,
) -> etcd_status {
    guard::fallible(error, || {
        let (owner, object, context) = arguments(subject, context)?;
        owner.call(|_| body(object, context.as_ref()))
    })
}

/// Runs a blocking call. `operation` is its name for hooks and metrics, `prepare` copies the C arguments, and `put` hands
/// the result to C.
pub(crate) unsafe fn run<H: Subject, T: Send + 'static>(
    operation: &'static CStr,
    subject: *mut H,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
    prepare: impl FnOnce(H::Object) -> Result<Call<T>>,
    put: impl FnOnce(T, Finished<'_>) -> Result<()>,
) -> etcd_status {
    guard::fallible(error, || {
        let (owner, object, context) = arguments(subject, context)?;
        owner.call(|_| {
            let call = panics::catch(|| prepare(object)).map_err(after_panic)??;
            let finished = Finished { owner: &owner, is_write: call.is_write() };
            finished.catch(|| {
                let value = owner.run(operation, call, context.as_ref())?;
                put(value, finished)
            })
        })
    })
}

/// The `put` of a call that has no value.
pub(crate) fn no_value((): (), _: Finished<'_>) -> Result<()> {
    Ok(())
}

/// Starts an asynchronous call. Invalid arguments are also reported through the future.
pub(crate) unsafe fn start<H: Subject, T: Output + 'static>(
    operation: &'static CStr,
    subject: *mut H,
    context: *const etcd_context,
    prepare: impl FnOnce(H::Object) -> Result<Call<T>>,
) -> *mut etcd_future {
    future_of(T::KIND, subject, context, |owner, object, context| {
        let mut call = prepare(object)?;
        let after_call = owner.client.trace(operation, &mut call);
        let pending = call.pending(&owner.client, context);
        if owner.client.cluster().config.has_lazy_futures {
            let trace = call.traced(operation).clone();
            let start = move |owner: &ClientHandle, pending: &PendingCall| {
                owner.call(|client| client.start(call, pending)).map_err(after_panic)
            };
            return Ok(FutureHandle::new(T::KIND, pending, after_call, owner.clone()).lazy(trace, Box::new(start)));
        }
        match owner.client.start(call, &pending) {
            Ok(()) => Ok(FutureHandle::new(T::KIND, pending, after_call, owner.clone())),
            Err(error) => {
                if let Some(after_call) = after_call {
                    after_call(Some(owner.redact(error.clone())));
                }
                Err(error)
            }
        }
    })
}

/// Starts the asynchronous form of a wait. Like the blocking form, it is no call for hooks and metrics.
pub(crate) unsafe fn start_wait<H: Subject, T: Output + 'static>(
    subject: *mut H,
    context: *const etcd_context,
    prepare: impl FnOnce(H::Object) -> Result<Call<T>>,
) -> *mut etcd_future {
    new_future(T::KIND, subject, context, |owner, object, context| {
        let call = prepare(object)?;
        let pending = call.pending(&owner.client, context);
        owner.client.start(call, &pending)?;
        Ok(pending)
    })
}

/// Makes the future of the call that `start` starts, which has no hook.
pub(crate) unsafe fn new_future<H: Subject>(
    kind: Kind,
    subject: *mut H,
    context: *const etcd_context,
    start: impl FnOnce(&ClientHandle, H::Object, Option<&Context>) -> Result<PendingCall>,
) -> *mut etcd_future {
    future_of(kind, subject, context, |owner, object, context| {
        Ok(FutureHandle::new(kind, start(owner, object, context)?, None, owner.clone()))
    })
}

/// Hands the future that `make` makes to C, or else one that has its error.
unsafe fn future_of<H: Subject>(
    kind: Kind,
    subject: *mut H,
    context: *const etcd_context,
    make: impl FnOnce(&Arc<ClientHandle>, H::Object, Option<&Context>) -> Result<FutureHandle>,
) -> *mut etcd_future {
    let started = || {
        let (owner, object, context) = arguments(subject, context)?;
        owner.call(|_| make(&owner, object, context.as_ref()))
    };
    let failed = |error| FutureHandle::failed(kind, after_panic(error));
    guard::infallible(ptr::null_mut(), || Counted::<etcd_future>::new(started().unwrap_or_else(failed)).give())
}

/// Makes the outcome of a panic unknown. The call may have started by then, and the release of a lock starts as soon as
/// it is prepared.
fn after_panic(error: Error) -> Error {
    if error.status() == Status::Panic { error.with_outcome(Outcome::MaybeApplied) } else { error }
}

unsafe fn arguments<H: Subject>(
    subject: *mut H,
    context: *const etcd_context,
) -> Result<(Arc<ClientHandle>, H::Object, Option<Context>)> {
    let (owner, object) = H::share(guard::required(H::ARGUMENT, subject.cast_const())?);
    let context = guard::optional("context", context)?.cloned();
    Ok((owner, object, context))
}

//! Futures: awaiting and cancelling asynchronous calls, and taking their results.

use std::ffi::c_void;
use std::sync::Arc;

use super::call_view::CallView;
use super::client_handle::{ClientHandle, Finished};
use super::error::etcd_error;
use super::queue::{UserData, etcd_drop_fn, etcd_queue};
use super::{guard, queue};
use crate::capi::status::etcd_status;
use crate::client::call::PendingCall;
use crate::cluster::trace::{AfterCall, Trace};
use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::ffi::handle::{Counted, Handle, Object};
use crate::ffi::{handle, process};
use crate::rt::callback;
use crate::rt::callback::queue::PollTimeout;
use crate::rt::callback::target::CallbackTarget;
use crate::rt::callback::task::Executor;
use crate::rt::callback::thread::CallbackThread;
use crate::rt::completion::{AlreadyRegistered, Taken};
use crate::rt::context::Context;
use crate::types::value::{Kind, Value};

/// An asynchronous call and its result. Keeps its client alive. May be used from many threads at once.
pub struct etcd_future {
    _opaque: [u8; 0],
}

/// Called when an asynchronous call completes. `future` is the pointer that the call returned. It is borrowed, and is
/// valid during the callback even if the application has freed it. Take the result in the callback, or later if you
/// still own the future.
///
/// The callback may start calls, cancel, and free any object, including this future if you still own it. Blocking calls
/// and etcd_queue_poll return ETCD_ERR_WOULD_DEADLOCK. The callback must not throw or longjmp. If it forks, the child
/// must exec or _exit instead of returning.
pub type etcd_future_fn = Option<unsafe extern "C" fn(user_data: *mut c_void, future: *mut etcd_future)>;

/// The C function that takes a result of this kind.
fn take_function(kind: Kind) -> &'static str {
    match kind {
        Kind::Response => "etcd_future_take_response",
        Kind::KvEvents => "etcd_future_take_kv_events",
        Kind::KvResponse => "etcd_future_take_kv_response",
        Kind::Members => "etcd_future_take_members",
        Kind::Strings => "etcd_future_take_strings",
        Kind::Prefixes => "etcd_future_take_prefixes",
        Kind::Bool => "etcd_future_take_bool",
        Kind::String => "etcd_future_take_string",
        Kind::Version => "etcd_future_take_version",
        Kind::Lease => "etcd_future_take_lease",
        Kind::LeaseInfo => "etcd_future_take_lease_info",
        Kind::Session => "etcd_future_take_session",
        Kind::Lock => "etcd_future_take_lock",
        Kind::Revision => "etcd_future_take_revision",
        Kind::AuthRevision => "etcd_future_take_auth_revision",
        Kind::Leases => "etcd_future_take_leases",
        Kind::Ranges => "etcd_future_take_ranges",
        Kind::MemberStatus => "etcd_future_take_member_status",
        Kind::Hash => "etcd_future_take_hash",
        Kind::Alarms => "etcd_future_take_alarms",
        Kind::Nothing => "etcd_future_take",
    }
}

pub struct FutureHandle {
    kind: Kind,
    call: PendingCall,
    /// The second half of the hook, until it has run.
    after: Option<Mutex<Option<AfterCall>>>,
    lazy: Option<Box<Lazy>>,
    /// None if the call failed to start.
    owner: Option<Arc<ClientHandle>>,
    callbacks: Arc<CallbackThread>,
    process: u32,
}

/// Starts the call of a lazy future.
type Start = Box<dyn FnOnce(&ClientHandle, &PendingCall) -> Result<()> + Send>;

struct Lazy {
    /// None once the call has started.
    start: Mutex<Option<Start>>,
    view: Box<Object<CallView>>,
}

impl Handle for etcd_future {
    type Value = FutureHandle;
    type Storage = handle::RefCounted;
    const TAG: u64 = 0x6566_7574_7572_6531;
}

impl FutureHandle {
    pub(crate) fn new(
        kind: Kind,
        call: PendingCall,
        after: Option<AfterCall>,
        owner: Arc<ClientHandle>,
    ) -> FutureHandle {
        let callbacks = owner.client.callbacks().clone();
        let after = after.map(|after| Mutex::new(Some(after)));
        FutureHandle { kind, call, after, lazy: None, owner: Some(owner), callbacks, process: process::id() }
    }

    /// Leaves the start of the call to the first use of the future.
    pub(crate) fn lazy(mut self, trace: Arc<Trace>, start: Start) -> FutureHandle {
        self.lazy = Some(Box::new(Lazy { start: Mutex::new(Some(start)), view: CallView::of(trace) }));
        self
    }

    /// A completed future for a call that failed to start.
    pub(crate) fn failed(kind: Kind, error: Error) -> FutureHandle {
        let call = PendingCall::new(Context::new(None), false);
        call.result.complete(Err(error));
        FutureHandle {
            kind,
            call,
            after: None,
            lazy: None,
            owner: None,
            callbacks: CallbackThread::transient(),
            process: process::id(),
        }
    }

    fn is_inherited(&self) -> bool {
        self.process != process::id()
    }

    fn reject_if_inherited(&self) -> Result<()> {
        match self.is_inherited() {
            true => Err(Error::new(Status::Forked, "the call was made before fork(), and goes on in the parent")),
            false => Ok(()),
        }
    }

    fn start_if_lazy(&self) {
        let start = self.lazy.as_ref().and_then(|lazy| lazy.start.lock().take());
        if let Some((start, owner)) = start.zip(self.owner.as_ref())
            && let Err(error) = start(owner, &self.call)
        {
            self.call.result.complete(Err(error));
        }
    }

    /// The call of a lazy future, with its end if that has come.
    pub(crate) fn view(&self) -> Option<&Object<CallView>> {
        let lazy = self.lazy.as_ref().filter(|_| !self.is_inherited())?;
        if let Some(error) = self.call.result.peek(|result| result.as_ref().err().cloned()) {
            self.end_view(error.as_ref());
        }
        Some(&lazy.view)
    }

    fn end_view(&self, error: Option<&Error>) {
        if let Some((lazy, owner)) = self.lazy.as_ref().zip(self.owner.as_ref()) {
            lazy.view.value().finish(error.map(|error| owner.redact(error.clone())));
        }
    }

    fn wait(&self, poll_timeout: PollTimeout) -> Result<()> {
        self.reject_if_inherited()?;
        self.start_if_lazy();
        let is_ready = match poll_timeout {
            _ if self.call.result.is_ready() => true,
            PollTimeout::Zero => false,
            PollTimeout::Until(_) | PollTimeout::Infinite => {
                callback::check_may_block()?;
                self.call.result.wait(if let PollTimeout::Until(until) = poll_timeout { Some(until) } else { None })
            }
        };
        if is_ready { Ok(()) } else { Err(not_ready()) }
    }

    /// A failure to take the result says whether the write may have been applied, so that the application does not
    /// repeat it by mistake.
    fn take_value(&self, wanted: Option<Kind>) -> Result<Value> {
        let with_outcome = |error: Error| error.with_outcome(self.call.outcome_if_lost());
        self.reject_if_inherited().map_err(with_outcome)?;
        if wanted.is_some_and(|wanted| wanted != self.kind) {
            let why = format!("take the result of this call with {}", take_function(self.kind));
            return Err(with_outcome(Error::invalid_argument("future", why)));
        }
        match self.call.result.take() {
            Taken::Result(result) => {
                self.end_view(result.as_ref().err());
                self.end_hook(result.as_ref().err());
                result
            }
            Taken::NotReady => Err(with_outcome(not_ready())),
            Taken::Already => Err(with_outcome(Error::new(Status::AlreadyTaken, "the result was already taken"))),
        }
    }

    fn end_hook(&self, error: Option<&Error>) {
        let after = self.after.as_ref().and_then(|after| after.lock().take());
        if let Some((after, owner)) = after.zip(self.owner.as_ref()) {
            after(error.map(|error| owner.redact(error.clone())));
        }
    }
}

/// A call whose result nobody takes also runs, and its hook hears the end.
impl Drop for FutureHandle {
    fn drop(&mut self) {
        if self.lazy.is_some() && !self.is_inherited() {
            self.start_if_lazy();
        }
        if self.after.is_some()
            && let Err(untaken) = self.take_value(None)
            && !self.is_inherited()
        {
            self.end_hook(Some(&untaken));
        }
    }
}

fn not_ready() -> Error {
    Error::new(Status::NotReady, "the call goes on")
}

/// Takes the result of a future, which must be of the kind `wanted` if that is given. `put` hands it to C.
pub(crate) unsafe fn take(
    future: *mut etcd_future,
    wanted: Option<Kind>,
    error: *mut *mut etcd_error,
    put: impl FnOnce(Value, Finished<'_>) -> Result<()>,
) -> etcd_status {
    guard::fallible(error, || {
        let future = guard::required("future", future.cast_const())?;
        // Without a usable client, the result is always an error.
        let Some(owner) = future.owner.as_ref().filter(|_| !future.is_inherited()) else {
            return future.take_value(wanted).map(drop);
        };
        let finished = Finished { owner, is_write: future.call.is_write };
        owner.poison_on_panic(|| {
            let value = future.take_value(wanted)?;
            finished.catch(|| put(value, finished))
        })
    })
}

/// Waits up to `timeout_ms` milliseconds for the call to complete. 0 does not wait, and a negative value waits
/// indefinitely. Any number of threads may wait at once.
///
/// ETCD_OK: the call has completed. Get its status from etcd_future_take_response or another take function.
/// ETCD_ERR_NOT_READY: the timeout expired.
/// ETCD_ERR_INVALID_ARGUMENT: future is NULL.
/// ETCD_ERR_WOULD_DEADLOCK: it would have to wait inside a library callback.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_wait(future: *mut etcd_future, timeout_ms: i64) -> etcd_status {
    guard::status(|| {
        // The extra reference makes a concurrent free harmless.
        let future = shared(future)?;
        future.wait(queue::poll_timeout(timeout_ms))
    })
}

/// Returns true if the call has completed, even after its result was taken. Returns false if future is NULL or was
/// inherited through fork. Never blocks.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_is_ready(future: *const etcd_future) -> bool {
    let future = handle::borrow(future);
    guard::infallible(false, || future.is_some_and(|future| !future.is_inherited() && future.call.result.is_ready()))
}

/// Cancels the call if it is still running. It completes with ETCD_ERR_CANCELED shortly, but may still be running when
/// this returns, so you must wait for it. Its outcome says whether a write may have been applied. The call's context is
/// not cancelled.
/// Idempotent, and never blocks. NULL is ignored. May be called from any thread and inside callbacks.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_cancel(future: *mut etcd_future) {
    let future = handle::borrow(future.cast_const());
    guard::infallible((), || {
        // A reference of our own, as in etcd_context_cancel: whoever waits for the future may free it at once.
        let context = future.filter(|future| !future.is_inherited()).map(|future| future.call.context.clone());
        context.iter().for_each(|context| context.cancel());
    });
}

/// Registers `fn` to be called once with user_data when the call completes, or soon if it has already completed. It
/// runs inside etcd_queue_poll on `queue`. If queue is NULL, it runs on the client's single callback thread, which this
/// call starts if necessary. A future can have one callback. You may free the future immediately; the callback still
/// runs.
///
/// The library never dereferences user_data, so it may be an integer cast to a pointer. `drop` may be NULL. It is
/// called once with user_data: after `fn`, or instead of `fn` if this call fails or the queue is freed.
///
/// ETCD_ERR_BUSY: the future already has a callback.
/// ETCD_ERR_INVALID_ARGUMENT: future or fn is NULL, or queue is not a queue.
/// ETCD_ERR_INTERNAL: no thread could be started.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_on_ready(
    future: *mut etcd_future,
    queue: *mut etcd_queue,
    r#fn: etcd_future_fn,
    user_data: *mut c_void,
    drop: etcd_drop_fn,
) -> etcd_status {
    let user_data = UserData::new(user_data, drop);
    guard::status(|| {
        let (future, queue) = (shared(future)?, queue::optional(queue));
        future.reject_if_inherited()?;
        let function = r#fn.ok_or_else(|| Error::invalid_argument("fn", "is NULL"))?;
        let place = CallbackTarget::new(queue?, future.callbacks.clone());
        let reserved = place.reserve()?;
        let argument = future.clone();
        let job = Box::new(move || {
            // SAFETY: the application registered the function with this user data, and the job keeps the future alive.
            callback::call(|| unsafe { function(user_data.pointer(), argument.handle()) });
        });
        let registered = future.call.result.on_ready(Box::new(move || {
            place.push(job);
            std::mem::drop(reserved);
        }));
        future.start_if_lazy();
        registered.map_err(|AlreadyRegistered| Error::new(Status::Busy, "the future has a callback"))
    })
}

/// Takes the status of any asynchronous call and discards its value. Intended for calls that have no value. Otherwise
/// like etcd_future_take_response.
///
/// ETCD_ERR_INVALID_ARGUMENT: future is NULL (futures of every kind are accepted).
/// ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take(future: *mut etcd_future, error: *mut *mut etcd_error) -> etcd_status {
    take(future, None, error, |value, _| match value {
        // A malformed response is an error even if the caller discards it.
        Value::Unparsed(parse) => parse().map(drop),
        Value::Event(claim) => claim(&mut |_| Ok(())),
        Value::Change(claim) => {
            claim();
            Ok(())
        }
        Value::Events(claim) => claim(&mut |_| Ok(())),
        Value::Page(claim) => claim.take(&|_| Ok(())),
        _ => Ok(()),
    })
}

/// Frees a future, and its result if that was not taken. NULL is ignored. May be called from any thread, inside
/// callbacks, and while the call is in flight. The call continues and its callback still runs; cancel it first if you
/// do not need the result. In a forked child, an inherited future is left untouched.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_free(future: *mut etcd_future) {
    guard::infallible((), || {
        if let Some(future) = handle::take_counted(future)
            && future.is_inherited()
        {
            std::mem::forget(future);
        }
    });
}

unsafe fn shared(future: *mut etcd_future) -> Result<Counted<etcd_future>> {
    guard::required("future", future.cast_const())?;
    handle::share_counted(future.cast_const()).ok_or_else(|| Error::invalid_argument("future", "is NULL"))
}

//! An asynchronous call and its result, as the futures of both languages hold it.

use std::sync::Arc;

use super::client::{Client, Finished};
use crate::client::call::PendingCall;
use crate::cluster::trace::{AfterCall, Trace};
use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::ffi::process;
use crate::rt::callback;
use crate::rt::callback::queue::PollTimeout;
use crate::rt::callback::thread::CallbackThread;
use crate::rt::completion::{AlreadyRegistered, Notifier, Taken};
use crate::rt::context::Context;
use crate::types::value::{Kind, Value};

/// Dropping it lets the call go on. A forked child must leak it instead.
pub(crate) struct FutureHandle {
    kind: Kind,
    call: PendingCall,
    /// The second half of the hook, until it has run.
    after: Option<Mutex<Option<AfterCall>>>,
    lazy: Option<Box<Lazy>>,
    /// None if the call failed to start.
    owner: Option<Client>,
    callbacks: Arc<CallbackThread>,
    process: u32,
}

/// Starts the call of a lazy future.
type Start = Box<dyn FnOnce(&Client, &PendingCall) -> Result<()> + Send>;

struct Lazy {
    /// None once the call has started.
    start: Mutex<Option<Start>>,
    trace: Arc<Trace>,
}

impl FutureHandle {
    pub(crate) fn new(kind: Kind, call: PendingCall, after: Option<AfterCall>, owner: Client) -> FutureHandle {
        let callbacks = owner.core().callbacks().clone();
        let after = after.map(|after| Mutex::new(Some(after)));
        FutureHandle { kind, call, after, lazy: None, owner: Some(owner), callbacks, process: process::id() }
    }

    /// Leaves the start of the call to the first use of the future.
    pub(super) fn lazy(mut self, trace: Arc<Trace>, start: Start) -> FutureHandle {
        self.lazy = Some(Box::new(Lazy { start: Mutex::new(Some(start)), trace }));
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

    pub(crate) fn kind(&self) -> Kind {
        self.kind
    }

    pub(crate) fn callbacks(&self) -> &Arc<CallbackThread> {
        &self.callbacks
    }

    /// The call's own context, by which it is cancelled.
    pub(crate) fn context(&self) -> &Context {
        &self.call.context
    }

    /// None unless the future is lazy.
    pub(crate) fn lazy_trace(&self) -> Option<&Arc<Trace>> {
        self.lazy.as_ref().map(|lazy| &lazy.trace)
    }

    pub(crate) fn is_inherited(&self) -> bool {
        self.process != process::id()
    }

    pub(crate) fn reject_if_inherited(&self) -> Result<()> {
        match self.is_inherited() {
            true => Err(Error::new(Status::Forked, "the call was made before fork(), and goes on in the parent")),
            false => Ok(()),
        }
    }

    pub(crate) fn is_ready(&self) -> bool {
        !self.is_inherited() && self.call.result.is_ready()
    }

    /// The error of the call, if it has any. None unless a result is there to be taken.
    pub(crate) fn peek_error(&self) -> Option<Option<Error>> {
        self.call.result.peek(|result| result.as_ref().err().cloned())
    }

    pub(crate) fn redact(&self, error: Error) -> Error {
        match &self.owner {
            Some(owner) => owner.redact(error),
            None => error,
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

    pub(crate) fn wait(&self, poll_timeout: PollTimeout) -> Result<()> {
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

    /// Calls `notifier` once, when the call has completed.
    pub(crate) fn on_ready(&self, notifier: Notifier) -> Result<()> {
        let registered = self.call.result.on_ready(notifier);
        self.start_if_lazy();
        registered.map_err(|AlreadyRegistered| Error::new(Status::Busy, "the future has a callback"))
    }

    /// Takes the result, and hands it to `put`. `on_end` hears how the call has ended, before the hook does.
    pub(crate) fn take<T>(
        &self,
        on_end: impl FnOnce(Option<&Error>),
        put: impl FnOnce(Value, Finished<'_>) -> Result<T>,
    ) -> Result<T> {
        // Without a usable client, the result is always an error.
        let Some(owner) = self.owner.as_ref().filter(|_| !self.is_inherited()) else {
            return Err(self.take_value(on_end).err().unwrap_or_else(not_ready));
        };
        let finished = Finished { owner, is_write: self.call.is_write };
        owner.poison_on_panic(|| {
            let value = self.take_value(on_end)?;
            finished.catch(|| put(value, finished))
        })
    }

    /// A failure to take the result says whether the write may have been applied, so that the application does not
    /// repeat it by mistake.
    pub(crate) fn without_result(&self, error: Error) -> Error {
        error.with_outcome(self.call.outcome_if_lost())
    }

    fn take_value(&self, on_end: impl FnOnce(Option<&Error>)) -> Result<Value> {
        self.reject_if_inherited().map_err(|error| self.without_result(error))?;
        match self.call.result.take() {
            Taken::Result(result) => {
                on_end(result.as_ref().err());
                self.end_hook(result.as_ref().err());
                result
            }
            Taken::NotReady => Err(self.without_result(not_ready())),
            Taken::Already => {
                Err(self.without_result(Error::new(Status::AlreadyTaken, "the result was already taken")))
            }
        }
    }

    /// Cancels a call whose result nobody will take, and tells its hook.
    pub(super) fn abandon(&self) {
        self.call.context.cancel();
        if let Some(owner) = self.owner.as_ref().filter(|_| self.after.is_some()) {
            let dropped = self.without_result(Error::new(Status::Canceled, "the future of the call was dropped"));
            _ = owner.poison_on_panic(|| {
                self.end_hook(Some(&dropped));
                Ok(())
            });
        }
    }

    fn end_hook(&self, error: Option<&Error>) {
        if let Some(after) = self.after.as_ref().and_then(|after| after.lock().take()) {
            after(error.map(|error| self.redact(error.clone())));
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
            && let Err(untaken) = self.take_value(|_| {})
            && !self.is_inherited()
        {
            self.end_hook(Some(&untaken));
        }
    }
}

fn not_ready() -> Error {
    Error::new(Status::NotReady, "the call goes on")
}

//! An operation that has not started, and the two ways to run it.

use std::ffi::CStr;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use super::client::{Client, Finished};
use super::future::FutureHandle;
use super::output::Output;
use super::pending::Pending;
use super::values::to_ms;
use crate::client;
use crate::client::call::{Call as RawCall, PendingCall};
use crate::common::error::{Error, Outcome, Result};
use crate::common::status::Status;
use crate::ffi::panics;
use crate::rt::callback;
use crate::rt::callback::queue::PollTimeout;
use crate::rt::context::Context;
use crate::types::value::{self, Value};

/// An operation that has not started. [`wait`](Call::wait) for it, or `.await` it on any executor. Either also reports
/// an invalid argument. It borrows nothing, so it can move to another thread.
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// use std::time::Duration;
///
/// client.kv().put("colour", "blue").timeout(Duration::from_secs(2)).wait()?;
///
/// # tokio::runtime::Builder::new_current_thread().build().unwrap().block_on(async {
/// let response = client.kv().get("colour").await?;
/// assert_eq!(response.kvs[0].value(), b"blue");
/// # Ok::<(), etcd_client::Error>(())
/// # })?;
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[must_use = "a call does nothing until it is awaited, waited for or started"]
pub struct Call<T: Output> {
    client: Client,
    body: Result<Body<T::Raw>>,
    context: Option<Context>,
    timeout: Option<Duration>,
}

enum Body<R> {
    /// Has its name for hooks and metrics.
    Operation(&'static CStr, RawCall<R>),
    /// An operation whose preparation has an effect, and therefore waits for the start.
    Deferred(&'static CStr, Prepare<R>),
    /// Hooks and metrics do not see a wait.
    Wait(RawCall<R>),
    /// The wait for a watcher's next item, which needs no task if one has arrived.
    Next(StartNext),
}

/// Learns whether the call has a context.
type Prepare<R> = Box<dyn FnOnce(bool) -> Result<RawCall<R>> + Send>;

type StartNext = Box<dyn FnOnce(Option<&Context>) -> Result<PendingCall> + Send>;

impl<T: Output> Call<T> {
    /// Ends the call when `context` ends. The client's request timeout then does not apply, so without a deadline or a
    /// [`timeout`](Call::timeout) the call may take any time.
    pub fn context(mut self, context: &super::Context) -> Call<T> {
        self.context = Some(context.0.clone());
        self
    }

    /// Gives the call this time from its start, in place of the client's request timeout. With zero it fails unsent.
    pub fn timeout(mut self, timeout: Duration) -> Call<T> {
        self.timeout = Some(timeout);
        self
    }

    /// Runs the call, and blocks this thread until it ends. That is safe inside an asynchronous runtime too, but holds
    /// up the thread's other tasks.
    ///
    /// # Errors
    ///
    /// Those of the operation. After a write, see [`Error::outcome`](super::Error::outcome).
    pub fn wait(self) -> super::Result<T> {
        let client = self.client.clone();
        let result = client.call(|_| {
            let context = self.own_context()?;
            let (name, call) = match self.body? {
                Body::Operation(name, call) => (name, call),
                Body::Deferred(name, prepare) => (name, prepare(context.is_some())?),
                wait @ (Body::Wait(_) | Body::Next(_)) => {
                    callback::check_may_block()?;
                    let future = wait.start(&client, context.as_ref())?;
                    future.wait(PollTimeout::Infinite)?;
                    return future.take(|_| {}, convert);
                }
            };
            client.finish(name, call, context.as_ref(), |raw, finished| convert(raw.into(), finished))
        });
        result.map_err(super::Error)
    }

    /// Starts the call on the client's background thread, where it runs whether or not the result is polled. Calls in
    /// flight may be applied in any order.
    pub fn start(self) -> Pending<T> {
        let client = self.client.clone();
        let started = client.call(|_| {
            let context = self.own_context()?;
            let body = self.body?;
            panics::catch(|| body.start(&client, context.as_ref())).map_err(after_panic)?
        });
        Pending::new(started.unwrap_or_else(|error| FutureHandle::failed(Self::kind(), error)))
    }

    /// `name` is that of the C function, without `etcd_`. `prepare` checks and copies the arguments. It may have an
    /// effect only for C, which starts every call at once.
    pub(crate) fn new(
        client: &Client,
        name: &'static CStr,
        prepare: impl FnOnce(&Arc<client::Client>) -> Result<RawCall<T::Raw>>,
    ) -> Call<T> {
        Call::prepared(client, |core| Ok(Body::Operation(name, prepare(core)?)))
    }

    /// Like `new`, but `prepare` runs when the call starts, and learns whether that has a context.
    pub(super) fn deferred(
        client: Client,
        name: &'static CStr,
        prepare: impl FnOnce(bool) -> Result<RawCall<T::Raw>> + Send + 'static,
    ) -> Call<T> {
        Call { client, body: Ok(Body::Deferred(name, Box::new(prepare))), context: None, timeout: None }
    }

    /// Like `new`, for a wait that sends no request itself.
    pub(super) fn of_wait(client: &Client, prepare: impl FnOnce() -> Result<RawCall<T::Raw>>) -> Call<T> {
        Call::prepared(client, |_| prepare().map(Body::Wait))
    }

    /// The wait for a watcher's next item. `start` runs when the call starts.
    pub(super) fn of_next(
        client: &Client,
        start: impl FnOnce(Option<&Context>) -> Result<PendingCall> + Send + 'static,
    ) -> Call<T> {
        Call { client: client.clone(), body: Ok(Body::Next(Box::new(start))), context: None, timeout: None }
    }

    fn prepared(client: &Client, prepare: impl FnOnce(&Arc<client::Client>) -> Result<Body<T::Raw>>) -> Call<T> {
        let client = client.clone();
        let body = client.call(|core| panics::catch(|| prepare(core)).map_err(after_panic)?);
        Call { client, body, context: None, timeout: None }
    }

    /// The blocking form for C. `put` gets the result in its inner form. It follows `new` at once, whose checks for a fork
    /// and a panic therefore still hold.
    pub(crate) fn wait_raw<V>(
        self,
        context: Option<&Context>,
        put: impl FnOnce(T::Raw, Finished<'_>) -> Result<V>,
    ) -> Result<V> {
        let Body::Operation(name, call) = self.body? else {
            return Err(Error::new(Status::Internal, "this call has a blocking form of its own"));
        };
        self.client.poison_on_panic(|| self.client.finish(name, call, context, put))
    }

    /// The asynchronous form for C, which also follows `new` at once. Dropping the future lets the call go on.
    #[inline(never)]
    pub(crate) fn start_raw(self, context: Option<&Context>) -> Result<FutureHandle> {
        let body = self.body?;
        self.client.poison_on_panic(|| body.start(&self.client, context))
    }

    pub(crate) fn kind() -> value::Kind {
        <T::Raw as value::Output>::KIND
    }

    fn own_context(&self) -> Result<Option<Context>> {
        if self.context.as_ref().is_some_and(Context::is_inherited) {
            return Err(Error::new(Status::Forked, "context: it was made before fork(); make a new one in the child"));
        }
        Ok(match self.timeout {
            Some(timeout) => Some(Context::with_timeout_ms(self.context.as_ref(), to_ms(timeout))),
            None => self.context.clone(),
        })
    }
}

impl<R: value::Output + 'static> Body<R> {
    fn start(self, client: &Client, context: Option<&Context>) -> Result<FutureHandle> {
        let pending = match self {
            Body::Operation(name, call) => return client.start(name, call, context),
            Body::Deferred(name, prepare) => return client.start(name, prepare(context.is_some())?, context),
            Body::Wait(call) => client.start_wait(call, context)?,
            Body::Next(start) => start(context)?,
        };
        Ok(FutureHandle::new(R::KIND, pending, None, client.clone()))
    }
}

impl<T: Output> IntoFuture for Call<T> {
    type Output = super::Result<T>;
    type IntoFuture = Pending<T>;

    fn into_future(self) -> Pending<T> {
        self.start()
    }
}

impl<T: Output> fmt::Debug for Call<T> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Call").field("timeout", &self.timeout).finish_non_exhaustive()
    }
}

/// These run inside `Client::call`.
impl Client {
    /// Runs a blocking call between the two halves of the hook, and hands the result to `put`.
    fn finish<R: Send + 'static, T>(
        &self,
        name: &'static CStr,
        call: RawCall<R>,
        context: Option<&Context>,
        put: impl FnOnce(R, Finished<'_>) -> Result<T>,
    ) -> Result<T> {
        let finished = Finished { owner: self, is_write: call.is_write() };
        finished.catch(|| put(self.run(name, call, context)?, finished))
    }

    // Not inlined, or each function of the C API would have a copy.
    #[inline(never)]
    fn run<R: Send + 'static>(
        &self,
        name: &'static CStr,
        mut call: RawCall<R>,
        context: Option<&Context>,
    ) -> Result<R> {
        let after = self.core().trace(name, &mut call);
        let result = self.core().run(call, context);
        if let Some(after) = after {
            after(result.as_ref().err().map(|error| self.redact(error.clone())));
        }
        result
    }

    /// Runs the first half of the hook, and starts the call unless the client has lazy futures.
    fn start<R: value::Output + 'static>(
        &self,
        name: &'static CStr,
        mut call: RawCall<R>,
        context: Option<&Context>,
    ) -> Result<FutureHandle> {
        let core = self.core();
        let after_call = core.trace(name, &mut call);
        let pending = call.pending(core, context);
        if core.cluster().config.has_lazy_futures {
            let trace = call.traced(name).clone();
            let start = move |owner: &Client, pending: &PendingCall| {
                owner.call(|core| core.start(call, pending)).map_err(after_panic)
            };
            return Ok(FutureHandle::new(R::KIND, pending, after_call, self.clone()).lazy(trace, Box::new(start)));
        }
        match core.start(call, &pending) {
            Ok(()) => Ok(FutureHandle::new(R::KIND, pending, after_call, self.clone())),
            Err(error) => {
                if let Some(after_call) = after_call {
                    after_call(Some(self.redact(error.clone())));
                }
                Err(error)
            }
        }
    }

    /// Starts the asynchronous form of a wait. Like the blocking form, it is no call for hooks and metrics.
    fn start_wait<R: Into<Value> + 'static>(&self, call: RawCall<R>, context: Option<&Context>) -> Result<PendingCall> {
        let pending = call.pending(self.core(), context);
        self.core().start(call, &pending)?;
        Ok(pending)
    }
}

pub(super) fn convert<T: Output>(value: Value, finished: Finished<'_>) -> Result<T> {
    // A response of v2 that is not parsed yet may be a refusal, and its error has its own outcome.
    if matches!(value, Value::Unparsed(_)) {
        return T::from_value(value, finished.owner);
    }
    T::from_value(value, finished.owner).map_err(|error| finished.after_success(error))
}

/// Makes the outcome of a panic unknown. The call may have started by then, and the release of a lock starts as soon as
/// it is prepared.
pub(crate) fn after_panic(error: Error) -> Error {
    if error.status() == Status::Panic { error.with_outcome(Outcome::MaybeApplied) } else { error }
}

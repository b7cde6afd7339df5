//! `Call`: one operation of the application with its arguments, and the two ways to run it. `Client::run` blocks, and
//! `Client::start` completes a future.

use std::ffi::CStr;
use std::sync::Arc;

use super::Client;
use super::admission::{Admitted, AnsweredBy, AsyncAdmission, Queue};
use super::dispatcher::Dispatcher;
use crate::cluster::Cluster;
use crate::cluster::call::unless_interrupted;
use crate::cluster::caller::{Boxed, Caller, PendingResult};
use crate::cluster::config::Protocol;
use crate::cluster::trace::{AfterCall, Trace};
use crate::common::error::{Error, Outcome, Result};
use crate::common::status::Status;
use crate::ffi::panics;
use crate::rt::context::Context;
use crate::rt::future::boxed_cold;
use crate::rt::runtime::Limit;
use crate::rt::{callback, clock};
use crate::types::value::Value;

pub struct Call<T> {
    /// Makes the future only when the call may run, because that is ten times as large as its arguments.
    body: Box<dyn FnOnce(Dispatcher) -> Boxed<T> + Send>,
    is_write: bool,
    admission: Admission,
    /// Whether a NULL context limits the whole call to the request timeout.
    has_default_timeout: bool,
    may_share_request: bool,
    trace: Option<Arc<Trace>>,
}

/// What an asynchronous call waits for before it runs. The threads of the application limit its blocking calls.
#[derive(Clone, Copy)]
enum Admission {
    /// Its turn in this queue.
    Queued(Queue),
    /// Nothing yet: it takes its place among the native calls only for its requests, by `Client::admit`.
    Later,
    /// Nothing. It may go to a member that hangs, and would then keep the calls to the others waiting.
    Unqueued,
    /// Nothing. It needs the background thread, and spends its time waiting, so it takes no place from others.
    Background,
}

impl<T> Call<T> {
    pub fn new<F: Future<Output = Result<T>> + Send + 'static>(
        is_write: bool,
        body: impl FnOnce(Dispatcher) -> F + Send + 'static,
    ) -> Call<T> {
        let admission = Admission::Queued(Queue::General(AnsweredBy::Cluster));
        Call {
            body: Box::new(|dispatcher| Box::pin(body(dispatcher))),
            is_write,
            admission,
            has_default_timeout: true,
            may_share_request: false,
            trace: None,
        }
    }

    pub fn read<F: Future<Output = Result<T>> + Send + 'static>(
        body: impl FnOnce(Dispatcher) -> F + Send + 'static,
    ) -> Call<T> {
        Call::new(false, body)
    }

    pub fn write<F: Future<Output = Result<T>> + Send + 'static>(
        body: impl FnOnce(Dispatcher) -> F + Send + 'static,
    ) -> Call<T> {
        Call::new(true, body)
    }

    /// The asynchronous form of a wait that sends no request itself. `body` gets the call's context.
    pub fn wait<F: Future<Output = Result<T>> + Send + 'static>(
        body: impl FnOnce(Option<Context>) -> F + Send + 'static,
    ) -> Call<T> {
        Call::read(|dispatcher| body(dispatcher.caller.context)).unlimited()
    }

    pub fn in_queue(self, queue: Queue) -> Call<T> {
        Call { admission: Admission::Queued(queue), ..self }
    }

    /// For a call that speaks only v3, and needs the quorum.
    pub fn native(self) -> Call<T> {
        self.in_queue(Queue::Native(AnsweredBy::Cluster))
    }

    /// Like `native`, for a call that also waits for other calls, which must not wait for its place.
    pub fn admitted_later(self) -> Call<T> {
        Call { admission: Admission::Later, ..self }
    }

    /// For a call of the v3 API to a member that the application names, which has no failover.
    pub fn at_named_member(self) -> Call<T> {
        Call { admission: Admission::Unqueued, ..self }
    }

    /// For a call that starts watches.
    pub fn on_background_thread(self) -> Call<T> {
        Call { admission: Admission::Background, ..self }
    }

    /// For a call that may wait for any length of time. It needs the background thread.
    pub fn unlimited(self) -> Call<T> {
        self.on_background_thread().without_default_timeout()
    }

    /// For a wait that gives up like a request.
    pub fn with_default_timeout(self) -> Call<T> {
        Call { has_default_timeout: true, ..self }
    }

    /// For a call that limits each of its requests itself.
    pub fn without_default_timeout(self) -> Call<T> {
        Call { has_default_timeout: false, ..self }
    }

    /// For a call that may be part of a batch.
    pub fn sharing_request_if(self, may_share_request: bool) -> Call<T> {
        Call { may_share_request, ..self }
    }

    /// Keeps `object` until the call has ended, because dropping it would end the call.
    pub fn keeping(self, object: impl Send + 'static) -> Call<T>
    where
        T: 'static,
    {
        let body = self.body;
        let body = Box::new(move |dispatcher| -> Boxed<T> {
            let running = body(dispatcher);
            Box::pin(async move {
                let _object = object;
                running.await
            })
        });
        Call { body, ..self }
    }

    pub fn is_write(&self) -> bool {
        self.is_write
    }

    /// Names the call, unless it has a name, and returns what is noted about it from then on.
    pub fn traced(&mut self, operation: &'static CStr) -> &Arc<Trace> {
        self.trace.get_or_insert_with(|| Arc::new(Trace::new(operation)))
    }

    fn begin(self, mut dispatcher: Dispatcher) -> Boxed<T> {
        dispatcher.caller.trace = self.trace;
        (self.body)(dispatcher)
    }

    /// The context of a call that is asynchronous, or needs the background thread.
    fn context(&self, client: &Client, parent: Option<&Context>) -> Context {
        if self.has_default_timeout { client.call_context(parent) } else { Context::for_call(parent, None) }
    }

    /// Makes what `Client::start` shares with the application's future.
    pub fn pending(&self, client: &Client, parent: Option<&Context>) -> PendingCall {
        PendingCall::new(self.context(client, parent), self.is_write)
    }
}

/// An asynchronous call, as its future sees it.
pub struct PendingCall {
    /// The call's own, so that cancelling it ends nothing else.
    pub context: Context,
    pub result: Arc<PendingResult>,
    pub is_write: bool,
}

impl PendingCall {
    pub fn new(context: Context, is_write: bool) -> PendingCall {
        PendingCall { context, result: Arc::default(), is_write }
    }

    /// The outcome to report if the result is not available.
    pub fn outcome_if_lost(&self) -> Outcome {
        if self.is_write { Outcome::MaybeApplied } else { Outcome::NotApplied }
    }
}

impl Client {
    /// Names a call for the metrics, and runs the first half of the hook. Returns the second half, if there is a hook.
    pub fn trace<T>(&self, operation: &'static CStr, call: &mut Call<T>) -> Option<AfterCall> {
        let config = &self.cluster.config;
        if config.hook.is_none() && !config.has_operation_label {
            return None;
        }
        let trace = call.traced(operation);
        config.hook.as_ref().map(|before| before(trace))
    }

    /// Runs a call to completion.
    pub fn run<T: Send + 'static>(&self, call: Call<T>, context: Option<&Context>) -> Result<T> {
        callback::check_may_block()?;
        let _running = self.enter()?;
        self.start_balancing();
        let context = match call.admission {
            Admission::Queued(_) | Admission::Later | Admission::Unqueued => context.cloned(),
            Admission::Background => {
                self.start_thread()?;
                Some(call.context(self, context))
            }
        };
        let request_timeout = self.cluster.config.request_timeout.filter(|_| call.has_default_timeout);
        let deadline = match &context {
            Some(context) => context.deadline(),
            None => request_timeout.and_then(|timeout| clock::now().checked_add(timeout)),
        };
        // Permits exist to save descriptors, of which calls over gRPC need none of their own.
        let needs_permit =
            matches!(call.admission, Admission::Queued(Queue::General(_))) && self.protocol() != Protocol::V3;
        let pool = if needs_permit { self.pool_for_blocking_calls.clone() } else { self.pool.unbounded() };
        let is_write = call.is_write;
        let limit = Limit { context: context.as_ref(), deadline, may_share_request: call.may_share_request };
        let result = self.runtime.run(call.begin(self.dispatcher(pool, context.clone())), limit);
        result.unwrap_or_else(|lost| Err(if is_write { lost } else { lost.not_applied() }))
    }

    /// Starts a call on the background thread. Time spent waiting for admission counts toward its deadline.
    pub fn start<T: Into<Value> + 'static>(self: &Arc<Client>, call: Call<T>, pending: &PendingCall) -> Result<()> {
        let running = self.enter_async()?;
        // Before the guard exists, which would complete the result without the reason.
        self.start_thread()?;
        let client = self.clone();
        let context = pending.context.clone();
        let outcome_if_lost = pending.outcome_if_lost();
        let guard = CompleteOnDrop { result: pending.result.clone(), outcome_if_lost };
        self.spawn(|pool| {
            let cluster = self.cluster.clone();
            let state = self.state.clone();
            let admitted_call = async move {
                let _admitted = match call.admission {
                    Admission::Queued(queue) => Some(admit(&cluster, &state.admission, Some(&context), queue).await?),
                    Admission::Later | Admission::Unqueued | Admission::Background => None,
                };
                let needs_permit = matches!(call.admission, Admission::Queued(Queue::General(_)));
                let pool = if needs_permit { pool } else { pool.unbounded() };
                let caller = Caller::new(cluster, pool, Some(context));
                call.begin(Dispatcher { caller, state: state.clone() }).await.map(Into::into)
            };
            panics::then(admitted_call, move |result| {
                let result = result.unwrap_or_else(|panic| {
                    client.poison().set(&panic);
                    Err(panic.with_outcome(outcome_if_lost))
                });
                guard.result.complete(result);
                drop(guard);
                // Dropped after the completion, so that `close` returns only when every result has been reported.
                drop(running);
                drop(client);
            })
        })
    }

    /// Creates a context that ends when it is cancelled or its parent ends. Without a parent it has the client's request
    /// timeout.
    pub fn call_context(&self, parent: Option<&Context>) -> Context {
        let timeout = if parent.is_some() { None } else { self.cluster().config.request_timeout };
        Context::for_call(parent, timeout)
    }

    /// Waits for the place of a call that was made with `Call::admitted_later`.
    pub async fn admit(&self, context: Option<&Context>) -> Result<Admitted<'_>> {
        admit(&self.cluster, &self.state.admission, context, Queue::Native(AnsweredBy::Cluster)).await
    }
}

/// Waits for a place, unless the context ends or the client is closed first.
async fn admit<'a>(
    cluster: &Cluster,
    admission: &'a AsyncAdmission,
    context: Option<&Context>,
    queue: Queue,
) -> Result<Admitted<'a>> {
    if let Some(admitted) = admission.try_admit(queue) {
        return Ok(admitted);
    }
    // Boxed, so that the calls that need not wait are smaller.
    let waiting = boxed_cold(|| unless_interrupted(context, &cluster.closed, admission.admit(queue)));
    waiting.await.map_err(|error| {
        let why = error.message();
        error.with_message(format!("{why}, while the call waited for its turn behind others; nothing was sent"))
    })
}

/// Completes the result with an error if the task is dropped early, so that every call completes.
struct CompleteOnDrop {
    result: Arc<PendingResult>,
    outcome_if_lost: Outcome,
}

impl Drop for CompleteOnDrop {
    fn drop(&mut self) {
        if !self.result.is_ready() {
            let error =
                Error::new(Status::Internal, "the call ended without a result").with_outcome(self.outcome_if_lost);
            self.result.complete(Err(error));
        }
    }
}

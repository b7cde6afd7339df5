//! Asynchronous calls. They run on the background thread and complete a future.

use std::sync::Arc;

use super::Client;
use super::admission::{Admitted, AsyncAdmission, Queue};
use super::dispatcher::Dispatcher;
use crate::cluster::call::Answered;
use crate::cluster::caller::{Boxed, Caller};
use crate::cluster::protocol::Protocol;
use crate::cluster::{Cluster, call};
use crate::common::error::{Error, Outcome, Result};
use crate::common::status::Status;
use crate::ffi::panics;
use crate::rt::completion::Completion;
use crate::rt::context::Context;
use crate::rt::future::boxed_cold;
use crate::rt::lane::admission::AnsweredBy;
use crate::types::keys::{KeysSettings, Operation};
use crate::types::value::Value;
use crate::v2;

pub type PendingResult = Completion<Result<Value>>;

impl Client {
    /// Starts a keys call. `cancel` can end it, and time spent waiting for admission counts toward the deadline.
    pub fn start_keys(
        self: &Arc<Client>,
        operation: &Operation<'_>,
        cancel: &Context,
        pending: &Arc<PendingResult>,
    ) -> Result<Outcome> {
        let queue = Queue::General(answered_by(operation, &self.cluster().config.keys));
        let outcome = if operation.is_write() { Outcome::MaybeApplied } else { Outcome::NotApplied };
        if self.cluster().protocol.get() != Protocol::V2 {
            let operation = operation.try_to_owned()?;
            return self.spawn_call(queue, cancel, outcome, pending, |dispatcher| dispatcher.keys(operation));
        }
        let request = v2::keys::request::for_cluster(self.cluster(), operation)?;
        let effect = request.effect;
        self.spawn_call(queue, cancel, outcome, pending, move |dispatcher| async move {
            let answered = v2::call::run(&dispatcher.caller, request).await?;
            let answer = answered.response.detached();
            let answered = Answered { response: answer, ..answered };
            Ok(Value::Unparsed(Box::new(move || v2::keys::response::decode_call(answered, effect))))
        })
    }

    /// Starts a call of another API. Returns `outcome_if_lost`, the outcome to report if the call's result is not
    /// available.
    pub fn start<T: Into<Value>, F: Future<Output = Result<T>> + Send + 'static>(
        self: &Arc<Client>,
        cancel: &Context,
        outcome_if_lost: Outcome,
        pending: &Arc<PendingResult>,
        make_call: impl FnOnce(Dispatcher) -> F + Send + 'static,
    ) -> Result<Outcome> {
        self.spawn_call(Queue::General(AnsweredBy::Cluster), cancel, outcome_if_lost, pending, make_call)
    }

    pub(super) fn spawn_call<T: Into<Value>, F: Future<Output = Result<T>> + Send + 'static>(
        self: &Arc<Client>,
        queue: Queue,
        cancel: &Context,
        outcome_if_lost: Outcome,
        pending: &Arc<PendingResult>,
        make_call: impl FnOnce(Dispatcher) -> F + Send + 'static,
    ) -> Result<Outcome> {
        let make_call = Box::new(|dispatcher| -> Boxed<Value> {
            // A future that is made outside the block would take its space twice.
            Box::pin(async move { make_call(dispatcher).await.map(Into::into) })
        });
        self.spawn_boxed_call(Some(queue), cancel, outcome_if_lost, pending, make_call).map(|()| outcome_if_lost)
    }

    /// Starts a call that may wait for any length of time. It needs no admission, so that it delays no other call.
    pub(super) fn start_waiting(
        self: &Arc<Client>,
        cancel: &Context,
        outcome_if_lost: Outcome,
        pending: &Arc<PendingResult>,
        make_call: MakeCall,
    ) -> Result<Outcome> {
        self.spawn_boxed_call(None, cancel, outcome_if_lost, pending, make_call).map(|()| outcome_if_lost)
    }

    /// Not generic, so that it is compiled only once.
    #[inline(never)]
    fn spawn_boxed_call(
        self: &Arc<Client>,
        queue: Option<Queue>,
        cancel: &Context,
        outcome_if_lost: Outcome,
        pending: &Arc<PendingResult>,
        make_call: MakeCall,
    ) -> Result<()> {
        let running = self.enter_async()?;
        let (cluster, state) = (self.cluster().clone(), self.state.clone());
        let (context, client) = (cancel.clone(), self.clone());
        let guard = CompleteOnDrop { pending: pending.clone(), outcome_if_lost };
        self.spawn(|pool| {
            let call = async move {
                let _admitted = match queue.map(|queue| state.admission.try_admit(queue).ok_or(queue)).transpose() {
                    Ok(admitted) => admitted,
                    Err(queue) => {
                        Some(boxed_cold(|| wait_for_admission(&cluster, &state.admission, &context, queue)).await?)
                    }
                };
                let pool = if matches!(queue, None | Some(Queue::Native(_))) { pool.unbounded() } else { pool };
                make_call(Dispatcher { caller: Caller::new(cluster, pool, Some(context)), state: state.clone() }).await
            };
            panics::then(call, move |result| {
                let result = result.unwrap_or_else(|panic| {
                    client.poison().set(&panic);
                    Err(panic.with_outcome(outcome_if_lost))
                });
                guard.pending.complete(result);
                drop(guard);
                // Dropped after the completion, so that `close` returns only when every result has been reported.
                drop(running);
                drop(client);
            })
        })
    }

    /// Creates the context of an asynchronous call. It ends when it is cancelled or its parent ends. Without a parent
    /// it uses the client's request timeout.
    pub fn call_context(&self, parent: Option<&Context>) -> Context {
        let timeout = if parent.is_some() { None } else { self.cluster().config.request_timeout };
        Context::for_call(parent, timeout)
    }
}

/// Creates the call's future after admission. The closure is a tenth of the future's size.
type MakeCall = Box<dyn FnOnce(Dispatcher) -> Boxed<Value> + Send>;

/// Waits for a slot, unless the context ends or the client is closed first.
async fn wait_for_admission<'a>(
    cluster: &Cluster,
    admission: &'a AsyncAdmission,
    context: &Context,
    queue: Queue,
) -> Result<Admitted<'a>> {
    let waiting = call::unless_interrupted(Some(context), &cluster.closed, admission.admit(queue));
    waiting.await.map_err(|error| {
        let why = error.message();
        error.with_message(format!("{why}, while the call waited for its turn behind others; nothing was sent"))
    })
}

fn answered_by(operation: &Operation<'_>, settings: &KeysSettings) -> AnsweredBy {
    match operation {
        Operation::Get { options, .. } if !options.quorum.unwrap_or(settings.quorum_reads) => AnsweredBy::Member,
        _ => AnsweredBy::Cluster,
    }
}

/// Completes the result with an error if the task is dropped early, so that every call completes.
struct CompleteOnDrop {
    pending: Arc<PendingResult>,
    outcome_if_lost: Outcome,
}

impl Drop for CompleteOnDrop {
    fn drop(&mut self) {
        if !self.pending.is_ready() {
            let error =
                Error::new(Status::Internal, "the call ended without a result").with_outcome(self.outcome_if_lost);
            self.pending.complete(Err(error));
        }
    }
}

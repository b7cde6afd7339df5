//! Calls that go on without a caller, on the internal runtime, until they complete their completion.

use std::sync::Arc;

use super::Client;
use super::admission::{Admitted, AsyncAdmission};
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
    /// Begins a keys call. It ends by `cancel`, whose deadline counts from now, also while it waits for its turn.
    pub fn start_keys(
        self: &Arc<Client>,
        operation: &Operation<'_>,
        cancel: &Context,
        to: &Arc<PendingResult>,
    ) -> Result<Outcome> {
        let answering = answering(operation, &self.cluster().config.keys);
        let outcome = if operation.is_write() { Outcome::MaybeApplied } else { Outcome::NotApplied };
        if self.cluster().protocol.now() != Protocol::V2 {
            let operation = operation.kept()?;
            return self.begin(answering, cancel, outcome, to, |dispatcher| dispatcher.keys(operation));
        }
        let request = v2::keys::request::for_cluster(self.cluster(), operation)?;
        let effect = request.effect;
        self.begin(answering, cancel, outcome, to, move |dispatcher| async move {
            let answered = v2::call::run(&dispatcher.caller, request).await?;
            let answer = answered.answer.detached();
            let answered = Answered { answer, ..answered };
            Ok(Value::Unread(Box::new(move || v2::keys::response::from_answered(answered, effect))))
        })
    }

    /// Begins a call of another API. `set`, which it gives back, is the outcome of a call that has
    /// not told yet.
    pub fn start<T: Into<Value>, F: Future<Output = Result<T>> + Send + 'static>(
        self: &Arc<Client>,
        cancel: &Context,
        lost: Outcome,
        to: &Arc<PendingResult>,
        body: impl FnOnce(Dispatcher) -> F + Send + 'static,
    ) -> Result<Outcome> {
        self.begin(AnsweredBy::Cluster, cancel, lost, to, body)
    }

    fn begin<T: Into<Value>, F: Future<Output = Result<T>> + Send + 'static>(
        self: &Arc<Client>,
        answering: AnsweredBy,
        cancel: &Context,
        lost: Outcome,
        to: &Arc<PendingResult>,
        body: impl FnOnce(Dispatcher) -> F + Send + 'static,
    ) -> Result<Outcome> {
        let body = Box::new(|dispatcher| -> Boxed<Value> {
            let call = body(dispatcher);
            Box::pin(async move { call.await.map(Into::into) })
        });
        self.begin_boxed(answering, cancel, lost, to, body).map(|()| lost)
    }

    /// Compiled once, and not for each call.
    #[inline(never)]
    fn begin_boxed(
        self: &Arc<Client>,
        answering: AnsweredBy,
        cancel: &Context,
        lost: Outcome,
        to: &Arc<PendingResult>,
        body: Body,
    ) -> Result<()> {
        let running = self.enter_for_long()?;
        let (cluster, state) = (self.cluster().clone(), self.state.clone());
        let (context, client) = (cancel.clone(), self.clone());
        let ending = CompleteAtEnd { to: to.clone(), lost };
        self.spawn(|pool| {
            let call = async move {
                let _admitted = match state.admission.try_admit(answering) {
                    Some(admitted) => admitted,
                    None => boxed_cold(|| in_turn(&cluster, &state.admission, &context, answering)).await?,
                };
                body(Dispatcher { caller: Caller { cluster, pool, context: Some(context) }, state: state.clone() })
                    .await
            };
            panics::then(call, move |ended| {
                let result = ended.unwrap_or_else(|panic| {
                    client.poison().set(&panic);
                    Err(panic.with_outcome(lost))
                });
                ending.to.complete(result);
                drop(ending);
                // Only then, so that close returns when nothing is left to be told.
                drop(running);
                drop(client);
            })
        })
    }

    /// What ends a call that goes on by itself: its own cancellation, or what ends its parent. Without a parent it has the
    /// client's request timeout.
    pub fn cancellation(&self, parent: Option<&Context>) -> Context {
        let timeout = if parent.is_some() { None } else { self.cluster().config.request_timeout };
        Context::of_a_call(parent, timeout)
    }
}

/// Makes the call when it is its turn: until then it is a tenth of its size.
type Body = Box<dyn FnOnce(Dispatcher) -> Boxed<Value> + Send>;

/// Waits for calls to end that came before. What ends the call itself ends that too.
async fn in_turn<'a>(
    cluster: &Cluster,
    admission: &'a AsyncAdmission,
    context: &Context,
    answering: AnsweredBy,
) -> Result<Admitted<'a>> {
    let waiting = call::unless_interrupted(Some(context), &cluster.closed, admission.admit(answering));
    waiting.await.map_err(|error| {
        let why = error.message();
        error.with_message(format!("{why}, while the call waited for its turn behind others; nothing was sent"))
    })
}

fn answering(operation: &Operation<'_>, settings: &KeysSettings) -> AnsweredBy {
    match operation {
        Operation::Get { options, .. } if !options.quorum.unwrap_or(settings.quorum_reads) => AnsweredBy::Member,
        _ => AnsweredBy::Cluster,
    }
}

/// A call always comes back, also when its task is dropped before its end.
struct CompleteAtEnd {
    to: Arc<PendingResult>,
    lost: Outcome,
}

impl Drop for CompleteAtEnd {
    fn drop(&mut self) {
        if !self.to.is_ready() {
            let error = Error::new(Status::Internal, "the call ended without a result").with_outcome(self.lost);
            self.to.complete(Err(error));
        }
    }
}

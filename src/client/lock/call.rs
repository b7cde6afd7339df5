//! Runs the calls of locks, blocking or in a future.

use std::sync::Arc;

use crate::client::Client;
use crate::client::admission::Queue;
use crate::client::dispatcher::Dispatcher;
use crate::client::futures::PendingResult;
use crate::cluster::caller::Boxed;
use crate::common::error::{Outcome, Result};
use crate::rt::callback;
use crate::rt::context::Context;
use crate::rt::lane::admission::AnsweredBy;
use crate::types::value::{Kind, Value};

/// A call with its arguments.
pub type Call = Box<dyn FnOnce(Dispatcher) -> Boxed<Value> + Send>;

#[derive(Clone, Copy)]
pub enum CallKind {
    Acquire,
    Try,
    /// A release, or a new value.
    Write,
    Holder,
    Observe,
}

impl CallKind {
    pub fn result(self) -> Kind {
        match self {
            CallKind::Acquire | CallKind::Try => Kind::Lock,
            CallKind::Write => Kind::Nothing,
            CallKind::Holder | CallKind::Observe => Kind::KvResponse,
        }
    }

    pub fn is_write(self) -> bool {
        self.result() != Kind::KvResponse
    }

    /// Whether a NULL context means no time limit.
    pub fn is_unlimited(self) -> bool {
        matches!(self, CallKind::Acquire | CallKind::Observe)
    }

    /// Such a call needs the background thread. It takes no lane and no place in the admission, because it waits.
    fn has_watches(self) -> bool {
        matches!(self, CallKind::Acquire | CallKind::Try | CallKind::Observe)
    }
}

impl Client {
    pub fn run_lock_call(&self, kind: CallKind, call: Call, context: Option<&Context>) -> Result<Value> {
        if !kind.has_watches() {
            return self.run(context, call);
        }
        callback::check_may_block()?;
        let _running = self.enter()?;
        let context = if kind.is_unlimited() { Context::for_call(context, None) } else { self.call_context(context) };
        self.background.run(|pool| call(self.dispatcher(pool.unbounded(), Some(context))))?
    }

    /// Returns the outcome to report if the result is not available.
    pub fn start_lock_call(
        self: &Arc<Client>,
        kind: CallKind,
        call: Call,
        cancel: &Context,
        pending: &Arc<PendingResult>,
    ) -> Result<Outcome> {
        let queue = Queue::Native(AnsweredBy::Cluster);
        let outcome_if_lost = if kind.is_write() { Outcome::MaybeApplied } else { Outcome::NotApplied };
        match kind.has_watches() {
            true => self.start_waiting(cancel, outcome_if_lost, pending, call),
            false => self.spawn_call(queue, cancel, outcome_if_lost, pending, call),
        }
    }
}

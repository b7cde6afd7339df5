//! Runs the single calls about leases. They speak v3 whatever protocol the client uses for its other calls.

use std::sync::Arc;

use super::Client;
use super::admission::Queue;
use super::dispatcher::Dispatcher;
use super::futures::PendingResult;
use crate::cluster::caller::Boxed;
use crate::common::error::{Outcome, Result};
use crate::rt::context::Context;
use crate::rt::lane::admission::AnsweredBy;
use crate::types::lease::LeaseCall;
use crate::types::value::Value;
use crate::v3::lease;
use crate::v3::procedure::Procedure;

impl Dispatcher {
    pub fn lease(&self, call: LeaseCall) -> Boxed<Value> {
        lease::run(self.v3(), call)
    }
}

impl Client {
    /// Starts an asynchronous call. Returns the outcome to report if its result is not available.
    pub fn start_lease(
        self: &Arc<Client>,
        call: LeaseCall,
        cancel: &Context,
        pending: &Arc<PendingResult>,
    ) -> Result<Outcome> {
        let (queue, outcome_if_lost) = (Queue::Native(AnsweredBy::Cluster), call.effect().outcome_if_unanswered());
        self.spawn_call(queue, cancel, outcome_if_lost, pending, move |dispatcher| dispatcher.lease(call))
    }
}

//! Runs the native key-value calls. They speak v3 whatever protocol the client uses for its other calls.

use std::sync::Arc;

use super::Client;
use super::admission::Queue;
use super::futures::PendingResult;
use crate::cluster::caller::Caller;
use crate::common::error::{Outcome, Result};
use crate::rt::context::Context;
use crate::rt::lane::admission::AnsweredBy;
use crate::types::kv::KvCall;
use crate::types::kv::response::KvResponse;
use crate::v3::kv::KvRequest;
use crate::v3::{Api, kv};

impl Client {
    /// Encodes a call. The request borrows nothing from the caller.
    pub fn kv_request(&self, call: &KvCall<'_>) -> Result<KvRequest> {
        KvRequest::new(call, &self.cluster.config.namespace)
    }

    /// Runs a blocking call.
    pub fn kv(&self, request: KvRequest, context: Option<&Context>) -> Result<Box<KvResponse>> {
        self.block_on(None, context.and_then(Context::deadline), |pool| {
            let caller = Caller::new(self.cluster.clone(), pool, context.cloned());
            let api = Api { caller, state: self.state.v3.clone() };
            // Owns the arguments, because a call may move to the background thread.
            async move { kv::run(&api, &request).await }
        })?
    }

    /// Starts an asynchronous call. Returns the outcome to report if its result is not available.
    pub fn start_kv(
        self: &Arc<Client>,
        request: KvRequest,
        cancel: &Context,
        pending: &Arc<PendingResult>,
    ) -> Result<Outcome> {
        let outcome_if_lost = request.effect.outcome_if_unanswered();
        let answered_by = if request.is_serializable { AnsweredBy::Member } else { AnsweredBy::Cluster };
        self.spawn_call(Queue::Native(answered_by), cancel, outcome_if_lost, pending, |dispatcher| async move {
            kv::run(&dispatcher.into_v3(), &request).await
        })
    }
}

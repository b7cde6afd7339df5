//! Sends a key-value request in an `EarlyAttempt`, where that needs no connecting, login or question to the member.

use std::pin::Pin;
use std::task::{Context, Poll};

use super::request::KvRequest;
use crate::cluster::early_attempt::EarlyAttempt;
use crate::common::error::{Effect, Result};
use crate::common::faults;
use crate::common::faults::Site;
use crate::common::log::Level;
use crate::common::mutex::Mutex;
use crate::net::grpc::request::GrpcRequest;
use crate::types::kv::response::KvResponse;
use crate::v3::Api;
use crate::v3::endpoint_attempt::{EndpointAttempt, QueuedRequest};
use crate::v3::procedure::{Procedure, ProcedureFuture};

pub struct EarlyCall {
    attempt: EarlyAttempt,
    queued: QueuedRequest,
    is_answered: bool,
}

impl EarlyCall {
    /// Queues the request. Returns None if the call has to start in the usual way.
    pub fn start(api: &Api, request: &KvRequest) -> Option<EarlyCall> {
        let config = api.config();
        if (config.refuse_isolated && request.is_serializable) || config.log.is_enabled(Level::Debug) {
            return None;
        }
        let attempt = EarlyAttempt::begin(&api.caller)?;
        faults::here(Site::Call, request.subject());
        let endpoint = attempt.endpoint()?;
        if request.needs.is_some_and(|feature| !api.state.releases.has(endpoint.origin(), feature)) {
            return None;
        }
        let login = match config.credentials_at(endpoint) {
            Some(credentials) => Some(api.state.logins.last(credentials).filter(|login| !login.silence.has_begun())?),
            None => None,
        };
        let token = login.as_ref().and_then(|login| login.token()).cloned();
        let request = GrpcRequest {
            effect: request.effect,
            ..GrpcRequest::read(request.method(), request.message.clone(), token)
        };
        let call = api.caller.sender().queue_grpc(request, endpoint.origin(), endpoint.cluster(), attempt.started)?;
        Some(EarlyCall { attempt, queued: QueuedRequest { call, login }, is_answered: false })
    }

    /// Returns the result of the call, or None if it needs `continue_with_failover`.
    pub async fn wait(&mut self, api: &Api, request: &KvRequest) -> Option<Result<Box<KvResponse>>> {
        let EarlyCall { attempt, queued, is_answered } = self;
        let poll_response = |context: &mut Context<'_>| -> Poll<()> {
            queued.call.poll_until(context, &mut |stream| {
                *is_answered = stream.has_complete_message();
                false
            })
        };
        attempt.wait(&api.caller, poll_response).await;
        let endpoint = attempt.endpoint().filter(|_| *is_answered)?;
        let message = queued.call.take_response().ok()?.ok()?;
        attempt.record_response(&api.caller);
        Some(request.result(message, api.config(), endpoint.url()).map(Box::new))
    }

    #[cold]
    #[inline(never)]
    pub fn continue_with_failover<'a>(
        self,
        api: &'a Api,
        request: &'a KvRequest,
    ) -> Pin<Box<impl Future<Output = Result<Box<KvResponse>>> + use<'a>>> {
        Box::pin(async move {
            let procedure = Adopted { request, queued: Mutex::new(Some(self.queued)) };
            api.continue_early(&self.attempt, &procedure).await?.try_into()
        })
    }
}

/// A request whose first attempt waits for the response to the copy that is already queued.
struct Adopted<'a> {
    request: &'a KvRequest,
    queued: Mutex<Option<QueuedRequest>>,
}

impl Procedure for Adopted<'_> {
    fn effect(&self) -> Effect {
        self.request.effect()
    }

    fn needs_quorum(&self) -> bool {
        self.request.needs_quorum()
    }

    fn is_plain_read(&self) -> bool {
        self.request.is_plain_read()
    }

    fn may_take_long(&self) -> bool {
        self.request.may_take_long()
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        self.request.send(attempt, self.queued.lock().take())
    }
}

//! A gRPC stream: a watch, the renewals of leases, or a snapshot. Each has a connection of its own, so that it neither
//! delays calls nor waits behind them.

use std::pin::{Pin, pin};
use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;
use prost::Message;

use super::endpoint_attempt::{AttemptError, EndpointAttempt, Result, grpc_target};
use super::login::Login;
use super::logins::held_refusal;
use super::{Api, probes};
use crate::cluster::attempt::Failed;
use crate::cluster::caller::Caller;
use crate::common::error::Error;
use crate::common::log::Level;
use crate::common::mutex::Mutex;
use crate::net::cluster_check::Asking;
use crate::net::dns::addresses::Route;
use crate::net::grpc::call::{Call, Next};
use crate::net::grpc::channel::Channel;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::message::{MessageBuffer, encode};
use crate::net::grpc::request::GrpcRequest;
use crate::net::message::Target;
use crate::net::progress::Progress;
use crate::rt::future::{BoxFuture, First, first};

/// What a stream is for.
#[derive(Clone, Copy)]
pub struct Purpose {
    pub method: &'static str,
    /// Makes a member refuse or end the stream when it has no leader.
    pub needs_leader: bool,
    /// The size limit of one response.
    pub max_response: usize,
    /// Completes "the connection broke".
    pub phase: &'static str,
}

type Held = Pin<Box<dyn Future<Output = ()> + Send + Sync>>;

pub struct Stream {
    caller: Caller,
    /// The mutex only lets threads share the stream.
    admission: Mutex<Admission>,
    purpose: Purpose,
    channel: Arc<Channel>,
    pub target: Target,
    /// The login, which is fixed for the life of the stream.
    pub login: Option<Arc<Login>>,
    /// Until the first response: completes if etcd holds the stream back because of its token.
    held: Option<Held>,
    /// Starts with the first request.
    call: Option<Call>,
    /// What has arrived of the next responses.
    pub incoming: MessageBuffer,
}

/// No response is passed on before the first has shown that the server belongs to the client's cluster.
enum Admission {
    Due,
    /// It returns that response.
    Running(BoxFuture<'static, std::result::Result<Bytes, Error>>),
    Done,
}

impl Stream {
    /// Logs in, and connects to a server of the right cluster. `outdated` is a login that a member has just rejected.
    pub async fn open(
        attempt: &EndpointAttempt<'_>,
        purpose: Purpose,
        outdated: Option<&Arc<Login>>,
    ) -> Result<Stream> {
        let login = attempt.login(outdated).await?;
        let (target, log) = (grpc_target(attempt.endpoint, purpose.method), &attempt.api.config().log);
        if log.is_enabled(Level::Debug) {
            log.write(Level::Debug, &format!("gRPC {}", target.url()));
        }
        let connected = Box::pin(attempt.api.caller.sender().own_channel(&target, attempt.budget)).await;
        let channel = connected.map_err(|error| AttemptError::Failed(Failed::NotSent(error)))?;
        attempt.progress.start_sending(channel.byte_counts());
        let held = login.clone().map(|login| until_held(attempt, login));
        let (caller, admission) = (attempt.api.caller.clone(), Mutex::new(Admission::Due));
        Ok(Stream {
            caller,
            admission,
            purpose,
            channel,
            target,
            login,
            held,
            call: None,
            incoming: MessageBuffer::default(),
        })
    }

    /// Queues a request, which leaves during the next wait for a response.
    pub fn send(&mut self, request: &impl Message) -> std::result::Result<(), ConnectionError> {
        let message = encode(request)?;
        match &self.call {
            Some(call) => call.send_message(message),
            None => {
                let Purpose { method, needs_leader, max_response, .. } = self.purpose;
                let token = self.login.as_ref().and_then(|login| login.token()).cloned();
                let request =
                    GrpcRequest { is_streaming: true, needs_leader, ..GrpcRequest::read(method, message, token) };
                self.call = Some(Call::start(self.channel.clone(), request, max_response));
            }
        }
        Ok(())
    }

    /// Says that no request follows. The server then owes the rest of its responses.
    pub fn end_requests(&self) {
        self.call.iter().for_each(Call::end_request);
    }

    /// Returns the next response, or the final status. Nothing comes before the first request. Cancel-safe.
    pub async fn next(&mut self) -> std::result::Result<Next, ConnectionError> {
        loop {
            if let Admission::Running(running) = self.admission() {
                let admitted = running.await;
                *self.admission() = if admitted.is_ok() { Admission::Done } else { Admission::Due };
                return Ok(Next::Message(admitted?));
            }
            match self.receive().await? {
                Next::Message(response) if matches!(self.admission(), Admission::Due) => {
                    *self.admission() =
                        Admission::Running(Box::pin(admit(self.caller.clone(), self.target.clone(), response)));
                }
                next => return Ok(next),
            }
        }
    }

    fn admission(&mut self) -> &mut Admission {
        self.admission.get_mut()
    }

    async fn receive(&mut self) -> std::result::Result<Next, ConnectionError> {
        let Some(call) = &mut self.call else { return std::future::pending().await };
        let next = pin!(call.next(&mut self.incoming, self.purpose.max_response));
        let Some(held) = &mut self.held else { return next.await };
        let ended = first(next, Pin::new(held)).await;
        self.held = None;
        match ended {
            First::Left(next) => next.inspect(|_| self.login.iter().for_each(|login| login.silence.end())),
            First::Right(()) => Ok(Next::End(Err(held_refusal()))),
        }
    }

    /// Call this when the member has failed. If the endpoint's name has other addresses, connections then go to the next.
    pub fn leave_address(&self) {
        self.channel.route.iter().for_each(Route::leave);
    }

    /// Queues a call on the stream's own connection, so that its result applies to that connection.
    pub fn start_call(&self, request: GrpcRequest, max_response: usize) -> Call {
        Call::start(self.channel.clone(), request, max_response)
    }

    /// When bytes last arrived. While they do, the connection is alive, however long a response is.
    pub fn heard_at(&self) -> Instant {
        self.channel.heard_at()
    }

    /// The error for a stream that has broken.
    pub fn explain(&self, api: &Api, error: ConnectionError) -> Error {
        api.caller.sender().explain_grpc_error(error, &self.target, self.purpose.phase)
    }
}

fn until_held(attempt: &EndpointAttempt<'_>, login: Arc<Login>) -> Held {
    let (api, endpoint, budget) = (attempt.api.clone(), attempt.endpoint.clone(), *attempt.budget);
    Box::pin(async move {
        let (credentials, progress) = (api.cluster().credentials_at(&endpoint), &Progress::default());
        let credentials = credentials.as_ref();
        let attempt = EndpointAttempt { api: &api, endpoint: &endpoint, credentials, budget: &budget, progress };
        attempt.until_held(Some(&login)).await;
    })
}

async fn admit(caller: Caller, target: Target, response: Bytes) -> std::result::Result<Bytes, Error> {
    caller.sender().admit(&target, probes::cluster_id_in(&response), Asking::OverGrpc).await?;
    Ok(response)
}

//! A gRPC stream: a watch, the renewals of leases, a snapshot, or a large scan. Each has a connection of its own if it can get one, so
//! that it neither delays calls nor waits behind them.
//!
//! A stream belongs to one cluster, one user and one list of endpoints. `Stream::until_outdated` is the one place that
//! notices a change of these.

use std::pin::{Pin, pin};
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use prost::Message;

use super::endpoint_attempt::{AttemptError, EndpointAttempt, Result, grpc_target, require_no_path};
use super::login::Login;
use super::logins::stale_token_refusal;
use super::refusal::Elections;
use super::refusal_code::RefusalCode;
use super::resends::MAX_PROXY_REPEATS;
use super::send::send_as_given;
use super::{Api, probes};
use crate::cluster::attempt::Failed;
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::{Endpoint, Server};
use crate::cluster::health::Evidence;
use crate::cluster::member_check::Question;
use crate::cluster::membership::state::Need;
use crate::cluster::move_signal::MoveSignal;
use crate::common::backoff::pauses;
use crate::common::error::Error;
use crate::common::log::Level;
use crate::common::mutex::Mutex;
use crate::common::secrets::Credentials;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::cluster_check::{Asking, OwnCluster};
use crate::net::deadline::{Budget, MAX_SHARE};
use crate::net::exchange::Sender;
use crate::net::grpc::call::{Call, CallResult, Next};
use crate::net::grpc::channel::Channel;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::exchange::Exchange;
use crate::net::grpc::message::{MessageBuffer, encode};
use crate::net::grpc::request::GrpcRequest;
use crate::net::message::{Failure, Target};
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::rt::future::{BoxFuture, First, first};

/// How often a stream that etcd would take for its certificate's user asks whether authentication has been turned on.
const AUTH_CHECK_INTERVAL: Duration = Duration::from_secs(5);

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

type Blocked = Pin<Box<dyn Future<Output = ()> + Send + Sync>>;

pub struct Stream {
    caller: Caller,
    /// The mutex only lets threads share the stream.
    admission: Mutex<Admission>,
    purpose: Purpose,
    channel: Arc<Channel>,
    endpoint: Endpoint,
    move_signal: MoveSignal,
    credentials: Option<Credentials>,
    pub target: Target,
    /// The login, which is fixed for the life of the stream.
    pub login: Option<Arc<Login>>,
    /// Until the first response: completes if etcd blocks the stream because of its token.
    blocked: Option<Blocked>,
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
    /// Logs in, and connects to a server of the right cluster.
    pub async fn open(attempt: &EndpointAttempt<'_>, purpose: Purpose) -> Result<Stream> {
        require_no_path(attempt.endpoint).map_err(|error| AttemptError::Failed(Failed::Final(error)))?;
        let not_sent = |error| AttemptError::Failed(Failed::NotSent(error));
        if attempt.endpoint.is_for_own_cluster() {
            Box::pin(attempt.api.caller.verdict(Need::Cluster)).await.map_err(not_sent)?;
        }
        let login = attempt.login(None).await?;
        let target = grpc_target(attempt.endpoint, purpose.method);
        let log = &attempt.api.config().log;
        if log.is_enabled(Level::Debug) {
            log.write(Level::Debug, &format!("gRPC {}", target.url()));
        }
        let sender = attempt.api.caller.sender();
        sender.require_privacy(&target, login.as_deref().and_then(Login::token).is_some()).map_err(not_sent)?;
        let channel = match Box::pin(sender.own_channel(&target, attempt.budget)).await {
            Ok(channel) => channel,
            Err(error) => {
                let explaining = sender.connector.explain_failure(Failure::NotSent(error), &target.origin);
                let (Failure::NotSent(error) | Failure::Unknown(error)) = Box::pin(explaining).await;
                return Err(not_sent(error));
            }
        };
        attempt.progress.start_sending(channel.byte_counts(), channel.route.as_ref());
        let blocked = login.clone().map(|login| until_token_proves_stale(attempt, login));
        Ok(Stream {
            caller: attempt.api.caller.clone(),
            admission: Mutex::new(Admission::Due),
            purpose,
            channel,
            endpoint: attempt.endpoint.clone(),
            move_signal: attempt.api.cluster().streams.arrive_at(attempt.endpoint),
            credentials: attempt.credentials.cloned(),
            target,
            login,
            blocked,
            call: None,
            incoming: MessageBuffer::default(),
        })
    }

    /// Another stream of the same kind on the same connection.
    pub fn sibling(&self) -> Stream {
        Stream {
            caller: self.caller.clone(),
            admission: Mutex::new(Admission::Due),
            purpose: self.purpose,
            channel: self.channel.clone(),
            endpoint: self.endpoint.clone(),
            move_signal: self.move_signal.clone(),
            credentials: self.credentials.clone(),
            target: self.target.clone(),
            login: self.login.clone(),
            blocked: None,
            call: None,
            incoming: MessageBuffer::default(),
        }
    }

    pub fn endpoint(&self) -> &Endpoint {
        &self.endpoint
    }

    /// Reports what the stream has shown about its server.
    pub fn report(&self, evidence: Evidence<'_>) {
        self.caller.cluster.report(Server { endpoint: &self.endpoint, route: self.channel.route.clone() }, evidence);
    }

    pub fn channel(&self) -> &Channel {
        &self.channel
    }

    /// Whether a balanced client has returned to another endpoint.
    pub fn should_move(&self) -> bool {
        self.move_signal.should_move()
    }

    /// Completes when the client has left the stream's cluster or endpoint. With `follows_user`, also when it has logged in as
    /// another user. That login comes first, so that a password which etcd does not have yet ends nothing.
    pub fn until_outdated(&self, api: &Api, follows_user: bool) -> BoxFuture<'static, ()> {
        let changed = self.until_client_changes(api, follows_user);
        if !follows_user || !self.login.as_ref().is_some_and(|login| api.is_left_to_certificate(login, &self.endpoint))
        {
            return changed;
        }
        let api = api.clone();
        let endpoint = self.endpoint.clone();
        Box::pin(async move {
            first(pin!(changed), pin!(until_auth_is_enabled(&api, &endpoint))).await;
        })
    }

    fn until_client_changes(&self, api: &Api, follows_user: bool) -> BoxFuture<'static, ()> {
        let api = api.clone();
        let endpoint = self.endpoint.clone();
        let channel = self.channel.clone();
        let former = self.credentials.clone();
        Box::pin(async move {
            let cluster = &api.caller.cluster;
            loop {
                let changed = pin!(cluster.membership.changed.notified());
                let has_left = match (channel.cluster.get(), cluster.membership.id()) {
                    (Some(of_stream), Some(of_client)) => of_stream != of_client,
                    _ => false,
                };
                if has_left || !cluster.has_endpoint(endpoint.origin()) {
                    break;
                }
                let current = cluster.credentials_at(&endpoint);
                if !follows_user || is_same_user(current.as_ref(), former.as_ref()) {
                    changed.await;
                } else if first(changed, Box::pin(log_in(&api, &endpoint)).as_mut()).await == First::Right(()) {
                    break;
                }
            }
            reach(Branch::StreamIsOutdated);
        })
    }

    /// Whether the application has set another user since the stream was opened.
    pub fn has_former_user(&self) -> bool {
        !is_same_user(self.caller.cluster.credentials_at(&self.endpoint).as_ref(), self.credentials.as_ref())
    }

    /// Queues a request.
    pub fn send(&mut self, request: &impl Message) -> std::result::Result<(), ConnectionError> {
        self.send_encoded(encode(request)?);
        Ok(())
    }

    pub fn send_encoded(&mut self, message: Bytes) {
        self.queue(message, true);
    }

    /// Queues the request of a method that takes only one. The server then owes all of its responses.
    pub fn send_only(&mut self, message: Bytes) {
        self.queue(message, false);
    }

    fn queue(&mut self, message: Bytes, stays_open: bool) {
        match &mut self.call {
            Some(call) => call.send_message(message),
            None => {
                let Purpose { method, needs_leader, max_response, .. } = self.purpose;
                let token = self.login.as_ref().and_then(|login| login.token()).cloned();
                let read = GrpcRequest::read(method, message, token);
                let request = GrpcRequest { is_streaming: true, stays_open, needs_leader, ..read };
                self.call = Some(Call::start(self.channel.clone(), request, max_response));
            }
        }
    }

    /// Leaves the connection, which then has room for another stream.
    pub fn close(&mut self) {
        if let Some(call) = &mut self.call {
            _ = call.close();
        }
    }

    /// Returns the next response, or the final status. Nothing comes before the first request. Cancel-safe.
    pub async fn next(&mut self) -> std::result::Result<Next, ConnectionError> {
        loop {
            if let Admission::Running(running) = self.admission() {
                let admitted = running.await;
                *self.admission() = if admitted.is_ok() { Admission::Done } else { Admission::Due };
                let response = admitted?;
                if let Some(id) = probes::cluster_id_in(&response) {
                    self.channel.cluster.set(id);
                }
                return Ok(Next::Message(response));
            }
            match self.receive().await? {
                Next::Message(response) if matches!(self.admission(), Admission::Due) => {
                    *self.admission() =
                        Admission::Running(Box::pin(admit(self.caller.clone(), self.target.clone(), response)));
                }
                Next::End(status) => {
                    self.close();
                    return Ok(Next::End(status));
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
        let started_at = call.started_at();
        let next = pin!(call.next(&mut self.incoming, self.purpose.max_response));
        let Some(blocked) = &mut self.blocked else { return next.await };
        let ended = first(next, Pin::new(blocked)).await;
        self.blocked = None;
        let took = clock::now().saturating_duration_since(started_at);
        match ended {
            First::Left(next) => next.inspect(|next| match (&self.login, next) {
                (Some(login), Next::Message(_)) => login.on_response(took),
                // A proxy or a member without a leader refuses quickly, however busy the cluster is.
                (Some(login), Next::End(_)) => login.silence.end(),
                (None, _) => {}
            }),
            First::Right(()) => Ok(Next::End(Err(stale_token_refusal()))),
        }
    }

    /// Sends a read about the stream. It takes the stream's connection, because through a balancer another one could reach
    /// another member while this one is dead. If that connection takes no further request, it makes do with one for calls.
    /// A proxy may send it to any member anyway, so only its header says what it proves.
    pub fn ask(&self, request: GrpcRequest, max_response: usize) -> BoxFuture<'static, CallResult> {
        let caller = self.caller.clone();
        let channel = self.channel.clone();
        let target = self.target.clone();
        let endpoint = self.endpoint.clone();
        Box::pin(async move {
            let mut elections = Elections::default();
            let mut undelivered = 0;
            loop {
                let mut call = Call::start(channel.clone(), request.clone(), max_response);
                let mut result = std::future::poll_fn(|context| call.poll_response(context)).await;
                let is_untaken = matches!(result, Err(ConnectionError::NotTaken(_)));
                if is_untaken {
                    reach(Branch::CheckTakesOtherConnection);
                    let sender = Sender { max_body: max_response, ..caller.sender() };
                    let budget = Budget::for_one_member(MAX_SHARE);
                    let progress = Progress::default();
                    let exchange = Exchange::new(sender, request.clone(), &target, &budget, &progress);
                    let sent = Box::pin(send_as_given(&caller.cluster, &endpoint, exchange)).await;
                    result = sent.map_err(|(Failure::NotSent(error) | Failure::Unknown(error))| error.into());
                }
                match result {
                    // `send_as_given` has already outlasted the elections.
                    Ok(Err(refusal)) if !is_untaken && elections.allow_resend(&refusal) => {}
                    result if is_undelivered(&result) && undelivered < MAX_PROXY_REPEATS => undelivered += 1,
                    result => return result,
                }
            }
        })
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

fn until_token_proves_stale(attempt: &EndpointAttempt<'_>, login: Arc<Login>) -> Blocked {
    let api = attempt.api.clone();
    let endpoint = attempt.endpoint.clone();
    let budget = *attempt.budget;
    Box::pin(async move {
        api.at_member(&endpoint, budget).attempt().until_token_proves_stale(Some(&login)).await;
    })
}

async fn admit(caller: Caller, target: Target, response: Bytes) -> std::result::Result<Bytes, Error> {
    caller.cluster.admit(&target, probes::cluster_id_in(&response), Asking::OverGrpc).await?;
    Ok(response)
}

/// Whether a proxy could not pass a request on. HAProxy resets it if its member is gone.
pub fn is_undelivered(result: &CallResult) -> bool {
    match result {
        Ok(answer) => answer.as_ref().is_err_and(|refusal| refusal.is_unavailable_at_proxy()),
        Err(cause) => cause.is_unavailable_at_proxy() || matches!(cause, ConnectionError::Reset(_)),
    }
}

/// A new password changes no permission.
fn is_same_user(one: Option<&Credentials>, other: Option<&Credentials>) -> bool {
    one.map(|one| (one.username(), one.token())) == other.map(|other| (other.username(), other.token()))
}

async fn until_auth_is_enabled(api: &Api, endpoint: &Endpoint) {
    loop {
        clock::sleep(AUTH_CHECK_INTERVAL).await;
        match api.at_member(endpoint, Budget::for_one_member(MAX_SHARE)).attempt().login(None).await {
            Ok(Some(login)) if login.token().is_some() => return,
            Err(AttemptError::Refused(refusal)) if RefusalCode::AuthFailed.is(&refusal) => return,
            _ => {}
        }
    }
}

/// Completes when etcd has accepted the user. A token needs no login, so a request has to show that.
async fn log_in(api: &Api, endpoint: &Endpoint) {
    let member = api.at_member(endpoint, Budget::for_one_member(MAX_SHARE));
    let attempt = member.attempt();
    let is_accepted = async || match attempt.login(None).await {
        Ok(Some(login)) if login.is_given => {
            // A proxy may let nothing but watches through.
            let refused = probes::ask(api, endpoint, Question::Login, MAX_SHARE).await.err();
            refused.is_none_or(|error| error.status() == Status::ApiNotServed || error.http_status() == 403)
        }
        login => login.is_ok(),
    };
    let mut pauses = pauses::BACKGROUND;
    while !is_accepted().await {
        api.config().log.write(Level::Warn, "new watches wait, because the user that was set cannot log in yet");
        clock::sleep(pauses.next_pause()).await;
    }
}

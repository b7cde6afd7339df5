//! Opens the watch stream at one endpoint.

use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::task::Poll;
use std::time::{Duration, Instant};

use bytes::Bytes;
use h2::SendStream;
use http::HeaderValue;

use super::requests;
use super::serving::{AMPLE, patience};
use super::unanswered::{FIRST_ID, NOBODY};
use crate::cluster::attempt::{Attempt, Failed};
use crate::cluster::endpoint::Endpoint;
use crate::common::error::{Effect, Error};
use crate::common::log::Level;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::exchange::within;
use crate::net::explain::timeout;
use crate::net::grpc::connection::{Channel, ConnectionError, GrpcResponse, Next};
use crate::net::grpc::exchange;
use crate::net::grpc::exchange::GrpcRequest;
use crate::net::grpc::message::encode;
use crate::net::grpc::status::{Code, Refusal};
use crate::net::message::Target;
use crate::net::pooled::Pooled;
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::v3::endpoint_session::{EndpointSession, Interrupted, grpc_target};
use crate::v3::login::Login;
use crate::v3::messages::{WatchRequest, WatchResponse};
use crate::v3::{Api, cluster_id, decode, method, one_member, refusal};

/// Events that come together may be a megabyte and a half or more, however small each of them is.
pub const LEAST_LIMIT: usize = 8 << 20;

/// To look at a password takes etcd a tenth of a second, and as much for each of those who log in at the same time.
const LOGIN: Duration = Duration::from_secs(5);

/// A stream that a member has answered on.
pub struct OpenStream {
    pub channel: Box<Channel>,
    pub request: SendStream<Bytes>,
    pub answer: GrpcResponse,
    pub hop: Target,
    /// Who the client is there, for as long as the stream lasts.
    pub login: Option<Arc<Login>>,
    /// One that the user may watch, unless he may watch nothing.
    pub key: Bytes,
    /// Whether the server has given a watch the id that was asked for.
    pub gives_named_ids: bool,
}

impl OpenStream {
    pub fn send(&mut self, request: &WatchRequest) -> Result<(), ConnectionError> {
        let message = encode(request).map_err(ConnectionError::Failed)?;
        self.channel.send_message(&mut self.request, message)
    }
}

pub struct StreamAttempt<'a> {
    pub api: &'a Api,
    /// The shortest of those who wait for the stream.
    pub idle_timeout: Option<Duration>,
    /// One that somebody waits to watch.
    pub key: &'a Bytes,
    /// The login with which a member has just refused a watch, if that is why.
    pub outdated: Option<&'a Arc<Login>>,
    /// Set if etcd refuses the login.
    pub login_refusal: &'a OnceLock<Refusal>,
}

impl Attempt for StreamAttempt<'_> {
    type Answer = OpenStream;

    async fn run(&self, endpoint: &Endpoint, budget: &Budget, progress: &Progress) -> Result<OpenStream, Failed> {
        let credentials = self.api.config().credentials_at(endpoint);
        let aside = Progress::default();
        let session = EndpointSession { api: self.api, endpoint, credentials, budget, progress: &aside };
        let mut outdated = self.outdated.cloned();
        loop {
            let logging_in = clock::timeout(LOGIN, session.login(outdated.as_ref())).await;
            let login = logging_in.unwrap_or_else(|_| Err(Interrupted::Failed(self.silent(endpoint, LOGIN))));
            let login = login.map_err(|stop| self.login_failed(stop, endpoint))?;
            // A connection of its own, for as long as it lasts.
            let hop = grpc_target(endpoint, method::WATCH);
            if self.api.config().log.is_enabled(Level::Debug) {
                self.api.config().log.write(Level::Debug, &format!("gRPC {}", hop.url()));
            }
            let channel = self.connect(&hop, budget).await.map_err(Failed::NotSent)?;
            progress.sending(channel.byte_counts());
            let mut asking = pin!(self.ask(channel, hop, login.clone(), endpoint));
            let mut patience = pin!(self.patience());
            let asked = std::future::poll_fn(|context| match asking.as_mut().poll(context) {
                Poll::Pending => patience.as_mut().poll(context).map(|waited| Err(self.silent(endpoint, waited))),
                asked => asked,
            });
            match asked.await? {
                Some(open) => return Ok(open),
                None => outdated = login,
            }
        }
    }
}

impl StreamAttempt<'_> {
    /// Ends when a member that can be reached has had its time to answer: as for a watch on v2, which looks at it when it has lasted
    /// for a while. Whoever comes meanwhile may be less patient.
    async fn patience(&self) -> Duration {
        let started = Instant::now();
        loop {
            let shortest =
                [self.idle_timeout, self.api.state.watches.shortest_idle_timeout()].into_iter().flatten().min();
            let patience = patience(shortest).saturating_add(AMPLE);
            let left = patience.saturating_sub(clock::answerable_since(started).elapsed());
            if clock::timeout(left, self.api.state.watches.changed()).await.is_err() {
                return patience;
            }
        }
    }

    /// A login that one endpoint refuses is not tried at another.
    fn login_failed(&self, stop: Interrupted, endpoint: &Endpoint) -> Failed {
        match stop {
            Interrupted::Failed(failed) => failed,
            Interrupted::Answered(error) => Failed::Final(error),
            Interrupted::Refused(refused) | Interrupted::LeftOpen(refused) => {
                let refused = self.login_refusal.get_or_init(|| refused).clone();
                Failed::Final(refusal::refused(refused, endpoint, Status::Api))
            }
        }
    }

    fn silent(&self, endpoint: &Endpoint, waited: Duration) -> Failed {
        let text = format!("{}: no answer to a watch after {} ms", endpoint.url(), waited.as_millis());
        Failed::Unknown(Error::new(Status::Timeout, text).at(endpoint.url()))
    }

    async fn connect(&self, hop: &Target, budget: &Budget) -> Result<Box<Channel>, Error> {
        let started = Instant::now();
        let limit = budget.connect_limit(started, started);
        let connecting =
            Box::pin(Channel::connect(&self.api.cluster().connector, &hop.origin, limit.map(|limit| limit.at)));
        within(limit, connecting).await.unwrap_or_else(|limit| Err(timeout(hop, limit, started, "connecting")))
    }

    /// etcd says nothing on a stream before it has something to say: so it is asked for a watch that will never bring anything.
    /// None where the member does not know the login any more.
    async fn ask(
        &self,
        mut channel: Box<Channel>,
        hop: Target,
        login: Option<Arc<Login>>,
        endpoint: &Endpoint,
    ) -> Result<Option<OpenStream>, Failed> {
        let broken = |broken: ConnectionError| Failed::Unknown(explain(self.api, broken, &hop));
        let token = login.as_ref().and_then(|login| login.token()).cloned();
        let call =
            GrpcRequest { method: method::WATCH, message: Bytes::new(), effect: Effect::Read, token, goes_on: true };
        let mut head = exchange::head(&call, &hop).map_err(Failed::Final)?;
        // A member that loses its leader ends the stream then.
        head.headers_mut().insert("hasleader", HeaderValue::from_static("true"));
        let (mut request, mut answering) = channel.send_head(head).await.map_err(broken)?;
        let question = encode(&requests::question(FIRST_ID, self.key.clone())).map_err(Failed::Final)?;
        channel.send_message(&mut request, question).map_err(broken)?;
        let mut answer = answering.head(&mut channel).await.map_err(broken)?;
        let message =
            match answer.next(&mut channel, self.api.config().max_body.max(LEAST_LIMIT)).await.map_err(broken)? {
                Next::Message(message) => message,
                Next::End(Err(refused)) => return Err(Failed::NotSent(refusal::failure(refused, endpoint))),
                Next::End(Ok(())) => {
                    return Err(broken(ConnectionError::Malformed("a watch that ends at once".to_owned())));
                }
            };
        let asked = decode::read::<WatchResponse>(message, LEAST_LIMIT).ok().filter(|answer| answer.created);
        let asked =
            asked.ok_or_else(|| broken(ConnectionError::Malformed("a watch that was not created".to_owned())))?;
        if let Some(cluster) = hop.cluster {
            cluster.expect(cluster_id::of_watch(&asked), &hop.origin).map_err(Failed::NotSent)?;
        }
        if !asked.canceled {
            let cancel = encode(&requests::cancellation(asked.watch_id)).map_err(Failed::Final)?;
            channel.send_message(&mut request, cancel).map_err(broken)?;
        } else if let Some(login) = &login
            && !self.is_known(login, &asked, endpoint).await
        {
            return Ok(None);
        }
        let (key, gives_named_ids) = (self.key.clone(), asked.watch_id == FIRST_ID);
        Ok(Some(OpenStream { channel, request, answer, hop, login, key, gives_named_ids }))
    }

    async fn is_known(&self, login: &Login, refused: &WatchResponse, endpoint: &Endpoint) -> bool {
        if login.is_outdated(&refused_for(&refused.cancel_reason)) {
            return false;
        }
        let patience = patience(self.idle_timeout);
        !is_vague(refused.watch_id, login) || is_known(self.api, endpoint, login, patience).await
    }
}

/// Whether a refusal does not tell an old login from missing rights: that of etcd until 3.4.21 and 3.5.5, which names the request.
pub fn is_vague(watch_id: i64, login: &Login) -> bool {
    watch_id != NOBODY && login.token().is_some()
}

/// Whether the member still knows the login with which it has refused a watch. Where it does not tell, it is taken at its word.
pub async fn is_known(api: &Api, endpoint: &Endpoint, login: &Login, patience: Duration) -> bool {
    Box::pin(one_member::knows(api, endpoint, login, patience)).await.unwrap_or(true)
}

/// etcd refuses a watch in words alone.
pub fn refused_for(reason: &str) -> Refusal {
    let codes = [
        ("permission denied", Code::PERMISSION_DENIED),
        ("user name is empty", Code::INVALID_ARGUMENT),
        ("revision of auth store is old", Code::INVALID_ARGUMENT),
        ("invalid auth token", Code::UNAUTHENTICATED),
    ];
    let code = codes.iter().find(|(words, _)| reason.contains(words)).map_or(Code::UNKNOWN, |(_, code)| *code);
    Refusal::new(code, reason)
}

/// Why a stream has broken.
pub fn explain(api: &Api, broken: ConnectionError, hop: &Target) -> Error {
    let session = api.caller.session();
    session.explain_call(broken, hop, "in the middle of a watch")
}

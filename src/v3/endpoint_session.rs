//! What a call says to one endpoint: one request or several, of which at most one may change what the call is about.

use bytes::Bytes;
use http::HeaderValue;
use prost::Message;

use super::decode::{Decode, Unreadable};
use super::refusal::Judged;
use super::{Api, decode, login, method, refusal};
use crate::cluster::attempt::Failed;
use crate::cluster::endpoint::Endpoint;
use crate::common::credentials::Credentials;
use crate::common::error::{Effect, Error, Outcome};
use crate::common::log::Level;
use crate::common::memory::over_the_limit;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::grpc::exchange::GrpcRequest;
use crate::net::grpc::message::encode;
use crate::net::grpc::status::Refusal;
use crate::net::message::Target;
use crate::net::progress::Progress;

/// One follows another only where the cluster is in trouble.
const MOST_ELECTIONS: u32 = 3;

/// How often a request goes out again with the same token. A change of users and roles while it is on its way is over soon.
const MOST_RACES: u32 = 5;

/// How often it does with a new one.
const MOST_RENEWALS: u32 = 2;

/// Why a call goes no further at this endpoint.
#[derive(Debug)]
pub enum Interrupted {
    /// The server refuses the request: an answer, which says that nothing was done.
    Refused(Refusal),
    /// The server refuses a write, and may have carried it out all the same.
    LeftOpen(Refusal),
    /// The call knows what the answer means: an error that every endpoint would give.
    Answered(Error),
    /// There is no answer.
    Failed(Failed),
}

impl Interrupted {
    /// Whether a write that has ended so is certainly not in the store, and will not be.
    pub fn excludes_the_write(&self) -> bool {
        match self {
            Interrupted::Refused(_) => true,
            Interrupted::Answered(error) => {
                error.outcome() == Outcome::NotApplied && error.status() != Status::InvalidResponse
            }
            Interrupted::LeftOpen(_) | Interrupted::Failed(_) => false,
        }
    }
}

impl From<Error> for Interrupted {
    fn from(error: Error) -> Interrupted {
        Interrupted::Answered(error)
    }
}

pub type Result<T> = std::result::Result<T, Interrupted>;

#[derive(Clone, Copy)]
pub struct EndpointSession<'a> {
    pub api: &'a Api,
    pub endpoint: &'a Endpoint,
    /// Who the client is there, if anybody.
    pub credentials: Option<&'a Credentials>,
    pub budget: &'a Budget,
    /// That of the request which decides.
    pub progress: &'a Progress,
}

impl EndpointSession<'_> {
    /// The request that the call is about. When it breaks off, what it may have done decides whether another endpoint is asked.
    pub async fn send<A: Decode>(&self, method: &'static str, request: &impl Message, effect: Effect) -> Result<A> {
        let answer = self.send_encoded(method, encode(request)?, effect).await?;
        self.decode(method, answer, effect)
    }

    /// The same for a message that is encoded already, and an answer that is not decoded yet.
    pub async fn send_encoded(&self, method: &'static str, message: Bytes, effect: Effect) -> Result<Bytes> {
        self.send_logged_in(method, message, effect, self.progress).await
    }

    /// A request on the way to that one, or behind it. Whatever becomes of it, the call has not been carried out by it.
    pub async fn send_auxiliary<A: Decode>(&self, method: &'static str, request: &impl Message) -> Result<A> {
        let answer = self.send_logged_in(method, encode(request)?, Effect::Read, &Progress::default()).await;
        self.decode(method, answer.map_err(not_decided)?, Effect::Read)
    }

    /// The same with this token or without one, for which nobody logs in.
    pub async fn send_with_token<A: Decode>(
        &self,
        method: &'static str,
        request: &impl Message,
        token: Option<HeaderValue>,
    ) -> Result<A> {
        let call = GrpcRequest { method, message: encode(request)?, effect: Effect::Read, token, goes_on: false };
        let answer = self.send_request(&call, &Progress::default()).await.map_err(not_decided)?;
        self.decode(method, answer, Effect::Read)
    }

    fn decode<A: Decode>(&self, method: &str, answer: Bytes, effect: Effect) -> Result<A> {
        Ok(decode(self.endpoint.url(), method, answer, effect, self.api.config().max_body)?)
    }

    /// Compiled once, and not for each kind of message. What is refused for an old login has done nothing, and goes out again.
    async fn send_logged_in(
        &self,
        method: &'static str,
        message: Bytes,
        effect: Effect,
        progress: &Progress,
    ) -> Result<Bytes> {
        let log = &self.api.config().log;
        if log.is_enabled(Level::Debug) {
            let bytes = message.len();
            log.write(Level::Debug, &format!("gRPC {} with {bytes} bytes", grpc_target(self.endpoint, method).url()));
        }
        let mut login = self.login(None).await?;
        let (mut races, mut renewals) = (0, 0);
        loop {
            let token = login.as_ref().and_then(|login| login.token()).cloned();
            let goes_on = method == method::LEASE_KEEP_ALIVE;
            let call = GrpcRequest { method, message: message.clone(), effect, token, goes_on };
            match (self.send_request(&call, progress).await, &login) {
                (Err(Interrupted::Refused(refusal)), Some(_))
                    if races < MOST_RACES && login::has_lost_a_race(&refusal) =>
                {
                    races += 1;
                }
                (Err(Interrupted::Refused(refusal)), Some(outdated))
                    if renewals < MOST_RENEWALS && outdated.is_outdated(&refusal) =>
                {
                    renewals += 1;
                    login = self.login(Some(outdated)).await?;
                }
                (answer, _) => return answer,
            }
        }
    }

    async fn send_request(&self, call: &GrpcRequest, progress: &Progress) -> Result<Bytes> {
        let session = self.api.caller.session();
        let (hop, mut elections) = (grpc_target(self.endpoint, call.method), 0);
        let answer = loop {
            match session.send_grpc(call, &hop, self.budget, progress).await {
                Ok(Err(refusal)) if elections < MOST_ELECTIONS && refusal::has_elected(&refusal) => elections += 1,
                answer => break answer,
            }
        };
        match answer {
            Ok(Ok(answer)) => Ok(answer),
            Ok(Err(refusal)) => {
                let refusal = refusal::with_its_code(refusal);
                Err(match refusal::judge(&refusal) {
                    Judged::LeftOpen if call.effect.is_write() => Interrupted::LeftOpen(refusal),
                    Judged::Refused | Judged::LeftOpen => Interrupted::Refused(refusal),
                    Judged::NotTaken => Interrupted::Failed(Failed::NotSent(refusal::failure(refusal, self.endpoint))),
                    Judged::Undecided => Interrupted::Failed(Failed::Pending(refusal::failure(refusal, self.endpoint))),
                    Judged::Unknown => Interrupted::Failed(Failed::Unknown(refusal::failure(refusal, self.endpoint))),
                })
            }
            Err(failure) => {
                let explained = Box::pin(session.connector.explained(failure, self.endpoint.origin())).await;
                Err(Interrupted::Failed(Failed::of(explained, call.effect)))
            }
        }
    }
}

/// Where a request to an endpoint goes.
pub fn grpc_target(endpoint: &Endpoint, method: &'static str) -> Target {
    endpoint.request_target(method.to_owned())
}

/// `most` is what an answer may take.
pub fn decode<A: Decode>(
    endpoint: &str,
    method: &str,
    answer: Bytes,
    effect: Effect,
    most: usize,
) -> std::result::Result<A, Error> {
    decode::read(answer, most).map_err(|why| unreadable(endpoint, method, why, effect, most))
}

#[cold]
fn unreadable(endpoint: &str, method: &str, why: Unreadable, effect: Effect, most: usize) -> Error {
    let error = match why {
        Unreadable::Malformed(why) => {
            let text =
                format!("the answer of {endpoint} to {method} makes no sense ({why}); is it an etcd client port?");
            Error::new(Status::InvalidResponse, text)
        }
        Unreadable::TooLarge => {
            let text = format!("what the answer of {endpoint} to {method} lists is {}", over_the_limit(most));
            Error::new(Status::TooLarge, text)
        }
        Unreadable::Failed(error) => error,
    };
    error.at(endpoint).with_outcome(effect.outcome_if_unanswered())
}

/// Of a request by which the call has not been carried out, whatever became of it.
fn not_decided(stop: Interrupted) -> Interrupted {
    match stop {
        Interrupted::Failed(Failed::Unknown(error) | Failed::Pending(error)) => {
            Interrupted::Failed(Failed::NotSent(error))
        }
        other => other,
    }
}

//! Questions to a server about itself.
//!
//! Its version and health are for members that serve only gRPC because `--listen-client-http-urls` moved HTTP
//! elsewhere. A check of one member does not log in: etcd checks permissions after the read, so a refusal proves as
//! much as a response. The cluster id comes from a watch, whose response has it even without a login; the member list
//! needs one when auth is enabled.

use std::sync::Arc;
use std::time::Duration;

use prost::encoding::decode_varint;

use super::endpoint_attempt::{AttemptError, EndpointAttempt, decode, grpc_target};
use super::login::Login;
use super::procedure::{Procedure, ProcedureFuture};
use super::refusal_code::{RefusalCode, RefusalKind};
use super::send::send_as_given;
use super::watch::requests::{MIN_RESPONSE_LIMIT, anonymous_probe};
use super::wire::messages::{
    MemberListRequest, MemberListResponse, RangeRequest, RangeResponse, StatusRequest, StatusResponse,
};
use super::wire::method;
use super::{Api, refusal};
use crate::cluster::attempt::Failed;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check::{Question, no_answer};
use crate::common::error::{Effect, Result};
use crate::common::status::Status;
use crate::net::cluster_check::OwnCluster;
use crate::net::cluster_id::{ClusterId, Reported};
use crate::net::deadline::Budget;
use crate::net::grpc::call::{Call, Next};
use crate::net::grpc::channel::Channel;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::exchange::Exchange;
use crate::net::grpc::message::{MessageBuffer, encode};
use crate::net::grpc::request::GrpcRequest;
use crate::net::grpc::status::{Code, Refusal};
use crate::net::message::Failure;
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::types::maintenance::{Release, ServerVersion};
use crate::types::value::Value;

pub struct Version;

impl Procedure for Version {
    fn has_v2_codes(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let status: StatusResponse = attempt.send_auxiliary(method::STATUS, &StatusRequest {}).await?;
            // The storage version follows the cluster version.
            Ok(Value::Version(ServerVersion { server: status.version, cluster: status.storage_version }))
        })
    }
}

/// Whether a compaction may erase the deletes of its own revision: etcd's issues 18089 and 19179.
pub struct MayEraseDeletes;

impl Procedure for MayEraseDeletes {
    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let may_erase = match attempt.send_auxiliary::<StatusResponse>(method::STATUS, &StatusRequest {}).await {
                Ok(status) => matches!(Release::parse(&status.version), Some(Release([3, ..=4, ..36] | [3, 5, ..18]))),
                // Those releases tell any user which they are.
                Err(AttemptError::Refused(refusal)) if RefusalCode::PermissionDenied.is_from_etcd(&refusal) => false,
                Err(attempt_error) if attempt_error.is_method_barred() => true,
                Err(attempt_error) => return Err(attempt_error),
            };
            Ok(Value::Flag(may_erase))
        })
    }
}

/// Checks what `/health` checks: there is a leader and no alarm, and a quorum read succeeds. A refusal proves as much as a response.
pub struct Health;

impl Procedure for Health {
    fn has_v2_codes(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let status =
                attempt.send_with_token::<StatusResponse>(method::STATUS, &StatusRequest {}, attempt.last_token());
            let request = probe_read(false);
            match status.await {
                // kine is no member of a cluster, and so has no leader.
                Ok(status) if status.header.is_some_and(|header| header.member_id == 0) => {}
                // The errors include the alarms.
                Ok(status) if status.leader == 0 || !status.errors.is_empty() => return Ok(Value::Flag(false)),
                Ok(_) | Err(AttemptError::Refused(_)) => {}
                Err(attempt_error) => return Err(attempt_error),
            }
            match attempt.send_with_token::<RangeResponse>(method::RANGE, &request, attempt.last_token()).await {
                Ok(_) | Err(AttemptError::Refused(_)) => Ok(Value::Flag(true)),
                Err(AttemptError::Failed(Failed::NotSent(error)))
                    if matches!(error.status(), Status::NoLeader | Status::HttpStatus) =>
                {
                    Ok(Value::Flag(false))
                }
                Err(attempt_error) => Err(attempt_error),
            }
        })
    }
}

/// Gets the client a token that its cluster knows. The user need not be allowed to read the probe's key.
pub struct LogIn;

impl Procedure for LogIn {
    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            match attempt.send_auxiliary::<RangeResponse>(method::RANGE, &probe_read(true)).await {
                Ok(_) | Err(AttemptError::Refused(_)) => Ok(Value::Nothing),
                Err(attempt_error) => Err(attempt_error),
            }
        })
    }
}

/// A key for probes. No key that the library writes begins like this.
pub const ABSENT_KEY: &str = "\0etcd_client";

/// The cheapest read. Unless it is `serializable`, it needs the quorum.
pub fn probe_read(serializable: bool) -> RangeRequest {
    RangeRequest { key: ABSENT_KEY.into(), serializable, ..Default::default() }
}

/// Fails unless the answer is yes. Returns the member's revision, or 0 if it reports none.
pub async fn ask(api: &Api, endpoint: &Endpoint, question: Question, timeout: Duration) -> Result<u64> {
    let (request, login) = match question {
        // etcd refuses a read without a key before it looks at the store or the user.
        Question::Running => (RangeRequest { serializable: true, ..RangeRequest::default() }, None),
        Question::Alive => (probe_read(true), login_for_probes(api, endpoint)),
        Question::Well if !has_certificate(api, endpoint) => (probe_read(false), None),
        Question::Quorum | Question::Well => (probe_read(false), login_for_probes(api, endpoint)),
        Question::Login => return in_time(endpoint, timeout, require_login(api, endpoint, timeout)).await.map(|()| 0),
    };
    match in_time(endpoint, timeout, read(api, endpoint, &request, login, timeout)).await? {
        Ok(response) => Ok(u64::try_from(response.header.unwrap_or_default().revision).unwrap_or(0)),
        Err(refusal) if request.serializable || proves_quorum(&refusal) => Ok(0),
        Err(refusal) => Err(refusal::failure(refusal, endpoint)),
    }
}

async fn in_time<T>(endpoint: &Endpoint, timeout: Duration, asking: impl Future<Output = Result<T>>) -> Result<T> {
    clock::timeout(timeout, asking).await.unwrap_or_else(|_| Err(no_answer(endpoint, timeout)))
}

/// Fails unless the member knows the client's token, or gives it a new one. The user need not be allowed to read the
/// probe's key.
async fn require_login(api: &Api, endpoint: &Endpoint, timeout: Duration) -> Result<()> {
    let member = api.at_member(endpoint, Budget::for_one_member(timeout));
    match member.attempt().send_auxiliary::<RangeResponse>(method::RANGE, &probe_read(false)).await {
        Ok(_) => Ok(()),
        Err(AttemptError::Refused(refusal)) if refusal.code == Code::PERMISSION_DENIED => Ok(()),
        Err(attempt_error) => Err(attempt_error.into_error(endpoint)),
    }
}

/// A read of an absent key that needs the quorum, without a token.
pub fn quorum_request() -> Result<GrpcRequest> {
    Ok(GrpcRequest::read(method::RANGE, encode(&probe_read(false))?, None))
}

/// The client's latest login, unless a probe has found it expired. etcd logs warnings for each use of such a token, and
/// a refusal for want of one serves a probe as well.
///
/// But etcd takes a request without a token for one of the user whom its certificate names, and logs an error if there
/// is none. So a client with a certificate logs in again, without waiting for that.
pub fn login_for_probes(api: &Api, endpoint: &Endpoint) -> Option<Arc<Login>> {
    let credentials = api.cluster().credentials_at(endpoint)?;
    // A server that only a call has named gets no credentials unless it asks for them.
    if !api.caller.cluster.has_endpoint(endpoint.origin()) {
        return None;
    }
    let login = api.state.logins.last(&credentials);
    if !has_certificate(api, endpoint) {
        return login.filter(|login| !login.is_rejected());
    }
    if login.as_ref().is_none_or(|login| login.is_rejected()) {
        api.at_member(endpoint, Budget::default()).attempt().start_login(login.as_ref());
    }
    login
}

fn has_certificate(api: &Api, endpoint: &Endpoint) -> bool {
    api.cluster().connector.offers_certificate(endpoint.origin())
}

async fn read(
    api: &Api,
    endpoint: &Endpoint,
    range: &RangeRequest,
    login: Option<Arc<Login>>,
    timeout: Duration,
) -> Result<Result<RangeResponse, Refusal>> {
    let request = GrpcRequest::read(method::RANGE, encode(range)?, login.as_deref().and_then(Login::token).cloned());
    let budget = Budget::for_one_member(timeout);
    let sender = api.caller.sender();
    let target = grpc_target(endpoint, method::RANGE);
    let progress = Progress::default();
    let url = endpoint.url();
    match send_as_given(api.cluster(), endpoint, Exchange::new(sender, request, &target, &budget, &progress)).await {
        Ok(Ok(response)) => Ok(Ok(decode(url, method::RANGE, response, Effect::Read, api.config().max_body)?)),
        Ok(Err(refusal)) => {
            if let Some(login) = &login {
                login.on_refused_probe(&refusal);
            }
            Ok(Err(refusal))
        }
        Err(Failure::NotSent(error) | Failure::Unknown(error)) => Err(error),
    }
}

/// Asks by a watch, which needs neither a login nor a quorum.
pub async fn fetch_cluster_id(channel: Arc<Channel>) -> Result<Reported, ConnectionError> {
    let message = encode(&anonymous_probe(ABSENT_KEY.into()))?;
    let request =
        GrpcRequest { is_streaming: true, stays_open: true, ..GrpcRequest::read(method::WATCH, message, None) };
    let mut call = Call::start(channel, request, MIN_RESPONSE_LIMIT);
    // The call is dropped after the first message, which ends it.
    match call.next(&mut MessageBuffer::default(), MIN_RESPONSE_LIMIT).await? {
        Next::Message(message) => Ok(cluster_id_in(&message).map_or(Reported::Nothing, Reported::Id)),
        Next::End(Err(refusal))
            if refusal.code != Code::UNIMPLEMENTED && refusal::classify(&refusal) != RefusalKind::Refused =>
        {
            Ok(Reported::NotYet(refusal))
        }
        Next::End(_) => Ok(Reported::Nothing),
    }
}

/// Asks without a login. An emptied member never wants one, so a member that does counts as one of several.
pub async fn has_several_members(channel: Arc<Channel>) -> Option<bool> {
    const MAX_RESPONSE: usize = 1 << 20;
    let message = encode(&MemberListRequest { linearizable: false }).ok()?;
    let mut call = Call::start(channel, GrpcRequest::read(method::MEMBER_LIST, message, None), MAX_RESPONSE);
    match std::future::poll_fn(|context| call.poll_response(context)).await.ok()? {
        Ok(response) => {
            let list: MemberListResponse =
                decode("", method::MEMBER_LIST, response, Effect::Read, MAX_RESPONSE).ok()?;
            // grpc-proxy lists itself and its siblings, under no cluster's id.
            ClusterId::new(list.header?.cluster_id).map(|_| list.members.len() > 1)
        }
        Err(refusal) => wants_login(&refusal).then_some(true),
    }
}

/// Whether etcd itself has refused a request for want of a user with the right to it.
pub fn wants_login(refusal: &Refusal) -> bool {
    [RefusalCode::UserEmpty, RefusalCode::PermissionDenied].iter().any(|code| code.is_from_etcd(refusal))
}

/// etcd checks permissions after a linearizable read, so such a refusal also proves the quorum.
pub fn proves_quorum(refusal: &Refusal) -> bool {
    refusal::classify(refusal) == RefusalKind::Refused
}

/// Every response begins with its header, and that with the id.
pub fn cluster_id_in(message: &[u8]) -> Option<ClusterId> {
    const HEADER_TAG: u8 = 0x0a;
    const CLUSTER_ID_TAG: u8 = 0x08;
    let mut rest = message.strip_prefix(&[HEADER_TAG])?;
    let length = usize::try_from(decode_varint(&mut rest).ok()?).ok()?;
    let mut id = rest.get(..length)?.strip_prefix(&[CLUSTER_ID_TAG])?;
    ClusterId::new(decode_varint(&mut id).ok()?)
}

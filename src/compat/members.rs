//! The members API on v3.

use std::pin::pin;
use std::time::Duration;

use prost::Message;

use super::unary;
use super::unary::V2Error;
use crate::cluster::attempt::Failed;
use crate::cluster::call::Answered;
use crate::cluster::caller::Destination;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::{Effect, Error, Outcome, Result, ServerError};
use crate::common::memory;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::grpc::status::{Code, Refusal};
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::types::member;
use crate::types::member::Member;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt};
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::request::Request;
use crate::v3::wire::decode::Decode;
use crate::v3::wire::messages::{
    MemberAddRequest, MemberAddResponse, MemberListRequest, MemberListResponse, MemberPromoteRequest,
    MemberRemoveRequest, MemberRemoveResponse, MemberUpdateRequest, MemberUpdateResponse, StatusRequest,
    StatusResponse,
};
use crate::v3::wire::{messages, method};
use crate::v3::{Api, refusal};

pub async fn list(api: Api) -> Result<Vec<Member>> {
    api.run(&List).await?.try_into()
}

/// Reads one member's own list, which needs no quorum and may be old.
pub async fn list_at(api: &Api, destination: &Destination) -> Result<Answered<MemberListResponse>> {
    let explain = |refusal, endpoint: &Endpoint| refusal::numbered(refusal, endpoint, Status::Members);
    let request = Request::new(method::MEMBER_LIST, &MemberListRequest { linearizable: false }, Effect::Read)?
        .with_refusals(Status::Members, &explain);
    request.decode(api, api.run_at(destination, &request).await?)
}

pub async fn add(api: Api, peer_urls: Vec<String>, is_learner: bool) -> Result<Member> {
    let request = MemberAddRequest { peer_urls, is_learner };
    let response: MemberAddResponse = change(&api, method::MEMBER_ADD, &request, None).await?;
    let added = member(response.member.unwrap_or_default());
    if is_learner && !added.is_learner {
        let text =
            format!("etcd before 3.4 has no learners, and has added {} as a voter; start or remove it", added.id);
        return Err(Error::new(Status::Unsupported, text).with_outcome(Outcome::Applied));
    }
    Ok(added)
}

pub async fn promote(api: Api, id: String) -> Result<()> {
    let request = MemberPromoteRequest { id: parse_id(&id)? };
    change(&api, method::MEMBER_PROMOTE, &request, Some(&id)).await
}

pub async fn remove(api: Api, id: String) -> Result<()> {
    let request = MemberRemoveRequest { id: parse_id(&id)? };
    change(&api, method::MEMBER_REMOVE, &request, Some(&id)).await.map(|_: MemberRemoveResponse| ())
}

pub async fn update(api: Api, id: String, peer_urls: Vec<String>) -> Result<()> {
    let request = MemberUpdateRequest { id: parse_id(&id)?, peer_urls };
    change(&api, method::MEMBER_UPDATE, &request, Some(&id)).await.map(|_: MemberUpdateResponse| ())
}

pub async fn leader(api: &Api, destination: &Destination) -> Result<Member> {
    api.run_at(destination, &Leader).await?.response.try_into()
}

/// Formats the id in lower-case hexadecimal, as v2 does.
fn member(member: messages::Member) -> Member {
    let messages::Member { id, name, peer_urls, client_urls, is_learner } = member;
    Member { id: format!("{id:x}"), name, peer_urls, client_urls, is_learner }
}

fn parse_id(id: &str) -> Result<u64> {
    member::parse_id(id).ok_or_else(|| {
        let V2Error { http_status, message, advice } = no_such_member(id);
        let error = Error::new(Status::Members, format!("{message}; {advice}")).with_http_status(http_status);
        error.with_server(ServerError { code: RefusalCode::MemberNotFound.number(), message, ..ServerError::default() })
    })
}

/// `id` is that of the member to change, as the application gave it.
async fn change<A: Decode>(api: &Api, method: &'static str, request: &impl Message, id: Option<&str>) -> Result<A> {
    let request = Request::new(method, request, Effect::OneShotWrite)?;
    Ok(unary::send(api, request, Status::Members, &|refusal| explain(refusal, id)).await?.response)
}

fn explain(refusal: &Refusal, id: Option<&str>) -> Option<V2Error> {
    let conflict = |message: &str| {
        let advice = "«etcd_members_list» shows which member has it";
        Some(V2Error { http_status: 409, message: message.to_owned(), advice })
    };
    match RefusalCode::of(refusal)? {
        RefusalCode::MemberNotFound => id.map(no_such_member),
        RefusalCode::PeerUrlExists => conflict("membership: peerURL exists"),
        RefusalCode::MemberExists => conflict("membership: ID exists"),
        RefusalCode::UnhealthyCluster | RefusalCode::MemberNotEnoughStarted => Some(V2Error {
            http_status: 500,
            message: refusal.message.clone(),
            advice: "the change would cost the cluster its quorum, or its members have met a moment ago: start those \
                     that are down, and try again in some seconds",
        }),
        _ => None,
    }
}

fn no_such_member(id: &str) -> V2Error {
    let advice = "«etcd_members_list» shows the members and their ids";
    V2Error { http_status: 404, message: format!("No such member: {id}"), advice }
}

/// Asks for the quorum's list, and else for the member's own, because the list is needed most when the quorum is lost.
/// etcd before 3.5 always gives its own.
struct List;

impl Procedure for List {
    fn describe(&self) -> String {
        "list the members".to_owned()
    }

    fn refusal_status(&self) -> Status {
        Status::Members
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let (of_quorum, own) =
                (MemberListRequest { linearizable: true }, MemberListRequest { linearizable: false });
            let read = |request| attempt.send::<MemberListResponse>(method::MEMBER_LIST, request, Effect::Read);
            // The first request stays, because it may only be waiting for a connection.
            let delayed = async {
                clock::sleep(quorum_timeout(attempt.budget)).await;
                read(&own).await
            };
            let (First::Left(result) | First::Right(result)) = first(pin!(read(&of_quorum)), pin!(delayed)).await;
            let list = if result.as_ref().is_err_and(may_lack_quorum) { read(&own).await } else { result }?;
            Ok(Value::Members(memory::collect(list.members.into_iter().map(member), "a list of members")?))
        })
    }
}

/// Leaves half of the attempt's time for the member's own list.
fn quorum_timeout(budget: &Budget) -> Duration {
    const LONGEST: Duration = Duration::from_secs(1);
    let left =
        [budget.deadline, budget.share_end].map(|end| end.map(|end| end.saturating_duration_since(clock::now())));
    left.into_iter().chain([budget.header_timeout]).flatten().map(|time| time / 2).fold(LONGEST, Duration::min)
}

/// Whether the member itself said that it could not decide.
fn may_lack_quorum(attempt_error: &AttemptError) -> bool {
    let AttemptError::Failed(Failed::NotSent(error) | Failed::Unknown(error) | Failed::Pending(error)) = attempt_error
    else {
        return false;
    };
    [Code::UNAVAILABLE, Code::DEADLINE_EXCEEDED].contains(&Code(error.grpc_code()))
}

/// Asks one member for the leader's id, then finds the leader in its member list.
struct Leader;

impl Procedure for Leader {
    fn refusal_status(&self) -> Status {
        Status::Members
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let status: StatusResponse = match attempt.send_auxiliary(method::STATUS, &StatusRequest {}).await {
                // The security releases of March 2026 require the root role for this; later versions do not.
                Err(AttemptError::Refused(refusal)) if RefusalCode::PermissionDenied.is_from_etcd(&refusal) => {
                    return Err(needs_root(refusal, attempt.endpoint).into());
                }
                result => result?,
            };
            if status.leader == 0 {
                return Err(AttemptError::Failed(Failed::Unknown(no_leader(attempt.endpoint))));
            }
            let request = MemberListRequest { linearizable: false };
            let list: MemberListResponse = attempt.send_auxiliary(method::MEMBER_LIST, &request).await?;
            // etcd's grpc-proxy lists itself and other proxies instead of the members. They have no ids.
            if list.members.first().is_some_and(|member| member.id == 0) {
                return Err(without_members(attempt.endpoint).into());
            }
            match list.members.into_iter().find(|member| member.id == status.leader) {
                Some(leader) => Ok(Value::Member(member(leader))),
                None => Err(AttemptError::Failed(Failed::Unknown(no_leader(attempt.endpoint)))),
            }
        })
    }
}

fn needs_root(refusal: Refusal, endpoint: &Endpoint) -> Error {
    let advice =
        "this version of etcd tells the leader to users with the role root alone; 3.5.32 and 3.6.12 tell everybody";
    let v2_error = V2Error { http_status: 401, message: "Insufficient credentials".to_owned(), advice };
    v2_error.for_refusal(Status::Members, endpoint.url(), refusal)
}

fn without_members(endpoint: &Endpoint) -> Error {
    let url = endpoint.url();
    let text =
        format!("{url} does not tell the members of its cluster, and so not who leads: it is a proxy; ask a member");
    Error::new(Status::NoLeader, text).at(url)
}

fn no_leader(endpoint: &Endpoint) -> Error {
    let url = endpoint.url();
    let text = format!("etcd member {url} has no leader: the cluster is electing one, or has lost its majority");
    Error::new(Status::NoLeader, text).at(url).with_http_status(503)
}

//! etcd's Maintenance service, at a named endpoint or at any of the client's: status, hash, defragmentation, alarms,
//! downgrades and leadership. Only the leader accepts a transfer of the leadership, so that call goes on until it meets
//! the leader.

use prost::Message;

use super::beside_3_4::HarmTo34;
use super::endpoint_attempt::{AttemptError, EndpointAttempt};
use super::probes::LogIn;
use super::procedure::{Procedure, ProcedureFuture};
use super::refusal_code::RefusalCode;
use super::request::Request;
use super::wire::decode::Decode;
use super::wire::messages::alarm_request::AlarmAction;
use super::wire::messages::downgrade_request::DowngradeAction;
use super::wire::messages::{
    AlarmRequest, AlarmResponse, DefragmentRequest, DowngradeRequest, DowngradeResponse, HashKvRequest, HashKvResponse,
    MoveLeaderRequest, StatusRequest, StatusResponse,
};
use super::wire::method;
use super::{Api, refusal};
use crate::cluster::attempt::Failed;
use crate::cluster::call::Answered;
use crate::cluster::caller::Destination;
use crate::cluster::policy::Policy;
use crate::cluster::unavailable::unwrap_single_error;
use crate::common::error::{Effect, Error, Outcome, Result};
use crate::common::memory;
use crate::common::status::Status;
use crate::net::grpc::message::encode;
use crate::net::grpc::status::{Code, Refusal};
use crate::types::maintenance::{Alarm, Downgrade, KvHash, MemberStatus};
use crate::types::value::Value;

/// The server that a maintenance call is for.
pub struct Recipient {
    pub api: Api,
    /// None for the first of the client's endpoints that responds.
    pub named: Option<Destination>,
}

impl Recipient {
    pub async fn run(&self, procedure: &dyn Procedure) -> Result<Answered<Value>> {
        let mut destination = self.named.clone().unwrap_or_else(|| self.api.caller.all_endpoints());
        let mut may_need_token = self.api.cluster().credentials().is_some();
        loop {
            let error = match self.api.run_at(&destination, procedure).await {
                Err(error) if self.named.is_some() => unwrap_single_error(error),
                result => return result,
            };
            let demands_user = RefusalCode::UserEmpty.is_in(&error) || RefusalCode::PermissionDenied.is_in(&error);
            if demands_user && !destination.with_credentials {
                self.check_encryption(&destination, &error)?;
                destination.with_credentials = true;
            } else if RefusalCode::NotSupportedForLearner.is_in(&error) && std::mem::take(&mut may_need_token) {
                // A learner refuses logins, but accepts the token of a login at another member.
                self.api.run(&LogIn).await?;
            } else {
                return Err(error);
            }
        }
    }

    /// A client that encrypts everything must not send its password in plain text because of one mistyped URL.
    fn check_encryption(&self, destination: &Destination, refusal: &Error) -> Result<()> {
        let is_encrypted =
            |at: &Destination| at.endpoints.list().iter().all(|endpoint| endpoint.origin().scheme.is_encrypted());
        if is_encrypted(destination) || !is_encrypted(&self.api.caller.all_endpoints()) {
            return Ok(());
        }
        let why = "no password goes there, because it is plain text and the client's endpoints are encrypted";
        Err(refusal.with_message(format!("{}; {why}", refusal.message())))
    }

    async fn send<A: Decode>(&self, method: &'static str, request: &impl Message, effect: Effect) -> Result<A> {
        let request = Request::new(method, request, effect)?;
        Ok(request.decode(&self.api, self.run(&request).await?)?.response)
    }
}

pub async fn status(member: Recipient) -> Result<MemberStatus> {
    let status: StatusResponse = member.send(method::STATUS, &StatusRequest {}, Effect::Read).await?;
    let header = status.header.unwrap_or_default();
    let downgrade = status.downgrade_info.unwrap_or_default();
    Ok(MemberStatus {
        cluster_id: header.cluster_id,
        member_id: header.member_id,
        leader_id: status.leader,
        revision: header.revision,
        version: status.version,
        storage_version: status.storage_version,
        db_size: status.db_size,
        db_size_in_use: status.db_size_in_use,
        db_quota: status.db_size_quota,
        raft_index: status.raft_index,
        raft_term: status.raft_term,
        raft_applied_index: status.raft_applied_index,
        is_learner: status.is_learner,
        is_downgrading: downgrade.enabled,
        downgrade_version: downgrade.target_version,
        errors: status.errors,
    })
}

pub async fn hash_kv(member: Recipient, revision: i64) -> Result<KvHash> {
    let hashed: HashKvResponse = member.send(method::HASH_KV, &HashKvRequest { revision }, Effect::Read).await?;
    // Before 3.6, etcd does not say which revision it has hashed.
    let revision = match (hashed.hash_revision, revision) {
        (0, 0) => hashed.header.unwrap_or_default().revision,
        (0, revision) | (revision, _) => revision,
    };
    Ok(KvHash { hash: hashed.hash, revision, compact_revision: hashed.compact_revision })
}

/// Never sent twice, because each run blocks the member.
pub async fn defragment(member: Recipient) -> Result<()> {
    member.send(method::DEFRAGMENT, &DefragmentRequest {}, Effect::OneShotWrite).await
}

pub async fn list_alarms(cluster: &Recipient) -> Result<Vec<Alarm>> {
    let response: AlarmResponse = cluster.send(method::ALARM, &AlarmRequest::default(), Effect::Read).await?;
    let alarms = response.alarms.iter().map(|raised| Alarm { member_id: raised.member_id, kind: raised.alarm });
    memory::collect(alarms, "a list of alarms")
}

/// None matches every member or kind. etcd has no such wildcard, so the alarms are listed and disarmed one by one.
pub async fn disarm(cluster: &Recipient, member_id: Option<u64>, kind: Option<i32>) -> Result<()> {
    let mut alarms = match (member_id, kind) {
        (Some(member_id), Some(kind)) => vec![Alarm { member_id, kind }],
        _ => list_alarms(cluster).await?,
    };
    alarms
        .retain(|alarm| member_id.is_none_or(|id| id == alarm.member_id) && kind.is_none_or(|kind| kind == alarm.kind));
    let mut outcome = Outcome::NotApplied;
    for Alarm { member_id, kind } in alarms {
        let request = AlarmRequest { action: AlarmAction::Deactivate.into(), member_id, alarm: kind };
        let disarmed = cluster.send::<AlarmResponse>(method::ALARM, &request, Effect::OneShotWrite).await;
        disarmed.map_err(|error| error.with_outcome(outcome))?;
        outcome = Outcome::MaybeApplied;
    }
    Ok(())
}

/// Returns the cluster's version.
pub async fn downgrade(cluster: &Recipient, step: Downgrade) -> Result<String> {
    let (action, version, effect) = match step {
        Downgrade::Validate(version) => (DowngradeAction::Validate, version, Effect::Read),
        Downgrade::Enable(version) => (DowngradeAction::Enable, version, Effect::OneShotWrite),
        Downgrade::Cancel => (DowngradeAction::Cancel, String::new(), Effect::OneShotWrite),
    };
    // etcd starts a downgrade to 3.3 only in a cluster of version 3.4.
    let starts_in_3_4 = action == DowngradeAction::Enable && version.split('.').take(2).eq(["3", "3"]);
    let mut request = Request::new(method::DOWNGRADE, &DowngradeRequest { action: action.into(), version }, effect)?;
    request.harm_to_3_4 = starts_in_3_4.then_some(HarmTo34::Crash);
    let answered = cluster.run(&request).await?;
    Ok(request.decode::<DowngradeResponse>(&cluster.api, answered)?.response.version)
}

pub struct MoveLeader {
    pub target_id: u64,
}

impl Procedure for MoveLeader {
    fn describe(&self) -> String {
        "move the leadership".to_owned()
    }

    fn policy(&self) -> Policy<'_> {
        Policy::of(Effect::OneShotWrite)
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            // Asked first, because a write to a frozen follower would end the call with an unknown outcome.
            let status: StatusResponse = attempt.send_auxiliary(method::STATUS, &StatusRequest {}).await?;
            if status.leader == status.header.unwrap_or_default().member_id {
                let request = encode(&MoveLeaderRequest { target_id: self.target_id })?;
                match attempt.send_encoded(method::MOVE_LEADER, request, self.policy().effect).await {
                    Err(AttemptError::Refused(refused)) if RefusalCode::NotLeader.is(&refused) => {}
                    result => return result.map(|_| Value::Nothing),
                }
            }
            let not_leader = Refusal::new(Code::FAILED_PRECONDITION, "etcdserver: not leader");
            Err(AttemptError::Failed(Failed::NotSent(refusal::numbered(not_leader, attempt.endpoint, Status::Api))))
        })
    }
}

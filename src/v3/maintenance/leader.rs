//! Transfers the leadership. Only the leader accepts this request, so the call goes on until it meets the leader.

use crate::cluster::attempt::Failed;
use crate::common::error::Effect;
use crate::common::status::Status;
use crate::net::grpc::message::encode;
use crate::net::grpc::status::{Code, Refusal};
use crate::types::value::Value;
use crate::v3::endpoint_session::{EndpointSession, Interrupted};
use crate::v3::messages::{MoveLeaderRequest, StatusRequest, StatusResponse};
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::{method, refusal};

pub struct MoveLeader {
    pub target_id: u64,
}

impl Procedure for MoveLeader {
    fn effect(&self) -> Effect {
        Effect::OneShotWrite
    }

    fn run<'a>(&'a self, session: EndpointSession<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            // Asked first, because a write to a frozen follower would end the call with an unknown outcome.
            let status: StatusResponse = session.send_auxiliary(method::STATUS, &StatusRequest {}).await?;
            if status.leader == status.header.unwrap_or_default().member_id {
                let request = encode(&MoveLeaderRequest { target_id: self.target_id })?;
                match session.send_encoded(method::MOVE_LEADER, request, self.effect()).await {
                    Err(Interrupted::Refused(refused)) if RefusalCode::of(&refused) == Some(RefusalCode::NotLeader) => {
                    }
                    result => return result.map(|_| Value::Nothing),
                }
            }
            let not_leader = Refusal::new(Code::FAILED_PRECONDITION, "etcdserver: not leader");
            Err(Interrupted::Failed(Failed::NotSent(refusal::numbered(not_leader, session.endpoint, Status::Api))))
        })
    }
}

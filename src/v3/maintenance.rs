//! Version and health of a member that speaks gRPC alone: `--listen-client-http-urls` moves HTTP elsewhere.

use super::endpoint_session::{EndpointSession, Interrupted};
use super::messages::{RangeRequest, RangeResponse, StatusRequest, StatusResponse};
use super::method;
use super::procedure::{BoxedAnswer, Procedure};
use crate::cluster::attempt::Failed;
use crate::common::status::Status;
use crate::types::value::Value;
use crate::types::version::ServerVersion;

pub struct Version;

impl Procedure for Version {
    fn run<'a>(&'a self, session: EndpointSession<'a>) -> BoxedAnswer<'a> {
        Box::pin(async move {
            let status: StatusResponse = session.send_auxiliary(method::STATUS, &StatusRequest {}).await?;
            // That of the storage follows the cluster's.
            Ok(Value::Version(ServerVersion { server: status.version, cluster: status.storage_version }))
        })
    }
}

/// As `/health` finds it: a leader, and a read on which the quorum agrees. To refuse a question proves the same.
pub struct Health;

impl Procedure for Health {
    fn run<'a>(&'a self, session: EndpointSession<'a>) -> BoxedAnswer<'a> {
        Box::pin(async move {
            let status =
                session.send_with_token::<StatusResponse>(method::STATUS, &StatusRequest {}, session.last_token());
            match status.await {
                Ok(status) if status.leader == 0 => return Ok(Value::Flag(false)),
                Ok(_) | Err(Interrupted::Refused(_)) => {}
                Err(stop) => return Err(stop),
            }
            let request = RangeRequest { key: ABSENT.into(), keys_only: true, ..Default::default() };
            match session.send_with_token::<RangeResponse>(method::RANGE, &request, session.last_token()).await {
                Ok(_) | Err(Interrupted::Refused(_)) => Ok(Value::Flag(true)),
                Err(Interrupted::Failed(Failed::NotSent(error)))
                    if matches!(error.status(), Status::NoLeader | Status::HttpStatus) =>
                {
                    Ok(Value::Flag(false))
                }
                Err(stop) => Err(stop),
            }
        })
    }
}

pub struct ServesV3;

impl Procedure for ServesV3 {
    fn run<'a>(&'a self, session: EndpointSession<'a>) -> BoxedAnswer<'a> {
        Box::pin(async move {
            let request =
                RangeRequest { key: ABSENT.into(), serializable: true, keys_only: true, ..Default::default() };
            match session.send_auxiliary::<RangeResponse>(method::RANGE, &request).await {
                // A user without rights is refused by an etcd that speaks v3.
                Ok(_) | Err(Interrupted::Refused(_)) => Ok(Value::Nothing),
                Err(stop) => Err(stop),
            }
        })
    }
}

/// No key of the library begins like this.
pub const ABSENT: &str = "\0etcd_client";

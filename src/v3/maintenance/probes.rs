//! Procedures that query a server: its version, its health, its revision and whether it serves v3. The first two are for
//! members that serve only gRPC because `--listen-client-http-urls` moved HTTP elsewhere.

use crate::cluster::attempt::Failed;
use crate::common::error::Effect;
use crate::common::status::Status;
use crate::net::grpc::status::Code;
use crate::types::value::Value;
use crate::types::version::ServerVersion;
use crate::v3::endpoint_session::{EndpointSession, Interrupted};
use crate::v3::messages::{RangeRequest, RangeResponse, StatusRequest, StatusResponse};
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::{decode, method};

pub struct Version;

impl Procedure for Version {
    fn has_v2_codes(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, session: EndpointSession<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let status: StatusResponse = session.send_auxiliary(method::STATUS, &StatusRequest {}).await?;
            // The storage version follows the cluster version.
            Ok(Value::Version(ServerVersion { server: status.version, cluster: status.storage_version }))
        })
    }
}

/// Checks what `/health` checks: there is a leader and a quorum read succeeds. A refusal proves as much as a response.
pub struct Health;

impl Procedure for Health {
    fn has_v2_codes(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, session: EndpointSession<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let status =
                session.send_with_token::<StatusResponse>(method::STATUS, &StatusRequest {}, session.last_token());
            match status.await {
                Ok(status) if status.leader == 0 => return Ok(Value::Flag(false)),
                Ok(_) | Err(Interrupted::Refused(_)) => {}
                Err(interrupted) => return Err(interrupted),
            }
            let request = probe_read(false);
            match session.send_with_token::<RangeResponse>(method::RANGE, &request, session.last_token()).await {
                Ok(_) | Err(Interrupted::Refused(_)) => Ok(Value::Flag(true)),
                Err(Interrupted::Failed(Failed::NotSent(error)))
                    if matches!(error.status(), Status::NoLeader | Status::HttpStatus) =>
                {
                    Ok(Value::Flag(false))
                }
                Err(interrupted) => Err(interrupted),
            }
        })
    }
}

/// Reads the cluster's revision through the quorum, as a `u64`. It is 0 if the user may not read it.
pub struct Revision;

impl Procedure for Revision {
    fn needs_quorum(&self) -> bool {
        true
    }

    fn has_v2_codes(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, session: EndpointSession<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let request = probe_read(false);
            let revision = match session.send::<RangeResponse>(method::RANGE, &request, Effect::Read).await {
                Ok(response) => decode::index(response.header.unwrap_or_default().revision),
                Err(Interrupted::Refused(_)) => 0,
                Err(interrupted) => return Err(interrupted),
            };
            Ok(Value::Object(Box::new(revision)))
        })
    }
}

pub struct ServesV3;

impl Procedure for ServesV3 {
    fn has_v2_codes(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, session: EndpointSession<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let request = probe_read(true);
            let mut result = session.send_auxiliary::<RangeResponse>(method::RANGE, &request).await;
            // kine lacks serializable reads. etcd gets one first, because it needs no quorum.
            if let Err(Interrupted::Failed(Failed::NotSent(error))) = &result
                && Code(error.grpc_code()) == Code::UNIMPLEMENTED
            {
                let plain = RangeRequest { key: request.key, ..Default::default() };
                result = session.send_auxiliary(method::RANGE, &plain).await;
            }
            match result {
                // A refusal, such as for a missing permission, also proves that v3 is served.
                Ok(_) | Err(Interrupted::Refused(_)) => Ok(Value::Nothing),
                Err(interrupted) => Err(interrupted),
            }
        })
    }
}

/// A key for probes. No key that the library writes begins like this.
pub const ABSENT_KEY: &str = "\0etcd_client";

/// The cheapest read. Unless it is `serializable`, it needs the quorum.
pub fn probe_read(serializable: bool) -> RangeRequest {
    RangeRequest { key: ABSENT_KEY.into(), serializable, keys_only: true, ..Default::default() }
}

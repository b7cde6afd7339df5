//! Probes one member directly, without logging in. etcd checks permissions after the read, so a refusal proves as much
//! as a response.

use std::sync::Arc;
use std::time::Duration;

use super::elections::Elections;
use super::endpoint_session::{decode, grpc_target};
use super::login::Login;
use super::maintenance::probe_read;
use super::messages::RangeResponse;
use super::refusal_code::RefusalKind;
use super::{Api, method, refusal};
use crate::cluster::endpoint::Endpoint;
use crate::common::error::{Effect, Error, Result};
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::grpc::message::encode;
use crate::net::grpc::request::GrpcRequest;
use crate::net::grpc::status::Refusal;
use crate::net::message::Failure;
use crate::net::progress::Progress;
use crate::rt::clock;

/// Returns the member's revision after a quorum read, or 0 if it reports none.
pub async fn read_with_quorum(api: &Api, endpoint: &Endpoint, timeout: Duration) -> Result<u64> {
    match read(api, endpoint, probe_request(false, last_login(api, endpoint).as_deref())?, timeout).await? {
        Ok(response) => {
            let header = response.header.unwrap_or_default();
            Ok(u64::try_from(header.revision).unwrap_or(0))
        }
        Err(refusal) if refusal::classify(&refusal) == RefusalKind::Refused => Ok(0),
        Err(refusal) => Err(refusal::failure(refusal, endpoint)),
    }
}

/// Checks that the member responds to a read that needs no other member.
pub async fn is_alive(api: &Api, endpoint: &Endpoint, timeout: Duration) -> Result<()> {
    let request = probe_request(true, last_login(api, endpoint).as_deref())?;
    read(api, endpoint, request, timeout).await.map(|_| ())
}

/// A read of an absent key. It needs the quorum unless it is `serializable`.
pub fn probe_request(serializable: bool, login: Option<&Login>) -> Result<GrpcRequest> {
    let token = login.and_then(|login| login.token().cloned());
    Ok(GrpcRequest::read(method::RANGE, encode(&probe_read(serializable))?, token))
}

fn last_login(api: &Api, endpoint: &Endpoint) -> Option<Arc<Login>> {
    api.config().credentials_at(endpoint).and_then(|credentials| api.state.logins.last(credentials))
}

async fn read(
    api: &Api,
    endpoint: &Endpoint,
    request: GrpcRequest,
    timeout: Duration,
) -> Result<std::result::Result<RangeResponse, Refusal>> {
    let budget = Budget::for_one_member(timeout);
    let session = api.caller.session();
    let (target, progress, url) = (grpc_target(endpoint, method::RANGE), Progress::default(), endpoint.url());
    let sending = async {
        let mut elections = Elections::default();
        loop {
            match session.send_grpc(&request, None, &target, &budget, &progress).await {
                Ok(Err(refusal)) if elections.allow_resend(&refusal) => {}
                result => return result,
            }
        }
    };
    let result = clock::timeout(timeout, sending).await.map_err(|_| {
        let text = format!("{url} did not answer within {} ms", timeout.as_millis());
        Error::new(Status::Timeout, text).at(url)
    })?;
    match result {
        Ok(Ok(response)) => Ok(Ok(decode(url, method::RANGE, response, Effect::Read, api.config().max_body)?)),
        Ok(Err(refusal)) => Ok(Err(refusal)),
        Err(Failure::NotSent(error) | Failure::Unknown(error)) => Err(error),
    }
}

//! What one member and no other knows, asked by somebody who does not log in for it: a refusal for missing rights comes behind the
//! read, and proves as much as an answer.

use std::sync::Arc;
use std::time::Duration;

use super::endpoint_session::{decode, grpc_target};
use super::login::Login;
use super::maintenance::ABSENT;
use super::messages::{RangeRequest, RangeResponse};
use super::refusal::Judged;
use super::{Api, method, refusal};
use crate::cluster::endpoint::Endpoint;
use crate::common::error::{Effect, Error, Result};
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::grpc::exchange::GrpcRequest;
use crate::net::grpc::message::encode;
use crate::net::grpc::status::Refusal;
use crate::net::message::Failure;
use crate::net::progress::Progress;
use crate::rt::clock;

/// The revision that the member has reached with the quorum's agreement; 0 when it does not tell.
pub async fn read_with_quorum(api: &Api, endpoint: &Endpoint, patience: Duration) -> Result<u64> {
    match read(api, endpoint, question(false, last_login(api, endpoint).as_deref())?, patience).await? {
        Ok(answer) => {
            let header = answer.header.unwrap_or_default();
            Ok(u64::try_from(header.revision).unwrap_or(0))
        }
        Err(refusal) if refusal::judge(&refusal) == Judged::Refused => Ok(0),
        Err(refusal) => Err(refusal::failure(refusal, endpoint)),
    }
}

/// Whether it answers a question that needs no other member.
pub async fn is_alive(api: &Api, endpoint: &Endpoint, patience: Duration) -> Result<()> {
    let question = question(true, last_login(api, endpoint).as_deref())?;
    read(api, endpoint, question, patience).await.map(|_| ())
}

/// Whether it still knows who has logged in so.
pub async fn knows(api: &Api, endpoint: &Endpoint, login: &Login, patience: Duration) -> Result<bool> {
    let answer = read(api, endpoint, question(true, Some(login))?, patience).await?;
    Ok(answer.err().is_none_or(|refusal| !login.is_outdated(&refusal)))
}

/// A read of nothing, to which the quorum has to agree unless it is `serializable`.
pub fn question(serializable: bool, login: Option<&Login>) -> Result<GrpcRequest> {
    let request = RangeRequest { key: ABSENT.into(), serializable, keys_only: true, ..Default::default() };
    let token = login.and_then(|login| login.token().cloned());
    Ok(GrpcRequest { method: method::RANGE, message: encode(&request)?, effect: Effect::Read, token, goes_on: false })
}

fn last_login(api: &Api, endpoint: &Endpoint) -> Option<Arc<Login>> {
    api.config().credentials_at(endpoint).and_then(|credentials| api.state.logins.last(credentials))
}

async fn read(
    api: &Api,
    endpoint: &Endpoint,
    call: GrpcRequest,
    patience: Duration,
) -> Result<std::result::Result<RangeResponse, Refusal>> {
    let budget = Budget::for_one_member(patience);
    let session = api.caller.session();
    let (hop, progress, url) = (grpc_target(endpoint, method::RANGE), Progress::default(), endpoint.url());
    let asked = clock::timeout(patience, session.send_grpc(&call, &hop, &budget, &progress)).await.map_err(|_| {
        let text = format!("{url} did not answer within {} ms", patience.as_millis());
        Error::new(Status::Timeout, text).at(url)
    })?;
    match asked {
        Ok(Ok(answer)) => Ok(Ok(decode(url, method::RANGE, answer, Effect::Read, api.config().max_body)?)),
        Ok(Err(refusal)) => Ok(Err(refusal)),
        Err(Failure::NotSent(error) | Failure::Unknown(error)) => Err(error),
    }
}

//! Finds out why a server has refused a watch, where it does not say so plainly.

use std::sync::Arc;
use std::time::Duration;

use super::requests::NO_WATCH_ID;
use super::side_read::side_read;
use super::stream::Stream;
use super::subscription::{Subscription, SubscriptionEnd};
use super::subscriptions::Oversized;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::unavailable::cluster_unavailable;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::net::grpc::status::{Code, Refusal};
use crate::rt::clock;
use crate::v3::login::Login;
use crate::v3::refusal_code::{RefusalCode, RefusalKind};
use crate::v3::wire::messages::RangeRequest;
use crate::v3::{Api, refusal, refusal_code};

/// Derives the gRPC code from the text, which is all that etcd sends when it refuses a watch.
pub fn parse_refusal(reason: &str) -> Refusal {
    let code = refusal_code::find(reason).map_or(Code::UNKNOWN, |known| match known.refusal_code {
        Some(RefusalCode::PermissionDenied) => Code::PERMISSION_DENIED,
        Some(RefusalCode::UserEmpty) => Code::INVALID_ARGUMENT,
        Some(RefusalCode::InvalidAuthToken) => Code::UNAUTHENTICATED,
        Some(RefusalCode::AuthOldRevision) => known.code(),
        _ => Code::UNKNOWN,
    });
    Refusal::new(code, reason)
}

pub fn refused_ending(refusal: Refusal, endpoint: &Endpoint) -> SubscriptionEnd {
    let error = refusal::refused(refusal.clone(), endpoint, Status::Api);
    SubscriptionEnd::Refused(Arc::new((refusal, error)))
}

/// kine refuses a watch in these words if the client has chosen its id.
pub fn refuses_chosen_id(reason: &str) -> bool {
    reason.contains("unsupported options in watch request")
}

/// Whether a refusal could mean either an outdated login or a missing permission. That holds up to etcd 3.4.21 and
/// 3.5.5, whose refusals carry the requested watch id.
pub fn is_ambiguous(watch_id: i64, login: &Login) -> bool {
    watch_id != NO_WATCH_ID && login.token().is_some()
}

pub enum Cause {
    Login,
    Permission,
}

/// Explains an ambiguous refusal by a read of the same keys. Members agree on permissions but each forgets tokens by
/// itself, so the result holds even if a proxy sends the read elsewhere.
pub async fn find_cause(api: &Api, stream: &Stream, subscription: &Subscription, timeout: Duration) -> Result<Cause> {
    let (grpc, url) = (&stream.open.grpc, stream.endpoint.url());
    let Some(login) = grpc.login.as_deref() else { return Ok(Cause::Permission) };
    let (key, range_end) = (subscription.keys.start.clone(), subscription.keys.end.clone());
    // etcd checks the permission, and then refuses the revision without looking at any key.
    let request = RangeRequest { key, range_end, revision: i64::MAX, serializable: true, ..RangeRequest::default() };
    let read = side_read(grpc, &request, login.token().cloned())?;
    let error = match clock::timeout(timeout, read).await {
        Ok(Ok(Err(refused))) if refusal::is_auth_failure(&refused) && !login.is_outdated(&refused) => {
            return Ok(Cause::Permission);
        }
        Ok(Ok(Err(refused))) if refusal::classify(&refused) != RefusalKind::Refused && !login.is_outdated(&refused) => {
            refusal::failure(refused, &stream.endpoint)
        }
        Ok(Ok(_)) => return Ok(Cause::Login),
        Ok(Err(error)) => grpc.explain(api, error),
        Err(_) => Error::new(Status::Timeout, format!("{url} did not answer within {} ms", timeout.as_millis())),
    };
    Err(cluster_unavailable(vec![error.at(url)]))
}

/// Returns None unless the keys of a watcher explain the refusal that has ended the stream.
pub fn oversized(refused: &Refusal, stream: &Stream) -> Option<Oversized> {
    /// What a request has besides its keys. A proxy refuses a response in the same words.
    const OTHER_FIELDS_LEN: usize = 64;
    let (size, _) = refusal::size_and_limit(&refused.message)?;
    let mut lengths = stream.unanswered_watchers().map(|subscription| subscription.keys_len());
    let keys_len = lengths.find(|len| size.checked_sub(*len).is_some_and(|rest| rest <= OTHER_FIELDS_LEN))?;
    Some(Oversized { keys_len, ending: refused_ending(refused.clone(), &stream.endpoint) })
}

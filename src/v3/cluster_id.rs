//! Fetches a server's cluster id on a connection that no call has used yet. It uses a watch, whose response has the id
//! even without a login; the member list needs one when auth is enabled.

use bytes::Bytes;
use prost::Message;

use super::maintenance::ABSENT_KEY;
use super::messages::WatchResponse;
use super::method;
use super::watch::requests::{MIN_RESPONSE_LIMIT, probe};
use super::watch::unanswered::FIRST_ID;
use crate::common::error::Effect;
use crate::net::cluster_id::ClusterId;
use crate::net::grpc::connection::{Channel, ConnectionError, Next};
use crate::net::grpc::exchange::{GrpcRequest, request_head};
use crate::net::grpc::message::encode;
use crate::net::message::Target;

/// Returns None if the server reports no id.
pub async fn fetch(channel: &mut Channel, target: &Target) -> Result<Option<ClusterId>, ConnectionError> {
    let call = GrpcRequest {
        method: method::WATCH,
        message: Bytes::new(),
        effect: Effect::Read,
        token: None,
        is_streaming: true,
    };
    let (mut request, mut pending_response) = channel.send_head(request_head(&call, target)?).await?;
    channel.send_message(&mut request, encode(&probe(FIRST_ID, ABSENT_KEY.into()))?)?;
    let mut response = pending_response.head(channel).await?;
    // The stream is dropped after the first message, which ends it.
    match response.next(channel, MIN_RESPONSE_LIMIT).await? {
        Next::Message(message) => Ok(WatchResponse::decode(message).ok().as_ref().and_then(from_watch_response)),
        Next::End(_) => Ok(None),
    }
}

/// The cluster id in the header of a watch response.
pub fn from_watch_response(response: &WatchResponse) -> Option<ClusterId> {
    response.header.as_ref().and_then(|header| ClusterId::new(header.cluster_id))
}

//! Fetches a server's cluster id before a connection is trusted with calls. It uses a watch, whose response has the id
//! even without a login; the member list needs one when auth is enabled.

use std::sync::Arc;

use prost::Message;

use super::maintenance::ABSENT_KEY;
use super::messages::WatchResponse;
use super::method;
use super::watch::requests::{MIN_RESPONSE_LIMIT, probe};
use super::watch::unanswered::FIRST_ID;
use crate::net::cluster_id::ClusterId;
use crate::net::grpc::call::Call;
use crate::net::grpc::channel::Channel;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::message::{MessageBuffer, encode};
use crate::net::grpc::request::GrpcRequest;
use crate::net::grpc::streaming::Next;

/// Returns None if the server reports no id.
pub async fn fetch(channel: Arc<Channel>) -> Result<Option<ClusterId>, ConnectionError> {
    let message = encode(&probe(FIRST_ID, ABSENT_KEY.into()))?;
    let request = GrpcRequest { is_streaming: true, ..GrpcRequest::read(method::WATCH, message, None) };
    let mut call = Call::start(channel, request, MIN_RESPONSE_LIMIT);
    // The call is dropped after the first message, which ends it.
    match call.next(&mut MessageBuffer::default(), MIN_RESPONSE_LIMIT).await? {
        Next::Message(message) => Ok(WatchResponse::decode(message).ok().as_ref().and_then(from_watch_response)),
        Next::End(_) => Ok(None),
    }
}

/// The cluster id in the header of a watch response.
pub fn from_watch_response(response: &WatchResponse) -> Option<ClusterId> {
    response.header.as_ref().and_then(|header| ClusterId::new(header.cluster_id))
}

//! Fetches a server's cluster id before a connection is trusted with calls. It uses a watch, whose response has the id
//! even without a login; the member list needs one when auth is enabled.

use std::sync::Arc;

use prost::encoding::decode_varint;

use super::maintenance::ABSENT_KEY;
use super::method;
use super::watch::requests::{FIRST_ID, MIN_RESPONSE_LIMIT, probe};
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
        Next::Message(message) => Ok(in_response(&message)),
        Next::End(_) => Ok(None),
    }
}

/// Every response begins with its header, and that with the id.
pub fn in_response(message: &[u8]) -> Option<ClusterId> {
    const HEADER_TAG: u8 = 0x0a;
    const CLUSTER_ID_TAG: u8 = 0x08;
    let mut rest = message.strip_prefix(&[HEADER_TAG])?;
    let length = usize::try_from(decode_varint(&mut rest).ok()?).ok()?;
    let mut id = rest.get(..length)?.strip_prefix(&[CLUSTER_ID_TAG])?;
    ClusterId::new(decode_varint(&mut id).ok()?)
}

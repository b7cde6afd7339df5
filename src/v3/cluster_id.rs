//! Which cluster a server belongs to, asked on a connection that has carried no call. The answer to a watch tells it to everybody:
//! a list of the members is for users alone where auth is enabled.

use bytes::Bytes;
use prost::Message;

use super::maintenance::ABSENT;
use super::messages::WatchResponse;
use super::method;
use super::watch::connect::LEAST_LIMIT;
use super::watch::requests::question;
use super::watch::unanswered::FIRST_ID;
use crate::common::error::Effect;
use crate::net::cluster_id::ClusterId;
use crate::net::grpc::connection::{Channel, ConnectionError, Next};
use crate::net::grpc::exchange::{GrpcRequest, head};
use crate::net::grpc::message::encode;
use crate::net::message::Target;

/// None where the server does not tell.
pub async fn fetch(channel: &mut Channel, hop: &Target) -> Result<Option<ClusterId>, ConnectionError> {
    let call =
        GrpcRequest { method: method::WATCH, message: Bytes::new(), effect: Effect::Read, token: None, goes_on: true };
    let (mut request, mut answering) = channel.send_head(head(&call, hop)?).await?;
    channel.send_message(&mut request, encode(&question(FIRST_ID, ABSENT.into()))?)?;
    let mut answer = answering.head(channel).await?;
    // Dropped behind that, the stream ends.
    match answer.next(channel, LEAST_LIMIT).await? {
        Next::Message(message) => Ok(WatchResponse::decode(message).ok().as_ref().and_then(of_watch)),
        Next::End(_) => Ok(None),
    }
}

/// The id that the answer to a watch tells.
pub fn of_watch(answer: &WatchResponse) -> Option<ClusterId> {
    answer.header.as_ref().and_then(|header| ClusterId::new(header.cluster_id))
}

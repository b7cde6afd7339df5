//! A unary call on a connection that already carries a long-lived stream. The result therefore applies to that very
//! connection and its server.

use bytes::Bytes;

use super::connection::{Channel, ConnectionError, GrpcResponse, Next, PendingResponse};
use super::message::Malformed;
use super::status::Refusal;

pub struct SideCall {
    phase: Phase,
    message: Option<Bytes>,
}

enum Phase {
    /// The head and the only message.
    Unsent(http::Request<()>, Bytes),
    Sent(PendingResponse),
    Receiving(GrpcResponse),
}

impl SideCall {
    /// Sends nothing until `response` is awaited.
    pub fn new(head: http::Request<()>, message: Bytes) -> SideCall {
        SideCall { phase: Phase::Unsent(head, message), message: None }
    }

    /// Waits for the response. Cancel-safe: the future can be dropped and the wait resumed later.
    pub async fn response(
        &mut self,
        channel: &mut Channel,
        max_size: usize,
    ) -> Result<Result<Bytes, Refusal>, ConnectionError> {
        loop {
            self.phase = match &mut self.phase {
                Phase::Unsent(head, message) => {
                    Phase::Sent(channel.send_without_waiting(head.clone(), message.clone()).await?)
                }
                Phase::Sent(pending) => Phase::Receiving(pending.head(channel).await?),
                Phase::Receiving(response) => match response.next(channel, max_size).await? {
                    Next::Message(message) => {
                        self.message = Some(message);
                        continue;
                    }
                    Next::End(Err(refusal)) => return Ok(Err(refusal)),
                    Next::End(Ok(())) => return self.message.take().map(Ok).ok_or(Malformed::Unfinished.into()),
                },
            }
        }
    }
}

//! A question on a connection that carries another call for as long as there is news: what comes back holds for that very connection,
//! and for the server at its end.

use bytes::Bytes;

use super::connection::{Channel, ConnectionError, GrpcResponse, Next, PendingResponse};
use super::message::Malformed;
use super::status::Refusal;

pub struct SideCall {
    state: State,
    message: Option<Bytes>,
}

enum State {
    /// With its only message.
    Unsent(http::Request<()>, Bytes),
    Sent(PendingResponse),
    Answered(GrpcResponse),
}

impl SideCall {
    /// It goes out when the answer is waited for.
    pub fn new(head: http::Request<()>, message: Bytes) -> SideCall {
        SideCall { state: State::Unsent(head, message), message: None }
    }

    /// Nothing is lost when the wait is broken off and begun again.
    pub async fn answer(
        &mut self,
        channel: &mut Channel,
        largest: usize,
    ) -> Result<Result<Bytes, Refusal>, ConnectionError> {
        loop {
            self.state = match &mut self.state {
                State::Unsent(head, message) => {
                    State::Sent(channel.send_without_waiting(head.clone(), message.clone()).await?)
                }
                State::Sent(answering) => State::Answered(answering.head(channel).await?),
                State::Answered(answer) => match answer.next(channel, largest).await? {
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

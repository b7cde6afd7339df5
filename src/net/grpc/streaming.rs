//! The messages of a call whose request and response are streams.

use std::task::{Context, Poll};

use bytes::Bytes;

use super::call::{Call, CallResult};
use super::connection::Connection;
use super::error::ConnectionError;
use super::message::{Malformed, MessageBuffer};
use super::status::Refusal;

pub enum Next {
    Message(Bytes),
    End(Result<(), Refusal>),
}

impl Call {
    /// Queues another message. It is sent during the next wait for a response, which also reports any failure.
    pub fn send_message(&self, message: Bytes) {
        self.with_connection(|connection, id| connection.send_more(id, Some(message)));
    }

    /// Ends the request after the queued messages.
    pub fn end_request(&self) {
        self.with_connection(|connection, id| connection.send_more(id, None));
    }

    /// Returns the next message, or the call's final status. `incoming` keeps what has arrived of later messages.
    /// Cancel-safe: the future can be dropped and the wait resumed later.
    pub async fn next(&mut self, incoming: &mut MessageBuffer, max_size: usize) -> Result<Next, ConnectionError> {
        loop {
            if let Some(message) = incoming.take(max_size)? {
                return Ok(Next::Message(message));
            }
            std::future::poll_fn(|context| self.poll_until(context, &mut |stream| !stream.pieces.is_empty())).await;
            let Some(piece) = self.with_connection(Connection::take_piece) else {
                return self.final_status(incoming).map(Next::End);
            };
            incoming.add(piece.into())?;
        }
    }

    fn final_status(&self, incoming: &MessageBuffer) -> Result<Result<(), Refusal>, ConnectionError> {
        match self.with_connection(|connection, id| connection.stream(id)?.ending.clone()) {
            Some(ending) if ending.is_err() || incoming.is_empty() => ending,
            _ => Err(Malformed::Unfinished.into()),
        }
    }

    /// Returns the first message, whatever status follows. The request ends only afterwards, because etcd's
    /// `grpc-proxy` abandons it otherwise.
    pub async fn first_message(&mut self, max_size: usize) -> CallResult {
        match self.next(&mut MessageBuffer::default(), max_size).await? {
            Next::Message(message) => {
                self.end_request();
                // One poll sends the end, or leaves that to the call that has the socket.
                let send = |context: &mut Context<'_>| {
                    let _ = self.poll_until(context, &mut |stream| stream.has_sent_end());
                    Poll::Ready(())
                };
                std::future::poll_fn(send).await;
                Ok(Ok(message))
            }
            Next::End(Err(refusal)) => Ok(Err(refusal)),
            Next::End(Ok(())) => Err(Malformed::Unfinished.into()),
        }
    }
}

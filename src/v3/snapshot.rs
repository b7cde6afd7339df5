//! Receives a member's database as a stream of chunks.

use std::sync::Arc;

use bytes::Bytes;
use tokio::sync::mpsc;

use super::endpoint_attempt;
use super::endpoint_attempt::{AttemptError, EndpointAttempt, decode};
use super::procedure::{Procedure, ProcedureFuture};
use super::stream::{Purpose, Stream};
use super::wire::messages::{SnapshotRequest, SnapshotResponse};
use super::wire::method;
use crate::cluster::attempt::Failed;
use crate::cluster::policy::{Length, Policy};
use crate::common::error::{Effect, Result};
use crate::net::deadline::MAX_WAIT;
use crate::net::grpc::call::Next;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::message::encode;
use crate::rt::clock;
use crate::types::value::Value;

/// etcd sends 32 KiB at a time, so a client's limit on responses is raised to at least this.
const MIN_MESSAGE_LIMIT: usize = 64 << 10;

pub enum Received {
    /// `remaining` counts the bytes of the database that follow, without the digest.
    Chunk { bytes: Bytes, remaining: u64 },
    /// The endpoint that has sent everything, or the error of the call.
    End(Result<Arc<str>>),
}

/// Must run at a single endpoint, because another member cannot continue the stream.
pub struct Snapshot<'a>(pub &'a mpsc::Sender<Received>);

impl Procedure for Snapshot<'_> {
    fn describe(&self) -> String {
        "take a snapshot".to_owned()
    }

    fn policy(&self) -> Policy<'_> {
        Policy { length: Length::Unlimited, ..Policy::of(Effect::Read) }
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let max_response = attempt.api.config().max_body.max(MIN_MESSAGE_LIMIT);
            let purpose =
                Purpose { method: method::SNAPSHOT, needs_leader: false, max_response, phase: "during a snapshot" };
            let mut outdated = None;
            loop {
                attempt.login(outdated.as_ref()).await?;
                let mut stream = Stream::open(&attempt, purpose).await?;
                let mut has_begun = false;
                match self.receive(&attempt, &mut stream, max_response, &mut has_begun).await {
                    Err(AttemptError::Refused(refusal))
                        if outdated.is_none()
                            && stream.login.as_ref().is_some_and(|login| login.is_outdated(&refusal)) =>
                    {
                        outdated = stream.login;
                    }
                    // Another address would send its database from the start.
                    Err(AttemptError::Failed(failed)) if has_begun => {
                        return Err(AttemptError::Failed(Failed::Final(failed.into_error())));
                    }
                    result => return result.map(|()| Value::Nothing),
                }
            }
        })
    }
}

impl Snapshot<'_> {
    async fn receive(
        &self,
        attempt: &EndpointAttempt<'_>,
        stream: &mut Stream,
        limit: usize,
        has_begun: &mut bool,
    ) -> endpoint_attempt::Result<()> {
        let broken = |stream: &Stream, error| AttemptError::Failed(Failed::Unknown(stream.explain(attempt.api, error)));
        stream.send_only(encode(&SnapshotRequest {})?);
        loop {
            // A proxy answers PINGs in place of a member that hangs.
            let next = clock::timeout(MAX_WAIT, stream.next()).await.unwrap_or(Err(ConnectionError::Silent(MAX_WAIT)));
            let message = match next.map_err(|error| broken(stream, error))? {
                Next::Message(message) => message,
                Next::End(status) => return status.map_err(|refusal| attempt.refusal_error(refusal, Effect::Read)),
            };
            let chunk: SnapshotResponse =
                decode(attempt.endpoint.url(), method::SNAPSHOT, message, Effect::Read, limit)?;
            *has_begun = true;
            // The receiver reads until this task has ended.
            drop(self.0.send(Received::Chunk { bytes: chunk.blob, remaining: chunk.remaining_bytes }).await);
        }
    }
}

//! Receives a member's database as a stream of chunks.

use std::sync::Arc;

use bytes::Bytes;
use http::HeaderValue;

use crate::cluster::attempt::Failed;
use crate::common::error::{Effect, Error, Result};
use crate::net::exchange::within;
use crate::net::grpc::call::Call;
use crate::net::grpc::channel::{Channel, Sharing};
use crate::net::grpc::message::{MessageBuffer, encode};
use crate::net::grpc::request::GrpcRequest;
use crate::net::grpc::streaming::Next;
use crate::net::http_errors::timeout;
use crate::net::message::Target;
use crate::rt::clock;
use crate::rt::event_queue::EventQueue;
use crate::types::value::Value;
use crate::v3::endpoint_session::{self, EndpointSession, Interrupted, decode, grpc_target};
use crate::v3::messages::{SnapshotRequest, SnapshotResponse};
use crate::v3::method;
use crate::v3::procedure::{Procedure, ProcedureFuture};

/// etcd sends 32 KiB at a time, so a client's limit on responses is raised to at least this.
const MIN_MESSAGE_LIMIT: usize = 64 << 10;

pub enum Received {
    /// `remaining` counts the bytes of the database that follow, without the digest.
    Chunk { bytes: Bytes, remaining: u64 },
    /// The endpoint that has sent everything, or the error of the call.
    End(Result<Arc<str>>),
}

/// Must run at a single endpoint, because another member cannot continue the stream.
pub struct Snapshot<'a>(pub &'a EventQueue<Received>);

impl Procedure for Snapshot<'_> {
    fn is_lengthy(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, session: EndpointSession<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let mut outdated = None;
            loop {
                let login = session.login(outdated.as_ref()).await?;
                match self.receive(&session, login.as_ref().and_then(|login| login.token()).cloned()).await {
                    Err(Interrupted::Refused(refusal))
                        if outdated.is_none() && login.as_ref().is_some_and(|login| login.is_outdated(&refusal)) =>
                    {
                        outdated = login;
                    }
                    result => return result.map(|()| Value::Nothing),
                }
            }
        })
    }
}

impl Snapshot<'_> {
    async fn receive(&self, session: &EndpointSession<'_>, token: Option<HeaderValue>) -> endpoint_session::Result<()> {
        let target = grpc_target(session.endpoint, method::SNAPSHOT);
        let failed = |error: Error| Interrupted::Failed(Failed::Unknown(error));
        let broken =
            |error| failed(session.api.caller.session().explain_grpc_error(error, &target, "during a snapshot"));
        let channel = connect(session, &target).await.map_err(failed)?;
        session.progress.start_sending(channel.byte_counts());

        let limit = session.api.config().max_body.max(MIN_MESSAGE_LIMIT);
        let request = GrpcRequest::read(method::SNAPSHOT, encode(&SnapshotRequest {})?, token);
        let mut call = Call::start(channel, GrpcRequest { is_streaming: true, ..request }, limit);
        call.end_request();
        let mut incoming = MessageBuffer::default();
        loop {
            let message = match call.next(&mut incoming, limit).await.map_err(broken)? {
                Next::Message(message) => message,
                Next::End(status) => return status.map_err(|refusal| session.interruption(refusal, Effect::Read)),
            };
            let weight = message.len();
            let chunk: SnapshotResponse =
                decode(session.endpoint.url(), method::SNAPSHOT, message, Effect::Read, limit)?;
            self.0.add(Received::Chunk { bytes: chunk.blob, remaining: chunk.remaining_bytes }, weight).await;
        }
    }
}

/// Opens a connection for the snapshot alone, so that it delays no other call.
async fn connect(session: &EndpointSession<'_>, target: &Target) -> Result<Arc<Channel>> {
    let (network, started) = (session.api.caller.session(), clock::now());
    let limit = session.budget.connect_limit(started, started);
    let until = session.budget.connect_until(limit);
    let connected = within(limit, Box::pin(network.connector.connect_grpc(target, until, Sharing::OneTask))).await;
    let channel = connected.map_err(|limit| timeout(target, limit, started, "connecting"))??;
    if let Some(cluster) = target.cluster {
        network.check_cluster_id_by_grpc(&channel, cluster, target, session.budget, started).await?;
    }
    Ok(channel)
}

//! Reads the rest of a large scan from etcd 3.7's RangeStream, for which etcd counts no keys, and builds the next chunk
//! while it sends the last.
//!
//! The stream only makes a scan faster. Whatever goes wrong with it, the scan goes on with requests from the same key, and
//! those fail over and report errors.

use std::time::Duration;

use bytes::Bytes;

use super::cursor::Cursor;
use super::is_page;
use crate::cluster::call::unless_interrupted;
use crate::common::error::Result;
use crate::net::cluster_check::OwnCluster;
use crate::net::deadline::{Budget, MAX_SHARE};
use crate::net::grpc::call::Next;
use crate::net::grpc::channel::Sharing;
use crate::net::grpc::request::GrpcRequest;
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::types::kv::KvCall;
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::options::Query;
use crate::types::kv::response::{KvResponse, PartKind, Responder};
use crate::v3::Api;
use crate::v3::endpoint_attempt::EndpointAttempt;
use crate::v3::kv::KvRequest;
use crate::v3::kv::decode::Decoder;
use crate::v3::sizer::PAGE_KEYS;
use crate::v3::stream::{Purpose, Stream};
use crate::v3::wire::method;
use crate::v3::wire::reader::{Field, Reader};

#[derive(Default)]
pub enum Streaming {
    #[default]
    NotYet,
    Open(Box<RangeStream>),
    Over,
}

pub struct RangeStream {
    grpc: Stream,
    responder: Responder,
}

/// Returns the next keys of the scan, or None if a request has to fetch them. `time` is what the call has left.
pub async fn next(api: &Api, cursor: &mut Cursor, time: Option<Duration>) -> Result<Option<KvResponse>> {
    let streaming = std::mem::replace(&mut cursor.streaming, Streaming::Over);
    let reading = async {
        let mut stream = match streaming {
            Streaming::Open(stream) => stream,
            _ => open(api, cursor).await?,
        };
        let keys = stream.read(api, cursor).await?;
        Some((stream, keys))
    };
    let patience = time.map_or(MAX_SHARE, |time| MAX_SHARE.min(time / 3));
    let read =
        unless_interrupted(api.caller.context.as_ref(), &api.cluster().closed, clock::timeout(patience, reading));
    let Ok(Some((stream, keys))) = read.await? else {
        api.config().log.debug(format_args!("a scan goes on without RangeStream"));
        return Ok(None);
    };
    api.caller.trace.iter().for_each(|trace| trace.record(1, Some(stream.grpc.endpoint().shared_url())));
    cursor.streaming = Streaming::Open(stream);
    Ok(Some(keys))
}

async fn open(api: &Api, cursor: &Cursor) -> Option<Box<RangeStream>> {
    let (api, endpoints) = (&api.with_caller(api.caller.unbounded()), api.cluster().ring.current());
    let endpoint = &endpoints.pick(&[])?;
    let (credentials, budget, progress) =
        (api.cluster().credentials_at(endpoint), &Budget::for_one_member(MAX_SHARE), &Progress::default());
    let attempt = EndpointAttempt { api, endpoint, credentials: credentials.as_ref(), budget, progress };
    let max_response = api.config().max_body;
    let purpose = Purpose { method: method::RANGE_STREAM, needs_leader: false, max_response, phase: "during a scan" };
    // Its chunks would hold up others on a shared connection.
    let mut grpc =
        Stream::open(&attempt, purpose).await.ok().filter(|grpc| grpc.channel().sharing() == Sharing::OneTask)?;

    let (range, query) = cursor.rest();
    let get = Operation { action: Action::Get(query), range, value: b"" };
    let encode =
        |get| KvRequest::new(&KvCall::Single(get), &api.config().namespace).ok().map(|request| request.message);
    // Only the last chunk tells its cluster and member.
    let count = encode(get.on_same_key(Action::Get(Query { count_only: true, ..query })))?;
    let token = grpc.login.as_ref().and_then(|login| login.token()).cloned();
    let counted = grpc.ask(GrpcRequest::read(method::RANGE, count, token), max_response).await.ok()?.ok()?;
    let responder = decode(api, counted).filter(|count| count.responder.cluster_id == cursor.cluster_id)?.responder;

    grpc.send_only(encode(Operation { action: get.action, range: cursor.rest().0, value: b"" })?);
    Some(Box::new(RangeStream { grpc, responder }))
}

impl RangeStream {
    async fn read(&mut self, api: &Api, cursor: &Cursor) -> Option<KvResponse> {
        let is_endpoint = api.caller.cluster.has_endpoint(self.grpc.endpoint().origin());
        if !is_endpoint || self.grpc.has_former_user() {
            return None;
        }
        let Next::Message(message) = self.grpc.next().await.ok()? else { return None };
        // With a high --max-request-bytes, etcd's chunks outgrow a page.
        let fits = |chunk: &KvResponse| chunk.root.entries.len() as u64 <= PAGE_KEYS;
        let chunk = decode_chunk(api, message).filter(|chunk| fits(chunk) && is_page(&cursor.rest().0, chunk))?;
        Some(KvResponse { responder: self.responder, ..chunk })
    }
}

/// A `RangeStreamResponse` has a `RangeResponse` as its only field. That has a header only in the last chunk.
fn decode_chunk(api: &Api, message: Bytes) -> Option<KvResponse> {
    let (1, Field::Delimited(inner)) = Reader::new(&message)?.field()? else { return None };
    let span = inner.span();
    let inner = message.slice(span.start as usize..span.end());
    // The decoder writes into the buffer, and would copy one that is shared.
    drop(message);
    let mut chunk = decode(api, inner)?;
    chunk.root.more |= chunk.root.revision == 0;
    Some(chunk)
}

fn decode(api: &Api, message: Bytes) -> Option<KvResponse> {
    Decoder::new(api.config().namespace.prefix(), api.config().max_body).decode(message, PartKind::Get, 0).ok()
}

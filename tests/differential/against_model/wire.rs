//! A small blocking gRPC client, which shows every message as the server has sent it.

use std::fmt::Debug;
use std::time::Duration;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use etcd_test_simulation::etcd::messages::*;
use h2::client::{Builder, Connection, ResponseFuture, SendRequest};
use h2::{RecvStream, SendStream};
use http::HeaderMap;
use prost::Message;
use tokio::io::{AsyncRead, AsyncWrite};

use crate::server::Server;

/// Only a server that will never answer takes this long.
const PATIENCE: Duration = Duration::from_secs(60);
/// So wide that no server has to wait for this client.
const WINDOW: u32 = 1 << 30;
/// The flag for compression, and the length.
const PREFIX_LEN: usize = 5;

/// The code and the message with which a call has ended.
pub(crate) type Status = (String, String);

pub(crate) async fn handshake<S: AsyncRead + AsyncWrite + Unpin>(socket: S) -> (SendRequest<Bytes>, Connection<S>) {
    let mut builder = Builder::new();
    builder.initial_window_size(WINDOW).initial_connection_window_size(WINDOW);
    builder.handshake(socket).await.expect("HTTP/2")
}

#[derive(Clone)]
pub(crate) struct Wire<'a> {
    pub(crate) server: &'a Server<'a>,
    sender: SendRequest<Bytes>,
    token: Option<String>,
}

impl<'a> Wire<'a> {
    pub(crate) fn connect(server: &'a Server<'a>) -> Wire<'a> {
        Wire { server, sender: server.connect(), token: None }
    }

    pub(crate) fn with_token(&self, token: Option<&str>) -> Wire<'a> {
        Wire { token: token.map(str::to_owned), ..self.clone() }
    }

    /// The method is named with its service, as in "KV/Range".
    pub(crate) fn open(&self, method: &str) -> Stream<'a> {
        let request = http::Request::post(format!("http://etcd/etcdserverpb.{method}"));
        let request = request.header("content-type", "application/grpc").header("te", "trailers");
        let request = self.token.iter().fold(request, |request, token| request.header("token", token));
        let ready = self.server.wait(PATIENCE, self.sender.clone().ready()).expect("room for a stream");
        let opened = ready.expect("a connection").send_request(request.body(()).expect("a request"), false);
        let (head, outgoing) = opened.expect("a stream");
        Stream { server: self.server, outgoing, head, body: None, buffer: BytesMut::new() }
    }

    /// Sends the only message of a call.
    pub(crate) fn begin(&self, method: &str, request: &impl Message) -> Stream<'a> {
        let mut stream = self.open(method);
        stream.outgoing.send_data(frame(request), true).expect("an open stream");
        stream
    }

    pub(crate) fn call<R: Message + Default>(&self, method: &str, request: &impl Message) -> Result<R, Status> {
        self.begin(method, request).receive()
    }

    /// Makes a call whose whole answer must be the same on both servers.
    pub(crate) fn compare<R: Message + Default + Debug>(&self, method: &str, request: &(impl Message + Debug)) {
        self.server.note((method, request), self.call::<R>(method, request));
    }

    /// Returns the revision.
    pub(crate) fn put(&self, key: &'static str, value: impl Into<Bytes>, lease: i64) -> i64 {
        let put = PutRequest { key: key.into(), value: value.into(), lease, ..PutRequest::default() };
        self.call::<PutResponse>("KV/Put", &put).expect("a put").header.expect("a header").revision
    }

    /// Returns when the history is gone.
    pub(crate) fn compact(&self, revision: i64) {
        self.compare::<CompactionResponse>("KV/Compact", &CompactionRequest { revision, physical: true });
    }

    pub(crate) fn log_in(&self, name: &str, password: &str) -> Result<String, Status> {
        let request = AuthenticateRequest { name: name.into(), password: password.into() };
        self.call::<AuthenticateResponse>("Auth/Authenticate", &request).map(|response| response.token)
    }
}

pub(crate) struct Stream<'a> {
    server: &'a Server<'a>,
    outgoing: SendStream<Bytes>,
    head: ResponseFuture,
    body: Option<RecvStream>,
    buffer: BytesMut,
}

impl Stream<'_> {
    pub(crate) fn send(&mut self, message: &impl Message) {
        self.outgoing.send_data(frame(message), false).expect("an open stream");
    }

    pub(crate) fn receive<R: Message + Default>(&mut self) -> Result<R, Status> {
        self.receive_within(PATIENCE).expect("an answer")
    }

    pub(crate) fn receive_within<R: Message + Default>(&mut self, limit: Duration) -> Option<Result<R, Status>> {
        Some(self.server.wait(limit, self.read())?.map(decode_without_ids))
    }

    async fn read(&mut self) -> Result<Bytes, Status> {
        if self.body.is_none() {
            let (head, body) = (&mut self.head).await.expect("a response").into_parts();
            if head.headers.contains_key("grpc-status") {
                return Err(status(&head.headers));
            }
            self.body = Some(body);
        }
        let body = self.body.as_mut().expect("a body");
        loop {
            let length = self.buffer.get(1..PREFIX_LEN).map(|mut prefix| PREFIX_LEN + prefix.get_u32() as usize);
            if let Some(length) = length.filter(|length| self.buffer.len() >= *length) {
                return Ok(self.buffer.split_to(length).freeze().slice(PREFIX_LEN..));
            }
            let Some(data) = body.data().await else {
                return Err(status(&body.trailers().await.expect("the end").expect("trailers")));
            };
            let data = data.expect("data");
            body.flow_control().release_capacity(data.len()).expect("a wider window");
            self.buffer.extend_from_slice(&data);
        }
    }
}

fn frame(message: &impl Message) -> Bytes {
    let mut bytes = vec![0];
    bytes.put_u32(message.encoded_len() as u32);
    message.encode(&mut bytes).expect("room for a message");
    bytes.into()
}

fn status(headers: &HeaderMap) -> Status {
    let text = |name| headers.get(name).map_or("", |value| value.to_str().expect("text")).to_owned();
    (text("grpc-status"), text("grpc-message"))
}

/// Each cluster has its own ids and terms, so a header only keeps whether they are set. It is every response's field 1.
fn decode_without_ids<R: Message + Default>(bytes: Bytes) -> R {
    let mut response = R::decode(bytes.clone()).expect("a response");
    let header = AuthDoneResponse::decode(bytes).expect("a response").header.map(|header| ResponseHeader {
        cluster_id: header.cluster_id.min(1),
        member_id: header.member_id.min(1),
        raft_term: header.raft_term.min(1),
        ..header
    });
    response.merge(&*AuthDoneResponse { header }.encode_to_vec()).expect("a header");
    response
}

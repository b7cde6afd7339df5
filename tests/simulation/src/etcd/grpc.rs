//! gRPC over the crate h2: the connections of a member, and the messages of one call.

use std::future::{pending, poll_fn};
use std::rc::Rc;
use std::time::Duration;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use futures_lite::FutureExt;
use h2::server::{Connection, SendResponse};
use h2::{RecvStream, SendStream};
use http::{HeaderMap, HeaderValue, Response};
use prost::Message;

use super::refusal::{Refusal, Result};
use super::service::Call;
use super::{Etcd, GRPC_OVERHEAD_BYTES, MAX_REQUEST_BYTES, Request, Rules, Treatment};
use crate::machine;
use crate::network::{self, Host, Socket};
use crate::trace::{self, Level};

/// The flag for compression, and the length.
const PREFIX_LEN: usize = 5;
/// grpc-go lets its windows grow to about this on a fast link.
pub const WINDOW: u32 = 1 << 20;
/// `defaultWriteQuota` of grpc-go: a stream's next message waits while so much is unsent.
pub const WRITE_QUOTA: usize = 64 << 10;
/// h2 forgets a reset stream after some real time, which must not happen during a run.
pub const FOR_EVER: Duration = Duration::from_secs(1 << 24);

/// The server's side of HTTP/2. None if the client speaks something else.
pub async fn handshake(socket: Socket, max_streams: Option<u32>) -> Option<Connection<Socket, Bytes>> {
    let mut builder = h2::server::Builder::new();
    builder.initial_window_size(WINDOW).initial_connection_window_size(WINDOW).max_send_buffer_size(WRITE_QUOTA);
    builder.reset_stream_duration(FOR_EVER).max_concurrent_reset_streams(usize::MAX);
    builder.max_pending_accept_reset_streams(usize::MAX).max_local_error_reset_streams(None);
    if let Some(max) = max_streams {
        builder.max_concurrent_streams(max);
    }
    builder.handshake(socket).await.ok()
}

/// Waits until the stream's earlier data has left, or the stream has ended.
pub async fn wait_for_room(stream: &mut SendStream<Bytes>) {
    stream.reserve_capacity(1);
    while stream.capacity() == 0 && matches!(poll_fn(|context| stream.poll_capacity(context)).await, Some(Ok(_))) {}
}

impl Etcd {
    pub(super) fn listen(self: &Rc<Self>, member: usize) {
        let etcd = self.clone();
        network::listen(Host::Member(member), move |socket| {
            etcd.process(member).spawn(etcd.clone().serve_connection(member, socket));
        });
    }

    async fn serve_connection(self: Rc<Self>, member: usize, socket: Socket) {
        let (from, number) = (socket.peer(), socket.connection());
        self.changed.wait_until(|| self.member(member).is_ready).await;
        if matches!(&socket.first_bytes(3).await[..], b"GET" | b"PUT" | b"POS" | b"DEL") {
            return self.serve_http(member, socket).await;
        }
        // The proxy of the model has one connection to each member, and could not serve a client with few streams on it.
        let Rules { max_streams, max_age_ms, .. } =
            if from == Host::Front { Rules::default() } else { self.rules.get() };
        let Some(mut connection) = handshake(socket, max_streams).await else { return };
        let mut old_age = max_age_ms.map(|ms| Box::pin(machine::sleep(Duration::from_millis(ms))));
        let mut has_said_goodbye = false;
        let mut accept = |context: &mut std::task::Context<'_>| {
            if !has_said_goodbye
                && (self.draining.poll(context, self.member(member).is_draining.then_some(())).is_ready()
                    || old_age.as_mut().is_some_and(|timer| timer.poll(context).is_ready()))
            {
                has_said_goodbye = true;
                connection.graceful_shutdown();
            }
            connection.poll_accept(context)
        };
        while let Some(Ok((request, respond))) = poll_fn(&mut accept).await {
            let (head, body) = request.into_parts();
            let text = |name| head.headers.get(name).and_then(|value| value.to_str().ok()).map(str::to_owned);
            let method: Rc<str> = head.uri.path().rsplit('/').next().unwrap_or_default().into();
            let call =
                Call { etcd: self.clone(), member, token: text("token"), needs_leader: text("hasleader").is_some() };
            let template =
                Request { at: machine::now(), member, from, connection: number, method, message: Bytes::new() };
            let mut incoming = Incoming { etcd: self.clone(), template, body, buffer: BytesMut::new() };
            machine::spawn(async move {
                let mut outgoing = Outgoing { respond, stream: None };
                let status = call.serve(&incoming.template.method.clone(), &mut incoming, &mut outgoing).await;
                outgoing.finish(status);
            });
        }
    }
}

/// The messages of the client.
pub(super) struct Incoming {
    etcd: Rc<Etcd>,
    template: Request,
    body: RecvStream,
    buffer: BytesMut,
}

impl Incoming {
    /// None after the last one.
    pub(super) async fn next(&mut self) -> Result<Option<Bytes>> {
        while let Some(message) = self.read_message().await? {
            let request = Request { at: machine::now(), message: message.clone(), ..self.template.clone() };
            let Request { member, connection, ref method, .. } = request;
            trace::write(Level::Detail, format_args!("member {member} reads {method} from connection {connection}"));
            let treatment = self.etcd.interceptor.borrow_mut().as_mut().map(|interceptor| interceptor(&request));
            self.etcd.requests.borrow_mut().push(request);
            match treatment.unwrap_or(Treatment::Serve) {
                Treatment::Serve => {}
                Treatment::ServeAfter(delay) => machine::sleep(delay).await,
                Treatment::ServeInstead(other) => return Ok(Some(other)),
                Treatment::Ignore if self.body.is_end_stream() => pending().await,
                Treatment::Ignore => continue,
                Treatment::Refuse(refusal) => return Err(refusal),
            }
            return Ok(Some(message));
        }
        Ok(None)
    }

    async fn read_message(&mut self) -> Result<Option<Bytes>> {
        loop {
            if let Some(mut prefix) = self.buffer.get(1..PREFIX_LEN) {
                let (size, limit) = (prefix.get_u32() as usize, MAX_REQUEST_BYTES + GRPC_OVERHEAD_BYTES);
                if size > limit {
                    return Err(Refusal::beyond_grpc_limit(size, limit));
                }
                let length = PREFIX_LEN + size;
                if self.buffer.len() >= length {
                    return Ok(Some(self.buffer.split_to(length).freeze().slice(PREFIX_LEN..)));
                }
            }
            let Some(data) = self.body.data().await else { return Ok(None) };
            let data = data.map_err(|_| Refusal::CANCELED)?;
            _ = self.body.flow_control().release_capacity(data.len());
            self.buffer.extend_from_slice(&data);
        }
    }
}

pub(super) fn decode<M: Message + Default>(message: Bytes) -> Result<M> {
    M::decode(message).map_err(|_| Refusal::MALFORMED)
}

pub(super) fn encode(message: &impl Message) -> Bytes {
    let length = message.encoded_len();
    let mut bytes = Vec::with_capacity(PREFIX_LEN + length);
    bytes.put_u8(0);
    bytes.put_u32(length as u32);
    message.encode_raw(&mut bytes);
    bytes.into()
}

/// The messages of the member.
pub(super) struct Outgoing {
    respond: SendResponse<Bytes>,
    /// grpc-go sends the head with the first message.
    stream: Option<SendStream<Bytes>>,
}

impl Outgoing {
    pub(super) async fn send(&mut self, encoded: Bytes) -> Result<()> {
        let stream = match &mut self.stream {
            Some(stream) => {
                wait_for_room(stream).await;
                stream
            }
            None => self.stream.insert(self.respond.send_response(head(), false).map_err(|_| Refusal::CANCELED)?),
        };
        stream.send_data(encoded, false).map_err(|_| Refusal::CANCELED)
    }

    /// Ends `work` when the client cancels the call.
    pub(super) async fn unless_cancelled<T>(&mut self, work: impl Future<Output = Result<T>>) -> Result<T> {
        work.or(poll_fn(|context| self.respond.poll_reset(context).map(|_| Err(Refusal::CANCELED)))).await
    }

    fn finish(mut self, status: Result<()>) {
        let mut trailers = HeaderMap::new();
        trailers.insert("grpc-status", status.err().map_or(0, |refusal| refusal.grpc_code).into());
        trailers.insert("grpc-message", HeaderValue::from_static(status.err().map_or("", |refusal| refusal.message)));
        // The client may have gone.
        match &mut self.stream {
            Some(stream) => _ = stream.send_trailers(trailers),
            None => {
                let mut head = head();
                head.headers_mut().extend(trailers);
                _ = self.respond.send_response(head, true);
            }
        }
    }
}

fn head() -> Response<()> {
    let mut head = Response::new(());
    head.headers_mut().insert("content-type", HeaderValue::from_static("application/grpc"));
    head
}

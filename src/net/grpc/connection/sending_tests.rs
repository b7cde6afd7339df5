//! Random calls against the server of the crate h2, which enforces windows, stream limits and stream states. Both
//! sides run on the test's thread, so a seed repeats a run.

use std::pin::{Pin, pin};
use std::task::{Context, Poll, Waker};

use fastrand::Rng;
use h2::server::{Builder, SendResponse};
use tokio::io::{AsyncRead, AsyncWrite, DuplexStream, ReadBuf};

use super::*;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::message::{self, PREFIX_LEN};

fn context() -> Context<'static> {
    Context::from_waker(Waker::noop())
}

async fn echo(request: http::Request<h2::RecvStream>, mut respond: SendResponse<Bytes>) -> Result<(), h2::Error> {
    assert_eq!(request.uri(), "http://etcd.test/test.Echo/Echo");
    let mut head = http::Response::new(());
    head.headers_mut().extend(request.headers().get("token").map(|token| (http::header::ETAG, token.clone())));
    let (mut body, mut response) = (request.into_body(), respond.send_response(head, false)?);
    while let Some(data) = body.data().await.transpose()? {
        body.flow_control().release_capacity(data.len())?;
        response.send_data(data, false)?;
    }
    response.send_trailers([(http::HeaderName::from_static("grpc-status"), 0.into())].into_iter().collect())
}

async fn serve(builder: Builder, socket: DuplexStream) {
    let (mut server, mut calls) = (builder.handshake(socket).await.expect("a preface"), Vec::new());
    std::future::poll_fn(|context| {
        while let Poll::Ready(accepted) = server.poll_accept(context) {
            let (request, respond) = accepted.expect("an open connection").expect("valid HTTP/2");
            calls.push(Box::pin(echo(request, respond)));
        }
        calls.retain_mut(|call| call.as_mut().poll(context).is_pending());
        Poll::Pending
    })
    .await
}

struct Client {
    connection: Connection,
    socket: DuplexStream,
    outgoing: Vec<u8>,
    incoming: Vec<u8>,
}

impl Client {
    /// Writes and reads a random number of bytes.
    fn transfer(&mut self, random: &mut Rng) {
        let [to_write, to_read] = [random.u8(..18), random.u8(..18)].map(|bits| random.usize(1..=1 << bits));
        if self.outgoing.is_empty() {
            self.connection.write(&mut self.outgoing, 0, Instant::now());
        }
        let piece = &self.outgoing[..to_write.min(self.outgoing.len())];
        if let Poll::Ready(written) = Pin::new(&mut self.socket).poll_write(&mut context(), piece) {
            self.outgoing.drain(..written.expect("an open connection"));
        }
        let mut space = Vec::with_capacity(to_read);
        let mut buffer = ReadBuf::uninit(space.spare_capacity_mut());
        let _ = Pin::new(&mut self.socket).poll_read(&mut context(), &mut buffer);
        self.incoming.extend_from_slice(buffer.filled());
        let length = self.connection.receive(&self.incoming, Instant::now());
        self.incoming.drain(..length);
        self.connection.check_counts();
    }
}

struct Call {
    id: u32,
    message: Bytes,
    streamed: Vec<u8>,
    steps_until_cancel: Option<u32>,
}

impl Call {
    fn start(connection: &mut Connection, max_len: usize, random: &mut Rng) -> Call {
        let pattern: Vec<u8> = (0..7).map(|_| random.u8(..)).collect();
        let length = random.usize(..max_len) >> [0, 4, 12][random.usize(..3)];
        let (message, is_streaming) = (message::encode(&pattern.repeat(length / 7)).expect("memory"), random.bool());
        let id = connection.call(message.clone(), is_streaming);
        if is_streaming {
            connection.send_more(id, Some(message.clone()));
            connection.send_more(id, None);
        }
        if random.u8(..40) == 0 {
            // It needs CONTINUATION frames in both directions.
            connection.stream(id).expect("a stream").request.token = "Z".repeat(17_000).parse().ok();
        }
        let steps_until_cancel = (random.u8(..4) == 0).then(|| random.u32(..30));
        Call { id, message, streamed: Vec::new(), steps_until_cancel }
    }

    /// When the call is over, returns whether it was answered.
    fn step(&mut self, connection: &mut Connection) -> Option<bool> {
        while let Some(mut piece) = connection.take_piece(self.id) {
            self.streamed.append(&mut piece);
        }
        if self.steps_until_cancel == Some(0) {
            return connection.remove(self.id).map(|_| false);
        }
        self.steps_until_cancel = self.steps_until_cancel.map(|steps| steps - 1);
        connection.stream(self.id)?.ending.as_ref()?;
        let mut stream = connection.remove(self.id)?;
        match &stream.ending {
            Some(Err(ConnectionError::NotTaken(_))) if stream.started_at_byte.is_none() => return Some(false),
            Some(Ok(Ok(()))) if stream.request.is_streaming => assert!(self.streamed == self.message.repeat(2)),
            _ => assert!(stream.take_response().expect("a response") == Ok(self.message.slice(PREFIX_LEN..))),
        }
        Some(true)
    }
}

/// Returns the number of answered calls.
fn run(seed: u64) -> usize {
    let (mut random, mut builder) = (Rng::with_seed(seed), Builder::new());
    let window = [7, 1000, 65_535, 1 << 20][random.usize(..4)];
    builder
        .initial_window_size(window)
        .initial_connection_window_size(random.u32(65_535..200_000))
        .header_table_size([0, 100, 4096, 65_536][random.usize(..4)])
        .max_concurrent_streams(random.u32(1..12));
    let (socket, other_end) = tokio::io::duplex(100_000);
    let mut server = pin!(serve(builder, other_end));
    let mut client = Client { connection: Connection::for_test(), socket, outgoing: Vec::new(), incoming: Vec::new() };
    let (mut calls, mut to_start, mut answered) = (Vec::new(), 16, 0);
    for _ in 0..100_000 {
        let odds = if client.connection.is_full() { 100 } else { 3 };
        if to_start > 0 && random.u8(..odds) == 0 {
            calls.push(Call::start(&mut client.connection, 600_000.min(10 * window as usize), &mut random));
            to_start -= 1;
        }
        client.transfer(&mut random);
        assert!(server.as_mut().poll(&mut context()).is_pending());
        calls.retain_mut(|call| {
            let result = call.step(&mut client.connection);
            answered += usize::from(result == Some(true));
            result.is_none()
        });
        if to_start == 0 && calls.is_empty() {
            assert!(!client.connection.is_retired());
            return answered;
        }
    }
    panic!("the calls are stuck");
}

#[test]
fn h2_echoes_random_calls() {
    let run = |seed| std::panic::catch_unwind(|| run(seed)).unwrap_or_else(|_| panic!("seed {seed} fails"));
    let answered: usize = (0..60).map(run).sum();
    assert!(answered > 500, "{answered} calls were answered");
}

#[test]
fn no_request_precedes_the_acknowledgement_of_the_servers_settings() {
    let (mut connection, now) = (Connection::for_test(), Instant::now());
    connection.call("request", false);
    connection.write(&mut Vec::new(), 0, now);
    let mut settings = Vec::new();
    frame::write(&mut settings, kind::SETTINGS, 0, 0, &[]);
    connection.receive(&settings, now);
    let kinds: Vec<_> = connection.take_frames(now).into_iter().map(|(kind, ..)| kind).collect();
    assert_eq!(kinds, [kind::SETTINGS, kind::HEADERS, kind::DATA]);
}

//! Tests the result of a call for each kind of server behaviour.

#![allow(clippy::disallowed_methods)]

use std::net::SocketAddr;
use std::time::Duration;

use etcd_test_support::scripted_grpc::frame::{Frame, PING, SETTINGS};
use etcd_test_support::{Gate, GrpcReply, ScriptedGrpc};
use tokio::net::TcpStream;

use super::*;
use crate::common::error::Effect;
use crate::net::grpc::channel::{Availability, Sharing};
use crate::net::grpc::request::Authority;
use crate::net::grpc::status::Code;
use crate::net::idle::IDLE_TIMEOUT;
use crate::net::socket;

const MAX_SIZE: usize = 1 << 20;
const REFUSED: u32 = 7;

fn run<T>(future: impl Future<Output = T>) -> T {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
    let limited = async { tokio::time::timeout(Duration::from_secs(30), future).await.expect("no end within 30 s") };
    runtime.block_on(limited)
}

async fn try_to_open(address: SocketAddr) -> Result<Arc<Channel>, ConnectionError> {
    let stream = socket::Stream::Plain(TcpStream::connect(address).await.expect("connected").into());
    let host = http::uri::Authority::from_static("h");
    let authority = Authority { host, is_encrypted: false, headers: None, has_eavesdropper: false };
    Channel::open(socket::Socket::new(stream), authority, Sharing::Calls).await
}

async fn open(address: SocketAddr) -> Arc<Channel> {
    try_to_open(address).await.expect("the settings")
}

/// Sends a write. Also returns whether it may have been processed.
async fn write(channel: &Arc<Channel>, message: impl Into<Bytes>) -> (CallResult, bool) {
    let request = GrpcRequest::read("/etcdserverpb.KV/Txn", message.into(), None);
    let mut call = Call::start(channel.clone(), GrpcRequest { effect: Effect::OneShotWrite, ..request }, MAX_SIZE);
    (std::future::poll_fn(|context| call.poll_response(context)).await, call.close())
}

async fn call(channel: &Arc<Channel>, message: impl Into<Bytes>) -> CallResult {
    write(channel, message).await.0
}

/// Returns the result of a first call that gets `reply`, and whether the connection is reusable.
fn call_with_reply(reply: GrpcReply) -> (CallResult, bool) {
    let server = ScriptedGrpc::always(reply);
    run(async {
        let channel = open(server.address()).await;
        let result = call(&channel, b"question".to_vec()).await;
        (result, channel.availability(false, Instant::now()) == Availability::Free)
    })
}

fn refused(code: u32, message: &str) -> Result<Bytes, Refusal> {
    Err(Refusal::new(Code(code), message))
}

#[test]
fn an_answer_comes_whatever_is_said_beside_it() {
    let large = vec![b'x'; MAX_SIZE];
    for (reply, expected) in [
        (GrpcReply::message(b"yes"), Ok(Bytes::from_static(b"yes"))),
        (GrpcReply::message(&large), Ok(Bytes::from(large.clone()))),
        (GrpcReply::refusal(14, "etcdserver: no leader, 100%"), refused(14, "etcdserver: no leader, 100%")),
        (GrpcReply::head().status(5, "behind the head"), refused(5, "behind the head")),
        (GrpcReply::head().piece(b"\0\0\0").piece(b"\0\x02a").piece(b"b").status(0, ""), Ok(Bytes::from_static(b"ab"))),
        (
            GrpcReply::silence()
                .frame(Frame::new(PING, 0, 0, [7; 8]))
                .headers(0, &[(":status", "103")])
                .frame(Frame::new(SETTINGS, 0, 0, []))
                .headers(0, &[(":status", "200")])
                .frame(Frame::new(PING, 0, 0, [7; 8]))
                .data(b"yes")
                .status(0, ""),
            Ok(Bytes::from_static(b"yes")),
        ),
    ] {
        let (result, stays_open) = call_with_reply(reply);
        assert!(result.is_ok_and(|result| result == expected) && stays_open, "{expected:?}");
    }
}

#[test]
fn what_the_server_says_that_it_did_not_take_is_known() {
    let result = call_with_reply(GrpcReply::go_away_without_it()).0;
    assert!(matches!(&result, Err(ConnectionError::NotTaken(_))), "{result:?}");
    // Nobody can have applied a part of a write.
    let server = ScriptedGrpc::hasty(|_| Some(GrpcReply::reset_stream(REFUSED)), |_| GrpcReply::silence());
    let result = run(async { write(&open(server.address()).await, vec![b'x'; 16 << 20]).await });
    assert!(matches!(&result, (Err(ConnectionError::NotTaken(_)), false)), "{result:?}");
    // The GOAWAY precedes the end of the response, so the client has read it when the call returns.
    let (result, stays_open) = call_with_reply(GrpcReply::head().go_away_after_it().data(b"yes").status(0, ""));
    assert!(result.is_ok_and(|result| result.is_ok()) && !stays_open, "this call was taken, and no other will be");
}

#[test]
fn of_everything_else_nobody_knows_what_it_has_done() {
    const CANCELLED: u32 = 8;
    let gone = GrpcReply::silence().go_away_after_it();
    for reply in [
        GrpcReply::silence().close(),
        GrpcReply::silence().reset(),
        gone.clone().close(),
        gone.reset(),
        GrpcReply::reset_stream(CANCELLED),
        GrpcReply::reset_stream(REFUSED),
        GrpcReply::head().data(b"a whole message").status(5, "from a filter"),
        GrpcReply::head().close(),
        GrpcReply::head().data(b"a whole message").close(),
    ] {
        let result = call_with_reply(reply.clone()).0;
        assert!(
            matches!(&result, Err(ConnectionError::Socket(_) | ConnectionError::Reset(_))),
            "{reply:?}: {result:?}"
        );
    }
}

#[test]
fn nonsense_is_told_from_silence() {
    let status = |headers: &[(&str, &str)]| GrpcReply::head().headers(1, headers);
    let endless = ("x", &*"y".repeat(15_000));
    for reply in [
        GrpcReply::raw(b"nonsense, and more of it"),
        status(&[]),
        status(&[("grpc-status", "x")]),
        GrpcReply::head().data(b"one").data(b"two").status(0, ""),
        GrpcReply::head().piece(b"\x01\0\0\0\0").status(0, ""),
        GrpcReply::head().piece(b"\0\0\0\0\x09abc").status(0, ""),
        GrpcReply::silence().headers(0, &[(":status", "200"), endless, endless, endless, endless, endless]),
    ] {
        let result = call_with_reply(reply).0;
        assert!(matches!(&result, Err(ConnectionError::Malformed(_))), "{result:?}");
    }
    assert!(matches!(call_with_reply(GrpcReply::http_status(503)).0, Err(ConnectionError::HttpStatus(503))));
    assert!(matches!(call_with_reply(GrpcReply::http_status(404)).0, Err(ConnectionError::HttpOnly { .. })));
    assert!(matches!(call_with_reply(GrpcReply::message(&[0; MAX_SIZE + 1])).0, Err(ConnectionError::TooLarge(_))));
}

#[test]
fn a_server_that_speaks_http_1_has_understood_nothing() {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a listener");
    let address = listener.local_addr().expect("an address");
    let serving = std::thread::spawn(move || {
        use std::io::{Read, Write};
        let (mut stream, _) = listener.accept().expect("a connection");
        stream.read_exact(&mut [0; 24]).expect("the first words");
        stream.write_all(b"HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n").expect("written");
        stream
    });
    run(async {
        let error = try_to_open(address).await.err();
        assert!(matches!(&error, Some(ConnectionError::HttpOnly { .. })), "{error:?}");
    });
    serving.join().expect("no panic");
}

/// The server's window is 64 KiB, and it grants more as it reads.
#[test]
fn a_large_request_goes_on_while_the_answer_is_waited_for() {
    let server = ScriptedGrpc::by(|call| GrpcReply::message(&call.message().len().to_be_bytes()));
    let length = 8 << 20;
    let result = run(async { call(&open(server.address()).await, vec![b'x'; length]).await });
    // The server treats the first five bytes as the message prefix.
    assert_eq!(result.expect("an answer").expect("taken"), (length - 5).to_be_bytes().to_vec());
}

#[test]
fn a_refusal_is_heard_though_the_request_has_not_gone_out() {
    const NO_ERROR: u32 = 0;
    let refusal = GrpcReply::refusal(8, "too large");
    for ending in [
        refusal.clone(),
        refusal.clone().frame(Frame::new(3, 0, 1, NO_ERROR.to_be_bytes())),
        refusal.clone().close(),
        refusal.reset(),
    ] {
        let is_reset = format!("{ending:?}").contains("Reset");
        let server = ScriptedGrpc::hasty(move |_| Some(ending.clone()), |_| GrpcReply::silence());
        let result = run(async { call(&open(server.address()).await, vec![b'x'; 16 << 20]).await });
        // A TCP reset may discard data that was sent before it.
        let is_lost = is_reset && matches!(result, Err(ConnectionError::Socket(_)));
        assert!(is_lost || result.as_ref().is_ok_and(|result| *result == refused(8, "too large")), "{result:?}");
    }
}

#[test]
fn what_happened_in_a_rest_is_known_before_the_next_call() {
    let ping = Frame::new(PING, 0, 0, [7; 8]);
    let go_away = Frame::new(7, 0, 0, [0, 0, 0, 1, 0, 0, 0, 0]);
    let after_idle = |event: &dyn Fn(&ScriptedGrpc)| {
        let server = ScriptedGrpc::always(GrpcReply::message(b"yes"));
        run(async {
            let channel = open(server.address()).await;
            call(&channel, b"question".to_vec()).await.expect("an answer").expect("taken");
            event(&server);
            let (result, may_be_processed) = write(&channel, "question").await;
            assert_eq!(result.is_ok(), may_be_processed, "{result:?}");
            (result.is_ok(), server.calls().len() > 1, server.pongs())
        })
    };
    assert_eq!(after_idle(&|_| {}), (true, true, 0));
    assert_eq!(after_idle(&|server| server.say_to_idle(&ping)), (true, true, 1));
    let closed = |server: &ScriptedGrpc| assert_eq!(server.close_idle_connections(), 1);
    assert!(!after_idle(&closed).0);
    let pinged_and_closed = |server: &ScriptedGrpc| {
        server.say_to_idle(&ping);
        server.close_idle_connections();
    };
    assert!(!after_idle(&pinged_and_closed).0, "the end stands behind other news");
    assert!(!after_idle(&|server| server.say_to_idle(&go_away)).0);
}

#[test]
fn a_bandwidth_ping_costs_a_lone_call_no_write() {
    let ping = Frame::new(PING, 0, 0, [2, 4, 16, 16, 9, 14, 7, 7]);
    let server = ScriptedGrpc::by(move |call| match &call.body[..] {
        b"ping" => GrpcReply::silence().frame(ping.clone()).followed_by(GrpcReply::message(b"yes")),
        _ => GrpcReply::message(b"yes"),
    });
    run(async {
        let channel = open(server.address()).await;
        let mut written = Vec::new();
        for question in ["warm", "none", "ping"] {
            let before = channel.byte_counts().written();
            call(&channel, question).await.expect("an answer").expect("taken");
            written.push(channel.byte_counts().written() - before);
        }
        assert_eq!(written[1], written[2]);
    });
}

/// Timeouts are checked only between polls, so the task must yield even if there is always input.
#[test]
fn a_server_that_never_pauses_does_not_stop_the_clock() {
    let gate = Gate::new();
    let flood = GrpcReply::head().flood(Frame::new(PING, 0, 0, [7; 8]), &gate);
    let server = ScriptedGrpc::always(flood);
    run(async {
        let channel = open(server.address()).await;
        let waiting = tokio::time::timeout(Duration::from_millis(200), call(&channel, b"question".to_vec()));
        assert!(waiting.await.is_err(), "no answer");
    });
    gate.open();
}

/// Without a thread, no task closes it in time.
#[test]
fn a_channel_that_has_expired_takes_no_call() {
    let server = ScriptedGrpc::always(GrpcReply::message(b"yes"));
    run(async {
        let channel = open(server.address()).await;
        let ages = [Duration::ZERO, IDLE_TIMEOUT];
        let found = ages.map(|age| channel.availability(false, channel.used_at() + age));
        assert_eq!(found, [Availability::Free, Availability::Retired]);
    });
}

#[test]
fn a_write_that_is_dropped_before_the_task_has_sent_it_stays_unsent() {
    let server = ScriptedGrpc::always(GrpcReply::message(b"yes"));
    run(async {
        let channel = open(server.address()).await;
        let request = GrpcRequest::read("/etcdserverpb.KV/Txn", "cancelled".into(), None);
        assert!(!Call::start(channel.clone(), request, MAX_SIZE).close());
        call(&channel, "question").await.expect("an answer").expect("taken");
    });
    assert_eq!(server.calls().iter().map(|call| &call.body[..]).collect::<Vec<_>>(), [b"question"]);
}

#[test]
fn a_write_whose_time_has_passed_while_the_runtime_stood_still_stays_unsent() {
    let server = ScriptedGrpc::always(GrpcReply::message(b"yes"));
    run(async {
        let channel = open(server.address()).await;
        call(&channel, "question").await.expect("an answer").expect("taken");
        turn().await;
        let writing = tokio::spawn(async move {
            let mut call =
                Call::start(channel, GrpcRequest::read("/etcdserverpb.KV/Txn", "late".into(), None), MAX_SIZE);
            tokio::time::sleep(Duration::from_millis(20)).await;
            call.close()
        });
        // It runs after the write is queued and before the channel's task, as another call's log callback can.
        tokio::spawn(async { std::thread::sleep(Duration::from_millis(250)) });
        assert!(!writing.await.expect("no panic"), "it has left");
    });
}

/// An idle connection lasts for a minute, and there may be many.
#[test]
fn a_channel_that_rests_holds_nothing_of_its_last_request() {
    struct Owned(Arc<Vec<u8>>);
    impl AsRef<[u8]> for Owned {
        fn as_ref(&self) -> &[u8] {
            &self.0
        }
    }
    let value = Arc::new(vec![b'x'; 1 << 20]);
    let server = ScriptedGrpc::always(GrpcReply::message(b"yes"));
    run(async {
        let channel = open(server.address()).await;
        call(&channel, Bytes::from_owner(Owned(value.clone()))).await.expect("an answer").expect("taken");
        assert_eq!(Arc::strong_count(&value), 1);
    });
}

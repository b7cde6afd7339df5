//! What becomes of a call whatever the server does with it.

#![allow(clippy::disallowed_methods)]

use std::time::Duration;

use etcd_test_support::scripted_grpc::frame::{Frame, PING, SETTINGS};
use etcd_test_support::{Gate, GrpcReply, ScriptedGrpc};
use tokio::net::TcpStream;

use super::*;

const LARGEST: usize = 1 << 20;

type Told = Result<Result<Bytes, Refusal>, ConnectionError>;

fn run<T>(future: impl Future<Output = T>) -> T {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
    let limited = async { tokio::time::timeout(Duration::from_secs(30), future).await.expect("no end within 30 s") };
    runtime.block_on(limited)
}

async fn open(server: &ScriptedGrpc) -> Channel {
    let stream = TcpStream::connect(server.address()).await.expect("connected");
    Channel::open(Stream::Plain(stream.into())).await.expect("begun")
}

async fn call(channel: &mut Channel, message: Vec<u8>) -> Told {
    let head = http::Request::builder().method("POST").uri("http://h/etcdserverpb.KV/Txn").body(()).expect("a head");
    let mut answer = channel.send(head, message.into(), false).await?;
    answer.only(channel, LARGEST).await
}

/// What comes of the first call that gets this reply, and whether the connection carries another one.
fn told(reply: GrpcReply) -> (Told, bool) {
    let server = ScriptedGrpc::always(reply);
    run(async {
        let mut channel = open(&server).await;
        let told = call(&mut channel, b"question".to_vec()).await;
        (told, channel.rest() && channel.is_open(false).await)
    })
}

fn refused(code: u32, message: &str) -> Result<Bytes, Refusal> {
    Err(Refusal::new(Code(code), message))
}

#[test]
fn an_answer_comes_whatever_is_said_beside_it() {
    let large = vec![b'x'; LARGEST];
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
        let (told, stays_open) = told(reply);
        assert!(told.is_ok_and(|told| told == expected) && stays_open, "{expected:?}");
    }
}

#[test]
fn what_the_server_says_that_it_did_not_take_is_known() {
    const REFUSED: u32 = 7;
    for reply in [GrpcReply::go_away_without_it(), GrpcReply::reset_stream(REFUSED)] {
        let told = told(reply.clone()).0;
        assert!(matches!(&told, Err(ConnectionError::NotTaken(_))), "{reply:?}: {told:?}");
    }
    // The GOAWAY comes before the end of the answer, so the client has read it when the call returns.
    let (told, stays_open) = told(GrpcReply::head().go_away_after_it().data(b"yes").status(0, ""));
    assert!(told.is_ok_and(|told| told.is_ok()) && !stays_open, "this call was taken, and no other will be");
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
        GrpcReply::head().close(),
        GrpcReply::head().data(b"a whole message").close(),
    ] {
        let told = told(reply.clone()).0;
        assert!(matches!(&told, Err(ConnectionError::Socket(_) | ConnectionError::Reset(_))), "{reply:?}: {told:?}");
    }
}

#[test]
fn nonsense_is_told_from_silence() {
    let status = |headers: &[(&str, &str)]| GrpcReply::head().headers(1, headers);
    let pings = Frame::new(PING, 0, 0, [7; 8]).encode().repeat(70_000);
    let endless = ("x", &*"y".repeat(15_000));
    for reply in [
        GrpcReply::raw(b"nonsense, and more of it"),
        status(&[]),
        status(&[("grpc-status", "x")]),
        GrpcReply::head().data(b"one").data(b"two").status(0, ""),
        GrpcReply::head().piece(b"\x01\0\0\0\0").status(0, ""),
        GrpcReply::head().piece(b"\0\0\0\0\x09abc").status(0, ""),
        GrpcReply::silence().headers(0, &[(":status", "200"), endless, endless, endless, endless, endless]),
        GrpcReply::raw(pings),
    ] {
        let told = told(reply).0;
        assert!(matches!(&told, Err(ConnectionError::Malformed(_))), "{told:?}");
    }
    assert!(matches!(told(GrpcReply::http_status(503)).0, Err(ConnectionError::HttpStatus(503))));
    assert!(matches!(told(GrpcReply::http_status(404)).0, Err(ConnectionError::HttpAlone)));
    assert!(matches!(told(GrpcReply::message(&[0; LARGEST + 1])).0, Err(ConnectionError::TooLarge)));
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
        let stream = TcpStream::connect(address).await.expect("connected");
        let mut channel = Channel::open(Stream::Plain(stream.into())).await.expect("begun");
        let told = call(&mut channel, b"question".to_vec()).await;
        assert!(matches!(&told, Err(ConnectionError::HttpAlone)) && channel.byte_counts().written() == 0, "{told:?}");
    });
    serving.join().expect("no panic");
}

/// The server gives room for 64 KiB at a time, and for more as it reads.
#[test]
fn a_large_request_goes_on_while_the_answer_is_waited_for() {
    let server = ScriptedGrpc::by(|call| GrpcReply::message(&call.message().len().to_be_bytes()));
    let length = 8 << 20;
    let told = run(async { call(&mut open(&server).await, vec![b'x'; length]).await });
    // The prefix of the test's message is its own first bytes.
    assert_eq!(told.expect("an answer").expect("taken"), (length - 5).to_be_bytes().to_vec());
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
        let told = run(async { call(&mut open(&server).await, vec![b'x'; 16 << 20]).await });
        // A reset may overtake what was said before it.
        let is_lost = is_reset && matches!(told, Err(ConnectionError::Socket(_)));
        assert!(is_lost || told.as_ref().is_ok_and(|told| *told == refused(8, "too large")), "{told:?}");
    }
}

#[test]
fn what_happened_in_a_rest_is_known_before_the_next_call() {
    let ping = Frame::new(PING, 0, 0, [7; 8]);
    let go_away = Frame::new(7, 0, 0, [0, 0, 0, 1, 0, 0, 0, 0]);
    let rested = |happen: &dyn Fn(&ScriptedGrpc)| {
        let server = ScriptedGrpc::always(GrpcReply::message(b"yes"));
        run(async {
            let mut channel = open(&server).await;
            call(&mut channel, b"question".to_vec()).await.expect("an answer").expect("taken");
            assert!(channel.rest());
            happen(&server);
            let written = channel.byte_counts().written();
            let is_open = channel.is_open(false).await;
            assert_eq!(server.calls().len(), 1, "nothing was sent");
            if is_open {
                assert!(call(&mut channel, b"question".to_vec()).await.is_ok_and(|told| told.is_ok()));
            }
            (is_open, channel.byte_counts().written() > written, server.pongs())
        })
    };
    assert_eq!(rested(&|_| {}), (true, true, 0));
    assert_eq!(rested(&|server| server.say_to_idle(&ping)), (true, true, 1));
    let closed = |server: &ScriptedGrpc| assert_eq!(server.close_idle_connections(), 1);
    assert!(!rested(&closed).0);
    let pinged_and_closed = |server: &ScriptedGrpc| {
        server.say_to_idle(&ping);
        server.close_idle_connections();
    };
    assert!(!rested(&pinged_and_closed).0, "the end stands behind other news");
    assert!(!rested(&|server| server.say_to_idle(&go_away)).0);
}

/// The time is looked at between two turns, and not while there is always something to read.
#[test]
fn a_server_that_never_pauses_does_not_stop_the_clock() {
    let gate = Gate::new();
    let flood = GrpcReply::head().flood(Frame::new(PING, 0, 0, [7; 8]), &gate);
    let server = ScriptedGrpc::always(flood);
    run(async {
        let mut channel = open(&server).await;
        let waiting = tokio::time::timeout(Duration::from_millis(200), call(&mut channel, b"question".to_vec()));
        assert!(waiting.await.is_err(), "no answer");
    });
    gate.open();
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
        let mut channel = open(&server).await;
        let head = http::Request::builder().method("POST").uri("http://h/m").body(()).expect("a head");
        let mut answer = channel.send(head, Bytes::from_owner(Owned(value.clone())), false).await.expect("a head");
        answer.only(&mut channel, LARGEST).await.expect("an answer").expect("taken");
        drop(answer);
        assert!(channel.rest());
        assert_eq!(Arc::strong_count(&value), 1);
    });
}

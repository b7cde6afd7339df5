//! Responses that mean "later" or "elsewhere" are not final, and the headers with which a request asks for them.

use std::io::{Read, Write};
use std::net::TcpListener;
use std::thread;

use etcd_client::{Context, Outcome};
use etcd_test_clients::{ValueText, ms};
use etcd_test_support::scripted_grpc::frame::{Frame, GOAWAY, HEADERS, PING, SETTINGS};
use etcd_test_support::{GrpcReply, Reply, ScriptedGrpc, ScriptedServer, wait_until};

use crate::member::Protocol::{V2, V3};
use crate::member::v3::{answer, answering, is_write};
use crate::wire::accepted;

#[test]
fn a_v2_read_moves_on_from_a_server_that_cannot_take_it() {
    for http_status in [408, 421, 429] {
        let (first, second) = (ScriptedServer::always(Reply::new(http_status)), ScriptedServer::always(accepted()));
        let client = V2.client(&[first.endpoint(), second.endpoint()]);
        assert_eq!(client.keys().get("/foo").wait().expect("the second answers").value_text(), "bar", "{http_status}");
    }
}

#[test]
fn a_read_that_crosses_the_timeout_of_an_idle_connection_takes_a_new_one() {
    let server = ScriptedServer::sequence(vec![accepted(), Reply::new(408).closing(), accepted()]);
    let client = V2.client(&[server.endpoint()]);
    client.keys().get("/foo").wait().expect("the first get");
    client.keys().get("/foo").wait().expect("the get on a new connection");
    assert_eq!(server.connections(), 2);
}

#[test]
fn a_server_that_asks_for_calm_gets_a_request_only_three_times() {
    const ENHANCE_YOUR_CALM: u8 = 11;
    let go_away = Frame::new(GOAWAY, 0, 0, [0, 0, 0, 0, 0, 0, 0, ENHANCE_YOUR_CALM]);
    let server = ScriptedGrpc::always(GrpcReply::silence().frame(go_away).close());
    let failure = V3.client(&[server.endpoint()]).kv().put("k", "v").wait().expect_err("no request is taken");
    assert_eq!((failure.outcome(), server.calls().len()), (Outcome::NotApplied, 3), "{failure:?}");
}

#[test]
fn a_write_asks_for_a_leader_except_at_its_last_endpoint() {
    let no_leader = GrpcReply::refusal(14, "etcdserver: no leader");
    let first = ScriptedGrpc::by(move |call| if is_write(call) { no_leader.clone() } else { answer(call) });
    let last = answering();
    let client = V3.client(&[first.endpoint(), last.endpoint()]);
    client.keys().create("/k", "v").wait().expect("the last endpoint takes it");
    let [first, last] = [first, last].map(|server| server.calls().into_iter().find(is_write).expect("a write"));
    assert_eq!((first.header("hasleader"), last.header("hasleader")), (Some("true"), None));
}

#[test]
fn a_request_names_its_deadline_and_api_version() {
    let server = answering();
    let context = Context::with_timeout(ms(60_000));
    V3.client(&[server.endpoint()]).keys().get("/k").context(&context).wait().expect("a get");
    let call = server.calls().pop().expect("a request");
    let timeout = call.header("grpc-timeout").and_then(|text| text.strip_suffix('m')?.parse::<u32>().ok());
    assert!(matches!(timeout, Some(50_000..=60_101)), "{:?}", call.headers);
    assert_eq!(call.header("client-api-version"), Some("3.7"));
}

#[test]
fn a_call_waits_on_its_connection_until_the_server_allows_a_stream() {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let client = V3.client(&[format!("http://{}", listener.local_addr().expect("an address"))]);
    let context = Context::with_timeout(ms(10_000));
    thread::scope(|scope| {
        scope.spawn(|| client.kv().get("k").context(&context).wait().expect_err("it gets no answer"));
        let (mut socket, _) = listener.accept().expect("a connection");
        socket.read_exact(&mut [0; 24]).expect("the preface");
        for (limit, awaited) in [(0, PING), (1, HEADERS)] {
            let frames = [Frame::new(SETTINGS, 0, 0, [0, 3, 0, 0, 0, limit]), Frame::new(PING, 0, 0, [0; 8])];
            socket.write_all(&frames.map(|frame| frame.encode()).concat()).expect("it is open");
            while Frame::read(&mut socket).expect("the connection stays open").kind != awaited {}
        }
        context.cancel();
    });
}

#[test]
fn a_ping_that_arrives_with_the_last_response_is_answered() {
    let ping = Frame::new(PING, 0, 0, [1; 8]).encode();
    let server = ScriptedGrpc::by(move |call| {
        GrpcReply::raw([ping.clone(), answer(call).frames(call.stream).concat()].concat())
    });
    let client = V3.client(&[server.endpoint()]);
    client.kv().get("k").wait().expect("an answer");
    wait_until("the ping is answered", || server.pongs() == 1);
}

#[test]
fn a_promotion_that_ends_without_a_leader_may_have_been_applied() {
    let server = ScriptedGrpc::always(GrpcReply::refusal(14, "etcdserver: no leader"));
    let failure = V3.client(&[server.endpoint()]).members().promote(0xa).wait().expect_err("no leader");
    assert_eq!(failure.outcome(), Outcome::MaybeApplied, "{failure:?}");
}

//! Connections: kept, shared, found dead, and never the reason that a call fails.

use std::io::{Read, Write};
use std::thread;

use etcd_client::{Client, Context, ErrorKind, Outcome};
use etcd_test_clients::{ValueText, client_over_v2, config_over_v2, kinds, ms};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::tls_server::{ANSWER, answer_all, read_request};
use etcd_test_support::{Place, RawServer, Reply, ScriptedServer};

use crate::member::Does::*;
use crate::member::Protocol;
use crate::operations::{OPERATIONS, resent, success};
use crate::tls_connections;

#[on_both_protocols]
fn one_thread_uses_one_connection(protocol: Protocol) {
    let member = protocol.member(Answers);
    let client = protocol.client_of([&member]);
    for operation in OPERATIONS {
        operation.run(&client).expect(operation.name);
    }
    assert_eq!(member.connections(), 1);
}

#[on_both_protocols]
fn a_close_ends_the_connections_that_rest(protocol: Protocol) {
    let member = protocol.member(Answers);
    let client = protocol.client_of([&member]);
    // Over v2, reqwest carries the small value and hyper the large one.
    for length in [1, 100_000] {
        client.keys().set("/k", "v".repeat(length)).wait().expect("an answer");
    }
    client.close(ms(30_000)).expect("closed");
    member.wait_for_ended(member.connections());
}

// Go sends again on a fresh connection. A client that does not would fail every time here.
#[on_both_protocols]
fn a_connection_that_the_server_closed_while_it_rested_fails_no_call(protocol: Protocol) {
    let member = protocol.member(Answers);
    let client = protocol.client_of([&member]);
    for operation in OPERATIONS {
        client.keys().get("/k").wait().expect("a connection that rests");
        assert!(member.close_idle_connections() > 0);
        operation.run(&client).unwrap_or_else(|failure| panic!("{}: {failure:?}", operation.name));
    }
    assert_eq!(member.calls(), 2 * OPERATIONS.len(), "nothing was sent twice");
}

#[on_both_protocols]
fn a_connection_that_the_server_closes_with_its_answer_is_not_used_again(protocol: Protocol) {
    let member = protocol.member(HangsUpAt(Place::End));
    let client = protocol.client_of([&member]);
    for operation in OPERATIONS {
        operation.run(&client).unwrap_or_else(|failure| panic!("{}: {failure:?}", operation.name));
        member.wait_for_ended(member.connections());
    }
    assert_eq!(member.calls(), OPERATIONS.len());
}

#[on_both_protocols]
fn a_connection_to_a_member_that_cannot_reach_its_cluster_is_not_used_again(protocol: Protocol) {
    let member = protocol.member(IsUndecided);
    let client = protocol.client_of([&member]);
    for calls in 1..=3 {
        client.keys().get("/k").wait().expect_err("timed out");
        assert_eq!(member.connections(), calls);
    }
}

#[test]
fn a_close_that_is_announced_is_believed() {
    let server = ScriptedServer::always(success().closing());
    let client = client_over_v2(&server.endpoint());
    for operation in OPERATIONS {
        operation.run(&client).unwrap_or_else(|failure| panic!("{}: {failure:?}", operation.name));
    }
    let requests = OPERATIONS.iter().map(|operation| 1 + operation.questions()).sum();
    assert_eq!((server.requests().len(), server.connections()), (requests, requests));
}

// The connection dies between the look and the answer: only what may be sent twice is sent again.
#[on_both_protocols]
fn a_reused_connection_that_breaks_is_tried_afresh_only_for_what_may_be_sent_twice(protocol: Protocol) {
    for operation in OPERATIONS {
        let member = protocol.member_in_turn([Answers, HangsUp, Answers]);
        let client = protocol.client_of([&member]);
        client.keys().get("/warm").wait().expect("a warm connection");
        let result = operation.run(&client);
        assert_eq!(result.is_ok(), operation.may_resend(), "{}: {result:?}", operation.name);
        assert_eq!(member.calls(), if operation.may_resend() { 3 } else { 2 }, "{}", operation.name);
        if let Err(failure) = result {
            assert_eq!(
                (failure.kind(), failure.outcome()),
                (ErrorKind::Io, Outcome::MaybeApplied),
                "{}",
                operation.name
            );
        }
    }
}

#[on_both_protocols]
fn a_truncated_answer_is_no_answer(protocol: Protocol) {
    for place in [Place::MidHead, Place::AfterHead, Place::MidBody] {
        let member = protocol.member(HangsUpAt(place));
        for operation in OPERATIONS {
            let failure = operation.run(&protocol.client_of([&member])).expect_err(operation.name);
            let kind = if operation.may_resend() { ErrorKind::Cluster } else { ErrorKind::Io };
            let expected = (kind, operation.outcome_when_unknown());
            assert_eq!((failure.kind(), failure.outcome()), expected, "{}, {place:?}", operation.name);
            assert_eq!(kinds(&failure), [ErrorKind::Io], "{}, {place:?}", operation.name);
        }
    }
}

#[test]
fn chunks_without_an_end_are_no_answer() {
    let server =
        ScriptedServer::always(Reply::etcd(200, 1, "").unfinished_chunks(["{\"action\":"]).close_at(Place::End));
    let failure = client_over_v2(&server.endpoint()).keys().create("/k", "v").wait().expect_err("cut off");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Io, Outcome::MaybeApplied), "{failure:?}");
}

#[test]
fn what_is_not_http_is_said_to_be_no_etcd() {
    for garbage in ["SSH-2.0-OpenSSH_9.2\r\n", "\x15\x01\x00\r\n\r\n", "HTTP/9.9 200 OK\r\n\r\n"] {
        let server = ScriptedServer::always(Reply::raw(garbage).close_at(Place::End));
        let failure = client_over_v2(&server.endpoint()).keys().get("/k").wait().expect_err("garbage");
        assert_eq!(
            (failure.kind(), kinds(&failure)),
            (ErrorKind::Cluster, vec![ErrorKind::InvalidResponse]),
            "{garbage:?}"
        );
        assert!(failure.to_string().contains("is it an etcd client port?"), "{failure}");
    }
}

#[test]
fn endless_headers_end() {
    let mut head = String::from("HTTP/1.1 200 OK\r\n");
    for number in 0..100_000 {
        head.push_str(&format!("X-Header-{number}: {}\r\n", "x".repeat(50)));
    }
    let server = ScriptedServer::always(Reply::raw(head));
    let failure = client_over_v2(&server.endpoint()).keys().get("/k").wait().expect_err("endless headers");
    assert_eq!(kinds(&failure), [ErrorKind::InvalidResponse], "{failure:?}");
}

#[test]
fn an_answer_that_announces_more_than_the_limit_is_refused_unread() {
    let reply = Reply::raw("HTTP/1.1 200 OK\r\nContent-Length: 1000000000000\r\n\r\n{").stall_at(Place::End);
    let servers = [ScriptedServer::always(reply.clone()), ScriptedServer::always(reply)];
    let client = Client::new(config_over_v2(&[servers[0].endpoint(), servers[1].endpoint()])).expect("a client");
    let failure = client.keys().get("/k").wait().expect_err("too large");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::TooLarge, Outcome::NotApplied), "{failure:?}");
}

#[test]
fn answers_in_many_small_pieces_are_put_together() {
    let value = "x".repeat(20_000);
    let body = format!(r#"{{"action":"get","node":{{"key":"/k","value":"{value}"}}}}"#);
    let pieces: Vec<String> =
        body.as_bytes().chunks(777).map(|piece| String::from_utf8_lossy(piece).into_owned()).collect();
    for reply in
        [Reply::etcd(200, 1, &body).drip(4096, std::time::Duration::ZERO), Reply::etcd(200, 1, "").chunks(pieces)]
    {
        let server = ScriptedServer::always(reply);
        assert_eq!(client_over_v2(&server.endpoint()).keys().get("/k").wait().expect("an answer").value_text(), value);
    }
}

#[on_both_protocols]
fn sixteen_threads_share_a_client(protocol: Protocol) {
    let member = protocol.member(Answers);
    let client = protocol.client_of([&member]);
    thread::scope(|scope| {
        for number in 0..16 {
            let client = &client;
            scope.spawn(move || {
                for round in 0..15 {
                    let key = format!("/t{number}/{round}");
                    assert_eq!(
                        client.keys().get(&key).wait().expect("an answer").value_text(),
                        key,
                        "each call gets its own answer"
                    );
                }
            });
        }
    });
    // Over v3, each stall of the machine can make calls open further connections.
    assert!(protocol == Protocol::V3 || member.connections() <= 16, "{} connections", member.connections());
}

#[on_both_protocols]
fn a_hundred_calls_all_wait_and_all_come_back(protocol: Protocol) {
    let silent = protocol.member(IsSilent);
    let client = protocol.client_of([&silent]);
    let context = Context::new();
    thread::scope(|scope| {
        let calls: Vec<_> = (0..100)
            .map(|_| scope.spawn(|| client.keys().get("/k").context(&context).wait().expect_err("cancelled")))
            .collect();
        silent.wait_for_calls(100);
        context.cancel();
        assert!(calls.into_iter().all(|call| call.join().expect("it returns").kind() == ErrorKind::Canceled));
    });
    if protocol == Protocol::V3 {
        // A cancelled call ends only its stream, unless the connection has been silent for a while.
        drop(client);
    }
    silent.wait_for_ended(silent.connections());
}

/// Answers the first request with a large body, followed by a second response.
fn answer_twice(stream: &mut (impl Read + Write)) {
    if read_request(stream).is_some() {
        let body = ANSWER.split_once("\r\n\r\n").expect("a body").1.replace("bar", &"x".repeat(70_000));
        let unasked = ANSWER.replace("bar", "not");
        let both = format!("HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{body}{unasked}", body.len());
        let _ = stream.write_all(both.as_bytes()).and_then(|()| stream.flush());
        answer_all(stream);
    }
}

// A large body is read to its end and no further, so that the bytes after it are not seen with it.
#[test]
fn an_answer_behind_a_large_one_is_not_taken_for_the_next_one() {
    let plain = RawServer::start(|_, mut stream| answer_twice(&mut stream));
    let (authority, encrypted) = tls_connections::server(|_, mut stream| answer_twice(&mut stream));
    for client in [client_over_v2(&plain.http()), tls_connections::client(&authority, &encrypted)] {
        for round in 0..5 {
            assert_eq!(client.keys().get("/foo").wait().expect("answered").value_text().len(), 70_000, "round {round}");
            assert_eq!(
                client.keys().create("/foo", "bar").wait().expect("answered").value_text().len(),
                70_000,
                "a fresh one"
            );
            assert_eq!(client.keys().get("/foo").wait().expect("answered").value_text().len(), 70_000, "round {round}");
        }
    }
}

// It takes some of the request, says no, and resets the connection since it does not take the rest.
#[test]
fn a_refusal_is_heard_though_the_rest_of_the_request_meets_a_reset() {
    fn refuse(number: usize, stream: &mut (impl Read + Write)) {
        if stream.read_exact(&mut vec![0; 10_000 * (number + 1)]).is_ok() {
            let body = r#"{"errorCode":413,"message":"too large","cause":"","index":0}"#;
            let head = format!("HTTP/1.1 413 Too Large\r\nContent-Length: {}\r\n\r\n", body.len());
            let _ = stream.write_all((head + body).as_bytes()).and_then(|()| stream.flush());
        }
    }
    let plain = RawServer::start(|number, mut stream| refuse(number, &mut stream));
    let (authority, encrypted) = tls_connections::server(|number, mut stream| refuse(number, &mut stream));
    let value = "x".repeat(1 << 20);
    for client in [client_over_v2(&plain.http()), tls_connections::client(&authority, &encrypted)] {
        for round in 0..8 {
            let failure = client.keys().set_with("/foo", &value, &resent()).wait().expect_err("refused");
            assert_eq!(
                (failure.http_status(), failure.outcome()),
                (Some(413), Outcome::NotApplied),
                "round {round}: {failure:?}"
            );
        }
    }
}

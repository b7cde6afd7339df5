//! Whether a write happened: told by the error object alone, and never wrongly.

use std::io::Write;
use std::sync::Mutex;
use std::thread;

use etcd_client::{ApiCode, Context, ErrorKind, Outcome};
use etcd_test_clients::{client_over_v2, kinds, ms};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::tls_server::answer_read_before_write;
use etcd_test_support::{RawServer, Reply, ScriptedServer, refused_endpoint};

use crate::member::Does::*;
use crate::member::Protocol;
use crate::operations::{OPERATIONS, resent, success, write_once};

#[on_both_protocols]
fn nothing_sent_is_not_applied(protocol: Protocol) {
    let refused = refused_endpoint();
    for operation in OPERATIONS {
        let failure = operation.run(&protocol.client(&[refused.endpoint()])).expect_err(operation.name);
        assert_eq!(
            (failure.kind(), failure.outcome()),
            (ErrorKind::Cluster, Outcome::NotApplied),
            "{}",
            operation.name
        );
        assert_eq!(kinds(&failure), [ErrorKind::Connect], "{}", operation.name);
    }
}

#[on_both_protocols]
fn what_etcd_refused_is_not_applied(protocol: Protocol) {
    let member = protocol.member(Refuses);
    for operation in OPERATIONS {
        let failure = operation.run(&protocol.client_of([&member])).expect_err(operation.name);
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Api, Outcome::NotApplied), "{}", operation.name);
    }
}

// A set that may have been applied at the first endpoint stays so, whatever the second one says of its own try.
#[on_both_protocols]
fn a_later_refusal_does_not_talk_an_earlier_attempt_away(protocol: Protocol) {
    let (broken, refusing) = (protocol.member(HangsUp), protocol.member(Refuses));
    let failure =
        protocol.client_of([&broken, &refusing]).keys().set_with("/k", "v", &resent()).wait().expect_err("refused");
    let told = (failure.kind(), failure.api_code(), failure.outcome());
    assert_eq!(told, (ErrorKind::Api, Some(ApiCode::UNAUTHORIZED), Outcome::MaybeApplied), "{failure:?}");
    assert_eq!(kinds(&failure), [ErrorKind::Io]);
}

// The first copy of a set goes out over a kept connection that breaks; whatever the second copy is told, the first may
// have been carried out.
#[on_both_protocols]
fn the_answer_to_a_second_copy_does_not_talk_the_first_away(protocol: Protocol) {
    let member = protocol.member_in_turn([Answers, HangsUp, Refuses]);
    let client = protocol.client_of([&member]);
    client.keys().get("/warm").wait().expect("a warm connection");
    let failure = client.keys().set_with("/k", "v", &resent()).wait().expect_err("the second copy fails");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Api, Outcome::MaybeApplied), "{failure:?}");
    // Over v3, a set that is denied tries again with its file alone.
    assert_eq!(member.writes(), if protocol == Protocol::V3 { 3 } else { 2 }, "both copies were sent");
}

#[test]
fn what_http_says_to_a_second_copy_does_not_talk_the_first_away_either() {
    let refused = refused_endpoint();
    let elsewhere = Reply::new(307).header("Location", &format!("{}/v2/keys/k", refused.endpoint()));
    for (second, kind) in [(elsewhere, ErrorKind::Cluster), (Reply::v2_off(), ErrorKind::ApiNotServed)] {
        let server = ScriptedServer::sequence_then(vec![success(), Reply::hang_up()], second);
        let client = client_over_v2(&server.endpoint());
        client.keys().get("/warm").wait().expect("a warm connection");
        let failure = client.keys().set_with("/k", "v", &resent()).wait().expect_err("the second copy fails");
        assert_eq!((failure.kind(), failure.outcome()), (kind, Outcome::MaybeApplied), "{failure:?}");
        assert!(server.requests().len() >= 3, "both copies were sent");
    }
}

#[on_both_protocols]
fn a_set_that_failed_everywhere_may_have_been_applied_where_it_was_sent(protocol: Protocol) {
    let (refused, broken) = (refused_endpoint(), protocol.member(HangsUp));
    let client = protocol.client(&[refused.endpoint(), broken.endpoint()]);
    let failure = client.keys().set_with("/k", "v", &resent()).wait().expect_err("nobody answers");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Cluster, Outcome::MaybeApplied));
    let told: Vec<_> = failure.list().map(|entry| (entry.endpoint().map(str::to_owned), entry.outcome())).collect();
    let expected = [(Some(refused.endpoint()), Outcome::NotApplied), (Some(broken.endpoint()), Outcome::MaybeApplied)];
    assert_eq!(told, expected);
}

// The set goes out over a kept connection that breaks, and the second try finds the server gone: nothing was sent by the
// second try, and the first may have been carried out all the same.
#[on_both_protocols]
fn a_second_try_that_sent_nothing_does_not_talk_the_first_away(protocol: Protocol) {
    let member = protocol.member_in_turn([Answers, IsSilent]);
    let client = protocol.client_of([&member]);
    client.keys().get("/k").wait().expect("an answer");
    let failure = thread::scope(|scope| {
        let setting =
            scope.spawn(|| client.keys().set_with("/k", "v", &resent()).wait().expect_err("the server is gone"));
        member.wait_for_calls(2);
        // It listens no more when its connections end.
        drop(member);
        setting.join().expect("the call")
    });
    assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::Cluster, vec![ErrorKind::Connect]), "{failure:?}");
    assert_eq!(
        (failure.outcome(), failure.list().next().expect("an entry").outcome()),
        (Outcome::MaybeApplied, Outcome::MaybeApplied)
    );
}

#[on_both_protocols]
fn a_one_shot_write_lists_the_endpoints_that_it_never_reached_too(protocol: Protocol) {
    let (refused, undecided) = (refused_endpoint(), protocol.member(IsUndecided));
    let client = protocol.client(&[refused.endpoint(), undecided.endpoint()]);
    let failure = client.keys().create_in_order("/queue", "job").wait().expect_err("unsure");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::HttpStatus, Outcome::MaybeApplied));
    assert_eq!(kinds(&failure), [ErrorKind::Connect, ErrorKind::HttpStatus]);
}

#[on_both_protocols]
fn a_success_that_cannot_be_read_may_have_been_applied(protocol: Protocol) {
    let member = protocol.member(MakesNoSense);
    for operation in OPERATIONS {
        let failure = operation.run(&protocol.client_of([&member])).expect_err(operation.name);
        let expected = (ErrorKind::InvalidResponse, operation.outcome_when_unknown());
        assert_eq!((failure.kind(), failure.outcome()), expected, "{}: {failure:?}", operation.name);
    }
}

#[test]
fn a_success_without_a_body_may_have_been_applied() {
    let server = ScriptedServer::always(Reply::new(201));
    for operation in OPERATIONS {
        let failure = operation.run(&client_over_v2(&server.endpoint())).expect_err(operation.name);
        let expected = (ErrorKind::EmptyBody, operation.outcome_when_unknown());
        assert_eq!((failure.kind(), failure.outcome()), expected, "{}", operation.name);
    }
}

#[test]
fn a_write_whose_answer_only_has_a_bad_header_was_applied() {
    let reply =
        Reply::json(201, r#"{"action":"create","node":{"key":"/k","value":"v"}}"#).header("X-Etcd-Index", "soon");
    let server = ScriptedServer::always(reply);
    let failure = client_over_v2(&server.endpoint()).keys().create("/k", "v").wait().expect_err("a bad header");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::InvalidResponse, Outcome::Applied));
}

// The request itself is cut off: the server has taken only a part of it when it is given up.
#[on_both_protocols]
fn a_request_that_went_out_in_part_may_have_been_applied_only_over_v2(protocol: Protocol) {
    let held = Mutex::new(Vec::new());
    let deaf = RawServer::start(move |number, mut stream| {
        stream.write_all(protocol.greeting()).expect("a greeting");
        if protocol == Protocol::V2 && number == 0 {
            answer_read_before_write(&mut stream);
        }
        held.lock().expect("the connections").push(stream);
    });
    let client = protocol.client_with(&[deaf.http()], |config| config.set("header_timeout", "300ms"));
    let failure = write_once(&client, &"x".repeat(4_000_000)).expect_err("never read");
    let expected = match protocol {
        Protocol::V2 => (ErrorKind::Timeout, Outcome::MaybeApplied),
        // Flow control has held its end back.
        Protocol::V3 => (ErrorKind::Cluster, Outcome::NotApplied),
    };
    assert_eq!((failure.kind(), failure.outcome()), expected, "{failure:?}");
}

// The program's question: no response, deadline, cancelled, refused, not etcd - and did my write happen?
#[on_both_protocols]
fn the_error_object_alone_tells_the_kinds_of_failure_apart(protocol: Protocol) {
    let create = |endpoint: String, context: &Context| {
        protocol.client(&[endpoint]).keys().create("/k", "v").context(context).wait().expect_err("it fails")
    };
    let cancelled = Context::new();
    cancelled.cancel();
    let [silent, refusing, stranger] = [IsSilent, Refuses, MakesNoSense].map(|does| protocol.member(does));
    let failures = [
        create(refused_endpoint().endpoint(), &Context::new()),
        create(silent.endpoint(), &Context::with_timeout(ms(1000))),
        create(silent.endpoint(), &cancelled),
        create(refusing.endpoint(), &Context::new()),
        create(stranger.endpoint(), &Context::new()),
    ];
    let expected = [
        (ErrorKind::Cluster, Outcome::NotApplied),
        (ErrorKind::DeadlineExceeded, Outcome::MaybeApplied),
        (ErrorKind::Canceled, Outcome::NotApplied),
        (ErrorKind::Api, Outcome::NotApplied),
        (ErrorKind::InvalidResponse, Outcome::MaybeApplied),
    ];
    assert_eq!(failures.each_ref().map(|failure| (failure.kind(), failure.outcome())), expected, "{failures:?}");
    assert!(failures[4].to_string().contains("etcd"), "it says who is not: {}", failures[4]);
}

// etcd gives this code with HTTP 500; a proxy may change that, and the code still says that nothing was decided.
#[test]
fn an_undecided_write_stays_undecided_whatever_http_status_it_comes_with() {
    let reply = Reply::etcd(400, 9, r#"{"errorCode":300,"message":"Raft Internal Error","index":9}"#);
    for operation in OPERATIONS {
        let server = ScriptedServer::always(reply.clone());
        let failure = operation.run(&client_over_v2(&server.endpoint())).expect_err(operation.name);
        let told = (failure.kind(), failure.api_code(), failure.outcome());
        assert_eq!(
            told,
            (ErrorKind::Api, Some(ApiCode::RAFT_INTERNAL), operation.outcome_when_unknown()),
            "{}",
            operation.name
        );
    }
}

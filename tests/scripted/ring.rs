//! The pinned ring: which endpoints are tried, in what order, and which is first next time.

use etcd_client::keys::SetOptions;
use etcd_client::{ApiCode, Client, Error, ErrorKind, Outcome};
use etcd_test_clients::{client_over_v2, config_over_v2, kinds, ms};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Place, Reply, ScriptedServer, refused_endpoint};

use crate::member::Does::{self, *};
use crate::member::{Member, Protocol};
use crate::operations::{Effect, OPERATIONS, success};

fn counts(members: [&Member; 2]) -> [usize; 2] {
    members.map(Member::calls)
}

// TestHTTPClusterClientDo: the first good answer wins.
#[on_both_protocols]
fn the_first_endpoint_that_answers_is_the_only_one_asked(protocol: Protocol) {
    let (first, second) = (protocol.member(Answers), protocol.member(Answers));
    let client = protocol.client_of([&first, &second]);
    for _ in 0..3 {
        client.keys().get("/k").wait().expect("an answer");
    }
    assert_eq!(counts([&first, &second]), [3, 0]);
}

// TestHTTPClusterClientDo: an error moves the call to the second endpoint, and the pin with it.
#[on_both_protocols]
fn the_endpoint_that_answered_is_pinned(protocol: Protocol) {
    for fails in [HangsUp, Resets, IsBehindABrokenGateway, HasNoLeader, IsUndecided] {
        let (failing, good) = (protocol.member(fails.clone()), protocol.member(Answers));
        let client = protocol.client_of([&failing, &good]);
        client.keys().get("/k").wait().expect("the second answers");
        let at_failing = failing.calls();
        client.keys().get("/k").wait().expect("the second answers");
        assert!(at_failing > 0, "{fails:?}");
        assert_eq!(counts([&failing, &good]), [at_failing, 2], "{fails:?}");
    }
}

// It is an answer: it ends the walk and keeps the pin.
#[on_both_protocols]
fn a_refusal_pins_the_endpoint_that_refused(protocol: Protocol) {
    let (refusing, other) = (protocol.member(Refuses), protocol.member(Answers));
    let client = protocol.client_of([&refusing, &other]);
    for _ in 0..2 {
        assert_eq!(client.keys().get("/k").wait().expect_err("refused").api_code(), Some(ApiCode::UNAUTHORIZED));
    }
    assert_eq!(counts([&refusing, &other]), [2, 0]);
}

// TestHTTPClusterClientDo: any status below 500 is an answer, even one that etcd never gives.
#[test]
fn an_unknown_http_status_ends_the_call_and_pins_its_endpoint() {
    for failing in [Reply::hang_up(), Reply::new(502)] {
        let servers = [failing, Reply::new(418), success()].map(ScriptedServer::always);
        let endpoints = servers.each_ref().map(ScriptedServer::endpoint);
        let client = Protocol::V2.client_with(&endpoints, |config| config.set("quorum_reads", "false"));
        let mut at_failing = None;
        for calls in 1..=2 {
            assert_eq!(client.keys().get("/k").wait().expect_err("a teapot").http_status(), Some(418));
            // A read that breaks the connection of the survey gets a second copy.
            let counts = servers.each_ref().map(|server| server.requests().len());
            assert_eq!(counts, [*at_failing.get_or_insert(counts[0].clamp(1, 2)), calls, 0]);
        }
    }
}

// TestHTTPClusterClientDo: all fail, and the error lists both.
#[on_both_protocols]
fn when_nobody_answers_the_error_lists_what_happened_at_each(protocol: Protocol) {
    let (refused, failing) = (refused_endpoint(), protocol.member(IsBehindABrokenGateway));
    let endpoints = [refused.endpoint(), failing.endpoint()];
    let failure = protocol.client(&endpoints).keys().get("/k").wait().expect_err("nobody answers");
    assert_eq!(failure.kind(), ErrorKind::Cluster);
    assert_eq!(kinds(&failure), [ErrorKind::Connect, ErrorKind::HttpStatus]);
    assert_eq!(listed(&failure), endpoints);
    let causes: Vec<_> = failure.list().collect();
    assert!(causes[0].to_string().contains("refused"), "{failure:?}");
    assert!(causes[1].http_status() == Some(502) && causes[1].to_string().contains("502"), "{failure:?}");
    assert!(endpoints.iter().all(|endpoint| failure.to_string().contains(endpoint)), "{failure:?}");
    assert!(failure.to_string().contains("etcd cluster is unavailable or misconfigured"), "{failure:?}");
}

#[test]
fn the_words_of_a_failing_gateway_are_told() {
    let server = ScriptedServer::always(Reply::new(502).body("bad gateway"));
    let failure = client_over_v2(&server.endpoint()).keys().get("/k").wait().expect_err("502");
    let words = "returns server error [HTTP 502 Bad Gateway]: 'bad gateway'";
    assert!(failure.list().next().expect("a cause").to_string().contains(words), "{failure:?}");
}

fn listed(failure: &Error) -> Vec<String> {
    failure.list().filter_map(|entry| entry.endpoint().map(str::to_owned)).collect()
}

// Go leaves the pin on the bad endpoint; here a whole failed round moves it.
#[on_both_protocols]
fn a_failed_round_moves_the_pin(protocol: Protocol) {
    let members = [protocol.member(IsBehindABrokenGateway), protocol.member(IsBehindABrokenGateway)];
    let client = protocol.client_of(members.each_ref());
    let mut endpoints = members.each_ref().map(Member::endpoint);
    for _ in 0..2 {
        assert_eq!(listed(&client.keys().get("/k").wait().expect_err("502")), endpoints);
        endpoints.reverse();
    }
}

// TestHTTPClusterClientDo: a one-shot 502 is returned as it is, and the pin advances.
#[on_both_protocols]
fn a_one_shot_write_that_fails_moves_the_pin_and_is_not_repeated(protocol: Protocol) {
    let (failing, good) = (protocol.member(IsBehindABrokenGateway), protocol.member(Answers));
    let client = protocol.client_of([&failing, &good]);
    let failure = client.keys().create("/k", "v").wait().expect_err("502");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::HttpStatus, Outcome::MaybeApplied));
    assert!(failure.to_string().contains("502"), "{failure}");
    assert_eq!(counts([&failing, &good]), [1, 0]);
    client.keys().create("/k", "v").wait().expect("the next call starts at the second endpoint");
    assert_eq!(counts([&failing, &good]), [1, 1]);
}

// TestV2NoRetryEOF: one request each, and a failure.
#[test]
fn v2_no_retry_eof() {
    for operation in OPERATIONS.iter().filter(|operation| !operation.may_resend()) {
        let server = ScriptedServer::by(|_| Reply::hang_up());
        let failure = operation.run(&client_over_v2(&server.endpoint())).expect_err(operation.name);
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Io, Outcome::MaybeApplied), "{}", operation.name);
        let writes = server.requests().iter().filter(|request| request.method != "GET").count();
        assert_eq!(writes, 1, "{}", operation.name);
    }
}

// TestV2NoRetryNoLeader: exactly one request each, and the error says why. v3 says that it has done nothing: `v3_outcomes`.
#[test]
fn v2_no_retry_no_leader() {
    for operation in OPERATIONS.iter().filter(|operation| !operation.may_resend()) {
        let server = ScriptedServer::always(Reply::new(503));
        let failure = operation.run(&client_over_v2(&server.endpoint())).expect_err(operation.name);
        assert_eq!((failure.kind(), failure.http_status()), (ErrorKind::NoLeader, Some(503)), "{}", operation.name);
        assert!(failure.to_string().contains("no leader"), "{failure}");
        assert_eq!(server.requests().len(), 1 + operation.questions(), "{}", operation.name);
    }
}

// Go gives one-shot calls up when an endpoint refuses the connection; here nothing was sent, so every call goes on.
#[on_both_protocols]
fn every_operation_goes_on_when_nothing_was_sent(protocol: Protocol) {
    let refused = refused_endpoint();
    for operation in OPERATIONS {
        let member = protocol.member(Answers);
        operation.run(&protocol.client(&[refused.endpoint(), member.endpoint()])).expect(operation.name);
        let expected = if operation.effect == Effect::Read { (1, 0) } else { (0, 1) };
        assert_eq!((member.reads(), member.writes()), expected, "{}", operation.name);
    }
}

#[on_both_protocols]
fn a_host_name_that_does_not_exist_is_not_the_end(protocol: Protocol) {
    let (missing, member) = ("http://no-such-host.invalid:2379".to_owned(), protocol.member(Answers));
    let client = protocol.client(&[missing.clone(), member.endpoint()]);
    client.keys().create("/k", "v").wait().expect("the second endpoint answers");
    let alone = protocol.client(&[missing]).keys().create("/k", "v").wait().expect_err("no such host");
    let told = (alone.kind(), kinds(&alone), alone.outcome());
    assert_eq!(told, (ErrorKind::Cluster, vec![ErrorKind::Dns], Outcome::NotApplied));
}

// What may have been acted on goes on only for reads and the plain set.
#[on_both_protocols]
fn only_reads_and_the_plain_set_go_on_when_the_outcome_is_unknown(protocol: Protocol) {
    for fails in [HangsUp, Resets, HangsUpAt(Place::AfterHead), HangsUpAt(Place::MidBody), IsBehindABrokenGateway] {
        for operation in OPERATIONS {
            // After a stall the client checks the member. A hang-up at that check would come before the call.
            let failing = protocol.member_in_turn([fails.clone()]);
            let good = protocol.member(Answers);
            let result = operation.run(&protocol.client_of([&failing, &good]));
            assert_eq!(good.calls(), usize::from(operation.may_resend()), "{} and {fails:?}", operation.name);
            // Over v3 a set with a TTL has asked for a lease before: a kept connection that breaks is tried afresh.
            let asked = failing.asked();
            assert!(failing.calls() == 1 || operation.may_resend(), "{} and {fails:?}: {asked:?}", operation.name);
            assert_eq!(result.is_ok(), operation.may_resend(), "{} and {fails:?}", operation.name);
            if let Err(failure) = result {
                assert_eq!(failure.outcome(), Outcome::MaybeApplied, "{} and {fails:?}", operation.name);
                assert_eq!(failure.list().len(), 1, "{}: the list has the attempt", operation.name);
            }
        }
    }
}

#[on_both_protocols]
fn a_set_that_may_have_been_applied_goes_on_and_says_so_if_it_may_be_resent(protocol: Protocol) {
    let (broken, good) = (protocol.member(HangsUp), protocol.member(Answers));
    let resent = SetOptions::new().resend(true);
    let answer = protocol.client_of([&broken, &good]).keys().set_with("/k", "v", &resent).wait();
    assert!(answer.expect("the second one carries it out").was_resent());
}

// A write that the cluster has not decided in time can be applied later; reads may try another endpoint.
#[on_both_protocols]
fn a_write_that_etcd_itself_is_unsure_of_is_never_sent_again(protocol: Protocol) {
    for operation in OPERATIONS {
        let (unsure, good) = (protocol.member(IsUndecided), protocol.member(Answers));
        let client = protocol.client_of([&unsure, &good]);
        let result = operation.run(&client);
        if operation.effect == Effect::Read {
            assert!(result.is_ok(), "{}", operation.name);
            assert_eq!(counts([&unsure, &good]), [1, 1], "{}", operation.name);
            continue;
        }
        let failure = result.expect_err(operation.name);
        assert_eq!((failure.kind(), failure.http_status()), (ErrorKind::HttpStatus, Some(500)), "{}", operation.name);
        let told = (failure.api_code(), failure.outcome());
        assert_eq!(told, (Some(ApiCode::RAFT_INTERNAL), Outcome::MaybeApplied), "{}", operation.name);
        assert_eq!(failure.api_cause(), Some("etcdserver: request timed out"), "{}", operation.name);
        assert_eq!(counts([&unsure, &good]), [1, 0], "{}", operation.name);
        client.keys().get("/k").wait().expect("the pin has moved on");
        assert_eq!(counts([&unsure, &good]), [1, 1], "{}", operation.name);
    }
}

#[on_both_protocols]
fn each_endpoint_is_asked_once_per_call(protocol: Protocol) {
    let members = [(); 2].map(|()| protocol.member(HangsUp));
    let client =
        protocol.client_with(&members.each_ref().map(Member::endpoint), |config| config.set("quorum_reads", "false"));
    // Only a connection that the survey has left would earn a second copy.
    client.keys().get("/k").wait().expect_err("nobody answers");
    let before = members.each_ref().map(Member::calls);
    let failure = client.keys().get("/k").wait().expect_err("nobody answers");
    assert_eq!((failure.kind(), failure.list().len()), (ErrorKind::Cluster, 2));
    assert_eq!(members.each_ref().map(Member::calls), before.map(|calls| calls + 1));
}

// TestHTTPClusterClientResetFail: an empty list and a bad URL are refused, and the old endpoints stay.
#[on_both_protocols]
fn endpoints_are_replaced_all_or_none(protocol: Protocol) {
    let (old, new) = (protocol.member(Answers), protocol.member(Answers));
    let client = protocol.client_of([&old]);
    assert_eq!(client.set_endpoints(Vec::<String>::new()).expect_err("empty").kind(), ErrorKind::NoEndpoints);
    for bad in [":", "127.0.0.1", "ftp://h:1"] {
        let endpoints = ["http://127.0.0.1:1".to_owned(), bad.to_owned()];
        assert_eq!(client.set_endpoints(&endpoints).expect_err(bad).kind(), ErrorKind::InvalidArgument);
    }
    assert_eq!(client.endpoints().expect("the endpoints"), [old.endpoint()]);
    client.keys().get("/k").wait().expect("the old endpoint still answers");
    client.set_endpoints([new.endpoint()]).expect("replaced");
    client.keys().get("/k").wait().expect("the new endpoint answers");
    assert_eq!(counts([&old, &new]), [1, 1]);
}

// TestHTTPClusterClientResetPinRandom, through the public API: each of three endpoints comes first about as often.
#[test]
fn the_first_endpoint_is_chosen_evenly() {
    let endpoints = ["http://127.0.0.1:1", "http://127.0.0.1:2", "http://127.0.0.1:3"].map(String::from);
    let assert_even = |draw: &dyn Fn() -> Vec<String>| {
        let mut first = [0_i32; 3];
        for _ in 0..3000 {
            let chosen = draw().remove(0);
            first[endpoints.iter().position(|endpoint| *endpoint == chosen).expect("one of them")] += 1;
        }
        // 1000 expected, standard deviation 26: 7 sigma.
        assert!(first.iter().all(|count| (count - 1000).abs() < 185), "{first:?}");
    };
    assert_even(&|| Client::new(config_over_v2(&endpoints)).expect("a client").endpoints().expect("the endpoints"));
    let client = Client::new(config_over_v2(&endpoints)).expect("a client");
    assert_even(&|| {
        client.set_endpoints(&endpoints).expect("replaced");
        client.endpoints().expect("the endpoints")
    });
}

// A caller looks the endpoint of an error up in its own list.
#[on_both_protocols]
fn every_error_names_the_endpoint_as_it_was_configured(protocol: Protocol) {
    let failures: [Does; 5] = [HangsUp, IsBehindABrokenGateway, MakesNoSense, IsSilent, Refuses];
    for does in failures {
        let member = protocol.member(does);
        let endpoint = format!("{}/below/a/path", member.endpoint());
        let client = protocol.client_with(std::slice::from_ref(&endpoint), |config| config.request_timeout(ms(100)));
        let failure = client.keys().create("/k", "v").wait().expect_err("no good answer");
        assert_eq!(failure.endpoint(), Some(endpoint.as_str()), "{failure:?}");
        assert!(failure.list().all(|entry| entry.endpoint() == Some(&endpoint)), "{failure:?}");
    }
}

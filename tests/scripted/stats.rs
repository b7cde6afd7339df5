//! Statistics: the server's own JSON, and the way to the leader.

use std::sync::{Arc, Mutex};

use etcd_client::ErrorKind;
use etcd_test_clients::{client_over_v2, config_over_v2, starting_at_first};
use etcd_test_support::{Reply, ScriptedServer};

use crate::member::v2::member;

#[test]
fn the_json_comes_as_the_server_gave_it() {
    let body = r#"{"name":"m0","counts":{"a": 1},"text":"\u0000"}"#;
    let server = ScriptedServer::always(Reply::json(200, &format!("{body}\n")));
    let client = client_over_v2(&server.endpoint());
    for kind in ["self", "store", "leader"] {
        assert_eq!(client.stats(kind).wait().expect(kind), body);
    }
    let targets: Vec<String> = server.requests().into_iter().map(|request| request.target).collect();
    assert_eq!(targets, ["/v2/stats/self", "/v2/stats/store", "/v2/stats/leader"]);
    assert!(server.requests().iter().all(|request| request.method == "GET"));
}

#[test]
fn an_unknown_kind_is_refused_and_nothing_is_sent() {
    let server = ScriptedServer::always(Reply::json(200, "{}"));
    let client = client_over_v2(&server.endpoint());
    for kind in ["", "Self", "members", "../keys"] {
        let failure = client.stats(kind).wait().expect_err(kind);
        assert_eq!(failure.kind(), ErrorKind::InvalidArgument);
        assert!(failure.to_string().starts_with("kind: "), "{failure}");
    }
    assert!(server.requests().is_empty());
}

#[test]
fn what_is_no_json_is_an_error() {
    for (reply, status) in [
        (Reply::json(200, ""), ErrorKind::EmptyBody),
        (Reply::json(200, "{"), ErrorKind::InvalidResponse),
        (Reply::json(200, "{} {}"), ErrorKind::InvalidResponse),
        (Reply::json(418, "teapot"), ErrorKind::InvalidResponse),
        (Reply::new(500), ErrorKind::Cluster),
        (Reply::v2_off(), ErrorKind::ApiNotServed),
    ] {
        let server = ScriptedServer::always(reply);
        let failure = client_over_v2(&server.endpoint()).stats("self").wait().expect_err("no JSON");
        assert_eq!(failure.kind(), status, "{failure:?}");
    }
}

/// A follower, and what it says about the leader.
fn follower(leaders: Arc<Mutex<Vec<String>>>) -> ScriptedServer {
    ScriptedServer::by(move |request| match request.path() {
        "/v2/members/leader" => Reply::json(200, &member(0, &leaders.lock().expect("the leader"))),
        _ => Reply::json(403, r#"{"message":"not current leader"}"#),
    })
}

#[test]
fn a_follower_is_left_for_the_leader_and_keeps_the_pin() {
    let leading = ScriptedServer::always(Reply::json(200, r#"{"leader":"x","followers":{}}"#));
    let following = follower(Arc::new(Mutex::new(vec![leading.endpoint()])));
    let client = starting_at_first(&config_over_v2(&[following.endpoint(), leading.endpoint()]), &following.endpoint());
    assert_eq!(client.stats("leader").wait().expect("the leader's"), r#"{"leader":"x","followers":{}}"#);
    client.stats("leader").wait().expect("again");
    assert_eq!((following.requests().len(), leading.requests().len()), (4, 2));
}

#[test]
fn a_leader_out_of_reach_is_named() {
    let following = follower(Arc::new(Mutex::new(vec!["http://leader.invalid:2379".into()])));
    let failure = client_over_v2(&following.endpoint()).stats("leader").wait().expect_err("not among the endpoints");
    assert_eq!(failure.kind(), ErrorKind::NoLeaderEndpoint);
    assert!(failure.to_string().contains("http://leader.invalid:2379"), "{failure}");
    // One that leads no more.
    let leaders = Arc::new(Mutex::new(Vec::new()));
    let following = follower(leaders.clone());
    leaders.lock().expect("the leader").push(following.endpoint());
    let failure = client_over_v2(&following.endpoint()).stats("leader").wait().expect_err("no leader");
    assert_eq!(failure.kind(), ErrorKind::NoLeaderEndpoint);
}

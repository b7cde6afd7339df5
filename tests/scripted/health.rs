//! Health: what a member says about itself, and what is said of one that says nothing.

use std::thread;
use std::time::Duration;

use etcd_client::capi::status::*;
use etcd_test_harness::{Client, Config};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::certificates::LOCAL_NAMES;
use etcd_test_support::{
    Authority, Gate, Place, RawServer, Relay, Reply, Request, ScriptedServer, TlsFront, refused_endpoint,
};

use crate::member::Does::*;
use crate::member::{Asked, Protocol};

#[on_both_protocols]
fn a_member_is_well_that_has_a_leader(protocol: Protocol) {
    for (does, healthy) in [(Answers, true), (HasNoLeader, false)] {
        let member = protocol.member_by(move |asked| if asked == Asked::Check { does.clone() } else { Answers });
        let client = protocol.client_of([&member]);
        assert_eq!(client.health(Some(&member.endpoint())), Ok(healthy));
        assert_eq!(client.health(None), Ok(healthy));
    }
}

#[test]
fn both_words_of_every_version_are_understood() {
    let cases = [
        (Reply::json(200, r#"{"health":"true"}"#), true),
        (Reply::json(200, r#"{"health": true}"#), true),
        (Reply::json(200, r#"{"health":"true","reason":""}"#), true),
        (Reply::json(503, r#"{"health":"false"}"#), false),
        (Reply::json(503, r#"{"health":"false","reason":"RAFT NO LEADER"}"#), false),
        (Reply::json(503, r#"{"health": false}"#), false),
        (Reply::json(200, r#"{"health":"false"}"#), false),
    ];
    for (reply, healthy) in cases {
        let server = ScriptedServer::always(reply.clone());
        let client = Client::of(&server.endpoint());
        assert_eq!(client.health(Some(&server.endpoint())), Ok(healthy), "{reply:?}");
        assert_eq!(client.health(None), Ok(healthy), "{reply:?}");
        assert_eq!(server.requests()[0].target, "/health");
    }
}

#[test]
fn a_server_without_v2_is_asked_about_that_before_the_first_health_only() {
    let reply = |request: &Request| match request.path() {
        "/health" => Reply::json(200, r#"{"health":"true"}"#),
        _ => Reply::v2_off(),
    };
    let servers = [(); 2].map(|()| ScriptedServer::by(reply).hearing_id_queries());
    let client = Client::of_all(&servers.each_ref().map(ScriptedServer::endpoint));
    for _ in 0..20 {
        assert_eq!(client.health(Some(&servers[0].endpoint())), Ok(true));
    }
    // A vote may ask too.
    let questions = servers[0].requests().iter().filter(|request| request.path() == "/v2/members").count();
    assert!((1..10).contains(&questions), "{questions}");
}

#[test]
fn a_proxy_that_passes_on_only_health_leaves_a_short_call_its_time() {
    let reply = |request: &Request| match request.path() {
        "/health" => Reply::json(200, r#"{"health":"true"}"#),
        _ => Reply::new(200).stall_at(Place::Start),
    };
    let servers = [(); 2].map(|()| ScriptedServer::by(reply).hearing_id_queries());
    let client = Config::new(&servers.each_ref().map(ScriptedServer::endpoint)).request_timeout_ms(500).build();
    assert_eq!(client.health(Some(&servers[0].endpoint())), Ok(true));
}

/// A first call has four seconds, on a link where a handshake takes so long that a second one would not fit.
fn assert_health_on_slow_link(handshake: Duration, round_trip: Duration) {
    let reply = move |request: &Request| match request.path() {
        "/health" => Reply::json(200, r#"{"health":"true"}"#),
        _ => {
            let arrived = Gate::new();
            let reply = Reply::v2_off().wait_at(Place::Start, &arrived);
            thread::spawn(move || {
                thread::sleep(round_trip);
                arrived.open();
            });
            reply
        }
    };
    let server = ScriptedServer::by(reply).hearing_id_queries();
    let authority = Authority::new("tests");
    let front = TlsFront::start(server.address(), authority.server(&LOCAL_NAMES).server_config(None), true);
    let relay = Relay::to(front.endpoint());
    let link = RawServer::start(move |_, connection| {
        thread::sleep(handshake);
        relay.adopt(connection);
    });
    let client = Protocol::V2.trusting(&authority, &[link.https(), front.endpoint()]).request_timeout_ms(4000).build();
    assert_eq!(client.health(Some(&link.https())), Ok(true));
}

#[test]
fn the_question_before_health_waits_for_a_slow_handshake() {
    assert_health_on_slow_link(Duration::from_millis(3100), Duration::ZERO);
}

#[test]
fn after_a_slow_handshake_it_also_waits_longer_for_its_answer() {
    assert_health_on_slow_link(Duration::from_millis(1800), Duration::from_millis(900));
}

#[test]
fn what_is_no_health_report_is_an_error() {
    let cases = [
        (Reply::v2_off(), ETCD_ERR_UNSUPPORTED),
        (Reply::json(404, "{}"), ETCD_ERR_UNSUPPORTED),
        (Reply::json(200, "OK"), ETCD_ERR_INVALID_RESPONSE),
        (Reply::json(200, r#"{"health":"fine"}"#), ETCD_ERR_INVALID_RESPONSE),
        (Reply::json(200, "{}"), ETCD_ERR_INVALID_RESPONSE),
        (Reply::json(403, r#"{"health":"true"}"#), ETCD_ERR_INVALID_RESPONSE),
        (Reply::new(500), ETCD_ERR_HTTP_STATUS),
        (Reply::hang_up(), ETCD_ERR_IO),
    ];
    for (reply, status) in cases {
        let server = ScriptedServer::always(reply);
        let failure = Client::of("http://127.0.0.1:1").health(Some(&server.endpoint())).expect_err("no report");
        assert_eq!((failure.status, failure.endpoint.clone()), (status, Some(server.endpoint())), "{failure:?}");
    }
}

#[test]
fn exactly_the_endpoint_that_is_named_is_asked() {
    let (good, refused) = (ScriptedServer::always(Reply::json(200, r#"{"health":"true"}"#)), refused_endpoint());
    let client = Client::of(&good.endpoint());
    let failure = client.health(Some(&refused.endpoint())).expect_err("nobody there");
    assert_eq!((failure.status, failure.endpoint.clone()), (ETCD_ERR_CONNECT, Some(refused.endpoint())), "{failure:?}");
    assert!(good.requests().is_empty());
    let failure = client.health(Some("nonsense")).expect_err("no URL");
    assert!(failure.status == ETCD_ERR_INVALID_ARGUMENT && failure.message.starts_with("endpoint: "), "{failure:?}");
    client.health(Some(&format!("{}/etcd/", good.endpoint()))).expect("an answer");
    assert_eq!(good.requests()[0].target, "/etcd/health");
}

#[on_both_protocols]
fn without_an_endpoint_the_first_that_answers_is_asked(protocol: Protocol) {
    let (good, refused) = (protocol.member(Answers), refused_endpoint());
    let client = protocol.client(&[refused.endpoint(), good.endpoint()]);
    for _ in 0..3 {
        assert_eq!(client.health(None), Ok(true));
    }
    let nobody = protocol.client(&[refused.endpoint()]);
    assert_eq!(nobody.health(None).expect_err("nobody").status, ETCD_ERR_CLUSTER);
}

#[test]
fn only_the_clients_own_endpoints_get_its_password() {
    let servers = [(); 2].map(|()| ScriptedServer::always(Reply::json(200, r#"{"health":"true"}"#)));
    let client = Config::new(&[servers[0].endpoint()]).credentials("u", "p").build();
    for server in &servers {
        client.health(Some(&server.endpoint())).expect("an answer");
    }
    assert_eq!(servers[0].requests()[0].header("authorization"), Some("Basic dTpw"));
    assert_eq!(servers[1].requests()[0].header("authorization"), None);
}

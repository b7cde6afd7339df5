//! Health: what a member says about itself, and what is said of one that says nothing.

use etcd_client::{Client, ErrorKind};
use etcd_test_clients::{client_over_v2, config_over_v2};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Reply, Request, ScriptedServer, refused_endpoint};

use crate::member::Does::*;
use crate::member::{Asked, Protocol};

#[on_both_protocols]
fn a_member_is_well_that_has_a_leader(protocol: Protocol) {
    for (does, healthy) in [(Answers, true), (HasNoLeader, false)] {
        let member = protocol.member_by(move |asked| if asked == Asked::Check { does.clone() } else { Answers });
        let client = protocol.client_of([&member]);
        assert_eq!(client.health(Some(&member.endpoint())).wait().expect("an answer"), healthy);
        assert_eq!(client.health(None).wait().expect("an answer"), healthy);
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
        let client = client_over_v2(&server.endpoint());
        assert_eq!(client.health(Some(&server.endpoint())).wait().expect("an answer"), healthy, "{reply:?}");
        assert_eq!(client.health(None).wait().expect("an answer"), healthy, "{reply:?}");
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
    let client = Client::new(config_over_v2(&servers.each_ref().map(ScriptedServer::endpoint))).expect("a client");
    for _ in 0..20 {
        assert!(client.health(Some(&servers[0].endpoint())).wait().expect("an answer"));
    }
    let questions = servers[0].requests().iter().filter(|request| request.path() == "/v2/members").count();
    assert_eq!(questions, 1);
}

#[test]
fn what_is_no_health_report_is_an_error() {
    let cases = [
        (Reply::v2_off(), ErrorKind::Unsupported),
        (Reply::json(404, "{}"), ErrorKind::Unsupported),
        (Reply::json(200, "OK"), ErrorKind::InvalidResponse),
        (Reply::json(200, r#"{"health":"fine"}"#), ErrorKind::InvalidResponse),
        (Reply::json(200, "{}"), ErrorKind::InvalidResponse),
        (Reply::json(403, r#"{"health":"true"}"#), ErrorKind::InvalidResponse),
        (Reply::new(500), ErrorKind::HttpStatus),
        (Reply::hang_up(), ErrorKind::Io),
    ];
    for (reply, kind) in cases {
        let server = ScriptedServer::always(reply);
        let failure =
            client_over_v2("http://127.0.0.1:1").health(Some(&server.endpoint())).wait().expect_err("no report");
        assert_eq!((failure.kind(), failure.endpoint()), (kind, Some(server.endpoint().as_str())), "{failure:?}");
    }
}

#[test]
fn exactly_the_endpoint_that_is_named_is_asked() {
    let (good, refused) = (ScriptedServer::always(Reply::json(200, r#"{"health":"true"}"#)), refused_endpoint());
    let client = client_over_v2(&good.endpoint());
    let failure = client.health(Some(&refused.endpoint())).wait().expect_err("nobody there");
    assert_eq!(
        (failure.kind(), failure.endpoint()),
        (ErrorKind::Connect, Some(refused.endpoint().as_str())),
        "{failure:?}"
    );
    assert!(good.requests().is_empty());
    let failure = client.health(Some("nonsense")).wait().expect_err("no URL");
    assert!(
        failure.kind() == ErrorKind::InvalidArgument && failure.to_string().starts_with("endpoint: "),
        "{failure:?}"
    );
    client.health(Some(&format!("{}/etcd/", good.endpoint()))).wait().expect("an answer");
    assert_eq!(good.requests()[0].target, "/etcd/health");
}

#[on_both_protocols]
fn without_an_endpoint_the_first_that_answers_is_asked(protocol: Protocol) {
    let (good, refused) = (protocol.member(Answers), refused_endpoint());
    let client = protocol.client(&[refused.endpoint(), good.endpoint()]);
    for _ in 0..3 {
        assert!(client.health(None).wait().expect("an answer"));
    }
    let nobody = protocol.client(&[refused.endpoint()]);
    assert_eq!(nobody.health(None).wait().expect_err("nobody").kind(), ErrorKind::Cluster);
}

#[test]
fn only_the_clients_own_endpoints_get_its_password() {
    let servers = [(); 2].map(|()| ScriptedServer::always(Reply::json(200, r#"{"health":"true"}"#)));
    let client = Client::new(config_over_v2(&[servers[0].endpoint()]).credentials("u", "p")).expect("a client");
    for server in &servers {
        client.health(Some(&server.endpoint())).wait().expect("an answer");
    }
    assert_eq!(servers[0].requests()[0].header("authorization"), Some("Basic dTpw"));
    assert_eq!(servers[1].requests()[0].header("authorization"), None);
}

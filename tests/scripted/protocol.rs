//! A client finds out which API its cluster serves: once, without doing anything twice, and with an error that helps where there is
//! none.

use std::thread;

use etcd_test_harness::capi::client::config::{ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V2, ETCD_PROTOCOL_V3};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Context, Set};
use etcd_test_support::{ConnectProxy, GrpcReply, Reply, ScriptedGrpc, ScriptedServer};

use crate::member::Protocol::V3;
use crate::member::v3::{answering, writes};
use crate::operations::success;

#[test]
fn where_v2_is_served_it_is_chosen() {
    let server = ScriptedServer::always(success());
    let client = Client::of(&server.endpoint());
    assert_eq!(client.protocol(), ETCD_PROTOCOL_AUTO);
    client.get("/k").expect("an answer");
    assert_eq!((client.protocol(), server.requests().len()), (ETCD_PROTOCOL_V2, 1));
}

#[test]
fn where_grpc_alone_is_spoken_it_is_v3() {
    let server = answering();
    let client = Client::of(&server.endpoint());
    client.set("/k", "v").expect("carried out");
    assert_eq!((client.protocol(), writes(&server)), (ETCD_PROTOCOL_V3, 1));
    let strangers = server.strangers();
    assert_eq!(client.get("/k").expect("an answer").value(), "/k");
    assert_eq!(server.strangers(), strangers, "it is found out once");
}

#[test]
fn a_client_that_is_told_does_not_look() {
    let (grpc, http) = (answering(), ScriptedServer::always(Reply::v2_off()));
    let client = V3.client(&[grpc.endpoint()]);
    assert_eq!(client.protocol(), ETCD_PROTOCOL_V3);
    client.create("/k", "v").expect("carried out");
    assert_eq!(grpc.strangers(), 0);

    for endpoint in [grpc.endpoint(), http.endpoint()] {
        let client = Config::new(&[endpoint]).protocol(ETCD_PROTOCOL_V2).build();
        let failure = client.set("/k", "v").expect_err("no v2");
        assert_eq!((failure.status, failure.outcome), (ETCD_ERR_API_NOT_SERVED, ETCD_NOT_APPLIED), "{failure:?}");
    }
    assert_eq!(writes(&grpc), 1);
}

#[test]
fn a_member_that_serves_v2_is_found_behind_one_that_does_not() {
    let (grpc, http) = (answering(), ScriptedServer::always(success()));
    let endpoints = [grpc.endpoint(), http.endpoint()];
    let client = Client::starting_at_first(|| Config::new(&endpoints), &endpoints[0]);
    client.set("/k", "v").expect("carried out");
    assert_eq!((client.protocol(), writes(&grpc)), (ETCD_PROTOCOL_V2, 0));
}

#[test]
fn a_client_that_began_on_v2_keeps_to_it() {
    let server = ScriptedServer::sequence(vec![success(), Reply::v2_off()]);
    let client = Client::of(&server.endpoint());
    client.get("/k").expect("an answer");
    let failure = client.set("/k", "v").expect_err("an upgrade has removed it");
    assert_eq!((failure.status, failure.outcome), (ETCD_ERR_API_NOT_SERVED, ETCD_NOT_APPLIED), "{failure:?}");
    assert!(failure.message.contains("began with v2"), "{}", failure.message);
    assert_eq!(client.protocol(), ETCD_PROTOCOL_V2);
    assert!(server.requests().iter().all(|request| request.version == "HTTP/1.1"));
}

#[test]
fn no_call_is_tried_over_both() {
    let (grpc, http) = (answering(), ScriptedServer::always(Reply::hang_up()).hearing_id_queries());
    let endpoints = [http.endpoint(), grpc.endpoint()];
    let client = Client::starting_at_first(|| Config::new(&endpoints), &endpoints[0]);
    let resent = Set { resend: Some(true), ..Set::default() };
    assert!(!client.set_with(None, "/k", "v", &resent).expect("carried out").was_resent);
    assert_eq!((client.protocol(), writes(&grpc)), (ETCD_PROTOCOL_V3, 1));
    assert!(http.requests().iter().all(|request| !request.path().starts_with("/v2/keys")));
}

#[test]
fn many_first_calls_at_once_come_to_the_same() {
    let server = answering();
    let client = Client::of(&server.endpoint());
    thread::scope(|scope| {
        for _ in 0..16 {
            scope.spawn(|| client.create("/k", "v").expect("carried out"));
        }
    });
    assert_eq!((client.protocol(), writes(&server)), (ETCD_PROTOCOL_V3, 16));
}

#[test]
fn a_port_for_http_alone_says_where_grpc_is() {
    let server = ScriptedServer::always(Reply::v2_off()).hearing_id_queries();
    for protocol in [ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V3] {
        let client = Config::new(&[server.endpoint()]).protocol(protocol).build();
        let failure = client.create("/k", "v").expect_err("neither v2 nor v3");
        assert_eq!((failure.status, failure.outcome), (ETCD_ERR_API_NOT_SERVED, ETCD_NOT_APPLIED), "{failure:?}");
        assert!(failure.message.contains("--listen-client-urls"), "{}", failure.message);
        assert_eq!(client.protocol(), protocol, "nothing is decided");
    }
}

#[test]
fn a_call_that_ends_while_it_looks_has_done_nothing() {
    let server = ScriptedGrpc::always(GrpcReply::silence());
    let client = Client::of(&server.endpoint());
    let context = Context::new();
    let failure = thread::scope(|scope| {
        let call = scope.spawn(|| client.create_with(Some(&context), "/k", "v").expect_err("cancelled"));
        server.wait_for_calls(1);
        context.cancel();
        call.join().expect("the call")
    });
    assert_eq!((failure.status, failure.outcome), (ETCD_ERR_CANCELED, ETCD_NOT_APPLIED), "{failure:?}");
    assert_eq!((client.protocol(), writes(&server)), (ETCD_PROTOCOL_AUTO, 0));
}

/// An etcd that speaks v3 refuses a client without permissions.
#[test]
fn a_refusal_shows_v3_too() {
    let server = ScriptedGrpc::always(GrpcReply::refusal(3, "etcdserver: user name is empty"));
    let client = Client::of(&server.endpoint());
    let failure = client.create("/k", "v").expect_err("refused");
    assert_eq!((client.protocol(), failure.outcome), (ETCD_PROTOCOL_V3, ETCD_NOT_APPLIED), "{failure:?}");
    assert_ne!(failure.status, ETCD_ERR_API_NOT_SERVED);
}

/// No proxy takes requests of HTTP/2, so that what is not encrypted goes through a tunnel as well.
#[test]
fn grpc_goes_through_the_tunnel_of_a_proxy() {
    let server = answering();
    let proxy = ConnectProxy::to(server.address());
    let client = V3.config(&["http://etcd.invalid:2379".to_owned()]).proxy(Some(&proxy.url())).build();
    client.create("/k", "v").expect("through the tunnel");
    client.get("/k").expect("through the same tunnel");
    assert_eq!((proxy.heard().len(), writes(&server)), (1, 1));
    assert!(proxy.heard()[0].starts_with("CONNECT etcd.invalid:2379 HTTP/1.1\r\n"), "{:?}", proxy.heard());
}

#[test]
fn a_415_of_grpc_means_that_v2_is_not_served() {
    let proxy = ScriptedServer::always(Reply::new(415).header("Content-Type", "application/grpc")).hearing_id_queries();
    let grpc = answering();
    let endpoints = [grpc.endpoint(), proxy.endpoint()];
    for first in &endpoints {
        let client = Client::starting_at_first(|| Config::new(&endpoints), first);
        client.get("/k").expect("an answer");
        assert_eq!(client.protocol(), ETCD_PROTOCOL_V3);
    }
    let client = Config::new(&[proxy.endpoint()]).protocol(ETCD_PROTOCOL_V2).build();
    let failure = client.create("/k", "v").expect_err("no v2");
    assert_eq!((failure.status, failure.outcome), (ETCD_ERR_API_NOT_SERVED, ETCD_NOT_APPLIED), "{failure:?}");
}

#[test]
fn an_answer_of_a_proxy_chooses_nothing_and_names_the_setting() {
    let its_own_404 = Reply::new(404).body("<html>Not Found</html>");
    let cases = [
        (Reply::new(502), ETCD_ERR_CLUSTER),
        (Reply::hang_up(), ETCD_ERR_CLUSTER),
        (Reply::new(401), ETCD_ERR_INVALID_RESPONSE),
        (Reply::new(403), ETCD_ERR_INVALID_RESPONSE),
        (its_own_404, ETCD_ERR_INVALID_RESPONSE),
        (Reply::json(200, "{}"), ETCD_ERR_INVALID_RESPONSE),
    ];
    for (reply, status) in cases {
        let server = ScriptedServer::always(reply).hearing_id_queries();
        let client = Config::new(&[server.endpoint()]).credentials("ann", "hush").build();
        let failure = client.create("/k", "v").expect_err("no evidence");
        assert_eq!((failure.status, failure.outcome), (status, ETCD_NOT_APPLIED), "{failure:?}");
        assert!(failure.message.contains("etcd_config_set_protocol"), "{failure:?}");
        assert_eq!(client.protocol(), ETCD_PROTOCOL_AUTO);
        assert!(
            server
                .requests()
                .iter()
                .all(|request| request.method != "PUT" && request.header("authorization").is_none())
        );
    }
}

#[test]
fn a_sidecar_whose_member_is_down_does_not_count_as_v2() {
    let (grpc, sidecar) = (answering(), ScriptedServer::always(Reply::new(503)).hearing_id_queries());
    let client = Client::of_all(&[grpc.endpoint(), sidecar.endpoint()]);
    client.set("/k", "v").expect("carried out");
    assert_eq!((client.protocol(), writes(&grpc)), (ETCD_PROTOCOL_V3, 1));
}

#[test]
fn frozen_endpoints_fail_at_the_header_timeout_with_their_list() {
    let frozen = [(); 3].map(|()| ScriptedServer::never_reading());
    let client = Config::new(&frozen.each_ref().map(ScriptedServer::endpoint)).header_timeout_ms(300).build();
    let failure = client.set("/k", "v").expect_err("frozen");
    assert_eq!((failure.status, failure.statuses()), (ETCD_ERR_CLUSTER, vec![ETCD_ERR_TIMEOUT; 3]), "{failure:?}");
}

#[test]
fn authentication_is_turned_on_only_for_a_named_protocol_where_there_are_two_stores() {
    for (release, is_refused) in [("3.4.23", true), ("2.3.8", false)] {
        let version = Reply::json(200, &format!(r#"{{"etcdserver":"{release}"}}"#));
        let server = ScriptedServer::by(
            move |request| if request.path() == "/version" { version.clone() } else { Reply::new(200) },
        );
        let failure = Client::of(&server.endpoint()).auth().enable().err();
        assert_eq!(failure.map(|failure| failure.status), is_refused.then_some(ETCD_ERR_UNSUPPORTED));
        assert_eq!(server.requests().iter().any(|request| request.method == "PUT"), !is_refused);
        Client::over_v2(&server.endpoint()).auth().enable().expect("a named protocol");
    }
}

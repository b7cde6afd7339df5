//! A client finds out which API its cluster serves: once, without doing anything twice, and with an error that helps where there is
//! none.

use std::thread;

use etcd_client::keys::SetOptions;
use etcd_client::{Client, Context, ErrorKind, Outcome, Protocol};
use etcd_test_clients::{
    ValueText, client, client_of_all, client_over_v2, config, config_over_v2, kinds, starting_at_first,
};
use etcd_test_support::{ConnectProxy, GrpcReply, Reply, ScriptedGrpc, ScriptedServer};

use crate::member::Protocol::V3;
use crate::member::v3::{answering, writes};
use crate::operations::success;

#[test]
fn where_v2_is_served_it_is_chosen() {
    let server = ScriptedServer::always(success());
    let client = client(&server.endpoint());
    assert_eq!(client.protocol(), Protocol::Auto);
    client.keys().get("/k").wait().expect("an answer");
    assert_eq!((client.protocol(), server.requests().len()), (Protocol::V2, 1));
}

#[test]
fn where_grpc_alone_is_spoken_it_is_v3() {
    let server = answering();
    let client = client(&server.endpoint());
    client.keys().set("/k", "v").wait().expect("carried out");
    assert_eq!((client.protocol(), writes(&server)), (Protocol::V3, 1));
    let strangers = server.strangers();
    assert_eq!(client.keys().get("/k").wait().expect("an answer").value_text(), "/k");
    assert_eq!(server.strangers(), strangers, "it is found out once");
}

#[test]
fn a_client_that_is_told_does_not_look() {
    let (grpc, http) = (answering(), ScriptedServer::always(Reply::v2_off()));
    let client = V3.client(&[grpc.endpoint()]);
    assert_eq!(client.protocol(), Protocol::V3);
    client.keys().create("/k", "v").wait().expect("carried out");
    assert_eq!(grpc.strangers(), 0);

    for endpoint in [grpc.endpoint(), http.endpoint()] {
        let client = Client::new(config_over_v2(&[endpoint])).expect("a client");
        let failure = client.keys().set("/k", "v").wait().expect_err("no v2");
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::ApiNotServed, Outcome::NotApplied), "{failure:?}");
    }
    assert_eq!(writes(&grpc), 1);
}

#[test]
fn a_member_that_serves_v2_is_found_behind_one_that_does_not() {
    let (grpc, http) = (answering(), ScriptedServer::always(success()));
    let endpoints = [grpc.endpoint(), http.endpoint()];
    let client = starting_at_first(&config(&endpoints), &endpoints[0]);
    client.keys().set("/k", "v").wait().expect("carried out");
    assert_eq!((client.protocol(), writes(&grpc)), (Protocol::V2, 0));
}

#[test]
fn a_client_that_began_on_v2_keeps_to_it() {
    let server = ScriptedServer::sequence(vec![success(), Reply::v2_off()]);
    let client = client(&server.endpoint());
    client.keys().get("/k").wait().expect("an answer");
    let failure = client.keys().set("/k", "v").wait().expect_err("an upgrade has removed it");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::ApiNotServed, Outcome::NotApplied), "{failure:?}");
    assert!(failure.to_string().contains("began with v2"), "{failure}");
    assert_eq!(client.protocol(), Protocol::V2);
    assert!(server.requests().iter().all(|request| request.version == "HTTP/1.1"));
}

#[test]
fn no_call_is_tried_over_both() {
    let (grpc, http) = (answering(), ScriptedServer::always(Reply::hang_up()).hearing_id_queries());
    let endpoints = [http.endpoint(), grpc.endpoint()];
    let client = starting_at_first(&config(&endpoints), &endpoints[0]);
    let resent = SetOptions::new().resend(true);
    assert!(!client.keys().set_with("/k", "v", &resent).wait().expect("carried out").was_resent());
    assert_eq!((client.protocol(), writes(&grpc)), (Protocol::V3, 1));
    assert!(http.requests().iter().all(|request| !request.path().starts_with("/v2/keys")));
}

#[test]
fn many_first_calls_at_once_come_to_the_same() {
    let server = answering();
    let client = client(&server.endpoint());
    thread::scope(|scope| {
        for _ in 0..16 {
            scope.spawn(|| client.keys().create("/k", "v").wait().expect("carried out"));
        }
    });
    assert_eq!((client.protocol(), writes(&server)), (Protocol::V3, 16));
}

#[test]
fn a_port_for_http_alone_says_where_grpc_is() {
    let server = ScriptedServer::always(Reply::v2_off()).hearing_id_queries();
    for protocol in [Protocol::Auto, Protocol::V3] {
        let client = Client::new(config(&[server.endpoint()]).protocol(protocol)).expect("a client");
        let failure = client.keys().create("/k", "v").wait().expect_err("neither v2 nor v3");
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::ApiNotServed, Outcome::NotApplied), "{failure:?}");
        assert!(failure.to_string().contains("--listen-client-urls"), "{failure}");
        assert_eq!(client.protocol(), protocol, "nothing is decided");
    }
}

#[test]
fn a_call_that_ends_while_it_looks_has_done_nothing() {
    let server = ScriptedGrpc::always(GrpcReply::silence());
    let client = client(&server.endpoint());
    let context = Context::new();
    let failure = thread::scope(|scope| {
        let call = scope.spawn(|| client.keys().create("/k", "v").context(&context).wait().expect_err("cancelled"));
        server.wait_for_calls(1);
        context.cancel();
        call.join().expect("the call")
    });
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Canceled, Outcome::NotApplied), "{failure:?}");
    assert_eq!((client.protocol(), writes(&server)), (Protocol::Auto, 0));
}

/// An etcd that speaks v3 refuses a client without permissions.
#[test]
fn a_refusal_shows_v3_too() {
    let server = ScriptedGrpc::always(GrpcReply::refusal(3, "etcdserver: user name is empty"));
    let client = client(&server.endpoint());
    let failure = client.keys().create("/k", "v").wait().expect_err("refused");
    assert_eq!((client.protocol(), failure.outcome()), (Protocol::V3, Outcome::NotApplied), "{failure:?}");
    assert_ne!(failure.kind(), ErrorKind::ApiNotServed);
}

/// No proxy takes requests of HTTP/2, so that what is not encrypted goes through a tunnel as well.
#[test]
fn grpc_goes_through_the_tunnel_of_a_proxy() {
    let server = answering();
    let proxy = ConnectProxy::to(server.address());
    let config = V3.config(&["http://etcd.invalid:2379".to_owned()]).set("proxy", proxy.url());
    let client = Client::new(config).expect("a client");
    client.keys().create("/k", "v").wait().expect("through the tunnel");
    client.keys().get("/k").wait().expect("through the same tunnel");
    assert_eq!((proxy.heard().len(), writes(&server)), (1, 1));
    assert!(proxy.heard()[0].starts_with("CONNECT etcd.invalid:2379 HTTP/1.1\r\n"), "{:?}", proxy.heard());
}

#[test]
fn a_415_of_grpc_means_that_v2_is_not_served() {
    let proxy = ScriptedServer::always(Reply::new(415).header("Content-Type", "application/grpc")).hearing_id_queries();
    let grpc = answering();
    let endpoints = [grpc.endpoint(), proxy.endpoint()];
    for first in &endpoints {
        let client = starting_at_first(&config(&endpoints), first);
        client.keys().get("/k").wait().expect("an answer");
        assert_eq!(client.protocol(), Protocol::V3);
    }
    let client = client_over_v2(&proxy.endpoint());
    let failure = client.keys().create("/k", "v").wait().expect_err("no v2");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::ApiNotServed, Outcome::NotApplied), "{failure:?}");
}

#[test]
fn an_answer_of_a_proxy_chooses_nothing_and_names_the_setting() {
    let its_own_404 = Reply::new(404).body("<html>Not Found</html>");
    let cases = [
        (Reply::new(502), ErrorKind::Cluster),
        (Reply::hang_up(), ErrorKind::Cluster),
        (Reply::new(401), ErrorKind::InvalidResponse),
        (Reply::new(403), ErrorKind::InvalidResponse),
        (its_own_404, ErrorKind::InvalidResponse),
        (Reply::json(200, "{}"), ErrorKind::InvalidResponse),
    ];
    for (reply, kind) in cases {
        let server = ScriptedServer::always(reply).hearing_id_queries();
        let client = Client::new(config(&[server.endpoint()]).credentials("ann", "hush")).expect("a client");
        let failure = client.keys().create("/k", "v").wait().expect_err("no evidence");
        assert_eq!((failure.kind(), failure.outcome()), (kind, Outcome::NotApplied), "{failure:?}");
        assert!(failure.to_string().contains("Config::protocol"), "{failure:?}");
        assert_eq!(client.protocol(), Protocol::Auto);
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
    let client = client_of_all(&[grpc.endpoint(), sidecar.endpoint()]);
    client.keys().set("/k", "v").wait().expect("carried out");
    assert_eq!((client.protocol(), writes(&grpc)), (Protocol::V3, 1));
}

#[test]
fn frozen_endpoints_fail_at_the_header_timeout_with_their_list() {
    let frozen = [(); 3].map(|()| ScriptedServer::never_reading());
    let config = config(&frozen.each_ref().map(ScriptedServer::endpoint)).set("header_timeout", "300ms");
    let client = Client::new(config).expect("a client");
    let failure = client.keys().set("/k", "v").wait().expect_err("frozen");
    assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::Cluster, vec![ErrorKind::Timeout; 3]), "{failure:?}");
}

#[test]
fn authentication_is_turned_on_only_for_a_named_protocol_where_there_are_two_stores() {
    for (release, is_refused) in [("3.4.23", true), ("2.3.8", false)] {
        let version = Reply::json(200, &format!(r#"{{"etcdserver":"{release}"}}"#));
        let server = ScriptedServer::by(
            move |request| if request.path() == "/version" { version.clone() } else { Reply::new(200) },
        );
        let failure = client(&server.endpoint()).auth().enable().wait().err();
        assert_eq!(failure.map(|failure| failure.kind()), is_refused.then_some(ErrorKind::Unsupported));
        assert_eq!(server.requests().iter().any(|request| request.method == "PUT"), !is_refused);
        client_over_v2(&server.endpoint()).auth().enable().wait().expect("a named protocol");
    }
}

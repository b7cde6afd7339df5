//! A client finds out which API its cluster serves: once, without doing anything twice, and with an error that helps where there is
//! none.

use std::io::Read;
use std::thread;

use etcd_test_harness::capi::client::config::{ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V2, ETCD_PROTOCOL_V3};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Context, Set};
use etcd_test_support::certificates::LOCAL_NAMES;
use etcd_test_support::{Authority, ConnectProxy, GrpcReply, RawServer, Reply, ScriptedGrpc, ScriptedServer};

use crate::carriers::is_on_reqwest;
use crate::member::Protocol::V3;
use crate::member::v3::{answering, writes};
use crate::operations::success;
use crate::tls_connections::trusting;

#[test]
fn where_v2_is_served_nothing_else_is_asked() {
    let server = ScriptedServer::always(success());
    let client = Client::of(&server.endpoint());
    assert_eq!(client.protocol(), ETCD_PROTOCOL_AUTO);
    client.get("/k").expect("an answer");
    assert_eq!((client.protocol(), server.requests().len(), server.connections()), (ETCD_PROTOCOL_V2, 1, 1));
}

#[test]
fn where_grpc_alone_is_spoken_it_is_v3() {
    let server = answering();
    let client = Client::of(&server.endpoint());
    client.set("/k", "v").expect("carried out");
    assert_eq!((client.protocol(), writes(&server)), (ETCD_PROTOCOL_V3, 1));
    // reqwest does not show what the server has said, so a socket of our own asks again. If the server has spoken first,
    // that is the only request.
    let strangers = server.strangers();
    assert!((1..=1 + usize::from(is_on_reqwest())).contains(&strangers), "{strangers}");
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

/// The first member may have carried it out over v2, although it has not answered.
#[test]
fn only_a_set_that_may_be_resent_is_sent_over_both_and_says_so() {
    let (grpc, http) = (answering(), ScriptedServer::always(Reply::hang_up()));
    let endpoints = [http.endpoint(), grpc.endpoint()];
    let client = || Client::starting_at_first(|| Config::new(&endpoints), &endpoints[0]);
    for failure in [client().create("/k", "v"), client().set("/k", "v")] {
        let failure = failure.expect_err("nobody knows");
        assert_eq!((failure.outcome, writes(&grpc)), (ETCD_MAYBE_APPLIED, 0), "{failure:?}");
    }
    let client = client();
    assert!(
        client
            .set_with(None, "/k", "v", &Set { resend: Some(true), ..Set::default() })
            .expect("carried out")
            .was_resent
    );
    assert_eq!((client.protocol(), writes(&grpc)), (ETCD_PROTOCOL_V3, 1));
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
    let server = ScriptedServer::always(Reply::v2_off());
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

/// It refuses a handshake that asks for HTTP/1.1, and the client detects that it speaks another protocol.
#[test]
fn a_tls_port_for_grpc_alone_is_recognised() {
    let authority = Authority::new("tests");
    let mut tls = authority.server(&LOCAL_NAMES).server_config(None);
    tls.alpn_protocols = vec![b"h2".to_vec()];
    let server = RawServer::tls(tls, |_, mut stream| drop(stream.read(&mut [0; 24])));
    let failure = trusting(&authority, &server).build().create("/k", "v").expect_err("it answers nothing");
    assert_eq!((failure.status, failure.outcome), (ETCD_ERR_API_NOT_SERVED, ETCD_NOT_APPLIED), "{failure:?}");
    assert!(failure.message.contains("it speaks gRPC alone"), "{}", failure.message);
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
    let proxy = ScriptedServer::always(Reply::new(415).header("Content-Type", "application/grpc"));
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
fn a_failure_that_a_proxy_for_grpc_could_cause_names_the_setting_until_the_protocol_is_known() {
    for reply in [Reply::new(502), Reply::hang_up()] {
        let server = ScriptedServer::always(reply);
        for protocol in [ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V2] {
            let client = Config::new(&[server.endpoint()]).protocol(protocol).build();
            let failure = client.create("/k", "v").expect_err("no answer");
            let names_it = failure.message.contains("etcd_config_set_protocol");
            assert_eq!(
                (names_it, failure.outcome),
                (protocol == ETCD_PROTOCOL_AUTO, ETCD_MAYBE_APPLIED),
                "{failure:?}"
            );
            assert_eq!(client.protocol(), protocol);
        }
    }
}

//! Servers that refuse streams.

use etcd_client::testing::messages::{Member, MemberListResponse, ResponseHeader, WatchResponse};
use etcd_client::{Client, ErrorKind, Outcome};
use etcd_test_clients::ms;
use etcd_test_support::{GrpcReply, ScriptedGrpc};
use prost::Message;

use super::{answer, assert_get, calls_with, config, mentions};
use crate::member::v3;

const REFUSED_STREAM: u32 = 7;

// After the check of the cluster id, no call is the first on its connection.
#[test]
fn a_refused_stream_is_not_retried_until_the_deadline() {
    let header = || Some(ResponseHeader { cluster_id: 1, ..ResponseHeader::default() });
    let created = WatchResponse { header: header(), created: true, ..WatchResponse::default() }.encode_to_vec();
    let refusing = ScriptedGrpc::by(move |call| match call {
        _ if v3::is_on_a_watch_stream(call) => GrpcReply::head().data(&created),
        _ if mentions(call, "refused") => GrpcReply::reset_stream(REFUSED_STREAM),
        _ => answer(call),
    });
    let members = vec![Member { id: 1, client_urls: vec![refusing.endpoint()], ..Member::default() }];
    let seed =
        ScriptedGrpc::always(GrpcReply::message(&MemberListResponse { header: header(), members }.encode_to_vec()));
    let client = Client::new(config(seed.endpoint())).expect("a client");
    client.sync().wait().expect("the members");
    drop(seed);
    let failure = client.kv().get("refused").timeout(ms(30_000)).wait().expect_err("refused");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Cluster, Outcome::NotApplied), "{failure:?}");
    assert!(calls_with(&refusing, "refused").len() < 50);
}

#[test]
fn a_proxy_that_refuses_every_stream_gets_few_connections_until_it_answers_again() {
    let server = ScriptedGrpc::by(|call| match call {
        _ if mentions(call, "refused") => GrpcReply::reset_stream(REFUSED_STREAM),
        _ => answer(call),
    });
    let client = Client::new(config(server.endpoint())).expect("a client");
    // A refusal retires its connection, so each of these requests has one of its own.
    let requests_of_a_get = |key: &str| {
        let failure = client.kv().get(key).wait().expect_err("refused");
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Cluster, Outcome::NotApplied), "{failure:?}");
        calls_with(&server, key).len()
    };
    assert_eq!((requests_of_a_get("refused/first"), requests_of_a_get("refused/second")), (10, 2));
    assert_get(&client, "answered");
    assert_eq!(requests_of_a_get("refused/third"), 10);
}

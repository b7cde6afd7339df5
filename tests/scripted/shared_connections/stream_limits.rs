//! Servers that allow few streams on a connection, or refuse them.

use etcd_client::capi::status::*;
use etcd_client::testing::messages::{Member, MemberListResponse, ResponseHeader, WatchResponse};
use etcd_test_harness::{Client, Context, KvPut};
use etcd_test_support::{EtcdServer, GrpcReply, Relay, ScriptedGrpc};
use prost::Message;

use super::{answer, calls_with, config, mentions, on_threads};
use crate::member::v3;

fn etcd_with_two_streams() -> EtcdServer {
    EtcdServer::builder().plain().without_auth().extra_args(["--max-concurrent-streams=2"]).start()
}

fn assert_each_write_happens_once(client: &Client) {
    on_threads(16, |_| (0..4).for_each(|_| drop(client.kv().put("key", "v").expect("a put"))), || {});
    let futures: Vec<_> = (0..32).map(|_| client.kv().put_async("key", "v", &KvPut::default())).collect();
    futures.iter().for_each(|future| drop(future.finish_kv().expect("a put")));
    assert_eq!(client.kv().get("key").expect("a get").kv().version, 16 * 4 + 32);
}

#[test]
fn calls_beyond_the_limit_of_etcd_use_more_connections() {
    let etcd = etcd_with_two_streams();
    assert_each_write_happens_once(&config(etcd.endpoint()).build());
}

// The client asks each connection to a learned address for its cluster id, which takes a stream too.
#[test]
fn the_limit_does_not_fail_the_check_of_the_cluster_id() {
    let etcd = etcd_with_two_streams();
    let seed = Relay::to(etcd.endpoint());
    let client = config(seed.endpoint()).build();
    client.sync().expect("the members");
    drop(seed);
    client.kv().get("key").expect("the learned address");
    assert_each_write_happens_once(&client);
}

// After that check, no call is the first on its connection.
#[test]
fn a_refused_stream_is_not_retried_until_the_deadline() {
    const REFUSED_STREAM: u32 = 7;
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
    let client = config(seed.endpoint()).build();
    client.sync().expect("the members");
    drop(seed);
    let failure = client.kv_with(Some(&Context::with_timeout_ms(30_000))).get("refused").expect_err("refused");
    assert_eq!((failure.status, failure.outcome), (ETCD_ERR_CLUSTER, ETCD_NOT_APPLIED), "{failure:?}");
    assert!(calls_with(&refusing, "refused").len() < 50);
}

//! What is too large or too deep is refused at once, and named, before much has gone out for it.

use etcd_client::testing::messages::TxnRequest;
use etcd_client::{ErrorKind, Outcome};
use etcd_test_clients::client_over_v2;
use etcd_test_support::{GrpcReply, Reply, ScriptedGrpc, ScriptedServer};
use prost::Message;

use crate::member::Protocol::V3;
use crate::member::v3::answer;

const INVALID_ARGUMENT: u32 = 3;

/// As etcd does it with its --max-txn-ops of 128.
fn with_short_transactions() -> ScriptedGrpc {
    ScriptedGrpc::by(|call| match call.method.ends_with("Txn") {
        true if TxnRequest::decode(call.message()).expect("a transaction").compare.len() > 128 => {
            GrpcReply::refusal(INVALID_ARGUMENT, "etcdserver: too many operations in txn request")
        }
        _ => answer(call),
    })
}

#[test]
fn a_key_that_lies_too_deep_for_v3_is_refused_before_the_names_above_it_go_out() {
    const LEVELS: usize = 10_000;
    let (server, key) = (with_short_transactions(), "/a".repeat(LEVELS));
    let client = V3.client(&[server.endpoint()]);
    let failures = [
        client.keys().set(&key, "v").wait().map(drop),
        client.keys().create(&key, "v").wait().map(drop),
        client.keys().create_in_order(&key, "v").wait().map(drop),
        client.keys().delete(&key).wait().map(drop),
        client.keys().get(&format!("{key}/")).wait().map(drop),
    ];
    for failure in failures.map(|told| told.expect_err("too deep")) {
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Api, Outcome::NotApplied), "{failure:?}");
        assert!(failure.to_string().contains("in 9999 directories") && failure.to_string().len() < 1000, "{failure:?}");
    }
    let sent: usize = server.calls().iter().map(|call| call.length).sum();
    assert!(sent < 5 * 10 * key.len(), "{sent} bytes for five calls with a key of {}", key.len());
}

#[test]
fn a_key_that_no_listing_could_show_is_not_written_over_v2() {
    let server = ScriptedServer::always(Reply::etcd(200, 7, r#"{"action":"set","node":{"key":"/a"}}"#));
    let client = client_over_v2(&server.endpoint());
    client.keys().get("/a").wait().expect("v2 is spoken");
    let failure = client.keys().set(&"/a".repeat(10_000), "v").wait().expect_err("too deep");
    assert_eq!(failure.kind(), ErrorKind::InvalidArgument, "{failure:?}");
    assert!(failure.to_string().contains("has 10000 levels"), "{failure:?}");
    assert_eq!(server.requests().len(), 1);
}

/// Three bytes each, and fifty in memory.
#[test]
fn an_answer_of_empty_nodes_does_not_fill_the_memory() {
    let nodes = "{},".repeat(1 << 20);
    let body = format!(r#"{{"action":"get","node":{{"key":"/a","dir":true,"nodes":[{nodes}{{}}]}}}}"#);
    let server = ScriptedServer::always(Reply::etcd(200, 7, &body));
    let failure = client_over_v2(&server.endpoint()).keys().get("/a").wait().expect_err("too many");
    assert_eq!(failure.kind(), ErrorKind::TooLarge, "{failure:?}");
}

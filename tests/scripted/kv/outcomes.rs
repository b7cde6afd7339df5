//! Which calls are sent again, and what their errors say about the write.

use etcd_client::kv::{Compare, Kv, PutOptions, Relation, Txn};
use etcd_client::testing::messages::request_op::Request;
use etcd_client::testing::messages::response_op::Response;
use etcd_client::testing::messages::{ResponseOp, TxnRequest, TxnResponse};
use etcd_client::{Client, Error, ErrorKind, Outcome};
use etcd_test_clients::client;
use etcd_test_support::{GrpcReply, ScriptedGrpc};
use prost::Message;

use super::server::{REVISION, TAKEN, answering, connect, count, header, replying, requests};
use crate::member::Protocol::V3;

/// The gRPC method, and a call that uses it.
type Call = (&'static str, fn(Kv<'_>) -> Result<(), Error>);

const WRITES: &[Call] = &[
    ("Put", |kv| kv.put("k", "v").wait().map(drop)),
    ("Put", |kv| kv.put("k", "v").start().wait().map(drop)),
    ("DeleteRange", |kv| kv.delete("k").wait().map(drop)),
    ("Txn", |kv| kv.put_with("k", "v", &if_missing()).wait().map(drop)),
    ("Txn", |kv| kv.commit(&Txn::new().get("k").otherwise().nested(&Txn::new().delete("k"))).wait().map(drop)),
    ("Compact", |kv| kv.compact(3).wait().map(drop)),
];

const READS: &[Call] = &[
    ("Range", |kv| kv.get("k").wait().map(drop)),
    ("Txn", |kv| kv.commit(&Txn::new().get("k").otherwise().nested(&Txn::new().get("k"))).wait().map(drop)),
];

fn if_missing() -> PutOptions {
    PutOptions::new().prev_revision(0)
}

/// Failures that do not show whether the request was applied.
fn inconclusive() -> [GrpcReply; 6] {
    [
        // The status says that all is well, but the message is cut short.
        GrpcReply::head().piece(b"\0\0\0\0\x09\x0a").status(0, ""),
        GrpcReply::silence().close(),
        GrpcReply::head().reset(),
        GrpcReply::refusal(14, "etcdserver: request timed out"),
        // After these two, Go's client sends a write again.
        GrpcReply::refusal(1, "context canceled"),
        GrpcReply::refusal(4, "context deadline exceeded"),
    ]
}

#[test]
fn a_write_that_may_have_arrived_is_not_sent_again() {
    let next = answering();
    for reply in inconclusive() {
        for (method, write) in WRITES {
            let server = replying(method, reply.clone());
            let client = V3.client(&[server.endpoint(), next.endpoint()]);
            // A failure on a used connection is the one that tempts a client to resend.
            connect(&client);
            let failure = write(client.kv()).expect_err(method);
            assert_eq!(failure.outcome(), Outcome::MaybeApplied, "{method} and {reply:?}: {failure:?}");
            assert_eq!((count(&server, method), count(&next, method)), (1, 0), "{method} and {reply:?}");
        }
    }
}

/// A server with this reply to one method, and a client that starts there: once new, and once with its connections open.
fn new_and_connected(name: &'static str, reply: &GrpcReply, others: &[String]) -> [(ScriptedGrpc, Client); 2] {
    [false, true].map(|is_connected| {
        let server = replying(name, reply.clone());
        let client = V3.client(&[&[server.endpoint()], others].concat());
        if is_connected {
            connect(&client);
        }
        (server, client)
    })
}

#[test]
fn a_read_and_a_transaction_of_reads_go_to_the_next_endpoint() {
    let next = answering();
    for reply in inconclusive() {
        for (method, read) in READS {
            for (server, client) in new_and_connected(method, &reply, &[next.endpoint()]) {
                read(client.kv()).expect(method);
                assert!(count(&server, method) > 0);
            }
        }
    }
}

#[test]
fn a_write_that_a_member_did_not_take_goes_to_the_next_endpoint() {
    for (method, write) in WRITES {
        let (refusal, next) = (GrpcReply::refusal(14, "etcdserver: no leader"), answering());
        for (number, (server, client)) in (1..).zip(new_and_connected(method, &refusal, &[next.endpoint()])) {
            write(client.kv()).expect(method);
            assert_eq!((count(&server, method), count(&next, method)), (1, number), "{method}");
        }
        for (_server, client) in new_and_connected(method, &refusal, &[]) {
            assert_eq!(write(client.kv()).expect_err(method).outcome(), Outcome::NotApplied);
        }
    }
}

#[test]
fn a_malformed_response_leaves_the_outcome_of_a_write_open() {
    for message in [&b"<html>"[..], b"", b"\x0a\x05\x18"] {
        for (calls, outcome) in [(READS, Outcome::NotApplied), (WRITES, Outcome::MaybeApplied)] {
            for (method, call) in calls {
                for (_server, client) in new_and_connected(method, &GrpcReply::message(message), &[]) {
                    let failure = call(client.kv()).expect_err(method);
                    assert_eq!(
                        (failure.kind(), failure.outcome()),
                        (ErrorKind::InvalidResponse, outcome),
                        "{failure:?}"
                    );
                }
            }
        }
    }
}

#[test]
fn the_parts_of_a_response_must_match_the_branch_that_ran() {
    let put = || ResponseOp { response: Some(Response::ResponsePut(Default::default())) };
    for (succeeded, responses) in [(true, vec![]), (true, vec![put(), put()]), (false, vec![]), (false, vec![put()])] {
        let response = TxnResponse { header: header(), succeeded, responses };
        let server = replying("Txn", GrpcReply::message(&response.encode_to_vec()));
        let failure = client(&server.endpoint()).kv().put_with("k", "v", &if_missing()).wait().expect_err("a mismatch");
        assert_eq!(
            (failure.kind(), failure.outcome()),
            (ErrorKind::InvalidResponse, Outcome::MaybeApplied),
            "{response:?}"
        );
    }
}

#[test]
fn a_failed_compare_and_swap_brings_the_current_state_with_one_request() {
    let server = answering();
    let failure = client(&server.endpoint()).kv().put_with(TAKEN, "v", &if_missing()).wait().expect_err("it exists");
    assert_eq!(
        (failure.kind(), failure.outcome(), failure.api_code()),
        (ErrorKind::Condition, Outcome::NotApplied, None)
    );
    assert_eq!(failure.api_index(), Some(REVISION.cast_unsigned()));
    assert_eq!(failure.kv().expect("the state").value(), b"current");
    assert_eq!((count(&server, "Txn"), count(&server, "Range")), (1, 0));
}

#[test]
fn a_transaction_of_only_comparisons_asks_for_a_linearizable_read() {
    let server = answering();
    let txn = Txn::new().when(Compare::value("k", Relation::Equal, "v"));
    let response = client(&server.endpoint()).kv().commit(&txn).wait().expect("a commit");
    assert!(response.succeeded && response.responses.is_empty(), "{response:?}");
    let added = requests::<TxnRequest>(&server, "Txn").remove(0).success.pop().and_then(|operation| operation.request);
    assert!(matches!(added, Some(Request::RequestRange(read)) if read.key == "k" && !read.serializable));
}

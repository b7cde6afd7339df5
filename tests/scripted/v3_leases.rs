//! The lease that a write brings for its key: it may go only where the key cannot have it.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use etcd_client::keys::Response;
use etcd_client::keys::{CreateInOrderOptions, PrevExist, SetOptions};
use etcd_client::testing::messages::response_op::Response as Answer;
use etcd_client::testing::messages::{
    KeyValue, LeaseGrantRequest, LeaseKeepAliveResponse, LeaseRevokeRequest, PutResponse, ResponseHeader, ResponseOp,
    TxnResponse,
};
use etcd_client::{ApiCode, Client, Error, ErrorKind, Outcome};
use etcd_test_clients::ms;
use etcd_test_support::{GrpcReply, ScriptedGrpc, wait_until};
use prost::Message;

use crate::member::Protocol::V3;
use crate::member::v3::{answer, answering, is_write, writes};

const INVALID_ARGUMENT: u32 = 3;
const RESOURCE_EXHAUSTED: u32 = 8;

type Write = fn(&Client) -> Result<Response, Error>;

/// Every write that gives a key a new lease.
const WITH_A_LEASE: [(&str, Write); 4] = [
    ("set", |client| client.keys().set_with("/k", "v", &with_ttl()).wait()),
    ("create", |client| client.keys().set_with("/k", "v", &with_ttl().prev_exist(PrevExist::NoExist)).wait()),
    ("refresh", |client| client.keys().set_with("/k", "", &with_ttl().refresh(true)).wait()),
    ("create in order", |client| {
        client.keys().create_in_order_with("/k", "v", &CreateInOrderOptions::new().ttl(ms(60_000))).wait()
    }),
];

fn with_ttl() -> SetOptions {
    SetOptions::new().ttl(ms(60_000))
}

fn granted(server: &ScriptedGrpc) -> Vec<i64> {
    let calls = server.calls().into_iter().filter(|call| call.method.ends_with("/LeaseGrant"));
    calls.map(|call| LeaseGrantRequest::decode(call.message()).expect("a lease").id).collect()
}

fn revoked(server: &ScriptedGrpc) -> Vec<i64> {
    let calls = server.calls().into_iter().filter(|call| call.method.ends_with("/LeaseRevoke"));
    calls.map(|call| LeaseRevokeRequest::decode(call.message()).expect("a lease").id).collect()
}

/// etcd looks at its quota before it proposes a write, and again when it applies it: then the write is in the store all the same.
#[test]
fn a_write_that_met_a_full_store_may_be_there_and_keeps_its_lease() {
    for (name, write) in WITH_A_LEASE {
        let is_full = Arc::new(AtomicBool::new(true));
        let full = is_full.clone();
        let (next, server) = (
            answering(),
            ScriptedGrpc::by(move |call| match full.load(Relaxed) {
                _ if !is_write(call) => answer(call),
                true => GrpcReply::refusal(RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
                false => GrpcReply::refusal(INVALID_ARGUMENT, "etcdserver: request is too large"),
            }),
        );
        let client = V3.client(&[server.endpoint(), next.endpoint()]);
        let failure = write(&client).expect_err(name);
        let told = (failure.kind(), failure.outcome());
        assert_eq!(told, (ErrorKind::Api, Outcome::MaybeApplied), "{name}: {failure:?}");
        assert!(failure.to_string().contains("alarm disarm") && failure.to_string().contains("may have been applied"));
        // Leases are given back in the order of the calls: that of the second one comes after whatever the first one left.
        is_full.store(false, Relaxed);
        let failure = write(&client).expect_err(name);
        assert_eq!(failure.outcome(), Outcome::NotApplied, "{name}: {failure:?}");
        assert_eq!(failure.api_code(), Some(ApiCode::INVALID_FORM), "{name}: {failure:?}");
        wait_until("a lease is given back", || client.keys().get("/k").wait().is_ok() && !revoked(&server).is_empty());
        assert_eq!(revoked(&server), granted(&server)[1..], "{name}");
        assert_eq!((writes(&server), writes(&next)), (2, 0), "{name}");
    }
}

/// A transaction that was not applied, without the current state: the source of the response is unknown.
#[test]
fn a_write_whose_answer_makes_no_sense_keeps_its_lease() {
    for (name, write) in WITH_A_LEASE {
        let is_sane = Arc::new(AtomicBool::new(false));
        let sane = is_sane.clone();
        let server = ScriptedGrpc::by(move |call| match sane.load(Relaxed) {
            _ if !is_write(call) => answer(call),
            false => GrpcReply::message(b"<html>"),
            true => GrpcReply::refusal(INVALID_ARGUMENT, "etcdserver: request is too large"),
        });
        let client = V3.client(&[server.endpoint()]);
        let failure = write(&client).expect_err(name);
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::InvalidResponse, Outcome::MaybeApplied), "{name}");
        is_sane.store(true, Relaxed);
        write(&client).expect_err(name);
        wait_until("a lease is given back", || client.keys().get("/k").wait().is_ok() && !revoked(&server).is_empty());
        assert_eq!(revoked(&server), granted(&server)[1..], "{name}");
    }
}

/// The response to a put over a file that has this lease.
fn overwritten(lease: i64) -> GrpcReply {
    let prev_kv = Some(KeyValue { key: "/k".into(), lease, mod_revision: 7, version: 1, ..KeyValue::default() });
    let responses = vec![ResponseOp { response: Some(Answer::ResponsePut(PutResponse { header: None, prev_kv })) }];
    let header = Some(ResponseHeader { revision: 30, ..ResponseHeader::default() });
    GrpcReply::message(&TxnResponse { header, responses, succeeded: true }.encode_to_vec())
}

/// etcd's `grpc-proxy` gives a keep-alive up when the client has ended its side, and keeps the lease alive until then.
#[test]
fn a_refresh_ends_its_side_when_the_answer_is_there_and_not_before() {
    let mut first_lease = None;
    let server = ScriptedGrpc::by(move |call| match call.method.as_str() {
        "/etcdserverpb.Lease/LeaseKeepAlive" if call.is_whole => GrpcReply::default().status(1, "context canceled"),
        "/etcdserverpb.Lease/LeaseKeepAlive" => {
            let kept = LeaseKeepAliveResponse { ttl: 60, ..LeaseKeepAliveResponse::default() };
            GrpcReply::head().data(&kept.encode_to_vec())
        }
        "/etcdserverpb.Lease/LeaseGrant" => {
            first_lease.get_or_insert(LeaseGrantRequest::decode(call.message()).expect("a lease").id);
            answer(call)
        }
        "/etcdserverpb.KV/Txn" => overwritten(first_lease.expect("a grant")),
        _ => answer(call),
    });
    let client = V3.client(&[server.endpoint()]);
    // The third one renews the lease of the first.
    for _ in 0..3 {
        client.keys().set_with("/k", "", &with_ttl().refresh(true)).wait().expect("refreshed");
    }
    assert_eq!(granted(&server).len(), 2);
    let has_ended = || server.calls().iter().any(|call| call.method.ends_with("/LeaseKeepAlive") && call.is_whole);
    wait_until("the keep-alive ends", has_ended);
}

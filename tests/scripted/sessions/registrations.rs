//! A registration whose requests fail. The server's watches are silent.

use std::thread;

use etcd_client::testing::messages::response_op::Response;
use etcd_client::testing::messages::*;
use etcd_test_harness::Context;
use etcd_test_harness::capi::status::*;
use etcd_test_support::{GrpcReply, ScriptedGrpc, wait_until};
use prost::Message;

use super::server::*;

/// Stores one key. The response to the first transaction is lost, and the key then has `value`.
fn losing_a_response(value: &'static str) -> ScriptedGrpc {
    let mut stored = KeyValue { key: "k".into(), mod_revision: 30, ..KeyValue::default() };
    ScriptedGrpc::by(move |call| {
        let header = Some(ResponseHeader { revision: stored.mod_revision, ..ResponseHeader::default() });
        let range = RangeResponse { header, kvs: vec![stored.clone()], count: 1, more: false };
        match method(call) {
            "Put" => {
                let put = PutRequest::decode(call.message()).expect("a request");
                (stored.lease, stored.value) = (put.lease, put.value);
                answer(call)
            }
            "Range" => GrpcReply::message(&range.encode_to_vec()),
            "Txn" if stored.mod_revision == 30 => {
                (stored.mod_revision, stored.value) = (31, value.into());
                GrpcReply::silence().close()
            }
            "Txn" => {
                let responses = vec![ResponseOp { response: Some(Response::ResponseRange(range)) }];
                GrpcReply::message(&TxnResponse { header, succeeded: false, responses }.encode_to_vec())
            }
            _ => answer(call),
        }
    })
}

#[test]
fn after_a_lost_response_a_registration_tells_its_own_write_from_another() {
    for (found, result) in [("new", Ok(())), ("foreign", Err(ETCD_ERR_CONDITION))] {
        let server = losing_a_response(found);
        let registration = client_of(&[&server]).register("k", "old", HOUR_MS).expect("a registration");
        registration.wait(None).expect("the key");
        assert_eq!(registration.set_value("new"), ETCD_OK);
        assert_eq!(registration.wait(None).map_err(|failure| failure.status), result);
    }
}

#[test]
fn failures_of_endpoints_do_not_end_a_wait_but_closing_does() {
    let server = serving(GRANT, |_| GrpcReply::refusal(14, "etcdserver: no leader"));
    for closes_client in [false, true] {
        let (client, unlimited) = (client_of(&[&server]), Context::new());
        let registration = client.register("k", "v", 0).expect("a registration");
        thread::scope(|scope| {
            let waiting = scope.spawn(|| registration.wait(Some(&unlimited)));
            wait_until("the error names the cause", || {
                let failure = registration.wait(Some(&Context::with_timeout_ms(50))).expect_err("no key");
                failure.status == ETCD_ERR_DEADLINE_EXCEEDED && failure.message.contains("no leader")
            });
            if closes_client { client.close(0) } else { registration.close(None) }.expect("closed");
            assert_eq!(waiting.join().expect("no panic").expect_err("no key").status, ETCD_ERR_CLOSED);
        });
    }
}

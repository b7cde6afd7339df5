//! A registration whose requests fail. The server's watches are silent.

use std::time::Duration;

use etcd_client::testing::messages::response_op::Response;
use etcd_client::testing::messages::*;
use etcd_client::{Context, ErrorKind};
use etcd_test_clients::ms;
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
    for (found, result) in [("new", Ok(())), ("foreign", Err(ErrorKind::Condition))] {
        let server = losing_a_response(found);
        let registration = client_of(&[&server]).register("k", "old", HOUR).expect("a registration");
        registration.confirm().wait().expect("the key");
        registration.set_value("new").expect("a new value");
        assert_eq!(registration.confirm().wait().map_err(|failure| failure.kind()), result);
    }
}

#[test]
fn failures_of_endpoints_do_not_end_a_wait_but_closing_does() {
    let server = serving(GRANT, |_| GrpcReply::refusal(14, "etcdserver: no leader"));
    for closes_client in [false, true] {
        let (client, unlimited) = (client_of(&[&server]), Context::new());
        let registration = client.register("k", "v", Duration::ZERO).expect("a registration");
        let waiting = registration.confirm().context(&unlimited).start();
        wait_until("the error names the cause", || {
            let failure = registration.confirm().timeout(ms(50)).wait().expect_err("no key");
            failure.kind() == ErrorKind::DeadlineExceeded && failure.to_string().contains("no leader")
        });
        if closes_client { client.close(Duration::ZERO) } else { registration.close().wait() }.expect("closed");
        assert_eq!(waiting.wait().expect_err("no key").kind(), ErrorKind::Closed);
    }
}

//! A mirror whose watch stays silent, so that only reads can show that it is current.

use etcd_client::Client;
use etcd_client::testing::messages::response_op::Response;
use etcd_client::testing::messages::watch_request::RequestUnion;
use etcd_client::testing::messages::*;
use etcd_test_clients::{PATIENT, config};
use etcd_test_support::{GrpcCall, GrpcReply, ScriptedGrpc};
use prost::Message;

use super::server::{REVISION, answer, count, header, method};

const LATER: i64 = REVISION + 10;

fn accept_watch(call: &GrpcCall) -> GrpcReply {
    let request = WatchRequest::decode(call.message()).expect("a request").request_union;
    let Some(RequestUnion::CreateRequest(create)) = request else { return GrpcReply::silence() };
    let created = WatchResponse { header: header(), watch_id: create.watch_id, created: true, ..Default::default() };
    let head = if call.earlier == 0 { GrpcReply::head() } else { GrpcReply::default() };
    head.data(&created.encode_to_vec())
}

fn counted(count: i64) -> RangeResponse {
    let header = Some(ResponseHeader { revision: LATER, ..ResponseHeader::default() });
    RangeResponse { header, count, ..RangeResponse::default() }
}

/// `None` means that a key is newer than the mirror.
fn compared(count: Option<i64>) -> TxnResponse {
    let part = count.map(|count| ResponseOp { response: Some(Response::ResponseRange(counted(count))) });
    TxnResponse { header: counted(0).header, succeeded: part.is_some(), responses: part.into_iter().collect() }
}

#[test]
fn a_mirror_advances_without_its_watch_only_if_no_key_is_newer_and_none_is_missing() {
    let mut differences = [None, Some(0)].into_iter();
    let server = ScriptedGrpc::by(move |call| match method(call) {
        "Watch" => accept_watch(call),
        "Txn" => GrpcReply::message(&compared(differences.next().unwrap_or(Some(1))).encode_to_vec()),
        "Range" if RangeRequest::decode(call.message()).expect("a request").count_only => {
            GrpcReply::message(&counted(1).encode_to_vec())
        }
        _ => answer(call),
    });
    let client = Client::new(config(&[server.endpoint()]).request_timeout(PATIENT)).expect("a client");
    let mirror = client.mirror("k").expect("a mirror");
    mirror.wait_for(LATER).timeout(PATIENT).wait().expect("a confirmation");
    assert!(count(&server, "Txn") >= 3);
}

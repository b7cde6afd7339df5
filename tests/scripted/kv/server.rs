//! A server for the KV service. A comparison holds unless its key is `TAKEN`.

use etcd_client::Client;
use etcd_client::testing::messages::request_op::Request;
use etcd_client::testing::messages::response_op::Response;
use etcd_client::testing::messages::*;
use etcd_test_support::{GrpcCall, GrpcReply, ScriptedGrpc};
use prost::Message;

pub(super) const TAKEN: &str = "taken";
pub(super) const REVISION: i64 = 30;

const CONNECTING: &str = "connecting";

/// Opens the connections of blocking and of asynchronous calls, so that the next call can send its request at once.
pub(super) fn connect(client: &Client) {
    client.kv().get(CONNECTING).wait().expect("a read");
    client.kv().get(CONNECTING).start().wait().expect("a read");
}

pub(super) fn header() -> Option<ResponseHeader> {
    Some(ResponseHeader { revision: REVISION, ..ResponseHeader::default() })
}

fn decode<M: Message + Default>(call: &GrpcCall) -> M {
    M::decode(call.message()).expect("a message of etcd")
}

/// The last part of the method's path, "Probe" for the read by which the library checks a member, or "Connect".
pub(super) fn method(call: &GrpcCall) -> &str {
    match call.method.rsplit('/').next().expect("a method") {
        "Range" if decode::<RangeRequest>(call).key.starts_with(b"\0") => "Probe",
        "Range" if decode::<RangeRequest>(call).key == CONNECTING => "Connect",
        method => method,
    }
}

pub(super) fn requests<M: Message + Default>(server: &ScriptedGrpc, name: &str) -> Vec<M> {
    server.calls().iter().filter(|call| method(call) == name).map(decode).collect()
}

pub(super) fn count(server: &ScriptedGrpc, name: &str) -> usize {
    requests::<()>(server, name).len()
}

pub(super) fn answering() -> ScriptedGrpc {
    ScriptedGrpc::by(answer)
}

/// Gives this reply to one method, and answers the others.
pub(super) fn replying(name: &'static str, reply: GrpcReply) -> ScriptedGrpc {
    ScriptedGrpc::by(move |call| if method(call) == name { reply.clone() } else { answer(call) })
}

pub(super) fn answer(call: &GrpcCall) -> GrpcReply {
    GrpcReply::message(&match method(call) {
        "Range" => range(decode(call)).encode_to_vec(),
        "Txn" => transaction(decode(call)).encode_to_vec(),
        // Every response has its header in the first field.
        _ => CompactionResponse { header: header() }.encode_to_vec(),
    })
}

fn range(request: RangeRequest) -> RangeResponse {
    let found = KeyValue { key: request.key, value: "current".into(), mod_revision: 7, ..KeyValue::default() };
    RangeResponse { header: header(), kvs: vec![found], count: 1, more: false }
}

fn transaction(request: TxnRequest) -> TxnResponse {
    let run = |operation: RequestOp| match operation.request.expect("a request") {
        Request::RequestRange(request) => Response::ResponseRange(range(request)),
        Request::RequestPut(_) => Response::ResponsePut(PutResponse::default()),
        Request::RequestDeleteRange(_) => Response::ResponseDeleteRange(DeleteRangeResponse::default()),
        Request::RequestTxn(request) => Response::ResponseTxn(transaction(request)),
    };
    let succeeded = request.compare.iter().all(|compare| compare.key != TAKEN);
    let branch = if succeeded { request.success } else { request.failure };
    let responses = branch.into_iter().map(|operation| ResponseOp { response: Some(run(operation)) }).collect();
    TxnResponse { header: header(), succeeded, responses }
}

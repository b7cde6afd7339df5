//! How a member does over gRPC what a test says.

mod watches;

use bytes::Bytes;
use etcd_client::testing::messages::request_op::Request;
use etcd_client::testing::messages::response_op::Response;
use etcd_client::testing::messages::{
    DeleteRangeResponse, KeyValue, LeaseGrantRequest, LeaseGrantResponse, Member, MemberAddResponse,
    MemberListResponse, PutResponse, RangeRequest, RangeResponse, RequestOp, ResponseHeader, ResponseOp,
    StatusResponse, TxnRequest, TxnResponse,
};
use etcd_test_support::scripted_grpc::frame::END_STREAM;
use etcd_test_support::{GrpcCall, GrpcReply, Place, ScriptedGrpc};
use prost::Message;

pub(crate) use watches::{
    asks_for_cluster_id, begins_as, brings_history, brings_together, refuses_by_name, store_is_at, wanted_key,
};

use super::{Asked, Does, LARGE, NOWHERE};

const RANGE: &str = "/etcdserverpb.KV/Range";
const PUT: &str = "/etcdserverpb.KV/Put";
const TXN: &str = "/etcdserverpb.KV/Txn";
const MEMBER_ADD: &str = "/etcdserverpb.Cluster/MemberAdd";
const MEMBER_LIST: &str = "/etcdserverpb.Cluster/MemberList";
const STATUS: &str = "/etcdserverpb.Maintenance/Status";
const LEASE_GRANT: &str = "/etcdserverpb.Lease/LeaseGrant";

/// The status always names this one, so the list of members alone decides who leads.
const LEADER_ID: u64 = 1;

const PERMISSION_DENIED: u32 = 7;
const UNAVAILABLE: u32 = 14;

pub(crate) fn script(mut does: impl FnMut(Asked) -> Does) -> impl FnMut(&GrpcCall) -> GrpcReply {
    move |call| match asked(call) {
        // As over v2, a script for several members need not know who was asked first.
        Some(_) if asks_for_cluster_id(call) => watches::reply(Does::Answers, call),
        Some(asked) if is_on_a_watch_stream(call) => watches::reply(does(asked), call),
        Some(asked) => reply(does(asked), call),
        // A watch that ends, or a question how far the store is, of which a watch needs no answer.
        None if is_on_a_watch_stream(call) => GrpcReply::silence(),
        None => answer(call),
    }
}

/// None for what a call only asks on its way: for a lease, the version, or what there is.
pub(crate) fn asked(call: &GrpcCall) -> Option<Asked> {
    match call.method.as_str() {
        RANGE => {
            let request: RangeRequest = decode(call);
            let is_check = request.key.first().is_none_or(|first| *first == 0);
            let is_marker = request.key.ends_with(b"/") && request.range_end.is_empty();
            match request.serializable {
                _ if request.keys_only || request.count_only => None,
                _ if is_check => Some(Asked::Check),
                _ if is_marker || request.revision > 0 => None,
                true => Some(Asked::Read),
                false => Some(Asked::QuorumRead),
            }
        }
        TXN => {
            let is_read = |operation: &RequestOp| matches!(operation.request, Some(Request::RequestRange(_)));
            let request: TxnRequest = decode(call);
            (!request.success.iter().all(is_read)).then_some(Asked::Write)
        }
        PUT | MEMBER_ADD => Some(Asked::Write),
        // The survey has no deadline.
        MEMBER_LIST => call.header("grpc-timeout").map(|_| Asked::Members),
        watches::METHOD => watches::asked(call),
        _ => None,
    }
}

pub(crate) fn is_on_a_watch_stream(call: &GrpcCall) -> bool {
    call.method == watches::METHOD
}

pub(crate) fn is_write(call: &GrpcCall) -> bool {
    asked(call) == Some(Asked::Write)
}

/// A member that answers, for tests that look at it closely.
pub(crate) fn answering() -> ScriptedGrpc {
    ScriptedGrpc::by(answer)
}

pub(crate) fn writes(server: &ScriptedGrpc) -> usize {
    server.calls().iter().filter(|call| is_write(call)).count()
}

fn reply(does: Does, call: &GrpcCall) -> GrpcReply {
    match does {
        Does::Answers => answer(call),
        Does::Lists(urls, leader) => GrpcReply::message(&members(urls, leader).encode_to_vec()),
        Does::Refuses => GrpcReply::refusal(PERMISSION_DENIED, "etcdserver: permission denied"),
        Does::HasNoLeader => GrpcReply::refusal(UNAVAILABLE, "etcdserver: no leader"),
        Does::IsUndecided => GrpcReply::refusal(UNAVAILABLE, "etcdserver: request timed out"),
        Does::IsBehindABrokenGateway => GrpcReply::http_status(502),
        Does::FailsInTwoLines => {
            let headers = [(":status", "200"), ("grpc-status", "2"), ("grpc-message", "one%0D%0Atwo")];
            GrpcReply::default().headers(END_STREAM, &headers)
        }
        Does::MakesNoSense => GrpcReply::message(b"<html>"),
        Does::HangsUpAt(Place::End) => answer(call).close(),
        Does::Drips(size, pause) => {
            let answer = found([file("/k", "v".repeat(LARGE))]);
            GrpcReply::drip(GrpcReply::message(&answer.encode_to_vec()).frames(call.stream).concat(), size, pause)
        }
        other => broken_off(other, &answer(call), call.stream),
    }
}

/// What an answer becomes that does not come, or not at once.
fn broken_off(does: Does, answer: &GrpcReply, stream: u32) -> GrpcReply {
    let sent = |place| GrpcReply::raw(cut(answer, stream, place).0);
    match does {
        Does::IsSilent => GrpcReply::silence(),
        Does::HangsUp => GrpcReply::silence().close(),
        Does::Resets => GrpcReply::silence().reset(),
        Does::HangsUpAt(place) => sent(place).close(),
        Does::ResetsAt(place) => sent(place).reset(),
        Does::StallsAt(place) => sent(place),
        Does::WaitsAt(place, gate) => sent(place).wait(&gate).bytes(cut(answer, stream, place).1),
        other => panic!("{other:?} breaks nothing off"),
    }
}

/// The answer as it is on the wire, before that place and after it.
fn cut(answer: &GrpcReply, stream: u32, place: Place) -> (Vec<u8>, Vec<u8>) {
    let frames = answer.frames(stream);
    let (head, body) = (frames[0].len(), frames.get(1).map_or(0, Vec::len));
    let mut sent = frames.concat();
    let held = sent.split_off(match place {
        Place::Start => 0,
        Place::MidHead => head / 2,
        Place::AfterHead => head,
        Place::MidBody => head + body / 2,
        Place::AfterBytes(count) => count,
        Place::End => sent.len(),
        Place::AfterChunks(_) => panic!("gRPC has no chunks"),
    });
    (sent, held)
}

fn decode<M: Message + Default>(call: &GrpcCall) -> M {
    M::decode(call.message()).expect("a message of etcd")
}

fn header() -> Option<ResponseHeader> {
    Some(ResponseHeader { revision: 30, ..ResponseHeader::default() })
}

/// What makes a call succeed: every key is a file that holds its own name, and whatever is compared is as wanted. The past is as
/// the watches have told it.
pub(crate) fn answer(call: &GrpcCall) -> GrpcReply {
    GrpcReply::message(&match call.method.as_str() {
        RANGE => range(&decode(call)).encode_to_vec(),
        PUT => PutResponse { header: header(), prev_kv: None }.encode_to_vec(),
        TXN => transaction(&decode(call)).encode_to_vec(),
        LEASE_GRANT => {
            let LeaseGrantRequest { id, ttl } = decode(call);
            LeaseGrantResponse { header: header(), id, ttl, ..LeaseGrantResponse::default() }.encode_to_vec()
        }
        MEMBER_ADD => {
            MemberAddResponse { member: Some(Member::default()), ..MemberAddResponse::default() }.encode_to_vec()
        }
        MEMBER_LIST => members(vec![vec![NOWHERE.to_owned()]], 0).encode_to_vec(),
        STATUS => {
            let version = "3.5.0".to_owned();
            StatusResponse { header: header(), leader: LEADER_ID, version, ..StatusResponse::default() }.encode_to_vec()
        }
        _ => Vec::new(),
    })
}

fn members(urls: Vec<Vec<String>>, leader: usize) -> MemberListResponse {
    let id = |number: usize| if number == leader { LEADER_ID } else { LEADER_ID + 1 + number as u64 };
    let member = |(number, client_urls)| Member { id: id(number), client_urls, ..Member::default() };
    MemberListResponse { header: header(), members: urls.into_iter().enumerate().map(member).collect() }
}

fn range(request: &RangeRequest) -> RangeResponse {
    if request.revision > 0 && request.key == "/k" {
        return found(watches::event(request.revision.cast_unsigned()).kv);
    }
    let is_file = !request.key.starts_with(b"\0") && !request.key.ends_with(b"/");
    found(is_file.then(|| file(request.key.clone(), request.key.clone())))
}

fn file(key: impl Into<Bytes>, value: impl Into<Bytes>) -> KeyValue {
    let (key, value, create_revision, mod_revision) = (key.into(), value.into(), 7, 7);
    KeyValue { key, value, create_revision, mod_revision, ..KeyValue::default() }
}

fn found(files: impl IntoIterator<Item = KeyValue>) -> RangeResponse {
    RangeResponse { header: header(), kvs: files.into_iter().collect(), ..RangeResponse::default() }
}

fn transaction(request: &TxnRequest) -> TxnResponse {
    let answer = |operation: &RequestOp| match operation.request.as_ref().expect("a request") {
        Request::RequestRange(request) => Response::ResponseRange(range(request)),
        Request::RequestPut(_) => Response::ResponsePut(PutResponse::default()),
        Request::RequestDeleteRange(_) => Response::ResponseDeleteRange(DeleteRangeResponse::default()),
        Request::RequestTxn(request) => Response::ResponseTxn(transaction(request)),
    };
    let responses = request.success.iter().map(|operation| ResponseOp { response: Some(answer(operation)) });
    TxnResponse { header: header(), succeeded: true, responses: responses.collect() }
}

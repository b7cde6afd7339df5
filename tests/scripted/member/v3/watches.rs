//! The watch streams of a member: every watch is one of `/k`. A request for one that wants none of the events is a question about the
//! member.

use etcd_client::testing::messages::watch_request::RequestUnion;
use etcd_client::testing::messages::{Event, KeyValue, ResponseHeader, WatchRequest, WatchResponse};
use etcd_test_support::{GrpcCall, GrpcReply};
use prost::Message;

use super::{UNAVAILABLE, broken_off, decode};
use crate::member::{Asked, Does};

pub(super) const METHOD: &str = "/etcdserverpb.Watch/Watch";

pub(super) fn asked(call: &GrpcCall) -> Option<Asked> {
    match decode::<WatchRequest>(call).request_union? {
        RequestUnion::CreateRequest(create) if !create.filters.is_empty() => Some(Asked::Check),
        RequestUnion::CreateRequest(create) => Some(Asked::Watch(create.start_revision.try_into().expect("positive"))),
        RequestUnion::CancelRequest(_) | RequestUnion::ProgressRequest(_) => None,
    }
}

pub(crate) fn asks_for_cluster_id(call: &GrpcCall) -> bool {
    let request = (call.method == METHOD).then(|| decode::<WatchRequest>(call).request_union);
    matches!(request, Some(Some(RequestUnion::CreateRequest(create))) if create.start_revision < 0)
}

pub(super) fn reply(does: Does, call: &GrpcCall) -> GrpcReply {
    let from = match asked(call) {
        Some(Asked::Watch(from)) => from,
        _ => return check(does, call),
    };
    match does {
        Does::Answers => brings(call, 19.max(from.saturating_sub(1)), &[from.max(20)]),
        Does::Brings(index, events) => brings(call, index, &events),
        Does::BringsLater(index, events, gate, later) => {
            with_events(brings(call, index, &events).wait(&gate), call, &later)
        }
        Does::HasForgotten => {
            let answer = WatchResponse { header: header(30), compact_revision: 29, canceled: true, ..of(call) };
            begun(call, 30, "").data(&answer.encode_to_vec())
        }
        Does::BringsAndResets(index, events) => reply(Does::Brings(index, events), call).reset(),
        Does::Refuses => begun(call, 0, "etcdserver: permission denied"),
        Does::HasNoLeader => GrpcReply::default().status(UNAVAILABLE, "etcdserver: no leader"),
        Does::IsUndecided => GrpcReply::default().status(UNAVAILABLE, "etcdserver: request timed out"),
        Does::IsBehindABrokenGateway => GrpcReply::silence().reset(),
        Does::MakesNoSense => GrpcReply::default().data(b"<html>"),
        other => broken_off(other, &reply(Does::Answers, call), call.stream),
    }
}

/// The answer to the question of a stream how far the store is; None for everything else.
pub(crate) fn store_is_at(call: &GrpcCall, index: u64) -> Option<GrpcReply> {
    let is_question = call.method == METHOD
        && matches!(decode::<WatchRequest>(call).request_union, Some(RequestUnion::ProgressRequest(_)));
    let answer = WatchResponse { header: header(index), watch_id: -1, ..WatchResponse::default() };
    is_question.then(|| GrpcReply::default().data(&answer.encode_to_vec()))
}

/// What a watch is brought that reads its history while the store is at `index`: as many events as etcd takes out of it at once.
pub(crate) fn brings_history(call: &GrpcCall, index: u64) -> GrpcReply {
    let Some(Asked::Watch(from)) = asked(call) else { panic!("no watch") };
    let events = (from..from + 1000).map(event).collect();
    begun(call, index, "").data(&WatchResponse { header: header(index), events, ..of(call) }.encode_to_vec())
}

/// The key of a watch that is asked for; None for everything else.
pub(crate) fn wanted_key(call: &GrpcCall) -> Option<Vec<u8>> {
    match decode::<WatchRequest>(call).request_union? {
        RequestUnion::CreateRequest(create) if call.method == METHOD => Some(create.key.to_vec()),
        _ => None,
    }
}

/// A watch that the server gives this id, whatever was asked for, and the first event of its key.
pub(crate) fn begins_as(id: i64, call: &GrpcCall) -> GrpcReply {
    let answer = WatchResponse { header: header(19), watch_id: id, ..WatchResponse::default() };
    let head = if call.earlier == 0 { GrpcReply::head() } else { GrpcReply::default() };
    let mut event = event(20);
    event.kv.as_mut().expect("a key").key = wanted_key(call).expect("a watch").into();
    let begun = WatchResponse { created: true, ..answer.clone() };
    let brought = WatchResponse { header: header(20), events: vec![event], ..answer };
    head.data(&begun.encode_to_vec()).data(&brought.encode_to_vec())
}

/// What one transaction has done to these keys, after everything that was asked for before.
pub(crate) fn brings_together(call: &GrpcCall, index: u64, keys: &[&'static str]) -> GrpcReply {
    let of_key = |key: &&'static str| {
        let mut event = event(index);
        event.kv.as_mut().expect("a key").key = (*key).into();
        event
    };
    let events = keys.iter().map(of_key).collect();
    begun(call, index, "").data(&WatchResponse { header: header(index), events, ..of(call) }.encode_to_vec())
}

/// As etcd refuses a watch until 3.4.21 and 3.5.5, for whatever reason.
pub(crate) fn refuses_by_name(call: &GrpcCall) -> GrpcReply {
    let head = if call.earlier == 0 { GrpcReply::head() } else { GrpcReply::default() };
    let cancel_reason = "etcdserver: permission denied".to_owned();
    let answer = WatchResponse { header: header(19), created: true, canceled: true, cancel_reason, ..of(call) };
    head.data(&answer.encode_to_vec())
}

/// The first question opens the stream.
fn check(does: Does, call: &GrpcCall) -> GrpcReply {
    let head = if call.earlier == 0 { GrpcReply::head() } else { GrpcReply::default() };
    match does {
        Does::Answers | Does::Drips(..) => begun_behind(head, call, 30, ""),
        Does::Refuses => begun_behind(head, call, 0, "etcdserver: permission denied"),
        Does::IsBehindABrokenGateway => GrpcReply::http_status(502),
        Does::HasNoLeader | Does::IsUndecided => head.status(UNAVAILABLE, "etcdserver: no leader"),
        other => broken_off(other, &begun_behind(head, call, 30, ""), call.stream),
    }
}

fn brings(call: &GrpcCall, index: u64, events: &[u64]) -> GrpcReply {
    with_events(begun(call, index, ""), call, events)
}

fn with_events(reply: GrpcReply, call: &GrpcCall, events: &[u64]) -> GrpcReply {
    events.iter().fold(reply, |reply, index| {
        let events = vec![event(*index)];
        reply.data(&WatchResponse { header: header(*index), events, ..of(call) }.encode_to_vec())
    })
}

pub(super) fn event(index: u64) -> Event {
    let (create_revision, mod_revision, version) = (signed(index), signed(index), 1);
    let (key, value) = ("/k".into(), format!("v{index}").into());
    let kv = KeyValue { key, value, create_revision, mod_revision, version, ..KeyValue::default() };
    Event { kv: Some(kv), ..Event::default() }
}

fn begun(call: &GrpcCall, index: u64, refused: &str) -> GrpcReply {
    begun_behind(GrpcReply::default(), call, index, refused)
}

fn begun_behind(reply: GrpcReply, call: &GrpcCall, index: u64, refused: &str) -> GrpcReply {
    let (canceled, cancel_reason) = (!refused.is_empty(), refused.to_owned());
    let watch_id = if canceled { -1 } else { of(call).watch_id };
    let answer = WatchResponse { header: header(index), created: true, canceled, cancel_reason, watch_id, ..of(call) };
    reply.data(&answer.encode_to_vec())
}

/// A watch has the id that it was asked for with.
fn of(call: &GrpcCall) -> WatchResponse {
    let Some(RequestUnion::CreateRequest(create)) = decode::<WatchRequest>(call).request_union else {
        panic!("no request for a watch")
    };
    WatchResponse { watch_id: create.watch_id, ..WatchResponse::default() }
}

fn header(index: u64) -> Option<ResponseHeader> {
    Some(ResponseHeader { revision: signed(index), ..ResponseHeader::default() })
}

fn signed(index: u64) -> i64 {
    index.try_into().expect("small")
}

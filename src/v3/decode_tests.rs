//! Answers mean what prost reads in them, and their lists have an end.

use std::any::type_name;

use super::*;
use crate::v3::messages::{Event, KeyValue, Permission, PutResponse, ResponseHeader};

const MUCH: usize = 1 << 20;

fn header() -> Option<ResponseHeader> {
    Some(ResponseHeader { revision: 7, ..ResponseHeader::default() })
}

fn kvs(count: usize) -> Vec<KeyValue> {
    (0..count).map(|number| KeyValue { key: format!("/k{number}").into(), ..KeyValue::default() }).collect()
}

fn texts() -> Vec<String> {
    (0..100).map(|number| format!("text {number}")).collect()
}

/// Read here as by prost; and `has_lists` says whether its lists are counted.
fn check<A: Decode + PartialEq>(answer: &A, has_lists: bool) {
    let (byte_counts, kind) = (Bytes::from(answer.encode_to_vec()), type_name::<A>());
    assert!(byte_counts.len() > SMALL, "{kind}");
    assert!(read::<A>(byte_counts.clone(), MUCH).is_ok_and(|read| read == *answer), "{kind}");
    assert_eq!(matches!(read::<A>(byte_counts.clone(), 0), Err(Unreadable::TooLarge)), has_lists, "{kind}");
    for length in (1..byte_counts.len()).step_by(97) {
        assert_eq!(
            read::<A>(byte_counts.slice(..length), MUCH).is_ok(),
            A::decode(byte_counts.slice(..length)).is_ok(),
            "{length}"
        );
    }
}

#[test]
fn every_answer_is_read_as_prost_reads_it() {
    let (header, long) = (header(), "x".repeat(SMALL + 1));
    let member = || Member { id: 7, name: long.clone(), peer_urls: texts(), client_urls: texts(), is_learner: true };
    let range = || RangeResponse { header, kvs: kvs(100), more: true, count: 100 };
    check(&range(), true);
    let deleted = DeleteRangeResponse { header, deleted: 3, prev_kvs: kvs(100) };
    check(&deleted, true);
    let put = PutResponse { header, prev_kv: kvs(1).pop() };
    let inner = TxnResponse {
        header,
        succeeded: true,
        responses: vec![ResponseOp { response: Some(Response::ResponseRange(range())) }],
    };
    let responses = [
        Response::ResponseDeleteRange(deleted),
        Response::ResponsePut(put),
        Response::ResponseTxn(inner),
        Response::ResponseRange(RangeResponse::default()),
    ];
    let responses = responses.map(|response| ResponseOp { response: Some(response) }).into();
    check(&TxnResponse { header, succeeded: false, responses }, true);
    let events = kvs(100).into_iter().map(|kv| Event { kv: Some(kv), ..Event::default() }).collect();
    check(&WatchResponse { header, watch_id: 7, cancel_reason: long.clone(), events, ..Default::default() }, true);
    check(&LeaseGrantResponse { header, id: 7, ttl: 9, error: long.clone() }, false);
    let keys = kvs(100).into_iter().map(|kv| kv.key).collect();
    check(&LeaseTimeToLiveResponse { header, id: 7, keys, ..Default::default() }, true);
    check(&MemberAddResponse { header, member: Some(member()), members: vec![member()] }, true);
    check(&MemberRemoveResponse { header, members: vec![member()] }, true);
    check(&MemberUpdateResponse { header, members: vec![member()] }, true);
    check(&MemberListResponse { header, members: vec![member(), member()] }, true);
    let (version, storage_version) = (long.clone(), long.clone());
    check(&StatusResponse { header, leader: 7, version, storage_version, errors: texts(), ..Default::default() }, true);
    check(&AuthenticateResponse { header, token: long.clone() }, false);
    check(&AuthNamesResponse { header, names: texts() }, true);
    let permission = Permission { key: long.into(), ..Permission::default() };
    check(&AuthRoleGetResponse { header, perm: vec![permission] }, true);
}

/// `{ ... }` of two bytes each, which would be a hundred bytes of memory.
#[test]
fn empty_entries_are_counted_by_what_they_take() {
    let many = Bytes::from([2 << 3 | 2, 0].repeat(MUCH / size_of::<KeyValue>() + 1));
    assert!(many.len() < MUCH / 10);
    assert!(matches!(read::<RangeResponse>(many.clone(), MUCH), Err(Unreadable::TooLarge)));
    assert!(read::<RangeResponse>(many, 2 * MUCH).is_ok());
}

#[test]
fn messages_in_each_other_have_an_end() {
    let mut byte_counts = Vec::new();
    for _ in 0..10_000 {
        for number in [4, 3] {
            let mut outer = vec![number << 3 | 2];
            prost::encode_length_delimiter(byte_counts.len(), &mut outer).expect("room");
            outer.append(&mut byte_counts);
            byte_counts = outer;
        }
    }
    let why = read::<TxnResponse>(byte_counts.into(), MUCH).expect_err("too deep");
    assert!(matches!(&why, Unreadable::Malformed(why) if why.contains("in each other")), "{why:?}");
}

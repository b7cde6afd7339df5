//! The decoder agrees with prost, and limits the size of lists.

use std::any::type_name;

use super::*;
use crate::v3::wire::messages::{Event, KeyValue, Permission, PutResponse, ResponseHeader};

const LIMIT: usize = 1 << 20;

fn header() -> Option<ResponseHeader> {
    Some(ResponseHeader { revision: 7, ..ResponseHeader::default() })
}

fn kvs(count: usize) -> Vec<KeyValue> {
    (0..count).map(|number| KeyValue { key: format!("/k{number}").into(), ..KeyValue::default() }).collect()
}

fn texts() -> Vec<String> {
    (0..100).map(|number| format!("text {number}")).collect()
}

/// Checks that `read` and prost agree. `has_lists` says whether the response counts against the limit.
fn check<A: Decode + PartialEq>(response: &A, has_lists: bool) {
    let (encoded, kind) = (Bytes::from(response.encode_to_vec()), type_name::<A>());
    assert!(encoded.len() > SMALL, "{kind}");
    assert!(read::<A>(encoded.clone(), LIMIT).is_ok_and(|read| read == *response), "{kind}");
    assert_eq!(matches!(read::<A>(encoded.clone(), 0), Err(DecodeError::TooLarge)), has_lists, "{kind}");
    for length in (1..encoded.len()).step_by(97) {
        assert_eq!(
            read::<A>(encoded.slice(..length), LIMIT).is_ok(),
            A::decode(encoded.slice(..length)).is_ok(),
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

/// Each empty entry takes two bytes on the wire and a hundred in memory.
#[test]
fn empty_entries_are_counted_by_what_they_take() {
    let many = Bytes::from([2 << 3 | 2, 0].repeat(LIMIT / size_of::<KeyValue>() + 1));
    assert!(many.len() < LIMIT / 10);
    assert!(matches!(read::<RangeResponse>(many.clone(), LIMIT), Err(DecodeError::TooLarge)));
    assert!(read::<RangeResponse>(many, 2 * LIMIT).is_ok());
}

#[test]
fn messages_in_each_other_have_an_end() {
    let mut encoded = Vec::new();
    for _ in 0..10_000 {
        for number in [4, 3] {
            let mut outer = vec![number << 3 | 2];
            prost::encode_length_delimiter(encoded.len(), &mut outer).expect("room");
            outer.append(&mut encoded);
            encoded = outer;
        }
    }
    let why = read::<TxnResponse>(encoded.into(), LIMIT).expect_err("too deep");
    assert!(matches!(&why, DecodeError::Malformed(why) if why.contains("in each other")), "{why:?}");
}

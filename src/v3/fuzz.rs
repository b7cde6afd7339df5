//! Fuzz targets for the two decoders of protobuf, which are compared with prost, and for the texts of refusals.

use bytes::Bytes;
use prost::Message;

use super::refusal_code::{RefusalCode, RefusalKind};
use super::wire::decode;
use super::wire::decode::Decode;
use super::wire::messages::response_op::Response;
use super::wire::messages::*;
use super::{kv, refusal, refusal_code};
use crate::common::fuzz::{FuzzTarget, texts};
use crate::common::key_value::{Entry, Span};
use crate::net::grpc::status::{Code, Refusal};
use crate::types::kv::response::{KvResponse, Part, PartKind};

pub const TARGETS: &[FuzzTarget] = &[
    FuzzTarget { name: "v3_kv", seeds: || vec![transaction().encode_to_vec()], check: check_kv },
    FuzzTarget { name: "v3_messages", seeds: messages, check: check_messages },
    FuzzTarget { name: "v3_refusal", seeds: refusals, check: check_refusal },
];

const LIMIT: usize = 1 << 20;

fn entry() -> KeyValue {
    KeyValue { key: "/a".into(), value: "b".into(), create_revision: 2, mod_revision: 300, version: 4, lease: 0 }
}

/// Contains every kind of response of the KV service.
fn transaction() -> TxnResponse {
    let header = Some(ResponseHeader { revision: 7, ..Default::default() });
    let operation = |response| ResponseOp { response: Some(response) };
    let put = operation(Response::ResponsePut(PutResponse { header, prev_kv: Some(entry()) }));
    let kvs = vec![entry(), KeyValue { value: Bytes::new(), lease: -1, ..entry() }];
    let responses = [
        Response::ResponseRange(RangeResponse { header, kvs, more: true, count: 9 }),
        Response::ResponseDeleteRange(DeleteRangeResponse { header, deleted: 1, prev_kvs: vec![entry()] }),
        Response::ResponseTxn(TxnResponse { header: None, succeeded: false, responses: vec![put] }),
    ];
    TxnResponse { header, succeeded: true, responses: responses.map(operation).into() }
}

/// Each decoder checks things that the other skips, so they are compared where both accept the input.
fn check_kv(input: &[u8]) -> bool {
    let mut is_accepted = false;
    for namespace in [&b""[..], b"/"] {
        let decoded = kv::decode::Decoder::new(namespace, LIMIT).decode(input.to_vec().into(), PartKind::Txn, 8);
        if let (Ok(response), Ok(expected)) = (decoded, TxnResponse::decode(input)) {
            compare(&response, &response.root, Response::ResponseTxn(expected), namespace, 0);
            is_accepted = true;
        }
    }
    is_accepted
}

fn compare(response: &KvResponse, part: &Part, expected: Response, namespace: &[u8], outer_revision: i64) {
    let (kind, header, count, more, entries) = match expected {
        Response::ResponseRange(get) => (PartKind::Get, get.header, get.count, get.more, get.kvs),
        Response::ResponsePut(put) => (PartKind::Put, put.header, 0, false, Vec::from_iter(put.prev_kv)),
        Response::ResponseDeleteRange(delete) => {
            (PartKind::Delete, delete.header, delete.deleted, false, delete.prev_kvs)
        }
        Response::ResponseTxn(txn) => {
            assert_eq!((part.succeeded, part.parts.len()), (txn.succeeded, txn.responses.len()));
            for (nested, operation) in part.parts.iter().zip(txn.responses) {
                compare(response, nested, operation.response.expect("a response"), namespace, part.revision);
            }
            (PartKind::Txn, txn.header, 0, false, Vec::new())
        }
    };
    let revision = header.map(|header| header.revision).filter(|revision| *revision != 0).unwrap_or(outer_revision);
    assert_eq!((part.kind, part.revision, part.count, part.more), (kind, revision, count, more));
    let text = |prefix: &[u8], span: Span| {
        assert_eq!(response.buffer[span.end()], 0, "C reads up to a NUL");
        Bytes::from([prefix, span.of(&response.buffer)].concat())
    };
    let convert = |&Entry { key, value, version, create_revision, mod_revision, lease }: &Entry| KeyValue {
        key: text(namespace, key),
        value: text(b"", value),
        version,
        create_revision,
        mod_revision,
        lease,
    };
    assert_eq!(part.entries.iter().map(convert).collect::<Vec<_>>(), entries);
}

fn messages() -> Vec<Vec<u8>> {
    let names = || vec!["a".to_owned(), "é".to_owned()];
    let member = Member { id: 7, name: "m".into(), peer_urls: names(), client_urls: names(), is_learner: true };
    let events = vec![Event { kv: Some(entry()), ..Default::default() }];
    vec![
        transaction().encode_to_vec(),
        WatchResponse { watch_id: 7, cancel_reason: "why".into(), events, ..Default::default() }.encode_to_vec(),
        MemberAddResponse { header: None, member: Some(member.clone()), members: vec![member] }.encode_to_vec(),
        StatusResponse { version: "3.7.0".into(), errors: names(), ..Default::default() }.encode_to_vec(),
        LeaseTimeToLiveResponse { id: 7, keys: vec!["/a".into()], ..Default::default() }.encode_to_vec(),
    ]
}

fn check_messages(input: &[u8]) -> bool {
    let checks = [
        check_message::<TxnResponse>,
        check_message::<WatchResponse>,
        check_message::<LeaseGrantResponse>,
        check_message::<LeaseLeasesResponse>,
        check_message::<LeaseTimeToLiveResponse>,
        check_message::<MemberAddResponse>,
        check_message::<MemberRemoveResponse>,
        check_message::<MemberUpdateResponse>,
        check_message::<MemberListResponse>,
        check_message::<StatusResponse>,
        check_message::<AlarmResponse>,
        check_message::<AuthenticateResponse>,
        check_message::<AuthNamesResponse>,
        check_message::<AuthRoleGetResponse>,
    ];
    checks.map(|check| check(input)).contains(&true)
}

/// prost also skips groups and merges repeated messages, which etcd never sends. So the results are compared after
/// prost has encoded the message again.
fn check_message<A: Decode + PartialEq>(input: &[u8]) -> bool {
    // An unknown field of 1 KiB, because short messages are left to prost.
    let read = |bytes: &[u8]| decode::read::<A>([&[0xfa, 0x7f, 0x80, 8][..], &[0; 1024], bytes].concat().into(), LIMIT);
    if let Ok(expected) = A::decode(input) {
        assert!(read(&expected.encode_to_vec()).expect("a valid message") == expected);
    }
    read(input).is_ok()
}

fn refusals() -> Vec<Vec<u8>> {
    let mut seeds = texts(&[
        "grpc: received message larger than max (9000000 vs. 2097152)",
        "bcrypt: password length exceeds 72 bytes",
        "put is not supported",
    ]);
    seeds.extend(refusal_code::KNOWN.iter().map(|known| known.text.as_bytes().to_vec()));
    seeds
}

/// A text without a code decides the outcome of a write only if it is one of etcd's, kine's or bcrypt's.
fn check_refusal(input: &[u8]) -> bool {
    let refusal = refusal::restore_code(Refusal::new(Code::UNKNOWN, &String::from_utf8_lossy(input)));
    let known = refusal_code::find(&refusal.message);
    assert!(known.is_none_or(|known| refusal.message.contains(known.text)));
    let is_from_kine_or_bcrypt =
        refusal.message.ends_with(" is not supported") || refusal.message.starts_with("bcrypt: ");
    let expected = match known {
        Some(known) => known.kind,
        None if is_from_kine_or_bcrypt => RefusalKind::Refused,
        None => RefusalKind::Unknown,
    };
    assert_eq!(refusal::classify(&refusal), expected);
    assert!(RefusalCode::of(&refusal).is_none_or(|code| !code.advice().is_empty()));
    refusal::size_advice(&refusal).is_some() || known.is_some() || is_from_kine_or_bcrypt
}

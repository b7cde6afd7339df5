//! The decoder agrees with prost on random responses, also on damaged ones, and keeps its limits.

use fastrand::Rng;
use prost::Message;

use super::*;
use crate::types::kv::txn::MAX_NESTING;
use crate::v3::wire::messages::response_op::Response;
use crate::v3::wire::messages::{
    DeleteRangeResponse, KeyValue, PutResponse, RangeResponse, ResponseHeader, ResponseOp, TxnResponse,
};

const LIMIT: usize = 1 << 20;

/// `ETCD_FUZZ_CASES` asks for a longer run.
fn seeds() -> std::ops::Range<u64> {
    0..std::env::var("ETCD_FUZZ_CASES").map_or(3000, |cases| cases.parse().expect("a number"))
}

fn number(rng: &mut Rng) -> i64 {
    if rng.bool() { 0 } else { rng.i64(..) >> rng.u32(..64) }
}

fn key_value(rng: &mut Rng, namespace: &[u8]) -> KeyValue {
    let mut bytes = |lengths: [usize; 4]| (0..rng.choice(lengths).unwrap()).map(|_| rng.u8(..)).collect::<Vec<_>>();
    let (key, value) = ([namespace, &bytes([1, 2, 3, 128])].concat().into(), bytes([0, 0, 2, 128]).into());
    let [create_revision, mod_revision, version, lease] = [(); 4].map(|()| number(rng));
    KeyValue { key, value, create_revision, mod_revision, version, lease }
}

fn response(rng: &mut Rng, namespace: &[u8], nesting: usize) -> Response {
    let header =
        rng.bool().then(|| ResponseHeader { revision: number(rng), member_id: rng.u64(..), ..Default::default() });
    let mut kvs: Vec<_> = (0..rng.u8(..4)).map(|_| key_value(rng, namespace)).collect();
    match rng.u8(..if nesting == 0 { 3 } else { 5 }) {
        0 => Response::ResponseRange(RangeResponse { header, kvs, more: rng.bool(), count: number(rng) }),
        1 => Response::ResponsePut(PutResponse { header, prev_kv: kvs.pop() }),
        2 => Response::ResponseDeleteRange(DeleteRangeResponse { header, deleted: number(rng), prev_kvs: kvs }),
        _ => {
            let parts = (0..rng.u8(..4)).map(|_| ResponseOp { response: Some(response(rng, namespace, nesting - 1)) });
            Response::ResponseTxn(TxnResponse { header, responses: parts.collect(), succeeded: rng.bool() })
        }
    }
}

fn encode(response: &Response) -> (PartKind, Vec<u8>) {
    match response {
        Response::ResponseRange(response) => (Get, response.encode_to_vec()),
        Response::ResponsePut(response) => (Put, response.encode_to_vec()),
        Response::ResponseDeleteRange(response) => (Delete, response.encode_to_vec()),
        Response::ResponseTxn(response) => (Txn, response.encode_to_vec()),
    }
}

fn with_prost(kind: PartKind, message: &[u8]) -> Option<Response> {
    match kind {
        Get => Message::decode(message).ok().map(Response::ResponseRange),
        Put => Message::decode(message).ok().map(Response::ResponsePut),
        Delete => Message::decode(message).ok().map(Response::ResponseDeleteRange),
        _ => Message::decode(message).ok().map(Response::ResponseTxn),
    }
}

fn agrees(part: &Part, buffer: &[u8], namespace: &[u8], expected: &Response, outer_revision: i64) -> bool {
    let (header, kvs, parts, summary): (_, &[KeyValue], &[ResponseOp], _) = match expected {
        Response::ResponseRange(get) => (get.header, &get.kvs, &[], (Get, get.count, get.more, true)),
        Response::ResponsePut(put) => (put.header, put.prev_kv.as_slice(), &[], (Put, 0, false, true)),
        Response::ResponseDeleteRange(delete) => {
            (delete.header, &delete.prev_kvs, &[], (Delete, delete.deleted, false, true))
        }
        Response::ResponseTxn(txn) => (txn.header, &[], &txn.responses, (Txn, 0, false, txn.succeeded)),
    };
    let revision = header.map(|header| header.revision).filter(|revision| *revision != 0).unwrap_or(outer_revision);
    let copy = |&Entry { key, value, version, create_revision, mod_revision, lease }| {
        let (key, value) = ([namespace, key.of(buffer)].concat().into(), value.of(buffer).to_vec().into());
        KeyValue { key, value, version, create_revision, mod_revision, lease }
    };
    let part_agrees = |(part, expected): (_, &ResponseOp)| {
        agrees(part, buffer, namespace, expected.response.as_ref().unwrap(), revision)
    };
    (part.kind, part.count, part.more, part.succeeded) == summary
        && part.revision == revision
        && part.entries.iter().map(copy).eq(kvs.iter().cloned())
        && part.parts.len() == parts.len()
        && part.parts.iter().zip(parts).all(part_agrees)
}

/// What C relies on to stay inside the buffer.
fn is_terminated(part: &Part, buffer: &[u8]) -> bool {
    part.entries.iter().flat_map(|entry| [entry.key, entry.value]).all(|span| buffer.get(span.end()) == Some(&0))
        && part.parts.iter().all(|part| is_terminated(part, buffer))
}

#[test]
fn a_response_is_decoded_as_by_prost() {
    /// Field 15 in each wire type.
    const UNKNOWN_FIELDS: &[u8] = b"\x78\x01\x7912345678\x7a\x01x\x7d1234";
    for seed in seeds() {
        let rng = &mut Rng::with_seed(seed);
        let namespace: &[u8] = if rng.bool() { b"" } else { b"n/" };
        let expected = response(rng, namespace, 3);
        let (kind, message) = encode(&expected);
        let message = Bytes::from([UNKNOWN_FIELDS, &message].concat());
        let _shared = rng.bool().then(|| message.clone());
        let KvResponse { buffer, root, .. } = Decoder::new(namespace, LIMIT).decode(message, kind, 3).unwrap();
        assert!(is_terminated(&root, &buffer) && agrees(&root, &buffer, namespace, &expected, 0), "seed {seed}");
    }
}

#[test]
fn a_damaged_response_is_refused_or_decoded_as_by_prost() {
    let (mut refused, mut compared) = (0, 0);
    for seed in seeds() {
        let rng = &mut Rng::with_seed(seed);
        let (kind, mut message) = encode(&response(rng, b"", 3));
        for _ in 0..rng.u8(1..4) {
            let Some(at) = rng.choice(0..message.len()) else { break };
            match rng.u8(..6) {
                0 => message.truncate(at),
                1 => message.insert(at, rng.u8(..)),
                2 => message.extend_from_within(at..),
                _ => message[at] ^= 1 << rng.u8(..8),
            }
        }
        let expected = with_prost(kind, &message);
        let Ok(KvResponse { buffer, root, .. }) = Decoder::new(b"", LIMIT).decode(message.into(), kind, 3) else {
            refused += 1;
            continue;
        };
        assert!(is_terminated(&root, &buffer), "seed {seed}");
        // prost also refuses damage in fields that the library does not read.
        if let Some(expected) = expected {
            assert!(agrees(&root, &buffer, b"", &expected, 0), "seed {seed}");
            compared += 1;
        }
    }
    assert!(refused.min(compared) > seeds().end / 10, "{refused} refused, {compared} compared");
}

fn keys(count: usize) -> Bytes {
    let kvs = vec![KeyValue { key: "key".into(), ..KeyValue::default() }; count];
    RangeResponse { kvs, ..RangeResponse::default() }.encode_to_vec().into()
}

#[test]
fn a_buffer_with_one_owner_is_not_copied() {
    let message = keys(3);
    let address = message.as_ptr();
    assert_eq!(Decoder::new(b"", LIMIT).decode(message, Get, 0).unwrap().buffer.as_ptr(), address);
}

#[test]
fn a_key_outside_the_namespace_is_refused() {
    for namespace in ["x", "key", "keys"] {
        let result = Decoder::new(namespace.as_bytes(), LIMIT).decode(keys(1), Get, 0);
        assert!(matches!(result, Err(DecodeError::Malformed(_))), "{namespace}");
    }
}

#[test]
fn the_table_of_entries_counts_against_the_limit() {
    let most = LIMIT / size_of::<Entry>();
    assert!(Decoder::new(b"", LIMIT).decode(keys(most), Get, 0).is_ok());
    assert!(matches!(Decoder::new(b"", LIMIT).decode(keys(most + 1), Get, 0), Err(DecodeError::TooLarge)));
}

#[test]
fn a_response_nests_no_deeper_than_its_request() {
    let nest = |inner, _| TxnResponse {
        responses: vec![ResponseOp { response: Some(Response::ResponseTxn(inner)) }],
        ..Default::default()
    };
    let message = Bytes::from((0..MAX_NESTING).fold(TxnResponse::default(), nest).encode_to_vec());
    let decode = move |nesting| Decoder::new(b"", LIMIT).decode(message.clone(), Txn, nesting).map(drop);
    assert!(matches!(decode(MAX_NESTING - 1), Err(DecodeError::Malformed(_))));
    // The stack of a thread in musl.
    let thread = std::thread::Builder::new().stack_size(128 << 10).spawn(move || decode(MAX_NESTING));
    thread.unwrap().join().unwrap().unwrap();
}

#[test]
fn only_a_head_that_shows_the_get_of_an_else_branch_counts_as_a_refusal() {
    let (header, succeeded) = (&[0x0a, 2, 0x18, 7][..], &[0x10, 1][..]);
    let (get, put) = (&[0x1a, 100, 0x0a, 98][..], &[0x1a, 100, 0x12, 98][..]);
    let refusal = [header, get].concat();
    assert!(begins_refusal_with_get(&refusal));
    assert!(!(0..refusal.len()).any(|len| begins_refusal_with_get(&refusal[..len])));
    for other in [[header, succeeded, get], [succeeded, header, get], [header, put, get]] {
        assert!(!begins_refusal_with_get(&other.concat()), "{other:?}");
    }
}

#[test]
fn a_previous_entry_takes_the_key_of_its_event_only_if_it_has_none() {
    let current = Entry { key: Span { start: 40, len: 1 }, create_revision: 2, ..Entry::default() };
    let read = |key: &'static str| {
        let message = KeyValue { key: key.into(), mod_revision: 9, ..KeyValue::default() }.encode_to_vec();
        read_previous(Reader::new(&message).unwrap(), b"/", &current).ok()
    };
    assert!(read("") == Some(Entry { mod_revision: 9, ..current }));
    assert!(read("outside").is_none());
    assert!(read("/").is_none());
}

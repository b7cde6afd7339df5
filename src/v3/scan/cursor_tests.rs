//! Runs scans on a model of etcd, and counts their requests and the keys that etcd's index visits for them.

use bytes::Bytes;

use super::cursor::{Cursor, contains};
use crate::common::key_value::{Entry, Span};
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::options::{Query, Revisions};
use crate::types::kv::range::{KeyRange, RangeEnd};
use crate::types::kv::response::{KvResponse, Part, PartKind};

const KEYS: u64 = 60_000;

type KeyOf = fn(u64) -> Vec<u8>;

const DISTRIBUTIONS: [(&str, KeyOf); 12] = [
    ("padded numbers", |n| format!("/k/{n:09}").into()),
    ("plain numbers", |n| format!("/k/{n}").into()),
    ("hexadecimal hashes", |n| format!("/k/{:016x}", hash(n)).into()),
    ("binary hashes", |n| hash(n).to_be_bytes().into()),
    ("the smallest keys", |n| n.to_be_bytes().into()),
    ("the largest keys", |n| (!n).to_be_bytes().into()),
    ("growing gaps", |n| (hash(n) >> (n % 44)).to_be_bytes().into()),
    ("times", |n| format!("/log/{:02}:{:02}:{:02}", n / 3600, n / 60 % 60, n % 60).into()),
    ("small groups", |n| format!("/users/{}/profile/settings/{}", n / 7, n % 7).into()),
    ("large groups", |n| format!("/users/{:x}/profile/settings/{n}", hash(n / 1500)).into()),
    ("groups of all sizes", |n| format!("/{:x}/pods/{:x}", hash(KEYS / (n + 1)), hash(n)).into()),
    ("nested prefixes", |n| format!("{}b{n}", "a".repeat(n as usize % 100)).into()),
];

fn hash(number: u64) -> u64 {
    let mixed = (number + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    (mixed ^ (mixed >> 31)).wrapping_mul(0xbf58_476d_1ce4_e5b9)
}

/// The mod revision of a key is its position, from 1.
struct Store(Vec<Vec<u8>>);

#[derive(Default)]
struct Run {
    mod_revisions: Vec<i64>,
    requests: i64,
    visits: i64,
}

impl Store {
    fn new(key_of: KeyOf) -> Store {
        let mut keys: Vec<_> = (0..KEYS).map(key_of).collect();
        keys.sort();
        keys.dedup();
        Store(keys)
    }

    fn get(&self, range: &KeyRange<'_>, limit: i64) -> KvResponse {
        let start = self.0.partition_point(|key| **key < *range.key);
        let count = self.0[start..].partition_point(|key| contains(range, key)) as i64;
        let mut root = Part { revision: 1, count, more: count > limit, ..Part::empty(PartKind::Get) };
        let mut buffer = Vec::new();
        for (key, mod_revision) in self.0[start..].iter().zip(start as i64 + 1..).take(count.min(limit) as usize) {
            let span = Span { start: buffer.len() as u32, len: key.len() as u32 };
            root.entries.push(Entry { key: span, mod_revision, ..Entry::default() });
            buffer.extend_from_slice(key);
        }
        KvResponse { buffer: Bytes::from(buffer), root, responder: Default::default() }
    }

    fn scan(&self, end: RangeEnd<'_>, query: Query, page_len: i64) -> Run {
        let get = Operation { action: Action::Get(query), range: KeyRange::new(b"", end).unwrap(), value: b"" };
        let (mut cursor, mut run) = (Cursor::new(&get, page_len, usize::MAX).unwrap(), Run::default());
        while let Some((range, query)) = cursor.request() {
            let response = self.get(&range, query.limit);
            run.requests += 1;
            run.visits += response.root.count;
            if let Some(page) = cursor.accept(response).unwrap() {
                assert!((1..=page_len).contains(&(page.root.entries.len() as i64)));
                run.mod_revisions.extend(page.root.entries.iter().map(|entry| entry.mod_revision));
            }
        }
        run
    }
}

/// Without a window, a page would cost 30,000 visits on average.
#[test]
fn the_cost_of_a_page_does_not_depend_on_the_keys_after_it() {
    for (name, key_of) in DISTRIBUTIONS {
        let store = Store::new(key_of);
        for page_len in [10, 300] {
            let Run { mod_revisions, requests, visits } = store.scan(RangeEnd::Prefix, Query::default(), page_len);
            let pages = KEYS as i64 / page_len;
            assert!(mod_revisions.into_iter().eq(1..=store.0.len() as i64), "{name}");
            assert!(requests <= pages * 3 / 2, "{name}: {requests} requests for {pages} pages");
            assert!(visits / pages <= 3000 + 15 * page_len, "{name}: {visits} visits for {pages} pages");
        }
    }
}

#[test]
fn a_window_stays_inside_the_range() {
    let store = Store::new(|n| format!("{}/a/long/constant/part/{n:05}", n / 20_000).into());
    let run = store.scan(RangeEnd::Key(&store.0[35_000]), Query::default(), 100);
    assert!(run.mod_revisions.into_iter().eq(1..=35_000));
    assert!(run.visits < 350 * 6000);
}

#[test]
fn short_pages_skip_filtered_keys_in_few_requests() {
    let query = Query { mod_revisions: Revisions { min: 50_000, max: 50_004 }, ..Query::default() };
    let run = Store::new(DISTRIBUTIONS[0].1).scan(RangeEnd::Prefix, query, 1);
    assert!(run.mod_revisions.into_iter().eq(50_000..=50_004));
    assert!(run.requests < 100, "{} requests", run.requests);
}

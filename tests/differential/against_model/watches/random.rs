//! Rounds of random writes, compactions, cancellations, new watches and requests for progress.

use std::collections::BTreeSet;

use etcd_test_simulation::etcd::messages::request_op::Request;
use etcd_test_simulation::etcd::messages::*;
use fastrand::Rng;

use super::assert_watches_alike;
use super::stream::Watches;
use crate::wire::Wire;
use crate::{OPERATIONS, operations, pick, seed};

const KEYS: [&str; 5] = ["a", "a/1", "a/2", "b", "c"];
const LEASE: i64 = 7;
/// A round waits for a pass through the history, which etcd makes ten times a second.
const OPERATIONS_PER_ROUND: u64 = 50;
/// With these a round cannot fill etcd's queue of 128 responses, beyond which timing decides on the batches.
const ROUNDS_PER_STREAM: u64 = 4;
const WATCHES_PER_ROUND: usize = 5;
const WRITES_PER_ROUND: usize = 6;

#[test]
fn random_watches() {
    assert_watches_alike(|server| {
        let (wire, mut random) = (Wire::connect(server), Rng::with_seed(seed()));
        let (mut compacted, mut kinds) = (1, BTreeSet::new());
        grant(&wire);
        for _ in 0..operations().div_ceil(OPERATIONS_PER_ROUND * ROUNDS_PER_STREAM) {
            let mut watches = Watches::open(&wire);
            for _ in 0..ROUNDS_PER_STREAM {
                kinds.extend(round(&wire, &mut watches, &mut random, &mut compacted).iter().map(kind));
            }
        }
        for kind in ["refused", "created", "compacted", "cancelled", "previous", "events"] {
            assert!(operations() < OPERATIONS || kinds.contains(kind), "no response was of the kind '{kind}'");
        }
    });
}

fn round(wire: &Wire, watches: &mut Watches, random: &mut Rng, compacted: &mut i64) -> Vec<WatchResponse> {
    (0..WRITES_PER_ROUND).for_each(|_| write(wire, random));
    let mut responses = watches.settle();
    if random.u8(..3) == 0 {
        *compacted = random.i64(*compacted..=watches.revision);
        wire.compact(*compacted);
    }
    (0..random.u8(..4)).for_each(|_| watches.cancel(random.i64(0..12)));
    for _ in 0..WATCHES_PER_ROUND {
        watches.create(creation(random, *compacted, watches.revision));
    }
    responses.extend(watches.settle());
    watches.ask_for_progress();
    responses.extend(watches.settle());
    responses
}

fn creation(random: &mut Rng, compacted: i64, now: i64) -> WatchCreateRequest {
    let (past, future) = (random.i64(compacted..=now), now + random.i64(2..20));
    WatchCreateRequest {
        key: pick(random, KEYS).into(),
        range_end: pick(random, ["", "", "\0", "\0", "a0", "c", "d"]).into(),
        start_revision: pick(random, [0, 0, past, past, past, now, now + 1, future, compacted, compacted - 1]),
        filters: pick(random, [&[][..], &[], &[], &[], &[0], &[1], &[0, 1]]).to_vec(),
        watch_id: if random.bool() { 0 } else { random.i64(1..12) },
        prev_kv: random.bool(),
        fragment: random.bool(),
        progress_notify: false,
    }
}

fn write(wire: &Wire, random: &mut Rng) {
    if random.u8(..12) == 0 {
        wire.compare::<LeaseRevokeResponse>("Lease/LeaseRevoke", &LeaseRevokeRequest { id: LEASE });
        return grant(wire);
    }
    // etcd refuses some of these transactions, because their operations overlap.
    let success = (0..pick(random, [1, 1, 2, 3])).map(|_| RequestOp { request: Some(change(random)) }).collect();
    wire.compare::<TxnResponse>("KV/Txn", &TxnRequest { success, ..TxnRequest::default() });
}

fn change(random: &mut Rng) -> Request {
    let key = pick(random, KEYS).into();
    if random.u8(..3) == 0 {
        let range_end = pick(random, ["", "", "c"]).into();
        return Request::RequestDeleteRange(DeleteRangeRequest { key, range_end, prev_kv: false });
    }
    let (value, lease) = (random.u16(..).to_string().into(), pick(random, [0, LEASE]));
    Request::RequestPut(PutRequest { key, value, lease, ..PutRequest::default() })
}

fn grant(wire: &Wire) {
    wire.compare::<LeaseGrantResponse>("Lease/LeaseGrant", &LeaseGrantRequest { ttl: 86_400, id: LEASE });
}

fn kind(response: &WatchResponse) -> &'static str {
    match response {
        WatchResponse { created: true, canceled: true, .. } => "refused",
        WatchResponse { created: true, .. } => "created",
        WatchResponse { compact_revision: 1.., .. } => "compacted",
        WatchResponse { canceled: true, .. } => "cancelled",
        WatchResponse { events, .. } if events.iter().any(|event| event.prev_kv.is_some()) => "previous",
        WatchResponse { events, .. } if !events.is_empty() => "events",
        _ => "progress",
    }
}

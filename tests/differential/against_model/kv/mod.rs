//! Random calls of `etcd_kv_*` and `etcd_lease_*`. The former are those of the comparison with Go.

#[path = "../../against_go/kv/answer.rs"]
#[allow(dead_code)]
mod answer;
#[path = "../../against_go/kv/generator.rs"]
mod generator;
#[path = "../../against_go/kv/operation.rs"]
#[allow(dead_code)]
mod operation;
#[path = "../../against_go/kv/ours.rs"]
mod ours;
mod ties;

use std::collections::{BTreeMap, BTreeSet};

use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::{Client, Failure};
use fastrand::Rng;

use self::answer::Answer;
use self::generator::Generator;
use self::operation::{Get, LEASES, Operation, Range};
use crate::server::{Server, assert_alike};
use crate::{OPERATIONS, operations, pick, seed};

/// The defaults of etcd, which are the limits of the model.
const MAX_REQUEST_BYTES: usize = 1536 << 10;
const MAX_TXN_OPS: usize = 128;

const OPERATIONS_PER_STORE_CHECK: u64 = 100;
/// Longer than a run.
const HOUR_MS: i64 = 3_600_000;

const REFUSALS: [i32; 7] = [
    ETCD_API_KEY_MISSING,
    ETCD_API_TOO_MANY_OPS,
    ETCD_API_DUPLICATE_KEY,
    ETCD_API_REQUEST_TOO_LARGE,
    ETCD_API_COMPACTED,
    ETCD_API_FUTURE_REVISION,
    ETCD_API_LEASE_NOT_FOUND,
];

#[test]
fn random_operations() {
    assert_alike(|server| {
        let (mut generator, mut random) = (Generator::new(seed()), Rng::with_seed(seed()));
        let (whole, mut in_namespace) = (server.config().build(), BTreeMap::new());
        let mut kinds = BTreeSet::new();
        LEASES.into_iter().for_each(|lease| grant(server, &whole, lease, 24));
        for count in 1..=operations() {
            if let Some(lease) = generator.lease_to_replace() {
                server.note(("revoke", lease), whole.lease_revoke(None, lease).map_err(refusal));
                grant(server, &whole, lease, 24);
            }
            if random.u8(..10) == 0 {
                lease_call(server, &whole, &mut random);
            }
            let call = generator.call();
            let connect = || server.config().namespace(&call.namespace).build();
            let client = in_namespace.entry(call.namespace.clone()).or_insert_with(connect);
            let mut answer = ours::run(client.kv(), &call.operation, call.as_future);
            if let Answer::Response(response) = &mut answer {
                ties::settle(&call.operation, response);
            }
            server.note(&call, &answer);
            generator.learn(&answer);
            kinds.insert(answer.kind());
            if count.is_multiple_of(OPERATIONS_PER_STORE_CHECK) || count == operations() {
                let all = Get { range: Range { prefix: true, ..Range::default() }, ..Get::default() };
                server.note("the whole store", ours::run(whole.kv(), &Operation::Get(all), false));
            }
        }
        let expected = ["keys", "more", "then", "else", "nested", "condition", "done"].map(String::from);
        for kind in expected.into_iter().chain(REFUSALS.map(|code| code.to_string())) {
            assert!(operations() < OPERATIONS || kinds.contains(&kind), "no operation had the answer '{kind}'");
        }
    });
}

fn lease_call(server: &Server, client: &Client, random: &mut Rng) {
    let lease = pick(random, LEASES);
    match random.u8(..10) {
        0 => server.note(("revoke", lease), client.lease_revoke(None, lease).map_err(refusal)),
        1..4 => grant(server, client, lease, random.i64(24..48)),
        4..6 => server.note(("keep alive", lease), client.lease_keep_alive(None, lease).map_err(refusal)),
        6..9 => {
            let info = client.lease_get(None, lease, random.bool()).map_err(refusal);
            // The two runs take different times.
            let in_hours = |left_ms: i64| (left_ms + HOUR_MS / 2) / HOUR_MS;
            server.note(("get", lease), info.map(|info| (in_hours(info.ttl_ms), info.granted_ttl_ms, info.keys)));
        }
        _ => {
            // The others are those of puts with a TTL, whose ids the server has chosen.
            let listed = client.lease_list(None).map_err(refusal);
            server.note("list", listed.map(|listed| LEASES.map(|lease| listed.contains(&lease))));
        }
    }
}

fn grant(server: &Server, client: &Client, lease: i64, hours: i64) {
    server.note(("grant", lease), client.lease_grant(None, hours * HOUR_MS, lease).map_err(refusal));
}

fn refusal(failure: Failure) -> Answer {
    Answer::from(Err(failure))
}

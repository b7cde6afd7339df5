//! Random calls on key-values and leases. The former are those of the comparison with Go.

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
use std::time::Duration;

use etcd_client::lease::LeaseInfo;
use etcd_client::{ApiCode, Client};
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
const HOUR: Duration = Duration::from_hours(1);

const REFUSALS: [ApiCode; 7] = [
    ApiCode::KEY_MISSING,
    ApiCode::TOO_MANY_OPS,
    ApiCode::DUPLICATE_KEY,
    ApiCode::REQUEST_TOO_LARGE,
    ApiCode::COMPACTED,
    ApiCode::FUTURE_REVISION,
    ApiCode::LEASE_NOT_FOUND,
];

#[test]
fn random_operations() {
    assert_alike(|server| {
        let (mut generator, mut random) = (Generator::new(seed()), Rng::with_seed(seed()));
        let (whole, mut in_namespace) = (server.client(), BTreeMap::new());
        let mut kinds = BTreeSet::new();
        LEASES.into_iter().for_each(|lease| grant(server, &whole, lease, 24));
        for count in 1..=operations() {
            if let Some(lease) = generator.lease_to_replace() {
                server.note(("revoke", lease), whole.leases().revoke(lease).wait().map_err(Answer::from));
                grant(server, &whole, lease, 24);
            }
            if random.u8(..10) == 0 {
                lease_call(server, &whole, &mut random);
            }
            let call = generator.call();
            let connect = || Client::new(server.config().namespace(&call.namespace)).expect("a client");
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
    let leases = client.leases();
    let lease = pick(random, LEASES);
    match random.u8(..10) {
        0 => server.note(("revoke", lease), leases.revoke(lease).wait().map_err(Answer::from)),
        1..4 => grant(server, client, lease, random.u32(24..48)),
        4..6 => server.note(("keep alive", lease), leases.keep_alive(lease).wait().map_err(Answer::from)),
        6..9 => {
            let get = if random.bool() { leases.get_with_keys(lease) } else { leases.get(lease) };
            server.note(("get", lease), get.wait().map(blurred).map_err(Answer::from));
        }
        _ => {
            // The others are those of puts with a TTL, whose ids the server has chosen.
            let listed = leases.list().wait().map_err(Answer::from);
            server.note("list", listed.map(|listed| LEASES.map(|lease| listed.contains(&lease))));
        }
    }
}

/// The two runs take different times, and etcd lists the keys in any order.
fn blurred(mut info: LeaseInfo) -> LeaseInfo {
    info.ttl = HOUR * info.ttl.div_duration_f64(HOUR).round() as u32;
    info.keys.sort();
    info
}

fn grant(server: &Server, client: &Client, lease: i64, hours: u32) {
    let granted = client.leases().grant_with_id(HOUR * hours, lease).wait();
    server.note(("grant", lease), granted.map_err(Answer::from));
}

//! `Client::kv` beside Go's `clientv3`. Each client has its own etcd, and both make the same calls. Their answers must be
//! equal field by field, except for [`differences`], and so must the two stores.
//!
//! Where Go has no such option (`after_key`, `prev_revision`, `ttl`), its driver does what a Go program would do instead.

mod answer;
mod differences;
mod generator;
mod operation;
mod ours;
mod pair;

use std::collections::BTreeMap;
use std::io::Write;

use etcd_client::ApiCode;

use crate::run::number;
use generator::Generator;
use operation::Operation;
use pair::Pair;

/// Enough to produce every kind of answer; `make differential` asks for more.
const OPERATIONS: u64 = 2000;
const OPERATIONS_PER_STORE_CHECK: u64 = 250;

/// Low, so that requests above it are cheap.
const MAX_REQUEST_BYTES: usize = 128 << 10;
const MAX_TXN_OPS: usize = 24;

const REFUSALS: [ApiCode; 9] = [
    ApiCode::KEY_MISSING,
    ApiCode::VALUE_PROVIDED,
    ApiCode::LEASE_PROVIDED,
    ApiCode::TOO_MANY_OPS,
    ApiCode::DUPLICATE_KEY,
    ApiCode::REQUEST_TOO_LARGE,
    ApiCode::COMPACTED,
    ApiCode::FUTURE_REVISION,
    ApiCode::LEASE_NOT_FOUND,
];

/// Returns how often each kind of answer came, or the first difference.
fn run(pair: &mut Pair, seed: u64, operations: u64) -> Result<BTreeMap<String, usize>, String> {
    let (mut generator, mut tally) = (Generator::new(seed), BTreeMap::new());
    for count in 1..=operations {
        let located = |difference| format!("ETCD_DIFFERENTIAL_SEED={seed}, operation {count}: {difference}");
        if let Some(lease) = generator.lease_to_replace() {
            pair.replace_lease(lease);
        }
        let answer = pair.compare(&generator.call()).map_err(located)?;
        generator.learn(&answer);
        *tally.entry(answer.kind()).or_default() += 1;
        if count.is_multiple_of(OPERATIONS_PER_STORE_CHECK) || count == operations {
            pair.compare_stores().map_err(located)?;
        }
    }
    Ok(tally)
}

#[test]
fn random_operations_have_the_same_answers_and_effects() {
    let Some(mut pair) = Pair::start() else { return };
    let (seed, operations) = (number("ETCD_DIFFERENTIAL_SEED", 1), number("ETCD_DIFFERENTIAL_OPERATIONS", OPERATIONS));
    let tally = run(&mut pair, seed, operations).unwrap_or_else(|difference| panic!("{difference}"));
    // Bypasses the capture of test output.
    let _ = writeln!(std::io::stderr(), "{operations} operations of seed {seed} agree with clientv3: {tally:?}");

    let kinds = ["keys", "more", "then", "else", "nested", "condition", "invalid"].map(String::from);
    for kind in kinds.into_iter().chain(REFUSALS.map(|code| code.to_string())) {
        assert!(operations < OPERATIONS || tally.contains_key(&kind), "no operation had the answer '{kind}'");
    }
}

#[test]
fn a_planted_difference_in_an_answer_is_found() {
    assert_found("the answers differ", |operation| {
        if let Operation::Get(get) = operation {
            std::mem::swap(&mut get.mod_revisions, &mut get.create_revisions);
        }
    });
}

#[test]
fn a_planted_difference_that_no_answer_shows_is_found() {
    assert_found("the stores differ", |operation| {
        if let Operation::Put(put) = operation {
            put.ttl_ms = put.ttl_ms.map(|ms| ms + 1000);
        }
    });
}

fn assert_found(report: &str, fault: fn(&mut Operation)) {
    let Some(mut pair) = Pair::start() else { return };
    pair.planted_fault = fault;
    let difference = run(&mut pair, 1, OPERATIONS).expect_err("a difference");
    assert!(difference.contains(report), "{difference}");
}

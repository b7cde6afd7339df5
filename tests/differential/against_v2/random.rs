//! Random calls, the same to both stores.

use std::io::Write;

use crate::answer::Answer;
use crate::generator::Generator;
use crate::operation::{Operation, PrevExist, SetOptions};
use crate::stores::Stores;

const OPERATIONS: usize = 700;

/// Enough for every test run.
const SEEDS: u64 = 3;

#[test]
fn random_calls_are_answered_by_v3_as_by_v2() {
    let seeds = number("ETCD_DIFFERENTIAL_SEEDS", SEEDS);
    let first = number("ETCD_DIFFERENTIAL_SEED", 1);
    for seed in first..first + seeds {
        let mut stores = Stores::start();
        let mut generator = Generator::new(seed);
        let mut refused = 0;
        for count in 0..OPERATIONS {
            let operation = next_operation(&mut generator, count);
            let said = format!("ETCD_DIFFERENTIAL_SEED={seed}, operation {count}: {operation:?}\n");
            let guard = Told(said);
            let answer = stores.compare(&operation);
            std::mem::forget(guard);
            refused += usize::from(matches!(answer, Answer::Failure(_)));
            generator.learn(&answer);
            if count % 50 == 49 {
                stores.compare(&Operation::Get { key: "/".into(), recursive: true, sort: true, quorum: true });
            }
        }
        let counts = &stores.counts;
        assert!(counts.refusals > 0 && counts.renewals > 0 && counts.moves > 0, "{counts:?}");
        let line = format!("seed {seed}: {OPERATIONS} calls the same in both, {refused} of them refused; {counts:?}\n");
        // Past the capture of the test's output.
        let _ = std::io::stderr().write_all(line.as_bytes());
    }
}

/// Says which call it was, if its comparison fails.
struct Told(String);

impl Drop for Told {
    fn drop(&mut self) {
        let _ = std::io::stderr().write_all(self.0.as_bytes());
    }
}

/// The generator hardly ever meets a directory with an update.
pub(crate) fn next_operation(generator: &mut Generator, count: usize) -> Operation {
    const DIRECTORIES: [&str; 5] = ["/dir", "/queue", "/dir/sub", "/dir", "/_hidden"];
    const TTLS_MS: [Option<u64>; 7] =
        [Some(4_000_000), Some(4_000_000), Some(100_000_000_000), None, Some(8_000_001), Some(8_000_001), None];
    if !count.is_multiple_of(6) {
        return as_v3_can(generator.operation());
    }
    let turn = count / 6;
    let ttl_ms = TTLS_MS[turn % TTLS_MS.len()];
    let refresh = ttl_ms.is_some() && !turn.is_multiple_of(3);
    let options = SetOptions { prev_exist: PrevExist::Exist, ttl_ms, refresh, ..SetOptions::default() };
    Operation::Set { key: DIRECTORIES[turn / 2 % DIRECTORIES.len()].into(), value: String::new(), options }
}

/// Without what `inexact` is about.
fn as_v3_can(mut operation: Operation) -> Operation {
    match &mut operation {
        // What v2 cannot be asked.
        Operation::Delete { prev_value, .. } if prev_value.as_ref().is_some_and(|value| value.len() > 1000) => {
            *prev_value = Some("short".into());
        }
        Operation::Version => return Operation::Get { key: "/".into(), recursive: false, sort: true, quorum: false },
        _ => {}
    }
    operation
}

pub(crate) fn number(name: &str, otherwise: u64) -> u64 {
    std::env::var(name).map_or(otherwise, |text| text.parse().unwrap_or_else(|_| panic!("{name} is no number: {text}")))
}

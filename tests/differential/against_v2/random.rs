//! Random calls, the same to both stores.

use std::io::Write;

use crate::answer::{Answer, Node};
use crate::generator::Generator;
use crate::operation::Operation;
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
            let operation = as_v3_can(generator.operation(), &stores);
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
        let line = format!("seed {seed}: {OPERATIONS} calls the same in both, {refused} of them refused\n");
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

/// Without what `inexact` is about.
pub(crate) fn as_v3_can(mut operation: Operation, stores: &Stores) -> Operation {
    let is_directory = |key: &str| stores.file(key).is_some_and(|node: Node| node.is_dir);
    match &mut operation {
        Operation::Set { key, options, .. } if options.dir || is_directory(key) => {
            (options.ttl_ms, options.refresh) = (None, false);
        }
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

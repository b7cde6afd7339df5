//! The calls that raise or read a counter, and what their functions record for the checker.

use etcd_test_checker::counters::{Outcome, Run, count};
use etcd_test_harness::capi::status::{ETCD_ERR_NO_MEMORY, ETCD_NOT_APPLIED};
use etcd_test_harness::{Failure, Kv};

/// The status with which a function gives up. No fault of a history causes it.
const GIVEN_UP: i32 = ETCD_ERR_NO_MEMORY;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Form {
    Update,
    Transact,
    /// It goes on to read another key, and so cannot be combined.
    WithSecondKey,
    ChangeNothing,
    GiveUp,
    Get,
}

/// The revision of the response, or None if the function has given up.
pub type CounterResult = Result<Option<i64>, Failure>;

impl Form {
    /// `below` returns a random number below its argument.
    pub fn choose(below: impl FnOnce(u64) -> u64) -> Form {
        match below(16) {
            0..7 => Form::Update,
            7..11 => Form::Transact,
            11 => Form::WithSecondKey,
            12 => Form::ChangeNothing,
            13 => Form::GiveUp,
            _ => Form::Get,
        }
    }

    pub fn raises(self) -> bool {
        matches!(self, Form::Update | Form::Transact | Form::WithSecondKey)
    }

    /// Adds each run of the function to `runs`. One that raises the counter calls `new_name`.
    pub fn call(
        self,
        kv: Kv<'_>,
        key: &str,
        runs: &mut Vec<Run>,
        mut new_name: impl FnMut() -> String,
    ) -> CounterResult {
        let mut run = |value: Option<String>| {
            let read = value.unwrap_or_default();
            let written = self.raises().then(|| format!("{} {}", count(&read) + 1, new_name()));
            runs.push(Run { read, written: written.clone() });
            written
        };
        let result = match self {
            Form::Update => kv.update(key, None, run),
            Form::Get => kv.get(key).inspect(|response| {
                run(response.kvs.first().map(|found| String::from_utf8_lossy(&found.value).into_owned()));
            }),
            _ => kv.transact(None, |stm| {
                if let Some(value) = run(stm.get(key)?) {
                    stm.put(key, &value);
                }
                match self {
                    Form::WithSecondKey => stm.get(&format!("{key}-limit")).map(drop),
                    Form::GiveUp => Err(Failure { status: GIVEN_UP, ..Failure::default() }),
                    _ => Ok(()),
                }
            }),
        };
        match result {
            Err(Failure { status: GIVEN_UP, .. }) if self == Form::GiveUp => Ok(None),
            result => result.map(|response| Some(response.revision)),
        }
    }
}

pub fn outcome(result: &CounterResult) -> Outcome {
    match *result {
        Ok(revision) => Outcome::Answered { revision },
        Err(Failure { outcome: ETCD_NOT_APPLIED, .. }) => Outcome::NotApplied,
        Err(_) => Outcome::Maybe,
    }
}

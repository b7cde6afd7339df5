//! The calls that raise or read a counter, and what their functions record for the checker.

use etcd_client::coordination::{Stm, StmOptions};
use etcd_client::kv::{Header, KeyValue, Kv};
use etcd_client::{Context, Error, ErrorKind, Result};
use etcd_test_checker::counters::{Outcome, Run, count};
use etcd_test_clients::text;

use crate::within;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Form {
    Update,
    /// It goes on to read another key, and so cannot be combined.
    WithSecondKey,
    ChangeNothing,
    GiveUp,
    Get,
}

/// The revision of the response, or None after a function that writes nothing.
pub type CounterResult = Result<Option<i64>>;

/// Why a function has ended its transaction.
enum Ending {
    GivenUp,
    Failed(Error),
}

impl From<Error> for Ending {
    fn from(error: Error) -> Ending {
        Ending::Failed(error)
    }
}

impl Form {
    /// `below` returns a random number below its argument.
    pub fn choose(below: impl FnOnce(u64) -> u64) -> Form {
        match below(16) {
            0..11 => Form::Update,
            11 => Form::WithSecondKey,
            12 => Form::ChangeNothing,
            13 => Form::GiveUp,
            _ => Form::Get,
        }
    }

    pub fn raises(self) -> bool {
        matches!(self, Form::Update | Form::WithSecondKey)
    }

    /// Adds each run of the function to `runs`. One that raises the counter calls `new_name`.
    pub fn call(
        self,
        kv: Kv<'_>,
        context: Option<&Context>,
        key: &str,
        runs: &mut Vec<Run>,
        mut new_name: impl FnMut() -> String,
    ) -> CounterResult {
        let mut run = |found: Option<&KeyValue>| {
            let read = found.map(|found| text(found.value())).unwrap_or_default();
            let written = self.raises().then(|| format!("{} {}", count(&read) + 1, new_name()));
            runs.push(Run { read, written: written.clone() });
            written
        };
        if self == Form::Get {
            let response = within(context, kv.get(key)).wait()?;
            run(response.kvs.first());
            return Ok(Some(response.header.revision));
        }
        let mut function = |stm: &Stm| -> Result<()> {
            if let Some(value) = run(stm.get(key).wait()?.as_ref()) {
                stm.put(key, value)?;
            }
            if self == Form::WithSecondKey {
                stm.get(format!("{key}-limit")).wait()?;
            }
            Ok(())
        };
        let stm = kv.stm(&context.map_or_else(StmOptions::new, |context| StmOptions::new().context(context)))?;
        if self.raises() {
            return commit_in_steps(&stm, function).map(|header| Some(header.revision));
        }
        let result = stm.transact(|stm| {
            function(stm)?;
            if self == Form::GiveUp { Err(Ending::GivenUp) } else { Ok(()) }
        });
        match result {
            Ok(()) if self == Form::GiveUp => panic!("a function has given up, and its transaction has succeeded"),
            Ok(()) | Err(Ending::GivenUp) => Ok(None),
            Err(Ending::Failed(error)) => Err(error),
        }
    }
}

/// The checker wants the revision of each commit, which `Stm::transact` does not return.
fn commit_in_steps(stm: &Stm, mut function: impl FnMut(&Stm) -> Result<()>) -> Result<Header> {
    loop {
        let steps = function(stm);
        match stm.commit().wait() {
            Err(error) if error.kind() == ErrorKind::Condition => {}
            Err(error) => return Err(error),
            Ok(header) => {
                steps.expect("the commit reports a step that has failed");
                return Ok(header);
            }
        }
    }
}

pub fn outcome(result: &CounterResult) -> Outcome {
    match result {
        Ok(revision) => Outcome::Answered { revision: *revision },
        Err(error) if error.outcome() == etcd_client::Outcome::NotApplied => Outcome::NotApplied,
        Err(_) => Outcome::Maybe,
    }
}

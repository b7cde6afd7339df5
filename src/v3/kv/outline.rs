//! The structure of a transaction without its keys and values. It shows whether a response fits the request, and which
//! puts did not run.

use crate::common::error::Result;
use crate::common::memory;
use crate::types::kv::response::{Part, PartKind};
use crate::types::kv::txn::Step;

#[derive(Clone, Copy)]
pub struct Expected {
    pub kind: PartKind,
    /// The lease that is granted for this put alone.
    pub new_lease: Option<i64>,
}

/// Empty if the request is not a transaction.
#[derive(Default)]
pub struct Outline(Vec<Step<Expected>>);

impl Outline {
    pub fn push(&mut self, step: Step<Expected>) -> Result<()> {
        memory::reserve(&mut self.0, 1, "a transaction")?;
        self.0.push(step);
        Ok(())
    }

    /// Whether the response has one part of the right kind for each operation that ran.
    pub fn matches(&self, response: &Part) -> bool {
        walk(&mut self.0.iter(), Some(response), &mut |_| {}).is_some()
    }

    /// The new leases of the branches that did not run. `response` is the caller's, so it lacks the transaction that a
    /// fence has added at `added_step`.
    pub fn unused_leases(&self, response: &Part, added_step: Option<usize>) -> Vec<i64> {
        let mut unused = Vec::new();
        let steps = self.0.iter().enumerate().filter(|(position, _)| Some(*position) != added_step);
        walk(&mut steps.map(|(_, step)| step), Some(response), &mut |lease| unused.push(lease));
        unused
    }
}

/// Consumes the steps of one transaction, whose response is None if it did not run. Returns None at a mismatch.
fn walk(
    steps: &mut dyn Iterator<Item = &Step<Expected>>,
    response: Option<&Part>,
    unused: &mut dyn FnMut(i64),
) -> Option<()> {
    let mut parts = response.map(|response| response.parts.iter()).unwrap_or_default();
    let mut has_run = response.is_some_and(|response| response.succeeded);
    while let Some(step) = steps.next() {
        let mut next_part = |kind| parts.next().filter(|part| part.kind == kind);
        match step {
            Step::Operation(expected) if has_run => _ = next_part(expected.kind)?,
            Step::Operation(expected) => expected.new_lease.into_iter().for_each(&mut *unused),
            Step::Else => has_run = response.is_some_and(|response| !response.succeeded),
            Step::Begin if has_run => walk(steps, Some(next_part(PartKind::Txn)?), unused)?,
            Step::Begin => walk(steps, None, unused)?,
            Step::End => break,
        }
    }
    parts.next().is_none().then_some(())
}

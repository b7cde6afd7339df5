//! The structure of a transaction without its keys and values. It shows whether a response fits the request, and which
//! puts did not run.

use std::slice;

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

    /// The new leases of the branches that did not run. With `is_fenced`, `response` is that of the nested transaction.
    pub fn unused_leases(&self, response: &Part, is_fenced: bool) -> Vec<i64> {
        let mut unused = Vec::new();
        let steps = self.0.get(usize::from(is_fenced)..).unwrap_or_default();
        walk(&mut steps.iter(), Some(response), &mut |lease| unused.push(lease));
        unused
    }
}

/// Consumes the steps of one transaction, whose response is None if it did not run. Returns None at a mismatch.
fn walk(
    steps: &mut slice::Iter<'_, Step<Expected>>,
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

//! A row of the table, and how its results are judged.

use std::path::Path;

use crate::workload::{Failures, PARTS};

/// Starts servers, and runs the workload there with one of the two programs. It returns None after it has reported a skip.
type SetUp = fn(&Path) -> Option<Failures>;

pub struct Row {
    pub name: &'static str,
    pub set_up: SetUp,
    is_promised: bool,
    pub is_in_ci: bool,
}

impl Row {
    /// Each part of the workload must work if it does with Go's client.
    pub const fn like_go(name: &'static str, set_up: SetUp) -> Self {
        Self { name, set_up, is_promised: false, is_in_ci: false }
    }

    /// The whole workload must work, even if it does not with Go's client.
    pub const fn promised(name: &'static str, set_up: SetUp) -> Self {
        Self { name, set_up, is_promised: true, is_in_ci: false }
    }

    /// CI runs this row. The others run at night.
    pub const fn in_ci(self) -> Self {
        Self { is_in_ci: true, ..self }
    }

    /// Why the row fails, if it does.
    pub fn objection(&self, ours: &Failures, go: &Failures) -> Option<&'static str> {
        if ours.keys().any(|part| !go.contains_key(part)) {
            Some("worse than Go's client")
        } else if self.is_promised {
            (!ours.is_empty()).then_some("a promise is broken")
        } else {
            (!ours.is_empty() && go.len() == PARTS.len()).then_some("the set-up leaves nothing to compare with")
        }
    }
}

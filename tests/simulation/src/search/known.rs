//! The faults of the client that are known and not yet mended.

use crate::properties::{Check, Violation};
use crate::schedule::Schedule;

pub struct KnownFault {
    pub name: &'static str,
    pub checks: &'static [Check],
    pub is_possible: fn(&Schedule, &str) -> bool,
}

pub const KNOWN_FAULTS: &[KnownFault] = &[];

pub fn explain(schedule: &Schedule, Violation { check, detail, .. }: &Violation) -> Option<&'static KnownFault> {
    KNOWN_FAULTS.iter().find(|known| known.checks.contains(check) && (known.is_possible)(schedule, detail))
}

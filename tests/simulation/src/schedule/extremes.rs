//! The conditions that a client has to work under one at a time: a round trip of 400 ms, connections that live for
//! seconds, a limit of one stream, and restores in quick succession. Under two at once it need only be safe, and
//! recover.

use std::time::Duration;

use super::{Fault, Kind, Schedule};

const LONG_ROUND_TRIP_MS: u64 = 400;
const QUICK_SUCCESSION_MS: u64 = 60_000;

fn is_long_link(fault: &Fault, client: usize) -> bool {
    matches!(fault.kind, Kind::Latency { client: slow, round_trip_ms, .. } if slow == client && round_trip_ms >= LONG_ROUND_TRIP_MS)
}

impl Schedule {
    fn extreme_rules(&self) -> usize {
        usize::from(self.setup.rules.max_age_ms.is_some()) + usize::from(self.setup.rules.max_streams == Some(1))
    }

    /// Whether this client meets two of them between these times.
    pub fn has_two_extremes(&self, client: usize, from: Duration, until: Duration) -> bool {
        let current = || self.faults.iter().filter(move |fault| fault.meets(from, until));
        let is_restore = |fault: &Fault| matches!(fault.kind, Kind::Restore { .. } | Kind::Rebuild { .. });
        let follows_restore = |fault: &Fault| {
            let earlier = fault.at_ms.saturating_sub(QUICK_SUCCESSION_MS)..fault.at_ms;
            self.faults.iter().any(|other| is_restore(other) && earlier.contains(&other.at_ms))
        };
        let has_long_link = current().any(|fault| is_long_link(fault, client));
        let has_restores = current().any(|fault| is_restore(fault) && follows_restore(fault));
        self.extreme_rules() + usize::from(has_long_link) + usize::from(has_restores) >= 2
    }

    /// When two of them begin for this client that never end.
    pub fn two_extremes_last_from(&self, client: usize) -> Option<Duration> {
        let lasting = self.faults.iter().filter(|fault| is_long_link(fault, client) && fault.for_ms.is_none());
        match self.extreme_rules() {
            0 => None,
            1 => lasting.map(|fault| Duration::from_millis(fault.at_ms)).min(),
            _ => Some(Duration::ZERO),
        }
    }
}

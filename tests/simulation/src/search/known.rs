//! The faults of the client that are known and not yet mended. Each has a schedule of its name in `schedules/`, and a
//! test that is expected to fail. A search counts a violation as known if the schedule has what such a fault needs, so
//! each entry can hide other faults: remove it with the mend.

use crate::front::Front;
use crate::properties::Check::{self, *};
use crate::properties::Violation;
use crate::schedule::Kind::{self, *};
use crate::schedule::Schedule;

pub struct KnownFault {
    pub name: &'static str,
    pub checks: &'static [Check],
    /// Gets the violation's detail.
    is_possible: fn(&Schedule, &str) -> bool,
}

const fn known(name: &'static str, checks: &'static [Check], is_possible: fn(&Schedule, &str) -> bool) -> KnownFault {
    KnownFault { name, checks, is_possible }
}

macro_rules! has {
    ($schedule:expr, $kind:pat) => {
        $schedule.has_fault(|kind: Kind| matches!(kind, $kind))
    };
}

fn has_lasting_outage(schedule: &Schedule) -> bool {
    schedule.faults.iter().any(|fault| fault.for_ms.is_none() && matches!(fault.kind, Freeze(_) | Isolate(_)))
}

/// A violation is counted for the first that fits.
#[rustfmt::skip]
pub const KNOWN_FAULTS: &[KnownFault] = &[
    // An endpoint is taken for a member.
    known("a_client_follows_a_stray_member",
        &[TwoHolders, KvHistory, KeysHistory, Outcome, Content, UnexplainedError, MissedChange, Events, Progress, State,
            FalseLoss, MirrorContent, MirrorAge, MirrorWait],
        |schedule, _| has!(schedule, Stray(_))),
    known("a_name_leads_only_to_its_first_address",
        &[CallsFail, LockRefused, WatcherBehind, MirrorBehind, ScanStuck, RegistrationWrong, NeverReturns],
        |schedule, _| schedule.setup.front == Front::Name && has_lasting_outage(schedule)),

    // Something counts that is no proof.
    known("a_refused_stream_is_taken_for_unsent", &[KvHistory, KeysHistory, Outcome, RegistrationWrong],
        |schedule, _| schedule.setup.front == Front::RefusingProxy),

    // Silence is not measured on the connection in question.
    known("a_snapshot_waits_for_a_member_that_has_stopped", &[NeverReturns],
        |_, detail| detail.starts_with("snapshot ")),
    known("a_defragmentation_waits_for_a_member_that_has_stopped", &[NeverReturns],
        |_, detail| detail.starts_with("defragment ")),
    known("a_call_waits_on_a_silent_connection", &[NeverReturns],
        |schedule, _| has!(schedule, Silence { .. })),
    known("a_call_waits_for_a_frozen_member_behind_a_balancer", &[NeverReturns],
        |schedule, _| schedule.setup.front == Front::Balancer && has_lasting_outage(schedule)),
    known("a_write_that_was_slow_to_connect_waits_for_a_frozen_member", &[NeverReturns],
        |schedule, _| has_lasting_outage(schedule)
            && has!(schedule, Unplug(_) | Partition { .. } | OneWay { .. } | LeaderWakesCutOff { .. })),
    known("a_short_deadline_never_lets_a_write_connect", &[NeedlessLoss],
        |schedule, detail| has!(schedule, Latency { .. }) && detail.contains("no refresh was confirmed")),

    // The client does not act as one.
    known("every_waiting_call_opens_a_connection", &[OpenConnections], |_, _| true),
];

pub fn explain(schedule: &Schedule, Violation { check, detail, .. }: &Violation) -> Option<&'static KnownFault> {
    KNOWN_FAULTS.iter().find(|known| known.checks.contains(check) && (known.is_possible)(schedule, detail))
}

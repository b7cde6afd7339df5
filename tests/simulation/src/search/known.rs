//! The faults of the client that are known and not yet mended. Each has a schedule of its name in `schedules/`, and a
//! test that is expected to fail. A search counts a violation as known if the schedule has what such a fault needs, so
//! each entry can hide other faults: remove it with the mend.

use crate::etcd::Version;
use crate::front::Front;
use crate::network::Direction;
use crate::properties::Check::{self, *};
use crate::properties::Violation;
use crate::schedule::Kind::{self, *};
use crate::schedule::{Schedule, Work};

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

fn is_old(schedule: &Schedule) -> bool {
    schedule.setup.version != Version::V3_7_4
}

fn is_replaced(schedule: &Schedule) -> bool {
    has!(schedule, Restore { .. } | Rebuild { .. })
}

const FALSE_PROGRESS: &[Check] = &[Progress, Events, State, FalseLoss, MirrorContent, MirrorAge, MirrorWait];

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
    known("a_mirror_behind_a_proxy_has_a_false_age", &[MirrorAge, MirrorWait],
        |schedule, _| schedule.setup.front.is_proxy()),

    // Something counts that is no proof.
    known("a_refused_stream_is_taken_for_unsent", &[KvHistory, KeysHistory, Outcome, RegistrationWrong],
        |schedule, _| schedule.setup.front == Front::RefusingProxy),
    known("a_probe_ends_a_round_before_the_history", FALSE_PROGRESS,
        |schedule, _| has!(schedule, BusyHistory) && !is_old(schedule)),
    known("progress_of_an_old_etcd_passes_the_history", FALSE_PROGRESS,
        |schedule, _| has!(schedule, BusyHistory) && is_old(schedule)),
    known("a_resumed_watcher_misses_an_erased_delete", &[Events, Progress],
        |schedule, _| is_old(schedule) && (has!(schedule, Compact { .. }) || schedule.has_load(Work::Admin))),
    known("an_expired_token_is_reported_as_a_missing_permission", &[UnexplainedError, WatcherBehind],
        |schedule, detail| schedule.setup.version == Version::V3_5_5 && schedule.setup.has_users
            && (detail.contains("permission denied") || detail.contains("a watcher of the keys API is at"))),
    known("the_age_of_a_mirror_ignores_a_suspend", &[MirrorAge],
        |schedule, _| has!(schedule, Suspend(_))),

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
    known("a_watch_never_starts_on_a_stream_that_only_receives", &[MirrorBehind, MissedChange, LossUnnoticed],
        |schedule, _| has!(schedule, Silence { direction: Direction::Requests, .. })),
    known("a_short_deadline_never_lets_a_write_connect", &[NeedlessLoss],
        |schedule, detail| has!(schedule, Latency { .. }) && detail.contains("no refresh was confirmed")),
    known("a_watcher_on_a_slow_link_downloads_one_batch_for_ever", &[WatcherBehind, MirrorBehind, Bytes, Connects],
        |schedule, _| has!(schedule, SlowLink { .. })),

    // History has gone back.
    known("a_mirror_keeps_the_keys_of_a_former_cluster",
        &[MirrorContent, MirrorAge, MirrorWait, MirrorBehind, State, Events, Progress],
        |schedule, _| is_replaced(schedule)),

    // The client does not act as one.
    known("every_waiting_call_opens_a_connection", &[OpenConnections], |_, _| true),
];

pub fn explain(schedule: &Schedule, Violation { check, detail, .. }: &Violation) -> Option<&'static KnownFault> {
    KNOWN_FAULTS.iter().find(|known| known.checks.contains(check) && (known.is_possible)(schedule, detail))
}

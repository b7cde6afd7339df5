//! The faults of the client that are known and not yet mended. Each has a schedule of its name in `schedules/`, and a
//! test that is expected to fail. A search counts a violation as known if the schedule has what such a fault needs, so
//! each entry can hide other faults: remove it with the mend.

use crate::etcd::Version;
use crate::front::Front;
use crate::properties::Check::{self, *};
use crate::properties::Violation;
use crate::schedule::Kind::{self, *};
use crate::schedule::Schedule;

pub struct KnownFault {
    pub name: &'static str,
    /// The first is the one that its own schedule violates.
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
pub const KNOWN_FAULTS: &[KnownFault] = &[
    known(
        "a_client_follows_a_stray_member",
        &[
            KvHistory,
            KeysHistory,
            Outcome,
            Content,
            UnexplainedError,
            Events,
            Progress,
            State,
            FalseLoss,
            TwoHolders,
            MirrorContent,
            MirrorAge,
            MirrorWait,
        ],
        |schedule, _| has!(schedule, Stray(_)),
    ),
    known(
        "a_name_leads_only_to_its_first_address",
        &[CallsFail, LockRefused, WatcherBehind, MirrorBehind, ScanStuck, RegistrationWrong, NeverReturns],
        |schedule, _| schedule.setup.front == Front::Name && has_lasting_outage(schedule),
    ),
    known("a_refused_stream_is_sent_again", &[KvHistory, KeysHistory, Outcome], |schedule, _| {
        schedule.setup.front == Front::RefusingProxy
    }),
    known(
        "progress_of_an_old_etcd_passes_history",
        &[Progress, Events, MirrorContent, MirrorAge, MirrorWait],
        |schedule, _| has!(schedule, BusyHistory) && schedule.setup.version != Version::V3_7_4,
    ),
    known("a_mirror_behind_a_proxy_has_a_false_age", &[MirrorAge, MirrorWait], |schedule, _| {
        schedule.setup.front.is_proxy()
    }),
    known("a_request_waits_on_a_silent_connection", &[NeverReturns], |schedule, _| has!(schedule, Silence { .. })),
    known("a_token_of_a_former_cluster_is_never_replaced", &[NeverReturns, ReadTimesOut], |schedule, _| {
        schedule.setup.has_users && has!(schedule, Restore { .. } | Rebuild { .. })
    }),
];

pub fn explain(schedule: &Schedule, Violation { check, detail, .. }: &Violation) -> Option<&'static KnownFault> {
    KNOWN_FAULTS.iter().find(|known| known.checks.contains(check) && (known.is_possible)(schedule, detail))
}

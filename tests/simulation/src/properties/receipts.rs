//! Property "receipts": a write with a receipt ends with a certain outcome while a quorum can be reached. That none is
//! applied twice is part of the property "calls".

use std::time::Duration;

use etcd_test_harness::Failure;
use etcd_test_harness::capi::status::{ETCD_ERR_CANCELED, ETCD_ERR_IO};

use super::{Check, Exception, was_replaced};
use crate::load::Shared;
use crate::machine;
use crate::network::Host;
use crate::schedule::{Fault, Kind, Schedule};

/// A client needs this long to get past a member that has gone silent.
const TIME_TO_FAIL_OVER: Duration = Duration::from_secs(15);

/// With less time a call can be in flight at its deadline, whatever the cluster does.
const MIN_TIME: Duration = Duration::from_secs(5);

/// See `MAX_LEASE_AGE` of the library.
const MIN_RECEIPT_LIFE: Duration = Duration::from_secs(40);

/// Judges a write that has just ended with `ETCD_MAYBE_APPLIED`. `time` is its deadline or cancellation.
pub fn check_doubt(shared: &Shared, client: usize, began: Duration, time: Option<Duration>, failure: &Failure) {
    let (schedule, took) = (&shared.schedule, machine::now() - began);
    let may_be_gone = was_replaced(&shared.world.etcd)
        || took >= MIN_RECEIPT_LIFE
        || schedule.has_fault(|kind| matches!(kind, Kind::RevokeLease | Kind::Stray(_)));
    if failure.status == ETCD_ERR_IO && may_be_gone {
        shared.judge.except(Exception::ReceiptWasGone);
    } else if failure.status == ETCD_ERR_CANCELED || time.is_some_and(|time| time < MIN_TIME) || shared.is_over.get() {
        shared.judge.except(Exception::WriteWasInterrupted);
    } else if failure.status != ETCD_ERR_IO && !was_quorum_in_reach(schedule, client, took >= TIME_TO_FAIL_OVER) {
        shared.judge.except(Exception::QuorumWasOutOfReach);
    } else {
        shared.judge.report(Check::NeedlessDoubt, format_args!("client {client}: {}", failure.message));
    }
}

/// Whether the faults of the last seconds have left the client a majority. A member that dies says so at once, but only
/// a call with time can get past one that is silent.
fn was_quorum_in_reach(schedule: &Schedule, client: usize, has_time: bool) -> bool {
    let now = machine::now();
    let is_recent = |fault: &&Fault| {
        let ended = fault.for_ms.map(|for_ms| Duration::from_millis(fault.at_ms + for_ms));
        Duration::from_millis(fault.at_ms) <= now && ended.is_none_or(|ended| ended + TIME_TO_FAIL_OVER > now)
    };
    let mut broken_members = 0;
    for fault in schedule.faults.iter().filter(is_recent) {
        match fault.kind {
            Kind::Compact { .. } | Kind::Lull | Kind::BusyHistory | Kind::DeleteKey | Kind::RevokeLease => {}
            Kind::Reset(_) | Kind::ExpireTokens => {}
            Kind::Latency { client: other, .. }
            | Kind::SlowLink { client: other, .. }
            | Kind::Cuts { host: Host::Client(other), .. }
            | Kind::Silence { client: other, .. }
            | Kind::Unplug(other)
            | Kind::Pause(other)
            | Kind::Suspend(other)
                if other != client => {}
            Kind::Kill(_) | Kind::Shutdown(_) => broken_members += 1,
            Kind::Freeze(_) | Kind::Isolate(_) | Kind::Lag { .. } | Kind::Overload(_) if has_time => {
                broken_members += 1
            }
            _ => return false,
        }
    }
    broken_members <= schedule.setup.members / 2
}

//! Property "receipts": a write with a receipt ends with a certain outcome while a quorum can be reached. That none is
//! applied twice is part of the property "calls".

use std::time::Duration;

use etcd_test_harness::Failure;
use etcd_test_harness::capi::status::{ETCD_ERR_CANCELED, ETCD_ERR_IO, ETCD_ERR_LEASE_LOST};

use super::{Check, Exception, was_replaced};
use crate::load::Shared;

/// With less time a call can be in flight at its deadline, whatever the cluster does.
const MIN_TIME: Duration = Duration::from_secs(5);

/// Judges a write that has just ended with `ETCD_MAYBE_APPLIED`. `time` is its deadline or cancellation.
pub fn check_doubt(shared: &Shared, client: usize, began: Duration, time: Option<Duration>, failure: &Failure) {
    let etcd = &shared.world.etcd;
    let may_be_gone = was_replaced(etcd) || etcd.store().compacted > 0;
    if failure.status == ETCD_ERR_IO && may_be_gone {
        shared.judge.except(Exception::ReceiptWasGone);
    } else if matches!(failure.status, ETCD_ERR_CANCELED | ETCD_ERR_LEASE_LOST)
        || time.is_some_and(|time| time < MIN_TIME)
        || shared.is_over.get()
    {
        shared.judge.except(Exception::WriteWasInterrupted);
    } else if failure.status != ETCD_ERR_IO && !shared.availability.has_held(shared, client, began, MIN_TIME) {
        shared.judge.except(Exception::QuorumWasOutOfReach);
    } else {
        shared.judge.report(Check::NeedlessDoubt, format_args!("client {client}: {}", failure.message));
    }
}

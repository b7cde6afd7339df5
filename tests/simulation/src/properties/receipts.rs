//! Property "receipts": a write with a receipt ends with a certain outcome while a quorum can be reached. That none is
//! applied twice is part of the property "calls".

use std::time::Duration;

use etcd_client::{Error, ErrorKind};

use super::{Check, Exception, was_replaced};
use crate::load::Shared;

/// With less time a call can be in flight at its deadline, whatever the cluster does.
const MIN_TIME: Duration = Duration::from_secs(5);

/// Judges a write that has just ended with `Outcome::MaybeApplied`. `time` is its deadline or cancellation.
pub fn check_doubt(shared: &Shared, client: usize, began: Duration, time: Option<Duration>, failure: &Error) {
    let etcd = &shared.world.etcd;
    let may_be_gone = was_replaced(etcd) || etcd.store().compacted > 0;
    if failure.kind() == ErrorKind::Io && may_be_gone {
        shared.judge.except(Exception::ReceiptWasGone);
    } else if matches!(failure.kind(), ErrorKind::Canceled | ErrorKind::LeaseLost)
        || time.is_some_and(|time| time < MIN_TIME)
        || shared.is_over.get()
    {
        shared.judge.except(Exception::WriteWasInterrupted);
    } else if failure.to_string().contains("lost to conflicts") {
        // The earlier tries have left its last commit only the rest of the time.
        shared.judge.count("updates that end during a later commit", 1);
        shared.judge.except(Exception::WriteWasInterrupted);
    } else if failure.kind() != ErrorKind::Io && !shared.availability.has_held(shared, client, began, MIN_TIME) {
        shared.judge.except(Exception::QuorumWasOutOfReach);
    } else {
        shared.judge.report(Check::NeedlessDoubt, format_args!("client {client}: {failure}"));
    }
}

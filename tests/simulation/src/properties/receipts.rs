//! Property "receipts": a write with a receipt ends with a certain outcome while a quorum can be reached. That none is
//! applied twice is part of the property "calls".

use std::time::Duration;

use etcd_client::{Error, ErrorKind};

use super::{Check, Exception, was_replaced};
use crate::load::Shared;
use crate::machine;

/// With less time a call can be in flight at its deadline, whatever the cluster does.
const MIN_TIME: Duration = Duration::from_secs(5);

/// The same for a commit after a conflict, which has its connection and its token already.
const MIN_COMMIT_TIME: Duration = Duration::from_secs(2);

/// Judges a write that has just ended with `Outcome::MaybeApplied`. `time` is its deadline or cancellation.
pub fn check_doubt(
    shared: &Shared,
    client: usize,
    began: Duration,
    last_run_at: Duration,
    time: Option<Duration>,
    failure: &Error,
) {
    let etcd = &shared.world.etcd;
    let may_be_gone = was_replaced(etcd) || etcd.store().compacted > 0;
    // The earlier tries of an update have left its last commit only the rest of the time.
    let had_conflict = failure.to_string().contains("lost to conflicts");
    let commit_time = if had_conflict { MIN_TIME.min(machine::now() - last_run_at) } else { MIN_TIME };
    if failure.kind() == ErrorKind::Io && may_be_gone {
        shared.judge.except(Exception::ReceiptWasGone);
    } else if matches!(failure.kind(), ErrorKind::Canceled | ErrorKind::LeaseLost)
        || time.is_some_and(|time| time < MIN_TIME)
        || shared.is_over.get()
    {
        shared.judge.except(Exception::WriteWasInterrupted);
    } else if commit_time < MIN_COMMIT_TIME {
        shared.judge.count("updates that end during a later commit", 1);
        shared.judge.except(Exception::WriteWasInterrupted);
    } else if failure.kind() != ErrorKind::Io && !shared.availability.has_held(shared, client, began, commit_time) {
        shared.judge.except(Exception::QuorumWasOutOfReach);
    } else {
        shared.judge.report(Check::NeedlessDoubt, format_args!("client {client}: {failure}"));
    }
}

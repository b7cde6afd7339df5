//! Keeps a mirror current. A batch of its watch changes a private copy of the tree, which readers get when it is
//! complete.
//!
//! Writes outside the prefix raise the store's revision without an event. A *confirmation* reads that revision, and asks
//! the watch for its progress. Old servers and etcd's gRPC proxy cannot prove that, and any server may withhold it. Then
//! a *comparison* follows: if no key of the prefix is newer than the mirror, and there are as many as it has, they are
//! the same keys. A confirmation runs only on demand: of a caller, or of a watch that cannot confirm the mirror.

use std::ops::ControlFlow;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use super::demand::Wanted;
use super::replica::Replica;
use super::snapshot::{Link, Snapshot, Snapshots};
use super::tree::{BYTES_PER_CHANGE, Copier, Tree, announce_allocation};
use crate::cluster::retry;
use crate::cluster::state_log::Trouble;
use crate::common::backoff::pauses;
use crate::common::error::{Error, Result};
use crate::common::log::Log;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::context::within;
use crate::rt::future::{First, first};
use crate::types::keys::DEFAULT_IDLE_TIMEOUT;
use crate::types::kv::KvCall;
use crate::types::kv::events::Events;
use crate::types::kv::operation::{Action, Operand, Operation, Relation};
use crate::types::kv::options::{Query, Reports, WatchSettings};
use crate::types::kv::range::KeyRange;
use crate::types::kv::response::Part;
use crate::types::kv::txn::Txn;
use crate::v3::kv::KvRequest;
use crate::v3::watch::commits::Moment;
use crate::v3::watch::kv_watch::{KvWatch, Update};
use crate::v3::watch::reads::permit;
use crate::v3::wire::decode::index;
use crate::v3::{Api, kv};

const PAUSE_WITHOUT_MEMORY: Duration = Duration::from_secs(1);

/// About a millisecond of work, after which the other tasks of the thread get a turn.
const EVENTS_PER_TURN: usize = 2048;

pub async fn run(replica: &Replica, api: &Api) {
    let log = &api.config().log;
    let idle_timeout = Some(api.config().max_mirror_age.max(DEFAULT_IDLE_TIMEOUT));
    let settings = WatchSettings { state: true, idle_timeout, reports: Reports::Freshness, ..WatchSettings::default() };
    loop {
        match KvWatch::new(api, &replica.range(), settings) {
            Ok(mut watch) => {
                if follow(replica, log, &mut watch).await.is_break() {
                    return;
                }
            }
            Err(error) => {
                report(replica, log, error);
                clock::sleep(PAUSE_WITHOUT_MEMORY).await;
            }
        }
    }
}

/// Returns `Continue` if a new watch has to read the state again.
async fn follow(replica: &Replica, log: &Log, watch: &mut KvWatch) -> ControlFlow<()> {
    let (snapshots, mut is_replaced) = (&replica.snapshots, false);
    while !watch.has_ended() {
        resume_after_comparison(watch, &snapshots.latest());
        match watch.next().await {
            Ok(Update::Events(events)) => {
                while let Err(error) = apply(snapshots, &events, is_replaced, watch.state_read_at()).await {
                    report(replica, log, error);
                    clock::sleep(PAUSE_WITHOUT_MEMORY).await;
                }
                is_replaced = false;
                if !events.is_state {
                    log_following(replica, log);
                }
            }
            Ok(Update::Interrupted | Update::TooSlow) => snapshots.publish(&|next| next.link = Link::Connecting),
            Ok(Update::Replaced) => {
                is_replaced = true;
                let (name, cause) = (replica.name(), "the cluster was restored or replaced");
                replica.state_log.fail(log, Trouble::Loss, format_args!("mirror {name} reads all keys again: {cause}"));
                snapshots.publish(&|next| next.link = Link::Connecting);
            }
            // The watch has checked the history only up to its own position. An older copy of the cluster may lack
            // the revisions that were confirmed beyond it, and use their numbers again.
            Ok(Update::Created(position)) if position < snapshots.latest().revision => {
                reach(Branch::MirrorIsAheadOfItsWatch);
                snapshots.publish(&|next| next.link = Link::Connecting);
                return ControlFlow::Continue(());
            }
            Ok(Update::Created(revision) | Update::Progress(revision)) => {
                snapshots.publish(&|next| {
                    next.set_commits(watch.commits());
                    (next.revision, next.link) = (next.revision.max(revision), Link::Following);
                });
                log_following(replica, log);
            }
            Ok(Update::Unconfirmed(at)) => {
                let latest = snapshots.latest();
                if latest.compared > watch.position() {
                    watch.skip_history();
                }
                if latest.current_at() < Some(at) {
                    replica.demand.raise(Wanted::CurrentAt(at));
                }
            }
            Err(error) => report(replica, log, error),
        }
    }
    ControlFlow::Break(())
}

/// A comparison takes the mirror past its watch. If that breaks, it has to check the next stream's history at the
/// mirror's revision, or each reconnect would cost all keys.
fn resume_after_comparison(watch: &mut KvWatch, latest: &Snapshot) {
    if !matches!(latest.link, Link::Following) {
        watch.resume_after(latest.compared, latest.tree.len());
    }
}

fn log_following(replica: &Replica, log: &Log) {
    replica.state_log.recover(log, format_args!("mirror {} follows etcd now", replica.name()));
}

fn report(replica: &Replica, log: &Log, error: Error) {
    let snapshots = &replica.snapshots;
    if !matches!(error.status(), Status::Closed | Status::Canceled) {
        let state = match snapshots.latest().revision {
            0 => "has no keys yet".to_owned(),
            revision => format!("is stuck at revision {revision}"),
        };
        replica.state_log.fail(log, Trouble::of(&error), format_args!("mirror {} {state}: {error}", replica.name()));
    }
    let ends_waits = retry::ends_waits(&error);
    let error = Arc::new(error);
    snapshots.publish(&|next| {
        next.link = Link::Failed(error.clone());
        if ends_waits {
            next.add_refusal(&error);
        }
    });
}

/// The other arguments apply to a state: whether it is known to be of another history, and when its read began.
async fn apply(snapshots: &Snapshots, events: &Events, is_replaced: bool, read_at: Moment) -> Result<()> {
    let base = snapshots.latest();
    let (tree, mut last_change, contradicts) = changed_tree(&base, events).await?;
    let is_new_history =
        events.is_state && (is_replaced || contradicts || base.revision == 0 || events.revision < base.revision);
    if events.is_state && (is_new_history || last_change > base.revision || tree.len() != base.tree.len()) {
        // A state does not say when keys were deleted.
        last_change = events.revision;
    }
    snapshots.publish(&|next| {
        if events.is_state {
            (next.confirmed_at, next.commits) = (next.confirmed_at.max(Some(read_at)), None);
        }
        if is_new_history {
            next.replacements += usize::from(next.revision != 0);
            (next.revision, next.compared, next.last_change) = (0, 0, 0);
        }
        // A comparison may have overtaken the batch.
        if events.revision >= next.compared {
            (next.tree, next.revision) = (tree.clone(), next.revision.max(events.revision));
        }
        next.last_change = next.last_change.max(last_change);
        next.link = if events.is_state { Link::Connecting } else { Link::Following };
    });
    Ok(())
}

/// Returns the tree after the batch, the highest mod revision in the batch, and whether it is a state with a key that
/// the mirror should have had and lacks.
async fn changed_tree(base: &Snapshot, events: &Events) -> Result<(Tree, i64, bool)> {
    let mut tree = if events.is_state { Tree::default() } else { base.tree.clone() };
    let (mut copier, mut newest, mut contradicts) = (Copier::default(), 0, false);
    for (done, event) in (1..).zip(events.iter()) {
        newest = event.entry.mod_revision.max(newest);
        if events.is_state && event.entry.mod_revision <= base.revision {
            let known = base.tree.get(event.key()).map(|known| (known.entry().mod_revision, known.value()));
            contradicts |= known != Some((event.entry.mod_revision, event.value()));
        }
        // A comparison can skip the whole life of a key, whose events arrive afterwards.
        if events.is_state || event.entry.mod_revision > base.compared {
            announce_allocation(if events.is_state { 0 } else { BYTES_PER_CHANGE })?;
            tree.set(event.key(), if event.is_delete { None } else { Some(copier.copy(event.buffer, event.entry)?) });
        }
        if done % EVENTS_PER_TURN == 0 {
            tokio::task::yield_now().await;
        }
    }
    Ok((tree, newest.min(events.revision), contradicts))
}

/// etcd reads every key for a comparison, so the watch first gets several times as long as that would take.
const GRACE: Duration = Duration::from_millis(2);
const GRACE_PER_KEY: Duration = Duration::from_micros(10);
const MAX_DOUBLED_GRACE: Duration = Duration::from_secs(3);

/// Up to this many watches, even an empty mirror asks for a report.
const FEW_WATCHES: usize = 100;

/// A report gets twice the time of the read before it, up to this limit, since that read may have failed over.
const MAX_REPORT_TIME: Duration = Duration::from_millis(500);

/// The client's request timeout may be unlimited, and a read that hangs would prevent all later ones.
const READ_TIMEOUT: Duration = Duration::from_secs(5);

pub async fn confirm_on_demand(replica: &Replica, api: &Api) {
    let mut pauses = pauses::CALL;
    loop {
        let wanted = replica.demand.next(&replica.snapshots).await;
        let latest = replica.snapshots.latest();
        let result = if matches!(latest.link, Link::Following) {
            // Reads that still wait for their turn are pointless once the watch has broken.
            let has_broken = |snapshot: &Snapshot| !is_same_history(snapshot, &latest);
            let (confirming, broken) =
                (confirm(replica, api, &latest, wanted), replica.snapshots.wait_for(&has_broken));
            match first(pin!(broken), Box::pin(confirming).as_mut()).await {
                First::Left(_) => Ok(()),
                First::Right(result) => result,
            }
        } else if latest.is_refused() {
            // The watch pauses for seconds, and a caller should learn sooner whether etcd still refuses.
            read(api, &KvCall::Single(count(replica))).await.map(drop)
        } else {
            Ok(())
        };
        if let Some(refusal) = result.err().filter(|error| error.status() == Status::Api).map(Arc::new) {
            replica.snapshots.publish(&|next| next.add_refusal(&refusal));
            // A loop that outlasts refusals waits again at once, and each wait raises a demand.
            clock::sleep(pauses.next_pause()).await;
        } else if !replica.snapshots.latest().is_refused() {
            pauses = pauses::CALL;
        }
    }
}

async fn confirm(replica: &Replica, api: &Api, before: &Snapshot, wanted: i64) -> Result<()> {
    let (snapshots, count, asked_at) = (&replica.snapshots, count(replica), Moment::now());
    let store = read(api, &KvCall::Single(count.on_same_key(count.action))).await?.revision;
    // A store that is behind the mirror has been replaced, which the watch will find out.
    if store < wanted.max(before.revision) {
        return Ok(());
    }
    let is_decided = |snapshot: &Snapshot| snapshot.revision >= store;
    let mut grace = GRACE + GRACE_PER_KEY * u32::try_from(before.tree.len()).unwrap_or(u32::MAX);
    // A report makes etcd and this client go through all watches of the stream, and a comparison through all keys.
    let is_report_cheaper = api.state.watches.registered.load(Ordering::Relaxed) <= before.tree.len().max(FEW_WATCHES);
    if is_report_cheaper && !is_decided(&snapshots.latest()) && api.state.watches.request_progress(index(store)) {
        grace += MAX_REPORT_TIME.min(2 * clock::since(asked_at.instant));
    }
    while clock::timeout(grace, snapshots.wait_for(&is_decided)).await.is_err() {
        let compared = snapshots.latest();
        // A failure decides nothing, because the watch may still catch up.
        if let Ok(Some(revision)) = unchanged_until(replica, api, &compared).await {
            reach(Branch::MirrorIsConfirmedByComparison);
            snapshots.publish(&|next| {
                if is_same_history(next, before) && next.last_change == compared.last_change {
                    (next.revision, next.compared) = (next.revision.max(revision), next.compared.max(revision));
                }
            });
        }
        grace = grace.max(MAX_DOUBLED_GRACE.min(grace * 2));
    }
    snapshots.publish(&|next| {
        if is_same_history(next, before) {
            next.confirmed_at = next.confirmed_at.max(Some(asked_at));
        }
    });
    Ok(())
}

/// Whether the mirror still follows the stream that it did before.
fn is_same_history(snapshot: &Snapshot, before: &Snapshot) -> bool {
    let stream = |snapshot: &Snapshot| snapshot.commits.as_ref().map(Arc::as_ptr);
    matches!(snapshot.link, Link::Following)
        && snapshot.replacements == before.replacements
        && stream(snapshot) == stream(before)
}

/// Returns the store's revision if its keys are those of the snapshot.
async fn unchanged_until(replica: &Replica, api: &Api, snapshot: &Snapshot) -> Result<Option<i64>> {
    let is_not_newer = Action::Compare(Relation::Less, Operand::ModRevision(snapshot.revision.saturating_add(1)));
    let mut txn = Txn::default();
    txn.add(&Operation { action: is_not_newer, ..count(replica) })?;
    // The read may reach a restored cluster before the watch has noticed that its own is gone.
    if let Some(newest) = snapshot.tree.newest() {
        let action = Action::Compare(Relation::Equal, Operand::ModRevision(newest.entry().mod_revision));
        txn.add(&Operation { action, range: KeyRange::single(newest.key())?, value: b"" })?;
    }
    txn.add(&count(replica))?;
    let response = read(api, &KvCall::Commit(&txn)).await?;
    let is_as_large = response.parts.first().is_some_and(|part| part.count == snapshot.tree.len() as i64);
    Ok((response.succeeded && is_as_large).then_some(response.revision))
}

fn count(replica: &Replica) -> Operation<'_> {
    let action = Action::Get(Query { count_only: true, ..Query::default() });
    Operation { action, range: replica.range(), value: b"" }
}

async fn read(api: &Api, call: &KvCall<'_>) -> Result<Part> {
    let _permit = permit(api).await;
    let request = KvRequest::new(call, &api.config().namespace)?;
    let api = api.with_context(within(None, Some(READ_TIMEOUT)));
    Ok(Box::pin(kv::run(&api, &request)).await?.root)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::common::key_value::{Entry, Span};
    use crate::rt::park::wait_until;
    use crate::types::kv::events::Chunk;

    #[test]
    fn only_events_that_a_comparison_has_overtaken_leave_the_keys_unchanged() {
        let snapshots = Snapshots::default();
        snapshots.publish(&|next| (next.revision, next.compared) = (9, 7));
        let put = |mod_revision| {
            let entries = vec![Entry { key: Span { start: 0, len: 1 }, mod_revision, ..Entry::default() }];
            let chunk = Chunk { buffer: "k\0".into(), entries, deletes: vec![false], ..Chunk::default() };
            let events = Events { is_state: false, revision: mod_revision, chunks: vec![chunk] };
            wait_until(apply(&snapshots, &events, false, Moment::now()), None).unwrap().unwrap();
            let latest = snapshots.latest();
            (latest.revision, latest.last_change, latest.tree.len())
        };
        assert_eq!(put(7), (9, 7, 0));
        assert_eq!(put(8), (9, 8, 1), "only a report of progress had passed it");
        assert_eq!(put(10), (10, 10, 1));
    }
}

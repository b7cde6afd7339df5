//! Applies what the watch reports. A batch changes a private copy of the tree, which readers get when it is complete.

use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::Duration;

use super::Replica;
use super::record::{Copier, announce_allocation};
use super::snapshot::{Link, Snapshot, Snapshots};
use super::tree::{BYTES_PER_CHANGE, Tree};
use crate::common::error::{Error, Result};
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::rt::clock;
use crate::types::kv::events::Events;
use crate::types::kv::watch::{Reports, WatchSettings};
use crate::types::watch::DEFAULT_IDLE_TIMEOUT;
use crate::v3::Api;
use crate::v3::watch::commits::Moment;
use crate::v3::watch::kv_watch::{KvWatch, Update};

const PAUSE_WITHOUT_MEMORY: Duration = Duration::from_secs(1);

/// About a millisecond of work, after which the other tasks of the thread get a turn.
const EVENTS_PER_TURN: usize = 2048;

pub async fn run(replica: &Replica, api: &Api) {
    let snapshots = &replica.snapshots;
    let idle_timeout = Some(api.config().max_mirror_age.max(DEFAULT_IDLE_TIMEOUT));
    let settings = WatchSettings { state: true, idle_timeout, reports: Reports::Currency, ..WatchSettings::default() };
    loop {
        match KvWatch::new(api, &replica.range(), settings) {
            Ok(mut follower) => {
                if follow(replica, &mut follower).await.is_break() {
                    return;
                }
            }
            Err(error) => {
                report(snapshots, error);
                clock::sleep(PAUSE_WITHOUT_MEMORY).await;
            }
        }
    }
}

/// Returns `Continue` if a new follower has to read the state again.
async fn follow(replica: &Replica, follower: &mut KvWatch) -> ControlFlow<()> {
    let (snapshots, mut is_replaced) = (&replica.snapshots, false);
    while !follower.has_ended() {
        match follower.next().await {
            Ok(Update::Events(events)) => {
                while let Err(error) = apply(snapshots, &events, is_replaced, follower.state_read_at()).await {
                    report(snapshots, error);
                    clock::sleep(PAUSE_WITHOUT_MEMORY).await;
                }
                is_replaced = false;
            }
            Ok(Update::Interrupted) => snapshots.publish(&|next| next.link = Link::Connecting),
            Ok(Update::Replaced) => {
                is_replaced = true;
                snapshots.publish(&|next| next.link = Link::Connecting);
            }
            // The follower has checked the history only up to its own position. An older copy of the cluster may lack
            // the revisions that were confirmed beyond it, and use their numbers again.
            Ok(Update::Created(position)) if position < snapshots.latest().revision => {
                reach(Branch::MirrorIsAheadOfItsWatch);
                snapshots.publish(&|next| next.link = Link::Connecting);
                return ControlFlow::Continue(());
            }
            Ok(Update::Created(revision) | Update::Progress(revision)) => snapshots.publish(&|next| {
                next.set_commits(follower.commits());
                (next.revision, next.link) = (next.revision.max(revision), Link::Following);
            }),
            Ok(Update::Unconfirmed(at)) => {
                let latest = snapshots.latest();
                if latest.compared > follower.position() {
                    follower.skip_history();
                }
                if latest.current_at() < Some(at) {
                    replica.demand.raise(0);
                }
            }
            Err(error) => report(snapshots, error),
        }
    }
    ControlFlow::Break(())
}

fn report(snapshots: &Snapshots, error: Error) {
    let ends_waits = matches!(
        error.status(),
        Status::Api | Status::ApiNotServed | Status::Unsupported | Status::TooLarge | Status::NoMemory
    );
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

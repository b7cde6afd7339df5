//! Applies what the watch reports. A batch changes a private copy of the tree, which readers get when it is complete.

use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::{Duration, Instant};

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
use crate::v3::Api;
use crate::v3::watch::follower::{Follower, Update};

const PAUSE_WITHOUT_MEMORY: Duration = Duration::from_secs(1);

/// About a millisecond of work, after which the other tasks of the thread get a turn.
const EVENTS_PER_TURN: usize = 2048;

pub async fn run(replica: &Replica, api: &Api) {
    let snapshots = &replica.snapshots;
    let settings = WatchSettings { state: true, reports: Reports::Currency, ..WatchSettings::default() };
    loop {
        match Follower::new(api, &replica.range(), settings) {
            Ok(mut follower) => {
                if follow(snapshots, &mut follower).await.is_break() {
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
async fn follow(snapshots: &Snapshots, follower: &mut Follower) -> ControlFlow<()> {
    let mut is_replaced = false;
    while !follower.has_ended() {
        let (asked_at, known) = (clock::read(), snapshots.latest().revision);
        match follower.next().await {
            Ok(Update::Events(events)) => {
                let is_new_history = events.is_state && (is_replaced || known == 0 || events.revision < known);
                while let Err(error) = apply(snapshots, &events, is_new_history, asked_at).await {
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
                (next.revision, next.link) = (next.revision.max(revision), Link::Following);
            }),
            Ok(Update::Current(at)) => snapshots.publish(&|next| next.current_at = next.current_at.max(Some(at))),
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

/// `is_new_history` means that the batch is a state whose revisions cannot be compared with earlier ones. A state was
/// read after `asked_at`.
async fn apply(snapshots: &Snapshots, events: &Events, is_new_history: bool, asked_at: Instant) -> Result<()> {
    let base = snapshots.latest();
    let (tree, mut last_change) = changed_tree(&base, events).await?;
    if events.is_state && (is_new_history || last_change > base.revision || tree.len() != base.tree.len()) {
        // A state does not say when keys were deleted.
        last_change = events.revision;
    }
    snapshots.publish(&|next| {
        if is_new_history {
            next.replacements += usize::from(next.revision != 0);
            (next.revision, next.last_change) = (0, 0);
        }
        // A confirmation may have overtaken the batch.
        if events.revision >= next.revision {
            (next.tree, next.revision) = (tree.clone(), events.revision);
        }
        if events.is_state {
            next.current_at = next.current_at.max(Some(asked_at));
        }
        next.last_change = next.last_change.max(last_change);
        next.link = if events.is_state { Link::Connecting } else { Link::Following };
    });
    Ok(())
}

/// Returns the tree after the batch, and the highest mod revision in the batch.
async fn changed_tree(base: &Snapshot, events: &Events) -> Result<(Tree, i64)> {
    let mut tree = if events.is_state { Tree::default() } else { base.tree.clone() };
    let (mut copier, mut newest) = (Copier::default(), 0);
    for (done, event) in (1..).zip(events.iter()) {
        newest = event.entry.mod_revision.max(newest);
        // A confirmation can skip the whole life of a key, whose events arrive afterwards.
        if events.is_state || event.entry.mod_revision > base.revision {
            announce_allocation(if events.is_state { 0 } else { BYTES_PER_CHANGE })?;
            tree.set(event.key(), if event.is_delete { None } else { Some(copier.copy(event.buffer, event.entry)?) });
        }
        if done % EVENTS_PER_TURN == 0 {
            tokio::task::yield_now().await;
        }
    }
    Ok((tree, newest.min(events.revision)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::common::key_value::{Entry, Span};
    use crate::rt::park::wait_until;
    use crate::types::kv::events::Chunk;

    #[test]
    fn events_that_a_confirmation_has_overtaken_do_not_change_the_keys() {
        let snapshots = Snapshots::default();
        snapshots.publish(&|next| next.revision = 9);
        let put = |mod_revision| {
            let entries = vec![Entry { key: Span { start: 0, len: 1 }, mod_revision, ..Entry::default() }];
            let chunk = Chunk { buffer: "k\0".into(), entries, deletes: vec![false], ..Chunk::default() };
            let events = Events { is_state: false, revision: mod_revision, chunks: vec![chunk] };
            wait_until(apply(&snapshots, &events, false, Instant::now()), None).unwrap().unwrap();
            let latest = snapshots.latest();
            (latest.revision, latest.last_change, latest.tree.len())
        };
        assert_eq!(put(7), (9, 7, 0));
        assert_eq!(put(10), (10, 10, 1));
    }
}

//! Watches the own entry of a waiter or holder for its deletion. Most entries are gone again within milliseconds, so the
//! watch starts after a delay, and those need none.

use std::pin::pin;
use std::time::{Duration, Instant};

use super::place::read_place;
use super::requests::{Change, Changes, wait};
use crate::common::error::Result;
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::rt::ownership::Loss;
use crate::v3::Api;
use crate::v3::lock_queue::{EntryKey, Section};

/// The time from the request that found a lock's entry until we watch that entry.
/// Most locks are released sooner, and need no watch.
const WATCH_DELAY: Duration = Duration::from_millis(50);

pub struct EntryWatch {
    deletions: Box<Changes>,
    /// A revision at which the store had the entry.
    seen: i64,
    /// None once the delay is over.
    starts_at: Option<Instant>,
}

impl EntryWatch {
    /// A request that was sent at the uptime `asked_at` has found the entry at revision `seen`. Sends nothing.
    pub fn new(api: &Api, key: &EntryKey, seen: i64, asked_at: Duration) -> Result<EntryWatch> {
        let deletions = Changes::deletions(api, key.bytes(), seen)?.asked_at(asked_at);
        let starts_at = (asked_at + WATCH_DELAY).checked_sub(clock::uptime()).map(|left| clock::now() + left);
        Ok(EntryWatch { deletions, seen, starts_at })
    }

    /// See `Changes::after`.
    pub async fn after(&mut self, revision: i64) -> Change {
        self.delay().await;
        self.deletions.after(revision).await
    }

    /// Returns false if the delay was over before.
    async fn delay(&mut self) -> bool {
        if let Some(starts_at) = self.starts_at {
            clock::sleep_until(starts_at).await;
        }
        self.starts_at.take().is_some()
    }

    /// For the holder of the entry with this create revision.
    pub async fn wait_for_loss(mut self, api: &Api, key: &EntryKey, revision: i64, rivals: &[Section]) -> Result<Loss> {
        // etcd would add up to 100 ms to the delay for a watch from the past. So a read covers the gap before the watch.
        let mut has_gap = false;
        wait(api, Box::pin(async { has_gap = self.delay().await })).await?;
        if has_gap {
            self.deletions.restart_after(0);
        }
        let mut pending = None;
        loop {
            let change = if let Some(change) = pending.take() { change } else { self.next_change(api).await? };
            if change == Change::Certain {
                return Ok(Loss::KeyGone);
            }
            let mut missed = Box::pin(find_missed_deletion(api, key, has_gap.then_some(self.seen)));
            // The read can take long, and an event must not wait for it.
            let deleted = async {
                while *pending.insert(self.next_change(api).await?) != Change::Certain {}
                Ok(Loss::KeyGone)
            };
            let mut read = Box::pin(read_place(api, key, revision, rivals));
            let place = match first(pin!(deleted), pin!(first(read.as_mut(), missed.as_mut()))).await {
                First::Left(loss) => return loss,
                First::Right(First::Left(place)) => place,
                First::Right(First::Right(())) => return Ok(Loss::KeyGone),
            };
            match place {
                Ok(None) => return Ok(Loss::KeyGone),
                Ok(Some(place)) if !place.ahead.is_empty() => return Ok(Loss::Displaced),
                // Unlike a read, an open stream needs no quorum, no permit and no valid password.
                Err(_) if has_gap => {
                    self.deletions.restart_after(self.seen);
                    pending = pending.or(Some(change).filter(|change| *change == Change::Reconnected));
                }
                _ => {}
            }
            has_gap = false;
        }
    }

    async fn next_change(&mut self, api: &Api) -> Result<Change> {
        let mut change = Change::Possible;
        wait(api, Box::pin(async { change = self.deletions.after(self.seen).await })).await?;
        Ok(change)
    }
}

/// Ends only if etcd's history has a deletion after revision `gap_after`. That covers the gap while the read hangs.
async fn find_missed_deletion(api: &Api, key: &EntryKey, gap_after: Option<i64>) {
    if let Some(seen) = gap_after
        && let Ok(mut history) = Changes::deletions(api, key.bytes(), seen)
    {
        loop {
            match history.after(seen).await {
                Change::Certain => return,
                Change::Possible => break,
                Change::Reconnected => {}
            }
        }
    }
    std::future::pending().await
}

//! Notices a restored cluster that has passed the watchers' revisions, for watchers that have no state to compare.
//!
//! A restore keeps the beginning of the history. So if the newest event that a stream has brought is still there at its
//! revision, all earlier ones are too. One check therefore serves all watchers of that stream, also those without events.
//! Its reads are linearizable, so a member that lags waits. They need only the right to a key that the user has watched.

use std::sync::Arc;

use super::commits::Moment;
use super::last_event::{Change, Check, Kind, LastEvent};
use super::reads::History;
use crate::common::error::Result;
use crate::common::key_value::Entry;
use crate::types::kv::options::{Front, Query};
use crate::types::kv::range::KeyRange;
use crate::v3::Api;
use crate::v3::refusal_code::RefusalCode;

/// Whether the cluster's history lacks the event. Returns false if a compaction hides the answer. An event that is not
/// lost passes to `successor`, which belongs to the next stream.
pub async fn is_lost(api: &Api, event: &LastEvent, successor: &Arc<LastEvent>) -> Result<bool> {
    let asked_at = Moment::now();
    let mut last_check = event.last_check.lock().await;
    let revision = event.change.lock().revision;
    if revision == 0 {
        return Ok(false);
    }
    if let Some(check) = &*last_check
        && check.successor.ptr_eq(&Arc::downgrade(successor))
        && check.revision == revision
        && (check.is_lost.is_ok() || check.ended_at > asked_at)
    {
        return check.is_lost.clone();
    }
    let is_lost = check(api, event, successor).await;
    let successor = Arc::downgrade(successor);
    *last_check = Some(Check { successor, revision, ended_at: Moment::now(), is_lost: is_lost.clone() });
    is_lost
}

async fn check(api: &Api, event: &LastEvent, successor: &LastEvent) -> Result<bool> {
    let change = event.change.lock().try_clone()?;
    let range = KeyRange::single(&change.key)?.try_to_owned()?;
    // That front has no namespace, and the key has its own already.
    let history = History { api: api.clone(), range, front: Front::Keys };
    match has_change(&history, &change).await {
        Ok(Some(false)) => return Ok(true),
        Ok(Some(true) | None) => {}
        Err(error) if RefusalCode::FutureRevision.is_in(&error) => return Ok(true),
        Err(error) => return Err(error),
    }
    let mut newest = successor.change.lock();
    if change.revision > newest.revision {
        *newest = change;
    }
    Ok(false)
}

/// Returns None if its revision has been compacted.
async fn has_change(history: &History, change: &Change) -> Result<Option<bool>> {
    let query = Query { revision: change.revision, keys_only: change.kind != Kind::Put, ..Query::default() };
    let Some(after) = history.get_range(query).await? else { return Ok(None) };
    let entry = after.root.entries.first();
    if change.kind != Kind::Delete {
        let has_value = |entry: &Entry| change.kind != Kind::Put || entry.value.of(&after.buffer) == change.value;
        return Ok(Some(entry.is_some_and(|entry| entry.mod_revision == change.revision && has_value(entry))));
    }
    // One transaction can delete a range and create a key of it again, which a filter hides.
    if entry.is_some_and(|entry| entry.create_revision != change.revision) {
        return Ok(Some(false));
    }
    let before = history.get_range(Query { revision: change.revision - 1, ..query }).await?;
    Ok(before.map(|before| !before.root.entries.is_empty()))
}

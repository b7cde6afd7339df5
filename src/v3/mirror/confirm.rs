//! Proves by reads that the mirror is current.
//!
//! Writes outside the prefix raise the store's revision without an event. The watch learns of them some seconds later,
//! and through etcd's gRPC proxy never. But if no key of the prefix is newer than the mirror, and there are as many as it
//! has, then they are the same keys. It runs only on demand: of a caller, or of a watch that cannot confirm the mirror.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

use tokio::sync::Notify;

use super::Replica;
use super::snapshot::{Link, Snapshot};
use crate::common::error::Result;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::context::within;
use crate::rt::future::{First, first};
use crate::types::kv::KvCall;
use crate::types::kv::operation::{Action, Operand, Operation, Relation};
use crate::types::kv::options::Query;
use crate::types::kv::response::Part;
use crate::types::kv::txn::Txn;
use crate::v3::kv::KvRequest;
use crate::v3::watch::commits::Moment;
use crate::v3::watch::reads::permit;
use crate::v3::{Api, kv};

/// etcd reads every key for a comparison, so the watch first gets several times as long as that would take.
const GRACE: Duration = Duration::from_millis(2);
const GRACE_PER_KEY: Duration = Duration::from_micros(10);
const MAX_DOUBLED_GRACE: Duration = Duration::from_secs(3);

/// The client's request timeout may be unlimited, and a read that hangs would prevent all later ones.
const READ_TIMEOUT: Duration = Duration::from_secs(5);

/// Stands for the absence of a demand.
const NO_REVISION: i64 = i64::MAX;

/// The lowest revision that callers wait for. They repeat their demand for as long as they wait.
pub struct Demand {
    revision: AtomicI64,
    raised: Notify,
}

impl Default for Demand {
    fn default() -> Demand {
        Demand { revision: AtomicI64::new(NO_REVISION), raised: Notify::new() }
    }
}

impl Demand {
    /// Asks for a confirmation, provided that the store has reached `revision`.
    pub fn raise(&self, revision: i64) {
        self.revision.fetch_min(revision, Ordering::AcqRel);
        self.raised.notify_one();
    }
}

pub async fn run(replica: &Replica, api: &Api) {
    loop {
        replica.demand.raised.notified().await;
        let wanted = replica.demand.revision.swap(NO_REVISION, Ordering::AcqRel);
        let latest = replica.snapshots.latest();
        let result = if matches!(latest.link, Link::Following) && wanted != NO_REVISION {
            // Reads that still wait for their turn are pointless once the watch has broken.
            let has_broken = |snapshot: &Snapshot| !is_same_history(snapshot, &latest);
            let (confirming, broken) =
                (confirm(replica, api, &latest, wanted), replica.snapshots.wait_for(&has_broken));
            match first(pin!(broken), Box::pin(confirming).as_mut()).await {
                First::Left(_) => Ok(()),
                First::Right(result) => result,
            }
        } else if latest.is_refused() && wanted != NO_REVISION {
            // The watch pauses for seconds, and a caller should learn sooner whether etcd still refuses.
            read(api, &KvCall::Single(count(replica))).await.map(drop)
        } else {
            Ok(())
        };
        if let Some(refusal) = result.err().filter(|error| error.status() == Status::Api).map(Arc::new) {
            replica.snapshots.publish(&|next| next.add_refusal(&refusal));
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

//! The limits of the reads that watchers make beside their stream, and the read of the cluster's revision.

use std::time::Duration;

use tokio::sync::{Semaphore, SemaphorePermit};

use crate::common::error::Result;
use crate::rt::context::within;
use crate::v3::{Api, maintenance};

/// A watcher has no deadline, so a short request timeout does not apply to its reads.
const MIN_READ_TIMEOUT: Duration = Duration::from_secs(5);

/// Limits the reads of a client's watchers, thousands of which may start or resume together.
pub struct ReadPermits(Semaphore);

impl Default for ReadPermits {
    fn default() -> ReadPermits {
        ReadPermits(Semaphore::new(64))
    }
}

pub async fn permit(api: &Api) -> Option<SemaphorePermit<'_>> {
    api.state.watch_reads.0.acquire().await.ok()
}

pub fn read_timeout(api: &Api) -> Duration {
    api.config().request_timeout.unwrap_or_default().max(MIN_READ_TIMEOUT)
}

pub fn with_timeout(api: &Api) -> Api {
    api.with_context(within(None, Some(read_timeout(api))))
}

/// The cluster's revision, from any member that has a quorum. 0 if the user may not read it.
pub async fn cluster_revision(api: &Api) -> Result<u64> {
    let _permit = permit(api).await;
    with_timeout(api).run(&maintenance::Revision).await?.into_object()
}

//! Follows the response to one part through all attempts, so that the sizer can learn from a part that fails.

use std::pin::pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use super::Sizer;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::rt::future::{First, first};

/// How often the speed of a response is looked at.
const INTERVAL: Duration = Duration::from_millis(100);

#[derive(Default)]
pub struct Transfer {
    /// 0 until the part has been asked for.
    keys: AtomicU64,
    /// The most that any attempt has received.
    arrived: AtomicU64,
    abandoned_size: AtomicU64,
}

/// Records how far an attempt has got, however it ends.
struct Arrival<'a>(&'a Progress, &'a AtomicU64);

impl Drop for Arrival<'_> {
    fn drop(&mut self) {
        self.0.set_divisible(false);
        self.1.fetch_max(self.0.received(), Ordering::Relaxed);
    }
}

impl Transfer {
    /// Runs `reading`, which asks for so many `keys`. Fails if its response is far larger than `sizer` has wanted, and
    /// cannot arrive before the deadline.
    pub async fn follow<T, E: From<Error>>(
        &self,
        (budget, progress): (&Budget, &Progress),
        (sizer, keys): (&Sizer, u64),
        reading: impl Future<Output = Result<T, E>>,
    ) -> Result<T, E> {
        self.keys.store(keys, Ordering::Relaxed);
        progress.set_divisible(keys > 1);
        let _arrival = Arrival(progress, &self.arrived);
        let deadline = budget.deadline.filter(|_| keys > 1 && sizer.time.is_some());
        match first(pin!(reading), pin!(until_too_slow(progress, sizer.oversize(), deadline))).await {
            First::Left(result) => result,
            First::Right(size) => {
                self.abandoned_size.store(size, Ordering::Relaxed);
                Err(Error::new(Status::TooLarge, format!("a response of {size} bytes cannot arrive in time")).into())
            }
        }
    }

    pub fn keys(&self) -> u64 {
        self.keys.load(Ordering::Relaxed)
    }

    pub fn arrived(&self) -> u64 {
        self.arrived.load(Ordering::Relaxed)
    }

    /// For `Procedure::has_fallback`: a part that has broken off is followed by a smaller one.
    pub fn has_fallback(&self) -> bool {
        self.keys() > 1 && self.arrived() > 0
    }

    pub(super) fn abandoned_size(&self) -> Option<u64> {
        Some(self.abandoned_size.load(Ordering::Relaxed)).filter(|size| *size > 0)
    }
}

/// Returns the announced size of the response.
async fn until_too_slow(progress: &Progress, oversize: u64, deadline: Option<Instant>) -> u64 {
    let Some(deadline) = deadline else { return std::future::pending().await };
    // The time and the bytes when the response was first seen to arrive.
    let mut began = None;
    loop {
        clock::sleep(INTERVAL).await;
        let (now, received, size) = (clock::now(), progress.received(), progress.announced());
        if size <= oversize {
            began = None;
            continue;
        }
        let (began_at, before) = *began.get_or_insert((now, received));
        let (elapsed, left) = (now.saturating_duration_since(began_at), deadline.saturating_duration_since(now));
        let arriving =
            (u128::from(received.saturating_sub(before)) * left.as_millis()).checked_div(elapsed.as_millis());
        // A fifth is kept in hand, because a page that is just too late fails its call.
        if arriving.is_some_and(|arriving| arriving / 5 * 4 < size.saturating_sub(received).into()) {
            return size;
        }
    }
}

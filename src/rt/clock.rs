//! The clock and timers. All other code reads the time here, so that the simulation
//! can replace it.
//!
//! A deadline is a fixed point in time and always expires. A timeout limits how long a server may take, so it excludes
//! stalls: periods in which this process was stopped, suspended or not scheduled. Only this file knows how to detect a
//! stall.
//!
//! Ordinary timers stop during a suspend. So among the tasks that wait for `UptimeTimers`, one looks out for a suspend
//! and wakes the others.

use std::cell::Cell;
use std::pin::{Pin, pin};
use std::task::{Context, Poll, ready};
use std::time::{Duration, Instant, SystemTime};

use tokio::sync::{Mutex, Notify};
use tokio::task::coop::has_budget_remaining;

use super::future::{First, first};
use crate::common::simulation;
use crate::common::simulation::{Branch, Simulation, reach};
use crate::ffi::uptime;

/// The timeout expired.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Elapsed;

/// Reads the system clock, which stops during a suspend.
#[expect(clippy::disallowed_methods, reason = "this is the wrapper that other code must use")]
pub fn now() -> Instant {
    simulation::current().map_or_else(Instant::now, Simulation::now)
}

/// The time that has passed on the system clock.
pub fn since(earlier: Instant) -> Duration {
    now().saturating_duration_since(earlier)
}

/// The time since the machine started. It keeps running during a suspend, as a lease on a server does.
#[expect(clippy::disallowed_methods, reason = "this is the wrapper that other code must use")]
pub fn uptime() -> Duration {
    simulation::current().map_or_else(uptime::now, Simulation::uptime)
}

#[expect(clippy::disallowed_methods, reason = "this is the wrapper that other code must use")]
pub fn wall_time() -> SystemTime {
    simulation::current().map_or_else(SystemTime::now, Simulation::wall_time)
}

#[derive(Debug)]
pub struct Sleep {
    at: Instant,
    tokio_sleep: Option<Pin<Box<tokio::time::Sleep>>>,
    #[cfg(feature = "test-simulation")]
    simulated: Option<Pin<Box<dyn simulation::Timer>>>,
}

pub fn sleep_until(at: Instant) -> Sleep {
    Sleep {
        at,
        tokio_sleep: None,
        #[cfg(feature = "test-simulation")]
        simulated: None,
    }
}

/// Never completes if `duration` overflows the clock.
pub async fn sleep(duration: Duration) {
    match now().checked_add(duration) {
        Some(at) => sleep_until(at).await,
        None => std::future::pending().await,
    }
}

impl Sleep {
    pub fn at(&self) -> Instant {
        self.at
    }

    /// Moves the timer to `at`.
    fn set(&mut self, at: Instant) {
        self.at = at;
        #[cfg(feature = "test-simulation")]
        if let (Some(timer), Some(simulation)) = (&mut self.simulated, simulation::current()) {
            *timer = simulation.timer(at);
        }
        if let Some(sleep) = &mut self.tokio_sleep {
            sleep.as_mut().reset(at.into());
        }
    }
}

impl Future for Sleep {
    type Output = ();

    #[expect(clippy::disallowed_methods, reason = "this is the wrapper that other code must use")]
    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        #[cfg(feature = "test-simulation")]
        if let Some(simulation) = simulation::current() {
            let (at, was_waiting) = (self.at, self.simulated.is_some());
            ready!(self.simulated.get_or_insert_with(|| simulation.timer(at)).as_mut().poll(context));
            if was_waiting {
                detect_stall(at);
            }
            return Poll::Ready(());
        }
        let (at, was_waiting) = (self.at, self.tokio_sleep.is_some());
        let sleep = self.tokio_sleep.get_or_insert_with(|| Box::pin(tokio::time::sleep_until(at.into())));
        let polled = sleep.as_mut().poll(context);
        // A future polled earlier can exhaust tokio's cooperative budget every time, and tokio's timers never fire
        // without budget. So check the clock directly in that case.
        if polled.is_pending() && (has_budget_remaining() || at > now()) {
            return Poll::Pending;
        }
        if was_waiting {
            detect_stall(at);
        }
        Poll::Ready(())
    }
}

/// A timer that fires at least this late indicates a stall.
const MIN_STALL: Duration = Duration::from_millis(500);

thread_local! {
    /// When the runtime that this thread turns last resumed after a stall.
    pub static RESUMED_AT: Cell<Option<Instant>> = const { Cell::new(None) };
}

/// Call this when a timer set for `due` fires. Returns whether the thread has just stalled, and records it if so.
pub fn detect_stall(due: Instant) -> bool {
    let now = now();
    let stalled = now.saturating_duration_since(due) >= MIN_STALL;
    if stalled {
        reach(Branch::StallIsDetected);
        RESUMED_AT.set(Some(now));
    }
    stalled
}

/// The time from which to measure the wait for a request sent at `sent_at`. Time up to the last stall does not count.
pub fn wait_start(sent_at: Instant) -> Instant {
    RESUMED_AT.get().map_or(sent_at, |resumed_at| resumed_at.max(sent_at))
}

/// A timeout is split into this many slices, because a stall is only detected at the end of one.
const SLICES: u32 = 4;

/// Shorter slices would be dominated by ordinary timer latency.
const MIN_SLICE: Duration = Duration::from_millis(50);

/// A timeout that does not blame a server for this process's stalls.
///
/// It restarts after a stall, but only once: without a thread, a task stands still between any two calls and must
/// still time out. Apart from that, each slice counts for its nominal length, however late its timer fires.
#[derive(Debug)]
pub struct Timeout {
    /// `None` if the timeout never expires.
    slice_end: Option<Sleep>,
    slice: Duration,
    /// The time left after the current slice.
    remaining: Duration,
    /// The full timeout, until the first stall uses it for the restart.
    restart_with: Option<Duration>,
}

/// Starts a timeout, which never expires if it overflows the clock.
pub fn start_timeout(limit: Duration) -> Timeout {
    let slice = limit.min((limit / SLICES).max(MIN_SLICE));
    let slice_end = now().checked_add(slice).map(sleep_until);
    Timeout { slice_end, slice, remaining: limit.saturating_sub(slice), restart_with: Some(limit) }
}

impl Future for Timeout {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let Timeout { slice_end, slice, remaining, restart_with } = &mut *self;
        let Some(slice_end) = slice_end else { return Poll::Pending };
        loop {
            ready!(Pin::new(&mut *slice_end).poll(context));
            if detect_stall(slice_end.at())
                && let Some(limit) = restart_with.take()
            {
                *remaining = limit;
            }
            let next = (*remaining).min(*slice);
            if next.is_zero() {
                return Poll::Ready(());
            }
            *remaining = remaining.saturating_sub(next);
            let now = now();
            slice_end.set(now.checked_add(next).unwrap_or(now));
        }
    }
}

/// Runs `future` under a `Timeout`. If both are ready, the future's result wins.
pub async fn timeout<F: Future>(limit: Duration, future: F) -> Result<F::Output, Elapsed> {
    let mut timer = pin!(start_timeout(limit));
    match first(pin!(future), timer.as_mut()).await {
        First::Left(output) => {
            // Record a stall that no timer has detected yet, so that it is not blamed on the next server.
            if let Some(slice_end) = &timer.slice_end {
                detect_stall(slice_end.at());
            }
            Ok(output)
        }
        First::Right(()) => Err(Elapsed),
    }
}

/// Timers stop during a suspend, so a wait for the end of an ownership reads the clock at least this often.
pub const CHECK_INTERVAL: Duration = Duration::from_millis(250);

/// The two clocks differ by less without a suspend.
const MIN_SUSPEND: Duration = Duration::from_millis(50);

#[derive(Default)]
pub struct UptimeTimers {
    /// Both clocks after the last suspend. The task that has the lock is the one that looks out.
    clocks: Mutex<Option<(Instant, Duration)>>,
    resumed: Notify,
}

impl UptimeTimers {
    /// Must run on the background thread.
    pub async fn sleep_until(&self, due_at: Duration) {
        loop {
            let resumed = pin!(self.resumed.notified());
            let left = due_at.saturating_sub(uptime());
            if left.is_zero() {
                return;
            }
            first(pin!(sleep(left)), pin!(first(resumed, pin!(self.look_out())))).await;
        }
    }

    async fn look_out(&self) {
        let mut clocks = self.clocks.lock().await;
        loop {
            let (now, uptime) = (now(), uptime());
            let (then, uptime_then) = *clocks.get_or_insert((now, uptime));
            if uptime.saturating_sub(uptime_then) > now.saturating_duration_since(then) + MIN_SUSPEND {
                *clocks = Some((now, uptime));
                return self.resumed.notify_waiters();
            }
            sleep(CHECK_INTERVAL).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMIT: Duration = Duration::from_millis(200);

    #[test]
    fn a_time_comes_though_what_is_polled_before_it_uses_up_every_turn() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime");
        runtime.block_on(async {
            let greedy = std::future::poll_fn::<(), _>(|context| {
                while has_budget_remaining() {
                    let _ = pin!(tokio::task::coop::consume_budget()).poll(context);
                }
                context.waker().wake_by_ref();
                Poll::Pending
            });
            assert_eq!(timeout(LIMIT, greedy).await, Err(Elapsed));
        });
    }

    fn run(test: impl Future<Output = ()>) {
        tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime").block_on(test);
    }

    #[test]
    fn patience_begins_again_after_a_standstill() {
        run(async {
            let began = now();
            let mut timer = pin!(start_timeout(LIMIT));
            let mut polls = 0;
            std::future::poll_fn(|context| {
                polls += 1;
                if polls == 2 {
                    std::thread::sleep(MIN_STALL + LIMIT);
                }
                timer.as_mut().poll(context)
            })
            .await;
            assert!(since(began) >= MIN_STALL + 2 * LIMIT, "{:?}", since(began));
            assert!(wait_start(began) > began + MIN_STALL);
        });
    }

    #[test]
    fn patience_ends_though_every_part_of_it_is_a_standstill() {
        run(async {
            let mut timer = pin!(start_timeout(MIN_SLICE));
            std::future::poll_fn(|context| {
                std::thread::sleep(MIN_STALL + MIN_SLICE);
                timer.as_mut().poll(context)
            })
            .await;
        });
    }

    #[test]
    fn patience_ends_and_that_without_end_does_not() {
        run(async {
            for limit in [Duration::ZERO, LIMIT / 100, LIMIT / 5, LIMIT] {
                let began = now();
                assert_eq!(timeout(limit, std::future::pending::<()>()).await, Err(Elapsed));
                assert!(since(began) >= limit, "{limit:?}: {:?}", since(began));
            }
            assert_eq!(timeout(Duration::MAX, async { 7 }).await, Ok(7));
            assert_eq!(timeout(LIMIT, timeout(Duration::MAX, std::future::pending::<()>())).await, Err(Elapsed));
        });
    }
}

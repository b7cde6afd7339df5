//! Lanes run blocking calls. A lane is a small executor with connections and no thread: the calling thread borrows it
//! and drives it for one call. Handing a call to another thread costs 3 to 9 context switches, while a call on a lane
//! costs one.
//!
//! Main types: `Lanes` (a client's pool of lanes) and `Driver` (one lane's event loop).
//!
//! Start reading at `Lanes::run`, then `driver.rs` (`driver_tokio.rs` on Windows). `rt/poll_set.rs` states the rule
//! that every future on a lane must follow. `wakeup.rs` wakes a call that is cancelled from another thread.
//! `admission.rs` limits how many calls run at once, and `socket.rs` does the I/O. A call whose response another thread
//! reads waits in `sleeper.rs`, and one that may use reqwest in `runtime.rs`.

pub mod admission;
#[cfg(unix)]
pub mod driver;
#[cfg(not(unix))]
mod driver_tokio;
#[cfg(unix)]
mod runtime;
#[cfg(unix)]
#[cfg_attr(not(all(target_os = "linux", target_pointer_width = "64")), path = "sleeper_portable.rs")]
mod sleeper;
#[cfg(unix)]
pub mod socket;
#[cfg(unix)]
mod wakeup;

use std::sync::{Arc, Weak};
use std::task::Waker;
use std::time::{Duration, Instant};

use self::admission::{Admissions, AnsweredBy, Deadline};
#[cfg(unix)]
use self::driver::Driver;
#[cfg(unix)]
pub use self::driver::can_run_here;
#[cfg(not(unix))]
use self::driver_tokio::Driver;
#[cfg(not(unix))]
pub use self::driver_tokio::can_run_here;
use super::caretaker::{Caretaker, Tended};
use super::clock;
#[cfg(unix)]
use super::poll_set;
use super::resources::Resources;
use crate::common::mutex::{Mutex, MutexGuard};

/// Each lane holds up to four descriptors and its sockets: 64 of them leave room in a process limited to 1024.
const MAX_LANES: usize = 64;

/// A lane that is idle this long is closed: by the caretaker if that is running, otherwise when another lane is returned.
const MAX_IDLE: Duration = Duration::from_secs(60);

/// How often a busy lane checks for connections and other lanes that have been idle too long.
const CLEANUP_INTERVAL: Duration = Duration::from_secs(1);

/// Whether this thread runs a lane whose sockets other lanes can use. On Windows a socket belongs to one lane's runtime.
pub fn shares_sockets() -> bool {
    #[cfg(unix)]
    return poll_set::is_on_lane();
    #[cfg(not(unix))]
    false
}

/// Whether the call on this thread's lane runs in a tokio runtime.
pub fn has_runtime() -> bool {
    #[cfg(unix)]
    return poll_set::with(|set| set.runtime.is_some()).unwrap_or(false);
    #[cfg(not(unix))]
    true
}

/// Keeps a lane's runtime open for a connection that lives in it. Other runtimes stay open anyway.
pub struct RuntimeUse(#[cfg(unix)] Option<Arc<poll_set::RuntimeUsers>>);

impl RuntimeUse {
    /// Returns None on a lane that runs without its runtime.
    pub fn begin() -> Option<RuntimeUse> {
        #[cfg(unix)]
        return match poll_set::with(|set| set.runtime.clone()) {
            Some(None) => None,
            users => Some(RuntimeUse(users.flatten())),
        };
        #[cfg(not(unix))]
        Some(RuntimeUse())
    }
}

#[cfg(unix)]
impl Drop for RuntimeUse {
    fn drop(&mut self) {
        self.0.iter().for_each(|users| users.was_any_dropped.store(true, std::sync::atomic::Ordering::Relaxed));
    }
}

/// Wakes lanes or tasks with as few system calls as possible.
pub fn wake_together(wakers: Vec<Waker>) {
    let wake_each = || wakers.into_iter().for_each(Waker::wake);
    #[cfg(unix)]
    sleeper::together(wake_each);
    #[cfg(not(unix))]
    wake_each();
}

struct Lane<R> {
    resources: Arc<R>,
    driver: Driver,
    idle_since: Instant,
    cleaned_at: Instant,
}

impl<R: Resources> Lane<R> {
    fn new(shared: Arc<R::Shared>) -> Option<Box<Lane<R>>> {
        let now = clock::read();
        Some(Box::new(Lane {
            resources: Arc::new(R::for_lane(shared)),
            driver: Driver::new()?,
            idle_since: now,
            cleaned_at: now,
        }))
    }

    fn close(self) {
        drop(self.resources);
        self.driver.close();
    }
}

pub struct Lanes<R: Resources>(Mutex<LanePool<R>>);

struct LanePool<R: Resources> {
    caretaker: Arc<Caretaker>,
    shared: Weak<R::Shared>,
    idle: Vec<Box<Lane<R>>>,
    /// The wakers of all open lanes.
    wakers: Vec<Waker>,
    /// The number of lanes, idle or in use.
    open: usize,
    admissions: Admissions,
}

/// Up to this many concurrent callers need no admission limit, so the processors need not be counted.
const MAX_LANES_WITHOUT_ADMISSION: usize = 2;

impl<R: Resources> LanePool<R> {
    /// A call that has a permit is woken when it becomes slow. That costs a runtime a tenth of the call's processor time, so
    /// there a call takes none while the limit is above the number of lanes anyway.
    fn needed_permit(&mut self, answered_by: Option<AnsweredBy>, wants_runtime: bool) -> Option<AnsweredBy> {
        let is_limited = self.admissions.of(answered_by?).would_limit(MAX_LANES);
        if is_limited || !wants_runtime { answered_by } else { None }
    }

    /// Removes the lanes that have been idle too long. `idle` is a stack, so they are at its start.
    fn take_expired(&mut self, now: Instant) -> Vec<Box<Lane<R>>> {
        let is_fresh = |since: Instant| now.saturating_duration_since(since) < MAX_IDLE;
        let expired = self.idle.iter().position(|lane| is_fresh(lane.idle_since)).unwrap_or(self.idle.len());
        let expired: Vec<_> = self.idle.drain(..expired).collect();
        self.unregister(&expired);
        expired
    }

    /// Removes lanes that are about to be closed from `open` and `wakers`.
    fn unregister(&mut self, lanes: &[Box<Lane<R>>]) {
        self.open = self.open.saturating_sub(lanes.len());
        for waker in lanes.iter().filter_map(|lane| lane.driver.waker()) {
            self.wakers.retain(|other| !other.will_wake(waker));
        }
    }
}

impl<R: Resources> Lanes<R> {
    pub fn new(caretaker: &Arc<Caretaker>) -> Arc<Lanes<R>> {
        caretaker.adopt(Lanes(Mutex::new(LanePool {
            caretaker: caretaker.clone(),
            shared: Weak::new(),
            idle: Vec::new(),
            wakers: Vec::new(),
            open: 0,
            admissions: Admissions::default(),
        })))
    }

    /// Runs a call on the calling thread. Returns `call` as the error if no lane is free and none can be created. The
    /// call starts by its deadline, however long the admission queue is. Without `answered_by` it needs no admission:
    /// calls that share a connection get cheaper the more of them run.
    pub fn run<F: Future, C: FnOnce(Arc<R>) -> F>(
        &self,
        answered_by: Option<AnsweredBy>,
        wants_runtime: bool,
        deadline: Deadline<'_>,
        call: C,
    ) -> Result<F::Output, C> {
        let mut state = self.0.lock();
        let mut permit = state.needed_permit(answered_by, wants_runtime);
        let Some(mut lane) = self.enter(state, permit, deadline) else {
            self.release_permit(permit, clock::read());
            return Err(call);
        };
        let resources = lane.resources.clone();
        let reports_slow = permit.is_some();
        let on_slow: &mut dyn FnMut(Instant) = &mut |now| self.release_permit(permit.take(), now);
        let output = lane.driver.run(|| call(resources), wants_runtime, reports_slow.then_some(on_slow));
        self.put(lane, answered_by, permit.is_some());
        Ok(output)
    }

    /// Waits for admission, then takes a lane. Locks only once if there is no wait, because a thread that blocks on a
    /// lock loses its time slice.
    fn enter<'a>(
        &'a self,
        mut state: MutexGuard<'a, LanePool<R>>,
        answered_by: Option<AnsweredBy>,
        deadline: Deadline<'_>,
    ) -> Option<Box<Lane<R>>> {
        if let Some(answered_by) = answered_by
            && let Some(waiter) = state.admissions.of(answered_by).enter(deadline)
        {
            drop(state);
            let is_admitted = waiter.wait(deadline());
            state = self.0.lock();
            if !is_admitted {
                state.admissions.of(answered_by).force_admit(&waiter);
            }
        }
        self.take(state)
    }

    fn release_permit(&self, answered_by: Option<AnsweredBy>, now: Instant) {
        let next = answered_by.and_then(|answered_by| self.0.lock().admissions.of(answered_by).leave(now));
        if let Some(next) = next {
            next.admit();
        }
    }

    /// Takes the most recently used lane, which has the warmest connection, or creates one.
    fn take(&self, mut state: MutexGuard<'_, LanePool<R>>) -> Option<Box<Lane<R>>> {
        if let Some(lane) = state.idle.pop() {
            return Some(lane);
        }
        if state.open >= MAX_LANES {
            return None;
        }
        state.open += 1;
        if state.open == 1 {
            state.caretaker.wake();
        }
        if state.open > MAX_LANES_WITHOUT_ADMISSION {
            state.admissions.count_processors();
        }
        let shared =
            state.shared.upgrade().filter(|_| cfg!(unix)).unwrap_or_else(|| R::for_all_lanes(&state.caretaker));
        state.shared = Arc::downgrade(&shared);
        drop(state);
        let lane = Lane::new(shared);
        let mut state = self.0.lock();
        match &lane {
            Some(lane) => state.wakers.extend(lane.driver.waker().cloned()),
            None => state.open = state.open.saturating_sub(1),
        }
        lane
    }

    /// Returns a lane to the pool. `holds_permit` is whether the call still holds its admission permit.
    fn put(&self, mut lane: Box<Lane<R>>, answered_by: Option<AnsweredBy>, holds_permit: bool) {
        let now = lane.driver.now();
        lane.idle_since = now;
        let is_cleanup_due = now.saturating_duration_since(lane.cleaned_at) > CLEANUP_INTERVAL;
        if is_cleanup_due {
            lane.cleaned_at = now;
            lane.resources.close_expired(now);
        }
        let mut state = self.0.lock();
        let next = answered_by.and_then(|answered_by| {
            let admission = state.admissions.of(answered_by);
            admission.record_latency(lane.driver.latency());
            if holds_permit { admission.leave(now) } else { None }
        });
        state.idle.push(lane);
        let closing = if is_cleanup_due { state.take_expired(now) } else { Vec::new() };
        drop(state);
        if let Some(next) = next {
            next.admit();
        }
        closing.into_iter().for_each(|lane| lane.close());
    }

    /// Wakes every lane, so that its call checks whether the client is closed.
    pub fn wake_all(&self) {
        self.0.lock().wakers.iter().for_each(Waker::wake_by_ref);
    }

    /// Closes the idle lanes with their connections.
    pub fn clear(&self) {
        let mut state = self.0.lock();
        let closing = std::mem::take(&mut state.idle);
        state.unregister(&closing);
        drop(state);
        closing.into_iter().for_each(|lane| lane.close());
    }
}

impl<R: Resources> Tended for Lanes<R> {
    /// Closes the lanes that have expired.
    fn tend(&self, now: Instant) -> Option<Instant> {
        let mut state = self.0.lock();
        let closing = state.take_expired(now);
        // A lane that is in use may be returned at any moment, and that does not wake the caretaker.
        let oldest = state.idle.first().map_or(now, |lane| lane.idle_since);
        let due_at = if state.open > 0 { oldest.checked_add(MAX_IDLE) } else { None };
        drop(state);
        closing.into_iter().for_each(|lane| lane.close());
        due_at
    }
}

impl<R: Resources> Drop for Lanes<R> {
    fn drop(&mut self) {
        self.clear();
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::thread;

    use super::*;
    use crate::rt::clock::{Elapsed, MIN_SLICE, MIN_STALL, start_timeout, timeout, wait_start};

    const LIMIT: Duration = Duration::from_millis(200);

    #[test]
    fn the_lane_used_last_is_used_next_and_lanes_are_capped() {
        let lanes = Lanes::<()>::new(&Arc::default());
        let taken: Vec<_> = std::iter::from_fn(|| lanes.take(lanes.0.lock())).collect();
        assert_eq!(taken.len(), MAX_LANES);
        let last = taken.last().map(|lane| Arc::as_ptr(&lane.resources));
        taken.into_iter().for_each(|lane| lanes.put(lane, Some(AnsweredBy::Member), false));
        assert_eq!(lanes.take(lanes.0.lock()).map(|lane| Arc::as_ptr(&lane.resources)), last);
    }

    #[test]
    fn lanes_that_rest_for_too_long_are_closed_and_then_need_no_visit() {
        let lanes = Lanes::<()>::new(&Arc::default());
        let start = Instant::now();
        assert_eq!(lanes.tend(start), None);
        let taken: Vec<_> = (0..3).filter_map(|_| lanes.take(lanes.0.lock())).collect();
        assert_eq!(lanes.tend(start), Some(start + MAX_IDLE), "all are in use");
        taken.into_iter().for_each(|lane| lanes.put(lane, Some(AnsweredBy::Member), false));
        let now = Instant::now();
        assert!(lanes.tend(now).is_some_and(|next| next > now));
        assert_eq!(lanes.tend(now + MAX_IDLE), None);
        assert_eq!(lanes.0.lock().open, 0);
    }

    #[cfg(unix)]
    #[test]
    fn a_call_that_ends_before_it_waits_says_nothing_about_answers() {
        let lanes = Lanes::<()>::new(&Arc::default());
        let before = format!("{:?}", lanes.0.lock().admissions);
        let called = lanes.run(Some(AnsweredBy::Member), false, &|| None, |_| async { clock::refresh() });
        assert!(called.is_ok());
        assert_eq!(format!("{:?}", lanes.0.lock().admissions), before);
    }

    #[test]
    fn a_call_in_a_runtime_takes_a_permit_only_if_responses_are_quick() {
        let lanes = Lanes::<()>::new(&Arc::default());
        let mut state = lanes.0.lock();
        let member = Some(AnsweredBy::Member);
        state.admissions.set_processors(Some(2));
        state.admissions.of(AnsweredBy::Member).record_latency(Duration::from_millis(2));
        assert_eq!(state.needed_permit(member, true), None);
        assert_eq!(state.needed_permit(member, false), member);
        state.admissions.of(AnsweredBy::Member).record_latency(Duration::from_micros(100));
        assert_eq!(state.needed_permit(member, true), member);
    }

    #[test]
    fn lanes_can_be_dropped_inside_another_runtime() {
        let lanes = Lanes::<()>::new(&Arc::default());
        let lane = lanes.take(lanes.0.lock()).expect("a lane");
        lanes.put(lane, Some(AnsweredBy::Member), false);
        let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime");
        runtime.block_on(async move { drop(lanes) });
    }

    /// Runs `call` on a runtime like the background thread's, then on a lane.
    fn on_each<F: Future<Output = ()>>(call: impl Fn() -> F) {
        tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime").block_on(call());
        #[cfg(unix)]
        Driver::new().expect("a driver").block_on(&call, Some(&mut |_| {}));
    }

    #[test]
    fn patience_begins_again_after_a_standstill() {
        on_each(|| async {
            let began = Instant::now();
            let mut timer = pin!(start_timeout(LIMIT));
            let mut polls = 0;
            std::future::poll_fn(|context| {
                polls += 1;
                if polls == 2 {
                    thread::sleep(MIN_STALL + LIMIT);
                }
                timer.as_mut().poll(context)
            })
            .await;
            assert!(began.elapsed() >= MIN_STALL + 2 * LIMIT, "{:?}", began.elapsed());
            assert!(wait_start(began) > began + MIN_STALL);
        });
    }

    #[test]
    fn patience_ends_though_every_part_of_it_is_a_standstill() {
        on_each(|| async {
            let mut timer = pin!(start_timeout(MIN_SLICE));
            std::future::poll_fn(|context| {
                thread::sleep(MIN_STALL + MIN_SLICE);
                timer.as_mut().poll(context)
            })
            .await;
        });
    }

    #[test]
    fn patience_ends_and_that_without_end_does_not() {
        on_each(|| async {
            for limit in [Duration::ZERO, LIMIT / 100, LIMIT / 5, LIMIT] {
                let began = Instant::now();
                assert_eq!(timeout(limit, std::future::pending::<()>()).await, Err(Elapsed));
                assert!(began.elapsed() >= limit, "{limit:?}: {:?}", began.elapsed());
            }
            assert_eq!(timeout(Duration::MAX, async { 7 }).await, Ok(7));
            assert_eq!(timeout(LIMIT, timeout(Duration::MAX, std::future::pending::<()>())).await, Err(Elapsed));
        });
    }
}

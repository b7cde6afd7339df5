//! Runs a call on the calling thread. Each iteration polls the call and its tasks, then waits for their sockets and
//! timers with one `poll` system call. Only a call that may use reqwest waits in a tokio runtime instead (`runtime.rs`),
//! because that costs more system calls and descriptors.

use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll, Waker};
use std::time::{Duration, Instant};

use super::admission::SLOW_AFTER;
use super::runtime::Runtime;
use super::wakeup::Wakeup;
use crate::common::faults;
use crate::common::simulation;
use crate::ffi::poll;
use crate::ffi::poll::{Interest, PollFd};
use crate::rt::one_shot::can_start_runtime;
use crate::rt::poll_set::{BoxedTask, PollSet};
use crate::rt::{clock, poll_set};

pub struct Driver {
    wakeup: Arc<Wakeup>,
    waker: Waker,
    /// Stored here between calls. During a call it is in thread-local storage.
    set: Option<Box<PollSet>>,
    /// When the current or last call started.
    started_at: Instant,
    has_waited: bool,
    runtime: Option<Box<Runtime>>,
}

/// How long a read may block. The lane notices nothing else meanwhile, not even a cancellation. The kernel rounds this
/// up to ticks of up to 10 ms and adds one tick.
pub const MAX_BLOCKING_READ: Duration = SLOW_AFTER;

/// Whether lane sockets block in reads. Other systems do not guarantee non-blocking writes on a blocking socket.
pub const READS_MAY_BLOCK: bool = cfg!(any(target_os = "linux", target_os = "android"));

/// A read does not block if a timer is due sooner than this.
const MIN_TIMER_DISTANCE: Duration = Duration::from_millis(25);

/// This driver works on any real thread. Simulated calls run on the background thread.
pub fn can_run_here() -> bool {
    simulation::current().is_none()
}

impl Driver {
    /// Returns `None` if the process is out of descriptors.
    pub fn new() -> Option<Driver> {
        let wakeup = Arc::new(Wakeup::new()?);
        let waker = Waker::from(wakeup.clone());
        Some(Driver { wakeup, waker, set: None, started_at: clock::read(), has_waited: false, runtime: None })
    }

    /// Runs a call to completion, in the lane's runtime if it `wants_runtime` and this thread can enter one.
    pub fn run<F: Future>(
        &mut self,
        call: impl FnOnce() -> F,
        wants_runtime: bool,
        on_slow: Option<&mut dyn FnMut(Instant)>,
    ) -> F::Output {
        if !self.prepare_runtime(wants_runtime) {
            return self.block_on(call, on_slow);
        }
        let mut output = None;
        self.block_on_runtime(pin!(async { output = Some(call().await) }), on_slow);
        #[expect(clippy::expect_used, reason = "the runtime exists, and returns only when the call has ended")]
        output.expect("the call has ended")
    }

    /// Returns whether the next call runs in the runtime.
    fn prepare_runtime(&mut self, is_wanted: bool) -> bool {
        // A task that an earlier call has left may be in the middle of a request.
        let is_in_use = self.runtime.as_ref().is_some_and(|runtime| runtime.has_connections());
        let tasks = self.set.as_mut().map(|set| &mut set.tasks).filter(|tasks| is_in_use && !tasks.is_empty());
        if (is_wanted || tasks.is_some()) && can_start_runtime() {
            self.runtime = self.runtime.take().or_else(|| Runtime::new(self.wakeup.clone(), clock::read()));
            return self.runtime.is_some();
        }
        // Such a task cannot run on this thread. It ends as it would if its lane were closed.
        tasks.into_iter().for_each(Vec::clear);
        self.runtime.take_if(|_| !is_in_use);
        false
    }

    /// The same loop as in `block_on`. Not generic, so that it is compiled once.
    fn block_on_runtime(
        &mut self,
        mut call: Pin<&mut dyn Future<Output = ()>>,
        mut on_slow: Option<&mut dyn FnMut(Instant)>,
    ) {
        let Driver { wakeup, set, started_at, has_waited, runtime: Some(runtime), .. } = self else { return };
        (*started_at, *has_waited) = (clock::read(), false);
        let mut active = ActiveCall::begin(wakeup, set, *started_at, on_slow.is_some());
        poll_set::with(|set| set.runtime = Some(runtime.users.clone()));
        let mut waiting: Option<(Vec<PollFd>, Option<Instant>)> = None;
        runtime.block_on(&mut |context, wait| {
            if let Some((mut interests, next)) = waiting.take() {
                if !interests.is_empty() {
                    wait_for(&mut interests, Some(Duration::ZERO));
                }
                wait.end();
                end_wait(interests, next);
                active.tasks_suspended_at = None;
                on_slow.iter_mut().for_each(|on_slow| active.report_if_slow(on_slow));
            }
            if call.as_mut().poll(context).is_ready() {
                return Poll::Ready(());
            }
            *has_waited = true;
            active.poll_tasks(context);
            let (_, next) = waiting.insert(active.take_interests());
            wait.begin(context, *next);
            Poll::Pending
        });
    }

    /// Runs a call to completion. The future is created here to avoid moving it. Calls `on_slow` once if the call takes
    /// longer than `SLOW_AFTER`.
    pub fn block_on<F: Future>(
        &mut self,
        call: impl FnOnce() -> F,
        mut on_slow: Option<&mut dyn FnMut(Instant)>,
    ) -> F::Output {
        let Driver { wakeup, waker, set, started_at, has_waited, .. } = self;
        (*started_at, *has_waited) = (clock::read(), false);
        let mut active = ActiveCall::begin(wakeup, set, *started_at, on_slow.is_some());
        let mut future = pin!(call());
        let mut context = Context::from_waker(waker);
        loop {
            if let Poll::Ready(output) = future.as_mut().poll(&mut context) {
                return output;
            }
            *has_waited = true;
            active.poll_tasks(&mut context);
            active.wait();
            if let Some(on_slow) = &mut on_slow {
                active.report_if_slow(on_slow);
            }
        }
    }

    /// The waker of the thread that drives this lane.
    pub fn waker(&self) -> Option<&Waker> {
        Some(&self.waker)
    }

    /// The cached time of the last iteration.
    pub fn now(&self) -> Instant {
        self.set.as_ref().map_or(self.started_at, |set| set.now)
    }

    /// How long the last call took, or zero if it never waited.
    pub fn latency(&self) -> Duration {
        if self.has_waited { self.now().saturating_duration_since(self.started_at) } else { Duration::ZERO }
    }

    /// Drops the driver, which also closes the descriptors of its tasks.
    pub fn close(self) {}
}

/// Installs the lane's `PollSet` on the current thread, and removes it on drop, including during a panic.
struct ActiveCall<'a> {
    wakeup: &'a Wakeup,
    /// Holds the lane's `PollSet` between calls.
    storage: &'a mut Option<Box<PollSet>>,
    outer: Option<Box<PollSet>>,
    /// Tasks already polled in this iteration.
    tasks: Vec<BoxedTask>,
    /// When the call becomes slow. `None` once that has been reported, or if nobody asks.
    slow_at: Option<Instant>,
    /// When the previous call left tasks suspended. Cleared once their sockets have been checked.
    tasks_suspended_at: Option<Instant>,
}

impl<'a> ActiveCall<'a> {
    fn begin(
        wakeup: &'a Wakeup,
        storage: &'a mut Option<Box<PollSet>>,
        now: Instant,
        reports_slow: bool,
    ) -> ActiveCall<'a> {
        wakeup.reset();
        let mut set = storage.take().unwrap_or_default();
        let tasks_suspended_at = (!set.tasks.is_empty()).then_some(set.now);
        set.now = now;
        let slow_at = now.checked_add(SLOW_AFTER).filter(|_| reports_slow);
        let outer = poll_set::replace(Some(set));
        ActiveCall { wakeup, storage, outer, tasks: Vec::new(), slow_at, tasks_suspended_at }
    }

    /// Polls the spawned tasks. Unfinished ones are polled again in the next iteration, which may belong to the next
    /// call. The timers of suspended tasks stay frozen until their sockets have been checked, so that a response that
    /// arrived meanwhile wins over a timeout.
    fn poll_tasks(&mut self, context: &mut Context<'_>) {
        if poll_set::with(|set| set.tasks.is_empty()).unwrap_or(true) {
            return;
        }
        poll_set::with(|set| set.tasks_suspended_at = self.tasks_suspended_at);
        loop {
            let Some(mut batch) = poll_set::with(|set| std::mem::take(&mut set.tasks)) else { return };
            if batch.is_empty() {
                break;
            }
            batch.retain_mut(|task| task.as_mut().poll(context).is_pending());
            self.tasks.append(&mut batch);
        }
        poll_set::with(|set| {
            set.tasks.append(&mut self.tasks);
            set.tasks_suspended_at = None;
        });
    }

    fn wait(&mut self) {
        if self.delegate_wait_to_read() {
            return;
        }
        let wakeup = self.wakeup;
        let (mut interests, next) = self.take_interests();
        // The iteration may have taken a while, so the cached time is not good enough.
        let timeout = || next.map(|next| faults::postponed(next.saturating_duration_since(clock::read())));
        if interests.is_empty() {
            if wakeup.sleep(timeout()) {
                self.tasks_suspended_at = None;
            }
        } else if wakeup.begin_wait() {
            self.tasks_suspended_at = None;
            interests.push(PollFd::new(wakeup.descriptor(), Interest::Read));
            wait_for(&mut interests, timeout());
            let woken = interests.pop().is_some_and(|mut wakeup| wakeup.take_ready());
            wakeup.end_wait(woken);
        } else {
            // A future that is woken constantly must not starve the sockets of the others.
            wait_for(&mut interests, Some(Duration::ZERO));
        }
        end_wait(interests, next);
    }

    /// The sockets to wait for, and until when.
    fn take_interests(&self) -> (Vec<PollFd>, Option<Instant>) {
        let taken = poll_set::with(|set| (std::mem::take(&mut set.interests), set.next_timer.take()));
        let (interests, next_timer) = taken.unwrap_or_default();
        (interests, [next_timer, self.slow_at].into_iter().flatten().min())
    }

    /// Lets the next read block in place of `poll`, and returns true, if the lane waits for only that socket, the call
    /// is not yet slow, there are no tasks and no timer is due soon.
    fn delegate_wait_to_read(&mut self) -> bool {
        let (slow_at, wakeup) = (self.slow_at, self.wakeup);
        let delegate = |set: &mut PollSet| {
            set.may_block = None;
            let reader = set.reader.take()?;
            let is_quick = slow_at.is_some_and(|until| set.now < until);
            let is_soon = |next_timer: Instant| next_timer.saturating_duration_since(set.now) < MIN_TIMER_DISTANCE;
            let is_only_wait = set.interests.len() == 1 && set.tasks.is_empty() && !set.next_timer.is_some_and(is_soon);
            if !READS_MAY_BLOCK || !is_quick || !is_only_wait || wakeup.is_woken() {
                return None;
            }
            set.interests.clear();
            set.polled.clear();
            set.next_timer = None;
            set.may_block = Some(reader);
            Some(())
        };
        let delegated = poll_set::with(delegate).flatten().is_some();
        if delegated {
            self.tasks_suspended_at = None;
        }
        delegated
    }

    fn report_if_slow(&mut self, on_slow: &mut dyn FnMut(Instant)) {
        let Some(now) = poll_set::with(|set| set.now) else { return };
        if self.slow_at.take_if(|until| *until <= now).is_some() {
            on_slow(now);
        }
    }
}

/// Gives the next iteration the time, and the readiness of the sockets.
fn end_wait(mut interests: Vec<PollFd>, next: Option<Instant>) {
    clock::refresh();
    if let Some(next) = next {
        clock::detect_stall(next);
    }
    poll_set::with(|set| {
        std::mem::swap(&mut set.polled, &mut interests);
        // Reuse the other list's allocation in the next iteration.
        interests.clear();
        set.interests = interests;
    });
}

fn wait_for(interests: &mut [PollFd], timeout: Option<Duration>) {
    if poll::wait(interests, timeout).is_err() {
        // `poll` failed. Sleep briefly, so that retrying the sockets does not spin.
        std::thread::sleep(Duration::from_millis(1));
    }
}

impl Drop for ActiveCall<'_> {
    fn drop(&mut self) {
        if let Some(mut set) = poll_set::replace(self.outer.take()) {
            set.interests.clear();
            set.polled.clear();
            set.sockets.clear();
            set.runtime = None;
            (set.reader, set.may_block, set.next_timer, set.tasks_suspended_at) = (None, None, None, None);
            set.tasks.append(&mut self.tasks);
            *self.storage = Some(set);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::thread;

    use super::*;
    use crate::rt;
    use crate::rt::future;

    const PAUSE: Duration = Duration::from_millis(10);

    fn driver() -> Driver {
        Driver::new().expect("a driver")
    }

    fn run<F: Future>(driver: &mut Driver, call: F) -> F::Output {
        driver.block_on(|| call, Some(&mut |_| {}))
    }

    #[test]
    fn a_time_ends_the_wait_for_it() {
        let (mut driver, started_at) = (driver(), Instant::now());
        let timed_out = clock::timeout(PAUSE, std::future::pending::<()>());
        assert_eq!(run(&mut driver, timed_out), Err(clock::Elapsed));
        assert!(started_at.elapsed() >= PAUSE && driver.latency() >= PAUSE);
        assert_eq!(run(&mut driver, clock::timeout(Duration::MAX, async { 7 })), Ok(7));
    }

    #[test]
    fn a_turn_that_takes_long_does_not_put_off_the_time_that_is_waited_for() {
        let (mut driver, started_at) = (driver(), Instant::now());
        let mut polls = 0;
        let mut sleep = pin!(clock::sleep(PAUSE * 100));
        let busy = std::future::poll_fn(|context| {
            polls += 1;
            if polls == 2 {
                thread::sleep(PAUSE * 95);
            }
            sleep.as_mut().poll(context)
        });
        run(&mut driver, busy);
        assert!(started_at.elapsed() < PAUSE * 170, "{:?}", started_at.elapsed());
    }

    #[test]
    fn a_call_that_is_not_quick_is_told_once() {
        let (mut driver, mut reports) = (driver(), 0);
        driver.block_on(|| clock::sleep(SLOW_AFTER * 4), Some(&mut |_| reports += 1));
        assert_eq!(reports, 1);
        driver.block_on(|| async {}, Some(&mut |_| reports += 1));
        assert_eq!(reports, 1);
    }

    #[test]
    fn an_answer_is_waited_for_in_the_read_but_not_beside_anything_else() {
        use std::io::Write;

        use tokio::io::AsyncReadExt;

        use super::super::socket::LaneSocket;

        let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a listener");
        let address = listener.local_addr().expect("an address");
        let (mut driver, mut byte) = (driver(), [0]);
        let mut socket = run(&mut driver, LaneSocket::connect_tcp(address)).expect("connected");
        let (mut theirs, _) = listener.accept().expect("accepted");
        // An immediate response, one that arrives after the blocking read has timed out, and end of file.
        for (pause, answer) in [(Duration::ZERO, "x"), (4 * MAX_BLOCKING_READ, "x"), (Duration::ZERO, "")] {
            let server = thread::spawn(move || {
                thread::sleep(pause);
                theirs.write_all(answer.as_bytes()).expect("written");
                (!answer.is_empty()).then_some(theirs)
            });
            assert_eq!(run(&mut driver, socket.read(&mut byte)).expect("read"), answer.len());
            match server.join().expect("no panic") {
                Some(still_open) => theirs = still_open,
                None => break,
            }
        }
        let (_theirs, mut silent) = {
            let silent = run(&mut driver, LaneSocket::connect_tcp(address)).expect("connected");
            (listener.accept().expect("accepted"), silent)
        };
        let (sender, receiver) = tokio::sync::oneshot::channel();
        let started_at = Instant::now();
        let other = thread::spawn(move || {
            thread::sleep(PAUSE / 10);
            sender.send(())
        });
        run(&mut driver, async { future::first(pin!(silent.read(&mut byte)), pin!(receiver)).await });
        assert!(started_at.elapsed() < Duration::from_secs(1), "{:?}", started_at.elapsed());
        other.join().expect("no panic").expect("received");
        // A busy machine can be late sometimes, so one success is enough.
        let ends_in_time = |_| {
            let started_at = Instant::now();
            assert!(run(&mut driver, clock::timeout(MAX_BLOCKING_READ / 5, silent.read(&mut byte))).is_err());
            started_at.elapsed() < MAX_BLOCKING_READ
        };
        assert!((0..100).any(ends_in_time), "a time that is over soon is not waited for");
    }

    #[test]
    fn another_thread_wakes_it_before_and_while_it_waits() {
        let mut driver = driver();
        for round in 0..1000 {
            let (sender, receiver) = tokio::sync::oneshot::channel();
            let other = thread::spawn(move || sender.send(round));
            assert_eq!(run(&mut driver, receiver), Ok(round));
            other.join().expect("no panic").expect("received");
        }
    }

    #[test]
    fn what_goes_on_beside_a_call_goes_on_with_the_next_one() {
        let mut driver = driver();
        let (sender, mut receiver) = tokio::sync::oneshot::channel();
        let beginning = async {
            rt::spawn(async move {
                clock::sleep(PAUSE).await;
                let _ = sender.send(7);
            });
            clock::sleep(Duration::ZERO).await;
        };
        run(&mut driver, beginning);
        assert!(receiver.try_recv().is_err(), "not yet");
        thread::sleep(PAUSE);
        assert_eq!(run(&mut driver, receiver), Ok(7));
    }

    #[test]
    fn what_came_while_a_task_stood_still_counts_though_its_time_is_over() {
        use std::io::Write;

        use tokio::io::AsyncReadExt;

        use super::super::socket::LaneSocket;

        let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a listener");
        let address = listener.local_addr().expect("an address");
        let set_up = || {
            let (mut driver, (sender, receiver)) = (driver(), tokio::sync::oneshot::channel());
            let beginning = async {
                let mut socket = LaneSocket::connect_tcp(address).await.expect("connected");
                rt::spawn(async move {
                    let mut byte = [0];
                    let _ = sender.send(clock::timeout(PAUSE, socket.read(&mut byte)).await.is_ok());
                });
                clock::sleep(Duration::from_millis(1)).await;
            };
            run(&mut driver, beginning);
            let (theirs, _) = listener.accept().expect("accepted");
            // If the machine has stalled, the task's time was over before it stood still, which is another case.
            (driver.latency() < PAUSE).then_some((driver, receiver, theirs))
        };
        let (mut driver, receiver, mut theirs) = (0..100).find_map(|_| set_up()).expect("a set-up without a stall");
        theirs.write_all(b"x").expect("written");
        thread::sleep(2 * PAUSE);
        assert_eq!(run(&mut driver, receiver), Ok(true));
    }

    #[test]
    fn a_lane_can_be_driven_inside_another_and_after_a_panic() {
        let (mut outer, mut inner) = (driver(), driver());
        let both = async {
            run(&mut inner, clock::sleep(PAUSE));
            clock::sleep(PAUSE).await;
        };
        run(&mut outer, both);
        let panicking = std::panic::AssertUnwindSafe(|| run(&mut outer, async { panic!("stop") }));
        assert!(std::panic::catch_unwind(panicking).is_err() && !poll_set::is_on_lane());
        run(&mut outer, clock::sleep(PAUSE));
    }
}

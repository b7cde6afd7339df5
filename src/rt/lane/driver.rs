//! Runs a call on the calling thread: what it waits for are sockets and times, and `poll` waits for all of them. A runtime
//! would do the same with twice the instructions, and two descriptors more for each lane.

use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};
use std::time::{Duration, Instant};

use super::admission::QUICK;
use super::poll_set;
use super::poll_set::{PollSet, Task};
use super::wakeup::Wakeup;
use crate::ffi::poll;
use crate::ffi::poll::{Interest, PollFd};
use crate::rt::clock;

pub struct Driver {
    wakeup: Arc<Wakeup>,
    waker: Waker,
    /// Between two calls.
    turn: Option<Box<PollSet>>,
    /// When the call began.
    began: Instant,
    has_waited: bool,
}

/// For so long a read may wait for its answer without hearing of anything else, such as that the call is cancelled. The system
/// counts in ticks of up to 10 ms, and adds one.
pub const LONGEST_READ: Duration = QUICK;

/// Whether the sockets of lanes wait in reads. Other systems do not promise that a write to such a socket never waits.
pub const READS_MAY_WAIT: bool = cfg!(any(target_os = "linux", target_os = "android"));

/// Who has something else to do sooner than this does not wait in that way.
const SOON: Duration = Duration::from_millis(25);

/// Always.
pub fn can_run_here() -> bool {
    true
}

impl Driver {
    /// None when the process has no descriptor left.
    pub fn new() -> Option<Driver> {
        let wakeup = Arc::new(Wakeup::new()?);
        let waker = Waker::from(wakeup.clone());
        Some(Driver { wakeup, waker, turn: None, began: Instant::now(), has_waited: false })
    }

    /// The future is made here, so that it need not be moved. `is_slow` is told once, when it takes longer than `QUICK`.
    pub fn block_on<F: Future>(&mut self, call: impl FnOnce() -> F, is_slow: &mut dyn FnMut(Instant)) -> F::Output {
        let Driver { wakeup, waker, turn, began, has_waited } = self;
        (*began, *has_waited) = (Instant::now(), false);
        let mut running = Running::begin(wakeup, turn, *began);
        let mut future = pin!(call());
        let mut context = Context::from_waker(waker);
        loop {
            if let Poll::Ready(output) = future.as_mut().poll(&mut context) {
                return output;
            }
            *has_waited = true;
            running.poll_tasks(&mut context);
            running.wait();
            running.notice_slowness(is_slow);
        }
    }

    /// Wakes whoever runs it.
    pub fn waker(&self) -> Option<&Waker> {
        Some(&self.waker)
    }

    /// The time, as of its last turn.
    pub fn now(&self) -> Instant {
        self.turn.as_ref().map_or(self.began, |turn| turn.now)
    }

    /// How long the last call took; nothing where it has waited for nothing.
    pub fn took(&self) -> Duration {
        if self.has_waited { self.now().saturating_duration_since(self.began) } else { Duration::ZERO }
    }

    /// The descriptors beside it are closed with it.
    pub fn close(self) {}
}

/// While it lives, the driver's turn is this thread's; also when a panic ends it.
struct Running<'a> {
    wakeup: &'a Wakeup,
    /// Where the lane's turn is between two calls.
    rest: &'a mut Option<Box<PollSet>>,
    before: Option<Box<PollSet>>,
    /// Tasks that the present turn has polled.
    tasks: Vec<Task>,
    /// When the call is not quick any more; None when that was told.
    quick_until: Option<Instant>,
    /// Since when the tasks have stood still, until the sockets have been asked what has come meanwhile.
    tasks_rest_since: Option<Instant>,
}

impl<'a> Running<'a> {
    fn begin(wakeup: &'a Wakeup, rest: &'a mut Option<Box<PollSet>>, now: Instant) -> Running<'a> {
        wakeup.forget();
        let mut turn = rest.take().unwrap_or_default();
        let tasks_rest_since = (!turn.tasks.is_empty()).then_some(turn.now);
        turn.now = now;
        let quick_until = now.checked_add(QUICK);
        let before = poll_set::replace(Some(turn));
        Running { wakeup, rest, before, tasks: Vec::new(), quick_until, tasks_rest_since }
    }

    /// Those that have not ended are polled in the next turn again, or in that of the next call. For those that stood still
    /// the time goes on when they have had a chance to say what they wait for: what has come counts, as it always does.
    fn poll_tasks(&mut self, context: &mut Context<'_>) {
        if poll_set::with(|turn| turn.tasks.is_empty()).unwrap_or(true) {
            return;
        }
        poll_set::with(|turn| turn.tasks_rest_since = self.tasks_rest_since);
        loop {
            let Some(mut begun) = poll_set::with(|turn| std::mem::take(&mut turn.tasks)) else { return };
            if begun.is_empty() {
                break;
            }
            begun.retain_mut(|task| task.as_mut().poll(context).is_pending());
            self.tasks.append(&mut begun);
        }
        poll_set::with(|turn| {
            turn.tasks.append(&mut self.tasks);
            turn.tasks_rest_since = None;
        });
    }

    fn wait(&mut self) {
        if self.leaves_it_to_the_read() {
            return;
        }
        let wakeup = self.wakeup;
        let taken = poll_set::with(|turn| (std::mem::take(&mut turn.wanted), turn.alarm.take()));
        let Some((mut wanted, alarm)) = taken else { return };
        let next = [alarm, self.quick_until].into_iter().flatten().min();
        if wakeup.begin_wait() {
            self.tasks_rest_since = None;
            wanted.push(PollFd::new(wakeup.descriptor(), Interest::Read));
            // The turn itself may have taken long.
            wait_for(&mut wanted, next.map(|next| next.saturating_duration_since(Instant::now())));
            let woken = wanted.pop().is_some_and(|mut wakeup| wakeup.take_ready());
            wakeup.end_wait(woken);
        } else if !wanted.is_empty() {
            // One that is woken all the time must not keep the others from their sockets.
            wait_for(&mut wanted, Some(Duration::ZERO));
        }
        clock::look();
        if let Some(next) = next {
            clock::has_stood_still(next);
        }
        poll_set::with(|turn| {
            std::mem::swap(&mut turn.found, &mut wanted);
            // The other list's memory, for the next turn.
            wanted.clear();
            turn.wanted = wanted;
        });
    }

    /// Whether the lane waits for one answer only: to a call that is still quick, beside which nothing goes on, and which has
    /// nothing else to do soon.
    fn leaves_it_to_the_read(&mut self) -> bool {
        let (quick_until, wakeup) = (self.quick_until, self.wakeup);
        let leave = |turn: &mut PollSet| {
            turn.may_wait = None;
            let reader = turn.reader.take()?;
            let is_quick = quick_until.is_some_and(|until| turn.now < until);
            let is_soon = |alarm: Instant| alarm.saturating_duration_since(turn.now) < SOON;
            let is_only = turn.wanted.len() == 1 && turn.tasks.is_empty() && !turn.alarm.is_some_and(is_soon);
            if !READS_MAY_WAIT || !is_quick || !is_only || wakeup.is_woken() {
                return None;
            }
            turn.wanted.clear();
            turn.found.clear();
            turn.alarm = None;
            turn.may_wait = Some(reader);
            Some(())
        };
        let leaves = poll_set::with(leave).flatten().is_some();
        if leaves {
            self.tasks_rest_since = None;
        }
        leaves
    }

    fn notice_slowness(&mut self, is_slow: &mut dyn FnMut(Instant)) {
        let Some(now) = poll_set::with(|turn| turn.now) else { return };
        if self.quick_until.take_if(|until| *until <= now).is_some() {
            is_slow(now);
        }
    }
}

fn wait_for(wanted: &mut [PollFd], timeout: Option<Duration>) {
    if poll::wait(wanted, timeout).is_err() {
        // The system cannot wait now, so the sockets are asked every now and then.
        std::thread::sleep(Duration::from_millis(1));
    }
}

impl Drop for Running<'_> {
    fn drop(&mut self) {
        if let Some(mut turn) = poll_set::replace(self.before.take()) {
            turn.wanted.clear();
            turn.found.clear();
            (turn.reader, turn.may_wait, turn.alarm, turn.tasks_rest_since) = (None, None, None, None);
            turn.tasks.append(&mut self.tasks);
            *self.rest = Some(turn);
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
        driver.block_on(|| call, &mut |_| {})
    }

    #[test]
    fn a_time_ends_the_wait_for_it() {
        let (mut driver, began) = (driver(), Instant::now());
        let timed_out = clock::timeout(PAUSE, std::future::pending::<()>());
        assert_eq!(run(&mut driver, timed_out), Err(clock::Elapsed));
        assert!(began.elapsed() >= PAUSE && driver.took() >= PAUSE);
        assert_eq!(run(&mut driver, clock::timeout(Duration::MAX, async { 7 })), Ok(7));
    }

    #[test]
    fn a_turn_that_takes_long_does_not_put_off_the_time_that_is_waited_for() {
        let (mut driver, began) = (driver(), Instant::now());
        let mut turns = 0;
        let mut sleep = pin!(clock::sleep(PAUSE * 20));
        let busy = std::future::poll_fn(|context| {
            turns += 1;
            if turns == 2 {
                thread::sleep(PAUSE * 19);
            }
            sleep.as_mut().poll(context)
        });
        run(&mut driver, busy);
        assert!(began.elapsed() < PAUSE * 30, "{:?}", began.elapsed());
    }

    #[test]
    fn a_call_that_is_not_quick_is_told_once() {
        let (mut driver, mut told) = (driver(), 0);
        driver.block_on(|| clock::sleep(QUICK * 4), &mut |_| told += 1);
        assert_eq!(told, 1);
        driver.block_on(|| async {}, &mut |_| told += 1);
        assert_eq!(told, 1);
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
        // An answer that comes at once, one that comes when the read has had enough, and the end.
        for (pause, answer) in [(Duration::ZERO, "x"), (4 * LONGEST_READ, "x"), (Duration::ZERO, "")] {
            let answering = thread::spawn(move || {
                thread::sleep(pause);
                theirs.write_all(answer.as_bytes()).expect("written");
                (!answer.is_empty()).then_some(theirs)
            });
            assert_eq!(run(&mut driver, socket.read(&mut byte)).expect("read"), answer.len());
            match answering.join().expect("no panic") {
                Some(still_open) => theirs = still_open,
                None => break,
            }
        }
        let (_theirs, mut silent) = {
            let silent = run(&mut driver, LaneSocket::connect_tcp(address)).expect("connected");
            (listener.accept().expect("accepted"), silent)
        };
        let (sender, receiver) = tokio::sync::oneshot::channel();
        let began = Instant::now();
        let other = thread::spawn(move || {
            thread::sleep(PAUSE / 10);
            sender.send(())
        });
        run(&mut driver, async { future::first(pin!(silent.read(&mut byte)), pin!(receiver)).await });
        assert!(began.elapsed() < Duration::from_secs(1), "{:?}", began.elapsed());
        other.join().expect("no panic").expect("received");
        // A busy machine may be late, but not always.
        let ends_in_time = |_| {
            let began = Instant::now();
            assert!(run(&mut driver, clock::timeout(LONGEST_READ / 5, silent.read(&mut byte))).is_err());
            began.elapsed() < LONGEST_READ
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
        let (mut theirs, _) = listener.accept().expect("accepted");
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
        assert!(std::panic::catch_unwind(panicking).is_err() && !poll_set::is_here());
        run(&mut outer, clock::sleep(PAUSE));
    }
}

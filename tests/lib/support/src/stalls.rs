//! Measures for how long the machine kept this process from running, which is the only reason to repeat a timed test.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

const TICK: Duration = Duration::from_millis(2);

/// A shorter delay is ordinary scheduling.
const SHORTEST_STALL: Duration = Duration::from_millis(5);

/// More threads would be a load themselves.
const MOST_PROCESSORS: usize = 8;

/// A machine that stalls in so many runs cannot judge the scenario.
const MOST_RUNS: usize = 20;

/// Runs `work`, and returns for how long in all the worst processor kept a waking thread waiting meanwhile.
pub fn measure<T>(work: impl FnOnce() -> T) -> (T, Duration) {
    let mut meter = Meter { is_over: Arc::default(), threads: Vec::new() };
    for processor in processors().into_iter().take(MOST_PROCESSORS) {
        let (is_over, started) = (meter.is_over.clone(), Instant::now());
        meter.threads.push(thread::spawn(move || add_up_stalls(processor, started, &is_over)));
    }
    (work(), meter.stop())
}

/// Fails unless the scenario returns true. It is repeated only after a run in which the machine stalled for `harmful`
/// or longer.
#[track_caller]
pub fn holds_unless_stalled(what: &str, harmful: Duration, mut scenario: impl FnMut() -> bool) {
    for _ in 0..MOST_RUNS {
        let (has_held, stalled) = measure(&mut scenario);
        if has_held {
            return;
        }
        assert!(stalled >= harmful, "this did not hold, and the machine stalled for only {stalled:?}: {what}");
        println!("repeated, because the machine stalled for {stalled:?}: {what}");
    }
    panic!("this did not hold in {MOST_RUNS} runs, in each of which the machine stalled: {what}");
}

struct Meter {
    is_over: Arc<AtomicBool>,
    threads: Vec<JoinHandle<Duration>>,
}

impl Meter {
    fn stop(&mut self) -> Duration {
        self.is_over.store(true, Relaxed);
        self.threads.drain(..).filter_map(|thread| thread.join().ok()).max().unwrap_or_default()
    }
}

impl Drop for Meter {
    fn drop(&mut self) {
        self.stop();
    }
}

fn add_up_stalls(processor: usize, started: Instant, is_over: &AtomicBool) -> Duration {
    pin_this_thread(processor);
    let (mut woke_at, mut total) = (started, Duration::ZERO);
    loop {
        let is_last = is_over.load(Relaxed);
        thread::sleep(TICK);
        let before = std::mem::replace(&mut woke_at, Instant::now());
        let delay = (woke_at - before).saturating_sub(TICK);
        if delay >= SHORTEST_STALL {
            total += delay;
        }
        if is_last {
            return total;
        }
    }
}

/// The processors that this thread may use.
pub fn processors() -> Vec<usize> {
    // SAFETY: a zeroed set is valid, and the function gets its size.
    unsafe {
        let mut set: libc::cpu_set_t = std::mem::zeroed();
        assert_eq!(libc::sched_getaffinity(0, size_of_val(&set), &raw mut set), 0);
        (0..libc::CPU_SETSIZE as usize).filter(|processor| libc::CPU_ISSET(*processor, &set)).collect()
    }
}

pub fn pin_this_thread(processor: usize) {
    // SAFETY: a zeroed set is valid, and the function gets its size.
    unsafe {
        let mut set: libc::cpu_set_t = std::mem::zeroed();
        libc::CPU_SET(processor, &mut set);
        assert_eq!(libc::sched_setaffinity(0, size_of_val(&set), &raw const set), 0);
    }
}

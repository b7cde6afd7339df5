//! A thread that is stuck in the application's code during a blocking call delays no other call.

use std::ffi::{c_char, c_void};
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicBool, AtomicUsize};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use etcd_client::capi::config::{ETCD_LOG_DEBUG, etcd_config_set_log};
use etcd_test_support::{Gate, ScriptedGrpc};

use super::{answer, assert_get, config, connected, holding, on_threads, promptly};

static MUST_STAY: AtomicBool = AtomicBool::new(false);
static IS_IN_HANDLER: AtomicBool = AtomicBool::new(false);

/// Returns whether the condition came true in time. It takes no lock and does not allocate.
fn holds_within(limit: Duration, condition: impl Fn() -> bool) -> bool {
    let started = Instant::now();
    while !condition() && started.elapsed() < limit {
        thread::sleep(Duration::from_millis(1));
    }
    condition()
}

extern "C" fn stay(_: i32) {
    IS_IN_HANDLER.store(true, SeqCst);
    holds_within(Duration::from_secs(10), || !MUST_STAY.load(SeqCst));
    IS_IN_HANDLER.store(false, SeqCst);
}

/// Holds a thread in a signal handler. There is one at a time.
struct Stopper {
    thread: OnceLock<libc::pthread_t>,
    _exclusive: MutexGuard<'static, ()>,
}

impl Stopper {
    fn new() -> Stopper {
        static EXCLUSIVE: Mutex<()> = Mutex::new(());
        // SAFETY: the handler only sleeps and uses atomics, and no other test uses this signal.
        unsafe { libc::signal(libc::SIGUSR1, stay as extern "C" fn(i32) as libc::sighandler_t) };
        Stopper { thread: OnceLock::new(), _exclusive: EXCLUSIVE.lock().unwrap_or_else(PoisonError::into_inner) }
    }

    fn choose_this_thread(&self) {
        // SAFETY: it has no conditions.
        self.thread.get_or_init(|| unsafe { libc::pthread_self() });
    }

    fn while_stopped<T>(&self, work: impl FnOnce() -> T) -> T {
        let wait_for = |wanted| assert!(holds_within(Duration::from_secs(30), || IS_IN_HANDLER.load(SeqCst) == wanted));
        MUST_STAY.store(true, SeqCst);
        // SAFETY: the tests let the thread end only afterwards.
        assert_eq!(unsafe { libc::pthread_kill(*self.thread.wait(), libc::SIGUSR1) }, 0);
        wait_for(true);
        let result = work();
        MUST_STAY.store(false, SeqCst);
        wait_for(false);
        result
    }
}

#[test]
fn another_call_replaces_a_reader_that_is_in_a_signal_handler() {
    let (stopper, gate) = (Stopper::new(), Gate::new());
    let server = holding(&gate);
    let client = connected(&server);
    let read = |_| {
        stopper.choose_this_thread();
        assert_get(&client, "held");
    };
    on_threads(1, read, || {
        server.wait_for_calls(2);
        let is_delayed = || {
            let started = Instant::now();
            client.kv().put("key", "v").expect("an answer");
            started.elapsed().as_secs() >= 4
        };
        // A single signal may arrive before the call has become the reader, or while it holds a mutex.
        let delays = (0..10).filter(|_| stopper.while_stopped(is_delayed)).count();
        gate.open();
        assert!(delays <= 2, "{delays} of 10 stops delayed the other call");
    });
}

// A signal can also arrive within the few instructions for which a thread holds a mutex, such as that of malloc.
#[test]
fn signal_handlers_at_random_moments_rarely_delay_other_calls() {
    // A stall of the machine looks like a delay, so a bad round is repeated.
    assert!((0..4).any(|_| delays_among(60) <= 10), "in each round, over a sixth of the stops delayed other calls");
}

/// Stops one of four busy threads again and again. Returns how often the others stopped too.
fn delays_among(stops: usize) -> usize {
    let (stopper, server) = (Stopper::new(), ScriptedGrpc::by(answer));
    let (client, is_over) = (connected(&server), AtomicBool::new(false));
    let finished = [const { AtomicUsize::new(0) }; 4];
    let load = |number: usize| {
        if number == 0 {
            stopper.choose_this_thread();
        }
        while !is_over.load(SeqCst) {
            assert_get(&client, &format!("key{number}"));
            finished[number].fetch_add(1, SeqCst);
        }
    };
    let advance = |first_thread: usize| {
        let before = finished.each_ref().map(|count| count.load(SeqCst));
        let has_advanced = |number: usize| finished[number].load(SeqCst) >= before[number] + 2;
        holds_within(Duration::from_millis(400), || (first_thread..finished.len()).all(has_advanced))
    };
    let mut delays = 0;
    on_threads(finished.len(), load, || {
        for _ in 0..stops {
            advance(0);
            delays += usize::from(!stopper.while_stopped(|| advance(1)));
        }
        is_over.store(true, SeqCst);
    });
    delays
}

/// A log callback that holds the next thread after `is_armed` is set.
struct StuckLog {
    is_armed: AtomicBool,
    entered: Gate,
    released: Gate,
}

unsafe extern "C" fn write_log(log: *mut c_void, _: i32, _: *const c_char) {
    // SAFETY: the log outlives the client.
    let log = unsafe { &*log.cast::<StuckLog>() };
    if log.is_armed.swap(false, SeqCst) {
        log.entered.open();
        holds_within(Duration::from_secs(10), || log.released.is_open());
    }
}

#[test]
fn a_log_callback_delays_no_other_call() {
    for is_connected in [false, true] {
        let server = ScriptedGrpc::by(answer);
        let log = StuckLog { is_armed: AtomicBool::new(false), entered: Gate::new(), released: Gate::new() };
        let user_data = (&raw const log).cast_mut().cast();
        // SAFETY: the configuration is alive, and the log outlives the client.
        let set_log = |config| unsafe { etcd_config_set_log(config, ETCD_LOG_DEBUG, Some(write_log), user_data, None) };
        let client = config(server.endpoint()).change(set_log).build();
        if is_connected {
            assert_get(&client, "first");
        }
        log.is_armed.store(true, SeqCst);
        let get = |_| assert_get(&client, "stuck");
        on_threads(1, get, || {
            log.entered.wait();
            promptly(|| assert_get(&client, "other"));
            log.released.open();
        });
    }
}

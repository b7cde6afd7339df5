//! A thread that is stuck in the application's code during a blocking call delays no other call.

use std::ffi::{c_char, c_void};
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicBool, AtomicUsize};
use std::time::{Duration, Instant};

use etcd_client::capi::client::log::{ETCD_LOG_DEBUG, etcd_config_set_log};
use etcd_test_support::{Gate, ScriptedGrpc, holds_unless_stalled, stage};

use super::stopping::{Moment, Thread, holds_within};
use super::{OnDrop, answer, assert_get, config, connected, holding, on_threads, promptly};

/// Another call takes over within 100 ms, and needs time for its own request.
const TAKEOVER: Duration = Duration::from_millis(200);

/// The part of that time that the machine may take.
const HARMFUL_STALL: Duration = Duration::from_millis(50);

#[test]
fn another_call_replaces_a_reader_that_is_in_a_signal_handler() {
    if etcd_test_harness::skips_with_futures("a caller that reads the connection") {
        return;
    }
    let (reader, gate) = (Thread::default(), Gate::new());
    let server = holding(&gate);
    let client = connected(&server);
    let read = |_| {
        reader.choose_this_one();
        assert_get(&client, "held");
    };
    let is_prompt = || {
        let started = Instant::now();
        client.kv().put("key", "v").expect("an answer");
        started.elapsed() < TAKEOVER
    };
    on_threads(1, read, || {
        let _ends_read = OnDrop(|| gate.open());
        server.wait_for_calls(2);
        for _ in 0..10 {
            holds_unless_stalled("the put is prompt", HARMFUL_STALL, || {
                reader.while_stopped(Moment::InAWait, is_prompt)
            });
        }
    });
}

fn stop_one_of_four_busy_threads() {
    const STOPS: usize = 150;
    let server = ScriptedGrpc::by(answer);
    let (client, is_over) = (connected(&server), AtomicBool::new(false));
    let (threads, finished) = (<[Thread; 4]>::default(), [const { AtomicUsize::new(0) }; 4]);
    let load = |number: usize| {
        threads[number].choose_this_one();
        while !is_over.load(SeqCst) {
            assert_get(&client, &format!("key{number}"));
            finished[number].fetch_add(1, SeqCst);
        }
    };
    // Each of the two calls may have to take over.
    let advance = |first_thread: usize, limit| {
        let before = finished.each_ref().map(|count| count.load(SeqCst));
        let has_advanced = |number: usize| finished[number].load(SeqCst) >= before[number] + 2;
        holds_within(limit, || (first_thread..finished.len()).all(has_advanced))
    };
    let others_continue = || advance(1, 2 * TAKEOVER) || threads[1..].iter().any(Thread::waits_for_a_lock);
    on_threads(threads.len(), load, || {
        let _ends_load = OnDrop(|| is_over.store(true, SeqCst));
        for moment in [Moment::InAWait, Moment::AtWork, Moment::AtWork].into_iter().cycle().take(STOPS) {
            holds_unless_stalled("the other calls continue", 2 * HARMFUL_STALL, || {
                assert!(advance(0, Duration::from_secs(30)), "the load runs");
                threads[0].while_stopped(moment, others_continue)
            });
        }
    });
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
    if etcd_test_harness::skips_with_futures("a caller that reads the connection") {
        return;
    }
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

mod slow {
    use super::*;

    // The guide's one exception is a thread that is stopped with a lock, which may be that of malloc. Other tests would make
    // the server share that lock.
    #[test]
    fn a_signal_handler_at_any_moment_delays_other_calls_only_by_a_lock() {
        if etcd_test_harness::skips_with_futures("a caller that reads the connection") {
            return;
        }
        let name =
            "shared_connections::stuck_callers::slow::a_signal_handler_at_any_moment_delays_other_calls_only_by_a_lock";
        stage::in_a_process_of_its_own(name, &[], stop_one_of_four_busy_threads);
    }
}

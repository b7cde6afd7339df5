//! Calls that share a connection wake each other. A call also looks at the socket by a timer, which would turn a lost
//! wakeup into a delay that no other test notices.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Barrier, Mutex};
use std::time::Duration;

use etcd_client::testing::faults::count_takeovers;
use etcd_test_harness::{Client, KvResult};
use etcd_test_support::{Gate, ScriptedGrpc, holds_unless_stalled};

use super::stopping::{Moment, Thread};
use super::{OnDrop, answer, assert_get, connected, holding, on_threads};

/// The server answers at once, so only a call that nobody wakes waits this long.
const INTERVAL: Duration = Duration::from_secs(3);

/// The threads meet after each round, so that no later call makes up for a lost wakeup.
fn assert_no_takeover(threads: usize, rounds: usize, call: impl Fn(&Client, usize) -> KvResult + Sync) {
    holds_unless_stalled("no takeover finds work", INTERVAL / 2, || {
        let server = ScriptedGrpc::by(answer);
        let (client, meeting, takeovers) = (connected(&server), Barrier::new(threads), AtomicUsize::new(0));
        // A thread that panicked would leave the others at the meeting.
        let failures = Mutex::new(Vec::new());
        let work = |thread: usize| {
            for round in 0..rounds {
                // Some calls return for good while others come back at once.
                let calls = || {
                    (0..=(thread + round) % 3).for_each(|_| {
                        _ = call(&client, thread + round)
                            .map_err(|failure| failures.lock().expect("no panic").push(failure))
                    })
                };
                if takeovers.load(Ordering::Relaxed) == 0 {
                    takeovers.fetch_add(count_takeovers(INTERVAL, calls), Ordering::Relaxed);
                }
                meeting.wait();
            }
        };
        on_threads(threads, work, || {});
        assert!(failures.lock().expect("no panic").is_empty(), "{failures:?}");
        takeovers.into_inner() == 0
    });
}

#[test]
fn sixteen_threads_lose_no_wakeup() {
    assert_no_takeover(16, 100, |client, _| client.kv().get("key"));
}

#[test]
fn small_calls_beside_large_writes_lose_no_wakeup() {
    let large = "v".repeat(300_000);
    assert_no_takeover(4, 20, |client, number| match number % 4 {
        0 => client.kv().put("large", &large),
        _ => client.kv().get("key"),
    });
}

#[test]
fn the_takeover_from_a_stopped_reader_is_counted() {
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
    on_threads(1, read, || {
        let _ends_read = OnDrop(|| gate.open());
        server.wait_for_calls(2);
        let count = || count_takeovers(Duration::from_millis(10), || assert_get(&client, "key"));
        assert!(reader.while_stopped(Moment::InAWait, count) > 0);
    });
}

mod slow {
    use super::*;

    #[test]
    fn two_threads_lose_no_wakeup() {
        assert_no_takeover(2, 500, |client, _| client.kv().get("key"));
    }
}

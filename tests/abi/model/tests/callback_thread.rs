//! Checks that the callback thread runs every job and then exits, also when the wakeups for its jobs are deferred. Loom
//! reports a thread that never exits as a deadlock.

use std::sync::Arc;

use etcd_test_model::check;
use etcd_test_model::rt::callback::deferred::Deferring;
use etcd_test_model::rt::callback::thread::CallbackThread;
use etcd_test_model::rt::completion::Completion;
use etcd_test_model::runtime::Runtime;
use loom::thread;

/// Pushes a job, and returns what tells that it has run.
fn push(callbacks: &Arc<CallbackThread>) -> Arc<Completion<()>> {
    let has_run = Arc::<Completion<()>>::default();
    let done = has_run.clone();
    callbacks.push(Box::new(move || _ = done.complete(())));
    has_run
}

#[test]
fn a_job_that_comes_while_the_thread_exits_still_runs() {
    check(2, || {
        let callbacks = CallbackThread::transient();
        let jobs = [push(&callbacks), push(&callbacks)];
        assert!(jobs.iter().all(|job| job.wait(None)));
    });
}

#[test]
fn stop_waits_for_a_reserved_callback() {
    check(2, || {
        let callbacks = Arc::<CallbackThread>::default();
        let (reservation, pushing) = (callbacks.reserve().expect("a thread"), callbacks.clone());
        let has_run = Arc::<Completion<()>>::default();
        let done = has_run.clone();
        let pusher = thread::spawn(move || {
            pushing.push(Box::new(move || _ = done.complete(())));
            drop(reservation);
        });
        assert!(callbacks.stop(None) && has_run.is_ready());
        pusher.join().expect("no panic");
    });
}

#[test]
fn a_deferred_wakeup_comes_when_the_background_thread_is_idle_or_ends() {
    check(3, || {
        let (callbacks, runtime) = (Arc::<CallbackThread>::default(), Runtime::default());
        let deferring = Deferring::begin(&runtime);
        runtime.run_until_idle();
        for _ in 0..2 {
            let job = push(&callbacks);
            runtime.run_until_idle();
            assert!(job.wait(None));
        }
        let last = push(&callbacks);
        drop(deferring);
        assert!(last.wait(None));
        callbacks.request_stop();
    });
}

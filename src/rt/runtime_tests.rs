//! Which thread runs a call, and what a caller does if none does.

use std::sync::mpsc::channel;
use std::thread;

use super::*;

const UNLIMITED: Limit<'static> = Limit { context: None, deadline: None, may_share_request: false };

fn run<T: Send + 'static>(runtime: &Runtime, call: impl Future<Output = T> + Send + 'static) -> Result<T> {
    runtime.run(Box::pin(call), UNLIMITED)
}

fn runner(runtime: &Runtime) -> thread::ThreadId {
    run(runtime, async { thread::current().id() }).expect("a result")
}

fn has_thread(runtime: &Runtime) -> bool {
    runtime.0.state.lock().thread.is_some()
}

/// Blocks the thread until the result is dropped.
fn block_thread(runtime: &Runtime) -> impl Drop + use<> {
    let ((release, released), (report, blocked)) = (channel::<()>(), channel());
    while !runtime.0.is_on_thread.load(Ordering::Acquire) {
        runtime.start_thread().expect("started");
        thread::yield_now();
    }
    let blocking = async move {
        report.send(()).expect("sent");
        released.recv().unwrap_or_default();
    };
    runtime.spawn(Box::pin(blocking)).expect("started");
    blocked.recv().expect("blocked");
    Box::new(release)
}

#[test]
fn lone_callers_run_their_calls_themselves_and_start_no_thread() {
    let runtime = Runtime::default();
    assert_eq!(runner(&runtime), thread::current().id());
    thread::scope(|scope| _ = scope.spawn(|| assert_eq!(runner(&runtime), thread::current().id())));
    assert!(!has_thread(&runtime));
    assert!(runtime.stop(None));
    assert_eq!(run(&runtime, async {}).expect_err("stopped").status(), Status::Closed);
}

#[test]
fn a_second_caller_starts_the_thread_and_the_first_call_goes_on_there() {
    for _ in 0..200 {
        let runtime = Runtime::default();
        let ((report, begun), (release, released)) = (channel(), tokio::sync::oneshot::channel());
        let waiting = async move {
            report.send(()).expect("sent");
            released.await.expect("released")
        };
        thread::scope(|scope| {
            let first = scope.spawn(|| run(&runtime, waiting));
            begun.recv().expect("begun");
            run(&runtime, async move { release.send(7) }).expect("a result").expect("sent");
            assert_eq!(first.join().expect("no panic").ok(), Some(7));
        });
        assert!(has_thread(&runtime) && runtime.stop(None));
    }
}

#[test]
fn a_call_that_panics_gives_the_error_with_its_place_and_the_next_one_runs() {
    let runtime = Runtime::default();
    let error = run::<()>(&runtime, async { panic!("the sky falls") }).expect_err("a panic");
    assert_eq!(error.status(), Status::Panic);
    assert!(error.message().contains("the sky falls") && error.message().contains(concat!(file!(), ":")), "{error}");
    assert_eq!(run(&runtime, async { 7 }).ok(), Some(7));
}

#[test]
fn a_caller_leaves_a_runtime_that_stands_still_and_its_call_then_never_runs() {
    let runtime = Runtime::default();
    let blocked = block_thread(&runtime);
    let has_run = Arc::new(AtomicBool::new(false));
    let cancelled = Context::new(None);
    cancelled.cancel();
    for (limit, status) in [
        (Limit { deadline: Some(clock::now()), ..UNLIMITED }, Status::DeadlineExceeded),
        (Limit { context: Some(&cancelled), deadline: None, may_share_request: true }, Status::Canceled),
    ] {
        let sign = has_run.clone();
        let call = async move { sign.store(true, Ordering::Relaxed) };
        let error = runtime.run(Box::pin(call), limit).expect_err("given up");
        assert_eq!((error.status(), error.outcome()), (status, Outcome::NotApplied));
    }
    drop(blocked);
    run(&runtime, async {}).expect("after the others");
    assert!(!has_run.load(Ordering::Relaxed));
}

#[test]
fn a_caller_waits_past_its_limit_for_a_runtime_that_runs() {
    let runtime = Runtime::default();
    drop(block_thread(&runtime));
    let slow = async {
        clock::sleep(2 * GRACE).await;
        7
    };
    assert_eq!(runtime.run(Box::pin(slow), Limit { deadline: Some(clock::now()), ..UNLIMITED }).ok(), Some(7));
}

#[test]
fn a_crowd_that_comes_does_not_keep_a_task_waiting_that_is_under_way() {
    let runtime = Runtime::default();
    let begun = Arc::new(AtomicUsize::new(0));
    let blocked = block_thread(&runtime);
    let (counted, (report, steps)) = (begun.clone(), channel());
    let in_progress = async move {
        for _ in 0..10 {
            tokio::task::yield_now().await;
        }
        report.send(counted.load(Ordering::Relaxed)).unwrap_or_default();
    };
    runtime.spawn(Box::pin(in_progress)).expect("started");
    for _ in 0..10_000 {
        let begun = begun.clone();
        runtime.spawn(Box::pin(async move { _ = begun.fetch_add(1, Ordering::Relaxed) })).expect("started");
    }
    drop(blocked);
    let meanwhile = steps.recv().expect("ten steps");
    assert!(meanwhile < 5000, "{meanwhile} have begun before its tenth step");
    assert!(runtime.stop(None));
}

#[test]
fn it_can_be_used_and_dropped_inside_another_runtime() {
    let (used_outside, used_inside) = (Runtime::default(), Runtime::default());
    runner(&used_outside);
    Builder::new_current_thread().build().expect("a runtime").block_on(async move {
        // More calls than the budget of a task.
        for _ in 0..200 {
            assert_ne!(runner(&used_inside), thread::current().id());
        }
        drop(used_outside);
    });
}

#[test]
fn a_second_stop_waits_as_well() {
    let runtime = Runtime::default();
    let blocked = block_thread(&runtime);
    let soon = || Some(clock::now() + Duration::from_millis(100));
    assert!(!runtime.stop(soon()), "first: not in time");
    assert!(!runtime.stop(soon()), "second: the thread is still there");
    drop(blocked);
    assert!(runtime.stop(None));
}

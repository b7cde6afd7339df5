//! Checks that whoever waits for the running calls hears of the last one, and sees what they wrote.

use std::sync::Arc;

use etcd_test_model::check;
use etcd_test_model::rt::wait_group::WaitGroup;
use loom::sync::atomic::{AtomicUsize, Ordering};
use loom::thread;

#[test]
fn the_last_call_wakes_every_waiter() {
    check(2, || {
        let (running, ended) = (Arc::<WaitGroup>::default(), Arc::new(AtomicUsize::new(0)));
        let end = |call, ended: &AtomicUsize| {
            ended.fetch_add(1, Ordering::Relaxed);
            drop(call);
        };
        let wait = |running: &WaitGroup, ended: &AtomicUsize| {
            assert_eq!((running.wait_for_zero(None), ended.load(Ordering::Relaxed)), (0, 2));
        };
        let (first, second) = (running.enter_owned(), running.enter_owned());
        let shared = (running.clone(), ended.clone());
        let other = thread::spawn(move || {
            end(first, &shared.1);
            wait(&shared.0, &shared.1);
        });
        end(second, &ended);
        wait(&running, &ended);
        other.join().expect("no panic");
    });
}

#[test]
fn a_call_that_ends_while_the_wait_begins_is_not_missed() {
    loom::model(|| {
        let running = Arc::<WaitGroup>::default();
        let call = running.enter_owned();
        let other = thread::spawn(move || drop(call));
        assert_eq!(running.wait_for_zero(None), 0);
        other.join().expect("no panic");
    });
}

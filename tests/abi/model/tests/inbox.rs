//! Checks the way of a task to the background thread. A parked thread stands for that one, which checks `park.rs` too.

use std::sync::Arc;

use etcd_test_model::check;
use etcd_test_model::rt::inbox::{BoxedTask, Inbox};
use etcd_test_model::rt::park;
use loom::thread;

/// The task holds a reference to `token` until it is dropped.
fn task(token: &Arc<()>) -> BoxedTask {
    let token = token.clone();
    Box::pin(async move { drop(token) })
}

#[test]
fn the_thread_does_not_sleep_while_a_task_waits() {
    check(3, || {
        let (inbox, token) = (Arc::<Inbox>::default(), Arc::new(()));
        let senders = [(); 2].map(|()| {
            let (inbox, task) = (inbox.clone(), task(&token));
            thread::spawn(move || inbox.put(task))
        });
        let mut taken = 0;
        while taken < 2 {
            taken += park::wait_until(inbox.take(), None).expect("no deadline").len();
        }
        senders.into_iter().for_each(|sender| sender.join().expect("no panic"));
        assert_eq!(taken, 2);
    });
}

#[test]
fn no_task_stays_in_an_inbox_that_closes_meanwhile() {
    loom::model(|| {
        let (inbox, token) = (Arc::<Inbox>::default(), Arc::new(()));
        let sending = (inbox.clone(), task(&token));
        let sender = thread::spawn(move || sending.0.put(sending.1));
        inbox.close();
        sender.join().expect("no panic");
        assert_eq!(Arc::strong_count(&token), 1);
    });
}

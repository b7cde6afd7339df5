//! Waiting for the end of a context, and being called back at it.

use std::ptr::{null, null_mut};
use std::sync::mpsc::{Receiver, channel};
use std::sync::{Arc, Barrier};
use std::thread;
use std::time::{Duration, Instant};

use etcd_client::capi::border::context::*;
use etcd_client::capi::status::*;
use etcd_test_support::wait_until;

use crate::alone::{allocated, in_a_process_of_its_own, threads};
use crate::harness::{Context, Queue, Told};

const HOUR_MS: i64 = 3_600_000;
const PATIENCE: Duration = Duration::from_secs(30);

/// Registers a callback that sends the status of its reason.
fn listen(context: &Context, queue: Option<&Queue>) -> (Receiver<i32>, Told) {
    let (sender, statuses) = channel();
    let (status, told) = context.on_end(queue, move |reason| sender.send(reason.status).unwrap_or_default());
    assert_eq!(status, ETCD_OK);
    (statuses, told)
}

#[test]
fn a_wait_ends_at_its_timeout_or_at_the_deadline_of_a_parent() {
    let (active, started) = (Context::with_timeout_ms(HOUR_MS), Instant::now());
    assert_eq!((active.wait(0), active.wait(20)), (ETCD_ERR_NOT_READY, ETCD_ERR_NOT_READY));
    assert!(started.elapsed() >= Duration::from_millis(20));
    for timeout_ms in [-1, HOUR_MS, i64::MAX] {
        let child = Context::with_timeout_ms(10).child();
        assert_eq!((child.wait(timeout_ms), child.status()), (ETCD_OK, ETCD_ERR_DEADLINE_EXCEEDED));
    }
}

#[test]
fn cancelling_a_parent_ends_every_wait() {
    let parent = Context::new();
    let child = parent.child();
    thread::scope(|scope| {
        for _ in 0..4 {
            scope.spawn(|| assert_eq!(child.wait(-1), ETCD_OK));
        }
        assert_eq!(child.wait(20), ETCD_ERR_NOT_READY);
        parent.cancel();
    });
}

#[test]
fn a_callback_cannot_wait_but_can_free_its_context() {
    let (context, queue, (sender, statuses)) = (Arc::new(Context::new()), Queue::default(), channel());
    let mut owned = Some(context.clone());
    context.on_end(Some(&queue), move |_| {
        let (ended, active) = (owned.take().expect("one call"), Context::new());
        sender.send([ended.wait(-1), active.wait(0), active.wait(-1)]).expect("the test waits");
    });
    context.cancel();
    drop(context);
    assert_eq!(queue.poll(0, 0), 1);
    assert_eq!(statuses.try_recv(), Ok([ETCD_OK, ETCD_ERR_NOT_READY, ETCD_ERR_WOULD_DEADLOCK]));
}

#[test]
fn each_callback_runs_once_in_the_poll_after_the_end() {
    let (parent, queue) = (Context::new(), Queue::default());
    let child = parent.child().child();
    let mut listeners = vec![listen(&child, Some(&queue)), listen(&child, Some(&queue))];
    assert_eq!(queue.poll(0, 0), 0);
    parent.cancel();
    child.cancel();
    listeners.push(listen(&child, Some(&queue)));
    drop(child);
    assert_eq!(queue.poll(0, 0), 3);
    for (statuses, told) in listeners {
        assert_eq!((statuses.try_recv(), told.called(), told.dropped()), (Ok(ETCD_ERR_CANCELED), 1, 1));
    }
}

#[test]
fn an_earlier_deadline_does_not_wait_for_a_later_one() {
    let late = Context::with_timeout_ms(HOUR_MS);
    let (_, not_told) = listen(&late, None);
    for _ in 0..2 {
        let early = Context::with_timeout_ms(20).child();
        let (statuses, told) = listen(&early, None);
        assert_eq!(statuses.recv_timeout(PATIENCE), Ok(ETCD_ERR_DEADLINE_EXCEEDED));
        wait_until("the user data is dropped", || told.dropped() == 1);
        assert_eq!(told.threads(), ["etcd-callbacks"; 2]);
    }
    assert_eq!(not_told.called(), 0);
}

#[test]
fn a_context_that_is_freed_first_only_drops_its_own_callbacks() {
    let (root, queue) = (Context::new(), Queue::default());
    let parent = root.child();
    let child = parent.child();
    let freed = [listen(&parent, None).1, listen(&parent, Some(&queue)).1];
    let (_, kept) = listen(&child, Some(&queue));
    drop(parent);
    assert!(freed.iter().all(|told| (told.called(), told.dropped()) == (0, 1)));
    root.cancel();
    assert_eq!((queue.poll(0, 0), kept.called()), (1, 1));
}

#[test]
fn a_freed_queue_drops_the_callback() {
    let context = Context::new();
    let (_, told) = listen(&context, Some(&Queue::default()));
    context.cancel();
    wait_until("the user data is dropped", || told.dropped() == 1);
    assert_eq!(told.called(), 0);
}

#[test]
fn a_cancellation_during_the_registration_is_not_lost() {
    let contexts: Vec<Context> = (0..2000).map(|_| Context::new()).collect();
    let (queue, together) = (Queue::default(), Barrier::new(2));
    let in_step = || contexts.iter().inspect(|_| _ = together.wait());
    thread::scope(|scope| {
        scope.spawn(|| in_step().for_each(Context::cancel));
        in_step().for_each(|context| drop(listen(context, Some(&queue))));
    });
    assert_eq!(queue.poll(0, i32::MAX), 2000);
}

#[test]
fn a_refused_registration_drops_the_user_data() {
    unsafe extern "C" fn count(drops: *mut std::ffi::c_void) {
        // SAFETY: the counter outlives the call.
        unsafe { *drops.cast::<u32>() += 1 }
    }
    let mut drops = 0u32;
    // SAFETY: NULL is refused, and the counter outlives the call.
    unsafe {
        assert_eq!(etcd_context_wait(null(), -1), ETCD_ERR_INVALID_ARGUMENT);
        let status = etcd_context_on_end(null(), null_mut(), None, (&raw mut drops).cast(), Some(count));
        assert_eq!((status, drops), (ETCD_ERR_INVALID_ARGUMENT, 1));
    }
}

#[test]
fn contexts_share_two_threads_and_leave_nothing() {
    in_a_process_of_its_own("context_end::contexts_share_two_threads_and_leave_nothing", || {
        let (before, root, queue) = (threads().len(), Context::new(), Queue::default());
        assert_eq!(Context::with_timeout_ms(5).wait(-1), ETCD_OK);
        listen(&root, Some(&queue));
        assert_eq!(threads().len(), before, "waits, and queues without deadlines, need no thread");
        let (parent, bytes) = (Context::with_timeout_ms(HOUR_MS), allocated());
        let children: Vec<Context> = (0..10_000).map(|_| parent.child()).collect();
        children.iter().for_each(|child| drop(listen(child, None)));
        assert_eq!(threads().len(), before + 2);
        drop(children);
        wait_until("the threads have ended", || threads().len() == before);
        assert!(allocated() < bytes + (64 << 10));
    });
}

#[test]
fn a_forked_child_has_its_own_threads_and_exits_with_callbacks_waiting() {
    in_a_process_of_its_own("context_end::a_forked_child_has_its_own_threads_and_exits_with_callbacks_waiting", || {
        let inherited = Context::with_timeout_ms(HOUR_MS);
        let (_, told) = listen(&inherited, None);
        // Rust's runtime holds a lock of its own while a thread starts.
        let first = Context::with_timeout_ms(20);
        assert!(listen(&first, None).0.recv_timeout(PATIENCE).is_ok());
        // SAFETY: the child calls only the library and exits.
        let child = unsafe { libc::fork() };
        if child == 0 {
            let is_refused = [inherited.wait(-1), inherited.on_end(None, drop).0] == [ETCD_ERR_FORKED; 2];
            drop(inherited);
            let (early, late) = (Context::with_timeout_ms(20), Context::with_timeout_ms(HOUR_MS));
            listen(&late, None);
            let is_called = listen(&early, None).0.recv_timeout(PATIENCE).is_ok();
            std::process::exit(i32::from(!(is_refused && is_called && told.dropped() == 0)));
        }
        let mut status = -1;
        // SAFETY: the status lives on this stack.
        assert_eq!((unsafe { libc::waitpid(child, &raw mut status, 0) }, status), (child, 0));
    });
}

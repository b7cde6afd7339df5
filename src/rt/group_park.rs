//! Parks the callers whose calls are likely to end together, as those of a batch do, so that one system call wakes them all.
//!
//! A group is those that park before the first of them is woken. One that is woken in vain goes on waiting alone.

use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Wake, Waker};
use std::time::Instant;

use super::park;
use super::sync::{Condvar, Mutex};
use super::waiting::wait_while;
use crate::common::simulation;

#[derive(Default)]
pub struct GroupPark {
    newest: Mutex<Arc<Group>>,
}

#[derive(Default)]
struct Group {
    is_woken: Mutex<bool>,
    woken: Condvar,
}

impl Wake for Group {
    fn wake(self: Arc<Self>) {
        let was_woken = std::mem::replace(&mut *self.is_woken.lock(), true);
        if !was_woken {
            self.woken.notify_all();
        }
    }
}

impl GroupPark {
    /// Like `park::wait_until`.
    pub fn wait_until<F: Future>(&self, future: F, until: Option<Instant>) -> Option<F::Output> {
        let mut future = pin!(future);
        if simulation::current().is_none() {
            let group = self.open_group();
            let waker = Waker::from(group.clone());
            if let Poll::Ready(output) = future.as_mut().poll(&mut Context::from_waker(&waker)) {
                return Some(output);
            }
            drop(wait_while(&group.woken, &group.is_woken, group.is_woken.lock(), until, |is_woken| !*is_woken));
        }
        park::poll_once(future.as_mut()).or_else(|| park::wait_until(future, until))
    }

    fn open_group(&self) -> Arc<Group> {
        let mut newest = self.newest.lock();
        if *newest.is_woken.lock() {
            *newest = Arc::default();
        }
        newest.clone()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;
    use std::thread;

    use tokio::sync::oneshot;

    use super::*;

    #[test]
    fn a_caller_that_was_woken_with_another_still_gets_its_own_result() {
        let group_park = &GroupPark::default();
        let (polled, polls) = mpsc::channel();
        thread::scope(|scope| {
            let callers = [1, 2].map(|number| {
                let (sender, mut receiver) = oneshot::channel();
                let polled = polled.clone();
                let result = std::future::poll_fn(move |context| {
                    let result = std::pin::Pin::new(&mut receiver).poll(context);
                    polled.send(number).expect("the test listens");
                    result
                });
                let caller = scope.spawn(move || group_park.wait_until(result, None));
                assert_eq!(polls.recv(), Ok(number));
                (sender, caller)
            });
            let [(first_sender, first), (second_sender, second)] = callers;
            first_sender.send(7).expect("it waits");
            assert_eq!(first.join().expect("no panic"), Some(Ok(7)));
            assert!(polls.iter().any(|number| number == 2), "one wakeup is for both");
            second_sender.send(8).expect("it still waits");
            assert_eq!(second.join().expect("no panic"), Some(Ok(8)));
        });
    }
}

//! A bounded FIFO queue from one producer task to one consumer. A slow consumer makes the task stop reading, so the
//! backpressure reaches the server and memory use stays bounded.

use std::collections::VecDeque;
use std::sync::Arc;

use tokio::sync::Notify;

use crate::common::mutex::Mutex;

/// An empty queue always accepts one item, whatever its weight.
const MAX_ITEMS: usize = 1024;
const MAX_WEIGHT: usize = 8 << 20;

pub struct EventQueue<T> {
    state: Mutex<QueueState<T>>,
    added: Notify,
    taken: Notify,
    awaited: Notify,
}

/// Closes the queue however the producer's task ends.
pub struct Producer<T>(pub Arc<EventQueue<T>>);

impl<T> Drop for Producer<T> {
    fn drop(&mut self) {
        self.0.close();
    }
}

struct QueueState<T> {
    /// Each item with its weight.
    items: VecDeque<(T, usize)>,
    weight: usize,
    /// The waits for an item. One that was cancelled may overlap with the next.
    waits: usize,
    /// No more items will be added.
    is_closed: bool,
}

impl<T> Default for EventQueue<T> {
    fn default() -> EventQueue<T> {
        EventQueue {
            state: Mutex::new(QueueState { items: VecDeque::new(), weight: 0, waits: 0, is_closed: false }),
            added: Notify::new(),
            taken: Notify::new(),
            awaited: Notify::new(),
        }
    }
}

impl<T> EventQueue<T> {
    /// Waits for capacity, then adds `item`. Only one task may call this at a time.
    pub async fn add(&self, item: T, weight: usize) {
        let mut item = Some(item);
        loop {
            {
                let mut state = self.state.lock();
                if state.has_room_for(weight)
                    && let Some(item) = item.take()
                {
                    state.items.push_back((item, weight));
                    state.weight = state.weight.saturating_add(weight);
                }
            }
            if item.is_none() {
                self.added.notify_waiters();
                return;
            }
            self.taken.notified().await;
        }
    }

    /// Waits until the queue is empty.
    pub async fn emptied(&self) {
        while !self.state.lock().items.is_empty() {
            self.taken.notified().await;
        }
    }

    /// Whether the consumer is waiting for an item.
    pub fn is_awaited(&self) -> bool {
        self.state.lock().waits > 0
    }

    /// Waits until the consumer is waiting for an item.
    pub async fn awaited(&self) {
        while !self.is_awaited() {
            self.awaited.notified().await;
        }
    }

    /// Waits for the next item. Returns `None` once the queue is closed and empty.
    pub async fn take(&self) -> Option<T> {
        while self.filled(|_| false).await {
            if let Some(item) = self.pop() {
                return Some(item);
            }
        }
        None
    }

    /// Waits until there is an item, and discards those before it that are `is_skipped`. Returns false once the queue is
    /// closed and empty.
    pub async fn filled(&self, is_skipped: impl Fn(&T) -> bool) -> bool {
        loop {
            // Created first, so that it sees an item that follows the look at the queue.
            let added = self.added.notified();
            {
                let mut state = self.state.lock();
                let has_item = self.skip_in(&mut state, &is_skipped);
                if has_item || state.is_closed {
                    return has_item;
                }
                state.waits += 1;
            }
            let _guard = AwaitGuard(self);
            self.awaited.notify_one();
            added.await;
        }
    }

    /// Discards the first items while they are `is_skipped`, and returns whether one is left.
    pub fn skip(&self, is_skipped: impl Fn(&T) -> bool) -> bool {
        self.skip_in(&mut self.state.lock(), is_skipped)
    }

    fn skip_in(&self, state: &mut QueueState<T>, is_skipped: impl Fn(&T) -> bool) -> bool {
        while state.items.front().is_some_and(|(item, _)| is_skipped(item)) {
            state.pop();
            self.taken.notify_one();
        }
        !state.items.is_empty()
    }

    /// Takes the next item, if there is one.
    pub fn pop(&self) -> Option<T> {
        let item = self.state.lock().pop()?;
        self.taken.notify_one();
        Some(item)
    }

    /// Returns a taken item to the front of the queue.
    pub fn put_back(&self, item: T, weight: usize) {
        let mut state = self.state.lock();
        state.items.push_front((item, weight));
        state.weight = state.weight.saturating_add(weight);
        drop(state);
        self.added.notify_waiters();
    }

    /// Marks the end of the items. Queued ones can still be taken.
    pub fn close(&self) {
        self.state.lock().is_closed = true;
        self.added.notify_waiters();
    }
}

struct AwaitGuard<'a, T>(&'a EventQueue<T>);

impl<T> Drop for AwaitGuard<'_, T> {
    fn drop(&mut self) {
        self.0.state.lock().waits -= 1;
    }
}

impl<T> QueueState<T> {
    fn pop(&mut self) -> Option<T> {
        let (item, weight) = self.items.pop_front()?;
        self.weight = self.weight.saturating_sub(weight);
        if self.items.is_empty() {
            // Release the memory that a burst needed.
            self.items = VecDeque::new();
        }
        Some(item)
    }

    fn has_room_for(&self, weight: usize) -> bool {
        let fits = self.items.len() < MAX_ITEMS && self.weight.saturating_add(weight) <= MAX_WEIGHT;
        fits || self.items.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use std::time::Instant;

    use super::*;
    use crate::rt::park::wait_until;

    fn now<F: Future>(future: F) -> Option<F::Output> {
        wait_until(future, Some(Instant::now()))
    }

    #[test]
    fn items_come_out_in_order_and_the_close_comes_last() {
        let queue = EventQueue::default();
        (0..3).for_each(|number| now(queue.add(number, 1)).expect("room"));
        queue.close();
        let taken: Vec<_> = std::iter::from_fn(|| now(queue.take()).flatten()).collect();
        assert_eq!(taken, [0, 1, 2]);
    }

    #[test]
    fn whether_somebody_waits_is_known_until_he_gives_up() {
        let queue = EventQueue::<()>::default();
        assert!(now(queue.awaited()).is_none());
        let mut taking = Box::pin(queue.take());
        assert!(now(&mut taking).is_none());
        assert!(queue.is_awaited() && now(queue.awaited()).is_some());
        drop(taking);
        assert!(!queue.is_awaited());
    }

    #[test]
    fn it_is_bounded_in_number_and_in_weight() {
        let queue = EventQueue::default();
        (0..MAX_ITEMS).for_each(|_| now(queue.add((), 1)).expect("room"));
        assert!(now(queue.add((), 1)).is_none());
        let heavy = EventQueue::default();
        now(heavy.add((), usize::MAX)).expect("one is always let in");
        assert!(now(heavy.add((), 1)).is_none());
    }

    #[test]
    fn an_emptied_queue_keeps_no_memory() {
        let queue = EventQueue::default();
        (0..1000).for_each(|number| now(queue.add(number, 1)).expect("room"));
        (0..1000).for_each(|number| assert_eq!(now(queue.take()), Some(Some(number))));
        assert_eq!(queue.state.lock().items.capacity(), 0);
    }

    #[test]
    fn a_full_queue_goes_on_when_something_is_taken() {
        let queue = Arc::new(EventQueue::default());
        now(queue.add(1, MAX_WEIGHT)).expect("room");
        let adding = queue.clone();
        let adder = std::thread::spawn(move || wait_until(adding.add(2, MAX_WEIGHT), None));
        assert_eq!(wait_until(queue.take(), None), Some(Some(1)));
        assert_eq!(wait_until(queue.take(), None), Some(Some(2)));
        adder.join().expect("no panic");
        assert!(now(queue.emptied()).is_some());
    }
}

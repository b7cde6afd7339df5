//! The one task of the background thread that looks after what no call uses: lanes, and their connections and its own.
//!
//! It never starts that thread. It sleeps without a timer while nothing needs a visit, and holds only weak references, so
//! it keeps nothing open. `net/idle.rs` decides what becomes of a connection.

use std::pin::pin;
use std::sync::{Arc, Weak};
use std::time::Instant;

use tokio::sync::Notify;

use super::clock;
use super::future::first;
use crate::common::mutex::Mutex;

/// Something that the caretaker visits.
pub trait Tended: Send + Sync {
    /// Returns when the next visit is due. One may come sooner, and `Caretaker::wake` asks for that.
    fn tend(&self, now: Instant) -> Option<Instant>;
}

#[derive(Default)]
pub struct Caretaker {
    tended: Mutex<Vec<Weak<dyn Tended>>>,
    woken: Notify,
}

impl Caretaker {
    /// Includes `new` in all later visits, until it is dropped.
    pub fn adopt<T: Tended + 'static>(&self, new: T) -> Arc<T> {
        let new = Arc::new(new);
        let mut tended = self.tended.lock();
        tended.retain(|other| other.strong_count() > 0);
        tended.push(Arc::<T>::downgrade(&new));
        new
    }

    /// Asks for a visit at once. That costs a thread switch, so it is not for every call.
    pub fn wake(&self) {
        self.woken.notify_one();
    }

    /// Runs until the background thread stops.
    pub(super) async fn run(self: Arc<Caretaker>) {
        loop {
            match self.visit_all() {
                Some(due_at) => _ = first(pin!(self.woken.notified()), pin!(clock::sleep_until(due_at))).await,
                None => self.woken.notified().await,
            }
        }
    }

    /// Returns when the next visit is due.
    fn visit_all(&self) -> Option<Instant> {
        let tended: Vec<_> = self.tended.lock().iter().filter_map(Weak::upgrade).collect();
        let now = clock::read();
        tended.iter().filter_map(|one| one.tend(now)).min()
    }
}

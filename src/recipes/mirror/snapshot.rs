//! The state of a mirror at one moment, and how readers get the latest one without sharing a cache line.
//!
//! A reader locks one of many views, which caches a reference to the snapshot, and moves on to the next view if that one
//! is busy. So threads spread out, and neither they nor the writer wait for a read.

use std::cell::Cell;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use bytes::Bytes;
use tokio::sync::Notify;

use super::tree::{Record, Tree};
use crate::common::error::Error;
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::v3::watch::commits::{Commits, Moment};

const CACHED_VIEWS: usize = 64;

/// Allocators serve blocks up to this size from a cache of the thread, so a copy is cheaper than a shared reference.
const MAX_COPIED: usize = 1024;

thread_local! {
    /// The view that this thread tries first, in any mirror.
    static PREFERRED_VIEW: Cell<usize> = const { Cell::new(0) };
}

#[derive(Clone, Default)]
pub struct Snapshot {
    pub tree: Tree,
    /// 0 before the first state.
    pub revision: i64,
    /// No key has changed after this revision.
    pub last_change: i64,
    /// A read has shown that the tree has the keys of this revision, whatever events up to it are still to come.
    pub compared: i64,
    /// The tree has all that the cluster had committed at this time. `commits` may know a later one.
    pub confirmed_at: Option<Moment>,
    /// The quorum reads of the stream whose history the tree belongs to.
    pub commits: Option<Arc<Commits>>,
    /// How many states came from another cluster than the one before.
    pub replacements: usize,
    pub link: Link,
    /// How many errors have ended the waiting calls, and the last of them.
    pub refusals: usize,
    pub refusal: Option<Arc<Error>>,
}

/// Whether the mirror follows etcd.
#[derive(Clone, Default)]
pub enum Link {
    /// It waits for a state, or for etcd to accept the watch.
    #[default]
    Connecting,
    Following,
    Failed(Arc<Error>),
}

impl Snapshot {
    /// The last time at which the tree is known to have had all that the cluster had committed.
    pub fn current_at(&self) -> Option<Moment> {
        self.confirmed_at.max(self.commits.as_ref().and_then(|commits| commits.current_at(self.revision)))
    }

    pub fn set_commits(&mut self, commits: Option<Arc<Commits>>) {
        (self.confirmed_at, self.commits) = (self.current_at(), commits);
    }

    pub fn is_refused(&self) -> bool {
        matches!(&self.link, Link::Failed(error) if error.status() == Status::Api)
    }

    pub fn add_refusal(&mut self, error: &Arc<Error>) {
        self.refusals = self.refusals.wrapping_add(1);
        self.refusal = Some(error.clone());
    }
}

/// A reader's exclusive reference to a snapshot.
pub struct View {
    pub snapshot: Arc<Snapshot>,
    pub buffers: Buffers,
    generation: usize,
}

/// Makes the buffers of responses with one key.
#[derive(Default)]
pub struct Buffers {
    /// Has a reference count of its own, so that threads that read the same large value do not contend.
    last_shared: Bytes,
}

impl Buffers {
    pub fn of(&mut self, record: &Record) -> Bytes {
        if record.buffer().len() <= MAX_COPIED {
            return Bytes::copy_from_slice(record.buffer());
        }
        if self.last_shared.as_ptr() != record.buffer().as_ptr() {
            self.last_shared = record.share();
        }
        self.last_shared.clone()
    }
}

/// Aligned to two cache lines, which processors fetch in pairs.
#[derive(Default)]
#[repr(align(128))]
struct CachedView(Mutex<Option<View>>);

pub struct Snapshots {
    latest: Mutex<Arc<Snapshot>>,
    /// Changes together with `latest`, under its lock.
    generation: AtomicUsize,
    views: Vec<CachedView>,
    published: Notify,
}

impl Default for Snapshots {
    fn default() -> Snapshots {
        Snapshots {
            latest: Mutex::default(),
            generation: AtomicUsize::new(0),
            views: std::iter::repeat_with(CachedView::default).take(CACHED_VIEWS).collect(),
            published: Notify::new(),
        }
    }
}

impl Snapshots {
    pub fn latest(&self) -> Arc<Snapshot> {
        self.new_view().snapshot
    }

    #[inline(never)]
    fn new_view(&self) -> View {
        let latest = self.latest.lock();
        let generation = self.generation.load(Ordering::SeqCst);
        View { snapshot: latest.clone(), buffers: Buffers::default(), generation }
    }

    /// Passes the latest snapshot to `reader`.
    pub fn read<T>(&self, reader: impl FnOnce(&mut View) -> T) -> T {
        let mut cached = PREFERRED_VIEW.with(|preferred| {
            (0..CACHED_VIEWS).find_map(|_| {
                let cached = self.views.get(preferred.get())?.0.try_lock();
                if cached.is_none() {
                    preferred.set((preferred.get() + 1) % CACHED_VIEWS);
                }
                cached
            })
        });
        let mut uncached = None;
        let view = match cached.as_deref_mut().unwrap_or(&mut uncached) {
            Some(view) if view.generation == self.generation.load(Ordering::SeqCst) => view,
            stale => stale.insert(self.new_view()),
        };
        reader(view)
    }

    /// Publishes a changed copy of the latest snapshot. Only the mirror's task calls this.
    pub fn publish(&self, change: &dyn Fn(&mut Snapshot)) {
        // Lives to the end, so that no tree is freed under a lock.
        let previous = self.latest();
        let mut next = previous.clone();
        change(Arc::make_mut(&mut next));
        {
            let mut latest = self.latest.lock();
            *latest = next;
            self.generation.fetch_add(1, Ordering::SeqCst);
        }
        self.published.notify_waiters();
        // An idle view must not keep deleted keys in memory. A busy one is cleared the next time.
        self.views.iter().filter_map(|cached| cached.0.try_lock()).for_each(|mut view| *view = None);
    }

    /// Returns the latest snapshot as soon as it meets `condition`.
    pub async fn wait_for(&self, condition: &(dyn Fn(&Snapshot) -> bool + Sync)) -> Arc<Snapshot> {
        loop {
            let published = self.published.notified();
            if let Some(latest) = Some(self.latest()).filter(|latest| condition(latest)) {
                return latest;
            }
            published.await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unfinished_reads_block_neither_the_writer_nor_more_readers_than_there_are_views() {
        fn read_and_publish(snapshots: &Snapshots, revision: i64) {
            snapshots.read(|view| {
                if revision < 2 * CACHED_VIEWS as i64 {
                    snapshots.publish(&|next| next.revision += 1);
                    read_and_publish(snapshots, revision + 1);
                }
                assert_eq!(view.snapshot.revision, revision);
            });
        }
        let snapshots = Snapshots::default();
        read_and_publish(&snapshots, 0);
        assert_eq!(snapshots.read(|view| view.snapshot.revision), 2 * CACHED_VIEWS as i64);
    }

    #[test]
    fn an_idle_view_does_not_keep_an_old_snapshot() {
        let snapshots = Snapshots::default();
        let old = snapshots.read(|view| Arc::downgrade(&view.snapshot));
        snapshots.publish(&|next| next.revision = 1);
        assert!(old.upgrade().is_none());
    }
}

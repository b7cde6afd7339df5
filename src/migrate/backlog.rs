//! Collects the source's events while the copy is busy, because v2 keeps only the last 1000.

use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, SyncSender};
use std::time::{Duration, Instant};

use super::calls::Calls;
use super::error::has_api_code;
use crate::client::watcher::keys::KeysWatcher;
use crate::cluster::retry::is_transient;
use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;
use crate::rt::callback::target::CallbackTarget;
use crate::rt::clock;
use crate::types::keys::WatchOptions;
use crate::types::response::Response;

/// While the destination is down, events beyond this size are dropped, and a new pass makes up for them.
const MAX_BYTES: usize = 512 << 20;
const OVERHEAD_BYTES: usize = 1024;

/// How long `take` waits for an event. The follower then looks at its TTLs, and whether it should stop.
const WAIT: Duration = Duration::from_millis(100);

const HISTORY_CLEARED: i32 = 401;

pub struct Change {
    /// The name of the tree that is watched.
    pub tree: Arc<str>,
    pub event: Response,
    pub received_at: Instant,
}

/// What has arrived since the last `take`.
#[derive(Default)]
pub struct Changes {
    pub changes: Vec<Change>,
    /// The first error of an outage, which the watches outlast.
    pub outage: Option<Error>,
    /// Set if no more will come.
    pub end: Option<End>,
}

#[derive(Clone)]
pub enum End {
    /// Later events are lost.
    Gap,
    Failed(Error),
}

#[derive(Default)]
struct Inbox {
    arrived: Changes,
    bytes: usize,
    is_in_outage: bool,
}

impl Inbox {
    fn receive(&mut self, result: Result<Change>) {
        if self.arrived.end.is_some() {
            return;
        }
        match result {
            Ok(change) => {
                self.bytes += OVERHEAD_BYTES + change.event.weight();
                self.arrived.changes.push(change);
                self.is_in_outage = false;
                if self.bytes > MAX_BYTES {
                    self.arrived.end = Some(End::Gap);
                }
            }
            Err(error) if has_api_code(&error, HISTORY_CLEARED) => self.arrived.end = Some(End::Gap),
            Err(error) if !is_transient(&error) => self.arrived.end = Some(End::Failed(error)),
            Err(_) if self.is_in_outage => {}
            Err(error) => {
                self.arrived.outage = Some(error);
                self.is_in_outage = true;
            }
        }
    }

    /// The end stays, so that no event after a gap is taken.
    fn take(&mut self) -> Changes {
        let rest = Changes { end: self.arrived.end.clone(), ..Changes::default() };
        self.bytes = 0;
        std::mem::replace(&mut self.arrived, rest)
    }
}

pub struct Backlog {
    inbox: Arc<Mutex<Inbox>>,
    bell: SyncSender<()>,
    arrival: Receiver<()>,
    watchers: Vec<Arc<KeysWatcher>>,
}

impl Backlog {
    pub fn new() -> Backlog {
        let (bell, arrival) = mpsc::sync_channel(1);
        Backlog { inbox: Arc::default(), bell, arrival, watchers: Vec::new() }
    }

    pub fn watch(&mut self, source: Calls<'_>, tree: &str, after_index: u64) -> Result<()> {
        let client = source.client();
        let options = WatchOptions { after_index, recursive: true, ..WatchOptions::default() };
        let watcher = Arc::new(KeysWatcher::new(client.clone(), if tree.is_empty() { "/" } else { tree }, options)?);
        self.watchers.push(watcher.clone());
        let reader = watcher.clone();
        let inbox = self.inbox.clone();
        let bell = self.bell.clone();
        let tree: Arc<str> = tree.into();
        watcher.start(CallbackTarget::new(None, client.callbacks().clone()), move |arrival: Result<()>| {
            let event = arrival.and_then(|()| take_event(&reader));
            inbox.lock().receive(event.map(|event| Change { tree: tree.clone(), event, received_at: clock::now() }));
            // If the bell has rung already, that serves.
            _ = bell.try_send(());
            None
        })
    }

    /// Waits for a moment if nothing has arrived.
    pub fn take(&self) -> Changes {
        _ = self.arrival.recv_timeout(WAIT);
        self.inbox.lock().take()
    }
}

fn take_event(watcher: &KeysWatcher) -> Result<Response> {
    let mut taken = Response::default();
    watcher.take(&mut |event| {
        taken = std::mem::take(event);
        Ok(())
    })?;
    Ok(taken)
}

impl Drop for Backlog {
    fn drop(&mut self) {
        for watcher in &self.watchers {
            watcher.end();
        }
    }
}

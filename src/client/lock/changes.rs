//! A watch that tells its reader when to read again, and that outlasts outages and compactions.

use std::time::Duration;

use crate::client::dispatcher::Dispatcher;
use crate::client::session::Reconnects;
use crate::common::error::Result;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::BoxFuture;
use crate::types::kv::range::KeyRange;
use crate::types::kv::watch::WatchSettings;
use crate::v3::Api;
use crate::v3::watch::kv_watch::{KvWatch, Update};

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Change {
    /// etcd has sent an event.
    Certain,
    /// The watch may have missed one.
    Possible,
    /// The watch has started again, perhaps on a cluster that was restored.
    Reconnected,
}

pub struct Changes {
    api: Api,
    range: KeyRange<'static>,
    settings: WatchSettings,
    follower: KvWatch,
    /// Whether the watch begins at a revision that etcd has not told yet.
    is_starting: bool,
    reconnects: Reconnects,
}

impl Changes {
    /// Without `after_revision` the watch begins now, which may cost the reader a second read. In return events come at
    /// once: etcd serves a watch that begins in the past from a timer of 100 ms.
    pub fn new(dispatcher: &Dispatcher, range: KeyRange<'_>, settings: WatchSettings) -> Result<Box<Changes>> {
        let api = dispatcher.v3().with_context(None);
        let follower = KvWatch::new(&api, &range, settings)?;
        let range = range.try_to_owned()?;
        let is_starting = settings.after_revision == 0;
        let reconnects = Reconnects::since(clock::uptime());
        Ok(Box::new(Changes { api, range, settings, follower, is_starting, reconnects }))
    }

    pub fn deletions(dispatcher: &Dispatcher, key: &[u8], after_revision: i64) -> Result<Box<Changes>> {
        let settings = WatchSettings { after_revision, skip_puts: true, ..WatchSettings::default() };
        Changes::new(dispatcher, KeyRange::single(key)?, settings)
    }

    /// For a watch that continues from a request, which was sent at this uptime.
    pub fn asked_at(mut self: Box<Changes>, uptime: Duration) -> Box<Changes> {
        self.reconnects = Reconnects::since(uptime);
        self
    }

    /// Waits until a read that saw `revision` may be out of date. Safe to cancel.
    pub fn after(&mut self, revision: i64) -> BoxFuture<'_, Change> {
        Box::pin(async move {
            loop {
                match self.follower.next().await {
                    Ok(Update::Events(events)) if events.iter().any(|event| event.entry.mod_revision > revision) => {
                        return Change::Certain;
                    }
                    // A lower revision can be that of a cluster that was restored from an older copy.
                    Ok(Update::Events(_)) => return Change::Possible,
                    Ok(Update::Created(start)) => {
                        let has_reconnected = self.reconnects.on_created();
                        if std::mem::take(&mut self.is_starting) && start != revision {
                            return Change::Possible;
                        }
                        if has_reconnected {
                            return Change::Reconnected;
                        }
                    }
                    Ok(_) => {}
                    Err(error) if error.status() == Status::Cluster => {}
                    // If etcd refuses the watch, the read reports why.
                    Err(_) => {
                        self.restart_if_ended();
                        return Change::Possible;
                    }
                }
            }
        })
    }

    fn restart_if_ended(&mut self) {
        let from_now = WatchSettings { after_revision: 0, ..self.settings };
        if self.follower.has_ended()
            && let Ok(follower) = KvWatch::new(&self.api, &self.range, from_now)
        {
            (self.follower, self.is_starting) = (follower, true);
        }
    }
}

//! The requests of locks, and the watch that tells them when to read again. Both outlast outages. The futures are
//! boxed, so that a waiter is small.

use std::time::Duration;

use tokio::sync::SemaphorePermit;

use crate::cluster::call::unless_interrupted;
use crate::cluster::retry::Retries;
use crate::common::error::{Outcome, Result};
use crate::common::key_value::KeyValue;
use crate::common::status::Status;
use crate::recipes::request::{Reconnects, repeat, with_timeout};
use crate::rt::clock;
use crate::rt::future::BoxFuture;
use crate::types::kv::KvCall;
use crate::types::kv::options::WatchSettings;
use crate::types::kv::range::KeyRange;
use crate::types::kv::response::KvResponse;
use crate::v3::kv::KvRequest;
use crate::v3::watch::kv_watch::{KvWatch, Update};
use crate::v3::{Api, kv};

type Reply<'a> = BoxFuture<'a, Result<Box<KvResponse>>>;

/// Every request of a lock passes here, and gets the request timeout. A write must be one that does no harm twice. Also
/// returns whether another copy of it may have been applied, or may still be.
pub fn send_traced<'a>(api: &'a Api, call: &'a KvCall<'_>) -> BoxFuture<'a, Result<(Box<KvResponse>, bool)>> {
    Box::pin(async move {
        let request = &KvRequest::new(call, &api.config().namespace)?.repeatable();
        let answered = with_timeout(api, |api| async move { repeat(&api, request).await }).await?;
        Ok((answered.response.try_into()?, answered.outcome != Outcome::NotApplied))
    })
}

pub fn send<'a>(api: &'a Api, call: &'a KvCall<'_>) -> Reply<'a> {
    Box::pin(async move { Ok(send_traced(api, call).await?.0) })
}

/// For a write that must not be repeated.
pub fn send_once<'a>(api: &'a Api, call: &'a KvCall<'_>) -> Reply<'a> {
    Box::pin(async move {
        let request = &KvRequest::new(call, &api.config().namespace)?;
        with_timeout(api, |api| async move { kv::run(&api, request).await }).await
    })
}

/// For work that has no place in the client's admission, and of which thousands can become due at once.
pub fn send_limited<'a>(api: &'a Api, call: &'a KvCall<'_>) -> Reply<'a> {
    Box::pin(async move {
        let _permit = permit(api).await?;
        send(api, call).await
    })
}

pub async fn permit(api: &Api) -> Result<Option<SemaphorePermit<'_>>> {
    let mut permit = None;
    wait(api, Box::pin(async { permit = api.state.locks.requests.acquire().await.ok() })).await?;
    Ok(permit)
}

/// So that a waiter keeps its place during an outage.
pub fn read_until_answered<'a>(api: &'a Api, call: &'a KvCall<'_>) -> Reply<'a> {
    let send =
        move |caller| -> Reply<'a> { Box::pin(async move { send_limited(&api.with_caller(caller), call).await }) };
    Box::pin(async move { Ok(Retries::until_answered().run(&api.caller, &send).await?.0) })
}

/// Waits for `future`, unless the call's context ends or the client is closed first.
pub fn wait<'a>(api: &'a Api, future: BoxFuture<'a, ()>) -> BoxFuture<'a, Result<()>> {
    Box::pin(async {
        // After a panic, every new watch may end at once, and its reader would spin.
        api.cluster().poison.check()?;
        unless_interrupted(api.caller.context.as_ref(), &api.cluster().closed, future).await
    })
}

/// The key-value that an operation of a transaction found.
pub fn found(response: &KvResponse, operation: usize) -> Option<KeyValue> {
    let entry = *response.root.parts.get(operation)?.entries.first()?;
    Some(KeyValue { buffer: response.buffer.clone(), entry })
}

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
    watch: KvWatch,
    /// Whether the watch begins at a revision that etcd has not told yet.
    is_starting: bool,
    reconnects: Reconnects,
}

impl Changes {
    /// Without `after_revision` the watch begins now, which may cost the reader a second read. In return events come at
    /// once: etcd serves a watch that begins in the past from a timer of 100 ms.
    pub fn new(api: &Api, range: KeyRange<'_>, settings: WatchSettings) -> Result<Box<Changes>> {
        let api = api.with_context(None);
        let watch = KvWatch::new(&api, &range, settings)?;
        let range = range.try_to_owned()?;
        let is_starting = settings.after_revision == 0;
        let reconnects = Reconnects::since(clock::uptime());
        Ok(Box::new(Changes { api, range, settings, watch, is_starting, reconnects }))
    }

    pub fn deletions(api: &Api, key: &[u8], after_revision: i64) -> Result<Box<Changes>> {
        let settings = WatchSettings { after_revision, skip_puts: true, ..WatchSettings::default() };
        Changes::new(api, KeyRange::single(key)?, settings)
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
                match self.watch.next().await {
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
                        if self.watch.has_ended() {
                            self.restart_after(0);
                        }
                        return Change::Possible;
                    }
                }
            }
        })
    }

    /// Replaces the watch by one of the changes after this revision, or from now on (0). Without memory it keeps the old one.
    pub fn restart_after(&mut self, after_revision: i64) {
        if let Ok(watch) = KvWatch::new(&self.api, &self.range, WatchSettings { after_revision, ..self.settings }) {
            (self.watch, self.is_starting) = (watch, after_revision == 0);
        }
    }
}

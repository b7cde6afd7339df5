//! The background task of a registration. It writes the key, then waits until the key changes, the session is lost, the
//! watch reconnects or the application asks, and starts over.
//!
//! Every write but the first compares the mod revision, so that it never replaces what another program has written.

use std::fmt::Display;
use std::pin::pin;
use std::sync::Arc;

use bytes::Bytes;

use super::{Registration, closed, overwritten};
use crate::cluster::call::unless_interrupted;
use crate::cluster::retry::{TRY_TIMEOUT, is_outage};
use crate::cluster::state_log::{StateLog, Trouble};
use crate::common::backoff::pauses;
use crate::common::error::{Error, Outcome, Quoted, Result};
use crate::common::key_value::KeyValue;
use crate::common::log::Log;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::recipes::request::Reconnects;
use crate::recipes::session::{Session, Source};
use crate::rt::clock;
use crate::rt::context::Context;
use crate::rt::future::{BoxFuture, first};
use crate::rt::ownership::{End, Loss};
use crate::rt::wait_group::OwnedWaitGuard;
use crate::types::kv::operation::Operation;
use crate::types::kv::options::{PutOptions, WatchSettings};
use crate::types::kv::range::KeyRange;
use crate::v3::Api;
use crate::v3::lease::is_not_found;
use crate::v3::refusal_code::RefusalCode;
use crate::v3::watch::kv_watch::{KvWatch, Update};

/// The current session, and a lost one whose lease may still hold the key.
const MAX_SESSIONS: usize = 2;

pub struct Task {
    registration: Arc<Registration>,
    api: Api,
    /// The key as it was last seen, or None if it was missing.
    stored: Option<Stored>,
    /// Watches the key from `stored` on.
    watch: Option<KvWatch>,
    reconnects: Reconnects,
    /// Whether etcd has the key.
    state_log: StateLog,
    /// Whether etcd accepts the watch. A user may be allowed to write the key and not to read it.
    watch_log: StateLog,
    /// The last lease whose loss was logged.
    lost_lease: i64,
    _running: OwnedWaitGuard,
}

struct Stored {
    revision: i64,
    lease: i64,
    value: Bytes,
}

/// However the task ends, no call is left waiting for it.
impl Drop for Task {
    fn drop(&mut self) {
        self.registration.stop();
    }
}

impl Task {
    pub fn new(registration: Arc<Registration>, api: Api, running: OwnedWaitGuard) -> Task {
        let reconnects = Reconnects::since(clock::uptime());
        let (stored, watch, state_log, watch_log, lost_lease) = Default::default();
        Task { registration, api, stored, watch, reconnects, state_log, watch_log, lost_lease, _running: running }
    }

    pub async fn run(mut self) {
        let (registration, mut pauses) = (self.registration.clone(), pauses::LEASE);
        let (pacing, closing) = (&registration.client.state.registrations, &registration.client.cluster.closed);
        while registration.client.ensure_open().is_ok()
            && let Ok(permit) = unless_interrupted(Some(&registration.active), closing, pacing.permit()).await
        {
            let (asked, value) = {
                let state = registration.state.lock();
                (state.asked, state.value.clone())
            };
            let (context, idle): (Context, BoxFuture<'_, ()>) = match self.ensure_stored(value).await {
                Ok(context) => {
                    pauses.reset();
                    pacing.on_success();
                    self.confirm(asked);
                    (context, Box::pin(self.wait_for_change()))
                }
                Err(error) => {
                    let pause: BoxFuture<'_, ()> = if is_outage(&error) || error.status() == Status::DeadlineExceeded {
                        Box::pin(pacing.wait_in_outage())
                    } else if RefusalCode::RequestTooLarge.is_in(&error) {
                        // Only another value helps.
                        Box::pin(std::future::pending())
                    } else {
                        Box::pin(clock::sleep(pauses.next_pause()))
                    };
                    self.report(asked, error);
                    (registration.active.clone(), pause)
                }
            };
            drop(permit);
            registration.answered.notify_waiters();
            let new_request = async {
                while registration.state.lock().asked == asked {
                    registration.asked.notified().await;
                }
            };
            let _ = unless_interrupted(Some(&context), closing, first(pin!(idle), pin!(new_request))).await;
        }
    }

    fn confirm(&self, asked: u64) {
        self.state_log.recover(self.log(), format_args!("registration {} is in etcd again", self.name()));
        let mut state = self.registration.state.lock();
        (state.confirmed, state.failure) = (asked, None);
        if state.sessions.len() == MAX_SESSIONS {
            state.sessions.remove(0);
        }
    }

    fn report(&self, asked: u64, error: Error) {
        if !matches!(error.status(), Status::Canceled | Status::Closed) {
            // `session` logs the loss of a lease.
            if error.status() != Status::LeaseLost {
                self.log_failure(Trouble::of(&error), "cannot confirm its key", &error);
            }
            self.registration.state.lock().failure = Some((asked, error));
        }
    }

    fn log(&self) -> &Log {
        &self.api.config().log
    }

    fn name(&self) -> Quoted<'_> {
        Quoted(&self.registration.key)
    }

    fn log_failure(&self, trouble: Trouble, state: &str, cause: &dyn Display) {
        self.state_log.fail(self.log(), trouble, format_args!("registration {} {state}: {cause}", self.name()));
    }

    /// An outage is left to the lines of the endpoints, because the key stays for as long as its lease.
    fn log_watch_failure(&self, error: &Error) {
        if !is_outage(error) && !error.status().is_interruption() {
            let (name, trouble) = (self.name(), Trouble::of(error));
            self.watch_log.fail(self.log(), trouble, format_args!("registration {name} cannot watch its key: {error}"));
        }
    }

    fn api_for(&self, context: &Context) -> Api {
        let timeout = self.api.config().request_timeout.unwrap_or(TRY_TIMEOUT);
        self.api.with_context(Some(Context::for_call(Some(context), Some(timeout))))
    }

    /// Makes sure that etcd has the key. Returns a context that ends with its session or with the registration.
    async fn ensure_stored(&mut self, value: Bytes) -> Result<Context> {
        let session = self.session().await?;
        let (lease, context) = (session.lease(), session.ownership().kept_context(Some(&self.registration.active)));
        let api = self.api_for(&context);
        if self.has(lease, &value) {
            match self.registration.read(&api).await {
                // The user may write the key but not read it.
                Err(error) if error.status() == Status::Api => {}
                found => self.observe(found?)?,
            }
        }
        while !self.has(lease, &value) {
            match self.put(&api, lease, &value).await {
                Err(error) if error.status() == Status::Condition => self.observe(error.key_value().cloned())?,
                Err(error) if is_not_found(&error) => {
                    reach(Branch::RegistrationLosesItsLease);
                    session.ownership().end(End::Lost(Loss::LeaseGone));
                    return Err(Error::new(Status::LeaseLost, "its lease has ended, so it takes a new one"));
                }
                result => result?,
            }
        }
        self.registration.state.lock().writes.revision = self.revision();
        Ok(context)
    }

    fn has(&self, lease: i64, value: &Bytes) -> bool {
        self.stored.as_ref().is_some_and(|stored| stored.lease == lease && stored.value == value)
    }

    fn revision(&self) -> i64 {
        self.stored.as_ref().map_or(0, |stored| stored.revision)
    }

    /// The current session, or a new one if that was lost.
    async fn session(&mut self) -> Result<Arc<Session>> {
        let registration = &self.registration;
        let current = registration.state.lock().sessions.last().cloned();
        if let Some(session) = current {
            let Some(end) = session.ownership().ended() else { return Ok(session) };
            if let Some(loss) = end.loss().filter(|_| self.lost_lease != session.lease()) {
                self.lost_lease = session.lease();
                self.log_failure(Trouble::Loss, "has lost its lease, and takes a new one", &loss.cause());
            }
        }
        let api = self.api_for(&registration.active);
        let session =
            Box::pin(Session::open(registration.client.clone(), api, Source::Grant { ttl_ms: registration.ttl_ms }))
                .await?;
        let mut state = registration.state.lock();
        state.check_active()?;
        if state.sessions.len() == MAX_SESSIONS {
            state.sessions.remove(0);
        }
        state.sessions.push(session.clone());
        Ok(session)
    }

    async fn put(&mut self, api: &Api, lease: i64, value: &Bytes) -> Result<()> {
        let registration = &self.registration;
        let prev_revision = (registration.state.lock().writes.revision != 0).then(|| self.revision());
        let options = PutOptions { lease, prev_revision, ..PutOptions::default() };
        let put = registration.send(api, Operation::put(&registration.key, value, Some(&options))?)?;
        let is_new = registration.state.lock().writes.add(lease, value);
        let (asked_at, result) = (clock::uptime(), put.await);
        // A comparison also fails when another copy of this write was quicker.
        if is_new
            && result
                .as_ref()
                .is_err_and(|error| error.outcome() == Outcome::NotApplied && error.status() != Status::Condition)
        {
            registration.state.lock().writes.remove_last();
        }
        self.stored = Some(Stored { revision: result?.root.revision, lease, value: value.clone() });
        (self.watch, self.reconnects) = (None, Reconnects::since(asked_at));
        Ok(())
    }

    /// Records what etcd has. Ends the registration and fails if another program has written it.
    fn observe(&mut self, found: Option<KeyValue>) -> Result<()> {
        if let Some(foreign) =
            found.clone().filter(|found| self.registration.state.lock().writes.is_overwritten_by(found))
        {
            let reason = overwritten(foreign);
            self.log_failure(Trouble::of(&reason), "has ended", &reason);
            self.registration.end(reason)?;
            return Err(closed());
        }
        if found.is_none() && self.stored.is_some() && !self.state_log.is_failing() {
            self.log_failure(Trouble::MissingKey, "writes its key again", &"it is gone from etcd");
        }
        self.stored = found.map(|KeyValue { buffer, entry }| Stored {
            revision: entry.mod_revision,
            lease: entry.lease,
            value: buffer.slice_ref(entry.value.of(&buffer)),
        });
        Ok(())
    }

    /// Returns when the key may need a write, or the registration has ended.
    async fn wait_for_change(&mut self) {
        let events = loop {
            match self.next_update().await {
                Ok(Update::Events(events)) => break events,
                Ok(Update::Created(_)) => {
                    self.watch_log
                        .recover(self.log(), format_args!("registration {} watches its key again", self.name()));
                    if self.reconnects.on_created() {
                        return;
                    }
                }
                Ok(_) => {}
                Err(error) => {
                    self.log_watch_failure(&error);
                    if self.watch.as_ref().is_none_or(KvWatch::has_ended) {
                        self.watch = None;
                        return clock::sleep(TRY_TIMEOUT).await;
                    }
                }
            }
        };
        if events.is_state {
            self.stored = None;
        }
        for event in events.iter() {
            let found = (!event.is_delete).then(|| KeyValue { buffer: event.buffer.clone(), entry: *event.entry });
            if self.observe(found).is_err() {
                return;
            }
        }
    }

    async fn next_update(&mut self) -> Result<Update> {
        let settings = WatchSettings { after_revision: self.revision(), state: true, ..WatchSettings::default() };
        let watch = match self.watch.take() {
            Some(watch) => watch,
            None => KvWatch::new(&self.api, &KeyRange::single(&self.registration.key)?, settings)?,
        };
        Box::pin(self.watch.insert(watch).next()).await
    }
}

//! The task that keeps a client's watch stream open while there are watchers. It reconnects when the stream ends, at
//! another endpoint if necessary.
//!
//! The keeper does not restore the watches. Each watcher registers again from its own position, in
//! `kv_watch.rs` or `compat/watch/follower.rs`.

use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use super::connect::{OpenStream, StreamAttempt};
use super::refusals::Oversized;
use super::stream::Stream;
use super::stream_loop::{StreamEnd, StreamLoop};
use super::subscription::{Subscription, SubscriptionEnd, shortest_idle_timeout};
use crate::cluster::attempt_loop::run_attempts;
use crate::cluster::call_log::CallLog;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::failover::Limits;
use crate::cluster::watch::failures::Failures;
use crate::common::backoff::Backoff;
use crate::common::error::{Effect, Error, Result};
use crate::common::log::Level;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::grpc::status::Refusal;
use crate::rt;
use crate::rt::clock;
use crate::v3::Api;
use crate::v3::login::Login;
use crate::v3::maintenance::ABSENT_KEY;

/// The pauses between streams that make no progress. A watcher whose reader is waiting registers again at once.
const PAUSES: Backoff = Backoff::between(Duration::from_millis(50), Duration::from_secs(3));

/// Longer than a watcher pauses after an error.
const SETBACKS_LAST: Duration = Duration::from_secs(5);

/// A longer key might be too large for the member, and no other watcher must fail for that.
const MAX_PROBE_KEY_LEN: usize = 64 << 10;

/// The limit of new logins in a row without progress on a stream. One is enough unless users or roles are being
/// changed.
const MAX_LOGINS_IN_A_ROW: u32 = 3;

pub struct Keeper {
    api: Api,
    /// The subscriptions that are not on a stream yet.
    waiting: Vec<Arc<Subscription>>,
    setbacks: Setbacks,
    /// Set if the last stream could not be opened because etcd refused the login.
    login_refusal: OnceLock<Refusal>,
    /// Set on a normal exit, after which another keeper may be running.
    has_ended: bool,
}

/// What went wrong with the last streams. It outlasts the keeper, which ends whenever all watchers are between subscriptions.
pub struct Setbacks {
    failures: Failures,
    pauses: Backoff,
    /// The login that a member rejected. `renewals` counts such rejections in a row.
    outdated: Option<Arc<Login>>,
    renewals: u32,
    /// See `Checks`.
    silent_streams: u32,
    oversized: Option<Oversized>,
    /// When the last keeper ended.
    left_at: Option<Instant>,
}

impl Default for Setbacks {
    fn default() -> Setbacks {
        let (failures, pauses) = (Failures::default(), PAUSES);
        Setbacks { failures, pauses, outdated: None, renewals: 0, silent_streams: 0, oversized: None, left_at: None }
    }
}

/// Adds a subscription to the stream, and starts a keeper if none is running.
pub fn register(api: &Api, subscription: Arc<Subscription>) {
    if api.state.watches.add(subscription) {
        rt::spawn(api.cluster().poison.guard(Keeper::new(api.clone()).run()));
    }
}

/// If the task ends early, no watcher is left waiting for it.
impl Drop for Keeper {
    fn drop(&mut self) {
        if !self.has_ended {
            self.waiting.extend(self.api.state.watches.abandon().added);
            self.waiting.iter().for_each(|subscription| subscription.end(SubscriptionEnd::Closed));
        }
    }
}

impl Keeper {
    fn new(api: Api) -> Keeper {
        let is_recent = |setbacks: &Setbacks| setbacks.left_at.is_some_and(|at| clock::since(at) < SETBACKS_LAST);
        let setbacks = api.state.watches.replace_setbacks(None).filter(is_recent).unwrap_or_default();
        Keeper { api, waiting: Vec::new(), setbacks, login_refusal: OnceLock::new(), has_ended: false }
    }

    async fn run(mut self) {
        loop {
            self.waiting.extend(self.api.state.watches.take().added);
            self.waiting.retain(|subscription| !subscription.is_released());
            self.setbacks.oversized.iter().for_each(|oversized| oversized.turn_away(&mut self.waiting));
            if self.waiting.is_empty() {
                self.has_ended = self.api.state.watches.try_stop_keeper();
                if self.has_ended {
                    let setbacks = Setbacks { left_at: Some(clock::read()), ..std::mem::take(&mut self.setbacks) };
                    self.api.state.watches.replace_setbacks(Some(setbacks));
                    return;
                }
                continue;
            }
            let ending = match self.stream_once().await {
                Ok(true) => continue,
                Ok(false) => None,
                Err(error) => Some(match self.login_refusal.take() {
                    Some(refusal) => SubscriptionEnd::Refused(Arc::new((refusal, error))),
                    None => SubscriptionEnd::Failed(Arc::new(error)),
                }),
            };
            if let Some(ending) = ending {
                self.setbacks.failures.clear();
                self.waiting.drain(..).for_each(|waiting| waiting.end(ending.clone()));
            }
            clock::sleep(self.setbacks.pauses.next_pause()).await;
        }
    }

    /// Opens one stream and serves it until it ends. Returns whether the next may be opened at once, or an error if
    /// every endpoint has failed.
    async fn stream_once(&mut self) -> Result<bool> {
        let (open, endpoint) = Box::pin(self.open()).await?;
        // Opening consumed the notification for the subscriptions added meanwhile, so take them now.
        self.waiting.extend(self.api.state.watches.take().added);
        let mut stream = Stream::new(open, endpoint, self.setbacks.renewals < MAX_LOGINS_IN_A_ROW);
        let (ended, progressed, was_trusted) = {
            let Setbacks { silent_streams, oversized, .. } = &mut self.setbacks;
            let mut stream_loop = StreamLoop::new(&self.api, &mut stream, *silent_streams, oversized.as_ref());
            let ended = stream_loop.serve(std::mem::take(&mut self.waiting)).await;
            *silent_streams = stream_loop.checks.silent_streams;
            (ended, stream_loop.has_progressed(), stream_loop.was_trusted())
        };
        if was_trusted {
            self.setbacks.failures.clear();
        }
        if progressed {
            self.setbacks.pauses.reset();
            self.setbacks.renewals = 0;
        }
        if matches!(ended, StreamEnd::Broken(_) | StreamEnd::Distrusted(_)) {
            self.api.cluster().metrics.watch_reconnects.add(1);
            // The next member may have another limit.
            self.setbacks.oversized = None;
        }
        if matches!(ended, StreamEnd::Distrusted(_)) {
            // A NAT that has forgotten this connection has probably also forgotten the one for logins and reads.
            self.api.caller.pool.channels().forget(&stream.open.grpc.target.origin);
        }
        if matches!(ended, StreamEnd::Distrusted(_)) || (matches!(ended, StreamEnd::Broken(_)) && !progressed) {
            stream.open.grpc.leave_address();
        }
        let endpoint = stream.endpoint.clone();
        let failed = match ended {
            StreamEnd::Unneeded => return Ok(true),
            StreamEnd::OutdatedLogin => {
                reach(Branch::WatchLoginIsOutdated);
                self.setbacks.outdated = stream.open.grpc.login.clone();
                self.setbacks.renewals += 1;
                Ok(())
            }
            StreamEnd::Oversized(oversized) => {
                self.setbacks.oversized = Some(oversized);
                Ok(())
            }
            StreamEnd::Broken(error) if progressed => {
                self.log(&error);
                Ok(())
            }
            // A single endpoint may lead to several members, so the next connection may reach another one.
            StreamEnd::Distrusted(error) if was_trusted && self.api.cluster().ring.current().list().len() == 1 => {
                self.log(&error);
                Ok(())
            }
            StreamEnd::Broken(error) | StreamEnd::Distrusted(error) => self.fail_over(error, &endpoint),
        };
        stream.end(&match &failed {
            Ok(()) => SubscriptionEnd::Interrupted,
            Err(error) => SubscriptionEnd::Failed(Arc::new(error.clone())),
        });
        failed.map(|()| progressed)
    }

    async fn open(&mut self) -> Result<(OpenStream, Arc<Endpoint>)> {
        let config = self.api.config();
        let idle_timeout = shortest_idle_timeout(self.waiting.iter());
        let outdated = self.setbacks.outdated.take();
        let mut keys = self.waiting.iter().map(|waiting| &waiting.keys.start);
        let key = keys.find(|key| key.len() <= MAX_PROBE_KEY_LEN).cloned().unwrap_or(ABSENT_KEY.into());
        let (api, login_refusal) = (&self.api, &self.login_refusal);
        let attempt = StreamAttempt { api, idle_timeout, key: &key, outdated: outdated.as_ref(), login_refusal };
        let connect_timeout = [config.connect_timeout, idle_timeout].into_iter().flatten().min();
        let limits = Limits { deadline: None, header_timeout: None, connect_timeout, may_hedge: false };
        let endpoints = self.api.cluster().ring.current();
        let mut call_log = CallLog::new(Effect::Read);
        let opened = run_attempts(&attempt, None, &mut endpoints.round(), &limits, &mut call_log, &config.log).await?;
        call_log.take_errors(Status::Timeout, "").into_iter().for_each(|error| self.setbacks.failures.record(error));
        Ok(opened)
    }

    fn log(&self, error: &Error) {
        self.api.config().log.write(Level::Warn, &format!("watch stream: {}", error.message()));
    }

    fn fail_over(&mut self, error: Error, endpoint: &Arc<Endpoint>) -> Result<()> {
        self.log(&error);
        self.setbacks.failures.fail_over(self.api.cluster(), error, endpoint)
    }
}

//! The task that keeps the watch stream of a client open somewhere in the cluster, for as long as there are watchers.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::connect::{OpenStream, StreamAttempt};
use super::serving::{Serving, StreamEnd, shortest};
use super::slot::{SlotEnd, WatchSlot};
use super::stream::Stream;
use crate::cluster::attempts::run_attempts;
use crate::cluster::call_log::CallLog;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::failover::Limits;
use crate::cluster::watch::failures::Failures;
use crate::common::backoff::Backoff;
use crate::common::error::{Effect, Error, Result};
use crate::common::log::Level;
use crate::common::status::Status;
use crate::net::grpc::status::Refusal;
use crate::rt;
use crate::rt::clock;
use crate::v3::Api;
use crate::v3::login::Login;

/// Between streams that lead nowhere. Watchers whose reader waits come back at once.
const PAUSES: Backoff = Backoff::between(Duration::from_millis(50), Duration::from_secs(1));

/// Logins without a stream between them that was worth it. One is enough, unless users and roles are being changed.
const MOST_RENEWALS: u32 = 3;

pub struct Keeper {
    api: Api,
    /// Those that have no place on a stream.
    waiting: Vec<Arc<WatchSlot>>,
    failures: Failures,
    pauses: Backoff,
    /// The login that a member did not know any more, and how often that happened in a row.
    outdated: Option<Arc<Login>>,
    renewals: u32,
    /// Set if the last stream could not be opened because etcd refused the login.
    login_refusal: OnceLock<Refusal>,
    /// Another one may have taken its place.
    has_ended: bool,
}

/// Gives a watcher its place on the stream, and opens one where there is none.
pub fn register(api: &Api, registration: Arc<WatchSlot>) {
    if api.state.watches.add(registration) {
        rt::spawn(api.cluster().poison.guard(Keeper::new(api.clone()).keep()));
    }
}

/// Whatever ends the task before its time, no watcher is left waiting for it.
impl Drop for Keeper {
    fn drop(&mut self) {
        if !self.has_ended {
            self.waiting.extend(self.api.state.watches.abandon().come);
            self.waiting.iter().for_each(|registration| registration.end(SlotEnd::Over));
        }
    }
}

impl Keeper {
    fn new(api: Api) -> Keeper {
        Keeper {
            api,
            waiting: Vec::new(),
            failures: Failures::default(),
            pauses: PAUSES,
            outdated: None,
            renewals: 0,
            login_refusal: OnceLock::new(),
            has_ended: false,
        }
    }

    async fn keep(mut self) {
        loop {
            self.waiting.extend(self.api.state.watches.take().come);
            self.waiting.retain(|registration| !registration.is_left());
            if self.waiting.is_empty() {
                self.has_ended = self.api.state.watches.end_where_nobody_comes();
                if self.has_ended {
                    return;
                }
                continue;
            }
            let told = match self.stream_once().await {
                Ok(true) => continue,
                Ok(false) => None,
                Err(error) => Some(match self.login_refusal.take() {
                    Some(refusal) => SlotEnd::Refused(Arc::new((refusal, error))),
                    None => SlotEnd::Failed(Arc::new(error)),
                }),
            };
            if let Some(ending) = told {
                self.failures.clear();
                self.waiting.drain(..).for_each(|waiting| waiting.end(ending.clone()));
            }
            clock::sleep(self.pauses.next_pause()).await;
        }
    }

    /// One stream, from its opening to its end. Gives whether the next one may follow at once, or that every endpoint has failed.
    async fn stream_once(&mut self) -> Result<bool> {
        let (open, endpoint) = Box::pin(self.open()).await?;
        // The opening has heard of them, and nobody else would.
        self.waiting.extend(self.api.state.watches.take().come);
        let mut stream = Stream::new(open, endpoint, self.renewals < MOST_RENEWALS);
        let (ended, progressed, was_trusted) = {
            let mut serving = Serving::new(&self.api, &mut stream);
            let ended = serving.serve(std::mem::take(&mut self.waiting)).await;
            (ended, serving.has_progressed(), serving.was_trusted())
        };
        if was_trusted {
            self.failures.clear();
        }
        if progressed {
            self.pauses.reset();
            self.renewals = 0;
        }
        let endpoint = stream.endpoint.clone();
        let failed = match ended {
            StreamEnd::Unneeded => return Ok(true),
            StreamEnd::Outdated => {
                self.outdated = stream.open.login.clone();
                self.renewals += 1;
                Ok(())
            }
            StreamEnd::Broken(error) if progressed => {
                self.log(&error);
                Ok(())
            }
            // One endpoint may lead to several members, and the next connection to another one.
            StreamEnd::Distrusted(error) if was_trusted && self.api.cluster().ring.current().list().len() == 1 => {
                self.log(&error);
                Ok(())
            }
            StreamEnd::Broken(error) | StreamEnd::Distrusted(error) => self.go_elsewhere(error, &endpoint),
        };
        stream.end(&match &failed {
            Ok(()) => SlotEnd::Interrupted,
            Err(error) => SlotEnd::Failed(Arc::new(error.clone())),
        });
        failed.map(|()| progressed)
    }

    async fn open(&mut self) -> Result<(OpenStream, Arc<Endpoint>)> {
        let config = self.api.config();
        let idle_timeout = shortest(self.waiting.iter());
        let outdated = self.outdated.take();
        let key = self.waiting.first().map(|waiting| waiting.keys.start.clone()).unwrap_or_default();
        let (api, login_refusal) = (&self.api, &self.login_refusal);
        let attempt = StreamAttempt { api, idle_timeout, key: &key, outdated: outdated.as_ref(), login_refusal };
        let connect_timeout = [config.connect_timeout, idle_timeout].into_iter().flatten().min();
        let limits = Limits { deadline: None, header_timeout: None, connect_timeout, may_overtake: false };
        let endpoints = self.api.cluster().ring.current();
        let mut history = CallLog::new(Effect::Read);
        let opened = run_attempts(&attempt, &mut endpoints.round(), &limits, &mut history, &config.log).await?;
        history.take_errors(Status::Timeout, "").into_iter().for_each(|error| self.failures.note(error));
        Ok(opened)
    }

    fn log(&self, error: &Error) {
        self.api.config().log.write(Level::Warn, &format!("watch stream: {}", error.message()));
    }

    fn go_elsewhere(&mut self, error: Error, endpoint: &Arc<Endpoint>) -> Result<()> {
        self.log(&error);
        self.failures.go_elsewhere(self.api.cluster(), error, endpoint)
    }
}

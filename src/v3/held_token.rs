//! Replaces a token with which no request gets a response.
//!
//! etcd holds back a request until it has applied the log entry that its token names. A cluster that has replaced the
//! one which gave the token may never get that far, and so never refuses it. An outage looks the same, so the new login
//! runs beside the calls, which keep the old token until it has succeeded.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use super::endpoint_session::EndpointSession;
use super::login::Login;
use crate::net::deadline::Budget;
use crate::net::progress::Progress;
use crate::rt;
use crate::rt::clock;

/// How long a token may go without any response. It is also the least time between two such logins.
const MAX_SILENCE: Duration = Duration::from_secs(2);

const LOGIN_TIMEOUT: Duration = Duration::from_secs(5);

/// Since when the requests with a token have had no response.
#[derive(Debug, Default)]
pub struct Silence {
    /// Lets the usual call skip the lock.
    has_begun: AtomicBool,
    since: Mutex<Option<Instant>>,
}

impl Silence {
    pub fn has_begun(&self) -> bool {
        self.has_begun.load(Ordering::Relaxed)
    }

    /// Records a response.
    pub fn end(&self) {
        self.has_begun.store(false, Ordering::Relaxed);
    }

    /// Records a request. Returns whether a new login is due, which the caller must then start.
    fn begin_or_claim(&self, now: Instant) -> bool {
        let mut since = self.since.lock().unwrap_or_else(PoisonError::into_inner);
        let had_begun = self.has_begun.swap(true, Ordering::Relaxed);
        let is_due = had_begun && since.is_some_and(|since| now.saturating_duration_since(since) >= MAX_SILENCE);
        if is_due || !had_begun {
            *since = Some(now);
        }
        is_due
    }
}

impl EndpointSession<'_> {
    /// Call this before each request with the login, and `Silence::end` after a response.
    pub(super) fn replace_if_held(&self, login: &Arc<Login>) {
        if login.token().is_some() && login.silence.begin_or_claim(clock::now()) {
            self.start_replacing(login.clone());
        }
    }

    /// Takes no login lock, because a task on a lane can be suspended for any length of time.
    #[cold]
    fn start_replacing(&self, held: Arc<Login>) {
        let Some(credentials) = self.credentials.cloned() else { return };
        let (mut api, endpoint) = (self.api.clone(), self.endpoint.clone());
        api.caller = api.caller.unbounded();
        rt::spawn(self.api.cluster().poison.guard(async move {
            let (budget, progress) = (&Budget::for_one_member(LOGIN_TIMEOUT), &Progress::default());
            let session = EndpointSession { api: &api, endpoint: &endpoint, credentials: None, budget, progress };
            if let Ok(Ok(login)) = clock::timeout(LOGIN_TIMEOUT, Box::pin(session.authenticate(&credentials))).await {
                api.state.logins.replace(&held, Arc::new(login));
            }
        }));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_login_is_due_only_after_silence_and_then_at_intervals() {
        let (silence, start) = (Silence::default(), Instant::now());
        let is_due = |seconds| silence.begin_or_claim(start + Duration::from_secs(seconds));
        assert_eq!([0, 1, 2, 3, 4].map(is_due), [false, false, true, false, true]);
        silence.end();
        assert_eq!([60, 61, 62].map(is_due), [false, false, true]);
    }
}

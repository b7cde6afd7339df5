//! Login on etcd v3. A user name and password are exchanged for a token, which is sent with each request until the
//! server rejects it.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Instant;

use http::HeaderValue;

use super::endpoint_session::{EndpointSession, Interrupted, Result};
use super::messages::{AuthenticateRequest, AuthenticateResponse};
use super::method;
use crate::common::credentials::Credentials;
use crate::common::error::{Error, one_line};
use crate::common::log::Level;
use crate::common::silence::Silence;
use crate::common::status::Status;
use crate::net::grpc::status::{Code, Refusal};
use crate::net::url::Origin;
use crate::rt::clock;

/// The result of a login.
#[derive(Debug)]
pub struct Login {
    /// None if auth is disabled.
    token: Option<HeaderValue>,
    pub silence: Silence,
}

impl Login {
    fn new(token: Option<HeaderValue>) -> Login {
        Login { token, silence: Silence::default() }
    }

    pub fn token(&self) -> Option<&HeaderValue> {
        self.token.as_ref()
    }

    /// Whether a new login may resolve the refusal. If so, the refused request had no effect.
    pub fn is_outdated(&self, refusal: &Refusal) -> bool {
        let contains = |part: &str| refusal.message.contains(part);
        match refusal.code {
            Code::UNAUTHENTICATED => true,
            _ if contains("invalid auth token") || is_auth_revision_old(refusal) => true,
            // Auth was enabled after the login. With a client certificate, the request may have run as another user.
            Code::PERMISSION_DENIED => self.token.is_none(),
            _ => self.token.is_none() && (contains("user name is empty") || contains("auth: permission denied")),
        }
    }
}

/// Whether users or roles changed while the request was in flight, or after its token was signed.
pub fn is_auth_revision_old(refusal: &Refusal) -> bool {
    let contains = |part: &str| refusal.message.contains(part);
    contains("revision of auth store is old") || contains("revision in header is old")
}

/// The latest login for each of a client's users, of which there is nearly always one. A token is valid on every
/// member.
#[derive(Debug, Default)]
pub struct Logins {
    last: Mutex<Vec<(Credentials, Arc<Login>)>>,
    /// The locks of the logins in progress.
    locks: Mutex<Vec<(Origin, Credentials, Weak<LoginLock>)>>,
    /// A login with which no member answered a watch. It outlives the stream's task, so that the next one renews it.
    unanswered: Mutex<Option<Arc<Login>>>,
    /// Whether the last login that a call began has not ended, as when the call has abandoned it.
    is_unfinished: AtomicBool,
}

impl Logins {
    pub fn last(&self, credentials: &Credentials) -> Option<Arc<Login>> {
        self.list().iter().find(|(user, _)| user == credentials).map(|(_, login)| login.clone())
    }

    /// Replaces the login that the next watch stream must renew, and returns the previous one.
    pub fn replace_unanswered(&self, login: Option<Arc<Login>>) -> Option<Arc<Login>> {
        std::mem::replace(&mut self.unanswered.lock().unwrap_or_else(PoisonError::into_inner), login)
    }

    /// Stores a login that may be old by now, so only if the user has none but `outdated`.
    pub(super) fn store_unless_replaced(&self, user: &Credentials, outdated: Option<&Arc<Login>>, login: &Arc<Login>) {
        if self.last(user).is_none_or(|last| outdated.is_some_and(|outdated| Arc::ptr_eq(&last, outdated))) {
            self.store(user, login);
            self.is_unfinished.store(false, Ordering::Relaxed);
        }
    }

    fn store(&self, credentials: &Credentials, login: &Arc<Login>) {
        let mut list = self.list();
        match list.iter_mut().find(|(user, _)| user == credentials) {
            Some((_, last)) => *last = login.clone(),
            None => list.push((credentials.clone(), login.clone())),
        }
    }

    /// The lock for logging in as this user at this server. It exists while a call holds it or waits for it.
    fn lock_for(&self, origin: &Origin, credentials: &Credentials) -> Arc<LoginLock> {
        let mut locks = self.locks.lock().unwrap_or_else(PoisonError::into_inner);
        locks.retain(|(.., lock)| lock.strong_count() > 0);
        let mut matching = locks.iter().filter(|(server, user, _)| server == origin && user == credentials);
        if let Some(lock) = matching.find_map(|(.., lock)| lock.upgrade()) {
            return lock;
        }
        let lock = Arc::default();
        locks.push((origin.clone(), credentials.clone(), Arc::downgrade(&lock)));
        lock
    }

    fn list(&self) -> MutexGuard<'_, Vec<(Credentials, Arc<Login>)>> {
        self.last.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Stops two threads from logging in at once: the second waits and uses the token of the first. Each server has its own
/// lock, so a silent server does not delay a login at another one.
type LoginLock = tokio::sync::Mutex<Option<FailedLogin>>;

/// A refused login, kept for the calls that were waiting for it.
#[derive(Debug)]
struct FailedLogin {
    began: Instant,
    refusal: Refusal,
}

impl EndpointSession<'_> {
    /// Returns the login for requests and streams at this endpoint, logging in if necessary; None if the client has no
    /// credentials. `outdated` is a login that the server has just rejected.
    pub async fn login(&self, outdated: Option<&Arc<Login>>) -> Result<Option<Arc<Login>>> {
        let Some(credentials) = self.credentials else { return Ok(None) };
        match self.last_login(credentials, outdated) {
            Some(login) => Ok(Some(login)),
            None => {
                self.progress.set_logging_in(true);
                // Boxed so that this rare path does not enlarge every call's future.
                let login = Box::pin(self.log_in(credentials, outdated)).await;
                self.progress.set_logging_in(false);
                login.map(Some)
            }
        }
    }

    /// The latest token, for a request that must not wait for a login.
    pub fn last_token(&self) -> Option<HeaderValue> {
        self.api.state.logins.last(self.credentials?)?.token().cloned()
    }

    fn last_login(&self, credentials: &Credentials, outdated: Option<&Arc<Login>>) -> Option<Arc<Login>> {
        let last = self.api.state.logins.last(credentials)?;
        outdated.is_none_or(|outdated| !Arc::ptr_eq(&last, outdated)).then_some(last)
    }

    async fn log_in(&self, credentials: &Credentials, outdated: Option<&Arc<Login>>) -> Result<Arc<Login>> {
        let waiting_since = clock::read();
        let lock = self.api.state.logins.lock_for(self.endpoint.origin(), credentials);
        let mut last_failure = lock.lock().await;
        if let Some(login) = self.last_login(credentials, outdated) {
            return Ok(login);
        }
        if let Some(failure) = &*last_failure
            && failure.began >= waiting_since
        {
            return Err(Interrupted::Refused(failure.refusal.clone()));
        }
        let began = clock::read();
        let is_unfinished = &self.api.state.logins.is_unfinished;
        if is_unfinished.swap(true, Ordering::Relaxed) {
            self.wait_for_detached(credentials, outdated).await;
            if let Some(login) = self.last_login(credentials, outdated) {
                return Ok(login);
            }
        }
        let authenticated = self.authenticate(credentials).await;
        is_unfinished.store(false, Ordering::Relaxed);
        let login = match authenticated {
            Ok(login) => Arc::new(login),
            Err(Interrupted::Refused(refusal)) => {
                let refusal = self.name_user(refusal, credentials);
                *last_failure = Some(FailedLogin { began, refusal: refusal.clone() });
                return Err(Interrupted::Refused(refusal));
            }
            Err(interrupted) => return Err(interrupted),
        };
        self.api.state.logins.store(credentials, &login);
        Ok(login)
    }

    /// Names the user whose login failed, which etcd does not. A name taken from a URL stays hidden.
    fn name_user(&self, refusal: Refusal, credentials: &Credentials) -> Refusal {
        if !refusal.message.contains("authentication failed") {
            return refusal;
        }
        let user = match self.api.config().credentials {
            Some(_) => format!("for '{}'", one_line(credentials.username())),
            None => "in the endpoint's URL".to_owned(),
        };
        Refusal { explanation: Some(format!("wrong user name or password {user}")), ..refusal }
    }

    pub(super) async fn authenticate(&self, credentials: &Credentials) -> Result<Login> {
        let log = &self.api.config().log;
        log.write(Level::Debug, &format!("logs in at {}", self.endpoint.url()));
        let request = AuthenticateRequest {
            name: credentials.username().to_owned(),
            password: credentials.password().to_owned(),
        };
        let response: AuthenticateResponse = match self.send_with_token(method::AUTHENTICATE, &request, None).await {
            Err(Interrupted::Refused(refusal)) if refusal.message.contains("authentication is not enabled") => {
                return Ok(Login::new(None));
            }
            response => response?,
        };
        let mut token = HeaderValue::from_str(&response.token).map_err(|_| {
            let text = format!("{} has given a token that cannot be sent", self.endpoint.url());
            Error::new(Status::InvalidResponse, text).at(self.endpoint.url())
        })?;
        self.api.cluster().secrets.add_temporary(&response.token);
        // Keeps the token out of debug output and HTTP/2's header tables.
        token.set_sensitive(true);
        Ok(Login::new(Some(token)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refusal(code: Code, message: &str) -> Refusal {
        Refusal::new(code, &format!("etcdserver: {message}"))
    }

    #[test]
    fn another_login_is_tried_where_it_can_help() {
        let [without_token, with_token] = [None, Some(HeaderValue::from_static("token"))].map(Login::new);
        for (code, message, helps_without, helps_with) in [
            (Code::UNAUTHENTICATED, "invalid auth token", true, true),
            (Code::INVALID_ARGUMENT, "revision of auth store is old", true, true),
            (Code::INVALID_ARGUMENT, "user name is empty", true, false),
            (Code::PERMISSION_DENIED, "permission denied", true, false),
            (Code::INVALID_ARGUMENT, "authentication failed, invalid user ID or password", false, false),
            (Code::FAILED_PRECONDITION, "user name not found", false, false),
        ] {
            let refusal = refusal(code, message);
            let helps = (without_token.is_outdated(&refusal), with_token.is_outdated(&refusal));
            assert_eq!(helps, (helps_without, helps_with), "{message}");
        }
    }

    #[test]
    fn each_user_has_one_login_and_it_never_shows() {
        let logins = Logins::default();
        let [ann, bob] = ["ann", "bob"].map(|name| Credentials::new(name, "hush"));
        let login = |token: &'static str| {
            let mut token = HeaderValue::from_static(token);
            token.set_sensitive(true);
            Arc::new(Login::new(Some(token)))
        };
        let [first, second] = ["first", "second"].map(login);
        logins.store(&ann, &first);
        logins.store(&ann, &second);
        assert!(logins.last(&ann).is_some_and(|last| Arc::ptr_eq(&last, &second)) && logins.last(&bob).is_none());
        let shown = format!("{logins:?}");
        assert!(!shown.contains("second") && !shown.contains("hush"), "{shown}");
    }
}

//! Gives a request or a stream the latest login of its user, and decides when another is needed.
//!
//! etcd blocks a request until it has applied the log entry that its token names. A cluster that was restored or
//! rebuilt may never get that far, and so never rejects the token of a former cluster. An outage looks the same, so
//! requests keep waiting while the client logs in again. A new token that names an earlier entry proves that the log
//! has gone back.

use std::pin::pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use http::HeaderValue;
use tokio::sync::Notify;

use super::Api;
use super::endpoint_attempt::{AttemptError, EndpointAttempt, Result, grpc_target};
use super::login::Login;
use super::login_exchange::{Exchange, HEARTBEAT};
use super::probes::probe_read;
use super::procedure::{Procedure, ProcedureFuture};
use super::wire::messages::RangeResponse;
use super::wire::method;
use crate::cluster::attempt::Failed;
use crate::cluster::endpoint::{Endpoint, ServerKey};
use crate::common::backoff::{Backoff, pauses};
use crate::common::error::Error;
use crate::common::mutex::Mutex;
use crate::common::secrets::Credentials;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::exchange::{timeout, within};
use crate::net::grpc::status::{Code, Refusal};
use crate::rt::clock;
use crate::rt::future::first;
use crate::types::value::Value;

/// A call without a deadline gives up with the first exchange that becomes overdue after this time.
const MAX_WAIT: Duration = Duration::from_secs(20);

/// The pauses of background work after a wrong password, whose check costs etcd as much as that of a right one.
const PAUSES: Backoff = pauses::RECHECK.up_to(Duration::from_secs(5));

/// How long a token may go without any response. It is also the least time between two logins for that reason.
const MAX_SILENCE: Duration = Duration::from_secs(2);

/// How long a member gets to catch up with a token, before a request without a time limit.
const MAX_LAG: Duration = Duration::from_secs(30);

/// How long a client with a certificate relies on etcd's word that auth is disabled.
const MAX_DISABLED_AGE: Duration = Duration::from_secs(1);

impl Api {
    /// Whether requests would run as the certificate's user once auth is enabled. No refusal need then ask for a login.
    pub(super) fn is_left_to_certificate(&self, login: &Login, endpoint: &Endpoint) -> bool {
        login.token().is_none() && self.cluster().connector.offers_certificate(endpoint.origin())
    }
}

/// Logs in even if the client has a token, and gives whether etcd has checked a password.
pub struct NewLogin;

impl Procedure for NewLogin {
    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let Some(user) = attempt.credentials.filter(|user| user.token().is_none()) else {
                return Ok(Value::Flag(false));
            };
            let last = attempt.api.state.logins.last(user);
            let login = attempt.login(last.as_ref()).await?;
            Ok(Value::Flag(login.is_some_and(|login| login.token().is_some())))
        })
    }
}

impl EndpointAttempt<'_> {
    /// Returns the login for requests and streams at this endpoint, logging in if necessary; None if the client has no
    /// credentials. `outdated` is a login that the server has just rejected.
    pub async fn login(&self, outdated: Option<&Arc<Login>>) -> Result<Option<Arc<Login>>> {
        let Some(credentials) = self.credentials else { return Ok(None) };
        let outdated = match self.api.state.logins.other_than(credentials, outdated) {
            Some(login) if !self.has_expired(&login) => return Ok(Some(login)),
            expired => expired.or_else(|| outdated.cloned()),
        };
        // Boxed so that this rare path does not enlarge every call's future.
        Box::pin(self.new_login(credentials, outdated.as_ref())).await.map(Some)
    }

    fn has_expired(&self, login: &Login) -> bool {
        self.api.is_left_to_certificate(login, self.endpoint)
            && login.disabled_at.is_some_and(|disabled_at| clock::since(disabled_at) >= MAX_DISABLED_AGE)
    }

    /// Logs in for the watch stream. Trying a rejected login again would cost each attempt the same
    /// few connections, and a balancer that takes its members in turn could then give every new login to an isolated one.
    pub async fn replace_rejected_login(&self) -> Result<()> {
        let last = self.credentials.and_then(|credentials| self.api.state.logins.last(credentials));
        self.login(last.filter(|login| login.is_rejected()).as_ref()).await.map(drop)
    }

    /// The latest token, for a request that must not wait for a login.
    pub fn last_token(&self) -> Option<HeaderValue> {
        self.api.state.logins.last(self.credentials?)?.token().cloned()
    }

    async fn new_login(&self, credentials: &Credentials, outdated: Option<&Arc<Login>>) -> Result<Arc<Login>> {
        let started = clock::now();
        self.progress.set_logging_in(true);
        let login = within(self.budget.header_limit(started), self.wait_for_exchanges(credentials, outdated)).await;
        self.progress.set_logging_in(false);
        login.unwrap_or_else(|limit| {
            let target = grpc_target(self.endpoint, method::AUTHENTICATE);
            Err(AttemptError::Failed(Failed::NotSent(timeout(&target, limit, started, "waiting for the login token"))))
        })
    }

    async fn wait_for_exchanges(&self, credentials: &Credentials, outdated: Option<&Arc<Login>>) -> Result<Arc<Login>> {
        let (logins, is_background, started) = (&self.api.state.logins, self.api.caller.is_background, clock::now());
        // The exchange that was running at first. It may have failed for a reason that was gone before this wait began.
        let (mut earlier, mut is_first): (Option<Arc<Exchange>>, bool) = (None, true);
        loop {
            let changed = logins.changed.notified();
            let exchange = match logins.next(credentials, &self.endpoint.server_key(), outdated, is_background) {
                Next::Use(login) => return Ok(login),
                Next::Fail(refusal) => return Err(AttemptError::Refused(refusal)),
                Next::Await(exchange) if is_first => earlier.insert(exchange).clone(),
                Next::Await(exchange) => exchange,
                Next::Start(exchange) => {
                    exchange.clone().start(self);
                    exchange
                }
            };
            is_first = false;
            first(pin!(changed), pin!(clock::sleep(HEARTBEAT))).await;
            if let Some(login) = logins.other_than(credentials, outdated) {
                return Ok(login);
            }
            if let Some(failure) = exchange.failure()
                && !earlier.as_ref().is_some_and(|earlier| Arc::ptr_eq(earlier, &exchange))
            {
                return Err(failure.clone());
            }
            // Background work moves on to another endpoint, or tries again by itself.
            let gives_up = is_background || (self.budget.deadline.is_none() && clock::since(started) >= MAX_WAIT);
            if exchange.is_overdue() && gives_up {
                return Err(exchange.timed_out(self.endpoint.url()));
            }
        }
    }

    /// Completes if etcd blocks the request that is now sent with `login`. The client then has a new login.
    pub async fn until_token_proves_stale(&self, login: Option<&Arc<Login>>) {
        let Some(login) = login.filter(|login| login.log_index.is_some() && !self.has_given_token()) else {
            return std::future::pending().await;
        };
        let sent_at = clock::now();
        // The silence adds up across requests, each of which may have a shorter deadline.
        self.replace_if_silent(login, sent_at);
        clock::sleep_until(sent_at + MAX_SILENCE).await;
        if !Box::pin(self.proves_token_stale(login, sent_at)).await {
            std::future::pending::<()>().await;
        }
        reach(Branch::TokenIsOfFormerCluster);
    }

    fn has_given_token(&self) -> bool {
        self.credentials.is_some_and(|credentials| credentials.token().is_some())
    }

    /// Precedes a request that has no time limit. A member that is cut off may never get as far as the token either, and
    /// would look like one that is working.
    pub async fn require_token_is_served(&self) -> Result<()> {
        if self.login(None).await?.is_none_or(|login| login.log_index.is_none()) {
            return Ok(());
        }
        match clock::timeout(MAX_LAG, self.send_auxiliary::<RangeResponse>(method::RANGE, &probe_read(true))).await {
            Ok(Err(failed @ AttemptError::Failed(_))) if !failed.is_method_barred() => return Err(failed),
            // A refusal also shows that the member has got as far as the token.
            Ok(_) => return Ok(()),
            Err(_) => {}
        }
        let (url, seconds) = (self.endpoint.url(), MAX_LAG.as_secs());
        let text = format!("{url} has not answered a read in {seconds} s; it may be cut off from its cluster");
        Err(AttemptError::Failed(Failed::NotSent(Error::new(Status::Timeout, text).at(url))))
    }

    async fn proves_token_stale(&self, login: &Arc<Login>, sent_at: Instant) -> bool {
        let (logins, Some(credentials)) = (&self.api.state.logins, self.credentials) else { return false };
        loop {
            let changed = logins.changed.notified();
            if self.progress.received() > 0 {
                return false;
            }
            if let Some(new) = logins.other_than(credentials, Some(login)) {
                return new.log_index < login.log_index;
            }
            self.replace_if_silent(login, sent_at);
            first(pin!(changed), pin!(clock::sleep(MAX_SILENCE))).await;
        }
    }

    fn replace_if_silent(&self, login: &Arc<Login>, sent_at: Instant) {
        let now = clock::now();
        if !login.is_trusted(now, self.api.cluster().membership.id())
            // Otherwise the attempts at a frozen member could take every turn.
            && !self.api.state.logins.is_running_at(self.endpoint)
            && login.silence.has_reached(MAX_SILENCE, sent_at, now)
        {
            self.start_login(Some(login));
        }
    }

    /// Starts a login that nobody waits for, unless one is running or `outdated` has been replaced.
    pub fn start_login(&self, outdated: Option<&Arc<Login>>) {
        if let Some(credentials) = self.credentials
            && let Next::Start(exchange) =
                self.api.state.logins.next(credentials, &self.endpoint.server_key(), outdated, true)
        {
            exchange.start(self);
        }
    }
}

#[derive(Debug, Default)]
pub struct Logins {
    /// There is nearly always one.
    users: Mutex<Vec<User>>,
    /// Notified when an exchange ends or becomes overdue.
    pub(super) changed: Notify,
}

#[derive(Debug)]
struct User {
    credentials: Credentials,
    /// A token is valid on every member.
    last: Option<Arc<Login>>,
    /// The newest exchange at each server since `last`. Each has its own, so that a silent one delays no other.
    exchanges: Vec<Arc<Exchange>>,
    /// The refusal of the password, and until when background work gets it without asking etcd.
    wrong_password: Option<(Refusal, Instant)>,
    pauses: Backoff,
}

/// What a caller that needs a new login has to do.
pub(super) enum Next {
    Use(Arc<Login>),
    Await(Arc<Exchange>),
    Start(Arc<Exchange>),
    Fail(Refusal),
}

impl Logins {
    pub fn last(&self, credentials: &Credentials) -> Option<Arc<Login>> {
        self.users.lock().iter().find(|user| user.credentials == *credentials)?.last.clone()
    }

    /// For credentials that the application has replaced. A call that still has them logs in again.
    pub fn forget(&self, credentials: &Credentials) {
        self.users.lock().retain(|user| user.credentials != *credentials);
    }

    /// The latest login, unless that is `outdated`.
    pub(super) fn other_than(&self, credentials: &Credentials, outdated: Option<&Arc<Login>>) -> Option<Arc<Login>> {
        self.last(credentials).filter(|last| !is_same(last, outdated))
    }

    pub(super) fn next(
        &self,
        credentials: &Credentials,
        server: &ServerKey,
        outdated: Option<&Arc<Login>>,
        is_background: bool,
    ) -> Next {
        let mut users = self.users.lock();
        let mut new = None;
        let next = match users.iter_mut().find(|user| user.credentials == *credentials) {
            Some(user) => user,
            None => new.insert(User::new(credentials)),
        }
        .next(server, outdated, is_background);
        users.extend(new);
        next
    }

    fn is_running_at(&self, endpoint: &Endpoint) -> bool {
        let is_running =
            |exchange: &Arc<Exchange>| exchange.server == endpoint.server_key() && exchange.is_worth_waiting_for();
        self.users.lock().iter().flat_map(|user| &user.exchanges).any(is_running)
    }

    /// Stores the result of an exchange, unless another was faster.
    pub(super) fn store(&self, exchange: &Exchange, login: Login) {
        self.change(exchange, |user| *user = User { last: Some(Arc::new(login)), ..User::new(&user.credentials) });
    }

    pub(super) fn store_wrong_password(&self, exchange: &Exchange, refusal: &Refusal) {
        self.change(exchange, |user| {
            user.wrong_password = Some((refusal.clone(), clock::now() + user.pauses.next_pause()));
        });
    }

    fn change(&self, exchange: &Exchange, change: impl FnOnce(&mut User)) {
        let mut users = self.users.lock();
        if let Some(user) = users.iter_mut().find(|user| user.credentials == exchange.credentials)
            && user.last.as_ref().is_none_or(|last| is_same(last, exchange.outdated.as_ref()))
        {
            change(user);
        }
    }
}

impl User {
    fn new(credentials: &Credentials) -> User {
        // A token that may be needless can be outdated once, and an exchange then finds out whether it is.
        let is_given = !credentials.may_be_needless();
        let last = Login::given(credentials).map(|login| Arc::new(Login { is_given, ..login }));
        User { credentials: credentials.clone(), last, exchanges: Vec::new(), wrong_password: None, pauses: PAUSES }
    }

    fn next(&mut self, server: &ServerKey, outdated: Option<&Arc<Login>>, is_background: bool) -> Next {
        let now = clock::now();
        if let Some(last) = self.last.as_ref().filter(|last| last.is_given || !is_same(last, outdated)) {
            return Next::Use(last.clone());
        }
        if let Some((refusal, _)) = self.wrong_password.as_ref().filter(|(_, until)| is_background && now < *until) {
            reach(Branch::LoginPausesAfterRefusal);
            return Next::Fail(refusal.clone());
        }
        let previous = self.exchanges.iter().find(|exchange| exchange.server == *server).cloned();
        if let Some(running) = previous.as_ref().filter(|previous| previous.is_worth_waiting_for()) {
            return Next::Await(running.clone());
        }
        let exchange = Arc::new(Exchange::new(&self.credentials, server, self.last.clone(), previous.as_deref()));
        self.exchanges.retain(|other| other.server != *server && other.failure().is_none());
        self.exchanges.push(exchange.clone());
        Next::Start(exchange)
    }
}

fn is_same(login: &Arc<Login>, other: Option<&Arc<Login>>) -> bool {
    other.is_some_and(|other| Arc::ptr_eq(login, other))
}

/// What etcd would answer if it got as far as the token.
pub fn stale_token_refusal() -> Refusal {
    let text = "no answer with the token of a former cluster; the cluster was restored or rebuilt, and the client has \
                logged in again";
    Refusal::new(Code::UNAUTHENTICATED, text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::net::url::Url;

    #[test]
    fn each_user_has_one_login_and_it_never_shows() {
        let (logins, url) = (Logins::default(), Url::parse("http://etcd:2379").unwrap());
        let [ann, bob] = ["ann", "bob"].map(|name| Credentials::new(name, "hush"));
        let Next::Start(exchange) = logins.next(&ann, &(url.origin().clone(), 0), None, false) else {
            panic!("no exchange")
        };
        for token in ["early", "late"] {
            logins.store(&exchange, Login::with_token(token, Duration::ZERO).unwrap());
        }
        assert!(logins.last(&ann).is_some_and(|last| last.token().unwrap() == "early") && logins.last(&bob).is_none());
        let shown = format!("{logins:?}");
        assert!(!shown.contains("early") && !shown.contains("hush"), "{shown}");
    }
}

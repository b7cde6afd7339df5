//! One request for a token. It runs as a task of its own: etcd takes 50 ms or more to check a password, and goes on with
//! that for a caller who has left, so calls with shorter deadlines would otherwise keep it busy and never succeed.

use std::pin::pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use http::HeaderValue;

use super::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use super::login::{Login, QUICK_RESPONSE};
use super::refusal_code::RefusalCode;
use super::wire::messages::{AuthenticateRequest, AuthenticateResponse};
use super::wire::method;
use crate::cluster::attempt::Failed;
use crate::cluster::endpoint::ServerKey;
use crate::common::error::{Error, one_line};
use crate::common::log::Level;
use crate::common::secrets::Credentials;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::deadline::{Budget, MAX_WAIT};
use crate::net::grpc::status::Refusal;
use crate::rt;
use crate::rt::clock;
use crate::rt::future::{First, first};

/// After its time limit an exchange is overdue, and the next one gets twice as much. Every concurrent login of any
/// client adds a tenth of a second.
const FIRST_LIMIT: Duration = Duration::from_secs(5);
const MAX_LIMIT: Duration = Duration::from_secs(40);

/// How long an overdue exchange goes on. At a busy member it is still ahead of the next one, and if all clients gave up
/// their oldest, none would ever get a token.
const OVERTIME: Duration = MAX_WAIT;

/// How often an exchange, or a call that waits for one, looks whether another has brought a token.
pub(super) const HEARTBEAT: Duration = Duration::from_millis(250);

#[derive(Debug)]
pub(super) struct Exchange {
    pub credentials: Credentials,
    pub server: ServerKey,
    /// The login that it replaces.
    pub outdated: Option<Arc<Login>>,
    limit: Duration,
    is_overdue: AtomicBool,
    failure: OnceLock<AttemptError>,
}

impl Exchange {
    /// `previous` is the last exchange at this server, if no login has succeeded since.
    pub fn new(
        credentials: &Credentials,
        server: &ServerKey,
        outdated: Option<Arc<Login>>,
        previous: Option<&Exchange>,
    ) -> Exchange {
        let overdue = previous.filter(|previous| previous.is_overdue());
        Exchange {
            credentials: credentials.clone(),
            server: server.clone(),
            outdated,
            limit: overdue.map_or(FIRST_LIMIT, |overdue| (2 * overdue.limit).min(MAX_LIMIT)),
            is_overdue: AtomicBool::new(false),
            failure: OnceLock::new(),
        }
    }

    pub fn is_overdue(&self) -> bool {
        self.is_overdue.load(Ordering::Relaxed)
    }

    fn follows_overdue(&self) -> bool {
        self.limit > FIRST_LIMIT
    }

    pub fn failure(&self) -> Option<&AttemptError> {
        self.failure.get()
    }

    pub fn is_worth_waiting_for(&self) -> bool {
        self.failure().is_none() && !self.is_overdue()
    }

    /// Starts the task, at the endpoint of `caller`.
    #[cold]
    pub fn start(self: Arc<Exchange>, caller: &EndpointAttempt<'_>) {
        let (mut api, endpoint) = (caller.api.clone(), caller.endpoint.clone());
        api.caller = api.caller.unbounded();
        if self.follows_overdue() {
            // A dead connection would use up the longer limit. It can look alive because it has delivered a late response.
            api.caller.pool.channels().forget_idle(endpoint.origin());
        }
        let budget = Budget { connect_timeout: caller.budget.connect_timeout, ..Budget::for_one_member(self.limit) };
        rt::spawn(caller.api.cluster().poison.guard(async move {
            let member = api.at_member(&endpoint, budget);
            let attempt = EndpointAttempt { credentials: None, ..member.attempt() };
            let (mut request, mut supervision) = (Box::pin(self.send(&attempt)), pin!(self.supervise(&attempt)));
            match first(request.as_mut(), supervision.as_mut()).await {
                First::Left(Ok(login)) => api.state.logins.store(&self, login),
                First::Left(Err(failure)) => _ = self.failure.set(failure),
                First::Right(()) => {}
            }
            api.state.logins.changed.notify_waiters();
        }));
    }

    /// Marks the exchange as overdue in time. Completes when it is of no more use.
    async fn supervise(&self, attempt: &EndpointAttempt<'_>) {
        let logins = &attempt.api.state.logins;
        let mut replaced = pin!(async {
            while logins.other_than(&self.credentials, self.outdated.as_ref()).is_none() {
                clock::sleep(HEARTBEAT).await;
            }
        });
        if clock::timeout(self.limit, replaced.as_mut()).await.is_err() {
            reach(Branch::LoginIsOverdue);
            self.is_overdue.store(true, Ordering::Relaxed);
            logins.changed.notify_waiters();
            _ = clock::timeout(OVERTIME, replaced).await;
        } else {
            // A quick response still shows that etcd is not busy.
            clock::sleep(QUICK_RESPONSE).await;
        }
    }

    async fn send(&self, attempt: &EndpointAttempt<'_>) -> Result<Login> {
        let (url, mut sent_at) = (attempt.endpoint.url(), clock::now());
        attempt.api.config().log.write(Level::Debug, &format!("logs in at {url}"));
        let (name, password) = (self.credentials.username().to_owned(), self.credentials.password().to_owned());
        let given = Login::given(&self.credentials);
        // For a token, the request only asks whether etcd has authentication.
        let request =
            if given.is_some() { AuthenticateRequest::default() } else { AuthenticateRequest { name, password } };
        let mut sending = pin!(attempt.send_with_token(method::AUTHENTICATE, &request, None));
        // The wait for a connection does not show that etcd is busy.
        let answered = std::future::poll_fn(|context| {
            sent_at = if attempt.progress.is_sent() { sent_at } else { clock::now() };
            sending.as_mut().poll(context)
        });
        let answered = answered.await;
        if matches!(&answered, Err(AttemptError::Refused(refusal)) if RefusalCode::AuthNotEnabled.is(refusal)) {
            if given.is_some() {
                let text = "etcd has no authentication, so the client goes on without ETCDCTL_AUTH_JWT_TOKEN; unset it";
                attempt.api.config().log.write(Level::Warn, text);
            }
            return Ok(Login { disabled_at: Some(clock::now()), ..Login::default() });
        }
        if let Some(given) = given.filter(|_| matches!(answered, Ok(_) | Err(AttemptError::Refused(_)))) {
            return Ok(given);
        }
        let response: AuthenticateResponse = match answered {
            Err(AttemptError::Refused(refusal)) if RefusalCode::AuthFailed.is(&refusal) => {
                let refusal = self.name_user(refusal, attempt);
                // The password may have been changed while the refusal was on its way, or while this process stood still.
                if !self.is_overdue() && clock::since(sent_at) < self.limit {
                    attempt.api.state.logins.store_wrong_password(self, &refusal);
                }
                return Err(AttemptError::Refused(refusal));
            }
            response => response?,
        };
        // An older exchange may have won with a token that only the network had held up.
        if let Some(winner) = attempt.api.state.logins.other_than(&self.credentials, self.outdated.as_ref()) {
            winner.end_trust_if_quick(clock::since(sent_at));
        }
        let login = Login::with_token(&response.token, clock::since(sent_at)).ok_or_else(|| {
            Error::new(Status::InvalidResponse, format!("{url} has given a token that cannot be sent")).at(url)
        })?;
        attempt.api.cluster().secrets.add_temporary(&response.token);
        Ok(Login { cluster: attempt.api.cluster().membership.id(), ..login })
    }

    /// Names the user whose login failed, which etcd does not. A name taken from a URL stays hidden.
    fn name_user(&self, refusal: Refusal, attempt: &EndpointAttempt<'_>) -> Refusal {
        let user = match attempt.endpoint.own_credentials() == Some(&self.credentials) {
            false => format!("for '{}'", one_line(self.credentials.username())),
            true => "in the endpoint's URL".to_owned(),
        };
        Refusal { explanation: Some(format!("wrong user name or password {user}")), ..refusal }
    }

    /// The failure for a caller that does not wait for the next exchange.
    pub fn timed_out(&self, url: &str) -> AttemptError {
        let text = format!("{url}: no answer to a login after {} ms", self.limit.as_millis());
        AttemptError::Failed(Failed::NotSent(Error::new(Status::Timeout, text).at(url)))
    }
}

impl Login {
    /// None unless the credentials are a token.
    pub(super) fn given(credentials: &Credentials) -> Option<Login> {
        Some(Login { is_given: true, ..Login::with_token(credentials.token()?, Duration::ZERO)? })
    }

    /// `took` is how long etcd needed for it. None if the token cannot be sent.
    pub(super) fn with_token(text: &str, took: Duration) -> Option<Login> {
        let mut token = HeaderValue::from_str(text).ok()?;
        // Keeps the token out of debug output and HTTP/2's header tables.
        token.set_sensitive(true);
        Some(Login {
            token: Some(token),
            log_index: text.split_once('.').and_then(|(_, index)| index.parse().ok()),
            trusted_until: Some(clock::now() + (2 * took).min(MAX_LIMIT)),
            ..Login::default()
        })
    }
}

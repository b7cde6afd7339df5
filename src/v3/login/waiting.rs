//! Gives a request or a stream its login, and waits for one if there is none.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use http::HeaderValue;

use super::Login;
use super::exchange::{Exchange, HEARTBEAT};
use super::users::Next;
use crate::cluster::attempt::Failed;
use crate::common::credentials::Credentials;
use crate::net::exchange::within;
use crate::net::http_errors::timeout;
use crate::rt::clock;
use crate::rt::future::first;
use crate::v3::endpoint_session::{EndpointSession, Interrupted, Result, grpc_target};
use crate::v3::method;

/// A call without a deadline gives up with the first exchange that becomes overdue after this time.
const MAX_WAIT: Duration = Duration::from_secs(20);

impl EndpointSession<'_> {
    /// Returns the login for requests and streams at this endpoint, logging in if necessary; None if the client has no
    /// credentials. `outdated` is a login that the server has just rejected.
    pub async fn login(&self, outdated: Option<&Arc<Login>>) -> Result<Option<Arc<Login>>> {
        let Some(credentials) = self.credentials else { return Ok(None) };
        match self.api.state.logins.other_than(credentials, outdated) {
            Some(login) => Ok(Some(login)),
            // Boxed so that this rare path does not enlarge every call's future.
            None => Box::pin(self.new_login(credentials, outdated)).await.map(Some),
        }
    }

    /// The latest token, for a request that must not wait for a login.
    pub fn last_token(&self) -> Option<HeaderValue> {
        self.api.state.logins.last(self.credentials?)?.token().cloned()
    }

    async fn new_login(&self, credentials: &Credentials, outdated: Option<&Arc<Login>>) -> Result<Arc<Login>> {
        let started = clock::read();
        self.progress.set_logging_in(true);
        let login = within(self.budget.header_limit(started), self.wait_for_exchanges(credentials, outdated)).await;
        self.progress.set_logging_in(false);
        login.unwrap_or_else(|limit| {
            let target = grpc_target(self.endpoint, method::AUTHENTICATE);
            Err(Interrupted::Failed(Failed::NotSent(timeout(&target, limit, started, "waiting for the login token"))))
        })
    }

    async fn wait_for_exchanges(&self, credentials: &Credentials, outdated: Option<&Arc<Login>>) -> Result<Arc<Login>> {
        let (logins, is_background, started) = (&self.api.state.logins, self.api.caller.is_background, clock::read());
        // The exchange that was running at first. It may have failed for a reason that was gone before this wait began.
        let (mut earlier, mut is_first): (Option<Arc<Exchange>>, bool) = (None, true);
        loop {
            let changed = logins.changed.notified();
            let exchange = match logins.next(credentials, self.endpoint.origin(), outdated, is_background) {
                Next::Use(login) => return Ok(login),
                Next::Fail(refusal) => return Err(Interrupted::Refused(refusal)),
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
}

//! Notices the token of a former cluster.
//!
//! etcd holds back a request until it has applied the log entry that its token names. A cluster that was restored or
//! rebuilt may never get that far, and so never rejects the token. An outage looks the same, so requests keep waiting
//! while the client logs in again. A new token that names an earlier entry proves that the log has gone back.

use std::pin::pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::Login;
use super::users::Next;
use crate::cluster::attempt::Failed;
use crate::common::error::Error;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::grpc::status::{Code, Refusal};
use crate::rt::clock;
use crate::rt::future::first;
use crate::v3::endpoint_session::{EndpointSession, Interrupted, Result};
use crate::v3::maintenance::probe_read;
use crate::v3::messages::RangeResponse;
use crate::v3::method;

/// How long a token may go without any response. It is also the least time between two logins for that reason.
const MAX_SILENCE: Duration = Duration::from_secs(2);

/// How long a member gets to catch up with a token, before a request without a time limit.
const MAX_LAG: Duration = Duration::from_secs(30);

/// What etcd would answer if it got as far as the token.
pub fn held_refusal() -> Refusal {
    let text = "no answer with the token of a former cluster; the cluster was restored or rebuilt, and the client has \
                logged in again";
    Refusal::new(Code::UNAUTHENTICATED, text)
}

impl EndpointSession<'_> {
    /// Completes if etcd holds back the request that is now sent with `login`. The client then has a new login.
    pub async fn until_held(&self, login: Option<&Arc<Login>>) {
        let Some(login) = login.filter(|login| login.log_index.is_some()) else { return std::future::pending().await };
        let sent_at = clock::now();
        // The silence adds up across requests, each of which may have a shorter deadline.
        self.replace_if_silent(login, sent_at);
        clock::sleep_until(sent_at + MAX_SILENCE).await;
        if !Box::pin(self.proves_held(login, sent_at)).await {
            std::future::pending::<()>().await;
        }
        reach(Branch::TokenIsOfFormerCluster);
    }

    /// Precedes a request that has no time limit. A member that is cut off may never get as far as the token either, and
    /// would look like one that is working.
    pub async fn require_token_is_served(&self) -> Result<()> {
        if self.login(None).await?.is_none_or(|login| login.log_index.is_none()) {
            return Ok(());
        }
        match clock::timeout(MAX_LAG, self.send_auxiliary::<RangeResponse>(method::RANGE, &probe_read(true))).await {
            Ok(Err(failed @ Interrupted::Failed(_))) if !failed.is_method_barred() => return Err(failed),
            // A refusal also shows that the member has got as far as the token.
            Ok(_) => return Ok(()),
            Err(_) => {}
        }
        let (url, seconds) = (self.endpoint.url(), MAX_LAG.as_secs());
        let text = format!("{url} has not answered a read in {seconds} s; it may be cut off from its cluster");
        Err(Interrupted::Failed(Failed::NotSent(Error::new(Status::Timeout, text).at(url))))
    }

    async fn proves_held(&self, login: &Arc<Login>, sent_at: Instant) -> bool {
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
        if login.trusted_until.is_none_or(|until| until <= now)
            && login.silence.has_reached(MAX_SILENCE, sent_at, now)
            && let Some(credentials) = self.credentials
            && let Next::Start(exchange) =
                self.api.state.logins.next(credentials, self.endpoint.origin(), Some(login), true)
        {
            exchange.start(self);
        }
    }
}

//! Logins that run beside the calls, and so can outlast any of them. Two cases need one:
//!
//! - etcd takes 50 ms or more to check a password. Calls with shorter deadlines would each abandon their own login.
//! - etcd holds back a request until it has applied the log entry that its token names. A cluster that has replaced the
//!   one which gave the token may never get that far, and so never refuses it. An outage looks the same, so calls keep
//!   the old token until there is a new one.

use std::pin::pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use tokio_util::sync::CancellationToken;

use super::endpoint_session::EndpointSession;
use super::login::Login;
use crate::common::credentials::Credentials;
use crate::common::simulation::{Branch, reach};
use crate::net::deadline::Budget;
use crate::net::progress::Progress;
use crate::net::url::Origin;
use crate::rt;
use crate::rt::clock;
use crate::rt::future::first;

/// How long a token may go without any response. It is also the least time between two logins for that reason.
const MAX_SILENCE: Duration = Duration::from_secs(2);

/// How long calls wait for a detached login. It makes no progress while its lane has no call.
const MAX_WAIT: Duration = Duration::from_secs(1);

const TIMEOUT: Duration = Duration::from_secs(5);

/// The detached login that calls have waited for last.
#[derive(Debug, Default)]
pub struct AwaitedLogin(Mutex<Option<Running>>);

#[derive(Debug, Clone)]
struct Running {
    origin: Arc<Origin>,
    overdue_at: Instant,
    ended: CancellationToken,
}

impl EndpointSession<'_> {
    /// Call this before each request with the login, and `Silence::end` after a response.
    pub(super) fn replace_if_held(&self, login: &Arc<Login>) {
        let now = clock::now();
        if let Some(credentials) = self.credentials
            && login.token().is_some()
            && login.silence.has_reached(MAX_SILENCE, now, now)
        {
            self.start_detached(credentials, Some(login));
        }
    }

    /// Waits for a detached login at this endpoint, and starts one if there is none. Only a success leaves a trace.
    pub(super) async fn wait_for_detached(&self, credentials: &Credentials, outdated: Option<&Arc<Login>>) {
        let (origin, now) = (self.endpoint.origin(), clock::now());
        let Running { overdue_at, ended, .. } = {
            let mut awaited = self.api.state.awaited_login.0.lock().unwrap_or_else(PoisonError::into_inner);
            awaited.take_if(|last| last.origin != *origin || last.overdue_at <= now || last.ended.is_cancelled());
            let start = || Running {
                origin: origin.clone(),
                overdue_at: now + MAX_WAIT,
                ended: self.start_detached(credentials, outdated),
            };
            awaited.get_or_insert_with(start).clone()
        };
        first(pin!(ended.cancelled()), pin!(clock::sleep_until(overdue_at))).await;
    }

    /// Returns a token that is cancelled at its end. It takes no login lock, which a suspended task would keep.
    #[cold]
    fn start_detached(&self, credentials: &Credentials, outdated: Option<&Arc<Login>>) -> CancellationToken {
        reach(Branch::LoginIsDetached);
        let (credentials, outdated, endpoint) = (credentials.clone(), outdated.cloned(), self.endpoint.clone());
        let (mut api, ended) = (self.api.clone(), CancellationToken::new());
        api.caller = api.caller.unbounded();
        let end_on_drop = ended.clone().drop_guard();
        rt::spawn(self.api.cluster().poison.guard(async move {
            let (budget, progress) = (&Budget::for_one_member(TIMEOUT), &Progress::default());
            let session = EndpointSession { api: &api, endpoint: &endpoint, credentials: None, budget, progress };
            if let Ok(Ok(login)) = clock::timeout(TIMEOUT, Box::pin(session.authenticate(&credentials))).await {
                api.state.logins.store_unless_replaced(&credentials, outdated.as_ref(), &Arc::new(login));
            }
            drop(end_on_drop);
        }));
        ended
    }
}

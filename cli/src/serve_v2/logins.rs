//! Finds the client that has a caller's rights, and no others.
//!
//! etcd gives a request without a token the rights of the client's certificate. So a gateway with a certificate, unless it has
//! `--guest`, admits only callers whose password etcd has checked.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use etcd_client::{Client, Config};
use hyper::header::HeaderValue;
use tokio::sync::Semaphore;
use tokio::time::timeout;
use tokio_util::task::TaskTracker;

use super::answer::Refusal;
use super::lock;
use super::polls::Topics;
use crate::connection::CLOSE_TIMEOUT;

/// Each client has a thread and its own connections.
const MAX_CLIENTS: usize = 64;

/// A login costs etcd a tenth of a second of processor time, also with a wrong password.
const MAX_RUNNING_LOGINS: usize = 2;
const MAX_WAIT_FOR_TURN: Duration = Duration::from_secs(5);

/// How long the gateway relies on etcd's word that authentication is on. Asking again costs a login.
const MAX_AUTH_AGE: Duration = Duration::from_secs(10);

/// All that have the same name and password.
pub struct Caller {
    pub client: Client,
    pub topics: Topics,
}

impl Caller {
    fn new(client: Client) -> Arc<Caller> {
        Arc::new(Caller { topics: Topics::new(client.clone()), client })
    }
}

#[derive(PartialEq, Eq, Hash)]
struct Credentials {
    name: String,
    password: String,
}

struct Known {
    caller: Arc<Caller>,
    used_at: Instant,
}

pub struct Logins {
    /// Has the gateway's own login, if there is one.
    own: Arc<Caller>,
    /// Has no login.
    config: Config,
    needs_checked_password: bool,
    /// When the gateway last asked whether authentication is still on.
    auth_asked_at: Mutex<Instant>,
    known: Mutex<HashMap<Credentials, Known>>,
    turns: Semaphore,
    closing: TaskTracker,
}

impl Logins {
    /// `config` is that of `own_client`.
    pub fn new(own_client: Client, config: Config, has_guest: bool) -> etcd_client::Result<Logins> {
        Ok(Logins {
            needs_checked_password: config.has_client_cert() && !has_guest,
            // A client names its endpoints without the logins in their URLs.
            config: config.credentials("", "").endpoints(own_client.endpoints()?),
            own: Caller::new(own_client),
            auth_asked_at: Mutex::new(Instant::now()),
            known: Mutex::default(),
            turns: Semaphore::new(MAX_RUNNING_LOGINS),
            closing: TaskTracker::new(),
        })
    }

    /// Only for questions whose answers anybody may have.
    pub fn own_client(&self) -> &Client {
        &self.own.client
    }

    pub fn cluster_id(&self) -> Option<u64> {
        self.own
            .client
            .cluster_id()
            .or_else(|| lock(&self.known).values().find_map(|known| known.caller.client.cluster_id()))
    }

    pub async fn caller(&self, authorization: Option<&HeaderValue>) -> Result<Arc<Caller>, Refusal> {
        let Some(authorization) = authorization else {
            return if self.needs_checked_password { Err(Refusal::unauthorized()) } else { Ok(self.own.clone()) };
        };
        let credentials = credentials_of(authorization).ok_or_else(Refusal::unauthorized)?;
        let Some(caller) = self.find(&credentials) else { return Box::pin(self.log_in(credentials)).await };
        // etcd ignores tokens once authentication is off, so the caller's client would not notice that.
        if self.needs_checked_password && self.is_auth_check_due() && !caller.client.auth().login().await? {
            self.forget_all();
            return Err(Refusal::unauthorized());
        }
        Ok(caller)
    }

    /// Ends the watchers that no poll has needed for a while.
    pub fn sweep(&self) {
        self.own.topics.sweep();
        for known in lock(&self.known).values() {
            known.caller.topics.sweep();
        }
    }

    /// Closes the callers' clients, which then revoke the leases that they have emptied.
    pub async fn close(&self) {
        self.forget_all();
        self.closing.close();
        self.closing.wait().await;
    }

    fn find(&self, credentials: &Credentials) -> Option<Arc<Caller>> {
        let mut all = lock(&self.known);
        let known = all.get_mut(credentials)?;
        known.used_at = Instant::now();
        Some(known.caller.clone())
    }

    async fn log_in(&self, credentials: Credentials) -> Result<Arc<Caller>, Refusal> {
        let is_busy = |_| Refusal::unavailable("too many callers are logging in; try again in a moment");
        let _turn = timeout(MAX_WAIT_FOR_TURN, self.turns.acquire()).await.map_err(is_busy)?;
        if let Some(caller) = self.find(&credentials) {
            return Ok(caller);
        }
        let client = Client::new(self.config.clone().credentials(&credentials.name, &credentials.password))?;
        let is_checked = client.auth().login().await?;
        if self.needs_checked_password && !is_checked {
            return Err(Refusal::unauthorized());
        }
        self.add(credentials, client)
    }

    fn add(&self, credentials: Credentials, client: Client) -> Result<Arc<Caller>, Refusal> {
        let mut all = lock(&self.known);
        if all.len() >= MAX_CLIENTS && !all.contains_key(&credentials) {
            // A request or a poll holds its caller.
            let is_idle = |known: &Known| Arc::strong_count(&known.caller) == 1;
            let oldest = all.values().filter(|known| is_idle(known)).map(|known| known.used_at).min();
            let dropped = all.extract_if(|_, known| is_idle(known) && Some(known.used_at) == oldest).next();
            let is_full = || Refusal::unavailable("the gateway is serving 64 other logins; start another gateway");
            self.start_closing(dropped.ok_or_else(is_full)?.1);
        }
        let known =
            all.entry(credentials).or_insert_with(|| Known { caller: Caller::new(client), used_at: Instant::now() });
        Ok(known.caller.clone())
    }

    fn start_closing(&self, known: Known) {
        self.closing.spawn_blocking(move || known.caller.client.close(CLOSE_TIMEOUT));
    }

    fn forget_all(&self) {
        for (_, known) in lock(&self.known).drain() {
            self.start_closing(known);
        }
    }

    fn is_auth_check_due(&self) -> bool {
        let mut asked_at = lock(&self.auth_asked_at);
        let is_due = asked_at.elapsed() >= MAX_AUTH_AGE;
        if is_due {
            *asked_at = Instant::now();
        }
        is_due
    }
}

/// Takes only Basic authentication with a name and a password. A client without a name would have no login at all.
fn credentials_of(authorization: &HeaderValue) -> Option<Credentials> {
    let (scheme, encoded) = authorization.to_str().ok()?.split_once(' ')?;
    let text = String::from_utf8(STANDARD.decode(encoded.trim()).ok()?).ok()?;
    let (name, password) = text.split_once(':')?;
    if !scheme.eq_ignore_ascii_case("Basic") || name.is_empty() || password.is_empty() {
        return None;
    }
    Some(Credentials { name: name.to_owned(), password: password.to_owned() })
}

//! The client's operations, as `api` and `recipes` call them. This folder chooses the protocol of a call (`v2`, or
//! `compat` on v3) and starts it. It also owns the client's lifetime. Retries and deadlines are in
//! `cluster`.
//!
//! Main types: `Client` (owns the cluster, the connections and the runtime), `Call` (an operation with its arguments) and
//! `Dispatcher` (a running call before its protocol is chosen; its methods are the operations).
//!
//! Start reading at `call.rs`, which has the two ways to run a call. `admission.rs` limits how many run at once, and
//! `dispatcher.rs` runs a call over v2 or v3. `Client::close` is the shutdown, and `cleanup.rs` removes from etcd what
//! the application has given up. `sync.rs` and `auto_sync.rs` update the endpoints from the member list, and
//! `discovery.rs` finds them in DNS. `settings/` sets a setting by its name, and `environment.rs` reads etcdctl's
//! variables. Watches begin in `watcher/mod.rs`.
#![forbid(unsafe_code)]

pub mod admission;
mod auth;
mod auto_sync;
pub mod call;
pub mod chains;
pub(super) mod cleanup;
pub mod discovery;
pub mod dispatcher;
pub mod environment;
mod idle_watches;
pub mod keys;
pub mod kv;
mod maintenance;
mod members;
mod monitoring;
mod other_members;
mod probe;
mod questions;
mod reachability;
pub mod settings;
mod snapshot;
mod sync;
pub mod turns;
pub mod watcher;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use self::auto_sync::AutoSync;
use self::cleanup::Cleanups;
use self::dispatcher::{CallState, Dispatcher};
use self::idle_watches::IdleWatches;
use self::probe::MemberProbe;
use crate::cluster::caller::Caller;
use crate::cluster::config::{Config, Protocol, SelectionMode};
use crate::cluster::endpoint::Endpoint;
use crate::cluster::{Cluster, balance, config};
use crate::common::error;
use crate::common::error::{Error, Result};
use crate::common::log::Level;
use crate::common::metrics::Metrics;
use crate::common::secrets::Credentials;
use crate::common::status::Status;
use crate::net::http::carrier::Carrier;
use crate::net::pool::Pool;
use crate::rt::callback::thread::CallbackThread;
use crate::rt::context::Context;
use crate::rt::poison::Poison;
use crate::rt::runtime::Runtime;
use crate::rt::wait_group::{OwnedWaitGuard, WaitGroup, WaitGuard};
use crate::rt::{callback, clock};
use crate::v3::Api;

pub struct Client {
    pub cluster: Arc<Cluster>,
    pub state: Arc<CallState>,
    pool: Arc<Pool>,
    /// The same connections.
    pool_for_blocking_calls: Arc<Pool>,
    runtime: Runtime,
    running: Arc<WaitGroup>,
    callbacks: Arc<CallbackThread>,
    auto_sync: AutoSync,
    cleanups: Cleanups,
    idle_watches: Arc<IdleWatches>,
    /// Whether the client is balanced, and that task has not started yet.
    needs_balancing: AtomicBool,
}

impl Client {
    /// Creates a client. Sends nothing and starts no thread.
    pub fn new(config: Config) -> Result<Client> {
        let state = Arc::new(CallState::default());
        let probe = MemberProbe { v2_keys: Default::default(), v3: state.v3.clone() };
        let cluster = Cluster::new(config, Box::new(probe))?;
        let pool = Pool::of_client();
        Ok(Client {
            needs_balancing: AtomicBool::new(cluster.config.selection_mode == SelectionMode::Balanced),
            runtime: Runtime::new(cluster.config.v2_transport == Carrier::Reqwest),
            cluster: Arc::new(cluster),
            state,
            pool_for_blocking_calls: pool.for_blocking_calls(),
            pool,
            running: Arc::default(),
            callbacks: Arc::default(),
            auto_sync: AutoSync::default(),
            cleanups: Cleanups::default(),
            idle_watches: Arc::default(),
        })
    }

    fn dispatcher(&self, pool: Arc<Pool>, context: Option<Context>) -> Dispatcher {
        Dispatcher { caller: Caller::new(self.cluster.clone(), pool, context), state: self.state.clone() }
    }

    /// For a task that goes on beside the application's calls.
    pub fn background_dispatcher(&self, pool: Arc<Pool>) -> Dispatcher {
        Dispatcher { caller: Caller::new(self.cluster.clone(), pool, None).unbounded(), state: self.state.clone() }
    }

    /// The same for work that speaks only v3.
    pub fn background_api(&self, pool: Arc<Pool>) -> Api {
        self.background_dispatcher(pool).into_v3()
    }

    /// Starts a task on the background thread. A task that runs until the client is dropped must not hold the client.
    pub fn spawn<F: Future<Output = ()> + Send + 'static>(&self, task: impl FnOnce(Arc<Pool>) -> F) -> Result<()> {
        self.start_thread()?;
        self.runtime.spawn(Box::pin(self.cluster.poison.guard(task(self.pool.clone()))))?;
        self.start_balancing();
        Ok(())
    }

    /// For work that goes on while no call is running.
    fn start_thread(&self) -> Result<()> {
        if !self.cluster.has_background_work.load(Ordering::Relaxed) {
            self.runtime.start_thread()?;
            self.cluster.has_background_work.store(true, Ordering::Relaxed);
        }
        Ok(())
    }

    /// Starts the task that balances the client, unless it runs already. If no thread can start, the next call tries again.
    fn start_balancing(&self) {
        if self.needs_balancing.load(Ordering::Relaxed) && self.needs_balancing.swap(false, Ordering::Relaxed) {
            let started = self.spawn(|pool| balance::run(self.background_dispatcher(pool).caller));
            self.needs_balancing.store(started.is_err(), Ordering::Relaxed);
        }
    }

    fn running(&self) -> &WaitGroup {
        &self.running
    }

    /// The thread that runs callbacks for which the application has given no queue.
    pub fn callbacks(&self) -> &Arc<CallbackThread> {
        &self.callbacks
    }

    /// Records whether the client or one of its tasks has panicked.
    pub fn poison(&self) -> &Poison {
        &self.cluster.poison
    }

    /// Removes passwords and tokens from an error before the application sees it.
    pub fn redact(&self, error: Error) -> Error {
        self.cluster.redact(error)
    }

    /// Like `poison`, for tasks that must not hold the client.
    pub fn shared_poison(&self) -> Arc<Poison> {
        self.cluster.poison.clone()
    }

    pub fn cluster(&self) -> &Arc<Cluster> {
        &self.cluster
    }

    pub fn metrics(&self) -> &Metrics {
        &self.cluster.metrics
    }

    /// Returns `Auto` until the protocol is detected.
    pub fn protocol(&self) -> Protocol {
        self.cluster.membership.protocol()
    }

    /// The endpoints in the shuffled order in which they are tried.
    pub fn endpoints(&self) -> Vec<String> {
        self.cluster.ring.current().list().iter().map(|endpoint| endpoint.url().to_owned()).collect()
    }

    /// Replaces the endpoints, or changes nothing if a URL is invalid. Running calls finish their round.
    pub fn set_endpoints<'a>(&self, urls: impl Iterator<Item = &'a str>) -> Result<()> {
        self.ensure_open()?;
        let mut list = Vec::new();
        for url in urls {
            list.extend(self.cluster.config.endpoints_from("endpoints", url)?);
        }
        let has_credentials = list.iter().any(|endpoint| endpoint.own_credentials().is_some());
        self.cluster.connector.headers.get().refuse_second_login(has_credentials)?;
        for credentials in list.iter().filter_map(|endpoint| endpoint.own_credentials()) {
            self.cluster.secrets.add_credentials(credentials);
        }
        let former = self.endpoints();
        self.cluster.replace_endpoints(list)?;
        // A list that only follows the members leads to the same store, whose quiet watches must keep their progress.
        if !self.endpoints().iter().any(|url| former.contains(url)) {
            self.idle_watches.clear();
        }
        let text = format!("endpoints are now {}", error::short_list(&self.endpoints(), ", "));
        self.cluster.config.log.write(Level::Info, &text);
        Ok(())
    }

    /// Later requests and streams use these credentials. `v3/stream.rs` says what becomes of the open ones.
    pub fn set_credentials(&self, username: &str, password: &str) -> Result<()> {
        self.ensure_open()?;
        self.replace_credentials(config::credentials(username, password)?)
    }

    /// Like `set_credentials`.
    pub fn set_token(&self, token: &str) -> Result<()> {
        self.ensure_open()?;
        self.replace_credentials(config::token(token)?)
    }

    /// None removes the header. Streams that are open go on.
    pub fn set_header(&self, name: &str, value: Option<&str>) -> Result<()> {
        self.ensure_open()?;
        let has_login = |endpoint: &Arc<Endpoint>| self.cluster.credentials_at(endpoint).is_some();
        let has_credentials = self.cluster.ring.current().list().iter().any(has_login);
        if let Some(value) = value
            && !name.eq_ignore_ascii_case("host")
        {
            self.cluster.secrets.add_temporary(value);
        }
        self.cluster.connector.headers.change(|headers| {
            match value {
                Some(value) => headers.set(name, value)?,
                None => headers.remove(name)?,
            }
            headers.refuse_second_login(has_credentials)
        })?;
        self.idle_watches.clear();
        Ok(())
    }

    fn replace_credentials(&self, new: Option<Credentials>) -> Result<()> {
        self.cluster.connector.headers.get().refuse_second_login(new.is_some())?;
        if let Some(former) = self.cluster.replace_credentials(new.clone())
            && Some(&former) != new.as_ref()
        {
            self.state.v3.logins.forget(&former);
        }
        self.idle_watches.clear();
        Ok(())
    }

    /// Registers a blocking call. `close` waits until the guard is dropped.
    pub fn enter(&self) -> Result<WaitGuard<'_>> {
        // Entered before the check, so that either `close` waits for this call or the call sees the close.
        let entered = self.running.enter();
        self.ensure_open()?;
        Ok(entered)
    }

    /// Like `enter`, for an asynchronous call.
    pub fn enter_async(&self) -> Result<OwnedWaitGuard> {
        let entered = self.running.enter_owned();
        self.ensure_open()?;
        Ok(entered)
    }

    pub fn ensure_open(&self) -> Result<()> {
        if self.cluster.closed.is_closed() {
            return Err(Error::new(Status::Closed, "the client was closed"));
        }
        Ok(())
    }

    /// Ends every running call with CLOSED, refuses new ones and revokes the leases of sessions. Waits until all calls
    /// have returned and every thread has ended.
    pub fn close(self: &Arc<Client>, timeout: Option<Duration>) -> Result<()> {
        if callback::is_inside() {
            return Err(Error::new(Status::WouldDeadlock, "close was called inside a callback of this library"));
        }
        let until = timeout.and_then(|timeout| clock::now().checked_add(timeout));
        if self.runtime.has_lost_thread() {
            return Err(Error::new(
                Status::Closed,
                "the process is exiting, so the client's leases stay until they expire",
            ));
        }
        cleanup::release_all(self);
        self.cluster.closed.close();
        let calls_left = self.running.wait_for_zero(until);
        cleanup::finish(self, until);
        // The callback thread stops last, so that it still delivers the results of the calls that have just ended.
        let has_stopped = calls_left == 0 && self.runtime.stop(until) && self.callbacks.stop(until);
        // Other connections end with their tasks, but an idle one on hyper has none.
        self.pool.close_idle_http1();
        if has_stopped {
            return Ok(());
        }
        let what = match calls_left {
            0 => "a callback or a thread of its own".to_owned(),
            1 => "a call".to_owned(),
            _ => format!("{calls_left} calls"),
        };
        let text = format!("the client is closed, but {what} had not ended when the timeout expired");
        Err(Error::new(Status::DeadlineExceeded, text))
    }
}

impl Drop for Client {
    /// Never blocks: the threads shut down on their own.
    fn drop(&mut self) {
        self.cluster.closed.close();
        self.callbacks.request_stop();
    }
}

//! Decides which endpoint a call goes to, when it is retried and when it ends. This folder knows endpoints, their
//! health and deadlines, but no message format: `v2` and `v3` supply the requests.
//!
//! Main types: `Cluster` (the state that a client's calls share), `Caller` (the cluster, connections and context of one
//! call) and `Attempt` (the trait that runs a call at one endpoint).
//!
//! Start reading at `call.rs`: it applies the deadline and wakes a call that is cancelled. By the call's `policy.rs`,
//! `failover.rs` decides whether it moves on, hedges, waits or gives up; `attempt.rs` runs those decisions.
//! `call_log.rs` tracks whether a write may have been applied. `retry.rs` repeats the calls of recipes, and `outage.rs`
//! lets those that wait take turns. `last_quorum.rs` says whether a write needs a read before it, and `steps.rs` makes one
//! call of the two.
//!
//! Three files say which server is good. `health.rs` records what is reported about each one, `selection.rs` picks the
//! next endpoint by that, and `member_check.rs` asks one that no call has told about. `ring.rs` has the current list.
//! `nearest.rs` and `latency_ranking.rs` move the pin to the fastest. `balance.rs`
//! leads a client back to its first choice, and `move_signal.rs` its streams.
//!
//! `membership/mod.rs` explains how a client chooses its cluster and its protocol, and what it knows of the members'
//! releases. `probe.rs` has the questions to a server that this and the checks need.
//!
//! `config.rs` has the default timeouts and the size limit of a response. `watch/mod.rs` has the parts that v2 and v3
//! watches share, and `reconnector.rs` what they share with renewals. `trace.rs` has what a hook learns about a
//! call, and `state_log.rs` decides which failures are logged. `denial.rs` names the user and the key in a refusal.
//! `batch_progress.rs` shows the calls of a batch how far their request has got. `origins.rs` makes advice name the
//! variable or setting that the user has given.
#![forbid(unsafe_code)]

pub mod attempt;
pub mod balance;
pub mod batch_progress;
pub mod call;
mod call_log;
pub mod caller;
pub mod config;
mod denial;
pub mod endpoint;
mod failover;
pub mod given;
pub mod health;
pub mod last_quorum;
mod latency_ranking;
pub mod member_check;
pub mod membership;
pub mod move_signal;
mod nearest;
pub mod origins;
pub mod outage;
pub mod policy;
pub mod probe;
pub mod reconnector;
pub mod retry;
pub mod ring;
pub mod selection;
pub mod state_log;
pub mod steps;
pub mod trace;
pub mod unavailable;
pub mod watch;

use std::collections::HashSet;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, PoisonError, RwLock};

use self::config::{Config, SelectionMode};
use self::endpoint::Endpoint;
use self::membership::releases::Releases;
use self::membership::state::Membership;
use self::move_signal::Streams;
use self::origins::Origins;
use self::probe::Probe;
use self::ring::{Order, Ring};
use self::state_log::StateLog;
use self::watch::start::Starts;
use crate::common::error::{Error, Result};
use crate::common::metrics::Metrics;
use crate::common::mutex::Mutex;
use crate::common::secrets::{Credentials, Secrets};
use crate::net::connector::Connector;
use crate::net::dialer::Dialer;
use crate::net::proxy::Proxies;
use crate::net::tls::Tls;
use crate::net::url::Url;
use crate::rt::context::Closing;
use crate::rt::poison::Poison;
use crate::types::kv::range::ReceiptRange;

/// The state that all calls of a client share, whichever protocol they use.
pub struct Cluster {
    pub config: Config,
    credentials: RwLock<Option<Credentials>>,
    /// None unless writes have receipts.
    pub receipt_range: Option<ReceiptRange>,
    pub releases: Releases,
    /// Set once a server has reported a version that supports TTL refresh. Before etcd 2.3 a refresh empties the key.
    pub supports_refresh: AtomicBool,
    pub ring: Ring,
    pub streams: Streams,
    pub starts_over_v2: Starts,
    pub starts_over_v3: Starts,
    /// Whether the log has said that every endpoint has failed.
    state_log: StateLog,
    pub membership: Membership,
    pub connector: Connector,
    pub metrics: Arc<Metrics>,
    /// The passwords and tokens to remove from errors and from the log.
    pub secrets: Arc<Secrets>,
    origins: Arc<Mutex<Origins>>,
    pub closed: Closing,
    /// Whether the application has asked for work that needs a thread.
    pub has_background_work: AtomicBool,
    pub poison: Arc<Poison>,
    pub probe: Box<dyn Probe>,
}

impl Cluster {
    /// Validates the configuration. Sends nothing and starts no thread.
    pub fn new(mut config: Config, probe: Box<dyn Probe>) -> Result<Cluster> {
        config.complete()?;
        let proxies = Proxies::new(&config.proxy);
        let secrets = Arc::new(Secrets::default());
        let in_urls = config.endpoints.iter().filter_map(Url::own_credentials);
        for credentials in config.credentials.iter().chain(in_urls).chain(proxies.credentials()) {
            secrets.add_credentials(credentials);
        }
        for (_, value) in config.headers.secret() {
            secrets.add(value);
        }
        let origins = Arc::new(Mutex::new(std::mem::take(&mut config.origins)));
        let log_origins = origins.clone();
        let log = config.log.translated(config.log_language).reworded(move |text| log_origins.lock().reword(text));
        config.log = log.redacted(&secrets);
        config.log_given();
        let order = if config.selection_mode == SelectionMode::Balanced { Order::lasting() } else { Order::Shuffled };
        let ring = Ring::new(config.endpoints.iter().cloned().map(Endpoint::new).map(Arc::new).collect(), order)?;
        let tls = Tls::new(config.tls.clone(), config.log.clone())?;
        let metrics = Arc::new(Metrics::new(config.has_operation_label));
        let dialer = config.dialer.clone().map(|dial| Dialer::new(dial, config.connect_timeout));
        Ok(Cluster {
            credentials: RwLock::new(config.credentials.take()),
            receipt_range: config.receipts.as_ref().map(|prefix| prefix.in_store(&config.namespace)).transpose()?,
            releases: Releases::default(),
            supports_refresh: AtomicBool::new(false),
            has_background_work: AtomicBool::new(false),
            ring,
            streams: Streams::default(),
            starts_over_v2: Starts::default(),
            starts_over_v3: Starts::default(),
            state_log: StateLog::default(),
            membership: Membership::new(config.cluster_id, config.protocol),
            connector: Connector::new(proxies, dialer, config.headers.clone(), tls, metrics.clone()),
            metrics,
            secrets,
            origins,
            closed: Closing::default(),
            poison: Arc::new(Poison::new(config.log.clone())),
            probe,
            config,
        })
    }

    /// Prepares an error for the application: without secrets, and with advice that names what the user has given.
    pub fn redact(&self, error: Error) -> Error {
        error.redacted(&self.secrets).reworded(&|message| self.origins.lock().reword(message))
    }

    /// The credentials that the application has set last.
    pub fn credentials(&self) -> Option<Credentials> {
        self.credentials.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// The credentials for an endpoint. Those that were set take precedence over those in its URL.
    pub fn credentials_at(&self, endpoint: &Endpoint) -> Option<Credentials> {
        self.credentials().or_else(|| endpoint.own_credentials().cloned())
    }

    /// Returns the former credentials.
    pub fn replace_credentials(&self, new: Option<Credentials>) -> Option<Credentials> {
        if let Some(new) = &new {
            match new.token() {
                // Tokens are replaced again and again, so only the recent ones are remembered.
                Some(token) => self.secrets.add_temporary(token),
                None => self.secrets.add_credentials(new),
            }
        }
        self.origins.lock().forget(origins::LOGIN);
        let former = std::mem::replace(&mut *self.credentials.write().unwrap_or_else(PoisonError::into_inner), new);
        self.membership.changed.notify_waiters();
        former
    }

    /// Other servers may be another cluster, so the client then chooses anew.
    pub fn replace_endpoints(&self, list: Vec<Arc<Endpoint>>) -> Result<()> {
        let servers =
            || -> HashSet<_> { self.ring.current().list().iter().map(|endpoint| endpoint.origin().clone()).collect() };
        let before = servers();
        self.ring.replace(list)?;
        if servers() != before {
            self.membership.begin_anew();
            self.releases.ask_anew();
        }
        self.membership.changed.notify_waiters();
        Ok(())
    }
}

//! The leases of a client's sessions. A lease stays listed after its session is freed, until it expires, so that closing
//! the client can revoke it.

use std::mem;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use tokio::sync::Notify;

use crate::cluster::state_log::write_end;
use crate::common::error::{Error, Result};
use crate::common::log::Log;
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::net::cluster_id::ClusterId;
use crate::rt::clock;
use crate::rt::ownership::{End, Loss, Ownership};
use crate::types::lease::Term;

pub struct Lease {
    pub id: i64,
    /// The lease is renewed while this is active.
    pub ownership: Ownership,
    /// Set for the lease of a session: the client's cluster when that began, if it was known.
    pub session_cluster: OnceLock<Option<ClusterId>>,
    term: Mutex<Term>,
    is_gone: AtomicBool,
    is_being_revoked: AtomicBool,
    /// Set until its end is logged. A lock or registration that has a session of its own speaks for it.
    is_end_unlogged: AtomicBool,
    /// The number of the newest stream on which a renewal is unanswered, or 0.
    pub(super) sent_on: AtomicU64,
}

impl Lease {
    pub fn new(term: Term) -> Arc<Lease> {
        Lease::with_ownership(term, Ownership::until(term.lost_at()))
    }

    /// A lease that the application renews. Its TTL is unknown, so it never counts as lost.
    pub fn borrowed(id: i64) -> Arc<Lease> {
        let term = Term { id, ttl: Duration::ZERO, sent_at: clock::uptime() };
        Lease::with_ownership(term, Ownership::until(Duration::MAX))
    }

    fn with_ownership(term: Term, ownership: Ownership) -> Arc<Lease> {
        Arc::new(Lease {
            id: term.id,
            ownership,
            session_cluster: OnceLock::new(),
            term: Mutex::new(term),
            is_gone: AtomicBool::new(false),
            is_being_revoked: AtomicBool::new(false),
            is_end_unlogged: AtomicBool::new(false),
            sent_on: AtomicU64::new(0),
        })
    }

    pub(super) fn term(&self) -> Term {
        *self.term.lock()
    }

    /// Takes a borrowed lease to live so much longer, which is the time that a cleanup gets.
    pub fn assume_time_to_live(&self, ttl: Duration) {
        *self.term.lock() = Term { id: self.id, ttl, sent_at: clock::uptime() };
    }

    pub(super) fn renew(&self, term: Term) {
        *self.term.lock() = term;
        self.ownership.extend(term.lost_at());
    }

    /// Records that etcd no longer has the lease.
    pub fn set_gone(&self) {
        self.is_gone.store(true, Ordering::Relaxed);
        self.ownership.end(End::Lost(Loss::LeaseGone));
    }

    /// For the lease of a session that the application has opened.
    pub fn log_start(&self, log: &Log) {
        self.is_end_unlogged.store(true, Ordering::Relaxed);
        log.debug(format_args!("session {:x} is open", self.id));
    }

    /// The keeper calls this, because whoever else ends an ownership may have a lock that the log's callback needs.
    pub(super) fn log_end(&self, log: &Log) {
        if let Some(end) = self.ownership.ended()
            && self.is_end_unlogged.swap(false, Ordering::Relaxed)
        {
            write_end(log, format_args!("session {:x}", self.id), end.loss().map(Loss::cause));
        }
    }

    pub fn is_gone(&self) -> bool {
        self.is_gone.load(Ordering::Relaxed)
    }

    /// How long etcd keeps the lease without another renewal.
    pub fn time_to_live(&self) -> Duration {
        if self.is_gone() { Duration::ZERO } else { self.term().expires_at().saturating_sub(clock::uptime()) }
    }

    /// Returns true once. The caller must then revoke the lease.
    pub fn claim_revocation(&self) -> bool {
        !self.is_being_revoked.swap(true, Ordering::Relaxed)
    }
}

#[derive(Default)]
pub struct Leases {
    state: Mutex<State>,
    added: Notify,
}

#[derive(Default)]
struct State {
    list: Vec<Arc<Lease>>,
    has_keeper: bool,
    is_closed: bool,
}

impl Leases {
    /// Adds a lease, and calls `start_keeper` if no keeper is running.
    pub fn add(&self, lease: &Arc<Lease>, start_keeper: &dyn Fn() -> Result<()>) -> Result<()> {
        let mut state = self.state.lock();
        if state.is_closed {
            return Err(Error::new(Status::Closed, "the client was closed"));
        }
        if !state.has_keeper {
            start_keeper()?;
        }
        state.has_keeper = true;
        state.list.push(lease.clone());
        self.added.notify_one();
        Ok(())
    }

    /// Removes the ended sessions of a lease, because a new session decides what becomes of it.
    pub fn forget_ended(&self, id: i64) {
        let sessions: Vec<_> = self.state.lock().list.iter().filter(|lease| lease.id == id).cloned().collect();
        // Asking an ownership can end it and drop callbacks of the application, so the list is not locked meanwhile.
        for ended in sessions.iter().filter(|lease| lease.ownership.ended().is_some()) {
            self.state.lock().list.retain(|lease| !Arc::ptr_eq(lease, ended));
        }
    }

    /// Takes all leases and refuses new ones.
    pub fn close(&self) -> Vec<Arc<Lease>> {
        let mut state = self.state.lock();
        state.is_closed = true;
        mem::take(&mut state.list)
    }

    /// Completes when a lease has been added.
    pub(super) async fn added(&self) {
        self.added.notified().await;
    }

    /// Returns the leases and stops listing those that have expired. If it returns none, the keeper must end.
    pub(super) fn current(&self) -> Vec<Arc<Lease>> {
        let mut state = self.state.lock();
        let leases = state.list.clone();
        state.list.retain(|lease| !lease.time_to_live().is_zero());
        state.has_keeper = !leases.is_empty();
        leases
    }

    /// Has this lease renewed after all others.
    pub(super) fn move_to_end(&self, lease: &Arc<Lease>) {
        let list = &mut self.state.lock().list;
        if let Some(position) = list.iter().position(|listed| Arc::ptr_eq(listed, lease)) {
            let lease = list.remove(position);
            list.push(lease);
        }
    }
}

//! TODO
#![forbid(unsafe_code)]

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use tokio::sync::Semaphore;

use self::config::Config;
use self::protocol::Decision;
use self::ring::Ring;
use crate::common::error::Result;
use crate::common::secrets::Secrets;
use crate::compat::keys::directory_locks::Turns;
use crate::compat::keys::overwrite_hint::Overwriting;
use crate::compat::keys::spare_leases::SpareLeases;
use crate::net::connector::Connector;
use crate::net::message::Request;
use crate::rt::closing::Closing;
use crate::rt::poison::Poison;
use crate::types::keys::Operation;
use crate::v2;
use crate::v2::keys::request::longest_target;
use crate::v2::watch::store_index::StoreIndex;
use crate::v3::login::Logins;
use crate::v3::watch::slots::Registrations;

pub mod attempt;
pub mod attempts;
pub mod call;
pub mod call_log;
pub mod caller;
pub mod config;
pub mod failover;
pub mod health;
pub mod lookout;
pub mod member_check;
pub mod protocol;
pub mod ring;
pub mod unavailable;
pub mod watch;

/// What calls need, on whatever runtime they run.
pub struct Shared {
    pub config: Config,
    pub protocol: Decision,
    pub ring: Ring,
    pub connector: Connector,
    /// Of v3, which gives a token for a password.
    pub logins: Logins,
    /// What no error and no line of the log may have.
    pub secrets: Arc<Secrets>,
    pub closed: Closing,
    pub trust: Arc<Poison>,
    /// Places for watches that are being opened: thousands at once would need ten times the memory that they need once they
    /// are open, and more of a member than it takes in.
    pub opening_watches: Semaphore,
    /// Places for quiet watches that look into the history, each over a connection of its own.
    pub looks_into_history: Semaphore,
    pub store_index: StoreIndex,
    /// Of v3, where all watches share a stream.
    pub watches: Registrations,
    /// Of v3, where those who create in one directory hinder each other.
    pub creating_in_order: Turns,
    /// Of v3, where a set of a key that is there is a shorter request.
    pub overwriting: Overwriting,
    /// Of v3, where a lease can be taken again.
    pub spare_leases: SpareLeases,
    /// Of v3, whether the client's user may not look at keys without a slash.
    pub is_kept_inside: AtomicBool,
    /// Of v2, whose servers before etcd 2.3 take a refresh for a set.
    pub knows_refreshes: AtomicBool,
}

impl Shared {
    /// As v2 wants it.
    pub fn keys_request(&self, operation: &Operation<'_>) -> Result<Request> {
        // Only a delete carries a value in its target.
        let is_delete = matches!(operation, Operation::Delete { .. });
        let longest_target = if is_delete { longest_target(&self.ring.current()) } else { None };
        v2::keys::request::keys_request(&self.config.keys, operation, longest_target)
    }
}

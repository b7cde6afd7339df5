//! The state that a client keeps between keys calls on v3.

use std::sync::atomic::AtomicBool;

use super::keys::directory_locks::DirectoryLocks;
use super::keys::overwrite_hint::OverwriteHint;
use super::keys::spare_leases::SpareLeases;

#[derive(Default)]
pub struct State {
    pub directory_locks: DirectoryLocks,
    pub overwrite_hint: OverwriteHint,
    pub spare_leases: SpareLeases,
    /// Set once etcd has refused to show this user keys without a leading slash.
    pub is_outside_forbidden: AtomicBool,
}

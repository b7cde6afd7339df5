//! The eleven properties. Each check compares what a client has said with what the model has committed.
//!
//! Start reading at `check.rs`, which lists what can be violated. `calls.rs`, `watches.rs`, `mirrors.rs`, `holders.rs`
//! (locks and sessions), `receipts.rs`, `shared_keys.rs`, `returns.rs` and `cost.rs` have the checks. Each load in
//! `load/` checks its own recovery, and asks `availability.rs` and `trouble.rs` whether a fault can excuse a failure.

pub mod availability;
pub mod calls;
mod check;
pub mod cost;
pub mod holders;
pub mod mirrors;
pub mod receipts;
pub mod returns;
pub mod shared_keys;
pub mod trouble;
pub mod watches;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt::Display;
use std::time::Duration;

pub use self::check::{Check, Exception};
use crate::etcd::{Cluster, Etcd, Store};
use crate::machine;
use crate::trace::{self, Level};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Violation {
    pub check: Check,
    pub at: Duration,
    pub detail: String,
}

/// What a run has found.
#[derive(Debug, Default)]
pub struct Verdict {
    /// The first of each check, in the order in which they were found.
    pub violations: Vec<Violation>,
    pub exceptions: BTreeMap<Exception, u64>,
    /// How many calls, events and so on were checked.
    pub counts: BTreeMap<&'static str, u64>,
}

/// Collects the verdict while the run goes on.
#[derive(Default)]
pub struct Judge(RefCell<Verdict>);

impl Judge {
    pub fn report(&self, check: Check, detail: impl Display) {
        let violations = &mut self.0.borrow_mut().violations;
        if violations.iter().all(|known| known.check != check) {
            trace::write(Level::Event, format_args!("VIOLATION: {check}"));
            violations.push(Violation { check, at: machine::now(), detail: detail.to_string() });
        }
    }

    pub fn except(&self, exception: Exception) {
        *self.0.borrow_mut().exceptions.entry(exception).or_default() += 1;
    }

    pub fn count(&self, what: &'static str, number: usize) {
        *self.0.borrow_mut().counts.entry(what).or_default() += number as u64;
    }

    pub fn verdict(&self) -> Verdict {
        self.0.take()
    }
}

/// The clusters that a client may have heard from, oldest first. A stray member is not one of them.
fn histories(clusters: &[Cluster]) -> impl DoubleEndedIterator<Item = &Cluster> + Clone {
    clusters.iter().filter(|cluster| !cluster.is_stray)
}

/// Whether what a client was told fits the store of one of those clusters.
pub fn fits_any_history(etcd: &Etcd, fits: impl Fn(&Store) -> bool) -> bool {
    histories(&etcd.clusters()).rev().any(|cluster| fits(&cluster.state.store))
}

/// Whether there has been a restore or a rebuild.
pub fn was_replaced(etcd: &Etcd) -> bool {
    etcd.current() != 0
}

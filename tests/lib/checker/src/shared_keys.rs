//! Clients of the keys API that share keys with TTLs, trees and queues must see what v2's store would show them.
//!
//! Start reading at `history.rs`. `file.rs` collects what is known of each key, and `leadership.rs` tells when the
//! cluster kept no time. `directories.rs` tells what the TTL of a directory does to its files. Each other file judges
//! one subject, and names the limits that it allows.

mod directories;
mod events;
mod file;
mod history;
mod leadership;
mod leases;
mod lifetimes;
mod progress;
mod queues;
#[cfg(test)]
mod tests;
mod ttls;

use self::directories::Directories;
pub use self::history::{Call, History, Node, Outcome, Pulse, Request, SECOND};
use self::leadership::Leadership;
use crate::Violation;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Property {
    /// A key stays until it is deleted or its TTL has passed.
    KeyStays,
    /// Then it goes.
    KeyGoes,
    /// A TTL is true, or is marked as a guess for which there was a reason.
    TrueTtl,
    /// In-order names are unique, and rise in the order of their commits.
    RisingNames,
    /// In a healthy cluster, every client gets through.
    Progress,
    /// The number of leases does not grow with finished work.
    BoundedLeases,
    /// A watcher gets each new value once, no refresh, and one event for the expiry of a tree.
    Events,
}

/// Returns all violations, each with the property that it breaks.
pub fn check(history: &History) -> Vec<(Property, Violation)> {
    let leadership = Leadership::new(&history.pulses);
    let mut found = Vec::new();
    let mut add = |property, violations: Vec<Violation>| {
        found.extend(violations.into_iter().map(|violation| (property, violation)));
    };
    let directories = Directories::collect(history);
    for file in file::collect(history, &directories, &leadership) {
        add(Property::KeyStays, lifetimes::early_losses(&file, &leadership));
        add(Property::Events, events::check_removals(&file));
        add(Property::KeyGoes, lifetimes::late_sightings(&file, &leadership));
        add(Property::TrueTtl, ttls::check(&file, &leadership));
    }
    add(Property::RisingNames, queues::check(history));
    add(Property::Progress, progress::check(history, &directories, &leadership));
    add(Property::BoundedLeases, leases::check(history));
    add(Property::Events, events::check(history, &leadership));
    found
}

fn violation<'a>(of: &str, what: impl Into<String>, calls: impl IntoIterator<Item = &'a Call>) -> Violation {
    Violation { of: of.to_owned(), what: what.into(), around: calls.into_iter().map(Call::to_string).collect() }
}

//! Locks and fenced writes on real servers.

mod data_format;
mod fixture;
mod queue;

/// They take turns on one etcd, and many wait for a lease to end.
#[path = "."]
mod slow {
    mod crowds;
    mod endings;
    mod faults;
    mod fences;
    mod go;
    mod leaders;
    mod readers;
}

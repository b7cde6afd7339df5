//! The native key-value calls: what they send, and what they make of failures that a real etcd rarely shows.

mod arguments;
mod early_attempts;
mod leases;
mod mirrors;
mod outcomes;
mod probes;
mod server;
mod watchers;

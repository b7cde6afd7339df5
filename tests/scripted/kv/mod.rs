//! The native key-value calls: what they send, and what they make of failures that a real etcd rarely shows.

mod arguments;
mod leases;
mod mirrors;
mod open_connections;
mod outcomes;
mod probes;
mod server;
mod watch_readers;
mod watchers;

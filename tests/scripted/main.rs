//! What the client sends, and how it handles each response and failure, shown against a server that answers by script.
//! Comments name the Go test where there is one.
//!
//! What the client promises whichever protocol it speaks is written once, for a `member` that speaks both, and runs as `NAME::v2`
//! and `NAME::v3`. Other tests look at what only one of them has.

// C strings are read as C reads them.
#![allow(clippy::disallowed_methods)]

mod administration;
mod auth;
mod auto_sync;
mod broken_connections;
mod carriers;
mod connection_life;
mod connections;
mod contexts;
mod credentials;
mod discovery;
mod health;
mod hooks;
mod isolation;
mod keep_alive;
mod kv;
mod later_or_elsewhere;
mod limits;
mod log;
mod logins;
mod maintenance;
mod member;
mod member_checks;
mod members;
mod metrics;
mod odd_http2;
mod operations;
mod other_clusters;
mod outcomes;
mod overload;
mod overtaking;
mod protocol;
mod proxies;
mod proxy_secrets;
mod reachability;
mod redirects;
mod refreshes;
mod refusals;
mod refused_settings;
mod responses;
mod ring;
mod scans;
mod secret_keys;
mod secrets;
mod sessions;
mod settings;
mod shared_connections;
mod snapshots;
mod stats;
mod sync;
mod tls_connections;
mod tls_empty_ca;
mod tls_files;
mod tls_peers;
mod tls_proxies;
mod upgrades;
mod v3_cluster_choice;
mod v3_elections;
mod v3_leases;
mod v3_outcomes;
mod v3_refusal_codes;
mod v3_refusals;
mod v3_watch_streams;
mod watch_answers;
mod watch_bodies;
mod watch_checks;
mod watch_failover;
mod watch_history;
mod watch_interruptions;
mod watch_silence;
mod watch_threads;
mod watch_wire;
mod watching;
mod wire;

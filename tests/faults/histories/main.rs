//! What stays true whatever happens to the cluster: recorded histories of a load under faults, and a checker that knows nothing of
//! the client.
//!
//! ETCD_FAULT_SECONDS is how long each load runs at least, ETCD_FAULT_SEED repeats a schedule and the calls of a load,
//! ETCD_FAULT_LOG is up to which level (1 to 4) the clients log.
#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, clippy::disallowed_methods)]

mod client_log;
mod counter;
mod faults;
mod forgotten_history;
mod gateway;
mod kv;
mod kv_watch;
mod laboratory;
mod linearizable;
mod load_client;
mod locks;
mod narrow_user;
mod proxies;
mod queue;
mod schedule;
mod settings;
mod shared_keys;
mod stale_reads;
mod updaters;
mod watch_check;
mod watchers;
mod workload;

/// It needs etcd 3.5, 3.6 and 3.7.
#[path = "."]
mod long {
    mod upgrade;
}

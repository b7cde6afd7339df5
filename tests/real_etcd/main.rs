//! What the library promises about real etcd servers: every rule of the keys API, and members that die.
//!
//! What a call reports is compared with what an independent client finds on the server.
#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing)]

mod as_v2_tells;
mod auth;
mod cluster;
mod comparing;
mod creating;
mod deleting;
mod kv;
mod lifetimes;
mod locks;
mod members;
mod names;
mod ordered_dirs;
mod reading;
mod server_faults;
mod setting;
mod space;
mod watch_starts;
mod watching;
mod without_v2;

/// These start servers of their own, kill members, or move megabytes.
#[path = "."]
mod slow {
    mod abandoned;
    pub(crate) mod at_most_once;
    mod certificates;
    mod faults;
    mod grpc_proxy;
    mod in_between;
    mod keep_alive;
    mod late_commit;
    mod load;
    mod lock_queue;
    mod login;
    mod mirror;
    mod not_served;
    mod one_stream;
    mod protocol;
    mod refused_endpoint;
    mod restores;
    mod scans;
    mod second_store;
    mod stray_member;
    mod stream_limits;
    mod sync;
    mod tls;
    mod unix_socket;
    mod values;
    mod watch_faults;
}

/// It needs etcd 2.3, 3.1 to 3.3 and 3.5.5, which `make test-real-etcd` gets.
#[path = "."]
mod long {
    mod old_versions;
}

//! What the library promises about real etcd servers: every rule of the keys API, and members that die.
//!
//! What a call reports is compared with what an independent client finds on the server.
#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing)]

mod auth;
mod certificates;
mod cluster;
mod comparing;
mod creating;
mod deleting;
mod faults;
mod grpc_proxy;
mod in_between;
mod keep_alive;
mod kv;
mod late_commit;
mod lifetimes;
mod load;
mod lock_queue;
mod locks;
mod login;
mod members;
mod mirror;
mod names;
mod not_served;
mod old_versions;
mod one_stream;
mod protocol;
mod reading;
mod refused_endpoint;
mod scans;
mod setting;
mod space;
mod stream_limits;
mod sync;
mod tls;
mod unix_socket;
mod values;
mod watch_faults;
mod watching;
mod without_v2;

//! `etcd_kv_*` on real servers.

mod auth;
mod bytes;
mod clientv3;
mod comparisons;
mod gets;
mod invalid;
mod keys_api;
mod leases;
mod limits;
mod namespaces;
mod responses;
mod store;
mod transactions;
mod watchers;
mod writes;

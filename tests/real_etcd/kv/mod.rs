//! The native v3 API on real servers.

mod auth;
mod batches;
mod bytes;
mod clientv3;
mod comparisons;
mod gets;
mod invalid;
mod keys_api;
mod lease_calls;
mod leases;
mod limits;
mod many;
mod mirror;
mod namespaces;
mod range_streams;
mod receipt_format;
mod receipts;
mod registrations;
mod responses;
mod sessions;
mod store;
mod transactions;
mod updates;
mod watchers;
mod writes;

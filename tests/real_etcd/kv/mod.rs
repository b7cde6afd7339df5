//! The native v3 API on real servers.

mod auth;
mod batched_transactions;
mod batches;
mod bytes;
mod comparable;
mod comparisons;
mod directory_ttls;
mod gets;
mod guarded_writes;
mod invalid;
mod keys_api;
mod keys_history;
mod keys_rights;
mod keys_trees;
mod lease_calls;
mod leases;
mod limits;
mod many;
mod mirror;
mod namespaces;
mod receipt_format;
mod receipts;
mod registrations;
mod replacements;
mod responses;
mod sessions;
mod store;
mod transactions;
mod updates;
mod watchers;
mod writes;

/// The first starts many servers, and the others move much data.
#[path = "."]
mod slow {
    mod clientv3;
    mod part_sizes;
    mod range_streams;
}

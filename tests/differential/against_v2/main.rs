//! The keys of etcd v3 beside those of v2: one real etcd with both stores, one client for each, and the same calls to both. What
//! they answer is the same, but for what `inexact` pins.
//!
//! A few seeds run with every test; `ETCD_DIFFERENTIAL_SEEDS=100 cargo test --workspace --test against_v2 random` wants more.
#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing)]

// Calls, answers and where random ones come from are those of the comparison with Go.
#[path = "../against_go/admin.rs"]
#[allow(dead_code)]
mod admin;
#[path = "../against_go/answer.rs"]
#[allow(dead_code)]
mod answer;
#[path = "../against_go/generator.rs"]
#[allow(dead_code)]
mod generator;
#[path = "../against_go/operation.rs"]
#[allow(dead_code)]
mod operation;

mod data_format;
mod directories;
mod inexact;
mod leases;
mod listings;
mod native;
mod races;
mod random;
mod stores;
mod translation;
mod watching;

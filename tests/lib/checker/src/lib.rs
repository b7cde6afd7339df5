//! Judges of recorded histories: each says whether what many threads were told can have come from one etcd.
//!
//! [`linearizability`] judges the operations on single keys, [`in_order_queue`] the in-order creates in a directory,
//! [`watch_events`] what watchers saw of a prefix, [`transactions`] the calls of the v3 API,
//! [`watches`] its watchers and mirrors, [`counters`] the updates of one key.
//! [`locks`] checks who held a lock, and who wrote under it.
//! [`shared_keys`] judges clients of the keys API that share keys with TTLs, trees and queues.
//! None knows the client that is tested: they see calls, answers and times.
#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing)]

pub mod counters;
mod encoded;
pub mod history;
pub mod in_order_queue;
pub mod linearizability;
mod linearized;
pub mod locks;
mod register;
mod search;
mod seeded;
pub mod shared_keys;
#[cfg(test)]
mod simulated;
pub mod transactions;
mod violation;
pub mod watch_events;
pub mod watches;

pub use history::{Answer, Call, Clock, Held, History, Operation};
pub use seeded::Seeded;
pub use violation::{Violation, Violations};

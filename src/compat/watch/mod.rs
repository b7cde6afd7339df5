//! v2's watches on v3. Each watcher has a task that reads its subscription on the shared stream (`v3/watch/mod.rs`), converts
//! the responses to v2 events and tracks its position in the history.
//!
//! Main types: `CompatWatch` (the task) and `Change` (one change of a file or directory).
//!
//! Start reading at `follower.rs`, which also resumes a watch after a reconnect. `changes.rs` decides which v3 events
//! become v2 events, `lifetimes.rs` distinguishes an expiry from a delete, and `resync.rs` recovers from lost history.

mod changes;
pub mod follower;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
mod lifetimes;
mod resync;

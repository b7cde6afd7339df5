//! The watch stream. All watchers of a client share one gRPC stream, which a task keeps open at one of the members.
//! Each watcher has a slot, in which the stream queues its responses.
//!
//! Main types: `Keeper` (the task), `Stream` (routes responses to slots) and `WatchSlot`.
//!
//! Start reading at `keeper.rs`, which reconnects. `connect.rs` opens a stream, `serving.rs` runs its event loop,
//! `checks.rs` decides whether it still works, and `slot.rs` limits the queue of a slow watcher.
//!
//! The keeper does not restore watches after a reconnect. When a stream ends, so do all its slots, and each watcher
//! registers a new slot from its own position: see `follower.rs`, and `compat/watch/follower.rs` for the keys API.
//! `continuity.rs` then checks that history has not gone back, with the reads of `summary.rs` and `history.rs`.
//!
//! `events.rs` decodes a message and `assembler.rs` joins fragments. `reporting.rs` and
//! `progress.rs` advance the watches whose keys do not change, and `commits.rs` gives mirrors their age. `side_read.rs`
//! sends the stream's own reads, `reads.rs` limits those of the watchers, and `refusals.rs` explains a refused watch.

mod assembler;
mod checks;
pub mod commits;
pub mod connect;
mod continuity;
mod events;
pub mod follower;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
pub mod history;
pub mod keeper;
mod lost;
mod progress;
pub mod reads;
mod refusals;
mod reporting;
pub mod requests;
pub mod serving;
mod side_read;
pub mod slot;
pub mod slots;
mod stream;
mod summary;
pub mod unanswered;

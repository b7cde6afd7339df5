//! The watch stream. All watchers of a client share one gRPC stream, which a task keeps open at one of the members.
//! Each watcher has a slot, in which the stream queues its responses.
//!
//! Main types: `Keeper` (the task), `Stream` (routes responses to slots) and `WatchSlot`.
//!
//! Start reading at `keeper.rs`, which reconnects. `connect.rs` opens a stream, `serving.rs` runs its event loop and
//! checks a silent member, and `slot.rs` limits the queue of a slow watcher.
//!
//! The keeper does not restore watches after a reconnect. When a stream ends, so do all its slots, and each watcher
//! registers a new slot from its own position: see `follower.rs`, and `compat/watch/follower.rs` for the keys API.
//!
//! For native watches, `events.rs` decodes a message, `assembler.rs` joins fragments, and `history.rs` reads the state.
//! `reporting.rs` and `progress.rs` advance the watches whose keys do not change. `reads.rs` limits the reads that
//! watchers make beside the stream.

mod assembler;
pub mod connect;
mod events;
pub mod follower;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
pub mod history;
pub mod keeper;
mod lost;
mod progress;
pub mod reads;
mod reporting;
pub mod requests;
pub mod serving;
pub mod slot;
pub mod slots;
mod stream;
pub mod unanswered;

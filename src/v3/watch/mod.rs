//! The watch stream. All watchers of a client share one gRPC stream, which a task keeps open at one of the members.
//! Each watcher has a subscription, in which the stream queues its responses.
//!
//! Main types: `Keeper` (the task), `Stream` (routes responses to subscriptions) and `Subscription`.
//!
//! Start reading at `keeper.rs`, which reconnects. `connect.rs` opens a stream, `stream_loop.rs` runs its event loop,
//! `checks.rs` decides whether it still works, and `subscription.rs` limits the queue of a slow watcher.
//!
//! The keeper does not restore watches after a reconnect. When a stream ends, so do all its subscriptions, and each watcher
//! registers a new subscription from its own position: see `kv_watch.rs`, and `compat/watch/follower.rs` for the keys API.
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
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
pub mod history;
pub mod keeper;
pub mod kv_watch;
mod lost;
mod progress;
pub mod reads;
mod refusals;
mod reporting;
pub mod requests;
mod side_read;
mod stream;
pub mod stream_loop;
pub mod subscription;
pub mod subscriptions;
mod summary;
pub mod unanswered;

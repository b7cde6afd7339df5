//! Watches over the v2 API. Each watch has its own HTTP request, and etcd keeps only the last 1000 events. This folder
//! delivers events in order and without silent loss, although members fail, etcd drops slow streams and proxies buffer
//! responses.
//!
//! Main types: `HttpWatch` (the task of one watch), `SilenceMonitor` (distinguishes an idle watch from a dead one) and
//! `WatchState` (limits that all watches of a client share).
//!
//! Start reading at `follower.rs`, which opens, reads and reconnects. `silence.rs` detects a dead member or connection
//! and limits the size of an event. `catch_up.rs` reads a backlog from the history, and `opening.rs` decides when to
//! fall back to one request per event. `start.rs` knows where to begin, and `position.rs` where to resume. `schedule.rs` says when a watch needs a
//! check, and `turns.rs` when it gets one.

mod catch_up;
mod event;
pub mod follower;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
pub mod opening;
mod position;
mod schedule;
mod silence;
pub mod start;
pub mod state;
mod turns;

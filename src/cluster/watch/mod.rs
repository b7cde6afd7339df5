//! The parts that v2 and v3 watches share: where to resume, when to change endpoints and how to report errors.
//!
//! Main types: `Position` (the index at which a watch resumes), `Failures` (the endpoints that have failed in a row)
//! and `Events` (the queue from a watch to its reader).
//!
//! Start reading at `position.rs`, which explains why a reconnect loses no event. `failures.rs` moves a watch to the
//! next endpoint, `report.rs` reports errors and backs off, and `check_timeout.rs` has the timeout for checking a silent
//! member. The reconnect loops are in `v2/watch/follower.rs` and `v3/watch/keeper.rs`.

pub mod check_timeout;
pub mod failures;
pub mod position;
pub mod report;

use crate::common::error::Result;
use crate::rt::event_queue::EventQueue;
use crate::types::response::Response;

pub type Events = EventQueue<Result<Response>>;

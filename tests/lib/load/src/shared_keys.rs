//! Clients of the keys API that share keys with TTLs, trees and queues, all in one directory.
//!
//! `worker.rs` chooses the calls, `recorder.rs` makes them and records their results, and `watching.rs` records events.

mod recorder;
mod watching;
mod worker;

pub use self::recorder::{Recorder, Stage};
pub use self::watching::Watching;
pub use self::worker::{BRIEF_KEYS, HOUR, Role, Worker};

/// A user who has rights on the contents of this directory, and on nothing else, can take any role.
pub const DIRECTORY: &str = "/app/";

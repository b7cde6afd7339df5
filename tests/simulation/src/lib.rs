//! The client in simulated time, under faults that a seed chooses. `tests/README.md` says what it covers.
//!
//! Each module uses only those before it: `machine`, `trace`, `network`, `seams`, `etcd`, `front`, `world`, `schedule`,
//! `properties`, `load`, `faults`, `run`, `search`. A test of one behaviour needs no more than `world`.
//!
//! Start reading at `run.rs`, with a schedule from `schedules/` beside it.

pub mod etcd;
mod faults;
pub mod front;
mod load;
pub mod machine;
pub mod network;
pub mod properties;
pub mod run;
pub mod schedule;
mod seams;
pub mod search;
pub mod trace;
pub mod world;

//! Building blocks for all other folders: errors, fallible allocation, the mutex, percent-encoding, logging and the
//! redaction of secrets. Nothing here does I/O or imports another folder.
//!
//! Main types: `Error` (a failure, with its endpoint and the outcome of a write), `Status` (the code that C sees) and
//! `Log` (the application's log hook).
//!
//! Start reading at `error.rs`, which also defines `Effect`: whether a request is safe to send again. `status.rs` lists
//! every status. `memory.rs` turns a failed allocation into an error. `secrets.rs` and `redacted_url.rs` keep passwords
//! and tokens out of messages. `language.rs` words the advice in messages for each language. `backoff.rs` computes the
//! pauses between retries. For tests, `faults.rs` injects panics, and `simulation.rs` has the seams for a simulated
//! clock and network.
#![forbid(unsafe_code)]

pub mod backoff;
pub mod error;
pub mod faults;
#[cfg(any(test, feature = "test-faults"))]
pub mod fuzz;
pub mod key_value;
pub mod language;
pub mod log;
pub mod memory;
pub mod metrics;
pub mod mutex;
pub mod percent;
pub mod random;
pub mod redacted_url;
pub mod secrets;
pub mod silence;
pub mod simulation;
pub mod status;
pub mod text;

//! The etcd v3 API as the server defines it: gRPC methods, messages, login, refusals and the watch stream. The
//! emulation of v2's calls on top of it is in the compat folder.
//!
//! Main types: `Api` (the entry point of every call), `Request` (a call of one request), `Procedure` (the steps of any
//! call at one endpoint) and `EndpointAttempt` (sends a procedure's requests).
//!
//! Start reading at `api.rs`, then `procedure.rs` and `endpoint_attempt.rs`. `send.rs` sends each request, and
//! `resends.rs` decides whether it goes to the same server again. `logins.rs` explains how all requests share one
//! token. `refusal.rs` and `refusal_code.rs` decide whether a refused request may have been applied. `stream.rs` opens
//! the streams of watches, leases and snapshots. `watch/mod.rs` explains how watches survive a reconnect. `features.rs`
//! refuses a request that its server is too old for. `receipts/` makes writes safe to repeat, and `cluster/retry.rs`
//! repeats them. `batch/` lets concurrent calls share a request. `sizer/` chooses the size of whatever goes in parts.
//! `agreed_txn.rs` and `beside_3_4.rs` make members of different releases decide alike about a write.
//!
//! A new native operation goes here, not in compat. Write it in a file named after its etcd service, as a `Request` or,
//! if it takes several, as a `Procedure`. `maintenance.rs` has both. Add its path to `wire/method.rs`, its messages to
//! `wire/etcd.proto` (`make generate` regenerates `wire/messages.rs`) and its response to `wire/decode.rs`.
//! CONTRIBUTING.md has the steps above this folder.
#![forbid(unsafe_code)]

mod agreed_txn;
mod api;
pub mod batch;
pub mod beside_3_4;
mod detached_reads;
pub mod endpoint_attempt;
pub mod features;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
pub mod kv;
pub mod lease;
pub mod lock_queue;
pub mod lock_turns;
mod login;
mod login_exchange;
pub mod logins;
pub mod maintenance;
mod past_reads;
pub mod probes;
pub mod procedure;
pub mod read_set;
pub mod receipts;
pub mod refusal;
pub mod refusal_code;
pub mod request;
mod resends;
mod rights;
mod running_revokes;
pub mod scan;
mod send;
mod server_limits;
mod shown_put;
pub mod sizer;
pub mod snapshot;
pub mod stream;
mod txn_survey;
pub mod watch;
mod watch_starts;
pub mod wire;

pub use self::api::{Api, State};
pub use self::endpoint_attempt::require_no_path;

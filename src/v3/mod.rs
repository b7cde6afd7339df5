//! The etcd v3 API as the server defines it: gRPC methods, messages, login, refusals and the watch stream. The
//! emulation of v2's calls on top of it is in the compat folder.
//!
//! Main types: `Api` (the entry point of every call), `Procedure` (the steps of a call at one endpoint) and
//! `EndpointSession` (sends a procedure's requests).
//!
//! Start reading at `api.rs`, then `procedure.rs` and `endpoint_session.rs`. `login/mod.rs` explains how all
//! of them share one token. `refusal.rs` and
//! `refusal_code.rs` decide whether a refused request may have been applied, and `elections.rs` whether a read is
//! sent again. `decode.rs` limits the memory of a decoded response. `stream.rs` opens the streams of watches, leases and
//! snapshots. `watch/mod.rs` explains how watches survive a reconnect.
//! `features.rs` refuses a request that its server is too old for.
//!
//! A new native operation goes here, not in compat. Write it as a `Procedure` in a file named after its etcd service:
//! kv for a put, lease for a grant; `maintenance/leader.rs` is an example.
//! Add its path to `method.rs`, its messages to `etcd.proto` (`make messages` regenerates `messages.rs`) and its
//! response to `decode.rs`. Then expose it with a method of `Dispatcher` (`client/dispatcher.rs`) and a
//! function in the capi folder.
#![forbid(unsafe_code)]

mod api;
pub mod cluster_id;
pub mod decode;
mod elections;
pub mod endpoint_session;
pub mod features;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
pub mod kv;
pub mod lease;
pub mod lock_queue;
mod login;
pub mod maintenance;
#[rustfmt::skip]
#[allow(clippy::all, clippy::pedantic)]
pub mod messages;
pub mod method;
pub mod mirror;
pub mod one_member;
pub mod procedure;
pub mod refusal;
pub mod refusal_code;
pub mod scan;
pub mod stream;
pub mod txn;
pub mod watch;

pub use self::api::{Api, State};

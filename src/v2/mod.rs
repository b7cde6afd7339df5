//! The etcd v2 API over HTTP/1.1: how requests are encoded and what responses mean. This folder classifies each
//! failure; the cluster folder chooses the endpoint and decides whether to retry. Keys and watches have sub-folders,
//! and each other API has a file.
//!
//! Main types: `HttpAttempt` (a call at one endpoint), `RequestInfo` (context for decoding a response) and `HttpWatch`
//! (the task that runs a watch).
//!
//! Start reading at `call.rs`, then `attempt.rs`: a get passes through both on its way to `net/exchange.rs`.
//! `failure.rs` turns a response into an error and its outcome, and `redirect.rs` decides which redirects are followed.
//! `not_served.rs` diagnoses a server without the v2 API, and `probe.rs` asks a member for its quorum.
#![forbid(unsafe_code)]

mod attempt;
pub mod auth;
pub mod call;
pub mod failure;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
mod json;
pub mod keys;
pub mod members;
pub mod monitoring;
pub mod not_served;
pub mod probe;
mod redirect;
mod segment;
pub mod watch;

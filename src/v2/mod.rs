//! The etcd v2 API over HTTP/1.1: how requests are encoded and what responses mean. This folder classifies each
//! failure; the cluster folder chooses the endpoint and decides whether to retry. Keys and watches have sub-folders,
//! and the auth and members APIs each have a request file and a response file.
//!
//! Main types: `HttpAttempt` (a call at one endpoint), `RequestInfo` (context for decoding a response) and `V2Follower`
//! (the task that runs a watch).
//!
//! Start reading at `call.rs`, then `attempt.rs`: a get passes through both on its way to `net/exchange.rs`.
//! `failure.rs` turns a response into an error and its outcome, and `redirect.rs` decides which redirects are followed.
//! `not_served.rs`, `served_elsewhere.rs` and `peer_port.rs` diagnose a server without the v2 API. `one_member.rs`
//! sends a request without failover, and `watch/follower.rs` reconnects a watch.
#![forbid(unsafe_code)]

mod attempt;
pub mod auth_request;
pub mod auth_response;
pub mod call;
mod curl;
pub mod failure;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
pub mod health;
mod json_reader;
mod json_writer;
pub mod keys;
pub mod members_request;
pub mod members_response;
pub mod not_served;
pub mod one_member;
mod peer_port;
mod redirect;
mod segment;
mod served_elsewhere;
pub mod stats;
pub mod user_add;
pub mod version;
pub mod watch;

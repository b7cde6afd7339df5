//! The etcd v2 API over HTTP/1.1: wire forms, and what its answers mean.
#![forbid(unsafe_code)]

mod attempt;
pub mod auth_request;
pub mod auth_response;
pub mod call;
mod curl;
pub mod failure;
pub mod health;
mod json_reader;
mod json_writer;
pub mod keys;
pub mod members_request;
pub mod members_response;
mod not_served;
pub mod one_member;
mod peer_port;
mod redirect;
mod segment;
mod served_elsewhere;
pub mod stats;
pub mod user_add;
pub mod version;
pub mod watch;

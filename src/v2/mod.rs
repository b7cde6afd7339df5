//! The etcd v2 API over HTTP/1.1: wire forms, and what its answers mean.
#![forbid(unsafe_code)]

pub mod attempt;
pub mod auth_request;
pub mod auth_response;
pub mod call;
pub mod curl;
pub mod failure;
pub mod health;
pub mod json_reader;
pub mod json_writer;
pub mod keys;
pub mod members_request;
pub mod members_response;
pub mod not_served;
pub mod one_member;
pub mod peer_port;
pub mod redirect;
pub mod segment;
pub mod served_elsewhere;
pub mod stats;
pub mod user_add;
pub mod version;
pub mod watch;

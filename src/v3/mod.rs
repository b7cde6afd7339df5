//! The etcd v3 API over gRPC: how the calls of the library are carried out where there is no v2 any more.
#![forbid(unsafe_code)]

mod api;
mod login;
pub mod method;
pub mod one_member;
pub mod refusal;
#[rustfmt::skip]
#[allow(clippy::all, clippy::pedantic, unreachable_pub)]
pub mod messages;
pub mod cluster_id;
pub mod decode;
pub mod endpoint_session;
pub mod known_refusals;
pub mod maintenance;
pub mod procedure;
pub mod txn;
pub mod watch;

pub use self::api::{Api, State};

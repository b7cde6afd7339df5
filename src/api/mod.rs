//! The library's safe interface. `lib.rs` exports it, and `capi` converts to and from it.
//!
//! Main types: `Client`, and `Call` (an operation that has not started). Each sub-folder is a subject, and adds its
//! methods to `Client`.
//!
//! Start reading at `kv/mod.rs`, whose operations are typical, and then `call.rs`. `client.rs` has the checks that no
//! call may skip. `future.rs` holds a running call for both languages, and `pending.rs` makes a Rust future of it.
//! `owned.rs` is the base of the objects that belong to a client, and `watch.rs` that of both kinds of watcher.
//! `raw.rs`, here and in each subject, has what only `capi` needs.
#![forbid(unsafe_code)]
#![deny(missing_docs)]

pub mod admin;
mod api_code;
mod call;
mod client;
mod config;
mod context;
pub mod coordination;
mod endpoints;
mod error;
mod future;
mod hook;
mod key_value;
pub mod keys;
pub mod kv;
pub mod lease;
mod monitoring;
mod output;
mod owned;
mod pending;
pub(crate) mod raw;
mod values;
mod version;
mod watch;

pub use self::api_code::ApiCode;
pub use self::call::Call;
pub use self::client::Client;
pub use self::config::Config;
pub use self::context::Context;
pub use self::endpoints::Discovery;
pub use self::error::{Error, ErrorKind, Result, Wording};
pub use self::hook::CallInfo;
pub use self::output::Output;
pub use self::pending::Pending;
pub use self::version::{VERSION, build_info};
pub use crate::cluster::config::Protocol;
pub use crate::common::error::Outcome;
pub use crate::common::log::Level as LogLevel;
pub use crate::types::maintenance::ServerVersion;

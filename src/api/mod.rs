//! The library's safe interface. `lib.rs` exports it, and `capi` converts to and from it.
//!
//! Main types: `Client`, and `Call` (an operation that has not started). Each sub-folder is a subject, and adds its
//! methods to `Client`.
//!
//! Start reading at `kv/mod.rs`, whose operations are typical, and then `call.rs`. `client.rs` has the checks that no
//! call may skip. `future.rs` holds a running call for both languages, and `pending.rs` makes a Rust future of it.
//! `owned.rs` is the base of the objects that belong to a client. `raw.rs`, here and in each subject, has what only
//! `capi` needs.
#![forbid(unsafe_code)]
#![deny(missing_docs)]

pub mod admin;
mod call;
mod client;
mod config;
mod context;
pub mod coordination;
mod error;
mod future;
mod key_value;
pub mod keys;
pub mod kv;
pub mod lease;
mod output;
mod owned;
mod pending;
pub(crate) mod raw;
mod values;

pub use self::call::Call;
pub use self::client::Client;
pub use self::config::Config;
pub use self::context::Context;
pub use self::error::{Error, ErrorKind, Result};
pub use self::output::Output;
pub use self::pending::Pending;
pub use crate::cluster::config::Protocol;
pub use crate::common::error::Outcome;
pub use crate::common::log::Level as LogLevel;

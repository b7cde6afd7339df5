//! libetcd_client: the etcd client for native programs, behind the C API of `include/etcd_client.h`.
//!
//! Each folder imports only the folders before it: `common`, `ffi`, `rt`, `types`, `net`, `cluster`, `v2`, `v3`,
//! `compat`, `client`, `capi`. CONTRIBUTING.md says what each one knows, and follows a call through them.
//! Only `capi` and `testing` are public.
//!
//! A new native v3 operation starts in `v3`; `v3/mod.rs` lists the steps.

#![deny(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::todo,
    clippy::unimplemented,
    clippy::unreachable,
    clippy::indexing_slicing,
    clippy::undocumented_unsafe_blocks,
    clippy::print_stdout,
    clippy::print_stderr,
    clippy::disallowed_methods
)]
// Newer compilers look deeper into futures for whether they are Send, and will not do without: rust#159228.
#![recursion_limit = "256"]

pub mod capi;
mod client;
mod cluster;
mod common;
mod compat;
mod ffi;
mod net;
mod rt;
mod types;
mod v2;
mod v3;

/// Everything besides the C API that the tests need. It is not stable.
#[doc(hidden)]
pub mod testing {
    pub use crate::common::faults;
    pub use crate::common::memory::LARGE;
    pub use crate::common::status::Status;
    pub use crate::v3::{known_refusals, messages};

    /// The path of the header that build.rs generated; a test compares it with the committed one.
    pub const GENERATED_HEADER: &str = env!("ETCD_GENERATED_HEADER");
}

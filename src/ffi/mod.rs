//! The library's unsafe idioms, each written once with its justification. This folder knows C's memory rules and the
//! operating system, but nothing about etcd. `.clippy.toml` bans the raw operations elsewhere.
//!
//! For the C API it has handles, strings, sockets, out-parameters and panic catching. From the operating system it
//! wraps readiness descriptors, signal masks, the process id, the uptime and the pinning of the library.
//!
//! Main types: `Handle` (ties an opaque C type to its Rust value, type tag and storage), `Counted` (a reference to an
//! object that C and the library share) and `Readiness` (a descriptor or event that an event loop can watch).
//!
//! Start reading at `handle.rs`, then `strings.rs` and `panics.rs`: most exported functions use all three.
#![allow(clippy::disallowed_methods)]

#[cfg(unix)]
pub mod fork;
pub mod handle;
pub mod out;
pub mod panics;
pub mod process;
pub mod readiness;
pub mod send_queue;
#[cfg(unix)]
pub mod sigpipe;
/// Windows has no such signal.
#[cfg(not(unix))]
pub mod sigpipe {
    pub fn suppressed<T>(body: impl FnOnce() -> T) -> T {
        body()
    }
}
pub mod socket;
pub mod strings;
pub mod thread;
pub mod uptime;

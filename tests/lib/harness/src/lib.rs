//! The C API for Rust tests: thin, owning wrappers. Every call goes through the exported functions, so that what
//! is tested is what C gets.

// The harness is C's side of the border, where raw pointers are read.
#![allow(clippy::disallowed_methods)]

mod auth;
mod calls;
mod client;
mod cluster;
mod error;
mod future;
mod hook;
mod journal;
mod keep_alive;
mod kv;
mod lease;
mod lock;
mod maintenance;
mod members;
mod metrics;
mod options;
mod registration;
mod response;
mod session;
mod strings;
mod watcher;

pub use auth::Auth;
pub use calls::skips_with_futures;
pub use client::{Client, Config, Context};
pub use cluster::discover;
pub use error::Failure;
pub use future::{Future, Queue, Told, take_response};
pub use hook::{HookedCall, TRACEPARENT};
pub use journal::Journal;
pub use kv::{
    ETCD_PREFIX, ETCD_STRLEN, KeyValue, Kv, KvDelete, KvEvent, KvEvents, KvGet, KvPut, KvResponse, KvResult, KvWatch,
    KvWatcher, Mirror, Scan, Stm, Txn, kv_result,
};
pub use lease::{Lease, LeaseInfo};
pub use lock::Lock;
pub use maintenance::{Maintenance, MemberStatus};
pub use members::Member;
pub use options::{Delete, Get, Set};
pub use registration::Registration;
pub use response::{Node, Response};
pub use session::Session;
pub use watcher::{Watch, Watcher};

pub use etcd_client::capi;
pub use etcd_client::testing::faults;

use std::ffi::{CStr, CString, c_char};

/// A C string for an input.
pub(crate) fn c(text: &str) -> CString {
    CString::new(text).expect("text without NUL")
}

/// A borrowed C string as Rust text; None for NULL.
pub(crate) fn text(pointer: *const c_char) -> Option<String> {
    if pointer.is_null() {
        return None;
    }
    // SAFETY: the library hands out NUL-terminated strings that outlive this call.
    Some(unsafe { CStr::from_ptr(pointer) }.to_str().expect("UTF-8").to_owned())
}

/// The version of the library.
pub fn version() -> &'static str {
    // SAFETY: the library returns a static string.
    unsafe { std::ffi::CStr::from_ptr(capi::version::etcd_version()) }.to_str().expect("a version is text")
}

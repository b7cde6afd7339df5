//! The exported C functions, one file per section of the header. Each function converts its arguments, calls
//! `client` and converts the result; it makes no decisions. cbindgen turns the doc comments into
//! `include/etcd_client.h`, so they are written for C programmers. `build.rs` lists the files in the header's order.
//!
//! Main types: `ClientHandle` (a client, guarded against forks and panics), `FutureHandle` (an asynchronous call) and
//! `ResponseObject` (a response with handles for its nodes). C sees them as opaque types such as `etcd_client`.
//!
//! Start reading at `keys.rs`: `etcd_keys_get` is a typical blocking call. It goes through `client.rs` and
//! `guard.rs`, which validate handles and catch panics. Asynchronous calls go through `future.rs`. A new section,
//! such as native v3 keys, gets a new file here; `v3/mod.rs` says where its requests go.
//!
//! # Safety
//!
//! Every `unsafe fn` in this folder, exported or not, has the contract that the header gives C callers:
//!
//! - A handle is NULL or a live object of this library. It stays alive during the call, unless the header allows a
//!   concurrent free. A `_free` function consumes it.
//! - No other thread uses an object while a setter modifies it.
//! - A string is NULL or NUL-terminated, and bytes are NULL or readable for their length, until the call returns.
//!   `etcd_string_free` takes only NULL or a string that this library allocated for the caller.
//! - An out-parameter is NULL or writable.
//!
//! A reference made from such a pointer must not outlive the exported call. Operations that rely only on this
//! contract need no `unsafe` block here. All others have a block and a SAFETY comment.
#![allow(non_camel_case_types, unsafe_op_in_unsafe_fn, clippy::missing_safety_doc)]

pub mod alarms;
pub mod auth;
pub mod auth_ranges;
pub mod auth_roles;
pub mod auth_users;
mod builder;
mod call;
pub mod client;
mod client_handle;
pub mod config;
pub mod config_consistency;
pub mod config_tls;
pub mod context;
pub mod discovery;
pub mod error;
pub mod future;
mod guard;
pub mod keys;
pub mod keys_keep_alive;
pub mod kv;
mod kv_arguments;
pub mod kv_constants;
pub mod kv_entry;
pub mod kv_events;
pub mod kv_get_options;
pub mod kv_response;
pub mod kv_scan;
pub mod kv_txn;
pub mod kv_watcher;
pub mod kv_watcher_options;
pub mod kv_write_options;
pub mod lease;
pub mod lease_info;
pub mod lock;
pub mod lock_acquire;
pub mod lock_fence;
pub mod lock_holder;
pub mod maintenance;
pub mod member_status;
pub mod members;
pub mod metrics;
pub mod mirror;
pub mod monitoring;
pub mod options;
pub mod queue;
pub mod refusal_codes;
pub mod registration;
pub mod response;
pub mod session;
pub mod status;
pub mod strings;
pub mod sync;
pub mod user_data;
pub mod version;
pub mod watcher;
pub mod watcher_push;

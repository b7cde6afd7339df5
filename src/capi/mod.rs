//! The exported C functions. Each converts its arguments, calls `api` and converts the result; it makes
//! no decisions. cbindgen turns the doc comments into `include/etcd_client.h`, so they are written for C programmers.
//! `build.rs` lists the files in the header's order.
//!
//! Main types: the opaque types of the header, such as `etcd_client`. Each has a `Handle` that names its Rust value.
//!
//! Start reading at `keys/mod.rs`: `etcd_keys_get` is a typical call. It goes through `border/call.rs`, which validates
//! handles and catches panics.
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

pub mod admin;
pub mod border;
pub mod client;
pub mod keys;
pub mod kv;
pub mod recipes;
pub mod refusal_codes;
pub mod status;
pub mod version;

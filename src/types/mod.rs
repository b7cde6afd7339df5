//! The arguments and results of calls, shared by both protocols and the C API. This folder does no I/O.
//!
//! Main types: `Operation` (a keys call with its arguments), `Response` (the result of a keys call, or a watch event)
//! and `Value` (the result of any asynchronous call).
//!
//! Start reading at `keys.rs`, where `Operation::effect` determines which writes are safe to send twice. `response.rs`
//! has the memory layout of a result, `response_json.rs` its JSON form, and `response_packed.rs` the form that other
//! languages read. `key_path.rs` normalizes keys and limits their length, and `member.rs` validates peer URLs.
//! `api_code.rs` has etcd's error codes and the advice for each. `kv/mod.rs` has the types of the native v3 calls.
#![forbid(unsafe_code)]

pub mod api_code;
pub mod key_path;
pub mod keys;
pub mod kv;
pub mod lease;
pub mod maintenance;
pub mod member;
pub mod packed;
pub mod response;
pub mod response_json;
pub mod response_packed;
pub mod role;
pub mod value;

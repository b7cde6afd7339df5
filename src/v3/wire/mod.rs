//! The protobuf of etcd v3.
//!
//! Main types: `Decode` (a message that is decoded within a memory limit) and `Reader` (the fields of a message, in
//! place).
//!
//! Start reading at `etcd.proto`, from which `messages.rs` is generated. `method.rs` has the paths of the calls.
//! `describe.rs` puts a request into words. `encoded.rs` has transactions whose parts are encoded already.

pub mod decode;
pub mod describe;
pub mod encoded;
#[rustfmt::skip]
#[allow(clippy::all, clippy::pedantic)]
pub mod messages;
pub mod method;
pub mod reader;

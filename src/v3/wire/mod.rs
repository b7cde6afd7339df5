//! The protobuf of etcd v3.
//!
//! Main types: `Decode` (a message that is decoded within a memory limit), `Reader` and `Writer` (the fields of a
//! message, in place).
//!
//! Start reading at `etcd.proto`, from which `messages.rs` is generated. `method.rs` has the paths of the calls.
//! `describe.rs` puts a request into words.

pub mod decode;
pub mod describe;
#[rustfmt::skip]
#[allow(clippy::all, clippy::pedantic)]
pub mod messages;
pub mod method;
pub mod reader;
pub mod writer;

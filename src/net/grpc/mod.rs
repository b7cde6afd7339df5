//! The part of gRPC that etcd's v3 API needs. Calls share a connection, because etcd handles requests more cheaply when
//! they arrive together. A connection has no thread or task: one of the waiting calls reads for all of them.
//!
//! Main types: `GrpcRequest` (a method and an encoded message), `Channel` (a connection that calls share), `Call` (one
//! request on a channel) and `Refusal` (an error status from the server).
//!
//! Start reading at `exchange.rs`, which sends one copy of a request and says how it has ended.
//! `channels.rs` chooses the channel, and `channel/mod.rs` decides which call reads and writes. `connection/mod.rs` and
//! `stream.rs` hold the state of HTTP/2 and do no I/O; `channel/io.rs` does that. `message.rs` frames messages and
//! limits their size.

pub mod call;
pub mod channel;
pub mod channels;
pub mod connection;
pub mod error;
pub mod exchange;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
pub mod http2;
pub mod message;
mod opening;
pub mod request;
pub mod status;
pub mod stream;

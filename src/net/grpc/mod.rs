//! The part of gRPC that etcd's v3 API needs. Calls share a connection, because etcd handles requests more cheaply when
//! they arrive together. The crate h2 speaks HTTP/2.
//!
//! Main types: `GrpcRequest` (a method and an encoded message), `Channel` (a connection that calls share), `Call` (one
//! request on a channel) and `Refusal` (an error status from the server).
//!
//! Start reading at `exchange.rs`, which sends one copy of a request and says how it has ended.
//! `channels.rs` chooses the channel, and `channel/mod.rs` keeps what is known about it. `call.rs` knows by `upload.rs`
//! whether a request has left. `response.rs` reads the status, and `message.rs` frames messages and limits their size.

pub mod call;
pub mod channel;
pub mod channels;
pub mod error;
pub mod exchange;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
pub mod message;
mod opening;
pub mod request;
mod response;
pub mod status;
pub mod upload;

//! The part of gRPC over HTTP/2 that etcd's v3 API needs. A pooled connection carries one call at a time and has no
//! task of its own: the caller drives it. It therefore uses the same pools and lanes as an HTTP/1.1 connection.
//!
//! Main types: `GrpcRequest` (a method and an encoded message), `Channel` (one HTTP/2 connection) and `Refusal` (an
//! error status from the server).
//!
//! Start reading at `exchange.rs`, which sends a request, decides whether it is sent again after a stale connection,
//! and words the errors. `connection.rs` drives HTTP/2 and recognises requests that the server did not process.
//! `message.rs` frames messages and limits their size. `side_call.rs` makes a second call on a watch's connection.

mod buffered_socket;
pub mod connection;
pub mod exchange;
pub mod message;
pub mod side_call;
pub mod status;

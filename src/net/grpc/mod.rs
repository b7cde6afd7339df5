//! gRPC over HTTP/2, as far as etcd's v3 API needs it. A connection carries one call at a time and is driven by whoever makes it,
//! so that it rests in the same pools, and runs on the same lanes, as those of HTTP/1.1.

mod buffered_socket;
pub mod connection;
pub mod exchange;
pub mod message;
pub mod side_call;
pub mod status;

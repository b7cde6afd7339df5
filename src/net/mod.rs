//! Takes one request from a URL to a response: name resolution, proxies, TLS, connection pools, HTTP/1.1 and gRPC. This
//! folder knows whether a failed request may have reached the server. `cluster` chooses endpoints and retries.
//!
//! Main types: `Sender` (sends a request on a pooled or new connection), `Target` (where the request goes) and
//! `Failure` (an error, and whether the request may have been sent).
//!
//! Start reading at `exchange.rs`, which also decides whether a request is sent again after a stale connection;
//! `grpc/exchange.rs` sends a gRPC request. `progress.rs` tracks whether a byte was sent. The size of a response is
//! limited in `body.rs` and `grpc/message.rs`, concurrent requests in `permits.rs`, and time in `deadline.rs`.
//! `connector.rs` opens connections, in a task of `opening_task.rs` and at the address that `dns/addresses.rs` prefers.
//! `pool.rs` keeps them between calls, and `idle.rs` decides for how long. `http/` puts HTTP/1.1 on reqwest or hyper.
//! `dialer.rs` gets the sockets from the application instead, if that has set a dialer.
//! `cluster_check.rs` asks the server of a connection which cluster it belongs to.
#![forbid(unsafe_code)]

pub mod body;
pub mod cluster_check;
pub mod cluster_id;
pub mod connector;
pub mod deadline;
pub mod dialer;
pub mod dns;
pub mod exchange;
pub mod extra_headers;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
pub mod grpc;
pub mod http;
mod idle;
pub mod message;
mod opening_task;
pub mod permits;
pub mod pool;
pub mod progress;
pub mod proxy;
mod socket;
pub mod tls;
mod transport;
pub mod url;

//! An HTTP/1.1 connection, which carries the v2 API. reqwest carries small requests that go straight to a TCP port.
//! hyper, which is reqwest's engine, carries the others on a socket of ours.
//!
//! Main types: `Carrier` (reqwest or hyper) and `Connection` (what the rest of the library sees of both).
//!
//! Start reading at `carrier.rs`, which chooses, then `connection.rs`. `opening.rs` gives reqwest our address and
//! TLS configuration. `on_reqwest.rs` and `on_hyper.rs` each send a request, and know whether it may have left.
//! `outgoing.rs` has a request's headers, `headers.rs` the limits of a response's head, and `net/body.rs` that of its body.

pub mod carrier;
pub mod connection;
pub mod error;
pub mod headers;
mod on_hyper;
mod on_reqwest;
mod opening;
pub mod outgoing;

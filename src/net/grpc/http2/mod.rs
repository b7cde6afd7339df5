//! The wire format of HTTP/2 (RFC 9113), for a client. Nothing here does I/O or knows the state of a stream:
//! `connection/mod.rs` does.
//!
//! Main types: `FrameReader` (turns bytes into validated frames), `Frame` and `HeaderEncoder`.
//!
//! Start reading at `frame.rs`. `hpack.rs` compresses and decompresses headers.

pub mod frame;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
pub mod hpack;

/// What the server sent against the rules. It ends the connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Violation(pub &'static str);

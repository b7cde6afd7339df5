//! The wire format of HTTP/2 (RFC 9113) and of its header compression (RFC 7541), for a client. Nothing here does I/O
//! or knows the state of a stream: `grpc/connection/mod.rs` does.
//!
//! Main types: `FrameReader` (turns bytes into validated frames), `Frame` and `HeaderEncoder`.
//!
//! Start reading at `reader.rs`. `frame.rs` has the numbers, and writes frames. `header_decoder.rs` and `huffman.rs`
//! decompress headers, and `header_encoder.rs` compresses them.

pub mod frame;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
pub mod header_decoder;
pub mod header_encoder;
pub mod huffman;
pub mod reader;
mod static_table;

/// What the server sent against the rules. It ends the connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Violation(pub &'static str);

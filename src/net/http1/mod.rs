//! An HTTP/1.1 client connection: writes a request, then reads the head and body of the response. It follows hyper in
//! what it accepts and rejects, and parses heads with hyper's parser, httparse.
//!
//! Main types: `Connection` (a socket and its buffers), `Head` (the status and headers of a response) and `Framing`
//! (finds the end of a body).
//!
//! Start reading at `connection.rs`. `head.rs` parses a response head, and `chunks.rs` decodes a chunked body. The
//! limits on a head are defined below; the size of a body is limited in `net/body.rs`. `connection_tests.rs` compares
//! the results with hyper's.

pub mod chunks;
pub mod connection;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
pub mod head;
pub mod headers;

use std::io;

/// A head from etcd has a few hundred bytes in ten lines. These limits also apply to the trailers of a chunked body.
pub const MAX_HEAD_BYTES: usize = 64 << 10;

pub const MAX_HEADERS: usize = 100;

/// Why no response head was received.
#[derive(Debug)]
pub enum ConnectionError {
    /// The response is not valid HTTP.
    Malformed(&'static str),
    /// The server speaks HTTP/2, so it did not understand the request.
    Http2,
    /// The head exceeds the limit on its size or on the number of headers.
    HeadTooLarge,
    Socket(io::Error),
}

impl From<io::Error> for ConnectionError {
    fn from(error: io::Error) -> ConnectionError {
        ConnectionError::Socket(error)
    }
}

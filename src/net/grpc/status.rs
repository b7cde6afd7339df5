//! The final status of a gRPC call.

use crate::common::error::one_line;

/// A gRPC status code. Those that distinguish etcd's refusals have names; others are reported by number.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Code(pub u32);

impl Code {
    pub const OK: Code = Code(0);
    pub const UNKNOWN: Code = Code(2);
    pub const INVALID_ARGUMENT: Code = Code(3);
    pub const DEADLINE_EXCEEDED: Code = Code(4);
    pub const NOT_FOUND: Code = Code(5);
    pub const PERMISSION_DENIED: Code = Code(7);
    pub const RESOURCE_EXHAUSTED: Code = Code(8);
    pub const FAILED_PRECONDITION: Code = Code(9);
    pub const OUT_OF_RANGE: Code = Code(11);
    pub const UNIMPLEMENTED: Code = Code(12);
    pub const UNAVAILABLE: Code = Code(14);
    pub const UNAUTHENTICATED: Code = Code(16);
}

/// An error status that the server sent instead of a response.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Refusal {
    pub code: Code,
    /// The server's message, on one line.
    pub message: String,
    /// An explanation for the user, if the server's message is unclear.
    pub explanation: Option<String>,
}

impl Refusal {
    pub fn new(code: Code, message: &str) -> Refusal {
        /// etcd's messages are far shorter.
        const MAX_CHARS: usize = 4096;
        let end = message.char_indices().nth(MAX_CHARS).map_or(message.len(), |(end, _)| end);
        Refusal { code, message: one_line(message.get(..end).unwrap_or(message)), explanation: None }
    }

    /// Whether something before etcd has said "unavailable". It may send the next request to another member.
    pub fn is_unavailable_at_proxy(&self) -> bool {
        self.code == Code::UNAVAILABLE && !self.message.contains("etcdserver: ")
    }
}

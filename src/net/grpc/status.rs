//! How a call of gRPC ended.

use crate::common::error::one_line;

/// The codes that tell etcd's refusals apart. Others are told by their number.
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

/// What the server said in place of an answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Refusal {
    pub code: Code,
    /// In one line.
    pub message: String,
    /// What it means for the client, where the words of the server leave that open.
    pub meaning: Option<String>,
}

impl Refusal {
    pub fn new(code: Code, message: &str) -> Refusal {
        /// Of characters. etcd's are far shorter.
        const LONGEST: usize = 4096;
        let end = message.char_indices().nth(LONGEST).map_or(message.len(), |(end, _)| end);
        Refusal { code, message: one_line(message.get(..end).unwrap_or(message)), meaning: None }
    }
}

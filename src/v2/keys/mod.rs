//! The v2 keys API. This folder encodes gets, sets, in-order creates and deletes as HTTP requests, and decodes their
//! JSON responses. Only `call.rs` sends anything.
//!
//! Main types: `Operation` (the input) and `Response` (the output), both from the types folder, and `ParseError`.
//!
//! Start reading at `request.rs`, which also limits the depth of a key and the length of a delete, then `response.rs`,
//! which decides the outcome of a write with a malformed response. `parser.rs` parses the body.

pub mod call;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
mod parser;
pub mod request;
pub mod response;

//! TODO

mod expiration;
mod fast_parser;
mod general_parser;
pub mod refresh;
pub mod request;
pub mod response;

//! TODO

pub mod expiration;
pub mod fast_parser;
pub mod general_parser;
pub mod refresh;
pub mod request;
pub mod response;

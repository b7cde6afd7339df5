//! TODO
#![forbid(unsafe_code)]

pub mod auth;
pub mod keys;
pub mod members;
pub mod state;
pub mod unary;
pub mod watch;

pub use self::state::State;

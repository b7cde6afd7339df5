//! TODO
#![forbid(unsafe_code)]

pub mod auth;
pub mod keys;
pub mod members;
mod state;
mod unary;
pub mod watch;

pub use self::state::State;

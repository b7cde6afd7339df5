//! TODO

mod changes;
pub mod follower;
mod lifetimes;
mod resync;

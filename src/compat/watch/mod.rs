//! TODO

pub mod changes;
pub mod follower;
pub mod lifetimes;
pub mod resync;

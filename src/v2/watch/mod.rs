//! TODO

pub mod catch_up;
pub mod check_schedule;
pub mod documents;
pub mod event;
pub mod follower;
pub mod opening;
pub mod request;
pub mod resync;
pub mod silence;
pub mod state;
pub mod store_index;
pub mod streaming;

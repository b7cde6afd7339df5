//! TODO

mod catch_up;
mod check_schedule;
mod documents;
mod event;
pub mod follower;
mod opening;
pub mod request;
mod resync;
mod silence;
pub mod state;
mod store_index;
mod streaming;

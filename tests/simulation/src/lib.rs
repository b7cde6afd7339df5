//! The client in simulated time.

pub mod etcd;
pub mod front;
pub mod machine;
pub mod network;
mod seams;
pub mod trace;
pub mod world;

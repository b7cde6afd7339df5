//! TODO
#![forbid(unsafe_code)]

pub mod body;
mod cluster_check;
pub mod cluster_id;
pub mod connector;
pub mod deadline;
pub mod exchange;
pub mod explain;
pub mod grpc;
pub mod http1;
pub mod message;
mod no_proxy;
pub mod pool;
pub mod pooled;
pub mod progress;
pub mod proxy;
mod resolver;
pub mod slots;
mod socket;
pub mod tls;
mod tunnel;
pub mod url;

//! TODO
#![forbid(unsafe_code)]

pub mod body;
pub mod carrier;
pub mod cluster_check;
pub mod cluster_id;
pub mod connector;
pub mod deadline;
pub mod exchange;
pub mod explain;
pub mod grpc;
pub mod http1;
pub mod message;
pub mod no_proxy;
pub mod pool;
pub mod progress;
pub mod proxy;
pub mod resolver;
pub mod slots;
pub mod socket;
pub mod tls;
pub mod tunnel;
pub mod url;

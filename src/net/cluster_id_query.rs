//! The requests that ask a server for its cluster id. `cluster_check.rs` sends them.

use super::cluster_id::ClusterId;
use super::grpc::connection::{Channel, ConnectionError};
use super::message::{Request, Target};
use crate::rt::future::BoxFuture;

/// How to ask a server for the id of its cluster. The requests belong to etcd's APIs, so the client supplies them.
pub trait ClusterIdQuery: Sync {
    /// A request whose response has the id in a header.
    fn http_request(&self) -> Request;

    /// Returns None if the server reports no id.
    fn send_grpc<'a>(
        &self,
        channel: &'a mut Channel,
        target: &'a Target,
    ) -> BoxFuture<'a, std::result::Result<Option<ClusterId>, ConnectionError>>;
}

//! The requests that ask a server for its cluster id. `cluster_check.rs` sends them.

use std::sync::Arc;

use super::cluster_id::ClusterId;
use super::grpc::channel::Channel;
use super::grpc::error::ConnectionError;
use super::message::Request;
use crate::rt::future::BoxFuture;

/// How to ask a server for the id of its cluster. The requests belong to etcd's APIs, so the client supplies them.
pub trait ClusterIdQuery: Sync {
    /// A request whose response has the id in a header.
    fn http_request(&self) -> Request;

    /// The id in the header of any gRPC response.
    fn in_response(&self, message: &[u8]) -> Option<ClusterId>;

    /// Returns None if the server reports no id.
    fn send_grpc(
        &self,
        channel: Arc<Channel>,
    ) -> BoxFuture<'static, std::result::Result<Option<ClusterId>, ConnectionError>>;
}

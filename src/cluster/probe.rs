//! The questions that `cluster` asks a server. The client supplies their requests, because these depend on the protocol.

use std::sync::Arc;
use std::time::Duration;

use super::caller::Caller;
use super::endpoint::Endpoint;
use super::member_check::Question;
use super::membership::report::Report;
use super::membership::state::Need;
use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::net::cluster_check::ClusterIdQuery;
use crate::net::cluster_id::ClusterId;
use crate::net::exchange::Sender;
use crate::net::message::Target;
use crate::rt::future::BoxFuture;
use crate::types::maintenance::Release;

/// The members besides the one that has listed them.
pub struct OtherMembers {
    pub cluster: Option<ClusterId>,
    pub members: Vec<OtherMember>,
}

pub struct OtherMember {
    pub id: u64,
    /// Names it in a message.
    pub description: String,
    /// Those of its advertised URLs that this client can use.
    pub endpoints: Vec<Arc<Endpoint>>,
}

/// What a server shows of its v2 store to a client without credentials. The id is that of its cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum V2Store {
    NotServed,
    Empty(ClusterId),
    /// It has keys, or asks for a login.
    InUse(ClusterId),
}

pub trait Probe: ClusterIdQuery + Send {
    /// Fails unless the answer is yes. Returns the store's index, or 0.
    fn ask<'a>(
        &'a self,
        caller: &'a Caller,
        endpoint: &'a Endpoint,
        question: Question,
        timeout: Duration,
    ) -> BoxFuture<'a, Result<u64>>;

    /// Names the v2 path of a key that the user reads or watches, in case a probe may not read its own key.
    fn offer_key(&self, path: Arc<str>);

    /// Returns the error that says so if the endpoint is a member's peer port.
    fn find_peer_port<'a>(&'a self, caller: &'a Caller, endpoint: &'a Endpoint) -> BoxFuture<'a, Option<Error>>;

    /// Writes each fact into the report as it arrives. Fails unless the server has told all that `need` asks for.
    fn fill_report<'a>(
        &'a self,
        caller: &'a Caller,
        server: &'a Endpoint,
        need: Need,
        report: &'a Mutex<Report>,
    ) -> BoxFuture<'a, Result<()>>;

    /// Asks over v3, at the client's endpoints.
    fn list_other_members<'a>(&'a self, caller: &'a Caller) -> BoxFuture<'a, Result<OtherMembers>>;

    /// Sends no credentials. Returns None without a clear answer. The caller limits the time.
    fn look_into_v2_store<'a>(&'a self, caller: &'a Caller, endpoint: &'a Endpoint) -> BoxFuture<'a, Option<V2Store>>;

    /// Asks an endpoint of the client for its release, and records the answer, if one comes.
    fn ask_for_release<'a>(
        &'a self,
        caller: &'a Caller,
        endpoint: &'a Endpoint,
        timeout: Duration,
    ) -> BoxFuture<'a, ()>;

    /// Asks any server for its release, without credentials. The caller limits the time.
    fn fetch_public_release<'a>(&'a self, sender: Sender<'a>, target: &'a Target) -> BoxFuture<'a, Option<Release>>;
}

/// Whether a port that serves only gRPC can cause this error of an HTTP/1.1 request.
pub fn may_lack_v2(error: &Error) -> bool {
    !matches!(error.status(), Status::Timeout | Status::Connect | Status::Dns | Status::NoLeader)
}

/// Whether a proxy for gRPC could be the cause: some close the connection, and some make a 502 of etcd's refusal. A proxy
/// whose member is down does the same, so this is no proof that v2 is not served.
pub fn may_be_grpc_only(error: &Error) -> bool {
    let is_typical = |error: &Error| matches!((error.status(), error.http_status()), (Status::Io, 0) | (_, 502));
    !error.status().is_interruption() && (is_typical(error) || error.list().iter().any(is_typical))
}

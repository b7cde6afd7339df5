//! Supplies the requests with which `cluster` and `net` check a server, in the protocol that the client speaks.

use std::sync::Arc;
use std::time::Duration;

use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check::Probe;
use crate::cluster::protocol::Protocol;
use crate::common::error::Result;
use crate::common::status::Status;
use crate::net::cluster_id::ClusterId;
use crate::net::cluster_id_query::ClusterIdQuery;
use crate::net::grpc::connection::{Channel, ConnectionError};
use crate::net::message::{Request, Target};
use crate::rt::future::BoxFuture;
use crate::{v2, v3};

/// A request that a dying leader has accepted is never answered, so it is sent again after this time.
const RESEND_AFTER: Duration = Duration::from_secs(2);

pub struct MemberProbe {
    pub v3: Arc<v3::State>,
}

impl MemberProbe {
    /// None unless the client speaks v3.
    fn v3(&self, caller: &Caller) -> Option<v3::Api> {
        let is_v3 = caller.cluster.protocol.get() == Protocol::V3;
        is_v3.then(|| v3::Api { caller: caller.clone(), state: self.v3.clone() })
    }
}

impl Probe for MemberProbe {
    fn read_with_quorum<'a>(
        &'a self,
        caller: &'a Caller,
        endpoint: &'a Endpoint,
        timeout: Duration,
    ) -> BoxFuture<'a, Result<u64>> {
        Box::pin(async move {
            let mut remaining = timeout;
            loop {
                let share = remaining.min(RESEND_AFTER);
                let read = match self.v3(caller) {
                    Some(api) => v3::one_member::read_with_quorum(&api, endpoint, share).await.map(Some),
                    None => v2::one_member::read_with_quorum(caller, endpoint, share).await,
                };
                match read {
                    Ok(Some(index)) => return Ok(index),
                    Ok(None) => return v2::one_member::check_health(caller, endpoint, remaining).await.map(|()| 0),
                    Err(error) if error.status() == Status::Timeout && remaining > share => remaining -= share,
                    Err(error) => return Err(error),
                }
            }
        })
    }

    fn is_alive<'a>(
        &'a self,
        caller: &'a Caller,
        endpoint: &'a Endpoint,
        timeout: Duration,
    ) -> BoxFuture<'a, Result<()>> {
        Box::pin(async move {
            match self.v3(caller) {
                Some(api) => v3::one_member::is_alive(&api, endpoint, timeout).await,
                None => v2::one_member::send(caller, endpoint, &v2::version::request(), timeout).await.map(drop),
            }
        })
    }
}

pub struct ClusterIdProbe;

impl ClusterIdQuery for ClusterIdProbe {
    fn http_request(&self) -> Request {
        v2::members_request::list()
    }

    fn send_grpc<'a>(
        &self,
        channel: &'a mut Channel,
        target: &'a Target,
    ) -> BoxFuture<'a, std::result::Result<Option<ClusterId>, ConnectionError>> {
        Box::pin(v3::cluster_id::fetch(channel, target))
    }
}

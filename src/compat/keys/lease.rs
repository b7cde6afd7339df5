//! The leases of keys with a TTL: the requests about them. Each such file or directory has its own.
//! `format.rs` has their ids, and `lease_pool.rs` decides when these requests are made.

use super::format::{Reason, is_ours, new_lease_id};
use super::known_leases::Known;
use crate::net::deadline::Budget;
use crate::rt::future::BoxFuture;
use crate::types::keys::Ttl;
use crate::v3::endpoint_attempt::{EndpointAttempt, Result};
use crate::v3::lease::{auxiliary, emptied};
use crate::v3::watch::commits::Moment;
use crate::v3::wire::messages::{
    LeaseKeepAliveRequest, LeaseKeepAliveResponse, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse, ResponseHeader,
};
use crate::v3::wire::method;

/// An empty lease that a write has taken.
#[derive(Debug, Clone, Copy)]
pub struct Lease {
    pub id: i64,
    /// It may exceed the requested TTL, because etcd grants no less than an election takes.
    pub time_left: Known,
    /// Of its grant or renewal for this write.
    pub header: ResponseHeader,
    pub grant: Grant,
    pub is_reused: bool,
}

/// What a client remembers of a lease that it has granted.
#[derive(Debug, Clone, Copy)]
pub struct Grant {
    /// As it was requested.
    pub ttl: Ttl,
    pub term: u64,
    /// Whether one of its keys was deleted, which a watcher may not have seen yet.
    pub shows_delete: bool,
}

impl Grant {
    pub fn after_delete(self) -> Grant {
        Grant { shows_delete: true, ..self }
    }
}

pub fn seconds(ttl: Ttl) -> i64 {
    i64::try_from(ttl.seconds()).unwrap_or(i64::MAX)
}

pub async fn grant(attempt: EndpointAttempt<'_>, ttl: Ttl, reason: Reason) -> Result<Lease> {
    loop {
        let asked_at = Moment::now();
        // A random id can be taken.
        if let Some(granted) = auxiliary::grant(attempt, new_lease_id(reason), seconds(ttl)).await? {
            let header = granted.header.unwrap_or_default();
            let grant = Grant { ttl, term: header.raft_term, shows_delete: false };
            let time_left = Known::new(granted.ttl, asked_at);
            return Ok(Lease { id: granted.id, time_left, header, grant, is_reused: false });
        }
    }
}

/// The response has the granted TTL, which counts from now, or 0 if the lease has ended.
pub async fn renew(attempt: EndpointAttempt<'_>, id: i64) -> Result<LeaseKeepAliveResponse> {
    attempt.send_auxiliary(method::LEASE_KEEP_ALIVE, &LeaseKeepAliveRequest { id }).await
}

/// The response has a granted TTL of 0 if the lease has ended.
pub async fn time_to_live(attempt: EndpointAttempt<'_>, id: i64) -> Result<LeaseTimeToLiveResponse> {
    attempt.send_auxiliary(method::LEASE_TIME_TO_LIVE, &LeaseTimeToLiveRequest { id, keys: false }).await
}

/// Asks what a lease has left, and for one of the library's also which keys it has.
pub async fn describe(attempt: EndpointAttempt<'_>, id: i64) -> Result<LeaseTimeToLiveResponse> {
    attempt.send_auxiliary(method::LEASE_TIME_TO_LIVE, &LeaseTimeToLiveRequest { id, keys: is_ours(id) }).await
}

/// Whether it is a living lease of the library, to which no other program has attached a key.
pub fn is_unused(description: &LeaseTimeToLiveResponse) -> bool {
    is_ours(description.id) && emptied::is_empty(description)
}

/// For a lease that is known to be empty.
pub fn spawn_revoke(attempt: EndpointAttempt<'_>, id: i64) {
    spawn(attempt, id, |attempt, id| Box::pin(emptied::revoke(attempt, id)));
}

pub fn spawn_revoke_if_empty(attempt: EndpointAttempt<'_>, id: i64) {
    spawn(attempt, id, |attempt, id| Box::pin(async move { drop(emptied::revoke_if_empty(attempt, id).await) }));
}

/// Starts work at the endpoint of a call, which does not wait for it.
fn spawn(attempt: EndpointAttempt<'_>, id: i64, work: fn(EndpointAttempt<'_>, i64) -> BoxFuture<'_, ()>) {
    if !is_ours(id) {
        return;
    }
    let api = attempt.api.with_context(None);
    let endpoint = attempt.endpoint.clone();
    emptied::spawn(attempt.api, async move {
        let member = api.at_member(&endpoint, Budget::default());
        work(member.attempt(), id).await;
    });
}

//! A key with a time to live has a lease of its own.

use std::time::Duration;

use super::spare_leases::SpareLeases;
use crate::cluster::endpoint::Endpoint;
use crate::net::deadline::Budget;
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::types::keys::Ttl;
use crate::v3::Api;
use crate::v3::endpoint_session::{EndpointSession, Interrupted, Result};
use crate::v3::messages::{
    LeaseGrantRequest, LeaseGrantResponse, LeaseKeepAliveRequest, LeaseKeepAliveResponse, LeaseRevokeRequest,
    LeaseRevokeResponse, LeaseTimeToLiveResponse,
};
use crate::{rt, v3};

/// The first bytes of the ids of our leases: "v2k". Of others nobody here knows what else they hold.
const TAG: i64 = 0x0076_326b;
const BITS_BELOW: u32 = 40;

/// In the id of a lease that a refresh has given to a key: by that watches know a refresh, which is no event.
const OF_A_REFRESH: i64 = 1 << (BITS_BELOW - 1);

/// For more than this nobody waits to be rid of a lease, which ends by itself.
const PATIENCE: Duration = Duration::from_secs(3);

/// What a key gets it for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reason {
    Value,
    Refresh,
}

#[derive(Debug, Clone, Copy)]
pub struct Lease {
    pub id: i64,
    /// In seconds, and perhaps more than what was asked for: etcd grants no less than an election takes.
    pub ttl: i64,
    /// Whether another key had it before, of whose end a watch may still be told.
    pub is_spare: bool,
}

pub fn is_ours(id: i64) -> bool {
    id >> BITS_BELOW == TAG
}

/// Whether a key that has this lease, and had the other one, was refreshed.
pub fn is_refreshed(id: i64, before: Option<i64>) -> bool {
    is_ours(id) && (id & OF_A_REFRESH != 0 || before == Some(id))
}

fn new_id(reason: Reason) -> i64 {
    let random = fastrand::i64(0..OF_A_REFRESH);
    TAG << BITS_BELOW | random | if reason == Reason::Refresh { OF_A_REFRESH } else { 0 }
}

pub async fn grant(session: EndpointSession<'_>, spares: &SpareLeases, ttl: Ttl, reason: Reason) -> Result<Lease> {
    if reason == Reason::Value
        && let Some(spare) = spares.take(ttl)
    {
        match renew(session, spare.id, ttl).await {
            Ok(Some(lease)) => return Ok(Lease { is_spare: true, ..lease }),
            Ok(None) | Err(Interrupted::Refused(_)) => {}
            Err(stop) => return Err(stop),
        }
    }
    let ttl = i64::try_from(ttl.seconds()).unwrap_or(i64::MAX);
    loop {
        let request = LeaseGrantRequest { ttl, id: new_id(reason) };
        match session.send_auxiliary::<LeaseGrantResponse>(v3::method::LEASE_GRANT, &request).await {
            Ok(granted) => return Ok(Lease { id: granted.id, ttl: granted.ttl, is_spare: false }),
            // One in a million millions.
            Err(Interrupted::Refused(refusal)) if refusal.message.contains("lease already exists") => {}
            Err(stop) => return Err(stop),
        }
    }
}

/// Lets a lease begin again. None where it has ended, or has another TTL.
pub async fn renew(session: EndpointSession<'_>, id: i64, ttl: Ttl) -> Result<Option<Lease>> {
    let kept: LeaseKeepAliveResponse =
        session.send_auxiliary(v3::method::LEASE_KEEP_ALIVE, &LeaseKeepAliveRequest { id }).await?;
    // The TTL that it was granted, which counts from now on; 0 where it has ended.
    let is_as_wanted = u64::try_from(kept.ttl).ok() == Some(ttl.seconds());
    Ok(is_as_wanted.then_some(Lease { id, ttl: kept.ttl, is_spare: false }))
}

/// What becomes of a lease that a key has left. The question with its keys has shown whether other programs have given it to some of
/// theirs: then it is left to them.
pub fn leave(session: EndpointSession<'_>, spares: &SpareLeases, told: &LeaseTimeToLiveResponse, was_deleted: bool) {
    let Ok(left @ 1..) = u64::try_from(told.ttl) else { return };
    if !is_ours(told.id) || !told.keys.is_empty() {
        return;
    }
    match was_deleted {
        false => give_back(session, told.id),
        true if told.id & OF_A_REFRESH != 0 => {}
        true => {
            let lease = Lease { id: told.id, ttl: told.granted_ttl, is_spare: true };
            spares.keep(lease, Duration::from_secs(left));
        }
    }
}

/// Ends a lease of ours that holds nothing any more. The call does not wait for it.
fn give_back(session: EndpointSession<'_>, id: i64) {
    if is_ours(id) {
        let revoking = revoke(session.api.with_context(None), session.endpoint.clone(), id);
        rt::spawn(session.api.cluster().poison.guard(revoking));
    }
}

/// The same for a lease whose request has been refused. Where an earlier copy of that got no answer, the key may have it.
pub fn give_back_unused(session: EndpointSession<'_>, spares: &SpareLeases, lease: Lease) {
    match session.progress.was_sent_before() {
        true => {}
        false if lease.is_spare => {
            spares.keep(lease, Duration::from_secs(u64::try_from(lease.ttl).unwrap_or(0)));
        }
        false => give_back(session, lease.id),
    }
}

async fn revoke(api: Api, endpoint: Endpoint, id: i64) {
    let budget = Budget { deadline: None, share: None, header_timeout: None, connect_timeout: None, may_resend: false };
    let progress = Progress::default();
    let credentials = api.config().credentials_at(&endpoint);
    let (api, endpoint) = (&api, &endpoint);
    let session = EndpointSession { api, endpoint, credentials, budget: &budget, progress: &progress };
    let request = LeaseRevokeRequest { id };
    // Who may stand still on the way does not log in: others would wait for it.
    let revoking =
        session.send_with_token::<LeaseRevokeResponse>(v3::method::LEASE_REVOKE, &request, session.last_token());
    // Where it fails, the lease ends when its time is over.
    drop(clock::timeout(PATIENCE, revoking).await);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn our_leases_are_known_by_their_ids() {
        for reason in [Reason::Value, Reason::Refresh].repeat(500) {
            let id = new_id(reason);
            assert!(is_ours(id) && id > 0);
            assert_eq!(is_refreshed(id, Some(7)), reason == Reason::Refresh);
            assert!(is_refreshed(id, Some(id)), "the same lease as before, and a value brings a new one");
        }
        for stranger in [0, 1, -1, i64::MAX, 0x694d_7b01_2345_6789] {
            assert!(!is_ours(stranger) && !is_refreshed(stranger, Some(stranger)));
        }
    }
}

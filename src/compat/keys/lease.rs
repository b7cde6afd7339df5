//! The leases of keys with a TTL: their ids, and the requests about them. Each such file or directory has its own.
//! `lease_pool.rs` decides when these requests are made.

use super::known_leases::Known;
use crate::common::random;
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

/// The id of a file's lease starts with "v2k", and that of a directory's with "v2d". Any other lease may hold keys that the
/// library does not know of.
const FILE_TAG: i64 = 0x76_326b;
const DIRECTORY_TAG: i64 = 0x76_3264;
const TAG_SHIFT: u32 = 40;

/// The ids of files' leases are all above this one.
pub const LAST_DIRECTORY_ID: i64 = ((DIRECTORY_TAG + 1) << TAG_SHIFT) - 1;

/// Set in the id of a lease granted for a refresh, so that watches can recognize the refresh and report no event.
const REFRESH_BIT: i64 = 1 << (TAG_SHIFT - 1);

/// The byte after a directory's tag is its depth, which tells from any key on the lease whose TTL that is. It counts the
/// levels of the flat key, so that clients with different roots agree: the marker `/a/b/` has 2.
const DEPTH_SHIFT: u32 = 32;

/// Why a key gets a lease.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reason {
    Value,
    Refresh,
    Directory { depth: u8 },
}

impl Reason {
    /// For one of the library's leases.
    pub fn of(id: i64) -> Reason {
        if is_of_directory(id) {
            return Reason::Directory { depth: (id >> DEPTH_SHIFT) as u8 };
        }
        if id & REFRESH_BIT == 0 { Reason::Value } else { Reason::Refresh }
    }

    /// Returns None if the marker lies too deep.
    pub fn for_directory(marker: &[u8]) -> Option<Reason> {
        let depth = slashes(marker).count().checked_sub(1)?;
        Some(Reason::Directory { depth: u8::try_from(depth).ok()? })
    }
}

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

pub fn is_of_file(id: i64) -> bool {
    id >> TAG_SHIFT == FILE_TAG
}

pub fn is_of_directory(id: i64) -> bool {
    id >> TAG_SHIFT == DIRECTORY_TAG
}

pub fn is_ours(id: i64) -> bool {
    is_of_file(id) || is_of_directory(id)
}

/// If a key is on the lease of a directory, the marker of that directory. It is the key itself or a prefix of it.
pub fn directory_of(key: &[u8], id: i64) -> Option<&[u8]> {
    let Reason::Directory { depth } = Reason::of(id) else { return None };
    key.get(..=slashes(key).nth(depth.into())?)
}

/// The lease that gives a key a TTL of its own, or 0. One that it has inherited from a directory does not.
pub fn own(key: &[u8], id: i64) -> i64 {
    if directory_of(key, id).is_some_and(|directory| directory != key) { 0 } else { id }
}

fn slashes(key: &[u8]) -> impl Iterator<Item = usize> {
    key.iter().enumerate().filter(|(_, byte)| **byte == b'/').map(|(position, _)| position)
}

/// Whether a put that changed a key's lease from `before` to `id` was a refresh. etcd's history can have refreshes that
/// kept their lease.
pub fn is_refreshed(id: i64, before: Option<i64>) -> bool {
    is_of_file(id) && (Reason::of(id) == Reason::Refresh || before == Some(id))
}

fn new_id(reason: Reason) -> i64 {
    let random_below = |end| random::generator().i64(0..end);
    match reason {
        Reason::Value => FILE_TAG << TAG_SHIFT | random_below(REFRESH_BIT),
        Reason::Refresh => FILE_TAG << TAG_SHIFT | REFRESH_BIT | random_below(REFRESH_BIT),
        Reason::Directory { depth } => {
            DIRECTORY_TAG << TAG_SHIFT | i64::from(depth) << DEPTH_SHIFT | random_below(1 << DEPTH_SHIFT)
        }
    }
}

pub fn seconds(ttl: Ttl) -> i64 {
    i64::try_from(ttl.seconds()).unwrap_or(i64::MAX)
}

pub async fn grant(attempt: EndpointAttempt<'_>, ttl: Ttl, reason: Reason) -> Result<Lease> {
    loop {
        let asked_at = Moment::now();
        // A random id can be taken.
        if let Some(granted) = auxiliary::grant(attempt, new_id(reason), seconds(ttl)).await? {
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
        for foreign in [0, 1, -1, i64::MAX, 0x694d_7b01_2345_6789] {
            assert!(!is_ours(foreign) && !is_refreshed(foreign, Some(foreign)));
        }
    }

    #[test]
    fn the_id_of_a_directory_tells_which_key_shows_its_ttl() {
        let id = new_id(Reason::for_directory(b"/a/b/").expect("a small depth"));
        assert_eq!(id >> DEPTH_SHIFT, 0x7632_6402);
        assert!(!is_refreshed(id, Some(id)));
        assert_eq!(own(b"/a/b/", id), id);
        for below in [&b"/a/b/c"[..], b"/a/b/c/", b"/a/b/c/d"] {
            assert_eq!((directory_of(below, id), own(below, id)), (Some(&b"/a/b/"[..]), 0));
        }
        assert_eq!((directory_of(b"/a/b", id), own(b"/a/b", id)), (None, id), "a v3 program has put it there");
        assert_eq!(Reason::for_directory(format!("{}/", "/a".repeat(256)).as_bytes()), None);
    }
}

//! What the log is applied to, and the commands in it: `etcdserver/apply`.

use std::collections::BTreeMap;

use super::messages::request_op::Request;
use super::messages::response_op::Response;
use super::messages::{KeyValue, Member, PutRequest};
use super::refusal::{Refusal, Result};
use super::store::{KeyRange, Store};
use super::txn::{self, View};
use super::users::{UserCommand, Users};

#[derive(Debug, Clone)]
pub enum Command {
    /// The first entry of a term, or one that changes nothing in the model.
    Nothing,
    /// The flag is `Version::has_newer_transactions`.
    Write(Request, bool),
    Compact(i64),
    Grant {
        id: i64,
        ttl_seconds: i64,
    },
    Revoke(i64, Cause),
    Users(UserCommand),
    /// The members of these commands never get a process.
    AddMember(Member),
    UpdateMember(u64, Vec<String>),
    RemoveMember(u64),
}

/// Why a lease is revoked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cause {
    Expiry,
    Request,
    DeposedLeader,
}

impl Command {
    pub fn put(key: impl Into<bytes::Bytes>, value: impl Into<bytes::Bytes>) -> Command {
        let put = PutRequest { key: key.into(), value: value.into(), ..PutRequest::default() };
        Command::Write(Request::RequestPut(put), false)
    }

    pub fn delete(KeyRange { key, end: range_end }: KeyRange) -> Command {
        let delete = super::messages::DeleteRangeRequest { key, range_end, prev_kv: false };
        Command::Write(Request::RequestDeleteRange(delete), false)
    }
}

#[derive(Default)]
pub struct State {
    pub store: Store,
    /// The granted TTL of each lease, in seconds.
    pub leases: BTreeMap<i64, i64>,
    /// Even a compaction at revision 0 cannot be repeated.
    has_compacted: bool,
    pub(super) users: Users,
    pub(super) members: Vec<Member>,
}

impl State {
    /// Only a write has a response of its own.
    pub(super) fn apply(&mut self, index: usize, command: &Command) -> Result<Option<Response>> {
        let Store { revision, compacted, .. } = self.store;
        let mut response = None;
        match *command {
            Command::Nothing => {}
            Command::Write(ref request, is_newer) => {
                response = Some(txn::write(self, View { revision, compacted, is_newer }, request)?);
            }
            Command::Compact(at) if at < 0 || at <= compacted && self.has_compacted => return Err(Refusal::COMPACTED),
            Command::Compact(at) if at > revision => return Err(Refusal::FUTURE_REVISION),
            Command::Compact(at) => (self.store.compacted, self.has_compacted) = (at, true),
            Command::Grant { id, .. } if self.leases.contains_key(&id) => return Err(Refusal::LEASE_EXISTS),
            Command::Grant { id, ttl_seconds } => _ = self.leases.insert(id, ttl_seconds),
            Command::Revoke(id, _) => {
                self.leases.remove(&id).ok_or(Refusal::LEASE_NOT_FOUND)?;
                self.keys_of_lease(id).into_iter().for_each(|attached| self.store.delete(attached.key));
            }
            Command::Users(ref command) => self.users.apply(index, command)?,
            Command::AddMember(ref new) => {
                self.check_peer_urls(new.id, &new.peer_urls)?;
                if new.is_learner && self.members.iter().any(|old| old.is_learner) {
                    return Err(Refusal::TOO_MANY_LEARNERS);
                }
                self.members.push(new.clone());
                self.members.sort_by_key(|member| member.id);
            }
            Command::UpdateMember(id, ref urls) => {
                let position = self.member_position(id)?;
                self.check_peer_urls(id, urls)?;
                self.members[position].peer_urls = urls.clone();
            }
            Command::RemoveMember(id) => _ = self.members.remove(self.member_position(id)?),
        }
        self.store.end_command();
        Ok(response)
    }

    /// `ValidateConfigurationChange` in `api/membership/cluster.go`.
    fn check_peer_urls(&self, id: u64, urls: &[String]) -> Result<()> {
        let mut taken = self.members.iter().filter(|other| other.id != id).flat_map(|other| &other.peer_urls);
        if taken.any(|url| urls.contains(url)) { Err(Refusal::PEER_URL_EXISTS) } else { Ok(()) }
    }

    pub(super) fn member_position(&self, id: u64) -> Result<usize> {
        self.members.iter().position(|member| member.id == id).ok_or(Refusal::MEMBER_NOT_FOUND)
    }

    pub(super) fn keys_of_lease(&self, id: i64) -> Vec<KeyValue> {
        self.store.keys_of_lease(id).cloned().collect()
    }
}

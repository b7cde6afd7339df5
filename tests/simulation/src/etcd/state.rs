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
    /// The flag is `View::hides_leases_of_keys`.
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
            Command::Write(ref request, hides_leases_of_keys) => {
                response = Some(txn::write(self, View { revision, compacted, hides_leases_of_keys }, request)?);
            }
            Command::Compact(at) if at <= compacted && compacted > 0 => return Err(Refusal::COMPACTED),
            Command::Compact(at) if at > revision => return Err(Refusal::FUTURE_REVISION),
            Command::Compact(at) => self.store.compacted = at,
            Command::Grant { id, .. } if self.leases.contains_key(&id) => return Err(Refusal::LEASE_EXISTS),
            Command::Grant { id, ttl_seconds } => _ = self.leases.insert(id, ttl_seconds),
            Command::Revoke(id, _) => {
                self.leases.remove(&id).ok_or(Refusal::LEASE_NOT_FOUND)?;
                self.keys_of_lease(id).into_iter().for_each(|attached| self.store.delete(attached.key));
            }
            Command::Users(ref command) => self.users.apply(index, command)?,
            Command::AddMember(ref new) if self.members.iter().any(|old| old.peer_urls == new.peer_urls) => {
                return Err(Refusal::PEER_URL_EXISTS);
            }
            Command::AddMember(ref new) => self.members.push(new.clone()),
            Command::UpdateMember(id, ref urls) => {
                let position = self.member_position(id)?;
                self.members[position].peer_urls = urls.clone();
            }
            Command::RemoveMember(id) => _ = self.members.remove(self.member_position(id)?),
        }
        self.store.end_command();
        Ok(response)
    }

    pub(super) fn member_position(&self, id: u64) -> Result<usize> {
        self.members.iter().position(|member| member.id == id).ok_or(Refusal::MEMBER_NOT_FOUND)
    }

    pub(super) fn keys_of_lease(&self, id: i64) -> Vec<KeyValue> {
        self.store.range(&KeyRange::prefix(""), self.store.revision).filter(|kv| kv.lease == id).cloned().collect()
    }
}

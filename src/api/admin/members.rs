//! The members of a cluster.

use std::ffi::CStr;

use crate::api::output::FromValue;
use crate::api::values::{owned, texts};
use crate::api::{Call, Client};
use crate::client::call::Call as RawCall;
use crate::client::dispatcher::Dispatcher;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::types::member::{self, parse_id};
use crate::types::value::Value;

/// The calls about members. While authentication is enabled, a change needs the role root.
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// let leader = client.members().leader().wait()?;
/// assert!(client.members().list().wait()?.iter().any(|member| member.id == leader.id));
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[derive(Debug, Clone, Copy)]
pub struct Members<'a> {
    client: &'a Client,
}

impl Client {
    /// The members of the cluster.
    pub fn members(&self) -> Members<'_> {
        Members { client: self }
    }
}

impl Members<'_> {
    /// Lists the members. Without a quorum it gives one member's own list, which may be old.
    pub fn list(self) -> Call<Vec<Member>> {
        Call::new(self.client, c"members_list", |_| Ok(RawCall::read(Dispatcher::members_list)))
    }

    /// Finds the leader.
    pub fn leader(self) -> Call<Member> {
        Call::new(self.client, c"members_leader", |_| Ok(RawCall::read(Dispatcher::members_leader)))
    }

    /// Adds a member with peer URLs such as `http://10.0.0.4:2380`. It counts towards the quorum at once, so start it soon.
    #[expect(clippy::should_implement_trait, reason = "it is the name that etcd has for this call")]
    pub fn add(self, peer_urls: impl IntoIterator<Item: Into<String>>) -> Call<Member> {
        self.add_named(c"members_add", "peer_urls", texts(peer_urls), false)
    }

    /// Adds a member that gets the data, but does not count towards the quorum until it is [promoted](Members::promote).
    pub fn add_learner(self, peer_urls: impl IntoIterator<Item: Into<String>>) -> Call<Member> {
        self.add_named(c"members_add_learner", "peer_urls", texts(peer_urls), true)
    }

    /// Makes a learner a voting member. etcd refuses that until the learner has caught up.
    pub fn promote(self, id: u64) -> Call<()> {
        self.promote_hex(&format!("{id:x}"))
    }

    /// Removes a member for good: its process exits, and its id is never used again.
    pub fn remove(self, id: u64) -> Call<()> {
        self.remove_hex(&format!("{id:x}"))
    }

    /// Replaces the peer URLs of a member.
    pub fn update(self, id: u64, peer_urls: impl IntoIterator<Item: Into<String>>) -> Call<()> {
        self.update_hex(&format!("{id:x}"), texts(peer_urls))
    }
}

/// The forms for C, where an id is a text.
impl Members<'_> {
    /// `argument` names the URLs in an error.
    pub(crate) fn add_named(
        self,
        name: &'static CStr,
        argument: &'static str,
        peer_urls: Vec<String>,
        is_learner: bool,
    ) -> Call<Member> {
        Call::new(self.client, name, |_| {
            Ok(RawCall::write(move |dispatcher| dispatcher.members_add(argument, peer_urls, is_learner)))
        })
    }

    pub(crate) fn promote_hex(self, id: &str) -> Call<()> {
        Call::new(self.client, c"members_promote", |_| {
            let id = owned(id)?;
            Ok(RawCall::write(move |dispatcher| dispatcher.members_promote(id)))
        })
    }

    pub(crate) fn remove_hex(self, id: &str) -> Call<()> {
        Call::new(self.client, c"members_remove", |_| {
            let id = owned(id)?;
            Ok(RawCall::write(move |dispatcher| dispatcher.members_remove(id)))
        })
    }

    pub(crate) fn update_hex(self, id: &str, peer_urls: Vec<String>) -> Call<()> {
        Call::new(self.client, c"members_update", |_| {
            let id = owned(id)?;
            Ok(RawCall::write(move |dispatcher| dispatcher.members_update(id, peer_urls)))
        })
    }
}

/// A member of a cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Member {
    /// Its id, which etcd's tools show in hexadecimal.
    pub id: u64,
    /// Its name, which is empty until it has started.
    pub name: String,
    /// Where the other members reach it.
    pub peer_urls: Vec<String>,
    /// Where clients reach it. The list is empty until it has started.
    pub client_urls: Vec<String>,
    /// Whether it is a learner. It is always false in a list that came over v2.
    pub is_learner: bool,
}

impl Member {
    fn of(member: member::Member) -> Result<Member> {
        let member::Member { id, name, peer_urls, client_urls, is_learner } = member;
        let invalid =
            || Error::new(Status::InvalidResponse, "a member's id is not hexadecimal; check that the endpoint is etcd");
        Ok(Member { id: parse_id(&id).ok_or_else(invalid)?, name, peer_urls, client_urls, is_learner })
    }
}

impl FromValue for Member {
    type Raw = member::Member;

    fn from_value(value: Value, _: &Client) -> Result<Member> {
        Member::of(value.try_into()?)
    }
}

impl FromValue for Vec<Member> {
    type Raw = Vec<member::Member>;

    fn from_value(value: Value, _: &Client) -> Result<Vec<Member>> {
        Self::Raw::try_from(value)?.into_iter().map(Member::of).collect()
    }
}

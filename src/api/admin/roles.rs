//! Roles, and their permissions on paths and on ranges.

use bytes::Bytes;

use crate::api::output::FromValue;
use crate::api::values::{owned, texts};
use crate::api::{Call, Client};
use crate::client::call::Call as RawCall;
use crate::client::dispatcher::Dispatcher;
use crate::common::error::Result;
use crate::common::memory;
use crate::types::kv::range::{self, RangeEnd, UNBOUNDED};
use crate::types::role::{self, Permission, RolePrefixes};
use crate::types::value::Value;

/// The calls about roles. While authentication is enabled, they need the role root. Those about ranges always speak v3, so
/// where etcd serves v2 too, add the role with a client that has [`Protocol::V3`](crate::Protocol::V3).
///
/// ```no_run
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// use etcd_client::admin::{KeyRange, Permission};
///
/// client.roles().add("reader").wait()?;
/// client.roles().grant_range("reader", KeyRange::Prefix(b"config/"), Permission::Read).wait()?;
/// client.users().grant("ann", ["reader"]).wait()?;
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[derive(Debug, Clone, Copy)]
pub struct Roles<'a> {
    client: &'a Client,
}

impl Client {
    /// The roles of the cluster.
    pub fn roles(&self) -> Roles<'_> {
        Roles { client: self }
    }
}

impl Roles<'_> {
    /// Adds a role without permissions.
    #[expect(clippy::should_implement_trait, reason = "it is the name that etcd has for this call")]
    pub fn add(self, role: &str) -> Call<()> {
        Call::new(self.client, c"auth_role_add", |_| {
            let role = owned(role)?;
            Ok(RawCall::write(move |dispatcher| dispatcher.auth_role_add(role)))
        })
    }

    /// Removes a role.
    pub fn remove(self, role: &str) -> Call<()> {
        Call::new(self.client, c"auth_role_remove", |_| {
            let role = owned(role)?;
            Ok(RawCall::write(move |dispatcher| dispatcher.auth_role_remove(role)))
        })
    }

    /// Lists the names of all roles.
    pub fn list(self) -> Call<Vec<String>> {
        Call::new(self.client, c"auth_role_list", |_| Ok(RawCall::read(Dispatcher::auth_role_list)))
    }

    /// Lists what a role may read and write with the keys API.
    pub fn paths(self, role: &str) -> Call<RolePrefixes> {
        Call::new(self.client, c"auth_role_get", |_| {
            let role = owned(role)?;
            Ok(RawCall::read(move |dispatcher| dispatcher.auth_role_get(role)))
        })
    }

    /// Grants a permission on paths of the keys API. `/a` is that key alone, and `/a*` every key with that prefix.
    pub fn grant_paths(
        self,
        role: &str,
        paths: impl IntoIterator<Item: Into<String>>,
        permission: Permission,
    ) -> Call<()> {
        let paths = texts(paths);
        Call::new(self.client, c"auth_role_grant_kv", |_| {
            let role = owned(role)?;
            Ok(RawCall::write(move |dispatcher| dispatcher.auth_role_grant(role, paths, permission)))
        })
    }

    /// Revokes a permission on paths of the keys API. The role must have it on at least one of them.
    pub fn revoke_paths(
        self,
        role: &str,
        paths: impl IntoIterator<Item: Into<String>>,
        permission: Permission,
    ) -> Call<()> {
        let paths = texts(paths);
        Call::new(self.client, c"auth_role_revoke_kv", |_| {
            let role = owned(role)?;
            Ok(RawCall::write(move |dispatcher| dispatcher.auth_role_revoke(role, paths, permission)))
        })
    }

    /// Lists the ranges of a role, ordered by key.
    pub fn ranges(self, role: &str) -> Call<Vec<RangePermission>> {
        Call::new(self.client, c"auth_role_ranges", |_| {
            let role = owned(role)?;
            Ok(RawCall::read(move |dispatcher| dispatcher.auth_role_ranges(role)))
        })
    }

    /// Grants a permission on a range. To change the permission of a range, revoke it first.
    pub fn grant_range(self, role: &str, range: KeyRange<'_>, permission: Permission) -> Call<()> {
        let (key, end) = range.bounds();
        self.grant_bounds(role, key, end, permission)
    }

    /// Revokes the permission on exactly this range.
    pub fn revoke_range(self, role: &str, range: KeyRange<'_>) -> Call<()> {
        let (key, end) = range.bounds();
        self.revoke_bounds(role, key, end)
    }

    pub(crate) fn grant_bounds(self, role: &str, key: &[u8], end: RangeEnd<'_>, permission: Permission) -> Call<()> {
        Call::new(self.client, c"auth_role_grant_range", |_| {
            let role = owned(role)?;
            let (key, range_end) = owned_bounds(key, end)?;
            let granted = role::RangePermission { key, range_end, permission };
            Ok(RawCall::write(|dispatcher| dispatcher.auth_role_grant_range(role, granted)))
        })
    }

    pub(crate) fn revoke_bounds(self, role: &str, key: &[u8], end: RangeEnd<'_>) -> Call<()> {
        Call::new(self.client, c"auth_role_revoke_range", |_| {
            let role = owned(role)?;
            let (key, range_end) = owned_bounds(key, end)?;
            Ok(RawCall::write(|dispatcher| dispatcher.auth_role_revoke_range(role, key, range_end)))
        })
    }
}

fn owned_bounds(key: &[u8], end: RangeEnd<'_>) -> Result<(Bytes, Bytes)> {
    let range = range::KeyRange::new(key, end)?;
    Ok((memory::copy_bytes(&range.key, "a key")?.into(), memory::copy_bytes(&range.end, "a key")?.into()))
}

/// The keys of a permission. They are whole keys: neither the namespace nor the v3 root applies.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeyRange<'a> {
    /// This key alone.
    Key(&'a [u8]),
    /// All keys that begin with this.
    Prefix(&'a [u8]),
    /// This key and all greater ones.
    From(&'a [u8]),
    /// The keys from the first up to but excluding the second.
    Between(&'a [u8], &'a [u8]),
}

impl<'a> KeyRange<'a> {
    /// The end of the range, in the form of [`RangePermission::range_end`].
    ///
    /// # Errors
    ///
    /// The key is too large to be copied.
    pub fn range_end(self) -> crate::api::Result<Vec<u8>> {
        let end = match self.bounds() {
            (key, RangeEnd::Prefix) => range::prefix_end(key),
            (_, RangeEnd::Key(end)) => memory::copy_bytes(end, "a key"),
        };
        end.map_err(crate::api::Error)
    }

    fn bounds(self) -> (&'a [u8], RangeEnd<'a>) {
        match self {
            KeyRange::Key(key) => (key, RangeEnd::Key(b"")),
            KeyRange::Prefix(key) => (key, RangeEnd::Prefix),
            KeyRange::From(key) => (key, RangeEnd::Key(UNBOUNDED)),
            KeyRange::Between(key, end) => (key, RangeEnd::Key(end)),
        }
    }
}

/// A role's permission on a range of keys.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct RangePermission {
    /// The first key.
    pub key: Vec<u8>,
    /// The key before which the range ends. It is empty for a single key, and one zero byte for a range without an end.
    pub range_end: Vec<u8>,
    /// What the role may do there.
    pub permission: Permission,
}

impl FromValue for Vec<RangePermission> {
    type Raw = Vec<role::RangePermission>;

    fn from_value(value: Value, _: &Client) -> Result<Vec<RangePermission>> {
        let convert = |role::RangePermission { key, range_end, permission }| RangePermission {
            key: key.into(),
            range_end: range_end.into(),
            permission,
        };
        Ok(value.into_object::<Self::Raw>()?.into_iter().map(convert).collect())
    }
}

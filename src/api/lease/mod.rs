//! Leases, with which keys expire. Start at [`Leases`].

pub(crate) mod raw;

use std::time::Duration;

use super::output::FromValue;
use super::values::to_ms;
use super::{Call, Client};
use crate::client::kv::{lease_call, lease_grant};
use crate::common::error::Result;
use crate::types::lease::{self, LeaseCall, Term, ttl_seconds};
use crate::types::value::Value;

/// The calls about plain leases, which the program renews itself. [`Client::session`] gives one that renews itself. A
/// lease that does not exist is refused with [`ApiCode::LEASE_NOT_FOUND`](crate::ApiCode::LEASE_NOT_FOUND).
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// use std::time::Duration;
/// use etcd_client::kv::PutOptions;
///
/// let lease = client.leases().grant(Duration::from_secs(60)).wait()?;
/// client.kv().put_with("guest", "ann", &PutOptions::new().lease(lease.id)).wait()?;
/// assert_eq!(client.leases().get_with_keys(lease.id).wait()?.keys, [b"guest"]);
/// client.leases().revoke(lease.id).wait()?;
/// assert!(client.kv().get("guest").wait()?.kvs.is_empty());
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[derive(Debug, Clone, Copy)]
pub struct Leases<'a> {
    client: &'a Client,
}

impl Client {
    /// The leases of the v3 API.
    pub fn leases(&self) -> Leases<'_> {
        Leases { client: self }
    }
}

impl Leases<'_> {
    /// Grants a lease that expires after `ttl`, rounded up to seconds and to etcd's minimum. The call outlasts an
    /// election, and grants one lease.
    pub fn grant(self, ttl: Duration) -> Call<Lease> {
        self.grant_with_id(ttl, 0)
    }

    /// Grants a lease with this id; 0 lets the client choose. With an id, a request that may have reached etcd is not sent
    /// again.
    pub fn grant_with_id(self, ttl: Duration, id: i64) -> Call<Lease> {
        self.grant_ms(to_ms(ttl), id)
    }

    /// Ends a lease, and deletes its keys.
    pub fn revoke(self, id: i64) -> Call<()> {
        Call::new(self.client, c"lease_revoke", |_| Ok(lease_call(LeaseCall::Revoke(id), |_| Ok(()))))
    }

    /// Renews a lease once. Count its TTL from the start of the call.
    pub fn keep_alive(self, id: i64) -> Call<Lease> {
        Call::new(self.client, c"lease_keep_alive", |_| Ok(lease_call(LeaseCall::KeepAlive(id), Value::into_object)))
    }

    /// Reads how long a lease lasts.
    pub fn get(self, id: i64) -> Call<LeaseInfo> {
        self.read(id, false)
    }

    /// Like [`get`](Leases::get), and lists those of its keys that are in the client's namespace.
    pub fn get_with_keys(self, id: i64) -> Call<LeaseInfo> {
        self.read(id, true)
    }

    /// Lists the ids of the cluster's leases as one member knows them, so the list can lag behind.
    pub fn list(self) -> Call<Vec<i64>> {
        Call::new(self.client, c"lease_list", |_| Ok(lease_call(LeaseCall::List, Value::into_object)))
    }

    pub(crate) fn grant_ms(self, ttl_ms: i64, id: i64) -> Call<Lease> {
        Call::new(self.client, c"lease_grant", |_| lease_grant(id, ttl_seconds(ttl_ms)?))
    }

    pub(crate) fn read(self, id: i64, with_keys: bool) -> Call<LeaseInfo> {
        Call::new(self.client, c"lease_get", |_| Ok(lease_call(LeaseCall::Get { id, with_keys }, Value::into_object)))
    }
}

/// A lease that was granted or renewed. Dropping it does nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct Lease {
    /// Its id.
    pub id: i64,
    /// How long it lasts from the start of the call.
    pub ttl: Duration,
}

impl FromValue for Lease {
    type Raw = Term;

    fn from_value(value: Value, _: &Client) -> Result<Lease> {
        let Term { id, ttl, .. } = value.into_object()?;
        Ok(Lease { id, ttl })
    }
}

/// The times and keys of a lease.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct LeaseInfo {
    /// The time that it had left, rounded down to seconds.
    pub ttl: Duration,
    /// The TTL with which it was granted.
    pub granted_ttl: Duration,
    /// Its keys in no particular order, if they were asked for.
    pub keys: Vec<Vec<u8>>,
}

impl FromValue for LeaseInfo {
    type Raw = lease::LeaseInfo;

    fn from_value(value: Value, _: &Client) -> Result<LeaseInfo> {
        let lease::LeaseInfo { ttl, granted_ttl, mut keys } = value.into_object()?;
        // Each ends with a NUL, for C.
        for key in &mut keys {
            key.pop();
        }
        Ok(LeaseInfo { ttl, granted_ttl, keys })
    }
}

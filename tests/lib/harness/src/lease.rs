use std::ptr::null_mut;

use ::etcd_client::capi::border::error::etcd_error;
use ::etcd_client::capi::border::future::etcd_future_take;
use ::etcd_client::capi::kv::lease::*;

use crate::calls::{etcd_lease_list, is_asynchronous};
use crate::client::{outcome, raw};
use crate::{Client, Context, Failure, Future};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Lease {
    pub id: i64,
    pub ttl_ms: i64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeaseInfo {
    pub ttl_ms: i64,
    pub granted_ttl_ms: i64,
    /// Sorted.
    pub keys: Vec<Vec<u8>>,
}

impl Client {
    pub fn lease_grant(&self, context: Option<&Context>, ttl_ms: i64, id: i64) -> Result<Lease, Failure> {
        if is_asynchronous() {
            return self.lease_grant_async(context, ttl_ms, id).completed().take_lease();
        }
        // SAFETY: client and context are alive, the out-parameters are ours.
        lease_result(|lease, ttl, error| unsafe {
            etcd_lease_grant(self.raw(), raw(context), ttl_ms, id, lease, ttl, error)
        })
    }

    pub fn lease_revoke(&self, context: Option<&Context>, id: i64) -> Result<(), Failure> {
        if is_asynchronous() {
            return self.lease_revoke_async(context, id).completed().take_status();
        }
        // SAFETY: as above.
        checked(|error| unsafe { etcd_lease_revoke(self.raw(), raw(context), id, error) })
    }

    pub fn lease_keep_alive(&self, context: Option<&Context>, id: i64) -> Result<i64, Failure> {
        if is_asynchronous() {
            return Ok(self.lease_keep_alive_async(context, id).completed().take_lease()?.ttl_ms);
        }
        let mut ttl_ms = -1;
        // SAFETY: as above.
        checked(|error| unsafe { etcd_lease_keep_alive(self.raw(), raw(context), id, &mut ttl_ms, error) })?;
        Ok(ttl_ms)
    }

    pub fn lease_get(&self, context: Option<&Context>, id: i64, keys: bool) -> Result<LeaseInfo, Failure> {
        let mut info = null_mut();
        // SAFETY: as above; the keys are copied before the result is freed.
        unsafe {
            checked(|error| etcd_lease_get(self.raw(), raw(context), id, keys.into(), &mut info, error))?;
            let key = |index| {
                let mut len = 0;
                let key = etcd_lease_info_key(info, index, &mut len);
                assert_eq!(*key.add(len), 0, "a NUL after the key");
                std::slice::from_raw_parts(key.cast::<u8>(), len).to_vec()
            };
            let mut keys: Vec<_> = (0..etcd_lease_info_key_count(info)).map(key).collect();
            assert!(etcd_lease_info_key(info, keys.len(), null_mut()).is_null(), "a key past the end");
            keys.sort();
            let (ttl_ms, granted_ttl_ms) = (etcd_lease_info_ttl_ms(info), etcd_lease_info_granted_ttl_ms(info));
            etcd_lease_info_free(info);
            Ok(LeaseInfo { ttl_ms, granted_ttl_ms, keys })
        }
    }

    pub fn lease_list(&self, context: Option<&Context>) -> Result<Vec<i64>, Failure> {
        let mut leases = null_mut();
        // SAFETY: as above.
        unsafe {
            checked(|error| etcd_lease_list(self.raw(), raw(context), &mut leases, error))?;
            let ids: Vec<_> = (0..etcd_leases_len(leases)).map(|index| etcd_leases_get(leases, index)).collect();
            assert_eq!(etcd_leases_get(leases, ids.len()), 0, "a lease past the end");
            etcd_leases_free(leases);
            Ok(ids)
        }
    }

    pub fn lease_grant_async(&self, context: Option<&Context>, ttl_ms: i64, id: i64) -> Future {
        // SAFETY: client and context are alive.
        Future::of(unsafe { etcd_lease_grant_async(self.raw(), raw(context), ttl_ms, id) })
    }

    pub fn lease_revoke_async(&self, context: Option<&Context>, id: i64) -> Future {
        // SAFETY: as above.
        Future::of(unsafe { etcd_lease_revoke_async(self.raw(), raw(context), id) })
    }

    pub fn lease_keep_alive_async(&self, context: Option<&Context>, id: i64) -> Future {
        // SAFETY: as above.
        Future::of(unsafe { etcd_lease_keep_alive_async(self.raw(), raw(context), id) })
    }
}

impl Future {
    /// Waits for the call.
    pub fn completed(&self) -> &Future {
        assert_eq!(self.wait(-1), 0);
        self
    }

    pub fn take_status(&self) -> Result<(), Failure> {
        // SAFETY: the future is alive, the out-parameter is ours.
        checked(|error| unsafe { etcd_future_take(self.raw(), error) })
    }

    pub fn take_lease(&self) -> Result<Lease, Failure> {
        // SAFETY: as above.
        lease_result(|lease, ttl_ms, error| unsafe { etcd_future_take_lease(self.raw(), lease, ttl_ms, error) })
    }
}

/// Makes a call that gives a status and an error.
pub(crate) fn checked(call: impl FnOnce(*mut *mut etcd_error) -> i32) -> Result<(), Failure> {
    let mut error = null_mut();
    outcome(call(&mut error), error)
}

fn lease_result(call: impl FnOnce(*mut i64, *mut i64, *mut *mut etcd_error) -> i32) -> Result<Lease, Failure> {
    let (mut id, mut ttl_ms) = (-1, -1);
    let result = checked(|error| call(&mut id, &mut ttl_ms, error));
    assert!(result.is_ok() || (id, ttl_ms) == (0, 0), "no lease after a failure");
    result.map(|()| Lease { id, ttl_ms })
}

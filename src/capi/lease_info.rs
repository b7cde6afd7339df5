//! The results of etcd_lease_get and etcd_lease_list.

use std::ffi::c_char;
use std::ptr;

use super::guard;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out};
use crate::types::lease::{LeaseInfo, to_ms};

/// The times and keys of a lease. Immutable: any number of threads may read it.
pub struct etcd_lease_info {
    _opaque: [u8; 0],
}

/// A list of lease ids. Immutable: any number of threads may read it.
pub struct etcd_leases {
    _opaque: [u8; 0],
}

impl Handle for etcd_lease_info {
    type Value = LeaseInfo;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656c_6561_7365_6931;
}

impl Handle for etcd_leases {
    type Value = Vec<i64>;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656c_6561_7365_7331;
}

/// Returns the milliseconds that the lease had left, which etcd rounds down to seconds. Returns 0 if info is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_info_ttl_ms(info: *const etcd_lease_info) -> i64 {
    handle::borrow(info).map_or(0, |info| to_ms(info.ttl))
}

/// Returns the TTL in milliseconds with which the lease was granted, or 0 if info is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_info_granted_ttl_ms(info: *const etcd_lease_info) -> i64 {
    handle::borrow(info).map_or(0, |info| to_ms(info.granted_ttl))
}

/// Returns the number of keys. Returns 0 if they were not requested or info is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_info_key_count(info: *const etcd_lease_info) -> usize {
    handle::borrow(info).map_or(0, |info| info.keys.len())
}

/// Returns a key, borrowed from `info` and followed by a NUL. The keys are in no particular order. `len` receives the
/// length without the NUL, and may be NULL. Returns NULL and the length 0 past the end, or if info is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_info_key(
    info: *const etcd_lease_info,
    index: usize,
    len: *mut usize,
) -> *const c_char {
    let key = handle::borrow(info).and_then(|info| info.keys.get(index));
    out::put(len, key.map_or(0, |key| key.len().saturating_sub(1)));
    key.map_or(ptr::null(), |key| key.as_ptr().cast())
}

/// Frees the result of etcd_lease_get. NULL is ignored. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_info_free(info: *mut etcd_lease_info) {
    guard::free(info)
}

/// Returns the number of leases, or 0 if leases is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_leases_len(leases: *const etcd_leases) -> usize {
    handle::borrow(leases).map_or(0, Vec::len)
}

/// Returns the id of a lease. Returns 0 past the end, or if leases is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_leases_get(leases: *const etcd_leases, index: usize) -> i64 {
    handle::borrow(leases).and_then(|leases| leases.get(index)).copied().unwrap_or(0)
}

/// Frees the result of etcd_lease_list. NULL is ignored. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_leases_free(leases: *mut etcd_leases) {
    guard::free(leases)
}

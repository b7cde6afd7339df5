//! The status of a member, and its accessors.

use std::ffi::{CString, c_char};
use std::ptr;

use crate::api::admin::MemberStatus;
use crate::api::raw::Result;
use crate::capi::border::strings::etcd_strings;
use crate::capi::border::{guard, strings as string_list};
use crate::ffi::handle::{Handle, Object};
use crate::ffi::{handle, strings};

/// What a member reports about itself. Immutable: any number of threads may read it. Its strings are borrowed from it.
/// Every accessor accepts NULL and then returns NULL, 0 or false.
pub struct etcd_member_status {
    _opaque: [u8; 0],
}

pub struct StatusText {
    reported: MemberStatus,
    cluster_id: CString,
    member_id: CString,
    leader_id: CString,
    version: CString,
    storage_version: CString,
    downgrade_version: CString,
    errors: Object<Vec<CString>>,
}

impl Handle for etcd_member_status {
    type Value = StatusText;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656d_7374_6174_7573;
}

pub(crate) fn give(reported: MemberStatus) -> Result<*mut etcd_member_status> {
    Ok(handle::give(StatusText {
        cluster_id: id_text(reported.cluster_id),
        member_id: id_text(reported.member_id),
        leader_id: id_text(reported.leader_id),
        version: strings::large_c_string(&reported.version, "a version")?,
        storage_version: strings::large_c_string(&reported.storage_version, "a version")?,
        downgrade_version: strings::large_c_string(&reported.downgrade_version, "a version")?,
        errors: Object::borrowed::<etcd_strings>(string_list::c_strings(&reported.errors)?),
        reported,
    }))
}

pub(crate) fn id_text(id: u64) -> CString {
    strings::c_string(&format!("{id:x}"))
}

/// Returns the member's id in hexadecimal, as etcd_member_id does.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_member_id(status: *const etcd_member_status) -> *const c_char {
    handle::borrow(status).map_or(ptr::null(), |status| status.member_id.as_ptr())
}

/// Returns the id of the member's cluster in hexadecimal.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_cluster_id(status: *const etcd_member_status) -> *const c_char {
    handle::borrow(status).map_or(ptr::null(), |status| status.cluster_id.as_ptr())
}

/// Returns the id of the leader in hexadecimal, or "0" if the member knows none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_leader_id(status: *const etcd_member_status) -> *const c_char {
    handle::borrow(status).map_or(ptr::null(), |status| status.leader_id.as_ptr())
}

/// Returns the version of etcd, such as "3.6.4".
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_version(status: *const etcd_member_status) -> *const c_char {
    handle::borrow(status).map_or(ptr::null(), |status| status.version.as_ptr())
}

/// Returns the version of the database's format, such as "3.6.0". It is "" before etcd 3.6.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_storage_version(status: *const etcd_member_status) -> *const c_char {
    handle::borrow(status).map_or(ptr::null(), |status| status.storage_version.as_ptr())
}

/// Returns the revision of the member's store, which can lag behind the leader's.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_revision(status: *const etcd_member_status) -> i64 {
    handle::borrow(status).map_or(0, |status| status.reported.revision)
}

/// Returns the size of the database in bytes. The quota applies to this size.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_db_size(status: *const etcd_member_status) -> i64 {
    handle::borrow(status).map_or(0, |status| status.reported.db_size)
}

/// Returns the bytes of the database that are in use. etcd_maintenance_defragment frees the rest.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_db_size_in_use(status: *const etcd_member_status) -> i64 {
    handle::borrow(status).map_or(0, |status| status.reported.db_size_in_use)
}

/// Returns the size in bytes at which the member raises ETCD_ALARM_NOSPACE. It is 0 before etcd 3.6.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_db_quota(status: *const etcd_member_status) -> i64 {
    handle::borrow(status).map_or(0, |status| status.reported.db_quota)
}

/// Returns the index of the last Raft entry that the member knows to be committed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_raft_index(status: *const etcd_member_status) -> u64 {
    handle::borrow(status).map_or(0, |status| status.reported.raft_index)
}

/// Returns the member's Raft term, which rises with each election.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_raft_term(status: *const etcd_member_status) -> u64 {
    handle::borrow(status).map_or(0, |status| status.reported.raft_term)
}

/// Returns the index of the last Raft entry that the member has applied.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_raft_applied_index(status: *const etcd_member_status) -> u64 {
    handle::borrow(status).map_or(0, |status| status.reported.raft_applied_index)
}

/// Returns whether the member is a learner.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_is_learner(status: *const etcd_member_status) -> bool {
    handle::borrow(status).is_some_and(|status| status.reported.is_learner)
}

/// Returns whether a downgrade of the cluster is enabled. It is false before etcd 3.6.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_is_downgrading(status: *const etcd_member_status) -> bool {
    handle::borrow(status).is_some_and(|status| status.reported.is_downgrading)
}

/// Returns the version to which the cluster is being downgraded, or "" if there is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_downgrade_version(status: *const etcd_member_status) -> *const c_char {
    handle::borrow(status).map_or(ptr::null(), |status| status.downgrade_version.as_ptr())
}

/// Returns the problems that the member reports, such as alarms or a missing leader. The list is borrowed: do not
/// modify or free it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_errors(status: *const etcd_member_status) -> *const etcd_strings {
    handle::borrow(status).map_or(ptr::null(), |status| handle::inside(&status.errors))
}

/// Frees a status. NULL is ignored. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_status_free(status: *mut etcd_member_status) {
    guard::free(status)
}

//! The maintenance calls: `client.maintenance().status(None)`.

use std::ffi::{c_char, c_void};
use std::path::Path;
use std::ptr::{null, null_mut};

use ::etcd_client::capi::admin::maintenance::*;
use ::etcd_client::capi::admin::member_status::*;
use ::etcd_client::capi::border::context::etcd_context;
use ::etcd_client::capi::border::error::etcd_error;
use ::etcd_client::capi::border::strings::etcd_string_free;
use ::etcd_client::capi::client::etcd_client;

use crate::calls::{
    etcd_maintenance_alarms, etcd_maintenance_defragment, etcd_maintenance_disarm, etcd_maintenance_hash_kv,
    etcd_maintenance_move_leader, etcd_maintenance_status,
};
use crate::client::{outcome, raw};
use crate::strings::read;
use crate::{Client, Context, Failure, c, text};

/// The maintenance calls of a client, with a context or without.
pub struct Maintenance<'a> {
    client: &'a Client,
    context: Option<&'a Context>,
}

#[derive(Debug, PartialEq, Eq)]
pub struct MemberStatus {
    pub cluster_id: String,
    pub member_id: String,
    pub leader_id: String,
    pub version: String,
    pub storage_version: String,
    pub revision: i64,
    pub db_size: i64,
    pub db_size_in_use: i64,
    pub db_quota: i64,
    pub raft_index: u64,
    pub raft_term: u64,
    pub raft_applied_index: u64,
    pub is_learner: bool,
    pub is_downgrading: bool,
    pub downgrade_version: String,
    pub errors: Vec<String>,
}

impl Client {
    pub fn maintenance(&self) -> Maintenance<'_> {
        self.maintenance_with(None)
    }

    pub fn maintenance_with<'a>(&'a self, context: Option<&'a Context>) -> Maintenance<'a> {
        Maintenance { client: self, context }
    }
}

impl Maintenance<'_> {
    /// `name` is an endpoint or the id of a member.
    fn call(
        &self,
        name: Option<&str>,
        call: impl FnOnce(*mut etcd_client, *const etcd_context, *const c_char, *mut *mut etcd_error) -> i32,
    ) -> Result<(), Failure> {
        let (name, mut error) = (name.map(c), null_mut());
        let status =
            call(self.client.raw(), raw(self.context), name.as_ref().map_or(null(), |name| name.as_ptr()), &mut error);
        outcome(status, error)
    }

    pub fn status(&self, endpoint: Option<&str>) -> Result<MemberStatus, Failure> {
        let mut status = null_mut();
        // SAFETY: everything lives for the call; the status is ours and is freed last.
        unsafe {
            self.call(endpoint, |client, context, url, error| {
                etcd_maintenance_status(client, context, url, &mut status, error)
            })?;
            let copy = MemberStatus {
                cluster_id: text(etcd_member_status_cluster_id(status)).expect("a text"),
                member_id: text(etcd_member_status_member_id(status)).expect("a text"),
                leader_id: text(etcd_member_status_leader_id(status)).expect("a text"),
                version: text(etcd_member_status_version(status)).expect("a text"),
                storage_version: text(etcd_member_status_storage_version(status)).expect("a text"),
                revision: etcd_member_status_revision(status),
                db_size: etcd_member_status_db_size(status),
                db_size_in_use: etcd_member_status_db_size_in_use(status),
                db_quota: etcd_member_status_db_quota(status),
                raft_index: etcd_member_status_raft_index(status),
                raft_term: etcd_member_status_raft_term(status),
                raft_applied_index: etcd_member_status_raft_applied_index(status),
                is_learner: etcd_member_status_is_learner(status),
                is_downgrading: etcd_member_status_is_downgrading(status),
                downgrade_version: text(etcd_member_status_downgrade_version(status)).expect("a text"),
                errors: read(etcd_member_status_errors(status)),
            };
            etcd_member_status_free(status);
            Ok(copy)
        }
    }

    pub fn defragment(&self, endpoint: &str) -> Result<(), Failure> {
        // SAFETY: everything lives for the call.
        self.call(Some(endpoint), |client, context, url, error| unsafe {
            etcd_maintenance_defragment(client, context, url, error)
        })
    }

    /// The hash, its revision and the compact revision.
    pub fn hash_kv(&self, endpoint: Option<&str>, revision: i64) -> Result<(u32, i64, i64), Failure> {
        let (mut hash, mut hashed, mut compacted) = (0, 0, 0);
        // SAFETY: everything lives for the call.
        self.call(endpoint, |client, context, url, error| unsafe {
            etcd_maintenance_hash_kv(client, context, url, revision, &mut hash, &mut hashed, &mut compacted, error)
        })?;
        Ok((hash, hashed, compacted))
    }

    /// Member ids and types, sorted.
    pub fn alarms(&self) -> Result<Vec<(String, i32)>, Failure> {
        let mut alarms = null_mut();
        // SAFETY: everything lives for the call; the list is ours and is freed last.
        unsafe {
            self.call(None, |client, context, _, error| etcd_maintenance_alarms(client, context, &mut alarms, error))?;
            let alarm = |index| Some((text(etcd_alarms_member_id(alarms, index))?, etcd_alarms_type(alarms, index)));
            let mut copies: Vec<_> = (0..).map_while(alarm).collect();
            assert_eq!(copies.len(), etcd_alarms_len(alarms));
            etcd_alarms_free(alarms);
            copies.sort();
            Ok(copies)
        }
    }

    pub fn disarm(&self, member_id: Option<&str>, alarm: i32) -> Result<(), Failure> {
        // SAFETY: everything lives for the call.
        self.call(member_id, |client, context, id, error| unsafe {
            etcd_maintenance_disarm(client, context, id, alarm, error)
        })
    }

    pub fn move_leader(&self, member_id: &str) -> Result<(), Failure> {
        // SAFETY: everything lives for the call.
        self.call(Some(member_id), |client, context, id, error| unsafe {
            etcd_maintenance_move_leader(client, context, id, error)
        })
    }

    /// Returns the cluster's version.
    pub fn downgrade(&self, action: i32, version: Option<&str>) -> Result<String, Failure> {
        let mut given = null_mut();
        // SAFETY: everything lives for the call; the string is ours and is freed last.
        unsafe {
            self.call(version, |client, context, version, error| {
                etcd_maintenance_downgrade(client, context, action, version, &mut given, error)
            })?;
            let copy = text(given).expect("a version");
            etcd_string_free(given);
            Ok(copy)
        }
    }

    pub fn snapshot<F: FnMut(u64, u64)>(&self, endpoint: &str, path: &Path, mut progress: F) -> Result<(), Failure> {
        unsafe extern "C" fn forward<F: FnMut(u64, u64)>(progress: *mut c_void, received: u64, remaining: u64) {
            // SAFETY: the closure outlives the call.
            unsafe { (*progress.cast::<F>())(received, remaining) }
        }
        let (path, user_data) = (c(path.to_str().expect("UTF-8")), (&raw mut progress).cast());
        // SAFETY: everything lives for the call.
        self.call(Some(endpoint), |client, context, url, error| unsafe {
            etcd_maintenance_snapshot(client, context, url, path.as_ptr(), Some(forward::<F>), user_data, error)
        })
    }
}

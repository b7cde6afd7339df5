//! The results of maintenance calls.

/// What a member reports about itself. Sizes are in bytes.
#[derive(Debug)]
pub struct MemberStatus {
    pub cluster_id: u64,
    pub member_id: u64,
    /// 0 if the member knows no leader.
    pub leader_id: u64,
    pub revision: i64,
    pub version: String,
    pub storage_version: String,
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

/// The hash of a member's history from `compact_revision` to `revision`.
#[derive(Debug, Default)]
pub struct KvHash {
    pub hash: u32,
    pub revision: i64,
    pub compact_revision: i64,
}

#[derive(Debug)]
pub struct Alarm {
    pub member_id: u64,
    /// etcd's number, so that a kind which a newer etcd adds can be listed and disarmed.
    pub kind: i32,
}

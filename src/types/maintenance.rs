//! What a server reports about itself: the results of maintenance calls, and its versions.

use std::fmt;

/// What a member reports about itself. Sizes are in bytes.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct MemberStatus {
    /// The id of its cluster.
    pub cluster_id: u64,
    /// Its own id.
    pub member_id: u64,
    /// The id of the leader, or 0 if it knows none.
    pub leader_id: u64,
    /// The revision of its store, which can lag behind the leader's.
    pub revision: i64,
    /// Its release of etcd, such as "3.6.4".
    pub version: String,
    /// The version of its database's format. It is empty before etcd 3.6.
    pub storage_version: String,
    /// The size of its database, to which the quota applies.
    pub db_size: i64,
    /// The part of that which is in use. Defragmentation frees the rest.
    pub db_size_in_use: i64,
    /// The size at which it raises an alarm. It is 0 before etcd 3.6.
    pub db_quota: i64,
    /// The last entry of Raft that it knows to be committed.
    pub raft_index: u64,
    /// Its term of Raft, which rises with each election.
    pub raft_term: u64,
    /// The last entry of Raft that it has applied.
    pub raft_applied_index: u64,
    /// Whether it is a learner.
    pub is_learner: bool,
    /// Whether a downgrade of the cluster is enabled. It is false before etcd 3.6.
    pub is_downgrading: bool,
    /// The version to which the cluster is being downgraded, or empty.
    pub downgrade_version: String,
    /// The problems that it reports, such as alarms or a missing leader.
    pub errors: Vec<String>,
}

/// The hash of a member's history from `compact_revision` to `revision`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct KvHash {
    /// Members that agree on both revisions but not on this have different data.
    pub hash: u32,
    /// The revision that was hashed.
    pub revision: i64,
    /// The revision of the last compaction, or -1 if there was none.
    pub compact_revision: i64,
}

#[derive(Debug)]
pub struct Alarm {
    pub member_id: u64,
    /// etcd's number, so that a kind which a newer etcd adds can be listed and disarmed.
    pub kind: i32,
}

/// A step of a downgrade, with the target version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Downgrade {
    /// Only checks that the cluster can be downgraded to this version, such as "3.6".
    Validate(String),
    /// Lowers the cluster's version, so that its members can be replaced by older ones.
    Enable(String),
    /// Gives up a downgrade.
    Cancel,
}

/// The versions of a server and its cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ServerVersion {
    /// The release of the server, such as "3.6.4".
    pub server: String,
    /// The version of the cluster, such as "3.6.0", or "not_decided" while it starts. It is empty for an etcd before 3.6
    /// whose client port serves only gRPC.
    pub cluster: String,
}

/// The major, minor and patch number of a version of etcd.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Release(pub [u32; 3]);

impl Release {
    /// Ignores a suffix such as "-rc.1" or "+git".
    pub fn parse(version: &str) -> Option<Release> {
        let mut numbers = version.split(['.', '-', '+']).map(|number| number.parse().ok());
        Some(Release([numbers.next()??, numbers.next()??, numbers.next()??]))
    }
}

impl fmt::Display for Release {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [major, minor, patch] = self.0;
        write!(formatter, "{major}.{minor}.{patch}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn releases_compare_by_their_numbers() {
        assert!(Release::parse("3.10.0-rc.1") > Release::parse("3.2.21+git"));
        assert_eq!(Release::parse("3.2.21+git"), Some(Release([3, 2, 21])));
        assert_eq!(["", "3.4", "not_decided"].map(Release::parse), [None; 3]);
    }
}

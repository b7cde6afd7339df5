//! What a server reports about itself: the results of maintenance calls, and its versions.

use std::fmt;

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

/// A step of a downgrade, with the target version.
#[derive(Debug)]
pub enum Downgrade {
    Validate(String),
    Enable(String),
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

//! Property "mirrors": the content equals the store at the mirror's revision, and the age is never too low.

use std::time::Duration;

use etcd_test_harness::KvResponse;

use super::watches::{is_state, stored_summary, told_summary};
use super::{Check, Judge, histories};
use crate::etcd::{Cluster, Etcd, KeyRange};

/// All that a mirror had at one moment.
pub struct Sample<'a> {
    pub range: &'a KeyRange,
    pub keys_only: bool,
    pub response: KvResponse,
}

impl Sample<'_> {
    fn is_state_of(&self, cluster: &Cluster, revision: i64) -> bool {
        is_state(&cluster.state.store, self.range, revision, &self.response.kvs, self.keys_only)
    }

    /// Returns whether it is right.
    pub fn check_content(&self, etcd: &Etcd, judge: &Judge) -> bool {
        let revision = self.response.revision;
        let is_right = histories(&etcd.clusters()).rev().any(|cluster| self.is_state_of(cluster, revision));
        if !is_right {
            let (told, stored) =
                (told_summary(&self.response.kvs), stored_summary(etcd.store().range(self.range, revision)));
            judge.report(Check::MirrorContent, format_args!("at {revision} it has {told}, and etcd {stored}"));
        }
        is_right
    }

    /// Whether it has all that was committed at that time, by the cluster of that time or a later one.
    pub fn was_current_at(&self, etcd: &Etcd, at: Duration) -> bool {
        let has_all =
            |cluster: &Cluster| self.is_state_of(cluster, self.response.revision.max(cluster.revision_at(at)));
        let clusters = etcd.clusters();
        let replaced = histories(&clusters).skip(1).filter(|cluster| cluster.began_at <= at).count();
        histories(&clusters).skip(replaced).any(has_all)
    }
}

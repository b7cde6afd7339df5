//! Property "mirrors": the content equals the store at the mirror's revision, and the age is never too low.

use std::time::Duration;

use etcd_client::kv::GetResponse;

use super::watches::{is_state, stored_summary, told_summary};
use super::{Check, Exception, Judge, histories};
use crate::etcd::{Cluster, Etcd, KeyRange};
use crate::machine;

/// All that a mirror had at one moment.
pub struct Sample<'a> {
    pub range: &'a KeyRange,
    pub keys_only: bool,
    pub response: GetResponse,
}

impl Sample<'_> {
    fn is_state_of(&self, cluster: &Cluster, revision: i64) -> bool {
        is_state(&cluster.state.store, self.range, revision, &self.response.kvs, self.keys_only)
    }

    /// Returns whether it is right.
    pub fn check_content(&self, etcd: &Etcd, judge: &Judge) -> bool {
        let revision = self.response.header.revision;
        let is_right = histories(&etcd.clusters()).rev().any(|cluster| self.is_state_of(cluster, revision));
        if !is_right && self.may_have_missed_a_replacement(etcd) {
            judge.except(Exception::HistoriesLookAlike);
        } else if !is_right {
            let (told, stored) =
                (told_summary(&self.response.kvs), stored_summary(etcd.store().range(self.range, revision)));
            judge.report(Check::MirrorContent, format_args!("at {revision} it has {told}, and etcd {stored}"));
        }
        is_right
    }

    /// Whether two clusters of one id had other keys at some revision, but equally many and the same last put.
    fn may_have_missed_a_replacement(&self, etcd: &Etcd) -> bool {
        let state = |cluster: &Cluster, revision| {
            let keys = cluster.state.store.range(self.range, revision);
            let mut keys: Vec<_> = keys.map(|kv| (kv.mod_revision, kv.key.clone(), kv.value.clone())).collect();
            keys.sort();
            keys
        };
        let look_alike = |old: &Cluster, new: &Cluster| {
            old.state.store.all_changes().iter().any(|change| {
                let [old, new] = [old, new].map(|cluster| state(cluster, change.mod_revision));
                old != new && old.len() == new.len() && old.last() == new.last()
            })
        };
        let clusters = etcd.clusters();
        histories(&clusters)
            .zip(histories(&clusters).skip(1))
            .any(|(old, new)| old.id == new.id && look_alike(old, new))
    }

    /// Whether it is a state of the cluster that was replaced within this time, at a revision that the new one has had.
    pub fn is_of_former_cluster(&self, etcd: &Etcd, within: Duration) -> bool {
        let (clusters, revision) = (etcd.clusters(), self.response.header.revision);
        let [.., old, new] = histories(&clusters).collect::<Vec<_>>()[..] else { return false };
        machine::now() < new.began_at + within
            && old.id == new.id
            && (new.revision_at(new.began_at)..=old.state.store.revision.min(new.state.store.revision))
                .contains(&revision)
            && self.is_state_of(old, revision)
    }

    /// Whether it has all that was committed at that time, by the cluster of that time or a later one.
    pub fn was_current_at(&self, etcd: &Etcd, at: Duration) -> bool {
        let has_all =
            |cluster: &Cluster| self.is_state_of(cluster, self.response.header.revision.max(cluster.revision_at(at)));
        let clusters = etcd.clusters();
        let replaced = histories(&clusters).skip(1).filter(|cluster| cluster.began_at <= at).count();
        histories(&clusters).skip(replaced).any(has_all)
    }
}

//! What a survey says about the cluster as a whole.

use etcd_client::admin::AlarmKind;

use super::probe::Probe;
use super::survey::{Survey, Writes};
use crate::failure::Exit;

impl Survey {
    pub fn is_majority_lost(&self) -> bool {
        if self.is_majority_proven() {
            return false;
        }
        let Some(list_error) = &self.list_error else { return matches!(self.writes, Writes::Fail | Writes::Unsafe) };
        // The list needs a login, and a login needs a majority. Any other obstacle would have caused a refusal.
        self.reachable() > 0
            && self.leader_id.is_none()
            && matches!(Exit::of(list_error), Exit::Unreachable | Exit::TimedOut)
    }

    pub fn verdict(&self) -> &'static str {
        let has_alarm = |kind| self.alarms.iter().flatten().any(|alarm| alarm.kind == kind);
        if self.is_majority_lost() {
            "The majority is lost, or cut off from the members that answer: writes, quorum reads and logins fail until \
             more than half of the members are connected."
        } else if !self.has_list() {
            self.verdict_without_list()
        } else if self.writes == Writes::Corrupt || has_alarm(AlarmKind::Corrupt) {
            "The members' data differ, so requests over v3 fail: replace the corrupt member, then run \
             'etcdc ctl alarm disarm'."
        } else if self.writes == Writes::NoSpace || has_alarm(AlarmKind::NoSpace) {
            "The database is full, so writes over v3 fail: compact and defragment it, then run 'etcdc ctl alarm disarm'."
        } else if self.writes == Writes::Unsafe {
            "No write was tried, because over v2 it would crash the members on etcd 3.6: start every member without \
             --enable-v2."
        } else if !self.is_majority_proven() {
            "Whether writes work is unknown: ask again with a --user who may write."
        } else {
            self.verdict_with_majority()
        }
    }

    /// A member's /health and the list of alarms both need a majority, so they prove it to a user who may not write.
    fn is_majority_proven(&self) -> bool {
        self.healthy() > 0 || self.alarms.is_some() || self.writes == Writes::Work
    }

    fn verdict_without_list(&self) -> &'static str {
        if self.reachable() == 0 {
            "No endpoint answers: check that etcd runs, and the addresses and certificates."
        } else if self.healthy() > 0 {
            "The cluster has a majority, but did not list its members."
        } else {
            "No endpoint is healthy, and the cluster did not list its members."
        }
    }

    fn verdict_with_majority(&self) -> &'static str {
        let voters = self.probes.iter().filter(|probe| !probe.is_learner).count();
        let healthy_voters = self.probes.iter().filter(|probe| !probe.is_learner && probe.is_healthy).count();
        if self.writes == Writes::Fail {
            "The cluster has a majority, but a write through the given endpoints failed."
        } else if self.probes.first().is_none_or(Probe::is_proxy) {
            "Reads and writes work, but a proxy hides the members: give their own URLs."
        } else if self.healthy() == self.probes.len() {
            "The cluster is healthy: reads and writes work."
        } else if healthy_voters < voters && healthy_voters == voters / 2 + 1 {
            "Reads and writes work, but one more failure may stop them."
        } else {
            "Reads and writes work, but not every member passed its check."
        }
    }
}

//! Counts the answers of a vote, and chooses the client's cluster from them. It does no I/O: `vote.rs` asks the
//! servers.

use std::sync::Arc;

use super::identity::{Decision, Knowledge, ServerId};
use super::v2_knowledge::MixedCluster;
use crate::net::cluster_id::ClusterId;
use crate::net::url::Origin;

#[derive(Default)]
pub struct Tally {
    pub known: Knowledge,
    /// The server whose id has caused the vote, if one has.
    pub foreign_server: Option<ServerId>,
    /// Those that can tell an id. A name counts as one until it is resolved.
    pub servers: usize,
    /// Those that have neither answered nor failed.
    pub silent: usize,
    /// Those that have shaken hands and owe their id. A member tells it only between two commits to its disk.
    pub busy: usize,
    /// Whether a server has answered, with an id or without.
    pub has_answers: bool,
    /// The endpoints that have refused v2. That is no answer yet, but it shows how long a round trip takes.
    pub refusing_v2: Vec<Arc<Origin>>,
    /// The endpoints whose name has several addresses of one family.
    pub with_several_servers: Vec<Arc<Origin>>,
    pub ids: Vec<ServerId>,
    /// The clusters that have proven a quorum.
    pub with_quorum: Vec<ClusterId>,
    pub open_proofs: usize,
    /// The ids that servers have told over v2.
    pub serving_v2: Vec<ClusterId>,
    /// The servers that do not serve v2 and are being asked for their release.
    pub open_releases: usize,
    /// The servers that a write over v2 would crash.
    pub too_new_for_v2: Vec<ServerId>,
    /// The endpoints that have answered over v2, and not yet over gRPC, where they are to prove their quorum.
    pub silent_over_grpc: Vec<Arc<Origin>>,
}

impl Tally {
    pub fn count(&self, id: Option<ClusterId>) -> usize {
        self.ids.iter().filter(|(_, other)| Some(*other) == id).count()
    }

    fn has_majority(&self, id: Option<ClusterId>) -> bool {
        2 * self.count(id) > self.servers
    }

    /// The id that more servers have than any other.
    pub fn leading(&self) -> Option<ClusterId> {
        let ids = || self.ids.iter().map(|(_, id)| Some(*id));
        let most = ids().max_by_key(|id| self.count(*id))?;
        most.filter(|_| ids().all(|id| id == most || self.count(id) < self.count(most)))
    }

    /// Whether an unsettled client has found several clusters, and none with more servers than the others.
    pub fn is_tied(&self) -> bool {
        !self.ids.is_empty() && self.leading().is_none() && !self.known.is_settled
    }

    fn agrees(&self) -> bool {
        self.foreign_server.is_none() && self.count(self.known.own.or(self.leading())) == self.ids.len()
    }

    /// Whether nothing so far suggests that the client might have to change its cluster.
    pub fn is_clear(&self) -> bool {
        self.agrees() && (self.ids.is_empty() || self.busy <= self.ids.len())
    }

    /// Whether no further answer is worth waiting for, to choose the cluster. Servers that refuse are, if they could change the result.
    pub fn is_decided(&self) -> bool {
        let Knowledge { own, is_settled, has_voted, .. } = self.known;
        if is_settled {
            return self.count(own) > 0;
        }
        let is_chosen = |id| id == own || !has_voted || self.open_proofs == 0;
        (self.has_majority(self.leading()) && is_chosen(self.leading()))
            || (self.silent == 0 && self.agrees() && (2 * self.ids.len() >= self.servers || self.ids.is_empty()))
    }

    /// Like `is_decided`, but the first vote of a cluster that serves v2 also wants to hear whether anybody is too new for it.
    pub fn is_complete(&self) -> bool {
        let needs_everybody = !self.serving_v2.is_empty() && !self.known.has_voted && !self.known.is_settled;
        self.is_decided() && (!needs_everybody || self.silent == 0)
    }

    /// A server that is too new proves less on its own: it may be a stray member beside a cluster that serves v2.
    pub fn mixed_cluster(&self, id: ClusterId) -> Option<MixedCluster> {
        if !self.serving_v2.contains(&id) {
            return None;
        }
        let (too_new, _) = self.too_new_for_v2.iter().find(|(_, other)| *other == id)?;
        let endpoints = self.ids.iter().filter(|(_, other)| *other == id).map(|(origin, _)| origin.clone()).collect();
        Some(MixedCluster { id, too_new_for_v2: too_new.clone(), endpoints })
    }

    pub fn decision(&self) -> Decision {
        let id = self.choose();
        let too_new = self.too_new_for_v2.iter().find(|(_, other)| Some(*other) == id);
        Decision {
            id,
            missing: self.known.own.filter(|own| self.count(Some(*own)) == 0),
            is_settled: self.has_majority(id) || self.servers == 0,
            has_answers: self.has_answers,
            too_new_for_v2: too_new.map(|(origin, _)| origin.clone()),
            without_v2: self.without_v2(),
            silent_over_grpc: self.silent_over_grpc.clone(),
        }
    }

    /// A load balancer or a name may lead to servers of both kinds, and the vote does not wait for all of them.
    fn without_v2(&self) -> Vec<Arc<Origin>> {
        if !self.serving_v2.is_empty() {
            return Vec::new();
        }
        self.refusing_v2.iter().filter(|endpoint| !self.with_several_servers.contains(endpoint)).cloned().collect()
    }

    fn choose(&self) -> Option<ClusterId> {
        let Knowledge { own, former, is_settled, has_voted, .. } = self.known;
        let has_quorum = |id: &ClusterId| self.with_quorum.contains(id);
        // Keep our cluster if only new connections to it fail.
        let is_missing = own.is_some() && self.count(own) == 0;
        if is_missing && has_voted && self.busy > 0 && !self.has_majority(self.leading()) {
            return own;
        }
        // The cluster has been replaced, or the id was only that of a first response.
        if is_missing && (self.foreign_server.is_some() || !has_voted) {
            let any_server = self.foreign_server.as_ref().or(self.ids.first());
            return self.leading().or(any_server.map(|(_, id)| *id));
        }
        if is_settled || self.has_majority(own) {
            return own;
        }
        // The cluster that the client had to leave is back.
        if former.as_ref().is_some_and(has_quorum) {
            return former;
        }
        // After its first vote, a client moves only to a cluster that works.
        if let Some(leading) = self.leading()
            && (!is_missing || self.has_majority(Some(leading)))
            && (!has_voted || has_quorum(&leading))
        {
            return Some(leading);
        }
        if has_voted { own } else { self.break_tie() }
    }

    /// A cluster that serves v2 wins over one that does not, because an operator enables v2 for the data stored there.
    fn break_tie(&self) -> Option<ClusterId> {
        let own = self.known.own;
        if own.is_some_and(|own| self.serving_v2.contains(&own)) {
            return own;
        }
        self.serving_v2.iter().copied().find(|id| self.count(Some(*id)) >= self.count(own)).or(own)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::net::url::Url;

    fn id(name: char) -> Option<ClusterId> {
        ClusterId::new(name.to_ascii_lowercase().into())
    }

    /// `answers` has a letter for each server, in upper case if its cluster has proven a quorum. `.` refuses, `-` is
    /// silent and `?` is busy.
    fn tally(known: Knowledge, foreign: Option<char>, answers: &str) -> Tally {
        let origin = Url::parse("http://h:1").expect("valid").origin().clone();
        let server = |name| Some((origin.clone(), id(name)?));
        Tally {
            known,
            foreign_server: foreign.and_then(server),
            servers: answers.len(),
            silent: answers.matches(['-', '?']).count(),
            busy: answers.matches('?').count(),
            has_answers: true,
            refusing_v2: Vec::new(),
            with_several_servers: Vec::new(),
            ids: answers.chars().filter(char::is_ascii_alphabetic).filter_map(server).collect(),
            with_quorum: answers.chars().filter(char::is_ascii_uppercase).filter_map(id).collect(),
            open_proofs: 0,
            serving_v2: Vec::new(),
            open_releases: 0,
            too_new_for_v2: Vec::new(),
            silent_over_grpc: Vec::new(),
        }
    }

    #[test]
    fn a_refusal_of_v2_speaks_for_an_endpoint_only_without_a_sign_of_other_servers_behind_it() {
        let origins = vec![Url::parse("http://h:1").expect("valid").origin().clone()];
        let refused = || Tally { refusing_v2: origins.clone(), ..Tally::default() };
        assert_eq!(refused().decision().without_v2, origins);
        assert_eq!(Tally { with_several_servers: origins.clone(), ..refused() }.decision().without_v2, []);
        assert_eq!(Tally { serving_v2: id('a').into_iter().collect(), ..refused() }.decision().without_v2, []);
    }

    #[test]
    fn the_choice_follows_the_table() {
        let new = Knowledge::default();
        let after_read = Knowledge { own: id('a'), ..new };
        let unsettled = Knowledge { has_voted: true, ..after_read };
        let settled = Knowledge { is_settled: true, ..unsettled };
        let with_stray = Knowledge { former: id('b'), ..unsettled };
        for (known, foreign, answers, chosen, is_settled) in [
            (new, None, "abb", Some('b'), true),
            (new, None, "a..", Some('a'), false),
            (new, None, "ab.", None, false),
            (after_read, None, "abb", Some('b'), true),
            (after_read, None, "ab.", Some('a'), false),
            (unsettled, None, "abb", Some('a'), false),
            (unsettled, None, "aBB", Some('b'), true),
            (unsettled, None, ".B.", Some('a'), false),
            (with_stray, None, "ab.", Some('a'), false),
            (with_stray, None, "aB.", Some('b'), false),
            (settled, Some('b'), "abb", Some('a'), false),
            (settled, Some('b'), "-b.", Some('b'), false),
            (settled, Some('b'), "?b.", Some('a'), false),
            (settled, Some('b'), "?bb", Some('b'), true),
        ] {
            let decision = tally(known, foreign, answers).decision();
            assert_eq!((decision.id, decision.is_settled), (chosen.and_then(id), is_settled), "{known:?} {answers}");
        }
    }

    #[test]
    fn a_first_vote_waits_only_for_servers_that_could_change_it() {
        for (answers, is_decided) in [("aa-", true), ("a.", true), ("a-", false), ("a..", false), ("ab-", false)] {
            assert_eq!(tally(Knowledge::default(), None, answers).is_decided(), is_decided, "{answers}");
        }
    }
}

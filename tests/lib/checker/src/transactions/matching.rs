//! Finds an undecided call for each change that no answer explains. That takes a search, because a delete has no value
//! that would name its call.

use std::collections::{BTreeMap, BTreeSet};

use super::model::Keys;

/// The changes of one revision that no answered call has made.
pub(super) struct Unclaimed {
    pub(super) revision: i64,
    pub(super) keys: Keys,
    /// The numbers of the calls that fit the revision, by the keys that they would have changed in it.
    pub(super) candidates: BTreeMap<Keys, Vec<usize>>,
}

/// A way to divide a revision among calls: the candidates for each part.
type Division<'a> = Vec<&'a [usize]>;

impl Unclaimed {
    fn divisions(&self, keys: &Keys) -> Vec<Division<'_>> {
        let Some(first) = keys.first() else { return vec![Vec::new()] };
        let mut divisions = Vec::new();
        for (part, calls) in self.candidates.iter().filter(|(part, _)| part.contains(first) && part.is_subset(keys)) {
            for mut division in self.divisions(&(keys - part)) {
                division.push(calls);
                divisions.push(division);
            }
        }
        divisions
    }
}

/// Returns how many calls it has used, each once, or a revision for which none are left.
pub(super) fn explain(revisions: &[Unclaimed]) -> Result<usize, &Unclaimed> {
    let (mut matching, mut ambiguous) = (Matching::default(), Vec::new());
    for revision in revisions {
        let divisions = revision.divisions(&revision.keys);
        if divisions.len() > 1 {
            ambiguous.push((revision, divisions));
        } else if !divisions.first().is_some_and(|only| matching.add(only)) {
            return Err(revision);
        }
    }
    matching.search(&ambiguous)
}

/// A bipartite matching of parts and calls.
#[derive(Clone, Default)]
struct Matching<'a> {
    /// For each call that has a part, all candidates for that part.
    part_of_call: BTreeMap<usize, &'a [usize]>,
}

impl<'a> Matching<'a> {
    /// Only the few revisions that delete several keys can be divided in several ways.
    fn search(&self, ambiguous: &[(&'a Unclaimed, Vec<Division<'a>>)]) -> Result<usize, &'a Unclaimed> {
        let Some(((revision, divisions), rest)) = ambiguous.split_first() else { return Ok(self.part_of_call.len()) };
        let mut result = Err(*revision);
        for division in divisions {
            let mut matching = self.clone();
            if result.is_err() && matching.add(division) {
                result = matching.search(rest);
            }
        }
        result
    }

    fn add(&mut self, division: &[&'a [usize]]) -> bool {
        division.iter().all(|part| self.assign(part, &mut BTreeSet::new()))
    }

    /// Finds a call for the part; other parts move to other calls if necessary.
    fn assign(&mut self, part: &'a [usize], tried: &mut BTreeSet<usize>) -> bool {
        let mut calls = part.to_vec();
        calls.sort_by_key(|call| self.part_of_call.contains_key(call));
        for call in calls {
            let taken_by = self.part_of_call.get(&call).copied();
            if tried.insert(call) && taken_by.is_none_or(|other| self.assign(other, tried)) {
                self.part_of_call.insert(call, part);
                return true;
            }
        }
        false
    }
}

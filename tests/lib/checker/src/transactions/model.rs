//! What one etcd does with a request. A key is one byte.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::rc::Rc;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    pub key: u8,
    pub value: String,
    pub version: i64,
    pub create_revision: i64,
    pub mod_revision: i64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Request {
    /// Revision 0 is the newest.
    Get { keys: Range<u8>, revision: i64 },
    /// With `prev_revision` it is a compare-and-swap.
    Put { key: u8, value: String, prev_revision: Option<i64> },
    /// With `prev_revision` the range has one key.
    Delete { keys: Range<u8>, prev_revision: Option<i64> },
    /// Does not return the previous value, and may share its revision with writes of other keys.
    PlainPut { key: u8, value: String },
    /// Like `PlainPut`.
    PlainDelete { key: u8 },
    /// All comparisons, also nested ones, see the store as it was before the transaction.
    Txn { compares: Vec<Compare>, then: Vec<Request>, otherwise: Vec<Request> },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Compare {
    ModRevisionIs(u8, i64),
    ValueIs(u8, String),
    Exists(u8),
    NotModifiedAfter(Range<u8>, i64),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Reply {
    /// What a get found, or a write replaced.
    Entries(Vec<Entry>),
    /// A plain delete has removed its key.
    Deleted,
    /// A compare-and-swap found this state.
    Conflict(Option<Entry>),
    Txn {
        succeeded: bool,
        parts: Vec<Reply>,
    },
}

pub(super) type Keys = BTreeSet<u8>;
/// States share their entries, because each call copies and compares one.
type State = BTreeMap<u8, Rc<Entry>>;

/// The state after each revision that changed it.
pub(super) struct Revisions(BTreeMap<i64, State>);

impl Revisions {
    pub(super) fn of(changes: &[Entry]) -> Revisions {
        let mut state = State::new();
        let mut states = BTreeMap::from([(i64::MIN, State::new())]);
        for change in changes {
            match change.version {
                0 => state.remove(&change.key),
                _ => state.insert(change.key, Rc::new(change.clone())),
            };
            states.insert(change.mod_revision, state.clone());
        }
        Revisions(states)
    }

    pub(super) fn at(&self, revision: i64) -> &State {
        self.0.range(..=revision).next_back().expect("the empty state").1
    }

    /// The reply at this revision, if the request changes nothing there.
    pub(super) fn reply_if_it_sees(&self, request: &Request, revision: i64) -> Option<Reply> {
        let mut state = self.at(revision).clone();
        let reply = self.apply(request, revision + 1, &mut state);
        (state == *self.at(revision)).then_some(reply)
    }

    /// The reply and the changed keys, if the request turns the previous revision into this one. With `may_share`,
    /// others may have changed the keys that it does not touch.
    pub(super) fn reply_if_it_makes(&self, request: &Request, revision: i64, may_share: bool) -> Option<(Reply, Keys)> {
        let (before, after) = (self.at(revision - 1), self.0.get(&revision)?);
        let mut state = before.clone();
        let reply = self.apply(request, revision, &mut state);
        let concerns = |key: &u8| !may_share || request.touches(*key);
        let keys = [before, &state, after].into_iter().flat_map(State::keys).copied().filter(concerns);
        let fits = keys.clone().all(|key| state.get(&key) == after.get(&key));
        let changed: Keys = keys.filter(|key| state.get(key) != before.get(key)).collect();
        (fits && !changed.is_empty()).then_some((reply, changed))
    }

    /// Runs a request whose writes get the revision `next`.
    fn apply(&self, request: &Request, next: i64, state: &mut State) -> Reply {
        let entries = |state: &State, keys: &Range<u8>| {
            Reply::Entries(state.range(keys.clone()).map(|(_, entry)| Entry::clone(entry)).collect())
        };
        match request {
            Request::Get { keys, revision: 0 } => entries(state, keys),
            Request::Get { keys, revision } => entries(self.at(*revision), keys),
            Request::Put { key, prev_revision: Some(expected), .. }
            | Request::Delete { keys: Range { start: key, .. }, prev_revision: Some(expected) }
                if !Compare::ModRevisionIs(*key, *expected).holds(state) =>
            {
                Reply::Conflict(state.get(key).map(|entry| Entry::clone(entry)))
            }
            Request::Put { key, value, .. } => {
                let (version, create_revision) =
                    state.get(key).map_or((1, next), |old| (old.version + 1, old.create_revision));
                let entry = Entry { key: *key, value: value.clone(), version, create_revision, mod_revision: next };
                Reply::Entries(state.insert(*key, Rc::new(entry)).map(Rc::unwrap_or_clone).into_iter().collect())
            }
            Request::Delete { keys, .. } => {
                Reply::Entries(keys.clone().filter_map(|key| state.remove(&key)).map(Rc::unwrap_or_clone).collect())
            }
            Request::PlainPut { key, value } => {
                self.apply(&Request::Put { key: *key, value: value.clone(), prev_revision: None }, next, state);
                Reply::Entries(Vec::new())
            }
            Request::PlainDelete { key } => state.remove(key).map_or(Reply::Entries(Vec::new()), |_| Reply::Deleted),
            Request::Txn { compares, then, otherwise } => {
                let succeeded = compares.iter().all(|compare| compare.holds(self.at(next - 1)));
                let branch = if succeeded { then } else { otherwise };
                Reply::Txn { succeeded, parts: branch.iter().map(|part| self.apply(part, next, state)).collect() }
            }
        }
    }
}

impl Request {
    /// The key of a plain write.
    pub(super) fn plain_key(&self) -> Option<u8> {
        if let Request::PlainPut { key, .. } | Request::PlainDelete { key } = self { Some(*key) } else { None }
    }

    pub(super) fn may_make(&self, change: &Entry) -> bool {
        match self {
            Request::Get { .. } => false,
            Request::Delete { .. } | Request::PlainDelete { .. } => change.version == 0 && self.touches(change.key),
            Request::Put { value, .. } | Request::PlainPut { value, .. } => *value == change.value,
            Request::Txn { then, otherwise, .. } => then.iter().chain(otherwise).any(|part| part.may_make(change)),
        }
    }

    /// Whether it compares, reads or writes the key, in any branch.
    fn touches(&self, wanted: u8) -> bool {
        match self {
            Request::Get { keys, .. } | Request::Delete { keys, .. } => keys.contains(&wanted),
            Request::Put { key, .. } | Request::PlainPut { key, .. } | Request::PlainDelete { key } => *key == wanted,
            Request::Txn { compares, then, otherwise } => {
                compares.iter().any(|compare| compare.touches(wanted))
                    || then.iter().chain(otherwise).any(|part| part.touches(wanted))
            }
        }
    }
}

impl Compare {
    fn touches(&self, wanted: u8) -> bool {
        match self {
            Compare::ModRevisionIs(key, _) | Compare::ValueIs(key, _) | Compare::Exists(key) => *key == wanted,
            Compare::NotModifiedAfter(keys, _) => keys.contains(&wanted),
        }
    }

    fn holds(&self, state: &State) -> bool {
        match self {
            Compare::ModRevisionIs(key, revision) => state.get(key).map_or(0, |entry| entry.mod_revision) == *revision,
            Compare::ValueIs(key, value) => state.get(key).is_some_and(|entry| entry.value == *value),
            Compare::Exists(key) => state.contains_key(key),
            Compare::NotModifiedAfter(keys, revision) => {
                state.range(keys.clone()).all(|(_, entry)| entry.mod_revision <= *revision)
            }
        }
    }
}

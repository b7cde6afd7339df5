//! The requests for watches that are not answered yet, and which of them an answer is for.
//!
//! etcd gives a watch the id that its request names, and answers in the order of the requests: thousands can be asked for at once. Its
//! grpc-proxy gives ids of its own, in any order: there each request waits for the answer to the one before it.

use std::collections::{BTreeMap, VecDeque};

/// No server comes to such ids by itself: they count from 0.
pub const FIRST_ID: i64 = 1 << 40;

/// In place of the id of a watch that was refused. Until 3.4.21 and 3.5.5 etcd names the request there.
pub const NOBODY: i64 = -1;

pub struct Unanswered<T> {
    /// By the ids that they name, which is the order of their sending.
    sent: BTreeMap<i64, T>,
    waiting: VecDeque<T>,
    next_id: i64,
    /// Whether the server has given a watch the id that its request named.
    gives_named_ids: bool,
}

impl<T> Unanswered<T> {
    /// Behind a first request, which named `FIRST_ID`.
    pub fn new(gives_named_ids: bool) -> Unanswered<T> {
        Unanswered { sent: BTreeMap::new(), waiting: VecDeque::new(), next_id: FIRST_ID + 1, gives_named_ids }
    }

    pub fn gives_named_ids(&self) -> bool {
        self.gives_named_ids
    }

    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.sent.values().chain(&self.waiting)
    }

    pub fn is_empty(&self) -> bool {
        self.sent.is_empty() && self.waiting.is_empty()
    }

    pub fn add(&mut self, request: T) {
        self.waiting.push_back(request);
    }

    /// The next request that may go out, and the id that it names.
    pub fn next_to_send(&mut self) -> Option<(i64, &T)> {
        if !self.gives_named_ids && !self.sent.is_empty() {
            return None;
        }
        let request = self.waiting.pop_front()?;
        let id = self.next_id;
        self.next_id += 1;
        Some((id, self.sent.entry(id).or_insert(request)))
    }

    /// Takes the request out that an answer with this id is for; None where nobody has asked for it.
    pub fn answered(&mut self, id: i64) -> Option<T> {
        if let Some(request) = self.sent.remove(&id) {
            self.gives_named_ids = true;
            return Some(request);
        }
        let is_next = id == NOBODY || !self.gives_named_ids;
        self.sent.pop_first().filter(|_| is_next).map(|(_, request)| request)
    }

    pub fn drain(&mut self) -> impl Iterator<Item = T> {
        std::mem::take(&mut self.sent).into_values().chain(self.waiting.drain(..))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sent(unanswered: &mut Unanswered<&'static str>) -> Vec<i64> {
        std::iter::from_fn(|| unanswered.next_to_send().map(|(id, _)| id)).collect()
    }

    fn with(gives_named_ids: bool, waiting: &[&'static str]) -> Unanswered<&'static str> {
        let mut unanswered = Unanswered::new(gives_named_ids);
        waiting.iter().copied().for_each(|request| unanswered.add(request));
        unanswered
    }

    #[test]
    fn a_server_that_gives_the_ids_that_are_named_is_asked_for_many_watches_at_once() {
        let mut unanswered = with(true, &["a", "b", "c"]);
        let ids = sent(&mut unanswered);
        assert_eq!(ids, [1, 2, 3].map(|number| FIRST_ID + number));
        assert_eq!(unanswered.answered(ids[0]), Some("a"));
        assert_eq!(unanswered.answered(NOBODY), Some("b"), "a refusal comes in its turn");
        assert_eq!(unanswered.answered(ids[2]), Some("c"));
        assert!(unanswered.is_empty() && unanswered.answered(NOBODY).is_none());
    }

    #[test]
    fn an_id_that_nobody_has_named_is_nobodys() {
        let mut unanswered = with(true, &["a", "b"]);
        sent(&mut unanswered);
        assert_eq!(unanswered.answered(0), None);
    }

    #[test]
    fn one_that_gives_its_own_ids_is_asked_for_one_at_a_time() {
        let mut unanswered = with(false, &["a", "b", "c"]);
        for (id, request) in [(7, "a"), (NOBODY, "b"), (0, "c")] {
            assert_eq!(sent(&mut unanswered).len(), 1, "before the answer to {request}");
            assert_eq!(unanswered.answered(id), Some(request));
        }
    }

    #[test]
    fn what_the_server_does_is_known_from_the_first_watch_that_it_gives() {
        let mut unanswered = with(false, &["a", "b", "c"]);
        let ids = sent(&mut unanswered);
        assert_eq!(unanswered.answered(ids[0]), Some("a"));
        assert_eq!(sent(&mut unanswered).len(), 2);
    }
}

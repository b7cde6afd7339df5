//! The requests that a client sends on a watch stream, and which of them a response answers.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;

use super::subscription::Subscription;
use crate::cluster::config::Config;
use crate::v3::wire::messages::watch_create_request::FilterType;
use crate::v3::wire::messages::watch_request::RequestUnion;
use crate::v3::wire::messages::{WatchCancelRequest, WatchCreateRequest, WatchProgressRequest, WatchRequest};

/// Far above the ids that a server assigns, which count from 0.
pub const FIRST_ID: i64 = 1 << 40;

/// The watch id of a refusal. Up to 3.4.21 and 3.5.5 etcd sends the requested id instead.
pub const NO_WATCH_ID: i64 = -1;

/// The lowest size limit for a watch response. A batch of events can reach 1.5 MB or more, however small each event is.
pub const MIN_RESPONSE_LIMIT: usize = 8 << 20;

pub fn response_limit(config: &Config) -> usize {
    config.max_body.max(MIN_RESPONSE_LIMIT)
}

/// Creates the watch of a subscription with the given id. A `start_revision` of 0 means from now on.
pub fn create(watch_id: i64, subscription: &Subscription, start_revision: u64) -> WatchRequest {
    let filters = [
        subscription.settings.skip_puts.then_some(FilterType::Noput),
        subscription.settings.skip_deletes.then_some(FilterType::Nodelete),
    ];
    request(RequestUnion::CreateRequest(WatchCreateRequest {
        key: subscription.keys.start.clone(),
        range_end: subscription.keys.end.clone(),
        start_revision: i64::try_from(start_revision).unwrap_or(i64::MAX),
        progress_notify: true,
        filters: filters.into_iter().flatten().map(Into::into).collect(),
        prev_kv: subscription.settings.prev_kv,
        watch_id,
        fragment: subscription.wants_fragments,
    }))
}

/// Creates a watch that filters out all events, only to get a response. The user should be permitted to watch `key`.
pub fn probe(watch_id: i64, key: Bytes) -> WatchRequest {
    request(RequestUnion::CreateRequest(probe_request(watch_id, key)))
}

/// A probe of an empty range. etcd refuses it, which is a response too and leaves no watch to cancel.
pub fn empty_probe(watch_id: i64, key: Bytes) -> WatchRequest {
    let create = WatchCreateRequest { range_end: key.clone(), ..probe_request(watch_id, key) };
    request(RequestUnion::CreateRequest(create))
}

/// Like `empty_probe`. Newer servers refuse its revision before they look at the user, and so log nothing about that.
/// It leaves the id to the server, because kine 0.13 does not answer a watch that names one.
pub fn anonymous_probe(key: Bytes) -> WatchRequest {
    let create = WatchCreateRequest { range_end: key.clone(), start_revision: -1, ..probe_request(0, key) };
    request(RequestUnion::CreateRequest(create))
}

fn probe_request(watch_id: i64, key: Bytes) -> WatchCreateRequest {
    let filters = vec![FilterType::Noput.into(), FilterType::Nodelete.into()];
    WatchCreateRequest { key, filters, watch_id, ..Default::default() }
}

pub fn cancel(watch_id: i64) -> WatchRequest {
    request(RequestUnion::CancelRequest(WatchCancelRequest { watch_id }))
}

/// Requests the store's current revision.
pub fn progress() -> WatchRequest {
    request(RequestUnion::ProgressRequest(WatchProgressRequest {}))
}

fn request(union: RequestUnion) -> WatchRequest {
    WatchRequest { request_union: Some(union) }
}

/// The create requests that have no response yet.
///
/// etcd gives a watch the requested id and responds in order, so thousands of requests can be in flight. Its grpc-proxy
/// assigns its own ids in any order, so there each request waits for the previous response.
pub struct Unanswered<T> {
    /// By requested id, which is also the order of sending.
    sent: BTreeMap<i64, T>,
    waiting: VecDeque<T>,
    next_id: i64,
    /// Whether the server has given a watch the requested id.
    uses_requested_ids: bool,
    /// Whether it refuses a request that names one.
    refuses_ids: bool,
}

impl<T> Unanswered<T> {
    /// The request that opened the stream has already used `FIRST_ID`.
    pub fn new(uses_requested_ids: bool, refuses_ids: bool) -> Unanswered<T> {
        let (sent, waiting) = (BTreeMap::new(), VecDeque::new());
        Unanswered { sent, waiting, next_id: FIRST_ID + 1, uses_requested_ids, refuses_ids }
    }

    /// Leaves the ids to the server from now on. Returns false if it has already accepted one, or if they were already
    /// left to it.
    pub fn stop_requesting_ids(&mut self) -> bool {
        !self.uses_requested_ids && !std::mem::replace(&mut self.refuses_ids, true)
    }

    pub fn next_id(&self) -> i64 {
        self.next_id
    }

    pub fn uses_requested_ids(&self) -> bool {
        self.uses_requested_ids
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

    /// The next request that may be sent, with the id to request.
    pub fn next_to_send(&mut self) -> Option<(i64, &T)> {
        if !self.uses_requested_ids && !self.sent.is_empty() {
            return None;
        }
        let request = self.waiting.pop_front()?;
        let id = self.next_id;
        self.next_id += 1;
        Some((if self.refuses_ids { 0 } else { id }, self.sent.entry(id).or_insert(request)))
    }

    /// Removes the request that a response with this id belongs to, if any. Returns it with the id that it asked for.
    pub fn resolve(&mut self, id: i64) -> Option<(i64, T)> {
        if let Some(request) = self.sent.remove_entry(&id) {
            self.uses_requested_ids = true;
            return Some(request);
        }
        let is_next = id == NO_WATCH_ID || !self.uses_requested_ids;
        self.sent.pop_first().filter(|_| is_next)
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

    fn pending(uses_requested_ids: bool, waiting: &[&'static str]) -> Unanswered<&'static str> {
        let mut unanswered = Unanswered::new(uses_requested_ids, false);
        waiting.iter().copied().for_each(|request| unanswered.add(request));
        unanswered
    }

    #[test]
    fn a_server_that_gives_the_ids_that_are_named_is_asked_for_many_watches_at_once() {
        let mut unanswered = pending(true, &["a", "b", "c"]);
        let ids = sent(&mut unanswered);
        assert_eq!(ids, [1, 2, 3].map(|number| FIRST_ID + number));
        assert_eq!(unanswered.resolve(ids[0]), Some((ids[0], "a")));
        assert_eq!(unanswered.resolve(NO_WATCH_ID), Some((ids[1], "b")), "a refusal comes in its turn");
        assert_eq!(unanswered.resolve(ids[2]), Some((ids[2], "c")));
        assert!(unanswered.is_empty() && unanswered.resolve(NO_WATCH_ID).is_none());
    }

    #[test]
    fn a_response_with_an_id_that_was_not_requested_matches_no_request() {
        let mut unanswered = pending(true, &["a", "b"]);
        sent(&mut unanswered);
        assert_eq!(unanswered.resolve(0), None);
    }

    #[test]
    fn one_that_gives_its_own_ids_is_asked_for_one_at_a_time() {
        let mut unanswered = pending(false, &["a", "b", "c"]);
        for (id, request) in [(7, "a"), (NO_WATCH_ID, "b"), (0, "c")] {
            assert_eq!(sent(&mut unanswered).len(), 1, "before the answer to {request}");
            assert_eq!(unanswered.resolve(id).map(|(_, request)| request), Some(request));
        }
    }

    #[test]
    fn what_the_server_does_is_known_from_the_first_watch_that_it_gives() {
        let mut unanswered = pending(false, &["a", "b", "c"]);
        let ids = sent(&mut unanswered);
        assert_eq!(unanswered.resolve(ids[0]), Some((ids[0], "a")));
        assert_eq!(sent(&mut unanswered).len(), 2);
    }
}

//! A watch stream whose responses are compared without sleeping for them.
//!
//! A watch of its own, the *marker*, tells when all has arrived. A stream has one queue for answers to requests and one
//! for events, so what was in them before the marker's creation and its event has come when those have.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};

use etcd_test_simulation::etcd::messages::watch_request::RequestUnion;
use etcd_test_simulation::etcd::messages::*;

use crate::wire::{Stream, Wire};

/// No other watch covers this key, or has this id.
const MARKER_KEY: &str = "!";
const MARKER_ID: i64 = 1 << 40;
/// One pass through the history serves a watch with at most this many revisions.
const REVISIONS_PER_PASS: i64 = 1000;

pub(super) struct Watches<'a> {
    wire: Wire<'a>,
    stream: Stream<'a>,
    /// The store's revision when the stream was last settled. The marker's key was written in it.
    pub(super) revision: i64,
    /// The oldest start of the watches that were created since.
    oldest_start: Option<i64>,
    requests: Vec<RequestUnion>,
    /// The order between watches is left to chance.
    responses: BTreeMap<i64, Vec<WatchResponse>>,
}

impl<'a> Watches<'a> {
    pub(super) fn open(wire: &Wire<'a>) -> Watches<'a> {
        let (stream, revision) = (wire.open("Watch/Watch"), wire.put(MARKER_KEY, "", 0));
        let (oldest_start, requests, responses) = Default::default();
        Watches { wire: wire.clone(), stream, revision, oldest_start, requests, responses }
    }

    /// Nothing may be written between two `settle` that have a creation between them: it would race with the history.
    pub(super) fn create(&mut self, request: WatchCreateRequest) {
        let start = Some(request.start_revision).filter(|start| (1..=self.revision).contains(start));
        self.oldest_start = self.oldest_start.into_iter().chain(start).min();
        self.request(RequestUnion::CreateRequest(request));
    }

    pub(super) fn cancel(&mut self, watch_id: i64) {
        self.request(RequestUnion::CancelRequest(WatchCancelRequest { watch_id }));
    }

    pub(super) fn ask_for_progress(&mut self) {
        self.request(RequestUnion::ProgressRequest(WatchProgressRequest {}));
    }

    /// Waits for all that the server has to say, compares it for each watch, and returns it.
    pub(super) fn settle(&mut self) -> Vec<WatchResponse> {
        // A marker that starts in the past is served by the same pass through the history as all others that wait.
        let passes = self.oldest_start.take().map_or(0, |start| 1 + (self.revision - start) / REVISIONS_PER_PASS);
        for _ in 0..passes {
            self.create_marker(self.revision);
            self.end_marker();
        }
        self.create_marker(0);
        self.revision = self.wire.put(MARKER_KEY, "", 0);
        self.end_marker();

        let (requests, responses) = (std::mem::take(&mut self.requests), std::mem::take(&mut self.responses));
        self.wire.server.note(("who has responses", &requests), responses.keys());
        for (id, responses) in &responses {
            self.wire.server.note(("watch", id, &requests), responses);
        }
        responses.into_values().flatten().collect()
    }

    fn request(&mut self, request: RequestUnion) {
        self.requests.push(request.clone());
        self.send(request);
    }

    fn send(&mut self, request: RequestUnion) {
        self.stream.send(&WatchRequest { request_union: Some(request) });
    }

    fn create_marker(&mut self, start_revision: i64) {
        let marker = WatchCreateRequest { key: MARKER_KEY.into(), watch_id: MARKER_ID, ..Default::default() };
        self.send(RequestUnion::CreateRequest(WatchCreateRequest { start_revision, ..marker }));
        assert!(self.next_of_marker().created);
    }

    fn end_marker(&mut self) {
        assert_eq!(self.next_of_marker().events.len(), 1);
        self.send(RequestUnion::CancelRequest(WatchCancelRequest { watch_id: MARKER_ID }));
        assert!(self.next_of_marker().canceled);
    }

    fn next_of_marker(&mut self) -> WatchResponse {
        loop {
            let mut response: WatchResponse = self.stream.receive().expect("an open stream");
            if response.watch_id == MARKER_ID {
                return response;
            }
            response
                .events
                .iter_mut()
                .flat_map(|event| event.kv.iter_mut().chain(&mut event.prev_kv))
                .for_each(shorten);
            self.responses.entry(response.watch_id).or_default().push(response);
        }
    }
}

/// Keeps a large value out of the notes.
fn shorten(change: &mut KeyValue) {
    if change.value.len() > 100 {
        let mut hasher = DefaultHasher::new();
        change.value.hash(&mut hasher);
        change.value = format!("{} bytes with the hash {:x}", change.value.len(), hasher.finish()).into();
    }
}

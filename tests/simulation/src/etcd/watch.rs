//! One watch stream: `api/v3rpc/watch.go` and `mvcc/watchable_store.go`.
//!
//! A watch is *synced* while it gets each revision as it is applied. One that starts in the past, or whose stream is
//! full, waits for a pass through the history instead.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::future::pending;
use std::time::Duration;

use futures_lite::FutureExt;
use prost::Message;

use super::grpc::{Incoming, Outgoing, decode, encode};
use super::messages::event::EventType;
use super::messages::watch_create_request::FilterType;
use super::messages::watch_request::RequestUnion;
use super::messages::*;
use super::refusal::{Refusal, Result};
use super::service::Call;
use super::store::KeyRange;
use super::{GRPC_OVERHEAD_BYTES, MAX_REQUEST_BYTES};
use crate::machine::{self, Signal};

/// `chanBufLen`.
const MAX_QUEUED: usize = 128;
/// `watchBatchMaxRevs`.
const MAX_BATCH_REVISIONS: usize = 1000;
/// A pass serves 512 watches (`maxWatchersPerSync`). With 40,000 that wait, one in so many passes serves a given one.
const PASSES_UNDER_LOAD: u32 = 80;
/// `progressReportInterval`, without its jitter.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(600);
const NO_WATCH: i64 = -1;

struct Watch {
    request: WatchCreateRequest,
    range: KeyRange,
    /// All changes up to this revision were queued.
    position: i64,
    state: State,
    /// Whether no event was sent in this `PROGRESS_INTERVAL`.
    is_quiet: bool,
}

#[derive(PartialEq, Eq)]
enum State {
    Synced,
    Unsynced,
    /// It stays on the stream until it is cancelled.
    Compacted,
}

struct Stream<'a> {
    call: &'a Call,
    watches: BTreeMap<i64, Watch>,
    next_id: i64,
    /// What the store has for the watches. It and `control` can overtake each other.
    events: VecDeque<WatchResponse>,
    control: VecDeque<WatchResponse>,
    /// The watches whose creation was sent.
    announced: BTreeSet<i64>,
    /// The responses of the others. They are sent whole, even to a watch that asked for fragments.
    held: BTreeMap<i64, Vec<WatchResponse>>,
    last_pass: u64,
}

pub(super) async fn serve(call: &Call, incoming: &mut Incoming, outgoing: &mut Outgoing) -> Result<()> {
    let (watches, events, control, announced, held) = Default::default();
    let stream = RefCell::new(Stream { call, watches, next_id: 0, events, control, announced, held, last_pass: 0 });
    let queued = Signal::default();
    let receiving = async {
        while let Some(message) = incoming.next().await? {
            match decode::<WatchRequest>(message)?.request_union {
                Some(RequestUnion::CreateRequest(create)) => {
                    let login = call
                        .check_login()
                        .await
                        .and_then(|()| call.check_range(&create.key, &create.range_end, permission::Type::Read));
                    stream.borrow_mut().create(create, login);
                }
                Some(RequestUnion::CancelRequest(cancel)) => stream.borrow_mut().cancel(cancel.watch_id),
                Some(RequestUnion::ProgressRequest(_)) => stream.borrow_mut().report_progress(),
                None => {}
            }
            queued.notify();
        }
        pending().await
    };
    let following = call.etcd.changed.wait_for(|| {
        if stream.borrow_mut().follow_store() {
            queued.notify();
        }
        None
    });
    let sending = async {
        loop {
            for response in queued.wait_for(|| stream.borrow_mut().take_next()).await {
                outgoing.send(encode(&response)).await?;
            }
        }
    };
    let reporting = async {
        loop {
            machine::sleep(PROGRESS_INTERVAL).await;
            stream.borrow_mut().report_to_quiet_watches();
            queued.notify();
        }
    };
    receiving.or(following).or(sending).or(reporting).await
}

impl Stream<'_> {
    fn response(&self, watch_id: i64) -> WatchResponse {
        WatchResponse { header: self.call.header(), watch_id, ..WatchResponse::default() }
    }

    /// `recvLoop`, and `Watch` in `mvcc/watcher.go`.
    fn create(&mut self, mut request: WatchCreateRequest, login: Result<()>) {
        let range = KeyRange::new(&request.key, &request.range_end);
        let refusal = match login {
            Err(refusal) if self.call.etcd.version.explains_refused_watches() => {
                Some((NO_WATCH, refusal.as_go_error()))
            }
            Err(_) => Some((request.watch_id, Refusal::PERMISSION_DENIED.as_go_error())),
            Ok(()) if !range.contains(&range.key) => Some((NO_WATCH, "mvcc: watcher range is empty".to_owned())),
            Ok(()) if request.watch_id != 0 && self.watches.contains_key(&request.watch_id) => {
                Some((NO_WATCH, "mvcc: duplicate watch ID provided on the WatchStream".to_owned()))
            }
            Ok(()) => None,
        };
        if let Some((id, cancel_reason)) = refusal {
            return self.control.push_back(WatchResponse {
                created: true,
                canceled: true,
                cancel_reason,
                ..self.response(id)
            });
        }
        if request.watch_id == 0 {
            request.watch_id = (self.next_id..).find(|id| !self.watches.contains_key(id)).expect("a free id");
            self.next_id = request.watch_id + 1;
        }
        let (id, revision) = (request.watch_id, self.call.etcd.view(self.call.member).revision);
        let position = if request.start_revision == 0 { revision } else { request.start_revision - 1 };
        let state = if position < revision { State::Unsynced } else { State::Synced };
        self.watches.insert(id, Watch { request, range, position, state, is_quiet: true });
        self.control.push_back(WatchResponse { created: true, ..self.response(id) });
    }

    fn cancel(&mut self, id: i64) {
        if self.watches.remove(&id).is_some() {
            self.control.push_back(WatchResponse { canceled: true, ..self.response(id) });
        }
    }

    /// `progressIfSync` says nothing while any watch is behind, or starts in the future.
    fn report_progress(&mut self) {
        self.follow_store();
        let revision = self.call.etcd.view(self.call.member).revision;
        let is_current = |watch: &Watch| watch.state == State::Synced && watch.request.start_revision <= revision;
        if !self.call.etcd.version.has_true_progress() {
            self.control.push_back(self.response(NO_WATCH));
        } else if !self.watches.is_empty() && self.watches.values().all(is_current) && self.events.len() < MAX_QUEUED {
            self.events.push_back(self.response(NO_WATCH));
        }
    }

    /// `progressTicker` in `sendLoop`.
    fn report_to_quiet_watches(&mut self) {
        self.follow_store();
        let (template, revision) = (self.response(NO_WATCH), self.call.etcd.view(self.call.member).revision);
        for (&watch_id, watch) in &mut self.watches {
            let is_due = std::mem::replace(&mut watch.is_quiet, true) && watch.request.progress_notify;
            let is_early = self.call.etcd.version.has_true_progress() && watch.request.start_revision > revision;
            if is_due && !is_early && watch.state == State::Synced && self.events.len() < MAX_QUEUED {
                self.events.push_back(WatchResponse { watch_id, ..template.clone() });
            }
        }
    }

    /// Queues what the member has applied. Returns whether anything is queued. This is `notify` for a synced watch,
    /// and `syncWatchers` for the others.
    fn follow_store(&mut self) -> bool {
        let (etcd, member) = (&self.call.etcd, self.call.member);
        let (view, cluster, ticks) = (etcd.view(member), etcd.cluster_of(member), etcd.consensus.borrow().ticks);
        let is_pass = std::mem::replace(&mut self.last_pass, ticks) != ticks;
        let has_turn = || {
            etcd.member(member).history_loads == 0
                || etcd.process(member).random(|random| random.u32(..PASSES_UNDER_LOAD) == 0)
        };
        for (&watch_id, watch) in &mut self.watches {
            let response =
                |revision| WatchResponse { header: etcd.header(member, revision), watch_id, ..Default::default() };
            let is_served = watch.state == State::Unsynced && is_pass && self.events.len() < MAX_QUEUED && has_turn();
            if !is_served && (watch.state != State::Synced || watch.position >= view.revision) {
                continue;
            }
            // Only a pass finds that history is missing: `chooseAll` in `mvcc/watcher_group.go`.
            if is_served && watch.position + 1 < view.compacted {
                watch.state = State::Compacted;
                self.events.push_back(WatchResponse {
                    canceled: true,
                    compact_revision: view.compacted,
                    ..response(0)
                });
                continue;
            }
            // `compact` in `mvcc/key_index.go`.
            let is_erased = |change: &KeyValue| {
                is_served
                    && etcd.version.erases_deletes()
                    && change.version == 0
                    && change.mod_revision == view.compacted
            };
            let changes = cluster.state.store.changes(watch.position, view.revision).iter();
            let changes: Vec<_> =
                changes.filter(|change| watch.range.contains(&change.key) && !is_erased(change)).collect();
            let mut revisions = changes.chunk_by(|a, b| a.mod_revision == b.mod_revision).peekable();
            if is_served {
                let events = watch.events(revisions.by_ref().take(MAX_BATCH_REVISIONS).flatten().copied());
                self.events.extend((!events.is_empty()).then(|| WatchResponse { events, ..response(view.revision) }));
            }
            // A response that does not fit makes its watch a victim, and follows as soon as there is room: `moveVictims`.
            let mut is_victim = false;
            while let Some(changes) = revisions.next_if(|_| !is_served && !is_victim) {
                let events = watch.events(changes.iter().copied());
                is_victim = !events.is_empty() && self.events.len() >= MAX_QUEUED;
                self.events.extend(
                    (!events.is_empty()).then(|| WatchResponse { events, ..response(changes[0].mod_revision) }),
                );
            }
            (watch.position, watch.state) = match revisions.peek() {
                Some(left) => (left[0].mod_revision - 1, State::Unsynced),
                None => (view.revision, if is_victim { State::Unsynced } else { State::Synced }),
            };
        }
        !self.events.is_empty()
    }

    /// The next round of `sendLoop`, whose `select` takes either queue if both have something.
    fn take_next(&mut self) -> Option<Vec<WatchResponse>> {
        let process = self.call.etcd.process(self.call.member);
        if !self.control.is_empty() && (self.events.is_empty() || process.random(fastrand::Rng::bool)) {
            let response = self.control.pop_front()?;
            let id = response.watch_id;
            if response.canceled {
                self.announced.remove(&id);
            } else if response.created {
                self.announced.insert(id);
                return Some([response].into_iter().chain(self.held.remove(&id).unwrap_or_default()).collect());
            }
            return Some(vec![response]);
        }
        let mut response = self.events.pop_front()?;
        self.watches.entry(response.watch_id).and_modify(|watch| watch.is_quiet &= response.events.is_empty());
        let (id, request) = (response.watch_id, self.watches.get(&response.watch_id).map(|watch| &watch.request));
        if request.is_some_and(|request| request.prev_kv) {
            self.add_previous(&mut response.events);
        }
        if id != NO_WATCH && !self.announced.contains(&id) {
            self.held.entry(id).or_default().push(response);
            return Some(Vec::new());
        }
        Some(if request.is_some_and(|request| request.fragment) { fragments(response) } else { vec![response] })
    }

    /// etcd reads them when it sends the events, which can be after a compaction.
    fn add_previous(&self, events: &mut [Event]) {
        let (cluster, view) = (self.call.etcd.cluster_of(self.call.member), self.call.etcd.view(self.call.member));
        for event in events {
            let change = event.kv.as_ref().filter(|change| change.mod_revision > view.compacted);
            event.prev_kv =
                change.and_then(|change| cluster.state.store.get(&change.key, change.mod_revision - 1)).cloned();
        }
    }
}

impl Watch {
    fn events<'a>(&self, changes: impl Iterator<Item = &'a KeyValue>) -> Vec<Event> {
        let event = |change: &KeyValue| {
            let (kind, filter) = match change.version {
                0 => (EventType::Delete, FilterType::Nodelete),
                _ => (EventType::Put, FilterType::Noput),
            };
            let is_wanted = !self.request.filters.contains(&filter.into());
            is_wanted.then(|| Event { r#type: kind.into(), kv: Some(change.clone()), prev_kv: None })
        };
        changes.filter_map(event).collect()
    }
}

/// `sendFragments`.
fn fragments(mut response: WatchResponse) -> Vec<WatchResponse> {
    let events = std::mem::take(&mut response.events);
    let empty = WatchResponse { fragment: true, ..response };
    let (mut fragments, mut size) = (vec![empty.clone()], empty.encoded_len());
    for event in events {
        let event_size = prost::encoding::message::encoded_len(11, &event);
        if size > empty.encoded_len() && size + event_size >= MAX_REQUEST_BYTES + GRPC_OVERHEAD_BYTES {
            fragments.push(empty.clone());
            size = empty.encoded_len();
        }
        size += event_size;
        fragments.last_mut().expect("a fragment").events.push(event);
    }
    fragments.last_mut().expect("a fragment").fragment = false;
    fragments
}

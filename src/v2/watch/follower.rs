//! The task of a v2 watcher: keeps a watch open at some member and queues its events. After a cleared history it
//! reports the error, or delivers the whole state and continues from its index.

use std::pin::pin;
use std::sync::Arc;

use super::event;
use super::event::DocumentSplitter;
use super::opening::{OpenResult, StreamSupport, WatchAttempt, WatchedKey};
use super::position::{EventSource, Position, StaleEvent};
use super::schedule::CheckSchedule;
use super::silence::{HISTORY_WAIT, Missed, SilenceMonitor, WaitResult};
use super::state::WatchState;
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::reconnector;
use crate::cluster::reconnector::Reconnector;
use crate::cluster::watch::inbox::Contents;
use crate::cluster::watch::start::Start;
use crate::cluster::watch::{Events, deliver, pause, report};
use crate::common::backoff::pauses;
use crate::common::error::{Effect, Error, Quoted, Result};
use crate::common::faults;
use crate::common::faults::Site;
use crate::common::log::Level;
use crate::common::status::Status;
use crate::net::body::StreamingResponse;
use crate::net::http::headers::Name;
use crate::net::message::{HttpResponse, Target};
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::types::keys::{GetOptions, Operation, WatchOptions};
use crate::types::response::Response;
use crate::v2::attempt::HttpAttempt;
use crate::v2::failure::is_history_cleared;
use crate::v2::{call, failure, keys};

/// After this many consecutive history events, hundreds more may follow.
const CATCH_UP_THRESHOLD: u32 = 2;

pub struct HttpWatch {
    pub(super) caller: Caller,
    state: Arc<WatchState>,
    pub(super) key: String,
    pub(super) watched: WatchedKey,
    pub(super) options: WatchOptions,
    pub(super) events: Arc<Events>,
    pub(super) position: Position,
    /// Set for a watch from now on, until it has a position.
    start: Option<Arc<Start>>,
    /// How many consecutive events came from the history, each needing its own request.
    history_streak: u32,
    stream_support: StreamSupport,
    events_delivered: u64,
    /// The cluster on which the watch started. Its position is meaningless on any other.
    pub(super) cluster_id: Option<Vec<u8>>,
    /// Set once the store has gone back, and until a resync. The store would soon pass the position again, and hide that.
    restore: Option<Box<Error>>,
    pub(super) reconnector: Reconnector,
}

/// The kind of watch request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum RequestMode {
    /// Streams all events from the position on. If the history has one, etcd sends that event and no more.
    Stream,
    /// Requests the first event from the position on.
    Single,
    /// Streams all events from now on, while earlier ones are read from the history.
    CatchUp,
}

/// A watch request that etcd has registered.
struct OpenWatch {
    mode: RequestMode,
    body: StreamingResponse,
    target: Target,
    head: HttpResponse,
    endpoint: Arc<Endpoint>,
}

/// How a watch request ended. Errors that the reader must see are returned as `Err` instead.
enum WatchEnd {
    /// The body ended, or further events need a new request.
    Clean,
    Broken(Error),
    /// The member failed its check.
    Unhealthy(Error),
}

impl HttpWatch {
    pub fn new(
        caller: Caller,
        state: Arc<WatchState>,
        key: &str,
        watched: WatchedKey,
        options: WatchOptions,
        start: Option<Arc<Start>>,
        events: Arc<Events>,
    ) -> HttpWatch {
        let position = Position::after(options.after_index);
        HttpWatch {
            caller,
            state,
            key: key.to_owned(),
            watched,
            options,
            events,
            position,
            start,
            history_streak: 0,
            stream_support: StreamSupport::default(),
            events_delivered: 0,
            cluster_id: None,
            restore: None,
            reconnector: Reconnector::new(pauses::BACKGROUND),
        }
    }

    /// Follows the key until it is dropped, except while the watch is paused.
    pub async fn run(&mut self) {
        let events = self.events.clone();
        loop {
            let paused = first(pin!(self.follow()), pin!(pause::begin(&events))).await;
            if let First::Right(Some(place)) = paused {
                self.position.go_back(place.after_index);
            }
            pause::end(&events).await;
        }
    }

    /// A task is as large as its largest state, and a watch is idle most of the time, so all rare steps are boxed.
    async fn follow(&mut self) {
        loop {
            match self.follow_once().await {
                Ok(true) => {}
                Ok(false) => clock::sleep(self.reconnector.pauses.next_pause()).await,
                Err(error) => {
                    if report(&self.events, &mut self.reconnector.pauses, error).await {
                        self.reconnector.forget_failures();
                    }
                }
            }
        }
    }

    fn mode(&self) -> RequestMode {
        match self.options.stream && self.stream_support.works() {
            false => RequestMode::Single,
            true if self.history_streak >= CATCH_UP_THRESHOLD => RequestMode::CatchUp,
            true => RequestMode::Stream,
        }
    }

    /// Runs one watch request to its end. Returns whether the next may start without a pause, or an error for the
    /// reader.
    async fn follow_once(&mut self) -> Result<bool> {
        faults::here(Site::Follower, self.key.as_bytes());
        if let Some(error) = self.restore.clone() {
            return if self.options.resync { Box::pin(self.resync(&error)).await.map(|()| true) } else { Err(*error) };
        }
        let mode = self.mode();
        let (mut body, target, endpoint) = {
            let (opened, endpoint, failed_before) = self.open_throttled(mode).await?;
            failed_before.into_iter().for_each(|error| self.reconnector.record(error));
            match opened {
                OpenResult::Open(body, target) => (body, target, endpoint),
                OpenResult::Buffered(position) => {
                    self.position = position;
                    self.stream_support.record_buffered_head();
                    return Ok(true);
                }
                OpenResult::Missed(position, missed) => {
                    self.position = position;
                    return Box::pin(self.deliver_missed(*missed, mode, &endpoint)).await.map(|()| true);
                }
                OpenResult::TimedOut => return Ok(true),
                OpenResult::Refused(response) => {
                    let refusal = failure::refusal(&response, endpoint.url(), Effect::Read);
                    return Box::pin(self.handle_refusal(refusal)).await.map(|()| true);
                }
            }
        };
        let head = body.take_head();
        let mut watch = OpenWatch { mode, body, target, head, endpoint };
        let (head, endpoint) = (&watch.head, &watch.endpoint);
        if let Some(error) = self.cluster_mismatch(head, endpoint) {
            return if self.options.resync { Box::pin(self.resync(&error)).await.map(|()| true) } else { Err(error) };
        }
        let index = keys::response::index_of(head).unwrap_or(0);
        match self.monitor().find_restore(endpoint, &self.position, index).await {
            Ok(None) => {}
            Ok(Some(index)) => {
                self.on_restore(index, endpoint);
                return Ok(true);
            }
            Err(error) => return self.fail_over(error, endpoint).map(|()| false),
        }
        if self.goes_back_to_start(head) {
            return Ok(true);
        }
        let mut schedule = self.register(head, endpoint)?;
        let before = self.events_delivered;
        if mode == RequestMode::CatchUp {
            let caught_up = Box::pin(self.catch_up(endpoint)).await;
            self.history_streak = if caught_up.is_ok() { 0 } else { CATCH_UP_THRESHOLD };
            match caught_up {
                Ok(None) => {}
                Ok(Some((mut waiting, target))) => {
                    waiting.release_permit();
                    let (head, endpoint) = (waiting.take_head(), watch.endpoint);
                    schedule = self.register(&head, &endpoint)?;
                    watch = OpenWatch { mode: RequestMode::Single, body: waiting, target, head, endpoint };
                }
                Err(error) => {
                    return match error.status() {
                        Status::Api => Box::pin(self.handle_refusal(error)).await.map(|()| true),
                        Status::InvalidResponse | Status::NoMemory | Status::Panic => Err(error),
                        _ => self.fail_over(error, endpoint).map(|()| false),
                    };
                }
            }
        }
        let ended = self.read(&mut watch, &mut schedule).await?;
        let delivered = self.events_delivered != before;
        if schedule.has_passed_check() {
            self.stream_support.record_unbuffered_head();
        }
        if delivered || schedule.has_passed_check() {
            self.reconnector.forget_failures();
        }
        let progressed = delivered || schedule.is_established();
        if progressed {
            self.reconnector.pauses.reset();
        }
        if !matches!(ended, WatchEnd::Clean) {
            self.caller.cluster.metrics.watch_reconnects.add(1);
        }
        match ended {
            WatchEnd::Clean => watch.body.return_to_pool(&self.caller.pool, &watch.target),
            WatchEnd::Broken(_) if progressed => _ = self.reconnector.forget_failures(),
            WatchEnd::Broken(error) | WatchEnd::Unhealthy(error) => self.fail_over(error, &watch.endpoint)?,
        }
        Ok(progressed)
    }

    /// Waits for a permit, then opens the watch. Releases the permit early if opening is slow.
    async fn open_throttled(&self, mode: RequestMode) -> Result<(OpenResult, Arc<Endpoint>, Vec<Error>)> {
        let permit = self.state.opening_watches.acquire().await;
        let mut opening = Box::pin(self.open(mode));
        match clock::timeout(HISTORY_WAIT, opening.as_mut()).await {
            Ok(opened) => opened,
            Err(_) => {
                drop(permit);
                opening.await
            }
        }
    }

    /// Opens the watch with failover. Also returns the errors of the endpoints that failed first.
    async fn open(&self, mode: RequestMode) -> Result<(OpenResult, Arc<Endpoint>, Vec<Error>)> {
        let wait_index = if mode == RequestMode::CatchUp { 0 } else { self.position.wait_index() };
        let request = self.watched.request(wait_index, mode != RequestMode::Single);
        let endpoints = self.caller.cluster.ring.current();
        let attempt = WatchAttempt {
            http: HttpAttempt::new(&self.caller, &request, &endpoints),
            monitor: self.monitor(),
            position: &self.position,
            start: self.start.as_deref(),
            events: &self.events,
            is_stream: mode != RequestMode::Single,
        };
        reconnector::open(&self.caller, &attempt, self.options.idle_timeout, None).await
    }

    /// Whether the client has written before etcd got this watch from now on. The position is then before that write.
    fn goes_back_to_start(&mut self, head: &HttpResponse) -> bool {
        let Some(start) = self.start.take().filter(|_| self.position.wait_index() == 0) else { return false };
        let Some(index) = start.earlier_than(keys::response::index_of(head).unwrap_or(0)) else { return false };
        self.position = Position::after(index);
        true
    }

    fn register(&mut self, head: &HttpResponse, endpoint: &Endpoint) -> Result<CheckSchedule> {
        let index = keys::response::index_of(head)
            .map_err(|header| invalid_response(endpoint, &format!("a watch with the X-Etcd-Index '{header}'")))?;
        self.position.on_registered(index);
        self.events.fill(Contents::on_created);
        let mut schedule = CheckSchedule::new(index);
        schedule.move_signal = self.caller.cluster.streams.arrive_at(endpoint);
        Ok(schedule)
    }

    /// Returns an error if the response comes from another cluster, such as one recreated at the same address. The
    /// position is meaningless there.
    fn cluster_mismatch(&mut self, head: &HttpResponse, endpoint: &Endpoint) -> Option<Error> {
        let id = head.headers.get(Name::EtcdClusterId)?.to_vec();
        let before = self.cluster_id.get_or_insert_with(|| id.clone());
        if *before == id {
            return None;
        }
        let (began_on, now) = (String::from_utf8_lossy(before), String::from_utf8_lossy(&id));
        let text = format!(
            "a watch of cluster {now}, but it began on cluster {began_on}; read the state and start a new watch"
        );
        Some(invalid_response(endpoint, &text))
    }

    /// A cluster that is restored, or recreated under the same name, keeps its id. But the position is meaningless there.
    fn on_restore(&mut self, index: u64, endpoint: &Endpoint) {
        let text = format!("a store at index {index}, which is less than it had; read the state and start a new watch");
        self.restore = Some(Box::new(invalid_response(endpoint, &text)));
    }

    async fn read(&mut self, watch: &mut OpenWatch, schedule: &mut CheckSchedule) -> Result<WatchEnd> {
        let OpenWatch { mode, body, target, head, endpoint } = watch;
        let mut documents = DocumentSplitter::default();
        let (mut is_exhausted, mut removal) = (false, None);
        loop {
            let document = match documents.take() {
                Some(document) => document,
                None if is_exhausted => return Ok(WatchEnd::Clean),
                None => {
                    let monitor = SilenceMonitor {
                        caller: &self.caller,
                        state: &self.state,
                        watched: &self.watched,
                        idle_timeout: self.options.idle_timeout,
                    };
                    let position = &mut self.position;
                    match monitor.next_document(body, target, &mut documents, endpoint, position, schedule).await {
                        WaitResult::Document(Some(document)) => document,
                        WaitResult::Document(None) if documents.is_unfinished() => {
                            return Err(invalid_response(endpoint, "a watch that ends in the middle of an event"));
                        }
                        WaitResult::Document(None) => {
                            if *mode != RequestMode::Single && self.position.wait_index() > 0 {
                                // The stream may have been closed because too many events were queued.
                                self.history_streak = CATCH_UP_THRESHOLD;
                            }
                            return Ok(WatchEnd::Clean);
                        }
                        WaitResult::Reopen => return Ok(WatchEnd::Clean),
                        WaitResult::Missed(missed) => {
                            Box::pin(self.deliver_missed(*missed, *mode, endpoint)).await?;
                            return Ok(WatchEnd::Clean);
                        }
                        WaitResult::Broken(error) if matches!(error.status(), Status::TooLarge | Status::NoMemory) => {
                            return Err(error.at(endpoint.url()));
                        }
                        WaitResult::Broken(error) => return Ok(WatchEnd::Broken(error)),
                        WaitResult::Unhealthy(error) => return Ok(WatchEnd::Unhealthy(error)),
                    }
                }
            };
            let (event, index) = event::decode(document, head, endpoint.url())?;
            schedule.record_event();
            if *mode != RequestMode::Single {
                self.stream_support.record_event();
            }
            // etcd reports the removal of the watched key itself twice on a stream.
            let is_duplicate = removal == Some(index);
            removal = event.action().removes().then_some(index);
            // A lagging member repeats events that were already delivered.
            if is_duplicate && removal.is_some() || *mode == RequestMode::CatchUp && self.position.is_past(index) {
                continue;
            }
            let source = self.deliver(event, index).await.map_err(|error| error.at(endpoint.url()))?;
            is_exhausted |= *mode != RequestMode::Single && source == EventSource::History;
        }
    }

    /// Passes on what the watch's connection missed. The caller then abandons that connection.
    async fn deliver_missed(&mut self, missed: Missed, mode: RequestMode, endpoint: &Endpoint) -> Result<()> {
        let (event, index, head) = match missed {
            Missed::Event { event, index, head } => (*event, index, head),
            Missed::Restore(index) => {
                self.on_restore(index, endpoint);
                return Ok(());
            }
        };
        let log = &self.caller.config().log;
        log.write(
            Level::Warn,
            &format!(
                "watch of {}: {} brought the event of index {index} out of its history alone",
                self.key,
                endpoint.url()
            ),
        );
        if mode != RequestMode::Single {
            self.stream_support.record_miss();
        }
        // With a gap, earlier events have dropped out of the history. The next request gets the error for that.
        if self.position.has_gap() || self.cluster_mismatch(&head, endpoint).is_some() {
            return Ok(());
        }
        self.register(&head, endpoint)?;
        self.deliver(event, index).await.map(|_| ()).map_err(|error| error.at(endpoint.url()))
    }

    pub(super) async fn deliver(&mut self, event: Response, index: u64) -> Result<EventSource> {
        let source = self.position.on_event(index).map_err(|StaleEvent { wanted }| {
            let text =
                format!("an event of index {index} came to a watch from {wanted} on; the server is probably not etcd");
            Error::new(Status::InvalidResponse, text)
        })?;
        if source == EventSource::Live || event::is_visible_to(&self.watched, &event) {
            deliver(&self.events, event).await;
        }
        self.events_delivered += 1;
        self.history_streak = if source == EventSource::History { self.history_streak.saturating_add(1) } else { 0 };
        Ok(source)
    }

    pub(super) fn monitor(&self) -> SilenceMonitor<'_> {
        let idle_timeout = self.options.idle_timeout;
        SilenceMonitor { caller: &self.caller, state: &self.state, watched: &self.watched, idle_timeout }
    }

    fn fail_over(&mut self, error: Error, endpoint: &Arc<Endpoint>) -> Result<()> {
        self.reconnector.fail_over(&self.caller.cluster, error, endpoint)
    }

    pub(super) async fn handle_refusal(&mut self, error: Error) -> Result<()> {
        if is_history_cleared(&error) && self.options.resync {
            return self.resync(&error).await;
        }
        Err(self.caller.cluster.explain_denial(error, &|| format!("watch {}", Quoted(self.key.as_bytes()))))
    }

    /// Delivers the whole state and moves the position to its index.
    pub(super) async fn resync(&mut self, cause: &Error) -> Result<()> {
        // Pause before the read, because events after it must still be in the history when the watch resumes.
        clock::sleep(self.reconnector.pauses.next_pause()).await;
        let log = &self.caller.config().log;
        log.write(
            Level::Info,
            &format!("watch of {}: reading the whole state, because of: {}", self.key, cause.message()),
        );
        let options = GetOptions { recursive: self.options.recursive, sort: true, quorum: Some(true), no_ttls: false };
        let operation = Operation::Get { key: &self.key, options: &options };
        let request = keys::request::keys_request(&self.caller.config().keys, &operation)?;
        let answered = call::run(&self.caller.bounded(), request).await?;
        let state = match keys::response::decode(&answered.response, &answered.endpoint, Effect::Read) {
            Ok(state) => state.into_resync(),
            Err(error) if error.is_key_not_found() => {
                let id = answered.response.headers.get(Name::EtcdClusterId).unwrap_or_default();
                Response::empty_resync(error.server().map_or(0, |server| server.index), id)
            }
            Err(error) => return Err(answered.annotate(error)),
        };
        let state = state?;
        if state.index() == 0 {
            let text = format!(
                "{} told the whole state without its index; the endpoint is probably not etcd",
                answered.endpoint
            );
            return Err(Error::new(Status::InvalidResponse, text).at(&answered.endpoint));
        }
        // Set only after a successful read: until then the position belongs to the previous cluster.
        self.cluster_id = answered.response.headers.get(Name::EtcdClusterId).map(<[u8]>::to_vec);
        self.position.on_snapshot(state.index());
        self.restore = None;
        deliver(&self.events, state).await;
        Ok(())
    }
}

fn invalid_response(endpoint: &Endpoint, what: &str) -> Error {
    let text = format!("{} answered with {what}", endpoint.url());
    Error::new(Status::InvalidResponse, text).at(endpoint.url())
}

//! The task behind a watcher: keeps a watch open somewhere in the cluster and puts its events into the queue.

use std::sync::Arc;
use std::time::Duration;

use super::check_schedule::CheckSchedule;
use super::documents::Documents;
use super::event;
use super::opening::{WatchAttempt, Watching};
use super::request::Watched;
use super::silence::{AMPLE, Missed, Silence, Waited};
use super::state::WatchState;
use super::streaming::Streaming;
use crate::cluster::attempts::run_attempts;
use crate::cluster::call_log::CallLog;
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::failover::Limits;
use crate::cluster::protocol::Protocol;
use crate::cluster::watch::Events;
use crate::cluster::watch::failures::Failures;
use crate::cluster::watch::position::{EventSource, Past, Position};
use crate::cluster::watch::report::{PAUSES, report};
use crate::common::backoff::Backoff;
use crate::common::error::{Effect, Error, Result};
use crate::common::faults;
use crate::common::faults::Site;
use crate::common::log::Level;
use crate::common::status::Status;
use crate::net::body::StreamingResponse;
use crate::net::http1::headers::Name;
use crate::net::message::{HttpResponse, Target};
use crate::rt::clock;
use crate::types::response::Response;
use crate::types::watch::WatchOptions;
use crate::v2::attempt::HttpAttempt;
use crate::v2::{failure, keys};

pub struct V2Follower {
    pub(super) caller: Caller,
    state: Arc<WatchState>,
    pub(super) key: String,
    pub(super) watched: Watched,
    pub(super) options: WatchOptions,
    pub(super) events: Arc<Events>,
    pub(super) position: Position,
    /// How many events in a row came out of the history, each by a request of its own.
    in_history: u32,
    streaming: Streaming,
    events_delivered: u64,
    /// The watch means nothing on another cluster.
    pub(super) cluster_id: Option<Vec<u8>>,
    failures: Failures,
    pub(super) backoff: Backoff,
}

/// After so many events from the history there may be hundreds.
const MANY: u32 = 2;

/// What a request of the watch asks for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Way {
    /// Everything from the position on, as it happens. If the history has something, this brings one event of it and no more.
    Stream,
    /// One event, from the position on.
    Single,
    /// Everything from now on; what lies before that is read from the history meanwhile.
    Behind,
}

/// One that etcd has registered.
struct Registered {
    way: Way,
    open: StreamingResponse,
    hop: Target,
    head: HttpResponse,
    endpoint: Arc<Endpoint>,
}

/// How one request of the watch ended, when not by something that the reader has to know.
enum Ended {
    /// The body ended, or what follows needs a new request.
    Cleanly,
    Broken(Error),
    /// The member is not to be trusted.
    Distrusted(Error),
}

impl V2Follower {
    pub fn new(
        caller: Caller,
        state: Arc<WatchState>,
        key: &str,
        watched: Watched,
        options: WatchOptions,
        events: Arc<Events>,
    ) -> V2Follower {
        let position = Position::after(options.after_index);
        V2Follower {
            caller,
            state,
            key: key.to_owned(),
            watched,
            options,
            events,
            position,
            in_history: 0,
            streaming: Streaming::default(),
            events_delivered: 0,
            cluster_id: None,
            failures: Failures::default(),
            backoff: PAUSES,
        }
    }

    /// Follows the key until an error occurs. Returns None once the client speaks v3.
    ///
    /// A task is as large as its largest state, and a watch is quiet most of the time, so all rare steps are boxed.
    pub async fn run_until_error(&mut self) -> Option<Error> {
        while self.caller.cluster.protocol.now() != Protocol::V3 {
            match self.follow_once().await {
                Ok(true) => continue,
                Ok(false) => {}
                Err(error) => return Some(error),
            }
            clock::sleep(self.backoff.next_pause()).await;
        }
        None
    }

    /// Reports an error to the reader, and waits until the watch may continue.
    pub async fn report(&mut self, error: Error) {
        if report(&self.events, &mut self.backoff, error).await {
            self.failures.clear();
        }
    }

    fn way(&self) -> Way {
        match self.options.stream && self.streaming.works() {
            false => Way::Single,
            true if self.in_history >= MANY => Way::Behind,
            true => Way::Stream,
        }
    }

    /// One request, from its opening to its end. Gives whether the next one may follow at once, or what the reader has to know.
    async fn follow_once(&mut self) -> Result<bool> {
        faults::here(Site::Follower, self.key.as_bytes());
        let way = self.way();
        let (mut open, hop, endpoint) = {
            let (watching, endpoint, failed_before) = self.open_in_turn(way).await?;
            failed_before.into_iter().for_each(|error| self.failures.note(error));
            match watching {
                Watching::Open(open, hop) => (open, hop, endpoint),
                Watching::HeldBack(position) => {
                    self.position = position;
                    self.streaming.held_the_head_back();
                    return Ok(true);
                }
                Watching::Missed(position, missed) => {
                    self.position = position;
                    return Box::pin(self.take_missed(*missed, way, &endpoint)).await.map(|()| true);
                }
                Watching::TimedOut => return Ok(true),
                Watching::Refused(answer) => {
                    let refusal = failure::refusal(&answer, endpoint.url(), Effect::Read);
                    return Box::pin(self.refused(refusal)).await.map(|()| true);
                }
            }
        };
        if self.caller.cluster.protocol.settle(Protocol::V2) != Protocol::V2 {
            return Ok(true);
        }
        let head = open.take_head();
        let mut registered = Registered { way, open, hop, head, endpoint };
        let (head, endpoint) = (&registered.head, &registered.endpoint);
        if let Some(error) = self.other_cluster(head, endpoint) {
            return if self.options.resync { Box::pin(self.resync(&error)).await.map(|()| true) } else { Err(error) };
        }
        match Box::pin(self.gone_back(head, endpoint)).await {
            Ok(None) => {}
            Ok(Some(error)) if self.options.resync => return Box::pin(self.resync(&error)).await.map(|()| true),
            Ok(Some(error)) => return Err(error),
            Err(error) => return self.go_elsewhere(error, endpoint).map(|()| false),
        }
        let mut pace = self.register(head, endpoint)?;
        let before = self.events_delivered;
        if way == Way::Behind {
            let caught_up = Box::pin(self.catch_up(endpoint)).await;
            self.in_history = if caught_up.is_ok() { 0 } else { MANY };
            match caught_up {
                Ok(None) => {}
                Ok(Some((mut waiting, hop))) => {
                    waiting.leave_place();
                    let (head, endpoint) = (waiting.take_head(), registered.endpoint);
                    pace = self.register(&head, &endpoint)?;
                    registered = Registered { way: Way::Single, open: waiting, hop, head, endpoint };
                }
                Err(error) => {
                    return match error.status() {
                        Status::Api => Box::pin(self.refused(error)).await.map(|()| true),
                        Status::InvalidResponse | Status::NoMemory | Status::Panic => Err(error),
                        _ => self.go_elsewhere(error, endpoint).map(|()| false),
                    };
                }
            }
        }
        let ended = self.read(&mut registered, &mut pace).await?;
        let delivered = self.events_delivered != before;
        if pace.was_trusted() {
            self.streaming.brought_a_head_alone();
        }
        if delivered || pace.was_trusted() {
            self.failures.clear();
        }
        let progressed = delivered || pace.has_lasted();
        if progressed {
            self.backoff.reset();
        }
        match ended {
            Ended::Cleanly => registered.open.give_back(&self.caller.pool, &registered.hop),
            Ended::Broken(_) if progressed => {}
            Ended::Broken(error) | Ended::Distrusted(error) => self.go_elsewhere(error, &registered.endpoint)?,
        }
        Ok(progressed)
    }

    /// Opens the watch when it has a place among those that open theirs, which it leaves to others when it takes long.
    async fn open_in_turn(&self, way: Way) -> Result<(Watching, Arc<Endpoint>, Vec<Error>)> {
        let place = self.state.opening_watches.acquire().await;
        let mut opening = Box::pin(self.open(way));
        match clock::timeout(AMPLE, opening.as_mut()).await {
            Ok(opened) => opened,
            Err(_) => {
                drop(place);
                opening.await
            }
        }
    }

    /// Gives also why endpoints on the way to this one failed.
    async fn open(&self, way: Way) -> Result<(Watching, Arc<Endpoint>, Vec<Error>)> {
        let config = self.caller.config();
        let wait_index = if way == Way::Behind { 0 } else { self.position.wait_index() };
        let request = self.watched.request(wait_index, way != Way::Single);
        let endpoints = self.caller.cluster.ring.current();
        let attempt = WatchAttempt {
            http: HttpAttempt::new(&self.caller, &request, &endpoints).whose_body_lasts(),
            silence: self.silence(),
            position: &self.position,
            is_stream: way != Way::Single,
        };
        let connect_timeout = [config.connect_timeout, self.options.idle_timeout].into_iter().flatten().min();
        let limits = Limits { deadline: None, header_timeout: None, connect_timeout, may_overtake: false };
        let mut round = endpoints.round();
        let mut history = CallLog::new(Effect::Read);
        let (watching, endpoint) = run_attempts(&attempt, &mut round, &limits, &mut history, &config.log).await?;
        Ok((watching, endpoint, history.take_errors(Status::Timeout, "")))
    }

    fn register(&mut self, head: &HttpResponse, endpoint: &Endpoint) -> Result<CheckSchedule> {
        let index = keys::response::index_of(head)
            .map_err(|header| invalid(endpoint, &format!("a watch with the X-Etcd-Index '{header}'")))?;
        self.position.registered(index);
        Ok(CheckSchedule::from(index))
    }

    /// An index says nothing about another cluster, such as one that was set up anew under the same address. Gives the
    /// reason where the watch cannot go on as it is.
    fn other_cluster(&mut self, head: &HttpResponse, endpoint: &Endpoint) -> Option<Error> {
        let id = head.headers.get(Name::EtcdClusterId)?.to_vec();
        let before = self.cluster_id.get_or_insert_with(|| id.clone());
        if *before == id {
            return None;
        }
        let (began_on, now) = (String::from_utf8_lossy(before), String::from_utf8_lossy(&id));
        let text =
            format!("a watch of cluster {now}, but it began on cluster {began_on}; read the state and watch anew");
        Some(invalid(endpoint, &text))
    }

    /// A store below an index that was seen before is a member that lags behind, which a read through the quorum tells, or a
    /// cluster that was set up anew with the same name: its id is the same then, and the place of the watch means nothing.
    async fn gone_back(&self, head: &HttpResponse, endpoint: &Endpoint) -> Result<Option<Error>> {
        if !self.position.is_ahead_of(keys::response::index_of(head).unwrap_or(0)) {
            return Ok(None);
        }
        let index = self.silence().check(endpoint, Duration::ZERO).await.result?;
        Ok(self.position.is_ahead_of(index).then(|| {
            let text = format!("a store at index {index}, which is less than it had; read the state and watch anew");
            invalid(endpoint, &text)
        }))
    }

    async fn read(&mut self, registered: &mut Registered, pace: &mut CheckSchedule) -> Result<Ended> {
        let Registered { way, open, hop, head, endpoint } = registered;
        let mut documents = Documents::default();
        let (mut is_deaf, mut removal) = (false, None);
        loop {
            let document = match documents.take() {
                Some(document) => document,
                None if is_deaf => return Ok(Ended::Cleanly),
                None => {
                    let silence = Silence {
                        caller: &self.caller,
                        state: &self.state,
                        watched: &self.watched,
                        limit: self.options.idle_timeout,
                    };
                    let position = &mut self.position;
                    match silence.next_document(open, hop, &mut documents, endpoint, position, pace).await {
                        Waited::Document(Some(document)) => document,
                        Waited::Document(None) if documents.is_unfinished() => {
                            return Err(invalid(endpoint, "a watch that ends in the middle of an event"));
                        }
                        Waited::Document(None) => {
                            if *way != Way::Single && self.position.wait_index() > 0 {
                                // It may have been ended because there was too much to bring.
                                self.in_history = MANY;
                            }
                            return Ok(Ended::Cleanly);
                        }
                        Waited::Unproven => return Ok(Ended::Cleanly),
                        Waited::Missed(missed) => {
                            Box::pin(self.take_missed(*missed, *way, endpoint)).await?;
                            return Ok(Ended::Cleanly);
                        }
                        Waited::Broken(error) if matches!(error.status(), Status::TooLarge | Status::NoMemory) => {
                            return Err(error.at(endpoint.url()));
                        }
                        Waited::Broken(error) => return Ok(Ended::Broken(error)),
                        Waited::Distrusted(error) => return Ok(Ended::Distrusted(error)),
                    }
                }
            };
            let (event, index) = event::decode(document, head, endpoint.url())?;
            pace.event();
            if *way != Way::Single {
                self.streaming.brought();
            }
            // A stream of the very key that is removed is told so twice by etcd.
            let was_told = removal == Some(index);
            removal = event.action().removes().then_some(index);
            // A member that lags behind brings again what was delivered.
            if was_told && removal.is_some() || *way == Way::Behind && self.position.is_past(index) {
                continue;
            }
            let origin = self.deliver(event, index).await.map_err(|error| error.at(endpoint.url()))?;
            is_deaf |= *way != Way::Single && origin == EventSource::History;
        }
    }

    /// Delivers what the watch should have brought, and leaves its connection.
    async fn take_missed(&mut self, missed: Missed, way: Way, endpoint: &Endpoint) -> Result<()> {
        let Missed { event, index, head } = missed;
        let log = &self.caller.config().log;
        log.write(
            Level::Warn,
            &format!(
                "watch of {}: {} brought the event of index {index} out of its history alone",
                self.key,
                endpoint.url()
            ),
        );
        if way != Way::Single {
            self.streaming.missed();
        }
        // Before it there was more, which the history has forgotten: whoever asks for that is told so.
        if self.position.has_gap() || self.other_cluster(&head, endpoint).is_some() {
            return Ok(());
        }
        self.register(&head, endpoint)?;
        self.deliver(event, index).await.map(|_| ()).map_err(|error| error.at(endpoint.url()))
    }

    pub(super) async fn deliver(&mut self, event: Response, index: u64) -> Result<EventSource> {
        let origin = self.position.event(index).map_err(|Past { wanted }| {
            let text =
                format!("an event of index {index} came to a watch from {wanted} on; the server is probably not etcd");
            Error::new(Status::InvalidResponse, text)
        })?;
        if origin == EventSource::Live || event::is_meant_for(&self.watched, &event) {
            let weight = event.weight();
            self.events.add(Ok(event), weight).await;
        }
        self.events_delivered += 1;
        self.in_history = if origin == EventSource::History { self.in_history.saturating_add(1) } else { 0 };
        Ok(origin)
    }

    pub(super) fn silence(&self) -> Silence<'_> {
        let limit = self.options.idle_timeout;
        Silence { caller: &self.caller, state: &self.state, watched: &self.watched, limit }
    }

    fn go_elsewhere(&mut self, error: Error, endpoint: &Arc<Endpoint>) -> Result<()> {
        self.caller.config().log.write(Level::Warn, &format!("watch of {}: {}", self.key, error.message()));
        self.failures.go_elsewhere(&self.caller.cluster, error, endpoint)
    }
}

fn invalid(endpoint: &Endpoint, what: &str) -> Error {
    let text = format!("{} answered with {what}", endpoint.url());
    Error::new(Status::InvalidResponse, text).at(endpoint.url())
}

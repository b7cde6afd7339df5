//! Opens a watch at one endpoint. The request has Go's three parameters, plus `stream` to receive many events on it.
//! Some proxies forward a response only when it is complete or fills their buffer, so the watch tracks whether
//! streaming works on its path.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use super::position::Position;
use super::schedule::CheckSchedule;
use super::silence::{Missed, SilenceMonitor};
use crate::cluster::Cluster;
use crate::cluster::attempt::{Attempt, Failed};
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check::Check;
use crate::cluster::membership::state::Need;
use crate::cluster::watch::Events;
use crate::cluster::watch::inbox::Contents;
use crate::cluster::watch::start::Start;
use crate::common::error::Result;
use crate::common::percent;
use crate::net::body::StreamingResponse;
use crate::net::deadline::Budget;
use crate::net::message::{HttpResponse, Request, Target};
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::types::key_path;
use crate::v2::attempt::HttpAttempt;
use crate::v2::keys::request::{key_too_long, overlong_line};

/// How long to wait for the head of a stream, which etcd sends as soon as it has the request.
const HEAD_WAIT: Duration = Duration::from_millis(500);

/// The result of opening a watch at an endpoint.
pub enum OpenResult {
    /// The watch is registered.
    Open(StreamingResponse, Target),
    /// The member is healthy but the head of the stream has not arrived, so a proxy is buffering the response. Carries
    /// the updated position.
    Buffered(Position),
    /// The head has not arrived, and the history has an event that the watch should have received.
    Missed(Position, Box<Missed>),
    /// A gateway timed out (504) while the watch was waiting.
    TimedOut,
    /// The response is not a success.
    Refused(HttpResponse),
}

/// An attempt that ends at the head of a successful response.
pub struct WatchAttempt<'a> {
    pub http: HttpAttempt<'a>,
    pub monitor: SilenceMonitor<'a>,
    pub position: &'a Position,
    pub start: Option<&'a Start>,
    pub events: &'a Events,
    pub is_stream: bool,
}

impl Attempt for WatchAttempt<'_> {
    type Response = OpenResult;

    const NEED: Need = Need::Protocol;

    /// There is no header timeout, as in Go: a proxy may buffer the head until the first event. The monitor checks the
    /// member instead.
    async fn run(&self, endpoint: &Endpoint, budget: &Budget, progress: &Progress) -> Result<OpenResult, Failed> {
        let mut opening = pin!(self.open(endpoint, budget, progress));
        let mut position = self.position.clone();
        if !self.events.lock().is_created && self.monitor.idle_timeout.is_some() {
            if let Ok(opened) = clock::timeout(HEAD_WAIT, opening.as_mut()).await {
                return opened;
            }
            // If the head never arrives, the index from this check is the start of a watch "from now".
            let mut check = Box::pin(self.monitor.check(endpoint, HEAD_WAIT));
            match first(opening.as_mut(), check.as_mut()).await {
                First::Left(opened) => return opened,
                // A failure is ignored here, because the member is checked again below.
                First::Right(Check { result: Err(_) | Ok(0), .. }) => {}
                First::Right(Check { result: Ok(index), .. }) => {
                    if let Some(start) = self.start {
                        position.on_registered(start.earlier_than(index).unwrap_or(index));
                    }
                    self.events.fill(Contents::on_created);
                }
            }
        }
        let mut schedule = CheckSchedule::new(0);
        loop {
            let waited = {
                let mut checking = pin!(self.monitor.next_check(endpoint, &mut position, &mut schedule));
                first(opening.as_mut(), checking.as_mut()).await
            };
            match waited {
                First::Left(Err(Failed::Unknown(error))) if error.http_status() == 504 && schedule.is_established() => {
                    return Ok(OpenResult::TimedOut);
                }
                First::Left(opened) => return opened,
                First::Right(Err(error)) => return Err(Failed::Unknown(error)),
                First::Right(Ok(Some(missed))) => return Ok(OpenResult::Missed(position, missed)),
                First::Right(Ok(None)) if self.is_stream => return Ok(OpenResult::Buffered(position)),
                First::Right(Ok(None)) => {}
            }
        }
    }
}

impl WatchAttempt<'_> {
    async fn open(&self, endpoint: &Endpoint, budget: &Budget, progress: &Progress) -> Result<OpenResult, Failed> {
        let (body, target) = self.http.send_streaming(endpoint, budget, progress).await?;
        if matches!(body.http_status, 200 | 201) {
            return Ok(OpenResult::Open(body, target));
        }
        self.http.read_body(body, &target, endpoint, budget, progress).await.map(OpenResult::Refused)
    }
}

/// The watched key and whether the watch is recursive: the parts that all its requests share.
#[derive(Debug, Clone)]
pub struct WatchedKey {
    path: Arc<str>,
    recursive: bool,
}

impl WatchedKey {
    pub fn new(prefix: &str, key: &str, recursive: bool) -> Result<WatchedKey> {
        Ok(WatchedKey { path: key_path::encoded("key", prefix, key)?.into(), recursive })
    }

    /// Fails if the key is too long for an endpoint at any index.
    pub fn require_sendable(&self, cluster: &Cluster) -> Result<()> {
        overlong_line(cluster, &self.request(u64::MAX, true)).map_or(Ok(()), |length| Err(key_too_long("key", length)))
    }

    /// Requests events from `wait_index` on; 0 means from now on.
    pub fn request(&self, wait_index: u64, stream: bool) -> Request {
        let stream = if stream { "&stream=true" } else { "" };
        let query = format!("recursive={}{stream}&wait=true&waitIndex={wait_index}", self.recursive);
        Request { query: query.into(), ..Request::get(self.path.to_string()) }
    }

    /// The watched key as the server names it, or None if the keys prefix is not etcd's own.
    pub fn key(&self) -> Option<String> {
        let encoded = self.path.strip_prefix("/v2/keys")?;
        Some(percent::decode(encoded.trim_end_matches('/')))
    }

    pub fn path(&self) -> Arc<str> {
        self.path.clone()
    }

    pub fn is_recursive(&self) -> bool {
        self.recursive
    }
}

#[derive(Debug, Default)]
pub struct StreamSupport {
    has_delivered: bool,
    /// The response head did not arrive, although etcd sends it immediately.
    is_head_buffered: bool,
    /// How often the history had an event that a stream did not deliver.
    misses: u32,
}

impl StreamSupport {
    /// Records that a stream delivered an event.
    pub fn record_event(&mut self) {
        self.has_delivered = true;
        self.is_head_buffered = false;
    }

    /// Records that a response head arrived well ahead of any body, so heads are not buffered.
    pub fn record_unbuffered_head(&mut self) {
        self.is_head_buffered = false;
    }

    pub fn record_buffered_head(&mut self) {
        self.is_head_buffered = true;
    }

    pub fn record_miss(&mut self) {
        self.misses = self.misses.saturating_add(1);
    }

    /// One miss is tolerated if streaming has worked before, because the connection or the member may have died.
    pub fn works(&self) -> bool {
        !self.is_head_buffered && self.misses <= u32::from(self.has_delivered)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_watch_always_sends_gos_three_parameters() {
        let request = WatchedKey::new("/v2/keys", "/foo bar", true).expect("valid").request(12, false);
        assert_eq!(request.path, "/v2/keys/foo%20bar");
        assert_eq!(request.query, "recursive=true&wait=true&waitIndex=12");
    }

    #[test]
    fn a_stream_is_asked_for_in_sorted_order() {
        let request = WatchedKey::new("/v2/keys", "/foo", false).expect("valid").request(0, true);
        assert_eq!(request.query, "recursive=false&stream=true&wait=true&waitIndex=0");
    }

    #[test]
    fn streams_that_miss_events_are_given_up_and_one_that_has_died_is_not_the_end_of_all() {
        let mut new = StreamSupport::default();
        assert!(new.works());
        new.record_miss();
        assert!(!new.works());
        let mut proven = StreamSupport::default();
        proven.record_event();
        proven.record_miss();
        assert!(proven.works());
        proven.record_miss();
        assert!(!proven.works());
    }

    #[test]
    fn a_head_that_was_late_once_is_forgiven_when_another_comes_by_itself() {
        let mut support = StreamSupport::default();
        support.record_buffered_head();
        assert!(!support.works());
        support.record_unbuffered_head();
        assert!(support.works());
    }
}

//! Decides whether a watch stream still works. A silent member is checked by a quorum read, and the stream itself by a
//! probe: a member can answer reads while its stream is stuck, and send events while it receives no requests.

use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use bytes::Bytes;

use super::side_read::{SideRead, quorum_read};
use super::stream::Stream;
use super::stream_loop::{STABLE_AFTER, StreamEnd};
use crate::cluster::member_check::{MIN_CHECK_TIMEOUT, evidence_of_quorum_read};
use crate::cluster::watch::check_timeout;
use crate::common::error::Error;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::grpc::call::CallResult;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::status::Refusal;
use crate::rt::clock;
use crate::rt::future::hedge;
use crate::types::keys::DEFAULT_IDLE_TIMEOUT;
use crate::v3::probes::{ABSENT_KEY, proves_quorum};
use crate::v3::{Api, refusal};

/// The fraction of the idle timeout for which a member may be silent. The remainder is for checking it.
const SILENCE_FRACTION: f64 = 0.7;

/// A check is resent after this fraction of its timeout, because a request held by a dying leader never gets a
/// response.
const RESEND_FRACTION: f64 = 0.5;

/// With the time that a probe may take, this fits into the default idle timeout.
const BUSY_PROBE_INTERVAL: Duration = Duration::from_secs(2);

pub struct Checks {
    /// The shortest idle timeout of all watchers. None disables the checks.
    idle_timeout: Option<Duration>,
    /// When the member last proved that it follows its cluster.
    proved_at: Instant,
    /// The silence allowed before a check. It is short after an event and doubles with each check that passes.
    trusted_for: Duration,
    running: Option<Check>,
    pub has_passed: bool,
    /// The number of streams in a row that went silent at a member that passed its checks.
    pub silent_streams: u32,
}

struct Check {
    read: SideRead,
    began_at: Instant,
    /// When the check fails.
    next: Instant,
}

impl Checks {
    pub fn new(silent_streams: u32) -> Checks {
        let (proved_at, trusted_for) = (clock::now(), STABLE_AFTER);
        Checks { idle_timeout: None, proved_at, trusted_for, running: None, has_passed: false, silent_streams }
    }

    pub fn idle_timeout(&self) -> Option<Duration> {
        self.idle_timeout
    }

    pub fn set_idle_timeout(&mut self, idle_timeout: Option<Duration>, stream: &mut Stream) {
        let is_shorter = idle_timeout.is_some_and(|new| self.idle_timeout.is_none_or(|old| new < old));
        // The running check allows for more time than the new watcher has, so it begins again.
        if is_shorter && self.running.take().is_some() {
            stream.restart_wait();
        }
        self.idle_timeout = idle_timeout;
    }

    pub fn is_running(&self) -> bool {
        self.running.is_some()
    }

    /// The longest silence before a check.
    pub fn max_silence(&self) -> Duration {
        self.idle_timeout.unwrap_or(DEFAULT_IDLE_TIMEOUT).mul_f64(SILENCE_FRACTION)
    }

    /// Events put off the checks, but do not show that requests arrive.
    pub fn on_events(&mut self, stream: &mut Stream) -> Result<(), ConnectionError> {
        (self.proved_at, self.trusted_for, self.running) = (stream.last_message_at(), STABLE_AFTER, None);
        stream.probe_beside_events(BUSY_PROBE_INTERVAL)
    }

    /// Records a quorum read that has succeeded, also one that was sent for another purpose.
    pub fn on_quorum(&mut self) {
        (self.proved_at, self.trusted_for, self.running) = (clock::now(), self.trusted_for.saturating_mul(2), None);
        self.has_passed = true;
    }

    pub fn poll(&mut self, context: &mut Context<'_>) -> Poll<CallResult> {
        self.running.as_mut().map_or(Poll::Pending, |check| check.read.as_mut().poll(context))
    }

    pub fn on_response(&mut self, response: Result<Bytes, Refusal>, stream: &Stream) -> Result<(), StreamEnd> {
        if let Some(refusal) = response.err().filter(|refusal| !proves_quorum(refusal)) {
            return Err(self.fail(&refusal::failure(refusal, &stream.endpoint), stream));
        }
        self.record_result(None, stream);
        self.on_quorum();
        Ok(())
    }

    /// When `on_timer` is due. With `needs_probes`, the quorum reads of mirrors take the place of most checks.
    pub fn next_timer(&self, stream: &Stream, needs_probes: bool) -> Option<Instant> {
        if let Some(check) = &self.running {
            return Some(check.next);
        }
        let others = [self.overdue_at(stream), self.next_probe(stream).filter(|_| needs_probes || stream.is_alone())];
        self.idle_timeout.map(|_| others.into_iter().flatten().fold(self.next_check(stream), Instant::min))
    }

    /// A request without a response brings the check forward.
    fn next_check(&self, stream: &Stream) -> Instant {
        let regular = self.proved_at + self.max_silence().min(self.trusted_for);
        stream.waiting_since().map_or(regular, |since| regular.min(since.max(self.proved_at) + STABLE_AFTER))
    }

    fn next_probe(&self, stream: &Stream) -> Option<Instant> {
        stream.waiting_since().is_none().then(|| stream.last_message_at() + self.stream_silence(stream))
    }

    /// The silence of the stream before a probe, and after it. Without a read beside it, both must fit into the idle timeout.
    fn stream_silence(&self, stream: &Stream) -> Duration {
        if stream.is_alone() { self.max_silence() / 2 } else { self.max_silence() }
    }

    /// When the stream has owed a response for too long, although its member has shown that it is alive.
    fn overdue_at(&self, stream: &Stream) -> Option<Instant> {
        let since = stream.waiting_since().filter(|since| self.proved_at >= *since)?;
        let (oldest, patience) = (stream.blocked_since().unwrap_or(since), self.patience(stream));
        // A backlog that has held up the probe may be about to end, so a new watch gets time of its own.
        Some((clock::wait_start(oldest) + patience).max(clock::wait_start(since) + patience / 2))
    }

    /// A member that prepares one huge response is silent too, and starts again on the next stream.
    fn patience(&self, stream: &Stream) -> Duration {
        self.stream_silence(stream).max(MIN_CHECK_TIMEOUT).saturating_mul(1 << self.silent_streams.min(4))
    }

    pub fn on_timer(&mut self, api: &Api, stream: &mut Stream) -> Result<(), StreamEnd> {
        let now = clock::now();
        if self.running.is_some() {
            return self.extend_or_fail(now, stream);
        }
        if self.overdue_at(stream).is_some_and(|at| now >= at) {
            return self.on_overdue(stream);
        }
        if stream.waiting_since().is_none() {
            // Only what arrives after the probe excuses a late response.
            stream.has_message_grown();
            if clock::since(stream.opened_at) > self.patience(stream) {
                self.silent_streams = 0;
            }
        }
        // etcd logs warnings for each probe with an expired token, and a report of progress shows as much.
        let has_report =
            clock::since(stream.last_report_at()) < self.max_silence() + STABLE_AFTER && now >= self.next_check(stream);
        if !(stream.has_rejected_login() && has_report) {
            stream.send_probe().map_err(|error| StreamEnd::Broken(stream.open.grpc.explain(api, error)))?;
        }
        if now >= self.next_check(stream) {
            let grpc = &stream.open.grpc;
            let read = || quorum_read(api, grpc, ABSENT_KEY.into()).map_err(StreamEnd::Broken);
            let read = Box::pin(hedge(read()?, self.timeout().mul_f64(RESEND_FRACTION), read()?));
            self.running = Some(Check { read, began_at: now, next: now + self.timeout() });
        }
        Ok(())
    }

    fn on_overdue(&mut self, stream: &mut Stream) -> Result<(), StreamEnd> {
        if stream.has_message_grown() {
            stream.restart_wait();
            return Ok(());
        }
        reach(Branch::WatchStreamIsSilent);
        self.silent_streams = self.silent_streams.saturating_add(1);
        let text = format!("{} answers, but no longer on its watch stream", stream.endpoint.url());
        Err(StreamEnd::Distrusted(Error::new(Status::Timeout, text)))
    }

    /// Leaves time to reconnect, so that the watches resume within their idle timeout.
    fn timeout(&self) -> Duration {
        response_timeout(self.idle_timeout).mul_f64(0.8).max(MIN_CHECK_TIMEOUT)
    }

    fn extend_or_fail(&mut self, now: Instant, stream: &mut Stream) -> Result<(), StreamEnd> {
        let timeout = self.timeout();
        if let Some(check) = &mut self.running {
            // A stall of this process does not count against the member.
            let until = clock::wait_start(check.began_at) + timeout;
            if now < until {
                check.next = until;
                return Ok(());
            }
            // Nor does the time that the response spends behind other bytes.
            if let Some(until) = stream.busy_at().map(|at| at + timeout).filter(|until| now < *until) {
                check.next = until;
                return Ok(());
            }
        }
        let text = format!("it did not answer within {} ms", timeout.as_millis());
        Err(self.fail(&Error::new(Status::Timeout, text).at(stream.endpoint.url()), stream))
    }

    fn record_result(&self, failure: Option<&Error>, stream: &Stream) {
        if let Some(check) = &self.running {
            stream.open.grpc.report(evidence_of_quorum_read(check.began_at, failure));
        }
    }

    fn fail(&self, error: &Error, stream: &Stream) -> StreamEnd {
        reach(Branch::WatchMemberIsDistrusted);
        self.record_result(Some(error), stream);
        let url = stream.endpoint.url();
        let text = format!("{url} has been silent, and has failed a check of its quorum: {}", error.message());
        StreamEnd::Distrusted(Error::new(Status::Timeout, text).at(url).with_http_status(error.http_status()))
    }
}

/// How long a member may take to respond.
pub fn response_timeout(idle_timeout: Option<Duration>) -> Duration {
    check_timeout(idle_timeout, SILENCE_FRACTION)
}

//! How far the watches of a stream have got while they receive no events. `Reporting` schedules the *rounds* in which
//! the stream asks for a report of progress, `Rounds` interprets the reports, and `position.rs` applies them to one
//! watch.
//!
//! For mirrors a round begins with a quorum read, and goes on only if a watch is behind that read's revision. Each
//! round is later *reviewed*: the mirrors and watchers that it has not advanced are told so, and then use reads of
//! their own.
//!
//! Since 3.4.25 and 3.5.8, a report of progress is *ordered*: it follows all earlier events, and is withheld while any
//! watch of the stream is behind. Older servers answer at once, whatever is still to come. Their report counts only for
//! a watch that is known to be *synced*, which etcd gives each event as it happens, and only after a further report
//! without older events in between.

use std::task::{Context, Poll, ready};
use std::time::{Duration, Instant};

use bytes::Bytes;
use prost::Message;

use super::commits::Moment;
use super::position::Report;
use super::side_read::{SideRead, quorum_read};
use super::stream::Stream;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::status::Code;
use crate::rt::clock;
use crate::types::kv::options::Reports;
use crate::v3::Api;
use crate::v3::probes::{ABSENT_KEY, proves_quorum};
use crate::v3::wire::decode::index;
use crate::v3::wire::messages::{RangeResponse, ResponseHeader};

const PROGRESS_INTERVAL: Duration = Duration::from_secs(4);

const REVIEW_AFTER: Duration = Duration::from_millis(1250);

/// The time that a mirror has after a review to confirm itself by reads, before it would be too old.
const TIME_FOR_OWN_READS: Duration = Duration::from_secs(1);

/// Those reads may need a new connection. On a slow link a round begins earlier for that, by at most as much again.
const ROUND_TRIPS_FOR_OWN_READS: u32 = 5;

/// Several of etcd's passes through its history, after which a new watch has usually caught up.
const FOLLOW_UP_AFTER: Duration = Duration::from_millis(400);

/// etcd queues this many responses for a stream. A watch whose response does not fit is no longer synced.
const SERVER_QUEUE: usize = 128;

pub struct Reporting {
    /// The most that any watcher of the stream wants.
    pub reports: Reports,
    freshness_interval: Duration,
    /// How long the last quorum read took.
    round_trip: Duration,
    opened_at: Instant,
    /// When the last round began.
    began_at: Option<Moment>,
    /// The quorum read of this round, and the highest revision that the stream had seen before it.
    quorum_read: Option<(SideRead, u64)>,
    /// Set once the user has proved not to be root.
    reads_watched_key: bool,
    /// Whether the round may ask once more: old servers need that, and newer ones may have withheld their report.
    may_follow_up: bool,
    needs_review: bool,
}

/// What a quorum read has shown.
pub enum Finding {
    Nothing,
    Quorum,
    /// The cluster has a lower revision than the stream's member had.
    OlderHistory,
}

impl Reporting {
    pub fn new(max_mirror_age: Duration) -> Reporting {
        Reporting {
            reports: Reports::Changes,
            freshness_interval: max_mirror_age.saturating_sub(REVIEW_AFTER + TIME_FOR_OWN_READS),
            round_trip: Duration::ZERO,
            opened_at: clock::now(),
            began_at: None,
            quorum_read: None,
            reads_watched_key: false,
            may_follow_up: false,
            needs_review: false,
        }
    }

    /// When `on_timer` is due. `default_interval` applies if no watcher wants reports.
    pub fn next_timer(&self, stream: &Stream, default_interval: Duration) -> Instant {
        let later_steps = [self.next_follow_up(stream), self.next_review()];
        later_steps.into_iter().flatten().fold(self.next_round(default_interval), Instant::min)
    }

    fn next_round(&self, default_interval: Duration) -> Instant {
        let last = self.began_at.map_or(self.opened_at, |at| at.instant);
        last + match self.reports {
            Reports::Changes => default_interval,
            Reports::Progress => PROGRESS_INTERVAL,
            // After a reconnect the mirrors are already old.
            Reports::Freshness if self.began_at.is_none() => FOLLOW_UP_AFTER,
            Reports::Freshness => self
                .freshness_interval
                .saturating_sub(TIME_FOR_OWN_READS.min(ROUND_TRIPS_FOR_OWN_READS * self.round_trip)),
        }
    }

    fn next_follow_up(&self, stream: &Stream) -> Option<Instant> {
        (self.may_follow_up && stream.may_request_progress()).then(|| stream.last_round_at() + FOLLOW_UP_AFTER)
    }

    fn next_review(&self) -> Option<Instant> {
        self.began_at.filter(|_| self.needs_review).map(|at| at.instant + REVIEW_AFTER)
    }

    pub fn on_timer(
        &mut self,
        api: &Api,
        stream: &mut Stream,
        default_interval: Duration,
    ) -> Result<(), ConnectionError> {
        let now = clock::now();
        if now >= self.next_round(default_interval) {
            return self.begin_round(api, stream);
        }
        if let Some(began_at) = self.began_at.filter(|_| self.next_review().is_some_and(|at| now >= at)) {
            self.needs_review = false;
            stream.review(began_at);
        }
        if self.next_follow_up(stream).is_some_and(|at| now >= at) {
            self.may_follow_up = false;
            if stream.can_advance() {
                stream.request_progress()?;
            }
        }
        Ok(())
    }

    fn begin_round(&mut self, api: &Api, stream: &mut Stream) -> Result<(), ConnectionError> {
        let is_for_mirrors = self.reports == Reports::Freshness;
        (self.began_at, self.quorum_read) = (Some(Moment::now()), None);
        (self.needs_review, self.may_follow_up) = (self.reports != Reports::Changes, !is_for_mirrors);
        if is_for_mirrors { self.start_read(api, stream) } else { stream.request_progress() }
    }

    fn start_read(&mut self, api: &Api, stream: &Stream) -> Result<(), ConnectionError> {
        let mut mirrors = stream.watchers().filter(|subscription| subscription.settings.reports == Reports::Freshness);
        let watched =
            mirrors.next().filter(|_| self.reads_watched_key).map(|subscription| subscription.keys.start.clone());
        let read = quorum_read(api, &stream.open.grpc, watched.unwrap_or(ABSENT_KEY.into()))?;
        self.quorum_read = Some((read, stream.store_revision()));
        Ok(())
    }

    /// Continues the round when its quorum read has ended.
    pub fn poll(
        &mut self,
        context: &mut Context<'_>,
        api: &Api,
        stream: &mut Stream,
    ) -> Poll<Result<Finding, ConnectionError>> {
        let Some((read, seen)) = &mut self.quorum_read else { return Poll::Pending };
        let (response, seen) = (ready!(read.as_mut().poll(context)), *seen);
        (self.quorum_read, self.round_trip) =
            (None, self.began_at.map_or(Duration::ZERO, |at| clock::since(at.instant)));
        let finding = match response? {
            Ok(message) => match header_of(message).filter(|header| stream.is_own_cluster(header.cluster_id)) {
                Some(header) if index(header.revision) < seen => return Poll::Ready(Ok(Finding::OlderHistory)),
                Some(header) => {
                    self.began_at.into_iter().for_each(|sent_at| stream.on_commit(header.revision, sent_at));
                    Finding::Quorum
                }
                None => Finding::Nothing,
            },
            Err(refusal) if refusal.code == Code::PERMISSION_DENIED && !self.reads_watched_key => {
                self.reads_watched_key = true;
                return Poll::Ready(self.start_read(api, stream).map(|()| Finding::Quorum));
            }
            Err(refusal) if proves_quorum(&refusal) => Finding::Quorum,
            Err(_) => Finding::Nothing,
        };
        self.may_follow_up = true;
        let may_be_behind = stream.can_advance() || stream.commits.current_at(i64::MAX) < self.began_at;
        // A report takes the place of the probe that would soon be due.
        let replaces_probe = stream.has_rejected_login() && clock::since(stream.last_message_at()) >= PROGRESS_INTERVAL;
        if may_be_behind || replaces_probe || stream.open.grpc.should_move() {
            stream.request_progress()?;
        }
        Poll::Ready(Ok(finding))
    }
}

fn header_of(message: Bytes) -> Option<ResponseHeader> {
    RangeResponse::decode(message).ok()?.header.filter(|header| header.revision > 0)
}

/// The requests for progress on one stream, and their responses.
#[derive(Default)]
pub struct Rounds {
    is_ordered: bool,
    /// The responses that may still come. A server whose reports are ordered drops the requests that it cannot answer.
    owed: u32,
    /// The last request, until it is answered.
    open: Option<Request>,
    /// The store's revision in an earlier report that was not ordered.
    candidate: u64,
    /// Whether events from before the candidate have arrived in this round, so that more may be on their way.
    has_late_events: bool,
    /// The responses with events in this round, and in those before it that may belong to the same burst.
    messages: usize,
    earlier_messages: usize,
}

/// A request for progress.
struct Request {
    /// The watch id of the first create request after it.
    next_id: i64,
    had_watches: bool,
    /// Whether a later create request was answered, and whether events have arrived.
    is_overtaken: bool,
    has_events: bool,
}

impl Rounds {
    pub fn is_ordered(&self) -> bool {
        self.is_ordered
    }

    pub fn owed(&self) -> u32 {
        self.owed
    }

    pub fn is_unanswered(&self) -> bool {
        self.open.is_some()
    }

    /// A report settles the one before only if it was requested after that had arrived.
    pub fn may_begin(&self) -> bool {
        self.is_ordered || self.open.is_none()
    }

    pub fn begin(&mut self, next_id: i64, had_watches: bool) {
        // The server has since been idle and responsive, so it holds no report back.
        if self.open.as_ref().is_some_and(|last| last.is_overtaken && !last.has_events) {
            self.owed = 0;
        }
        self.owed = self.owed.saturating_add(1);
        self.open = Some(Request { next_id, had_watches, is_overtaken: false, has_events: false });
    }

    /// Records the response to the create request with this id. Older servers answer both kinds of request in order, so
    /// a response that overtakes a report shows a newer one. It always does on a stream without watches.
    pub fn on_created(&mut self, requested_id: i64) {
        let Some(request) = self.open.as_mut().filter(|request| requested_id >= request.next_id) else { return };
        (self.is_ordered, request.is_overtaken) = (true, true);
        if !request.had_watches {
            (self.owed, self.open) = (self.owed.saturating_sub(1), None);
        }
    }

    pub fn on_events(&mut self, store_revision: u64) {
        self.has_late_events |= store_revision <= self.candidate;
        self.messages = self.messages.saturating_add(1);
        if let Some(request) = &mut self.open {
            request.has_events = true;
        }
    }

    /// Whether the server's queue may have been full.
    pub fn is_congested(&self) -> bool {
        self.messages.saturating_add(self.earlier_messages) >= SERVER_QUEUE
    }

    /// Interprets a response for all watches.
    pub fn end(&mut self, store_revision: u64) -> Option<Report> {
        (self.owed, self.open) = (self.owed.checked_sub(1)?, None);
        if self.is_ordered {
            return Some(Report::Ordered(store_revision));
        }
        if std::mem::take(&mut self.has_late_events) {
            return None;
        }
        self.earlier_messages = std::mem::take(&mut self.messages);
        Some(Report::Settled(std::mem::replace(&mut self.candidate, store_revision)))
    }
}

#[cfg(test)]
mod tests {
    use super::Report::*;
    use super::*;

    fn round(rounds: &mut Rounds, revision: u64) -> Option<Report> {
        rounds.begin(7, true);
        rounds.end(revision)
    }

    #[test]
    fn an_old_server_settles_a_revision_by_a_round_without_older_events() {
        let mut rounds = Rounds::default();
        assert_eq!(round(&mut rounds, 10), Some(Settled(0)));
        assert_eq!(rounds.end(11), None, "a second response is no round");
        rounds.on_events(10);
        assert_eq!(round(&mut rounds, 20), None);
        rounds.on_events(11);
        assert_eq!([30, 40].map(|revision| round(&mut rounds, revision)), [Some(Settled(10)), Some(Settled(30))]);
    }

    #[test]
    fn a_server_that_lets_a_later_request_overtake_a_report_orders_its_reports() {
        let mut rounds = Rounds::default();
        rounds.begin(7, false);
        rounds.on_created(6);
        assert!(!rounds.may_begin());
        rounds.on_created(7);
        assert_eq!((rounds.owed(), round(&mut rounds, 10)), (0, Some(Ordered(10))));
    }
}

//! Schedules the rounds in which a stream asks how far the store is. `progress.rs` interprets the responses.

use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use super::stream::Stream;
use crate::net::grpc::call::Call;
use crate::net::grpc::error::ConnectionError;
use crate::rt::clock;
use crate::types::kv::watch::Reports;
use crate::v3::refusal;
use crate::v3::refusal::RefusalKind;

const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);
const CURRENCY_INTERVAL: Duration = Duration::from_secs(1);

/// A quorum read is sent again after this time, because a request held by a dying leader never gets a response.
const RESEND_AFTER: Duration = Duration::from_millis(2500);

pub struct Reporting {
    /// The most that any watcher of the stream wants.
    pub reports: Reports,
    /// The quorum read that precedes a round for `Reports::Currency`, and when it was sent.
    quorum_read: Option<(Call, Instant)>,
}

impl Reporting {
    pub fn new() -> Reporting {
        Reporting { reports: Reports::Changes, quorum_read: None }
    }

    /// When `begin_round` is due. `default_interval` applies if no watcher wants reports.
    pub fn next_round(&self, stream: &Stream, default_interval: Duration) -> Instant {
        match (&self.quorum_read, self.reports) {
            (Some((_, sent_at)), _) => *sent_at + RESEND_AFTER,
            (None, Reports::Changes) => stream.last_round_at() + default_interval,
            (None, Reports::Progress) => stream.last_round_at() + PROGRESS_INTERVAL,
            (None, Reports::Currency) => stream.last_round_at() + CURRENCY_INTERVAL,
        }
    }

    pub fn begin_round(&mut self, stream: &mut Stream) -> Result<(), ConnectionError> {
        self.quorum_read = None;
        match self.reports {
            Reports::Changes => stream.request_progress(),
            Reports::Progress => stream.probe_and_request_progress(None),
            Reports::Currency => {
                self.quorum_read = Some((stream.open.start_quorum_read()?, clock::read()));
                Ok(())
            }
        }
    }

    /// Continues the round when its quorum read has ended.
    pub fn poll(&mut self, context: &mut Context<'_>, stream: &mut Stream) -> Poll<Result<(), ConnectionError>> {
        let Some((call, sent_at)) = &mut self.quorum_read else { return Poll::Pending };
        let refusal = std::task::ready!(call.poll_response(context))?.err();
        // etcd checks permissions after the read, so such a refusal also proves the quorum.
        let has_quorum = refusal.is_none_or(|refusal| refusal::classify(&refusal) == RefusalKind::Refused);
        let current_at = has_quorum.then_some(*sent_at);
        self.quorum_read = None;
        Poll::Ready(stream.probe_and_request_progress(current_at))
    }
}

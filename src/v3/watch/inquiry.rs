//! Asks for reports of progress between the rounds of `progress.rs`, because a mirror waits for a revision. All mirrors
//! of a stream share these requests.
//!
//! One request is not always enough: the member may not have applied that revision yet, and it drops the request while
//! any watch of the stream is behind. Reports that are not ordered need time between them, so those are not hurried.

use std::time::{Duration, Instant};

use super::stream::Stream;
use crate::net::grpc::error::ConnectionError;
use crate::rt::clock;

/// What a member gets to answer the first request, besides two round trips. It doubles with each further request.
const FIRST_PAUSE: Duration = Duration::from_millis(2);

/// They span half a second, in which etcd passes through its history several times.
const MAX_REQUESTS: u32 = 9;

#[derive(Default)]
pub struct Inquiry {
    /// The highest revision that a mirror has waited for, and the requests for it so far.
    revision: u64,
    requests: u32,
    repeat_at: Option<Instant>,
}

impl Inquiry {
    /// Asks at once, unless an inquiry for this revision is under way.
    pub fn begin(&mut self, revision: u64, stream: &mut Stream) -> Result<(), ConnectionError> {
        let is_under_way = revision <= self.revision && self.next_request(stream).is_some();
        if is_under_way || !stream.has_ordered_reports() {
            return Ok(());
        }
        (self.revision, self.requests) = (revision, 0);
        self.request(stream)
    }

    /// When `request` is due.
    pub fn next_request(&self, stream: &Stream) -> Option<Instant> {
        self.repeat_at.filter(|_| stream.current_report() < Some(self.revision))
    }

    pub fn request(&mut self, stream: &mut Stream) -> Result<(), ConnectionError> {
        let pause = FIRST_PAUSE * (1 << self.requests) + 2 * stream.open.grpc.channel().round_trip();
        self.requests += 1;
        self.repeat_at = (self.requests < MAX_REQUESTS).then(|| clock::now() + pause);
        stream.request_progress()
    }
}

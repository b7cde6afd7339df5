//! Opens a watch at one endpoint.

use std::pin::pin;
use std::time::Duration;

use super::check_schedule::CheckSchedule;
use super::silence::{Missed, SilenceMonitor};
use crate::cluster::attempt::{Attempt, Failed};
use crate::cluster::endpoint::Endpoint;
use crate::cluster::watch::position::Position;
use crate::net::body::StreamingResponse;
use crate::net::deadline::Budget;
use crate::net::message::{HttpResponse, Target};
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::v2::attempt::HttpAttempt;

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
    pub is_stream: bool,
}

impl Attempt for WatchAttempt<'_> {
    type Response = OpenResult;

    /// There is no header timeout, as in Go: a proxy may buffer the head until the first event. The monitor checks the
    /// member instead.
    async fn run(
        &self,
        endpoint: &Endpoint,
        budget: &Budget,
        progress: &Progress,
    ) -> std::result::Result<OpenResult, Failed> {
        let mut opening = pin!(self.open(endpoint, budget, progress));
        let mut position = self.position.clone();
        if self.is_stream && position.wait_index() == 0 && self.monitor.idle_timeout.is_some() {
            if let Ok(opened) = clock::timeout(HEAD_WAIT, opening.as_mut()).await {
                return opened;
            }
            // If the head never arrives, the index from this check is the start of a watch "from now".
            let mut check = Box::pin(self.monitor.check(endpoint, HEAD_WAIT));
            match first(opening.as_mut(), check.as_mut()).await {
                First::Left(opened) => return opened,
                // A failure is ignored here, because the member is checked again below.
                First::Right(check) => position.on_registered(check.result.unwrap_or(0)),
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
    async fn open(
        &self,
        endpoint: &Endpoint,
        budget: &Budget,
        progress: &Progress,
    ) -> std::result::Result<OpenResult, Failed> {
        let (body, target) = self.http.send_streaming(endpoint, budget, progress).await?;
        if matches!(body.http_status, 200 | 201) {
            return Ok(OpenResult::Open(body, target));
        }
        self.http.read_body(body, &target, endpoint, budget, progress).await.map(OpenResult::Refused)
    }
}

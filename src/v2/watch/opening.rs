//! Opens a watch at one endpoint.

use std::pin::pin;
use std::time::Duration;

use super::check_schedule::CheckSchedule;
use super::silence::{Missed, Silence};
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

/// The head of a stream comes as soon as etcd has the request.
const PROMPT: Duration = Duration::from_millis(500);

/// What an endpoint answered to a watch request.
pub enum Watching {
    /// Events will come.
    Open(StreamingResponse, Target),
    /// Not even the head of a stream comes, though the member is well: something on the way holds the answer back. With the
    /// position that the watch has now.
    HeldBack(Position),
    /// The same, and the history has something that should have come.
    Missed(Position, Box<Missed>),
    /// A gateway does not wait as long as a watch does.
    TimedOut,
    /// Anything but success.
    Refused(HttpResponse),
}

/// An attempt that stops at the head of a successful answer.
pub struct WatchAttempt<'a> {
    pub http: HttpAttempt<'a>,
    pub silence: Silence<'a>,
    pub position: &'a Position,
    pub is_stream: bool,
}

impl Attempt for WatchAttempt<'_> {
    type Answer = Watching;

    /// No header timeout, as in Go: a proxy may hold the head back until the first event. The silence is judged instead.
    async fn run(
        &self,
        endpoint: &Endpoint,
        budget: &Budget,
        progress: &Progress,
    ) -> std::result::Result<Watching, Failed> {
        let mut opening = pin!(self.open(endpoint, budget, progress));
        let mut position = self.position.clone();
        if self.is_stream && position.wait_index() == 0 && self.silence.limit.is_some() {
            if let Ok(opened) = clock::timeout(PROMPT, opening.as_mut()).await {
                return opened;
            }
            // Where the head never comes, this is where the watch from now on began.
            let mut check = Box::pin(self.silence.check(endpoint, PROMPT));
            match first(opening.as_mut(), check.as_mut()).await {
                First::Left(opened) => return opened,
                // A member that fails is asked again before it is judged.
                First::Right(check) => position.registered(check.result.unwrap_or(0)),
            }
        }
        let mut pace = CheckSchedule::from(0);
        loop {
            let silence = {
                let mut silence = pin!(self.silence.lasts(endpoint, &mut position, &mut pace));
                first(opening.as_mut(), silence.as_mut()).await
            };
            match silence {
                First::Left(Err(Failed::Unknown(error))) if error.http_status() == 504 && pace.has_lasted() => {
                    return Ok(Watching::TimedOut);
                }
                First::Left(opened) => return opened,
                First::Right(Err(error)) => return Err(Failed::Unknown(error)),
                First::Right(Ok(Some(missed))) => return Ok(Watching::Missed(position, missed)),
                First::Right(Ok(None)) if self.is_stream => return Ok(Watching::HeldBack(position)),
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
    ) -> std::result::Result<Watching, Failed> {
        let (open, hop) = self.http.send_streaming(endpoint, budget, progress).await?;
        if matches!(open.http_status, 200 | 201) {
            return Ok(Watching::Open(open, hop));
        }
        self.http.read_body(open, &hop, endpoint, budget, progress).await.map(Watching::Refused)
    }
}

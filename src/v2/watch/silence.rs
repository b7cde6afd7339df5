//! Waits on a watch, however long it is quiet, as long as its member can be trusted and the history holds nothing that it should
//! have brought.

use std::pin::pin;
use std::time::Duration;

use super::check_schedule::CheckSchedule;
use super::documents::Documents;
use super::event;
use super::request::Watched;
use super::resync::is_history_cleared;
use super::state::WatchState;
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::{Check, Endpoint};
use crate::cluster::member_check;
use crate::cluster::watch::position::Position;
use crate::cluster::watch::silence::check_timeout;
use crate::common::error::{Effect, Error, Result};
use crate::common::memory::over_the_limit;
use crate::common::status::Status;
use crate::net::body::StreamingResponse;
use crate::net::message::{HttpResponse, Target};
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::types::response::Response;
use crate::v2::one_member::WatchReply;
use crate::v2::{failure, keys, one_member};

/// etcd writes an event that it finds in its history right behind the head of the answer. When none has come after this
/// time, there is none.
pub const AMPLE: Duration = Duration::from_secs(1);

/// The same where the history has no such time.
const AMPLE_IN_A_HURRY: Duration = Duration::from_millis(200);

/// Of the time within which a bad member is noticed, so much is silence; in the rest it can answer the question, and the history
/// can be looked into.
pub const SILENT_PART: f64 = 0.65;

/// After so many events that a stream may be deaf, so short a silence is reason to ask. Once in 100 events that costs nothing; and
/// a store in a burst has forgotten the next event before long.
const SUSPICIOUS_SILENCE: Duration = Duration::from_millis(10);

/// How many members behind one address may keep a look into the history waiting.
const MOST_SILENT: usize = 2;

/// The history also has events that no watch is told of.
const MOST_OF_NO_CONCERN: usize = 100;

/// What a wait for the next document of a watch ended with.
pub enum Waited {
    /// A document of the body, or its clean end.
    Document(Option<bytes::Bytes>),
    Broken(Error),
    /// The member does not answer, or cannot speak for its cluster.
    Distrusted(Error),
    /// etcd may have dropped the stream: the watch has to be registered anew, from its position on.
    Unproven,
    /// The connection has died, or something on the way holds the answer back.
    Missed(Box<Missed>),
}

/// An event from the history that a watch should have brought.
pub struct Missed {
    pub event: Response,
    pub index: u64,
    /// The head of the answer that had it.
    pub head: HttpResponse,
}

/// How quiet a member may be before it is asked whether it is alive.
pub struct Silence<'a> {
    pub caller: &'a Caller,
    pub state: &'a WatchState,
    pub watched: &'a Watched,
    /// None trusts every silence.
    pub limit: Option<Duration>,
}

impl Silence<'_> {
    /// Waits for the next document. Bytes that make no document are no sign of life: a proxy may send them in the name of a
    /// member that has stopped.
    pub async fn next_document(
        &self,
        open: &mut StreamingResponse,
        hop: &Target,
        documents: &mut Documents,
        endpoint: &Endpoint,
        position: &mut Position,
        pace: &mut CheckSchedule,
    ) -> Waited {
        let mut document = pin!(read_document(open, hop, documents, self.caller.config().max_body));
        loop {
            if pace.may_be_deaf() {
                return match clock::timeout(SUSPICIOUS_SILENCE, document.as_mut()).await {
                    Ok(Ok(document)) => Waited::Document(document),
                    Ok(Err(error)) => Waited::Broken(error),
                    Err(_) => Waited::Unproven,
                };
            }
            let waited = {
                let mut silence = pin!(self.lasts(endpoint, position, pace));
                first(document.as_mut(), silence.as_mut()).await
            };
            match waited {
                First::Left(Ok(document)) => return Waited::Document(document),
                First::Left(Err(error)) => return Waited::Broken(error),
                First::Right(Err(error)) => return Waited::Distrusted(error),
                First::Right(Ok(Some(missed))) => return Waited::Missed(missed),
                First::Right(Ok(None)) => {}
            }
        }
    }

    /// Ends after a silence and a look at what it means: with the reason where the member cannot be trusted, with an event
    /// where one should have come.
    pub async fn lasts(
        &self,
        endpoint: &Endpoint,
        position: &mut Position,
        pace: &mut CheckSchedule,
    ) -> Result<Option<Box<Missed>>> {
        let Some(limit) = self.limit else { return std::future::pending().await };
        let silence = pace.silence(limit);
        let rest = silence.saturating_sub(pace.since_the_last_look());
        let waited = {
            let (mut resting, mut leaving) = (pin!(clock::sleep(rest)), pin!(pace.store_leaves(position)));
            first(resting.as_mut(), leaving.as_mut()).await
        };
        if let First::Right(index) = waited {
            return Ok(self.look(endpoint, position, pace, index, AMPLE_IN_A_HURRY).await);
        }
        let check = self.check(endpoint, pace.fresh(silence)).await;
        let index = check.result?;
        pace.seen(check.asked_at, index);
        if pace.wants_to_listen() {
            pace.listens(self.state.store_index.listen(self.caller, index));
        }
        if !position.needs_a_look(index, pace.is_unproven(limit)) {
            return Ok(None);
        }
        let ample = if pace.is_hurried() { AMPLE_IN_A_HURRY } else { AMPLE };
        Ok(self.look(endpoint, position, pace, index, ample).await)
    }

    /// Looks into the history when it is this watch's turn.
    async fn look(
        &self,
        endpoint: &Endpoint,
        position: &mut Position,
        pace: &mut CheckSchedule,
        index: u64,
        ample: Duration,
    ) -> Option<Box<Missed>> {
        // Who gets no place in this time must look after the member again, and tries later.
        let _place = clock::timeout(AMPLE, self.state.looks_into_history.acquire()).await.ok()?.ok()?;
        let missed = Box::pin(self.look_into_history(endpoint, position, index, ample)).await;
        if missed.is_some() && position.has_gap() {
            // Nobody can bring again what the gap had, so the connection gets all the time to show that it was only slow.
            clock::sleep(AMPLE).await;
        }
        pace.proven();
        missed
    }

    /// Whether the history has an event that should have come, now that the store has reached `index`. Asked without a stream and
    /// over another connection, it answers also where the watch's own connection has died, the member behind it has stopped, or
    /// a proxy holds streams back. An empty history is what moves the position of a quiet watch.
    async fn look_into_history(
        &self,
        endpoint: &Endpoint,
        position: &mut Position,
        index: u64,
        ample: Duration,
    ) -> Option<Box<Missed>> {
        let (mut silent, mut of_no_concern) = (0, 0);
        while silent < MOST_SILENT && of_no_concern < MOST_OF_NO_CONCERN {
            let from = position.look_from();
            let request = self.watched.request(from, false);
            let asked = one_member::send_watch(self.caller, endpoint, &request, AMPLE, ample).await;
            let answer = match asked {
                Ok(WatchReply::Answer(answer)) => answer,
                Ok(WatchReply::Nothing(mut waiting)) => {
                    position.nothing_until(keys::response::index_of(&waiting.0.take_head()).unwrap_or(0));
                    return None;
                }
                // Of several members behind one address, the next connection may reach another.
                Err(error) if error.status() == Status::Timeout => {
                    silent += 1;
                    continue;
                }
                Err(_) => return None,
            };
            if answer.http_status != 200 {
                let refusal = failure::refusal(&answer, endpoint.url(), Effect::Read);
                if is_history_cleared(&refusal) {
                    position.forgotten(refusal.server().map_or(index, |server| server.index.max(index)));
                }
                return None;
            }
            let (event, found) = event::decode(answer.body.clone(), &answer, endpoint.url()).ok()?;
            if found < from {
                return None;
            }
            if found > index {
                // It has just happened, and is on its way.
                position.nothing_until(found.saturating_sub(1));
                return None;
            }
            if event::is_meant_for(self.watched, &event) {
                return Some(Box::new(Missed { event, index: found, head: answer }));
            }
            position.nothing_until(found);
            of_no_concern += 1;
        }
        None
    }

    /// Whether the member can be trusted, and the store's index. The answer is not older than `fresh`.
    pub async fn check(&self, endpoint: &Endpoint, fresh: Duration) -> Check {
        let patience = check_timeout(self.limit, SILENT_PART);
        let mut check = member_check::check(self.caller, endpoint, fresh, patience).await;
        check.result = check.result.map_err(|error| {
            let text =
                format!("{} has been silent and cannot speak for its cluster: {}", endpoint.url(), error.message());
            Error::new(Status::Timeout, text).at(endpoint.url()).with_http_status(error.http_status())
        });
        check
    }
}

/// The next document; None at the clean end of the body.
async fn read_document(
    open: &mut StreamingResponse,
    hop: &Target,
    documents: &mut Documents,
    max_body: usize,
) -> Result<Option<bytes::Bytes>> {
    loop {
        let Some(piece) = open.next_piece(hop).await? else { return Ok(None) };
        documents.add(&piece).map_err(|error| error.at(&hop.origin.to_string()))?;
        let document = documents.take();
        let bytes = document.as_ref().map_or(documents.unfinished_bytes(), bytes::Bytes::len);
        if bytes > max_body {
            let origin = hop.origin.to_string();
            let text = format!("an event of {origin} is {}", over_the_limit(max_body));
            return Err(Error::new(Status::TooLarge, text).at(&origin));
        }
        if document.is_some() {
            return Ok(document);
        }
    }
}

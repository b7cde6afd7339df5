//! Catches up with the event history. A watch request for a past index returns one event per round trip, so several
//! indexes are requested concurrently. No event is missed: an event at an index is in the response for that index.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use tokio::task::JoinSet;

use super::event;
use super::follower::HttpWatch;
use super::silence::HISTORY_WAIT;
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check::{Check, Question, shared_check};
use crate::common::error::{Effect, Error, Result};
use crate::common::faults;
use crate::common::status::Status;
use crate::ffi::panics;
use crate::net::body::StreamingResponse;
use crate::net::message::Target;
use crate::net::permits::Permit;
use crate::rt::clock;
use crate::types::keys::DEFAULT_IDLE_TIMEOUT;
use crate::types::response::Response;
use crate::v2::call::WatchReply;
use crate::v2::{call, failure};

/// etcd sends an event from its history right after the response head. A request without an event after this time
/// releases its permit and keeps waiting. The timeout does not prove that there is no event.
const BODY_TIMEOUT: Duration = Duration::from_millis(100);

/// How many indexes to request next. Doubles while more than half of the requests return distinct events.
fn next_width(events: usize, requested: usize) -> usize {
    if events.saturating_mul(2) > requested { requested.saturating_mul(2) } else { 1 }
}

/// The result of the request for one index.
struct Lookup {
    wait_index: u64,
    result: LookupResult,
}

enum LookupResult {
    /// The first event at or after the requested index, and the event's index.
    Event(Response, u64),
    /// There is no event yet, and the request is still open.
    Pending(Box<(StreamingResponse, Target)>),
    /// The response ended without an event. Some proxies end slow responses this way.
    Empty,
}

/// How a round of requests ended.
enum Round {
    /// The number of events delivered and of indexes requested.
    Events(usize, usize),
    /// The history has no more events. This request waits for the next one.
    EndOfHistory(Box<(StreamingResponse, Target)>),
}

impl HttpWatch {
    /// Delivers the events between the position and the start of the live stream, which is not read meanwhile. That
    /// range is fixed, however fast the store advances.
    ///
    /// If the last event lies well before the end of the range, returns the request that waits after that event. It
    /// replaces the live stream.
    pub async fn catch_up(&mut self, endpoint: &Arc<Endpoint>) -> Result<Option<(StreamingResponse, Target)>> {
        let mut width = 1;
        while self.position.has_history_to_read() {
            match self.read_round(width, endpoint).await? {
                Round::Events(delivered, requested) => width = next_width(delivered, requested),
                Round::EndOfHistory(waiting) => return Ok(Some(*waiting)),
            }
        }
        Ok(None)
    }

    /// Requests up to `width` indexes concurrently, limited by this watch's share of the endpoint's permits.
    async fn read_round(&mut self, width: usize, endpoint: &Arc<Endpoint>) -> Result<Round> {
        let mut requests = self.spawn_requests(width, endpoint);
        let (count, mut delivered) = (requests.len(), 0);
        let mut found: Vec<Lookup> = Vec::new();
        while self.position.has_history_to_read() {
            let Some(joined) = requests.join_next().await else { break };
            let (index, reply) = joined.map_err(|_| Error::new(Status::Internal, "a request of a watch was lost"))?;
            found.push(decode_reply(index, reply?, endpoint.url())?);
            while let Some(next) = take_next(&mut found, self.position.wait_index()) {
                match next.result {
                    LookupResult::Event(event, index) if index <= self.position.live_after() => {
                        self.deliver(event, index).await?;
                        delivered += 1;
                        self.reconnector.pauses.reset();
                    }
                    // The live stream will deliver it.
                    LookupResult::Event(_, index) => self.position.skip_to(index),
                    LookupResult::Pending(waiting) => return Ok(Round::EndOfHistory(waiting)),
                    LookupResult::Empty => {
                        clock::sleep(self.reconnector.pauses.next_pause()).await;
                        return Ok(Round::Events(delivered, count));
                    }
                }
            }
        }
        Ok(Round::Events(delivered, count))
    }

    /// Uses the member that serves the live stream, because another member may lag.
    fn spawn_requests(&self, width: usize, endpoint: &Arc<Endpoint>) -> JoinSet<(u64, Result<WatchReply>)> {
        let mut requests = JoinSet::new();
        // Held only until the last response, so a watch that then waits for its reader does not reduce the others'
        // shares.
        let permits = Arc::new(self.caller.pool.register_reader(endpoint.origin()));
        for index in self.position.history_to_read(width.min(permits.share()) as u64) {
            let (caller, endpoint) = (self.caller.clone(), endpoint.clone());
            let request = self.watched.request(index, false);
            let permits = permits.clone();
            let sending = async move {
                let _permits = permits;
                faults::here(faults::Site::CatchUp, request.path.as_bytes());
                let _permit = acquire_permit(&caller, &endpoint).await?;
                // Boxed, because thousands of watches may be waiting for a permit.
                let timeout = DEFAULT_IDLE_TIMEOUT;
                Box::pin(call::send_watch(&caller, &endpoint, &request, timeout, BODY_TIMEOUT)).await
            };
            requests.spawn(panics::then(sending, move |result| (index, result.and_then(|reply| reply))));
        }
        requests
    }
}

/// Waits for a request permit at this member, and fails if the member dies. Otherwise each request ahead in the queue
/// could use up its whole timeout on a stopped member.
async fn acquire_permit(caller: &Caller, endpoint: &Endpoint) -> Result<Option<Permit>> {
    let pool = caller.pool.bounded();
    let mut permit = pin!(pool.permit(endpoint.origin()));
    let is_recent = |check: &Check| check.is_younger_than(HISTORY_WAIT);
    let check = || shared_check(caller, endpoint, Question::Quorum, is_recent, DEFAULT_IDLE_TIMEOUT);
    loop {
        match clock::timeout(HISTORY_WAIT, permit.as_mut()).await {
            Ok(permit) => return Ok(permit),
            Err(_) => Box::pin(check()).await.result?,
        };
    }
}

fn decode_reply(wait_index: u64, reply: WatchReply, endpoint: &str) -> Result<Lookup> {
    let mut response = match reply {
        WatchReply::Complete(response) => response,
        WatchReply::Pending(waiting) => return Ok(Lookup { wait_index, result: LookupResult::Pending(waiting) }),
    };
    if response.http_status != 200 {
        return Err(failure::refusal(&response, endpoint, Effect::Read));
    }
    let document = std::mem::replace(&mut response.body, Bytes::new());
    if document.trim_ascii().is_empty() {
        return Ok(Lookup { wait_index, result: LookupResult::Empty });
    }
    let (event, index) = event::decode(document, &response, endpoint)?;
    if index < wait_index {
        let text = format!("{endpoint} gave an event of index {index} to a watch from {wait_index} on");
        return Err(Error::new(Status::InvalidResponse, text).at(endpoint));
    }
    Ok(Lookup { wait_index, result: LookupResult::Event(event, index) })
}

/// Removes and returns the lookup that covers `position`. No event lies between a lookup's `wait_index` and its result.
fn take_next(found: &mut Vec<Lookup>, position: u64) -> Option<Lookup> {
    found.retain(|found| match &found.result {
        LookupResult::Event(_, index) => *index >= position,
        // A request for an earlier index would repeat events that have been delivered since.
        LookupResult::Pending(_) | LookupResult::Empty => found.wait_index >= position,
    });
    let next = found.iter().position(|found| found.wait_index <= position)?;
    Some(found.swap_remove(next))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(wait_index: u64, index: u64) -> Lookup {
        Lookup { wait_index, result: LookupResult::Event(Response::default(), index) }
    }

    fn next_at(lookups: &mut Vec<Lookup>, position: u64) -> Option<u64> {
        take_next(lookups, position)
            .map(|found| if let LookupResult::Event(_, index) = found.result { index } else { 0 })
    }

    #[test]
    fn only_what_has_no_gap_before_it_is_certain() {
        let mut lookups = vec![found(12, 12), found(11, 15)];
        lookups.extend([
            Lookup { wait_index: 14, result: LookupResult::Empty },
            Lookup { wait_index: 16, result: LookupResult::Empty },
        ]);
        assert!(take_next(&mut lookups, 10).is_none(), "nobody has told about 10 yet");
        lookups.push(found(10, 10));
        assert_eq!(next_at(&mut lookups, 10), Some(10));
        assert_eq!(next_at(&mut lookups, 11), Some(15));
        assert_eq!(next_at(&mut lookups, 16), Some(0), "the one from 16 on, and not that from 14 on");
        assert!(lookups.is_empty());
    }

    #[test]
    fn what_has_been_delivered_is_not_delivered_twice() {
        let mut lookups = vec![found(10, 15), found(11, 15), found(12, 15)];
        assert_eq!(next_at(&mut lookups, 10), Some(15));
        assert!(take_next(&mut lookups, 16).is_none());
        assert!(lookups.is_empty());
    }

    #[test]
    fn more_is_asked_for_at_once_while_it_pays() {
        assert_eq!([next_width(1, 1), next_width(5, 8), next_width(1, 32)], [2, 16, 1]);
    }
}

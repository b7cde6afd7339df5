//! Reads the history. Each request of a watch in the past brings one event and takes a round trip, so several indexes
//! are asked for at once: whatever happened at an index is in the answer to that index.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use tokio::task::JoinSet;

use super::event;
use super::follower::V2Follower;
use super::silence::AMPLE;
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check::check;
use crate::common::error::{Effect, Error, Result};
use crate::common::faults;
use crate::common::status::Status;
use crate::ffi::panics;
use crate::net::body::StreamingResponse;
use crate::net::message::Target;
use crate::net::slots::Slot;
use crate::rt::clock;
use crate::types::response::Response;
use crate::types::watch::DEFAULT_IDLE_TIMEOUT;
use crate::v2::one_member::WatchReply;
use crate::v2::{failure, one_member};

/// etcd writes an event that it finds in its history right behind the head of the answer. A request that has brought none after
/// this time is left to wait by itself, so that it takes no place from others; nothing is concluded from it.
const SOON: Duration = Duration::from_millis(100);

/// How many indexes to ask for at once: more while each brings an event of its own.
fn next_width(events: usize, asked: usize) -> usize {
    if events.saturating_mul(2) > asked { asked.saturating_mul(2) } else { 1 }
}

/// What the answer to one index said.
struct Found {
    asked: u64,
    what: What,
}

enum What {
    /// The first event at or after it, with its index.
    Event(Response, u64),
    /// There is none so far: the request waits for it.
    Waits(Box<(StreamingResponse, Target)>),
    /// The answer has ended without one, as some proxies end what takes them too long.
    Nothing,
}

/// How a round of requests ended.
enum Round {
    /// So many events came from so many indexes.
    Events(usize, usize),
    /// The history ends here, where a request waits for what comes next.
    AtTheEnd(Box<(StreamingResponse, Target)>),
}

impl V2Follower {
    /// Delivers what happened between the position and the index at which the live stream begins, which waits meanwhile:
    /// however fast the store moves on, this much and no more is to be read. Where the last event comes long before that index,
    /// this gives a request that waits behind that event, and brings all that the live stream would.
    pub async fn catch_up(&mut self, endpoint: &Arc<Endpoint>) -> Result<Option<(StreamingResponse, Target)>> {
        let mut width = 1;
        while self.position.has_history_to_read() {
            match self.read_at_once(width, endpoint).await? {
                Round::Events(delivered, asked) => width = next_width(delivered, asked),
                Round::AtTheEnd(waiting) => return Ok(Some(*waiting)),
            }
        }
        Ok(None)
    }

    /// Asks for the next indexes at once, as many as the watches that read here leave to each other.
    async fn read_at_once(&mut self, width: usize, endpoint: &Arc<Endpoint>) -> Result<Round> {
        let mut asked = self.ask(width, endpoint);
        let (count, mut delivered) = (asked.len(), 0);
        let mut found: Vec<Found> = Vec::new();
        while self.position.has_history_to_read() {
            let Some(joined) = asked.join_next().await else { break };
            let (index, answered) =
                joined.map_err(|_| Error::new(Status::Internal, "a request of a watch was lost"))?;
            found.push(read_one(index, answered?, endpoint.url())?);
            while let Some(next) = certain(&mut found, self.position.wait_index()) {
                match next.what {
                    What::Event(event, index) if index <= self.position.live_from() => {
                        self.deliver(event, index).await?;
                        delivered += 1;
                        self.backoff.reset();
                    }
                    // The live stream brings it.
                    What::Event(_, index) => self.position.nothing_before(index),
                    What::Waits(waiting) => return Ok(Round::AtTheEnd(waiting)),
                    What::Nothing => {
                        clock::sleep(self.backoff.next_pause()).await;
                        return Ok(Round::Events(delivered, count));
                    }
                }
            }
        }
        Ok(Round::Events(delivered, count))
    }

    /// Of the very member on which the live stream begins: another one may not have got that far.
    fn ask(&self, width: usize, endpoint: &Arc<Endpoint>) -> JoinSet<(u64, Result<WatchReply>)> {
        let mut asked = JoinSet::new();
        // Until the last answer is there: whoever waits for its own reader afterwards takes nothing from others.
        let reader = Arc::new(self.caller.pool.reader(endpoint.origin()));
        for index in self.position.history_to_read(width.min(reader.share()) as u64) {
            let (caller, endpoint) = (self.caller.clone(), endpoint.clone());
            let request = self.watched.request(index, false);
            let reader = reader.clone();
            let asking = async move {
                let _reader = reader;
                faults::here(faults::Site::CatchUp, request.path.as_bytes());
                let _place = turn(&caller, &endpoint).await?;
                // In a box of its own, since thousands of watches may wait for their turn at the same time.
                let patience = DEFAULT_IDLE_TIMEOUT;
                Box::pin(one_member::send_watch(&caller, &endpoint, &request, patience, SOON)).await
            };
            asked.spawn(panics::then(asking, move |asked| (index, asked.and_then(|answer| answer))));
        }
        asked
    }
}

/// Waits for a place among the requests of all watches to this member, as long as the member is alive: those before it
/// may be waiting for one that has stopped, each with all its patience.
async fn turn(caller: &Caller, endpoint: &Endpoint) -> Result<Option<Slot>> {
    let places = caller.pool.bounded();
    let mut place = pin!(places.slot(endpoint.origin()));
    loop {
        match clock::timeout(AMPLE, place.as_mut()).await {
            Ok(place) => return Ok(place),
            Err(_) => Box::pin(check(caller, endpoint, AMPLE, DEFAULT_IDLE_TIMEOUT)).await.result?,
        };
    }
}

fn read_one(asked: u64, told: WatchReply, endpoint: &str) -> Result<Found> {
    let mut answer = match told {
        WatchReply::Answer(answer) => answer,
        WatchReply::Nothing(waiting) => return Ok(Found { asked, what: What::Waits(waiting) }),
    };
    if answer.http_status != 200 {
        return Err(failure::refusal(&answer, endpoint, Effect::Read));
    }
    let document = std::mem::replace(&mut answer.body, Bytes::new());
    if document.trim_ascii().is_empty() {
        return Ok(Found { asked, what: What::Nothing });
    }
    let (event, index) = event::decode(document, &answer, endpoint)?;
    if index < asked {
        let text = format!("{endpoint} gave an event of index {index} to a watch from {asked} on");
        return Err(Error::new(Status::InvalidResponse, text).at(endpoint));
    }
    Ok(Found { asked, what: What::Event(event, index) })
}

/// The answer that tells what comes next at `position`: nothing lies between what was asked and what was found.
fn certain(found: &mut Vec<Found>, position: u64) -> Option<Found> {
    found.retain(|found| match &found.what {
        What::Event(_, index) => *index >= position,
        // From an earlier index on it would bring again what was delivered since.
        What::Waits(_) | What::Nothing => found.asked >= position,
    });
    let certain = found.iter().position(|found| found.asked <= position)?;
    Some(found.swap_remove(certain))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(asked: u64, index: u64) -> Found {
        Found { asked, what: What::Event(Response::default(), index) }
    }

    fn next_at(answers: &mut Vec<Found>, position: u64) -> Option<u64> {
        certain(answers, position).map(|found| if let What::Event(_, index) = found.what { index } else { 0 })
    }

    #[test]
    fn only_what_has_no_gap_before_it_is_certain() {
        let mut answers = vec![found(12, 12), found(11, 15)];
        answers.extend([Found { asked: 14, what: What::Nothing }, Found { asked: 16, what: What::Nothing }]);
        assert!(certain(&mut answers, 10).is_none(), "nobody has told about 10 yet");
        answers.push(found(10, 10));
        assert_eq!(next_at(&mut answers, 10), Some(10));
        assert_eq!(next_at(&mut answers, 11), Some(15));
        assert_eq!(next_at(&mut answers, 16), Some(0), "the one from 16 on, and not that from 14 on");
        assert!(answers.is_empty());
    }

    #[test]
    fn what_has_been_delivered_is_not_delivered_twice() {
        let mut answers = vec![found(10, 15), found(11, 15), found(12, 15)];
        assert_eq!(next_at(&mut answers, 10), Some(15));
        assert!(certain(&mut answers, 16).is_none());
        assert!(answers.is_empty());
    }

    #[test]
    fn more_is_asked_for_at_once_while_it_pays() {
        assert_eq!([next_width(1, 1), next_width(5, 8), next_width(1, 32)], [2, 16, 1]);
    }
}

//! What happens while a watch stream is open: watchers come and go, answers come, and a member that says nothing is asked
//! whether it still belongs to its cluster.

use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::{Duration, Instant};

use bytes::Bytes;

use super::connect::{LEAST_LIMIT, explain, is_known};
use super::slot::WatchSlot;
use super::slots::Changes;
use super::stream::{Shows, Stream};
use crate::cluster::member_check;
use crate::cluster::watch::silence::{MIN_CHECK_TIMEOUT, check_timeout};
use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::grpc::connection::{ConnectionError, Next};
use crate::net::grpc::exchange;
use crate::net::grpc::side_call::SideCall;
use crate::net::grpc::status::Refusal;
use crate::rt::clock;
use crate::types::watch::DEFAULT_IDLE_TIMEOUT;
use crate::v3::refusal::Judged;
use crate::v3::{Api, endpoint_session, method, one_member, refusal};

/// Of the time within which a bad member is noticed, so much is silence; in the rest it can answer.
const SILENT_PART: f64 = 0.7;

/// A question that a dying leader had in hand is never answered: after this part of the patience it is asked again.
const LOST_PART: f64 = 0.5;

/// A stream that has lasted for so long was worth its opening.
pub const AMPLE: Duration = Duration::from_secs(1);

/// Whoever makes a watcher for each event need not open a stream for each.
const LINGERS: Duration = Duration::from_secs(1);

/// After so many bytes the watchers have their turn to take them: one that reads must not seem too slow. A small answer counts for
/// more than it has.
const BYTES_IN_A_TURN: usize = 256 << 10;
const LEAST_OF_AN_ANSWER: usize = 4 << 10;

/// How a stream has ended.
pub enum StreamEnd {
    /// Nobody watches any more.
    Unneeded,
    Broken(Error),
    /// The member is not to be trusted.
    Distrusted(Error),
    /// It does not know any more who the client is, and a stream cannot log in again.
    Outdated,
}

pub struct Serving<'a> {
    api: &'a Api,
    stream: &'a mut Stream,
    opened_at: Instant,
    /// When something has last shown that the member follows its cluster.
    proved_at: Instant,
    /// How long a silence may be before the member is asked: short behind an event, and longer with each silence that was none
    /// of its making.
    trusted_for: Duration,
    /// When the stream was last asked how far it is.
    asked_at: Instant,
    /// The same for a sign of life.
    asked_for_life_at: Instant,
    /// The shortest of all watchers; None trusts every silence.
    idle_timeout: Option<Duration>,
    /// Since when nobody watches.
    unneeded_since: Option<Instant>,
    /// The question to the member, while it is silent.
    look: Option<Look>,
    /// Bytes since the watchers had their turn.
    came_in_turn: usize,
    has_brought: bool,
    was_trusted: bool,
}

/// Whether the quorum is with the member. That is asked over the connection of the stream: where something stands between, such as a
/// balancer, another one may lead to another member, and this one may lead nowhere.
struct Look {
    question: SideCall,
    began_at: Instant,
    /// When it is asked again, or given up.
    next: Instant,
}

enum Event {
    Came(std::result::Result<Next, ConnectionError>),
    /// Watchers have come or gone.
    Changed,
    Looked(std::result::Result<std::result::Result<Bytes, Refusal>, ConnectionError>),
    Alarm,
}

impl<'a> Serving<'a> {
    pub fn new(api: &'a Api, stream: &'a mut Stream) -> Serving<'a> {
        let now = Instant::now();
        Serving {
            api,
            stream,
            opened_at: now,
            proved_at: now,
            trusted_for: AMPLE,
            asked_at: now,
            asked_for_life_at: now,
            idle_timeout: None,
            unneeded_since: None,
            look: None,
            came_in_turn: 0,
            has_brought: false,
            was_trusted: false,
        }
    }

    /// Whether it was worth its opening.
    pub fn has_progressed(&self) -> bool {
        self.has_brought || self.opened_at.elapsed() >= AMPLE
    }

    /// Whether the member has shown that it follows its cluster.
    pub fn was_trusted(&self) -> bool {
        self.has_brought || self.was_trusted
    }

    /// `come` are the first watchers.
    pub async fn serve(&mut self, come: Vec<Arc<WatchSlot>>) -> StreamEnd {
        let mut changes = Changes { come, left: Vec::new() };
        loop {
            let happened = match self.change(changes) {
                Ok(()) => self.next().await,
                Err(broken) => Event::Came(Err(broken)),
            };
            if let Err(ended) = self.happened(happened) {
                return ended;
            }
            if self.stream.is_in_doubt() {
                if !self.is_known().await {
                    return StreamEnd::Outdated;
                }
                self.stream.dispel_doubt();
            }
            if self.came_in_turn >= BYTES_IN_A_TURN {
                self.came_in_turn = 0;
                tokio::task::yield_now().await;
            }
            changes = self.api.state.watches.take();
        }
    }

    fn change(&mut self, changes: Changes) -> std::result::Result<(), ConnectionError> {
        let idle_timeout = [self.idle_timeout, shortest(changes.come.iter())].into_iter().flatten().min();
        if idle_timeout != self.idle_timeout && self.look.is_some() {
            // Whoever is less patient does not wait for the answer as long as the others would: the member is asked anew.
            (self.look, self.asked_for_life_at) = (None, Instant::now());
        }
        self.idle_timeout = idle_timeout;
        self.stream.change(changes)?;
        self.unneeded_since = match self.stream.has_watchers() {
            true => None,
            false => self.unneeded_since.or_else(|| Some(Instant::now())),
        };
        Ok(())
    }

    async fn is_known(&self) -> bool {
        let (stream, patience) = (&*self.stream, patience(self.idle_timeout));
        let Some(login) = &stream.open.login else { return true };
        is_known(self.api, &stream.endpoint, login, patience).await
    }

    async fn next(&mut self) -> Event {
        let largest = self.api.config().max_body.max(LEAST_LIMIT);
        let mut alarm = pin!(clock::sleep_until(self.alarm()));
        let mut changed = pin!(self.api.state.watches.changed());
        let (stream, look) = (&mut *self.stream, &mut self.look);
        std::future::poll_fn(|context| {
            loop {
                if let Poll::Ready(came) = pin!(stream.next(largest)).poll(context) {
                    return Poll::Ready(Event::Came(came));
                }
                let Some(look) = look else { break };
                let channel = &mut stream.open.channel;
                let read = channel.byte_counts().read();
                if let Poll::Ready(looked) = pin!(look.question.answer(channel, largest)).poll(context) {
                    return Poll::Ready(Event::Looked(looked));
                }
                // What has come meanwhile may be for the stream, which nobody would wake for it.
                if channel.byte_counts().read() == read {
                    break;
                }
            }
            if changed.as_mut().poll(context).is_ready() {
                return Poll::Ready(Event::Changed);
            }
            alarm.as_mut().poll(context).map(|()| Event::Alarm)
        })
        .await
    }

    fn happened(&mut self, event: Event) -> std::result::Result<(), StreamEnd> {
        match event {
            Event::Came(Ok(Next::Message(message))) => {
                self.came_in_turn = self.came_in_turn.saturating_add(message.len().max(LEAST_OF_AN_ANSWER));
                match self.stream.take(message, self.api.config().max_body.max(LEAST_LIMIT)) {
                    Ok(Shows::Life) => Ok(()),
                    Ok(Shows::OldLogin) => Err(StreamEnd::Outdated),
                    Ok(Shows::Events) => {
                        self.has_brought = true;
                        self.trusted_for = AMPLE;
                        self.proved();
                        Ok(())
                    }
                    Err(broken) => Err(self.broken(broken)),
                }
            }
            Event::Came(Ok(Next::End(ended))) => Err(self.ended(ended)),
            Event::Came(Err(broken)) => Err(self.broken(broken)),
            Event::Changed => Ok(()),
            Event::Looked(Ok(answer)) => self.looked(answer),
            Event::Looked(Err(broken)) => Err(self.broken(broken)),
            Event::Alarm => self.alarmed(),
        }
    }

    fn looked(&mut self, answer: std::result::Result<Bytes, Refusal>) -> std::result::Result<(), StreamEnd> {
        let endpoint = &self.stream.endpoint;
        // Missing rights are found out behind the read.
        let failure = answer.err().filter(|refusal| refusal::judge(refusal) != Judged::Refused);
        let failure = failure.map(|refusal| refusal::failure(refusal, endpoint));
        self.note(failure.as_ref());
        if let Some(error) = failure {
            return Err(self.silent(&error));
        }
        self.was_trusted = true;
        self.trusted_for = self.trusted_for.saturating_mul(2);
        self.proved();
        Ok(())
    }

    fn note(&self, failure: Option<&Error>) {
        if let Some(look) = &self.look {
            member_check::note(&self.stream.endpoint, look.began_at, failure);
        }
    }

    fn proved(&mut self) {
        self.proved_at = Instant::now();
        self.look = None;
    }

    /// When something follows from the passing of time.
    fn alarm(&self) -> Instant {
        let silence_is_over = match &self.look {
            Some(look) => Some(look.next),
            None => self.idle_timeout.map(|limit| self.proved_at + self.silence(limit)),
        };
        let has_lingered = self.unneeded_since.map(|since| since + LINGERS);
        let question = self.asked_at + self.between_questions();
        [silence_is_over, has_lingered].into_iter().flatten().fold(question, Instant::min)
    }

    fn silence(&self, limit: Duration) -> Duration {
        silence(limit).min(self.trusted_for)
    }

    fn between_questions(&self) -> Duration {
        silence(self.idle_timeout.unwrap_or(DEFAULT_IDLE_TIMEOUT))
    }

    fn alarmed(&mut self) -> std::result::Result<(), StreamEnd> {
        let now = Instant::now();
        if self.unneeded_since.is_some_and(|since| now >= since + LINGERS) {
            return Err(StreamEnd::Unneeded);
        }
        self.idle_timeout = shortest(self.stream.watchers());
        let is_silent = self.idle_timeout.is_some_and(|limit| now >= self.proved_at + self.silence(limit));
        if self.look.as_ref().is_some_and(|look| now >= look.next) {
            self.look_again(now)
        } else if is_silent && self.look.is_none() {
            self.look()
        } else if now >= self.asked_at + self.between_questions() {
            self.asked_at = now;
            self.stream.ask_for_progress().map_err(|broken| self.broken(broken))
        } else {
            Ok(())
        }
    }

    /// The member is asked whether the quorum is with it, and on the stream for a sign of life.
    fn look(&mut self) -> std::result::Result<(), StreamEnd> {
        let now = Instant::now();
        if !self.stream.owes_a_sign_of_life() {
            (self.asked_at, self.asked_for_life_at) = (now, now);
            self.stream.ask_for_life().map_err(|broken| self.broken(broken))?;
        } else if now >= clock::answerable_since(self.asked_for_life_at) + self.between_questions() {
            let text = format!("{} answers, but no longer on its watch stream", self.stream.endpoint.url());
            return Err(StreamEnd::Distrusted(Error::new(Status::Timeout, text)));
        }
        let (question, next) = (self.question()?, now + self.patience_of_look().mul_f64(LOST_PART));
        self.look = Some(Look { question, began_at: now, next });
        Ok(())
    }

    /// The rest is for the next connection: the watches go on within the limit.
    fn patience_of_look(&self) -> Duration {
        patience(self.idle_timeout).mul_f64(0.8).max(MIN_CHECK_TIMEOUT)
    }

    fn question(&self) -> std::result::Result<SideCall, StreamEnd> {
        let Stream { open, endpoint, .. } = &*self.stream;
        let call = one_member::question(false, open.login.as_deref()).map_err(StreamEnd::Broken)?;
        let head = exchange::head(&call, &endpoint_session::grpc_target(endpoint, method::RANGE))
            .map_err(StreamEnd::Broken)?;
        Ok(SideCall::new(head, call.message))
    }

    fn look_again(&mut self, now: Instant) -> std::result::Result<(), StreamEnd> {
        let (question, patience) = (self.question()?, self.patience_of_look());
        if let Some(look) = &mut self.look {
            // A time in which this process stood still is no time to answer.
            let until = clock::answerable_since(look.began_at) + patience;
            if now < until {
                (look.question, look.next) = (question, until);
                return Ok(());
            }
        }
        let url = self.stream.endpoint.url();
        let text = format!("it did not answer within {} ms", patience.as_millis());
        let error = Error::new(Status::Timeout, text).at(url);
        self.note(Some(&error));
        Err(self.silent(&error))
    }

    fn silent(&self, error: &Error) -> StreamEnd {
        let url = self.stream.endpoint.url();
        let text = format!("{url} has been silent and cannot speak for its cluster: {}", error.message());
        StreamEnd::Distrusted(Error::new(Status::Timeout, text).at(url).with_http_status(error.http_status()))
    }

    fn broken(&self, broken: ConnectionError) -> StreamEnd {
        StreamEnd::Broken(explain(self.api, broken, &self.stream.open.hop))
    }

    /// A member that has lost its leader says so, and one that shuts down too.
    fn ended(&self, ended: std::result::Result<(), Refusal>) -> StreamEnd {
        match ended {
            Ok(()) => self.broken(ConnectionError::Socket(std::io::ErrorKind::UnexpectedEof.into())),
            Err(refused) => StreamEnd::Distrusted(refusal::failure(refused, &self.stream.endpoint)),
        }
    }
}

fn silence(idle_timeout: Duration) -> Duration {
    idle_timeout.mul_f64(SILENT_PART)
}

/// How long a member may take to answer.
pub fn patience(idle_timeout: Option<Duration>) -> Duration {
    check_timeout(idle_timeout, SILENT_PART)
}

/// Of those who still watch.
pub fn shortest<'a>(watchers: impl Iterator<Item = &'a Arc<WatchSlot>>) -> Option<Duration> {
    watchers.filter(|watcher| !watcher.is_left()).filter_map(|watcher| watcher.idle_timeout).min()
}

//! The state of one HTTP/2 connection: its streams, settings and windows. It takes and returns bytes, and knows
//! neither sockets nor threads.
//!
//! Main types: `Connection`.
//!
//! Start reading at `mod.rs`, where streams begin and end. `sending.rs` turns them into frames, and `receiving.rs`
//! applies the server's frames.

#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
mod receiving;
mod sending;

use std::io;
use std::task::Waker;
use std::time::Instant;

pub use self::sending::MAX_OUTPUT;
use super::error::ConnectionError;
use super::http2::frame;
use super::http2::frame::{DEFAULT_WINDOW, FrameReader, MAX_STREAM_ID};
use super::http2::hpack::HeaderEncoder;
use super::request::Authority;
use super::stream::{Ending, SHARED_WINDOW, Stream};

pub const FIRST_STREAM: u32 = 1;

pub struct Connection {
    authority: Authority,
    reader: FrameReader,
    encoder: HeaderEncoder,
    streams: Streams,
    next_id: u32,
    counts: Counts,
    /// The streams that have something to send, oldest first.
    sending: Vec<u32>,
    /// Whether one of them may be able to send now.
    may_send: bool,
    /// Frames other than requests, which are sent first.
    control: Vec<u8>,
    /// When the server sent the bandwidth ping that has no acknowledgement yet.
    bandwidth_ping_at: Option<Instant>,
    send_window: i64,
    /// The sum of what the server has added to that window, as it does for the bytes that it has read.
    granted: u64,
    /// The send window of a new stream.
    stream_window: u32,
    has_settings: bool,
    max_streams: usize,
    /// The received bytes that have not been added to the connection's window again.
    used_window: u32,
    /// The bytes received since a response last advanced, or a call was cancelled.
    bytes_without_response: usize,
    /// The bytes for calls that had left, since the last complete response.
    unwanted_bytes: usize,
    has_answered: bool,
    /// Whether it takes no new calls. Those that it has continue.
    is_retired: bool,
    is_going_away: bool,
    failure: Option<ConnectionError>,
    /// What a GOAWAY has given as the server's reason, if that is an error.
    complaint: Option<String>,
    /// The wakers of calls that have news. They are woken after the channel's lock is released.
    pub to_wake: Vec<Waker>,
}

/// How many streams are in each state.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Counts {
    /// Those that have not ended.
    pub waiting: usize,
    /// Of these, the ones whose headers were written.
    pub started: usize,
    /// Of the waiting ones, those with `is_large`.
    pub large: usize,
    /// Those with `is_returning`.
    pub returning: usize,
}

/// Sorted by id. A stream stays until its call removes it.
#[derive(Default)]
struct Streams(Vec<(u32, Box<Stream>)>);

impl Streams {
    fn position(&self, id: u32) -> Option<usize> {
        // Counting back from the newest finds it at once, unless a later call has already left.
        let later = self.0.last()?.0.checked_sub(id)? as usize / 2;
        let guess =
            self.0.len().checked_sub(later + 1).filter(|guess| self.0.get(*guess).is_some_and(|(at, _)| *at == id));
        guess.or_else(|| self.0.binary_search_by_key(&id, |(id, _)| *id).ok())
    }

    fn get(&mut self, id: u32) -> Option<&mut Stream> {
        self.position(id).and_then(|position| self.0.get_mut(position)).map(|(_, stream)| &mut **stream)
    }

    fn get_waiting(&mut self, id: u32) -> Option<&mut Stream> {
        self.get(id).filter(|stream| stream.ending.is_none())
    }

    fn get_started(&mut self, id: u32) -> Option<&mut Stream> {
        self.get_waiting(id).filter(|stream| stream.started_at_byte.is_some())
    }

    fn iter(&mut self) -> impl Iterator<Item = &mut Stream> {
        self.0.iter_mut().map(|(_, stream)| &mut **stream)
    }
}

impl Connection {
    pub fn new(authority: Authority) -> Connection {
        let mut control = Vec::new();
        frame::write_preface(&mut control, SHARED_WINDOW);
        Connection {
            authority,
            reader: FrameReader::default(),
            encoder: HeaderEncoder::default(),
            streams: Streams::default(),
            next_id: FIRST_STREAM,
            counts: Counts::default(),
            sending: Vec::new(),
            may_send: false,
            control,
            bandwidth_ping_at: None,
            send_window: DEFAULT_WINDOW.into(),
            granted: 0,
            stream_window: DEFAULT_WINDOW,
            has_settings: false,
            max_streams: usize::MAX,
            used_window: 0,
            bytes_without_response: 0,
            unwanted_bytes: 0,
            has_answered: false,
            is_retired: false,
            is_going_away: false,
            failure: None,
            complaint: None,
            to_wake: Vec::new(),
        }
    }

    /// Queues a request and returns its id. On a retired connection, the stream has already ended.
    pub fn add(&mut self, stream: Box<Stream>) -> u32 {
        let id = self.next_id;
        self.next_id = id.saturating_add(2);
        self.counts.waiting += 1;
        self.counts.large += usize::from(stream.is_large);
        self.streams.0.push((id, stream));
        self.is_retired |= id > MAX_STREAM_ID;
        if self.is_retired {
            self.withdraw(id, "the connection was closing");
        } else {
            self.sending.push(id);
            self.may_send = true;
        }
        id
    }

    /// Removes a stream, and cancels it at the server if it has not ended.
    pub fn remove(&mut self, id: u32) -> Option<Box<Stream>> {
        let (_, stream) = self.streams.0.remove(self.streams.position(id)?);
        self.counts.returning -= usize::from(stream.is_returning);
        if stream.ending.is_none() {
            self.counts.stop_waiting(&stream);
            self.sending.retain(|other| *other != id);
            self.may_send = !self.sending.is_empty();
            if stream.started_at_byte.is_some() {
                frame::write_cancel(&mut self.control, id);
                // Its headers may be on their way, and those of many such calls are no flood.
                self.bytes_without_response = 0;
            }
        }
        Some(stream)
    }

    /// Ends a call if none of its request was written, so that it can use another connection.
    #[cold]
    pub fn withdraw(&mut self, id: u32, why: &str) {
        if self.streams.get(id).is_some_and(|stream| stream.started_at_byte.is_none()) {
            self.end(id, Err(ConnectionError::NotTaken(format!("the request was not sent, because {why}"))));
        }
    }

    /// Ends every call. Nothing is written afterwards.
    #[cold]
    pub fn fail(&mut self, error: &ConnectionError) {
        let error = match (error, self.complaint.take()) {
            (ConnectionError::Socket(cause), Some(complaint)) => {
                io::Error::new(cause.kind(), format!("the server closed it after {complaint}")).into()
            }
            _ => error.clone(),
        };
        self.end_after(0, &error);
        self.failure = Some(error);
    }

    fn end_after(&mut self, last_kept: u32, error: &ConnectionError) {
        self.is_retired = true;
        let ids: Vec<u32> = self.streams.0.iter().map(|(id, _)| *id).filter(|id| *id > last_kept).collect();
        ids.into_iter().for_each(|id| self.end(id, Err(error.clone())));
    }

    fn end(&mut self, id: u32, ending: Ending) {
        let Some(stream) = self.streams.get_waiting(id) else { return };
        self.counts.stop_waiting(stream);
        // The fault may lie with this connection, so the next call gets a new one. A proxy that answers may be asked again.
        let is_broken = ending.as_ref().is_err_and(|error| !error.is_http_response());
        self.is_retired |= is_broken && stream.started_at_byte.is_some();
        if ending.is_ok() {
            (self.has_answered, self.unwanted_bytes) = (true, 0);
        }
        stream.ending = Some(ending);
        if let Some(waker) = stream.waker.take() {
            stream.is_returning = true;
            self.counts.returning += 1;
            self.to_wake.push(waker);
        }
    }

    pub fn stream(&mut self, id: u32) -> Option<&mut Stream> {
        self.streams.get(id)
    }

    /// Wakes the call with this id, or else the one that has slept longest.
    pub fn wake(&mut self, id: Option<u32>) {
        let waker = match id {
            Some(id) => self.streams.get(id).and_then(|stream| stream.waker.take()),
            None => self.streams.iter().find_map(|stream| stream.waker.take()),
        };
        self.to_wake.extend(waker);
    }

    /// Stops counting the calls that are late to take their endings.
    pub fn forget_returning(&mut self) {
        self.streams.iter().for_each(|stream| stream.is_returning = false);
        self.counts.returning = 0;
    }

    pub fn counts(&self) -> Counts {
        self.counts
    }

    /// The requests whose response has not begun.
    pub fn unanswered(&self) -> impl Iterator<Item = &Stream> {
        let streams = self.streams.0.iter().map(|(_, stream)| &**stream);
        streams.filter(|stream| stream.ending.is_none() && !stream.has_head)
    }

    /// Whether the server owes a response. A stream that stays open may only be waiting for an event.
    pub fn is_response_owed(&self) -> bool {
        self.counts.waiting > 0
            && self
                .streams
                .0
                .iter()
                .rev()
                .any(|(_, stream)| stream.ending.is_none() && (stream.is_request_complete || !stream.has_head))
    }

    /// Grows as the server reads requests.
    pub fn granted(&self) -> u64 {
        self.granted
    }

    /// Whether a GOAWAY has named an error.
    pub fn has_complaint(&self) -> bool {
        self.complaint.is_some()
    }

    /// Whether an acknowledgement or another frame that is no request waits to be sent.
    pub fn has_control_frames(&self) -> bool {
        !self.control.is_empty()
    }

    /// The number of streams, ended or not.
    pub fn stream_count(&self) -> usize {
        self.streams.0.len()
    }

    /// Whether the server allows no further stream now.
    pub fn is_full(&self) -> bool {
        self.counts.waiting >= self.max_streams
    }

    pub fn max_streams(&self) -> usize {
        self.max_streams
    }

    pub fn free_streams(&self) -> usize {
        if self.is_retired { 0 } else { self.max_streams.saturating_sub(self.counts.waiting) }
    }

    /// Whether the server's first settings have arrived.
    pub fn has_settings(&self) -> bool {
        self.has_settings
    }

    /// Whether a call has had a response. Only such a connection can have gone stale.
    pub fn has_answered(&self) -> bool {
        self.has_answered
    }

    /// Whether the server has sent a GOAWAY.
    pub fn is_going_away(&self) -> bool {
        self.is_going_away
    }

    /// Why the connection has ended, if it has.
    pub fn failure(&self) -> Option<&ConnectionError> {
        self.failure.as_ref()
    }

    pub fn is_retired(&self) -> bool {
        self.is_retired
    }

    pub fn retire(&mut self) {
        self.is_retired = true;
    }
}

impl Counts {
    fn stop_waiting(&mut self, stream: &Stream) {
        self.waiting -= 1;
        self.started -= usize::from(stream.started_at_byte.is_some());
        self.large -= usize::from(stream.is_large);
    }
}

//! Applies the server's frames to the connection and its streams.

use std::time::Instant;

use super::Connection;
use super::sending::BANDWIDTH_PING;
use crate::common::error::one_line;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::http2::frame::{Fields, Frame, MAX_WINDOW, Reason, Settings, WINDOW_TOO_LARGE, flag, kind};
use crate::net::grpc::http2::{Violation, frame};
use crate::net::grpc::stream::{EXCLUSIVE_WINDOW, SHARED_WINDOW, Stream};

/// The limit for a run of frames that add nothing to any response.
const MAX_BYTES_WITHOUT_RESPONSE: usize = 1 << 20;

/// A server that asks for more acknowledgements than this, and reads none, gets no further ones.
const MAX_UNSENT_CONTROL: usize = 16 << 10;

/// How many bytes of the debug data of a GOAWAY an error shows.
const MAX_DETAILS: usize = 200;

impl Connection {
    /// Processes the complete frames at the start of `input`, and returns their length.
    pub fn receive(&mut self, input: &[u8], now: Instant) -> usize {
        let mut rest = input;
        if let Err(violation) = self.receive_frames(&mut rest, now) {
            self.fail(&violation.into());
        }
        input.len() - rest.len()
    }

    fn receive_frames(&mut self, input: &mut &[u8], now: Instant) -> Result<(), Violation> {
        let mut unread = input.len();
        while let Some(frame) = self.reader.next(input)? {
            self.bytes_without_response += std::mem::replace(&mut unread, input.len()) - input.len();
            let is_upkeep = matches!(frame, Frame::Ping(_) | Frame::PingAck | Frame::WindowUpdate { .. });
            match frame {
                Frame::Settings(settings) => self.on_settings(&settings)?,
                _ if !self.has_settings => return Err(Violation("another frame before the settings of HTTP/2")),
                Frame::Headers { stream, fields, is_last } => self.on_headers(stream, fields, is_last)?,
                Frame::Data { stream, bytes, padded_len, is_last } => {
                    self.on_data(stream, bytes, padded_len, is_last)?
                }
                Frame::WindowUpdate { stream, increment } => self.on_window_update(stream, increment)?,
                Frame::Ping(BANDWIDTH_PING) if self.sending.is_empty() || self.may_send => {
                    self.bandwidth_ping_at = Some(now);
                }
                Frame::Ping(payload) => self.acknowledge(kind::PING, &payload),
                Frame::Reset { stream, reason } => self.on_reset(stream, reason)?,
                Frame::GoAway { last_stream, reason, details } => self.on_go_away(last_stream, reason, details),
                Frame::PingAck | Frame::Other => {}
            }
            if self.bytes_without_response > MAX_BYTES_WITHOUT_RESPONSE {
                self.bytes_without_response = 0;
                // A watch without events may get nothing but upkeep for months.
                if !(is_upkeep && self.streams.iter().any(|stream| stream.has_head)) {
                    return Err(Violation("1 MiB of frames and no answer among them"));
                }
            }
        }
        Ok(())
    }

    /// Refuses a frame on a stream that the server cannot know.
    fn check_opened(&mut self, id: u32) -> Result<(), Violation> {
        let is_unsent = self.streams.get(id).is_some_and(|stream| stream.started_at_byte.is_none());
        let is_opened = id < self.next_id && id % 2 == 1 && !is_unsent;
        if is_opened { Ok(()) } else { Err(Violation("an answer to a request that was not sent")) }
    }

    fn on_headers(&mut self, id: u32, fields: Fields, is_last: bool) -> Result<(), Violation> {
        let Some(stream) = self.streams.get_started(id) else {
            // The call may have been cancelled while its response was in flight.
            return self.check_opened(id);
        };
        let ending = stream.on_headers(fields, is_last);
        if stream.has_head || ending.is_some() {
            self.bytes_without_response = 0;
        }
        if let Some(ending) = ending {
            if !is_last || !stream.has_sent_end() {
                frame::write_cancel(&mut self.control, id);
            }
            self.end(id, ending);
        }
        Ok(())
    }

    fn on_data(&mut self, id: u32, bytes: &[u8], padded_len: u32, is_last: bool) -> Result<(), Violation> {
        if !bytes.is_empty() {
            self.bytes_without_response = 0;
        }
        self.used_window += padded_len;
        if self.used_window > MAX_WINDOW / 2 {
            frame::write_window_update(&mut self.control, 0, std::mem::take(&mut self.used_window));
        }
        let window = self.response_window();
        let Some(stream) = self.streams.get_started(id) else {
            self.on_unwanted_data(bytes.len());
            return self.check_opened(id);
        };
        let was_large = stream.is_large;
        let result = stream.on_data(bytes, padded_len, is_last);
        self.counts.large += usize::from(stream.is_large && !was_large);
        if let Err(error) = result {
            if !(is_last && stream.has_sent_end()) {
                frame::write_cancel(&mut self.control, id);
            }
            self.end(id, Err(error));
            return Ok(());
        }
        if let Some(increment) = stream.widen_window(window) {
            frame::write_window_update(&mut self.control, id, increment);
        }
        if stream.request.is_streaming {
            self.to_wake.extend(stream.waker.take());
        }
        Ok(())
    }

    /// On a slow link, new calls would wait behind such bytes until they too time out and add theirs.
    #[cold]
    fn on_unwanted_data(&mut self, length: usize) {
        self.unwanted_bytes = self.unwanted_bytes.saturating_add(length);
        if self.unwanted_bytes > SHARED_WINDOW as usize {
            self.retire();
        }
    }

    /// Takes the next piece of a streaming response, which allows the server to send more.
    pub fn take_piece(&mut self, id: u32) -> Option<Vec<u8>> {
        let window = self.response_window();
        let stream = self.streams.get(id)?;
        let piece = stream.pieces.pop_front();
        if let Some(increment) = stream.widen_window(window) {
            frame::write_window_update(&mut self.control, id, increment);
        }
        piece
    }

    fn response_window(&self) -> u32 {
        if self.counts.waiting <= self.counts.large.max(1) { EXCLUSIVE_WINDOW } else { SHARED_WINDOW }
    }

    fn on_window_update(&mut self, id: u32, increment: u32) -> Result<(), Violation> {
        self.granted = self.granted.saturating_add(if id == 0 { increment.into() } else { 0 });
        let window = match id {
            0 => Some(&mut self.send_window),
            _ => {
                self.check_opened(id)?;
                self.streams.get(id).map(|stream| &mut stream.send_window)
            }
        };
        if let Some(window) = window {
            *window += i64::from(increment);
            if *window > MAX_WINDOW.into() {
                return Err(WINDOW_TOO_LARGE);
            }
            self.may_send = !self.sending.is_empty();
        }
        Ok(())
    }

    #[cold]
    fn on_settings(&mut self, settings: &Settings) -> Result<(), Violation> {
        self.has_settings = true;
        self.max_streams = settings.max_streams.map_or(self.max_streams, |max| max as usize);
        if let Some(size) = settings.header_table_size {
            self.encoder.limit_table(size);
        }
        if let Some(window) = settings.stream_window {
            let change = i64::from(window) - i64::from(std::mem::replace(&mut self.stream_window, window));
            self.streams.iter().for_each(|stream| stream.send_window = stream.send_window.saturating_add(change));
            if self.streams.iter().any(|stream| stream.ending.is_none() && stream.send_window > MAX_WINDOW.into()) {
                return Err(WINDOW_TOO_LARGE);
            }
        }
        self.may_send = !self.sending.is_empty();
        self.acknowledge(kind::SETTINGS, &[]);
        Ok(())
    }

    fn acknowledge(&mut self, kind: u8, payload: &[u8]) {
        match self.control.len() < MAX_UNSENT_CONTROL {
            true => frame::write(&mut self.control, kind, flag::ACK, 0, payload),
            false => self.retire(),
        }
    }

    #[cold]
    fn on_reset(&mut self, id: u32, reason: Reason) -> Result<(), Violation> {
        self.check_opened(id)?;
        // RFC 9113 makes REFUSED_STREAM a proof, but HAProxy sends it also for a request that it has passed on.
        let may_be_applied = |stream: &mut Stream| stream.request.effect.is_write() && stream.has_sent_message();
        let error = match reason {
            Reason::REFUSED_STREAM if !self.streams.get(id).is_some_and(may_be_applied) => {
                ConnectionError::NotTaken(format!("it did not take the request ({reason})"))
            }
            _ => ConnectionError::Reset(format!("it reset the stream with {reason}")),
        };
        self.end(id, Err(error));
        Ok(())
    }

    /// The server will process no stream after `last_stream`, and no new one may start.
    #[cold]
    fn on_go_away(&mut self, last_stream: u32, reason: Reason, details: &[u8]) {
        let details = String::from_utf8_lossy(details.get(..MAX_DETAILS).unwrap_or(details));
        let goaway = match details.is_empty() {
            true => format!("GOAWAY with {reason}"),
            false => format!("GOAWAY with {reason}: {}", one_line(&details)),
        };
        // A stream with a response was processed, whatever the server says now.
        let answered = self.streams.0.iter().filter(|(_, stream)| stream.has_head).map(|(id, _)| *id);
        let last_stream = answered.fold(last_stream, u32::max);
        let error = ConnectionError::NotTaken(format!("it did not take the request ({goaway})"));
        self.is_going_away = true;
        // The owners of streams decide when to leave.
        self.to_wake.extend(
            self.streams.iter().filter(|stream| stream.request.is_streaming).filter_map(|stream| stream.waker.clone()),
        );
        self.complaint = Some(goaway).filter(|_| reason != Reason::NO_ERROR).or(self.complaint.take());
        self.end_after(last_stream, &error);
        self.sending.clone().into_iter().for_each(|id| self.withdraw(id, "the server was closing the connection"));
    }
}

#[cfg(test)]
#[path = "receiving_tests.rs"]
mod tests;

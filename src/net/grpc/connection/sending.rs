//! Turns the queued requests into frames, as far as the server's limits allow.

use std::time::{Duration, Instant};

use bytes::Bytes;

use super::Connection;
use crate::net::grpc::http2::frame;
use crate::net::grpc::http2::frame::{flag, kind};

/// The size of the output buffer.
pub const MAX_OUTPUT: usize = 64 << 10;

/// A request starts only while the buffer has this much space, which is enough for ordinary headers.
const HEADER_SPACE: usize = 4 << 10;

/// The ping with which gRPC for Go measures a connection, to size its window.
pub const BANDWIDTH_PING: [u8; 8] = [2, 4, 16, 16, 9, 14, 7, 7];

/// etcd sends that ping with the first request after each acknowledgement, which costs both sides a system call and a
/// wakeup. So it is acknowledged only with a request this much later, or when the window holds a request back.
const BANDWIDTH_PING_DELAY: Duration = Duration::from_millis(10);

impl Connection {
    /// Whether `write` may have something to append.
    pub fn has_output(&self) -> bool {
        (self.may_send || !self.control.is_empty()) && self.failure.is_none()
    }

    /// Asks the server for a sign of life.
    pub fn ping(&mut self) {
        frame::write(&mut self.control, kind::PING, 0, 0, &[0; 8]);
    }

    /// Queues another message of a streaming request, or with None its end.
    pub fn send_more(&mut self, id: u32, message: Option<Bytes>) {
        let Some(stream) = self.streams.get_waiting(id) else { return };
        stream.is_request_complete |= message.is_none();
        stream.queued.extend(message);
        if !self.sending.contains(&id) {
            self.sending.push(id);
        }
        self.may_send = true;
    }

    /// Appends the frames that can be sent now. `sent_bytes` is what the socket has sent so far.
    pub fn write(&mut self, out: &mut Vec<u8>, sent_bytes: u64, now: Instant) {
        if !self.has_output() {
            return;
        }
        out.append(&mut self.control);
        let mut sending = std::mem::take(&mut self.sending);
        sending.retain(|id| is_nearly_full(out) || !self.write_stream(*id, out, sent_bytes));
        self.sending = sending;
        self.may_send = !self.sending.is_empty() && is_nearly_full(out);
        let is_due =
            |at: &mut Instant| !self.sending.is_empty() || now.saturating_duration_since(*at) >= BANDWIDTH_PING_DELAY;
        if !is_nearly_full(out) && self.bandwidth_ping_at.take_if(is_due).is_some() {
            frame::write(out, kind::PING, flag::ACK, 0, &BANDWIDTH_PING);
        }
    }

    /// Returns whether the stream has nothing left to send.
    fn write_stream(&mut self, id: u32, out: &mut Vec<u8>, sent_bytes: u64) -> bool {
        let Some(stream) = self.streams.get_waiting(id) else { return true };
        if stream.started_at_byte.is_none() {
            // nginx can refuse a request that comes before the acknowledgement of its settings.
            if !self.has_settings {
                return false;
            }
            if self.counts.started >= self.max_streams {
                self.withdraw(id, "the server allows no more calls on the connection (--max-concurrent-streams)");
                return true;
            }
            self.counts.started += 1;
            (stream.started_at_byte, stream.send_window) = (Some(sent_bytes), self.stream_window.into());
            stream.request.encode_headers(&self.authority, &mut self.encoder);
            frame::write_headers(out, id, self.encoder.block());
        }
        stream.write_data(id, &mut self.send_window, out, MAX_OUTPUT)
    }
}

fn is_nearly_full(out: &[u8]) -> bool {
    out.len() > MAX_OUTPUT - HEADER_SPACE
}

#[cfg(test)]
#[path = "sending_tests.rs"]
mod tests;

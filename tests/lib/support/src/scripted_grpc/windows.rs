//! The flow control of a scripted server's streams. A client may end a stream that gets more than it has allowed.

use std::collections::{BTreeMap, VecDeque};

use super::frame::{DATA, Frame, RST_STREAM, SETTINGS, WINDOW_UPDATE};

const INITIAL_WINDOW_SIZE: [u8; 2] = [0, 4];

#[derive(Default)]
pub(super) struct Windows {
    /// Of a new stream. The client's first frame sets it.
    initial: i64,
    streams: BTreeMap<u32, Stream>,
}

#[derive(Default)]
struct Stream {
    /// What was sent, less what the client has granted.
    used: i64,
    held: VecDeque<Frame>,
}

impl Windows {
    /// Returns what may be sent now.
    pub(super) fn send(&mut self, frame: Frame) -> Vec<u8> {
        if frame.stream == 0 {
            return frame.encode();
        }
        let stream = self.streams.entry(frame.stream).or_default();
        stream.held.push_back(frame);
        stream.release(self.initial)
    }

    /// Takes a frame of the client, and returns what that allows to send.
    pub(super) fn receive(&mut self, frame: &Frame) -> Vec<u8> {
        let number = |bytes: &[u8]| i64::from(u32::from_be_bytes(bytes.try_into().expect("four bytes")));
        match frame.kind {
            SETTINGS => {
                let Some(setting) = frame.payload.chunks(6).find(|it| it[..2] == INITIAL_WINDOW_SIZE) else {
                    return Vec::new();
                };
                self.initial = number(&setting[2..]);
                self.streams.values_mut().flat_map(|stream| stream.release(self.initial)).collect()
            }
            WINDOW_UPDATE => {
                let stream = self.streams.entry(frame.stream).or_default();
                stream.used -= number(&frame.payload);
                stream.release(self.initial)
            }
            RST_STREAM => {
                self.streams.remove(&frame.stream);
                Vec::new()
            }
            _ => Vec::new(),
        }
    }
}

impl Stream {
    fn release(&mut self, initial: i64) -> Vec<u8> {
        let mut bytes = Vec::new();
        while let Some(frame) = self.held.front() {
            let length = if frame.kind == DATA { frame.payload.len() as i64 } else { 0 };
            if length > 0 && self.used + length > initial {
                break;
            }
            self.used += length;
            bytes.extend(frame.encode());
            self.held.pop_front();
        }
        bytes
    }
}

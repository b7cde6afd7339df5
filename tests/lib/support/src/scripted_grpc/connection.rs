//! One connection of a scripted gRPC server.
//!
//! While the reply to a complete request waits for a gate between two frames, other calls are served. Any other wait
//! holds up the whole connection, as a slow link does.

use std::collections::BTreeMap;
use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::os::fd::AsFd;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::{self, Scope};
use std::time::Duration;

use super::frame::{
    ACK, CONTINUATION, DATA, END_HEADERS, END_STREAM, Frame, HEADERS, PING, RST_STREAM, SETTINGS, WINDOW_UPDATE,
};
use super::reply::{Step, go_away};
use super::windows::Windows;
use super::{GrpcCall, GrpcReply, Record, Script};
use crate::gate::{Gate, wait_for_any};
use crate::scripted_server::{Cut, Phase, send_fin, send_reset, shut};

const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

pub(super) struct Connection {
    stream: Arc<TcpStream>,
    number: usize,
    record: Arc<Record>,
    script: Arc<Script>,
    /// Its lock also keeps the frames of concurrent replies apart.
    writing: Mutex<Windows>,
    unfinished_replies: AtomicUsize,
}

/// The connection is to be closed, or the other side has closed it.
struct Over;

/// What comes from the client, up to where the script cuts it off.
struct Incoming<'a> {
    stream: &'a TcpStream,
    cut: Option<Cut>,
    /// Bytes since the last call was answered.
    came: usize,
}

impl Read for Incoming<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let left = self.cut.map_or(buffer.len(), |cut| cut.after - self.came);
        let room = left.min(buffer.len());
        let count = self.stream.read(&mut buffer[..room])?;
        self.came += count;
        Ok(count)
    }
}

impl Connection {
    pub(super) fn new(stream: Arc<TcpStream>, number: usize, record: Arc<Record>, script: Arc<Script>) -> Self {
        Self { stream, number, record, script, writing: Mutex::default(), unfinished_replies: AtomicUsize::new(0) }
    }

    pub(super) fn run(self) {
        thread::scope(|scope| {
            let _ = self.serve(scope);
            shut(&self.stream);
        });
        self.record.change(|book| {
            book.open.remove(&self.number);
            book.ended += 1;
        });
    }

    fn serve<'a>(&'a self, scope: &'a Scope<'a, '_>) -> Result<(), Over> {
        // As gRPC for Go: the settings go out before anything was read, even to an HTTP/1.1 client.
        self.send(&Frame::new(SETTINGS, 0, 0, []))?;
        let mut incoming = Incoming { stream: &self.stream, cut: self.cut(), came: 0 };
        let served = self.serve_from(scope, &mut incoming);
        match incoming.cut {
            Some(cut) if cut.after == incoming.came && cut.by_reset => send_reset(&self.stream),
            Some(cut) if cut.after == incoming.came => self.end_and_discard(),
            _ => {}
        }
        served
    }

    fn serve_from<'a>(&'a self, scope: &'a Scope<'a, '_>, incoming: &mut Incoming<'_>) -> Result<(), Over> {
        let mut preface = [0; PREFACE.len()];
        incoming.read_exact(&mut preface).map_err(|_| Over)?;
        if preface != PREFACE {
            self.record.change(|book| book.strangers += 1);
            return Err(Over);
        }
        let (mut heads, mut block) = (loona_hpack::Decoder::new(), Vec::new());
        let mut calls: BTreeMap<u32, GrpcCall> = BTreeMap::new();
        loop {
            let frame = Frame::read(incoming).map_err(|_| Over)?;
            if !matches!(frame.kind, HEADERS | CONTINUATION | DATA) {
                self.record.change(|book| book.control.push(frame.clone()));
            }
            match frame.kind {
                SETTINGS if !frame.has(ACK) => self.send(&Frame::new(SETTINGS, ACK, 0, []))?,
                PING if !frame.has(ACK) => self.send(&Frame::new(PING, ACK, 0, frame.payload.clone()))?,
                RST_STREAM => drop(self.record.change(|book| book.reset.insert((self.number, frame.stream)))),
                HEADERS | CONTINUATION => {
                    block.extend_from_slice(&frame.payload);
                    if frame.has(END_HEADERS) {
                        let headers = heads.decode(&std::mem::take(&mut block)).expect("headers in HPACK");
                        let call = GrpcCall::new(headers, self.number, frame.stream);
                        match (self.script.hasty)(&call) {
                            Some(reply) => self.answer(scope, &call, reply)?,
                            None => drop(calls.insert(frame.stream, call)),
                        }
                    }
                }
                DATA => {
                    self.give_room(&frame)?;
                    let Some(call) = calls.get_mut(&frame.stream) else { continue };
                    call.body.extend_from_slice(&frame.payload);
                    if !frame.has(END_STREAM) {
                        let mut has_ended = false;
                        while let Some(message) = call.next_message().filter(|_| !has_ended) {
                            has_ended = self.serve_call(scope, message, false)?;
                        }
                        if has_ended {
                            calls.remove(&frame.stream);
                        }
                    } else if let Some(call) = calls.remove(&frame.stream) {
                        let call = GrpcCall { length: incoming.came, is_whole: true, ..call };
                        self.serve_call(scope, call, incoming.cut.is_some())?;
                        (incoming.cut, incoming.came) = (self.cut(), 0);
                    }
                }
                _ => {}
            }
            if matches!(frame.kind, SETTINGS | WINDOW_UPDATE | RST_STREAM) {
                let mut windows = self.lock_writing();
                self.write(&windows.receive(&frame))?;
            }
        }
    }

    fn cut(&self) -> Option<Cut> {
        (self.script.cut)(self.record.change(|book| book.calls.len()))
    }

    /// A call that is cut off after its end is recorded but not answered. Returns whether the reply ends the call.
    fn serve_call<'a>(&'a self, scope: &'a Scope<'a, '_>, call: GrpcCall, is_cut_off: bool) -> Result<bool, Over> {
        let record = || self.record.change(|book| book.calls.push(call.clone()));
        if is_cut_off {
            record();
            return Err(Over);
        }
        let reply = self.script.answer.ask(record, |answer| answer(&call));
        let ends = reply.ends();
        self.answer(scope, &call, reply)?;
        Ok(ends)
    }

    /// The client may send as much again.
    fn give_room(&self, data: &Frame) -> Result<(), Over> {
        let Ok(length @ 1..) = u32::try_from(data.payload.len()) else { return Ok(()) };
        for stream in [0, data.stream] {
            self.send(&Frame::new(WINDOW_UPDATE, 0, stream, length.to_be_bytes()))?;
        }
        Ok(())
    }

    fn answer<'a>(&'a self, scope: &'a Scope<'a, '_>, call: &GrpcCall, reply: GrpcReply) -> Result<(), Over> {
        self.unfinished_replies.fetch_add(1, Ordering::Relaxed);
        self.record.change(|book| book.set_phase(self.number, Phase::Busy));
        let (stream, ends) = (call.stream, reply.ends());
        let Some((position, gate)) = reply.first_wait_between_frames().filter(|_| call.is_whole) else {
            return self.finish_reply(stream, &reply.steps, ends);
        };
        self.perform(stream, &reply.steps[..position], ends)?;
        scope.spawn(move || {
            let rest = &reply.steps[position + 1..];
            if self.wait_for(Some(&gate), None).is_ok() && self.finish_reply(stream, rest, ends).is_err() {
                shut(&self.stream);
            }
        });
        Ok(())
    }

    fn finish_reply(&self, stream: u32, steps: &[Step], ends: bool) -> Result<(), Over> {
        self.perform(stream, steps, ends)?;
        self.record.change(|book| {
            if self.unfinished_replies.fetch_sub(1, Ordering::Relaxed) == 1 {
                book.set_phase(self.number, if ends { Phase::Idle } else { Phase::Held });
            }
        });
        Ok(())
    }

    /// `ends` is whether the reply of these steps ends its call.
    fn perform(&self, stream: u32, steps: &[Step], ends: bool) -> Result<(), Over> {
        let mut windows = self.lock_writing();
        for step in steps {
            match step {
                Step::OnStream(frame) => self.write(&windows.send(Frame { stream, ..frame.clone() }))?,
                Step::OnConnection(frame) => self.write(&windows.send(frame.clone()))?,
                Step::GoAwayWithout => self.write(&go_away(stream.saturating_sub(2)).encode())?,
                Step::GoAwayAfter => self.write(&go_away(stream).encode())?,
                Step::Raw(bytes) => self.write(bytes)?,
                Step::Drip(bytes, size, pause) => {
                    for piece in bytes.chunks(*size) {
                        self.write(piece)?;
                        self.wait_for(None, Some(*pause))?;
                    }
                }
                Step::Flood(frame, gate) => self.flood(frame, gate)?,
                Step::Wait(gate) => self.wait_for(Some(gate), None)?,
                // After a complete response, nothing more comes that could meet the end.
                Step::Close if ends => {
                    send_fin(&self.stream);
                    return Err(Over);
                }
                Step::Close => {
                    self.end_and_discard();
                    return Err(Over);
                }
                Step::Reset => {
                    send_reset(&self.stream);
                    return Err(Over);
                }
            }
        }
        Ok(())
    }

    fn flood(&self, frame: &Frame, until: &Gate) -> Result<(), Over> {
        let many = frame.encode().repeat(1 << 12);
        while !until.is_open() && !self.record.shutdown.is_open() {
            self.write(&many)?;
        }
        Ok(())
    }

    /// Waits for the gate or for the time to pass; `Over` when the server ends or the client goes first.
    fn wait_for(&self, gate: Option<&Gate>, limit: Option<Duration>) -> Result<(), Over> {
        let mut wanted = vec![(self.stream.as_fd(), libc::POLLRDHUP), (self.record.shutdown.as_fd(), 0)];
        wanted.extend(gate.map(|gate| (gate.as_fd(), 0)));
        let reported = wait_for_any(&wanted, limit);
        let is_through = reported.get(2).is_some_and(|event| *event != 0) || reported.iter().all(|event| *event == 0);
        if is_through { Ok(()) } else { Err(Over) }
    }

    /// Sends a FIN, but keeps reading: closing with unread bytes would make the kernel send a reset.
    fn end_and_discard(&self) {
        let _ = self.stream.shutdown(Shutdown::Write);
        while (&*self.stream).read(&mut [0; 16 << 10]).is_ok_and(|count| count > 0) {}
    }

    fn lock_writing(&self) -> MutexGuard<'_, Windows> {
        self.writing.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn send(&self, frame: &Frame) -> Result<(), Over> {
        let _writing = self.lock_writing();
        self.write(&frame.encode())
    }

    fn write(&self, bytes: &[u8]) -> Result<(), Over> {
        (&*self.stream).write_all(bytes).map_err(|_| Over)
    }
}

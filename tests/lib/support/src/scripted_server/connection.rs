//! One connection of a scripted server, from its first byte to its last.

use std::io::{Read, Write};
use std::net::{Shutdown, TcpStream};
use std::os::fd::AsFd;
use std::sync::Arc;
use std::time::Duration;

use super::endings::send_reset;
use super::record::{Phase, Record};
use super::reply::{Fault, Plan, Reply};
use super::request::{Parsed, Request};
use super::{Cut, Script};
use crate::gate::{Gate, wait_for_any};

/// A connection; dropping it closes it and says so in the record.
pub(super) struct Connection {
    /// Gone only in `drop`.
    stream: Option<Arc<TcpStream>>,
    number: usize,
    record: Arc<Record>,
    /// Bytes that came and belong to no request yet.
    received: Vec<u8>,
}

/// The connection is to be closed, or the other side has closed it.
struct Over;

impl Connection {
    pub(super) fn new(stream: Arc<TcpStream>, number: usize, record: Arc<Record>) -> Self {
        Self { stream: Some(stream), number, record, received: Vec::new() }
    }

    /// Runs the script on the connection until it ends.
    pub(super) fn run(mut self, script: &Script) {
        if script.reads_requests {
            while self.serve_one(script).is_ok() {}
        } else {
            // It ends with the server or with the client, so how it ends says nothing.
            let _ = self.hold(&[]);
        }
    }

    /// Reads one request and answers it; `Over` when no further request can follow.
    fn serve_one(&mut self, script: &Script) -> Result<(), Over> {
        let next_cut = || (script.cut)(self.record.with(|book| book.requests.len()));
        if next_cut().is_none() && self.received.is_empty() {
            // A spare connection can rest until the script has a cut.
            self.record.set_phase(self.number, Phase::Idle);
            self.stream().peek(&mut [0]).map_err(|_| Over)?;
        }
        if let Some(cut) = next_cut()
            && (cut.after == 0 || !self.is_unscripted_query_next())
        {
            return self.break_within_request(cut);
        }
        let request = self.read_request()?;
        if self.is_unscripted(&request) {
            let reply = match request.is_read_before_write() {
                true => Reply::json(404, r#"{"errorCode":100,"index":1}"#).header("X-Etcd-Index", "1"),
                false if request.is_http2_preface() => Reply::v2_off().close_at(super::Place::End),
                false if request.is_id_query() => Reply::etcd(200, 1, r#"{"members":[{"id":"1"},{"id":"2"}]}"#),
                false => Reply::json(200, r#"{"etcdserver":"3.4.23","etcdcluster":"3.4.0"}"#),
            };
            return self.send(&reply.plan(false));
        }
        let (to_head, close) = (request.method == "HEAD", request.wants_close());
        let reply = script.answer.ask(|| self.record.add_request(request.clone()), |answer| answer(&request));
        self.send(&reply.plan(to_head))?;
        if close { Err(Over) } else { Ok(()) }
    }

    fn is_unscripted(&self, request: &Request) -> bool {
        let is_of_survey = request.is_id_query() || request.is_release_query() || request.is_http2_preface();
        request.is_read_before_write() || (is_of_survey && !self.record.with(|book| book.hears_id_queries))
    }

    /// Waits for the next bytes, and leaves them unread. The client writes so short a request in one piece.
    fn is_unscripted_query_next(&self) -> bool {
        let mut buffer = [0; 1024];
        let count = self.stream().peek(&mut buffer).unwrap_or(0);
        matches!(Request::parse(&buffer[..count], self.number), Parsed::Whole(request) if self.is_unscripted(&request))
    }

    fn read_request(&mut self) -> Result<Request, Over> {
        loop {
            self.record.set_phase(self.number, if self.received.is_empty() { Phase::Idle } else { Phase::Busy });
            match Request::parse(&self.received, self.number) {
                Parsed::Whole(request) => {
                    self.received.drain(..request.raw.len());
                    return Ok(request);
                }
                Parsed::Nonsense => return Err(Over),
                Parsed::Part => self.receive()?,
            }
        }
    }

    /// Reads so much of a request and ends the connection. What has come whole is recorded as any other request.
    fn break_within_request(&mut self, cut: Cut) -> Result<(), Over> {
        while self.received.len() < cut.after {
            let mut buffer = vec![0; (cut.after - self.received.len()).min(64 * 1024)];
            let count = self.stream().read(&mut buffer).map_err(|_| Over)?;
            self.received.extend_from_slice(&buffer[..count]);
            match Request::parse(&self.received, self.number) {
                Parsed::Part if count > 0 => {}
                // A probe can be shorter than the request that is to be cut.
                Parsed::Whole(_) => break,
                Parsed::Part | Parsed::Nonsense => return Err(Over),
            }
        }
        if let Parsed::Whole(request) = Request::parse(&self.received, self.number) {
            self.received.drain(..request.raw.len());
            self.record.add_request(request);
        }
        if cut.by_reset {
            send_reset(self.stream())
        } else {
            self.end_and_discard()
        }
        Err(Over)
    }

    fn receive(&mut self) -> Result<(), Over> {
        let mut buffer = [0; 16 * 1024];
        let count = self.stream().read(&mut buffer).map_err(|_| Over)?;
        self.received.extend_from_slice(&buffer[..count]);
        if count == 0 { Err(Over) } else { Ok(()) }
    }

    fn send(&self, plan: &Plan) -> Result<(), Over> {
        let mut sent = 0;
        for (offset, fault) in &plan.faults {
            self.send_bytes(&plan.bytes[sent..*offset], plan.drip)?;
            sent = *offset;
            match fault {
                Fault::Stall => self.hold(&[&self.record.stalls])?,
                Fault::Wait(gate) => self.hold(&[gate])?,
                Fault::Close => return Err(Over),
                Fault::Reset => {
                    send_reset(self.stream());
                    return Err(Over);
                }
            }
        }
        self.send_bytes(&plan.bytes[sent..], plan.drip)
    }

    fn send_bytes(&self, bytes: &[u8], drip: Option<(usize, Duration)>) -> Result<(), Over> {
        let Some((size, pause)) = drip else {
            return self.stream().write_all(bytes).map_err(|_| Over);
        };
        for piece in bytes.chunks(size) {
            self.stream().write_all(piece).map_err(|_| Over)?;
            self.wait_for(&[], Some(pause))?;
        }
        Ok(())
    }

    /// Waits for one of the gates, however long that takes.
    fn hold(&self, gates: &[&Gate]) -> Result<(), Over> {
        self.record.set_phase(self.number, Phase::Held);
        let outcome = self.wait_for(gates, None);
        self.record.set_phase(self.number, Phase::Busy);
        outcome
    }

    /// Waits for one of the gates or for the time to pass; `Over` when the server ends or the client goes first.
    ///
    /// A client that has closed its sending side counts as gone.
    fn wait_for(&self, gates: &[&Gate], limit: Option<Duration>) -> Result<(), Over> {
        let mut wanted = vec![(self.stream().as_fd(), libc::POLLRDHUP), (self.record.shutdown.as_fd(), 0)];
        wanted.extend(gates.iter().map(|gate| (gate.as_fd(), 0)));
        let reported = wait_for_any(&wanted, limit);
        let (ends, gates) = reported.split_at(2);
        let through = gates.iter().any(|event| *event != 0) || ends.iter().all(|event| *event == 0);
        if through { Ok(()) } else { Err(Over) }
    }

    /// Sends a FIN, but keeps reading: closing with unread bytes would make the kernel send a reset.
    fn end_and_discard(&mut self) {
        let _ = self.stream().shutdown(Shutdown::Write);
        while self.receive().is_ok() {
            self.received.clear();
        }
    }

    fn stream(&self) -> &TcpStream {
        self.stream.as_ref().expect("the stream goes only in drop")
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        if let Some(stream) = self.stream.take() {
            self.record.end_connection(self.number, stream);
        }
    }
}

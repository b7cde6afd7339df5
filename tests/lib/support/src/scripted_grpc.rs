//! A gRPC server inside the test process that records the calls it gets and answers by a script.
//!
//! It writes the frames of HTTP/2 itself, so it can break every rule: refuse a call before it is there, go away in the middle of
//! one, send no end, or send unrequested data. It answers an HTTP/1.1 client as etcd does on a port for gRPC alone.

mod connection;
pub mod frame;
mod reply;
mod windows;

use std::collections::{BTreeMap, BTreeSet};
use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::os::fd::AsFd;
use std::panic;
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::thread::{self, JoinHandle};

use connection::Connection;
pub use reply::GrpcReply;
use socket2::SockRef;

use crate::gate::{Gate, wait_for_any};
use crate::in_turn::InTurn;
use crate::scripted_server::{Cut, Phase, send_fin, shut};
use crate::waiting::CEILING;

/// A call as it came; or a message of one that goes on, as a call of its own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GrpcCall {
    /// `/etcdserverpb.KV/Txn`, for example.
    pub method: String,
    /// Names and values, those of HTTP/2 itself among them.
    pub headers: Vec<(String, String)>,
    /// All bytes after the head, prefixes included.
    pub body: Vec<u8>,
    /// How many messages of a call that goes on came before this one.
    pub earlier: usize,
    /// Whether the client has said that nothing follows.
    pub is_whole: bool,
    /// The number of the connection on which it came: 0 is the first that was accepted.
    pub connection: usize,
    /// Its stream on that connection.
    pub stream: u32,
    /// How many bytes came from the client since the last answer.
    pub length: usize,
}

impl GrpcCall {
    fn new(headers: Vec<(Vec<u8>, Vec<u8>)>, connection: usize, stream: u32) -> Self {
        let text = |bytes: Vec<u8>| String::from_utf8(bytes).expect("headers are text");
        let headers: Vec<_> = headers.into_iter().map(|(name, value)| (text(name), text(value))).collect();
        let mut call = Self {
            method: String::new(),
            headers,
            body: Vec::new(),
            earlier: 0,
            is_whole: false,
            connection,
            stream,
            length: 0,
        };
        call.method = call.header(":path").expect("a call has a path").to_owned();
        call
    }

    /// The value of a header.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.iter().find(|(known, _)| known == name).map(|(_, value)| value.as_str())
    }

    /// The next message that is there as a whole, while the call goes on.
    fn next_message(&mut self) -> Option<GrpcCall> {
        let prefix: [u8; 4] = self.body.get(1..5)?.try_into().ok()?;
        let end = 5 + u32::from_be_bytes(prefix) as usize;
        self.body.get(..end)?;
        let rest = self.body.split_off(end);
        let message = self.clone();
        (self.body, self.earlier) = (rest, self.earlier + 1);
        Some(message)
    }

    /// The only message of a call that has one.
    pub fn message(&self) -> &[u8] {
        &self.body[5..]
    }
}

type Answerer = dyn FnMut(&GrpcCall) -> GrpcReply + Send;

/// Answers a call of which only the head has come, or leaves it to the other.
type Hasty = dyn Fn(&GrpcCall) -> Option<GrpcReply> + Send + Sync;

/// Whether the connection breaks within the next call, by the number of calls that have come.
type Cutter = dyn Fn(usize) -> Option<Cut> + Send + Sync;

struct Script {
    hasty: Box<Hasty>,
    cut: Box<Cutter>,
    answer: InTurn<Box<Answerer>>,
}

#[derive(Debug)]
struct Record {
    book: Mutex<Book>,
    changed: Condvar,
    shutdown: Gate,
}

#[derive(Debug, Default)]
struct Book {
    calls: Vec<GrpcCall>,
    accepted: usize,
    ended: usize,
    /// Connections on which no HTTP/2 was spoken.
    strangers: usize,
    /// The client's frames, except those of requests.
    control: Vec<frame::Frame>,
    /// The connection and stream of each call that the client reset.
    reset: BTreeSet<(usize, u32)>,
    open: BTreeMap<usize, (Arc<TcpStream>, Phase)>,
}

impl Book {
    fn set_phase(&mut self, number: usize, phase: Phase) {
        if let Some(connection) = self.open.get_mut(&number) {
            connection.1 = phase;
        }
    }
}

impl Record {
    fn change<T>(&self, change: impl FnOnce(&mut Book) -> T) -> T {
        let outcome = change(&mut self.book.lock().unwrap_or_else(PoisonError::into_inner));
        self.changed.notify_all();
        outcome
    }

    fn wait<T>(&self, what: &str, mut look: impl FnMut(&Book) -> Option<T>) -> T {
        let (mut found, book) = (None, self.book.lock().unwrap_or_else(PoisonError::into_inner));
        let until_found = |book: &mut Book| {
            found = look(book);
            found.is_none()
        };
        drop(self.changed.wait_timeout_while(book, CEILING, until_found).unwrap_or_else(PoisonError::into_inner));
        found.unwrap_or_else(|| panic!("waited {CEILING:?} in vain for {what}"))
    }
}

/// A server on a free port of 127.0.0.1; dropping it ends all its connections and threads.
#[derive(Debug)]
pub struct ScriptedGrpc {
    address: SocketAddr,
    record: Arc<Record>,
    acceptor: Option<JoinHandle<Vec<JoinHandle<()>>>>,
}

impl ScriptedGrpc {
    /// Gives each call the same reply.
    pub fn always(reply: GrpcReply) -> Self {
        Self::by(move |_| reply.clone())
    }

    /// Gives the first call the first reply and so on, then the last reply again and again.
    pub fn sequence(replies: Vec<GrpcReply>) -> Self {
        let last = replies.last().cloned().expect("a sequence has at least one reply");
        let mut replies = replies.into_iter();
        Self::by(move |_| replies.next().unwrap_or_else(|| last.clone()))
    }

    /// Asks a function for the reply to each call, one call at a time.
    pub fn by(answer: impl FnMut(&GrpcCall) -> GrpcReply + Send + 'static) -> Self {
        Self::hasty(|_| None, answer)
    }

    /// Asks the first function when the head of a call has come, and the second one when it is there as a whole.
    pub fn hasty(
        hasty: impl Fn(&GrpcCall) -> Option<GrpcReply> + Send + Sync + 'static,
        answer: impl FnMut(&GrpcCall) -> GrpcReply + Send + 'static,
    ) -> Self {
        Self::start(Script { hasty: Box::new(hasty), cut: Box::new(|_| None), answer: InTurn::new(Box::new(answer)) })
    }

    /// Asks the first function, before each call, whether the connection breaks in its middle, by the number of calls that have
    /// come so far; the second one for the replies to the others.
    pub fn cutting(
        cut: impl Fn(usize) -> Option<Cut> + Send + Sync + 'static,
        answer: impl FnMut(&GrpcCall) -> GrpcReply + Send + 'static,
    ) -> Self {
        Self::start(Script { hasty: Box::new(|_| None), cut: Box::new(cut), answer: InTurn::new(Box::new(answer)) })
    }

    fn start(script: Script) -> Self {
        let script = Arc::new(script);
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("listen on a free port of 127.0.0.1");
        listener.set_nonblocking(true).expect("make the listener nonblocking");
        let address = listener.local_addr().expect("the listener's address");
        let record = Arc::new(Record { book: Mutex::default(), changed: Condvar::new(), shutdown: Gate::new() });
        let for_acceptor = Arc::clone(&record);
        let acceptor = thread::Builder::new()
            .name("scripted-grpc".into())
            .spawn(move || accept_all(&listener, &for_acceptor, &script))
            .expect("start the accepting thread");
        Self { address, record, acceptor: Some(acceptor) }
    }

    /// `http://127.0.0.1:PORT`
    pub fn endpoint(&self) -> String {
        format!("http://{}", self.address)
    }

    /// The address itself.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// The calls that have come as a whole.
    pub fn calls(&self) -> Vec<GrpcCall> {
        self.record.change(|book| book.calls.clone())
    }

    /// Blocks until at least `count` calls have come, and returns all; panics after 30 seconds.
    pub fn wait_for_calls(&self, count: usize) -> Vec<GrpcCall> {
        self.record.wait(&format!("{count} calls"), |book| (book.calls.len() >= count).then(|| book.calls.clone()))
    }

    /// How many connections were accepted so far.
    pub fn connections(&self) -> usize {
        self.record.change(|book| book.accepted)
    }

    /// How many of them spoke no HTTP/2.
    pub fn strangers(&self) -> usize {
        self.record.change(|book| book.strangers)
    }

    /// How many pings were answered.
    pub fn pongs(&self) -> usize {
        self.frames(frame::PING).iter().filter(|ping| ping.has(frame::ACK)).count()
    }

    /// How many pings the client sent.
    pub fn pings(&self) -> usize {
        self.frames(frame::PING).iter().filter(|ping| !ping.has(frame::ACK)).count()
    }

    /// How many streams the client reset.
    pub fn resets(&self) -> usize {
        self.frames(frame::RST_STREAM).len()
    }

    /// The client's frames of one kind, on all connections. Headers and data are in `calls`.
    pub fn frames(&self, kind: u8) -> Vec<frame::Frame> {
        self.record.change(|book| book.control.iter().filter(|frame| frame.kind == kind).cloned().collect())
    }

    /// Blocks until `count` calls were reset by the client or lost their connection; panics after 30 seconds.
    pub fn wait_for_abandoned(&self, count: usize) {
        self.record.wait(&format!("{count} abandoned calls"), |book| {
            let is_abandoned = |call: &&GrpcCall| {
                book.reset.contains(&(call.connection, call.stream)) || !book.open.contains_key(&call.connection)
            };
            (book.calls.iter().filter(is_abandoned).count() >= count).then_some(())
        });
    }

    /// Blocks until at least `count` connections have ended, by either side; panics after 30 seconds.
    pub fn wait_for_ended(&self, count: usize) {
        self.record.wait(&format!("the end of {count} connections"), |book| (book.ended >= count).then_some(()));
    }

    /// Sends a frame on every connection that waits for a call.
    pub fn say_to_idle(&self, frame: &frame::Frame) {
        self.with_idle(|stream| std::io::Write::write_all(&mut &*stream, &frame.encode()).expect("it is open"));
    }

    /// Closes silently each connection that waits for a call, and returns how many there were. The client finds the FIN when
    /// this has returned.
    pub fn close_idle_connections(&self) -> usize {
        self.with_idle(send_fin)
    }

    fn with_idle(&self, with: impl Fn(&TcpStream)) -> usize {
        let idle = self.record.wait("the end of the answers that are being sent", |book| {
            let are = |phase| book.open.values().filter(move |connection| connection.1 == phase);
            let idle = || are(Phase::Idle).map(|(stream, _)| stream.clone()).collect::<Vec<_>>();
            are(Phase::Busy).next().is_none().then(idle)
        });
        idle.iter().for_each(|stream| with(stream));
        idle.len()
    }
}

impl Drop for ScriptedGrpc {
    fn drop(&mut self) {
        self.record.shutdown.open();
        let Some(Ok(connections)) = self.acceptor.take().map(JoinHandle::join) else { return };
        self.record.change(|book| book.open.values().for_each(|(stream, _)| shut(stream)));
        let ends: Vec<_> = connections.into_iter().map(JoinHandle::join).collect();
        if let Some(cause) = ends.into_iter().find_map(Result::err)
            && !thread::panicking()
        {
            panic::resume_unwind(cause);
        }
    }
}

/// Accepts until the shutdown, and returns the threads of the connections.
fn accept_all(listener: &TcpListener, record: &Arc<Record>, script: &Arc<Script>) -> Vec<JoinHandle<()>> {
    let mut threads = Vec::new();
    loop {
        wait_for_any(&[(listener.as_fd(), libc::POLLIN), (record.shutdown.as_fd(), 0)], None);
        if record.shutdown.is_open() {
            SockRef::from(listener).shutdown(Shutdown::Both).expect("stop listening");
            return threads;
        }
        let Ok((stream, _)) = listener.accept() else { continue };
        stream.set_nonblocking(false).expect("make the connection blocking");
        stream.set_nodelay(true).expect("set TCP_NODELAY");
        let stream = Arc::new(stream);
        let number = record.change(|book| {
            book.open.insert(book.accepted, (Arc::clone(&stream), Phase::Idle));
            book.accepted += 1;
            book.accepted - 1
        });
        let connection = Connection::new(stream, number, Arc::clone(record), Arc::clone(script));
        threads.push(thread::spawn(move || connection.run()));
    }
}

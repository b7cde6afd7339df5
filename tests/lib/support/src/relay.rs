//! A TCP relay between clients and one or more backends, which breaks connections on demand and records what clients send.
//!
//! A [`Fault`] strikes once, at a request that the test chooses. A [`Mode`] lasts until the test sets another.

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::os::fd::AsFd;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError, Weak};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use crate::gate::{Gate, wait_for_any};
use crate::scripted_server::{Parsed, Request, shut};

/// How long a connection is idle before [`Mode::CloseIdle`] closes it; a paced load calls less often.
const IDLE: Duration = Duration::from_millis(20);
/// Bytes of a body that pass before [`Mode::StallBodies`] stalls it; every body of etcd's is longer.
const BODY_START: usize = 10;
const BUFFER_SIZE: usize = 64 << 10;
/// What [`Mode::Slow`] passes at once.
const PACKET_SIZE: usize = 1400;

/// The first line that a client sends on an HTTP/2 connection.
pub const HTTP2_PREFACE: &str = "PRI * HTTP/2.0";

/// What happens to the request that [`Relay::break_next`] waits for.
#[derive(Debug)]
pub enum Fault {
    /// The connection closes after so many bytes of the request. A shorter request passes.
    CutRequest(usize),
    /// The connection closes after so many bytes of the response.
    CutResponse(usize),
    /// The client's side closes at once. The request reaches the backend when the gate opens.
    Delay(Gate),
    /// The request waits for the gate, and then goes on as any other.
    Hold(Gate),
    /// The request passes, but no response on any connection does until [`Relay::cut`].
    LoseResponses,
    /// Its connection stays open, and nothing passes on it any more.
    HoldConnection,
}

/// How the relay treats all connections.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mode {
    #[default]
    Normal,
    /// Each new connection closes after so many bytes from the backend.
    CutAfter(usize),
    /// The head of each HTTP/1.1 response passes, and the start of its body; the rest follows when the mode ends.
    StallBodies,
    /// HTTP/1.1 connections close between calls, as with a short keep-alive timeout. Those of watches stay.
    CloseIdle,
    /// HTTP/1.1 passes. An HTTP/2 connection stays open, and gets no answer.
    HoldHttp2,
    /// Bytes pass after once to twice the delay, and at this rate, in each direction of each connection.
    Slow { delay: Duration, bytes_per_second: u32 },
}

/// Listens on a free port of 127.0.0.1, in the network namespace where it was made, until it is dropped.
///
/// When one side of a connection closes, or the backend cannot be reached, the relay closes the other side.
#[derive(Debug)]
pub struct Relay {
    endpoint: String,
    shared: Arc<Shared>,
    shutdown: Gate,
    acceptor: Option<JoinHandle<()>>,
}

impl Relay {
    /// A relay to one backend, which is a URL such as `http://127.0.0.1:PORT`.
    pub fn to(backend: String) -> Relay {
        Relay::round_robin(vec![backend])
    }

    /// A relay that sends each connection to the next of these backends.
    pub fn round_robin(backends: Vec<String>) -> Relay {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("listen on a free port of 127.0.0.1");
        let (scheme, _) = scheme_and_address(&backends[0]);
        let endpoint = format!("{scheme}://{}", listener.local_addr().expect("the listener's address"));
        let routing = Mutex::new(Routing { backends, ..Routing::default() });
        let (shared, shutdown) = (Arc::new(Shared { routing, ..Shared::default() }), Gate::new());
        let (for_acceptor, until) = (shared.clone(), shutdown.clone());
        let acceptor = Some(thread::spawn(move || for_acceptor.accept_all(&listener, &until)));
        Relay { endpoint, shared, shutdown, acceptor }
    }

    /// Its URL, with the scheme of the first backend.
    pub fn endpoint(&self) -> String {
        self.endpoint.clone()
    }

    /// Relays a connection that another server has accepted.
    pub fn adopt(&self, client: TcpStream) {
        self.shared.connect(client);
    }

    /// New connections go to this backend. Open ones stay where they are.
    pub fn route_to(&self, backend: String) {
        locked(&self.shared.routing).backends = vec![backend];
    }

    /// Closes the open connections.
    pub fn cut(&self) {
        let routing = locked(&self.shared.routing);
        routing.open().for_each(|connection| connection.close());
        self.shared.loses_responses.store(false, SeqCst);
    }

    /// Closes the open connections, and new ones until [`Relay::route_to`].
    pub fn block(&self) {
        locked(&self.shared.routing).backends.clear();
        self.cut();
    }

    /// Discards all bytes of the open connections. TCP still acknowledges them, so its timeouts notice nothing.
    pub fn forget_connections(&self) {
        locked(&self.shared.routing).open().for_each(|connection| connection.is_forgotten.store(true, SeqCst));
    }

    /// Breaks the next request that contains this text. A request is what one read from a client returns.
    pub fn break_next(&self, text: &'static str, fault: Fault) {
        *locked(&self.shared.next_fault) = Some((text, fault));
    }

    /// Whether the request that [`Relay::break_next`] has waited for has come.
    pub fn has_struck(&self) -> bool {
        locked(&self.shared.next_fault).is_none()
    }

    pub fn set_mode(&self, mode: Mode) {
        *locked(&self.shared.mode) = mode;
        self.shared.mode_changed.notify_all();
    }

    /// Every byte that clients have sent. Bytes are recorded before they pass, so they are here before their response.
    pub fn sent(&self) -> Vec<u8> {
        locked(&self.shared.recording).chunks.iter().flat_map(|chunk| &chunk.bytes).copied().collect()
    }

    /// The index of the backend that got the latest request with this text.
    pub fn last_backend_for(&self, text: &str) -> Option<usize> {
        let recording = locked(&self.shared.recording);
        recording.chunks.iter().rfind(|chunk| find(&chunk.bytes, text).is_some()).map(|chunk| chunk.backend)
    }

    /// The HTTP/1.1 requests since the last call, in the order in which their last bytes came.
    pub fn take_requests(&self) -> Vec<Request> {
        let Recording { chunks, parsed, incomplete } = &mut *locked(&self.shared.recording);
        let mut requests = Vec::new();
        for chunk in &chunks[*parsed..] {
            let bytes = incomplete.entry(chunk.connection).or_default();
            bytes.extend_from_slice(&chunk.bytes);
            while let Parsed::Whole(request) = Request::parse(bytes, chunk.connection) {
                bytes.drain(..request.raw.len());
                requests.push(request);
            }
        }
        *parsed = chunks.len();
        requests
    }
}

impl Drop for Relay {
    fn drop(&mut self) {
        self.shutdown.open();
        // The port is closed once the acceptor has ended; a panic of that thread is on the screen already.
        let _ = self.acceptor.take().map(JoinHandle::join);
        self.block();
        // Ends the threads that wait in a stalled body.
        self.set_mode(Mode::Normal);
    }
}

/// What the relay shares with its threads: one that accepts, and two for each connection.
#[derive(Debug, Default)]
struct Shared {
    routing: Mutex<Routing>,
    next_fault: Mutex<Option<(&'static str, Fault)>>,
    loses_responses: AtomicBool,
    mode: Mutex<Mode>,
    mode_changed: Condvar,
    recording: Mutex<Recording>,
}

#[derive(Debug, Default)]
struct Routing {
    /// Empty while the relay is blocked.
    backends: Vec<String>,
    /// In the order of their arrival. Weak, so that the sockets close when their threads end.
    connections: Vec<Weak<Connection>>,
}

impl Routing {
    fn open(&self) -> impl Iterator<Item = Arc<Connection>> {
        self.connections.iter().filter_map(Weak::upgrade)
    }
}

#[derive(Debug, Default)]
struct Recording {
    chunks: Vec<Chunk>,
    /// How many of the chunks [`Relay::take_requests`] has read.
    parsed: usize,
    /// What it has left over of each connection.
    incomplete: BTreeMap<usize, Vec<u8>>,
}

/// What one read from a client returned.
#[derive(Debug)]
struct Chunk {
    connection: usize,
    backend: usize,
    bytes: Vec<u8>,
}

#[derive(Debug)]
struct Connection {
    client: TcpStream,
    server: TcpStream,
    /// How many more bytes the client gets before the connection is cut.
    response_limit: AtomicUsize,
    /// Nothing passes any more, not even the end of one side.
    is_forgotten: AtomicBool,
    activity: Mutex<Activity>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Activity {
    Idle,
    Calling,
    Watching,
}

impl Connection {
    fn close(&self) {
        shut(&self.client);
        shut(&self.server);
    }

    fn close_unless_forgotten(&self) {
        if !self.is_forgotten.load(SeqCst) {
            self.close();
        }
    }

    /// Ignores a failure, because the thread that reads from that side notices it too.
    fn send(&self, mut to: &TcpStream, bytes: &[u8]) {
        if !self.is_forgotten.load(SeqCst) {
            let _ = to.write_all(bytes);
        }
    }

    fn is_idle(&self) -> bool {
        let activity = locked(&self.activity);
        *activity == Activity::Idle && !is_readable(&self.client, Duration::ZERO)
    }
}

impl Shared {
    fn accept_all(self: &Arc<Self>, listener: &TcpListener, shutdown: &Gate) {
        loop {
            wait_for_any(&[(listener.as_fd(), libc::POLLIN), (shutdown.as_fd(), 0)], None);
            if shutdown.is_open() {
                return;
            }
            if let Ok((client, _)) = listener.accept() {
                self.connect(client);
            }
        }
    }

    fn connect(self: &Arc<Self>, client: TcpStream) {
        // Held while it connects, so that no connection to a former backend escapes a cut.
        let mut routing = locked(&self.routing);
        let number = routing.connections.len();
        let Some(backend) = number.checked_rem(routing.backends.len()) else { return shut(&client) };
        let Ok(server) = TcpStream::connect(scheme_and_address(&routing.backends[backend]).1) else {
            // It still counts, so that the next connection goes to the next backend.
            routing.connections.push(Weak::new());
            return shut(&client);
        };
        for stream in [&client, &server] {
            stream.set_nodelay(true).expect("set TCP_NODELAY");
        }
        let response_limit = if let Mode::CutAfter(limit) = self.mode() { limit } else { usize::MAX };
        let connection = Arc::new(Connection {
            client,
            server,
            response_limit: AtomicUsize::new(response_limit),
            is_forgotten: AtomicBool::new(false),
            activity: Mutex::new(Activity::Idle),
        });
        routing.connections.push(Arc::downgrade(&connection));
        let (shared, for_requests) = (self.clone(), connection.clone());
        thread::spawn(move || shared.forward_requests(&for_requests, number, backend));
        let shared = self.clone();
        thread::spawn(move || shared.forward_responses(&connection));
    }

    fn forward_requests(&self, connection: &Connection, number: usize, backend: usize) {
        let (mut client, mut server) = (&connection.client, &connection.server);
        let mut buffer = [0; BUFFER_SIZE];
        while let Ok(count @ 1..) = client.read(&mut buffer) {
            let bytes = &buffer[..count];
            if self.mode() == Mode::HoldHttp2 && bytes.starts_with(HTTP2_PREFACE.as_bytes()) {
                connection.is_forgotten.store(true, SeqCst);
            }
            let is_watch = find(bytes, "wait=true").is_some();
            *locked(&connection.activity) = if is_watch { Activity::Watching } else { Activity::Calling };
            locked(&self.recording).chunks.push(Chunk { connection: number, backend, bytes: bytes.into() });
            let fault = locked(&self.next_fault).take_if(|(text, _)| find(bytes, text).is_some());
            match fault.map(|(_, fault)| fault) {
                Some(Fault::CutRequest(limit)) if limit <= count => {
                    shut(client);
                    connection.send(server, &bytes[..limit]);
                    break;
                }
                Some(Fault::CutResponse(limit)) => connection.response_limit.store(limit, SeqCst),
                Some(Fault::Delay(gate)) => {
                    shut(client);
                    gate.wait();
                    // The backend's side stays open, or etcd would cancel the request.
                    return server.write_all(bytes).expect("the backend reads");
                }
                Some(Fault::Hold(gate)) => gate.wait(),
                Some(Fault::LoseResponses) => self.loses_responses.store(true, SeqCst),
                Some(Fault::HoldConnection) => connection.is_forgotten.store(true, SeqCst),
                Some(Fault::CutRequest(_)) | None => {}
            }
            self.send_paced(connection, server, bytes);
        }
        connection.close_unless_forgotten();
    }

    fn forward_responses(&self, connection: &Connection) {
        let mut buffer = [0; BUFFER_SIZE];
        while let Some(count) = self.read_response(connection, &mut buffer) {
            let mut activity = locked(&connection.activity);
            if *activity == Activity::Calling {
                *activity = Activity::Idle;
            }
            drop(activity);
            let allowed = connection.response_limit.fetch_sub(count, SeqCst);
            if !self.loses_responses.load(SeqCst) {
                self.send_response(connection, &buffer[..count.min(allowed)]);
            }
            if allowed <= count {
                break;
            }
        }
        connection.close_unless_forgotten();
    }

    /// None when the backend has closed the connection, or the relay is to close it as idle.
    fn read_response(&self, connection: &Connection, buffer: &mut [u8]) -> Option<usize> {
        while !is_readable(&connection.server, IDLE) {
            if self.mode() == Mode::CloseIdle && connection.is_idle() {
                return None;
            }
        }
        (&connection.server).read(buffer).ok().filter(|count| *count > 0)
    }

    fn send_response(&self, connection: &Connection, bytes: &[u8]) {
        let is_stalling = self.mode() == Mode::StallBodies;
        let (at_once, later) = bytes.split_at(if is_stalling { stall_at(bytes) } else { bytes.len() });
        self.send_paced(connection, &connection.client, at_once);
        if !later.is_empty() {
            drop(self.mode_changed.wait_while(locked(&self.mode), |mode| *mode == Mode::StallBodies));
            connection.send(&connection.client, later);
        }
    }

    fn send_paced(&self, connection: &Connection, to: &TcpStream, bytes: &[u8]) {
        let Mode::Slow { delay, bytes_per_second } = self.mode() else { return connection.send(to, bytes) };
        thread::sleep(delay);
        for packet in bytes.chunks(PACKET_SIZE) {
            thread::sleep(Duration::from_secs(packet.len() as u64) / bytes_per_second);
            connection.send(to, packet);
        }
    }

    fn mode(&self) -> Mode {
        *locked(&self.mode)
    }
}

/// How many bytes pass before a stall: a head, which etcd sends whole, with the start of its body; or half a piece of a body.
fn stall_at(bytes: &[u8]) -> usize {
    if !bytes.starts_with(b"HTTP/") {
        return bytes.len() / 2;
    }
    let head = find(bytes, "\r\n\r\n").expect("a whole head") + 4;
    (head + BODY_START).min(bytes.len())
}

fn is_readable(stream: &TcpStream, within: Duration) -> bool {
    wait_for_any(&[(stream.as_fd(), libc::POLLIN)], Some(within))[0] != 0
}

fn find(bytes: &[u8], text: &str) -> Option<usize> {
    bytes.windows(text.len()).position(|window| window == text.as_bytes())
}

fn scheme_and_address(url: &str) -> (&str, &str) {
    url.split_once("://").expect("a URL")
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

//! Decides when a connection that no call uses is read, and when it is closed, for HTTP/1.1 and HTTP/2.
//!
//! Both kinds are closed after `IDLE_TIMEOUT`. A channel is also read at intervals, because a member that stops sends a
//! GOAWAY and a PING, and waits 6 s for a client that does not react. Over HTTP/1.1 it just closes the connection.
//!
//! The client's `Caretaker` does both, for the lanes too. It needs the background thread. Without that, nothing is read
//! between calls, and a lane calls `close_expired` after its call. So a call still checks a connection before it writes.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::dns::addresses::Route;
use super::grpc::channels::Channels;
use super::http::carrier::Carrier;
use super::http::connection::Connection;
use super::url::Origin;
use crate::common::mutex::Mutex;
use crate::rt::caretaker::{Caretaker, Tended};

/// How long an unused connection stays open. Servers and middleboxes drop it after a minute or more anyway.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);

/// The time between two reads of an unused channel. A timer serves the lanes too, whose sockets belong to no runtime.
const READ_INTERVAL: Duration = Duration::from_millis(500);

/// How long a channel must be unused before it is read. Its calls read a busy one, and should not have to wait for it.
const REST_BEFORE_READ: Duration = Duration::from_millis(200);

/// The most unused HTTP/1.1 connections to one origin. A call may use two or three origins while it fails over.
/// Connections beyond it are left over from a burst.
const MAX_IDLE_PER_ORIGIN: usize = 64;

/// Closes the connections of a pool that have been unused for too long.
pub fn close_expired(http1: &IdleHttp1, channels: &Channels, now: Instant) {
    http1.state.lock().close_expired(now);
    channels.retain(|channel| !has_expired(channel.used_at(), now));
}

fn has_expired(used_at: Instant, now: Instant) -> bool {
    now.saturating_duration_since(used_at) >= IDLE_TIMEOUT
}

impl Tended for Channels {
    fn tend(&self, now: Instant) -> Option<Instant> {
        let mut is_any_open = false;
        self.retain(|channel| {
            let used_at = channel.used_at();
            if has_expired(used_at, now) {
                return false;
            }
            if now.saturating_duration_since(used_at) >= REST_BEFORE_READ {
                channel.read_unattended(now);
            }
            is_any_open |= !channel.is_closed();
            true
        });
        if is_any_open { now.checked_add(READ_INTERVAL) } else { None }
    }
}

/// The HTTP/1.1 connections of one pool that wait for a request.
pub struct IdleHttp1 {
    state: Mutex<Http1State>,
    caretaker: Arc<Caretaker>,
}

#[derive(Default)]
struct Http1State {
    /// There are few origins, and nearly always one.
    by_origin: Vec<(Arc<Origin>, Vec<Box<Connection>>)>,
    /// When a connection was last put here, until that has expired. So long the caretaker comes back by itself, although it
    /// may find all connections in use. Otherwise each call of a busy client could wake it.
    last_put_at: Option<Instant>,
}

impl IdleHttp1 {
    pub fn new(caretaker: &Arc<Caretaker>) -> Arc<IdleHttp1> {
        caretaker.adopt(IdleHttp1 { state: Mutex::default(), caretaker: caretaker.clone() })
    }

    /// Takes the most recently used connection, which is the least likely to have been closed. A request for one
    /// `fixed_address` of a name gets only a connection that was opened for that.
    pub fn take(
        &self,
        origin: &Arc<Origin>,
        carrier: Carrier,
        fixed_address: Option<SocketAddr>,
    ) -> Option<Box<Connection>> {
        let mut state = self.state.lock();
        let connections = state.connections_to(origin)?;
        let position = connections.iter().rposition(|connection| {
            let route = connection.route();
            connection.carrier == carrier
                && route.is_none_or(Route::is_in_use)
                && route.and_then(Route::fixed_address) == fixed_address
        })?;
        Some(connections.remove(position))
    }

    pub fn put(&self, origin: &Arc<Origin>, mut connection: Box<Connection>) {
        connection.mark_idle();
        let mut state = self.state.lock();
        if state.last_put_at.is_none() {
            self.caretaker.wake();
        }
        state.last_put_at = Some(connection.idle_since());
        match state.connections_to(origin) {
            Some(connections) => {
                // The oldest goes, because it may be at an address that the client has left.
                if connections.len() >= MAX_IDLE_PER_ORIGIN {
                    connections.remove(0);
                }
                connections.push(connection);
            }
            None => state.by_origin.push((origin.clone(), vec![connection])),
        }
    }

    pub fn close_all(&self) {
        self.state.lock().by_origin.clear();
    }
}

impl Http1State {
    fn connections_to(&mut self, origin: &Arc<Origin>) -> Option<&mut Vec<Box<Connection>>> {
        self.by_origin.iter_mut().find(|(known, _)| known == origin).map(|(_, connections)| connections)
    }

    fn close_expired(&mut self, now: Instant) {
        self.by_origin.retain_mut(|(_, connections)| {
            connections.retain(|connection| !has_expired(connection.idle_since(), now));
            !connections.is_empty()
        });
        self.last_put_at.take_if(|put_at| has_expired(*put_at, now));
    }
}

impl Tended for IdleHttp1 {
    fn tend(&self, now: Instant) -> Option<Instant> {
        let mut state = self.state.lock();
        state.close_expired(now);
        let connections = state.by_origin.iter().flat_map(|(_, connections)| connections);
        let oldest = connections.map(|connection| connection.idle_since()).min();
        oldest.or(state.last_put_at)?.checked_add(IDLE_TIMEOUT)
    }
}

// The tests use Unix socket pairs.
#[cfg(test)]
#[cfg(unix)]
mod tests {
    use std::io::{Read, Write};
    use std::os::unix::net::UnixStream;

    use super::*;
    use crate::net::grpc::channel::{Channel, Sharing};
    use crate::net::grpc::http2::frame::{self, kind};
    use crate::net::grpc::request::Authority;
    use crate::net::socket::{Socket, Stream};
    use crate::net::url::Url;
    use crate::rt::clock;
    use crate::rt::lane::driver::Driver;
    use crate::rt::lane::socket::LaneSocket;

    fn origin() -> Arc<Origin> {
        Url::parse("http://etcd").expect("a URL").origin().clone()
    }

    /// Returns the client's end and the server's.
    fn connect() -> (Stream, UnixStream) {
        let (ours, theirs) = UnixStream::pair().expect("a pair of sockets");
        theirs.set_nonblocking(true).expect("nonblocking");
        (Stream::Plain(LaneSocket::adopt(ours.into()).expect("adopted").into()), theirs)
    }

    fn is_closed(mut server: &UnixStream) -> bool {
        server.read_to_end(&mut Vec::new()).is_ok()
    }

    /// Returns the server's end.
    fn add_channel(channels: &Channels) -> UnixStream {
        let (stream, mut server) = connect();
        let authority = Authority { host: "etcd".into(), is_encrypted: false, headers: None, has_eavesdropper: false };
        channels.add_parallel(&origin(), &Channel::new(Socket::new(stream), authority, Sharing::Threads));
        let mut settings = Vec::new();
        frame::write(&mut settings, kind::SETTINGS, 0, 0, &[]);
        server.write_all(&settings).expect("written");
        server
    }

    #[test]
    fn an_http1_connection_needs_one_visit_at_which_it_is_closed() {
        let idle = IdleHttp1::new(&Arc::default());
        assert_eq!(idle.tend(clock::read()), None);
        let (stream, server) = connect();
        let connecting = || Connection::on_hyper(stream, Carrier::Hyper);
        idle.put(&origin(), Driver::new().expect("a driver").block_on(connecting, None));

        let in_use = idle.take(&origin(), Carrier::Hyper, None).expect("the connection");
        assert_eq!(
            idle.tend(clock::read()),
            Some(in_use.idle_since() + IDLE_TIMEOUT),
            "a busy client need not wake it"
        );
        idle.put(&origin(), in_use);

        let due_at = idle.tend(clock::read()).expect("a visit");
        assert!(!is_closed(&server));
        assert_eq!(idle.tend(due_at), None);
        assert!(is_closed(&server));
    }

    #[test]
    fn a_channel_is_read_only_after_a_rest_and_that_does_not_count_as_a_use() {
        let channels = Channels::default();
        let opened_at = clock::read();
        let mut server = add_channel(&channels);
        let latest_use = clock::read();
        assert_eq!(channels.tend(opened_at), Some(opened_at + READ_INTERVAL));
        server.read(&mut [0]).expect_err("the settings have no acknowledgement yet");

        assert!(channels.tend(latest_use + IDLE_TIMEOUT / 2).is_some());
        assert_eq!(server.read(&mut [0]).ok(), Some(1));
        assert!(!is_closed(&server));
        assert_eq!(channels.tend(latest_use + IDLE_TIMEOUT), None);
        assert!(is_closed(&server));
    }

    #[test]
    fn a_channel_that_the_server_has_closed_needs_no_more_visits() {
        let channels = Channels::default();
        drop(add_channel(&channels));
        assert_eq!(channels.tend(clock::read() + REST_BEFORE_READ), None);
    }
}

//! The HTTP/1.1 connections that wait for a request, and the age at which any unused connection is closed.
//!
//! A task closes them in time. But without a thread no task runs between calls, so the age is also checked when a
//! connection is taken.

use std::net::SocketAddr;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use super::dns::addresses::Route;
use super::http::carrier::Carrier;
use super::http::connection::Connection;
use super::url::Origin;
use crate::common::mutex::Mutex;
use crate::rt;
use crate::rt::clock;

/// How long an unused connection stays open. Servers and middleboxes drop it after a minute or more anyway.
pub const IDLE_TIMEOUT: Duration = Duration::from_secs(60);

/// The most unused HTTP/1.1 connections to one origin. A call may use two or three origins while it fails over.
/// Connections beyond it are left over from a burst.
const MAX_IDLE_PER_ORIGIN: usize = 64;

pub fn has_expired(used_at: Instant, now: Instant) -> bool {
    now.saturating_duration_since(used_at) >= IDLE_TIMEOUT
}

#[derive(Default)]
pub struct IdleHttp1(Mutex<State>);

#[derive(Default)]
struct State {
    /// There are few origins, and nearly always one. The oldest connection comes first.
    by_origin: Vec<(Arc<Origin>, Vec<Box<Connection>>)>,
    /// Whether `sweep` runs.
    is_swept: bool,
}

impl IdleHttp1 {
    /// Takes the most recently used connection, which is the least likely to have been closed. A request for one
    /// `fixed_address` of a name gets only a connection that was opened for that.
    pub fn take(
        &self,
        origin: &Arc<Origin>,
        carrier: Carrier,
        fixed_address: Option<SocketAddr>,
        now: Instant,
    ) -> Option<Box<Connection>> {
        let mut state = self.0.lock();
        let connections = state.connections_to(origin)?;
        close_expired(connections, now);
        let position = connections.iter().rposition(|connection| {
            let route = connection.route();
            connection.carrier == carrier
                && route.is_none_or(Route::is_in_use)
                && route.and_then(Route::fixed_address) == fixed_address
        })?;
        Some(connections.remove(position))
    }

    pub fn put(self: &Arc<Self>, origin: &Arc<Origin>, mut connection: Box<Connection>) {
        connection.mark_idle();
        let mut state = self.0.lock();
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
        if !std::mem::replace(&mut state.is_swept, true) {
            rt::spawn(sweep(Arc::downgrade(self)));
        }
    }

    /// See `Pool::close_unproven`.
    pub fn close_unproven(&self, origin: &Arc<Origin>, since: Instant) {
        if let Some(connections) = self.0.lock().connections_to(origin) {
            connections.retain(|connection| connection.idle_since() > since);
        }
    }

    pub fn close_all(&self) {
        self.0.lock().by_origin.clear();
    }

    /// Closes what has expired. Returns when the next connection does, or None if none is left.
    fn sweep_once(&self, now: Instant) -> Option<Instant> {
        let mut state = self.0.lock();
        state.by_origin.retain_mut(|(_, connections)| {
            close_expired(connections, now);
            !connections.is_empty()
        });
        let oldest = state.by_origin.iter().filter_map(|(_, connections)| connections.first());
        let idle_since = oldest.map(|connection| connection.idle_since()).min();
        state.is_swept = idle_since.is_some();
        idle_since?.checked_add(IDLE_TIMEOUT)
    }
}

impl State {
    fn connections_to(&mut self, origin: &Arc<Origin>) -> Option<&mut Vec<Box<Connection>>> {
        self.by_origin.iter_mut().find(|(known, _)| known == origin).map(|(_, connections)| connections)
    }
}

fn close_expired(connections: &mut Vec<Box<Connection>>, now: Instant) {
    let expired = connections.iter().take_while(|connection| has_expired(connection.idle_since(), now)).count();
    connections.drain(..expired);
}

async fn sweep(idle: Weak<IdleHttp1>) {
    clock::sleep(IDLE_TIMEOUT).await;
    while let Some(due_at) = idle.upgrade().and_then(|idle| idle.sweep_once(clock::now())) {
        clock::sleep_until(due_at).await;
    }
}

// The tests use Unix socket pairs.
#[cfg(test)]
#[cfg(unix)]
mod tests {
    use std::io::Read;
    use std::os::unix::net::UnixStream;

    use super::*;
    use crate::net::socket::Stream;
    use crate::net::url::Url;

    fn origin() -> Arc<Origin> {
        Url::parse("http://etcd").expect("a URL").origin().clone()
    }

    /// Runs a test with one idle connection. It also gets a function that tells whether that is closed.
    fn with_connection(test: impl FnOnce(&IdleHttp1, &dyn Fn() -> bool)) {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
        runtime.block_on(async {
            let (ours, theirs) = tokio::net::UnixStream::pair().expect("a pair of sockets");
            let server: UnixStream = theirs.into_std().expect("a socket");
            let idle = Arc::<IdleHttp1>::default();
            idle.put(&origin(), Connection::on_hyper(Stream::Plain(ours.into()), Carrier::Hyper).await);
            test(&idle, &|| (&server).read_to_end(&mut Vec::new()).is_ok());
        });
    }

    #[test]
    fn a_connection_needs_one_visit_at_which_it_is_closed() {
        with_connection(|idle, is_closed| {
            let due_at = idle.sweep_once(clock::now()).expect("a visit");
            assert!(!is_closed());
            assert_eq!(idle.sweep_once(due_at), None);
            assert!(is_closed());
        });
    }

    #[test]
    fn a_connection_that_has_expired_unseen_is_not_taken() {
        with_connection(|idle, is_closed| {
            assert!(idle.take(&origin(), Carrier::Hyper, None, clock::now() + IDLE_TIMEOUT).is_none());
            assert!(is_closed());
        });
        with_connection(|idle, _| assert!(idle.take(&origin(), Carrier::Hyper, None, clock::now()).is_some()));
    }
}

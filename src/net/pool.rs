//! The connections of one lane, or of the background thread: idle ones for HTTP/1.1, and channels for gRPC, which all
//! lanes share.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::{Duration, Instant};

use tokio::runtime::Handle;

use super::dns::addresses::Route;
use super::grpc::channels::Channels;
use super::http::carrier::Carrier;
use super::http::connection::Connection;
use super::permits::{Permit, PermitShare, Permits};
use super::url::Origin;
use crate::common::mutex::Mutex;
use crate::common::simulation;
use crate::rt;
use crate::rt::clock;
use crate::rt::poison::Poison;
use crate::rt::resources::Resources;

/// Servers and middleboxes drop idle connections after a minute or more. Keeping them longer wastes descriptors.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);

/// The limit is per origin because a call may use two or three while it fails over. Connections beyond it are left over
/// from a burst.
const MAX_IDLE_PER_ORIGIN: usize = 64;

pub struct Pool {
    inner: Arc<Inner>,
    /// Whether requests wait for a permit.
    is_bounded: bool,
    /// Made once, because every native asynchronous call needs it.
    unbounded: OnceLock<Arc<Pool>>,
}

struct Inner {
    idle: Mutex<IdleConnections>,
    channels: Arc<Channels>,
    permits: Permits,
    connects: AtomicU64,
    idle_timeout: Duration,
    /// On the background thread, a task closes expired connections. It runs only while there are connections.
    is_background: bool,
    poison: Arc<Poison>,
}

#[derive(Default)]
struct IdleConnections {
    /// There are few origins, and nearly always one.
    by_origin: Vec<(Arc<Origin>, Vec<Box<Connection>>)>,
    has_reaper: bool,
}

impl IdleConnections {
    fn get_mut(&mut self, origin: &Arc<Origin>) -> Option<&mut Vec<Box<Connection>>> {
        self.by_origin.iter_mut().find(|(known, _)| known == origin).map(|(_, connections)| connections)
    }

    /// Closes connections that have been idle for `idle_timeout`. Returns when the oldest remaining one became idle.
    fn close_expired(&mut self, now: Instant, idle_timeout: Duration) -> Option<Instant> {
        self.by_origin.retain_mut(|(_, connections)| {
            connections.retain(|connection| now.saturating_duration_since(connection.idle_since()) < idle_timeout);
            !connections.is_empty()
        });
        self.by_origin.iter().flat_map(|(_, connections)| connections).map(|connection| connection.idle_since()).min()
    }
}

impl Resources for Pool {
    type Shared = Channels;

    fn for_lane(channels: Arc<Channels>) -> Pool {
        Pool::new(IDLE_TIMEOUT, false, channels, Arc::default())
    }

    fn for_background(poison: Arc<Poison>) -> Pool {
        Pool::new(IDLE_TIMEOUT, true, Arc::default(), poison)
    }

    fn close_idle(&self, now: Instant) {
        self.inner.close_expired(&mut self.inner.idle.lock(), now);
    }
}

impl Pool {
    fn new(idle_timeout: Duration, is_background: bool, channels: Arc<Channels>, poison: Arc<Poison>) -> Pool {
        let (idle, permits, connects) = Default::default();
        let inner = Inner { idle, channels, permits, connects, idle_timeout, is_background, poison };
        Pool { inner: Arc::new(inner), is_bounded: is_background, unbounded: OnceLock::new() }
    }

    /// Returns a view of this pool whose requests need no permit. It is for long-lived requests, and for the checks that
    /// detect a stopped member.
    pub fn unbounded(&self) -> Arc<Pool> {
        self.unbounded.get_or_init(|| self.view(false)).clone()
    }

    /// Returns a view of this pool whose requests wait for a permit.
    pub fn bounded(&self) -> Arc<Pool> {
        self.view(true)
    }

    fn view(&self, is_bounded: bool) -> Arc<Pool> {
        Arc::new(Pool { inner: self.inner.clone(), is_bounded, unbounded: OnceLock::new() })
    }

    pub fn is_bounded(&self) -> bool {
        self.is_bounded
    }

    /// Whether it belongs to the background thread, and not to a lane.
    pub fn is_background(&self) -> bool {
        self.inner.is_background
    }

    /// How often a request has needed a new connection.
    pub fn connects(&self) -> u64 {
        self.inner.connects.load(Ordering::Relaxed)
    }

    pub(super) fn count_connect(&self) {
        self.inner.connects.fetch_add(1, Ordering::Relaxed);
    }

    /// Waits for a permit at `origin`.
    pub async fn permit(&self, origin: &Arc<Origin>) -> Option<Permit> {
        self.inner.permits.take(origin).await
    }

    /// Registers a bulk reader, which could use all permits of `origin` and must share them with other readers.
    pub fn register_reader(&self, origin: &Arc<Origin>) -> PermitShare {
        self.inner.permits.register_reader(origin)
    }

    /// Takes the most recently used connection, which is the least likely to have been closed.
    pub fn take(&self, origin: &Arc<Origin>, carrier: Carrier) -> Option<Box<Connection>> {
        let mut idle = self.inner.idle.lock();
        let connections = idle.get_mut(origin)?;
        let position = connections
            .iter()
            .rposition(|connection| connection.carrier == carrier && connection.route().is_none_or(Route::is_in_use))?;
        Some(connections.remove(position))
    }

    pub fn put(&self, origin: &Arc<Origin>, mut connection: Box<Connection>) {
        connection.mark_idle();
        let mut idle = self.inner.idle.lock();
        match idle.get_mut(origin) {
            Some(connections) => {
                // The oldest goes, because it may be at an address that the client has left.
                if connections.len() >= MAX_IDLE_PER_ORIGIN {
                    connections.remove(0);
                }
                connections.push(connection);
            }
            None => idle.by_origin.push((origin.clone(), vec![connection])),
        }
        self.start_reaper_for(&mut idle);
    }

    /// Channels stay open.
    pub fn close_idle_http1(&self) {
        self.inner.idle.lock().by_origin.clear();
    }

    pub fn channels(&self) -> &Arc<Channels> {
        &self.inner.channels
    }

    /// Makes sure that a channel which was just opened expires.
    pub fn start_reaper(&self) {
        self.start_reaper_for(&mut self.inner.idle.lock());
    }

    fn start_reaper_for(&self, idle: &mut IdleConnections) {
        let can_spawn = || simulation::current().is_some() || Handle::try_current().is_ok();
        if self.inner.is_background && !idle.has_reaper && can_spawn() {
            idle.has_reaper = true;
            rt::spawn(self.inner.poison.guard(reap_idle(Arc::downgrade(&self.inner))));
        }
    }
}

impl Inner {
    /// Returns when the next connection expires.
    fn close_expired(&self, idle: &mut IdleConnections, now: Instant) -> Option<Instant> {
        let connections = idle.close_expired(now, self.idle_timeout);
        let channels = self.channels.close_expired(now, self.idle_timeout);
        let oldest = [connections, channels].into_iter().flatten().min();
        oldest.and_then(|since| since.checked_add(self.idle_timeout))
    }
}

/// Closes idle connections as they expire. Ends when none are left.
async fn reap_idle(pool: Weak<Inner>) {
    loop {
        let next = {
            let Some(pool) = pool.upgrade() else { return };
            let mut idle = pool.idle.lock();
            let next = pool.close_expired(&mut idle, clock::read());
            idle.has_reaper = next.is_some();
            next
        };
        let Some(next) = next else { return };
        clock::sleep_until(next).await;
    }
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use tokio::io::AsyncReadExt;
    use tokio::net::TcpStream;

    use super::*;
    use crate::net::socket::Stream;
    use crate::net::url::Url;

    #[test]
    fn what_rests_for_too_long_is_closed_though_nothing_else_happens() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
        runtime.block_on(async {
            let listener = TcpListener::bind("127.0.0.1:0").expect("a listener");
            let address = listener.local_addr().expect("an address");
            let origin = Url::parse_list(&format!("http://{address}")).expect("an endpoint")[0].origin().clone();
            let pool = Pool::new(Duration::from_millis(20), true, Arc::default(), Arc::default());
            for round in 0..2 {
                let stream = TcpStream::connect(address).await.expect("a connection");
                let connection = Connection::on_hyper(Stream::Plain(stream.into()), Carrier::Hyper).await;
                let (accepted, _) = listener.accept().expect("accepted");
                accepted.set_nonblocking(true).expect("nonblocking");
                let mut accepted = TcpStream::from_std(accepted).expect("a stream");
                pool.put(&origin, connection);
                assert!(pool.inner.idle.lock().has_reaper, "round {round}");
                assert_eq!(accepted.read(&mut [0]).await.expect("an end"), 0);
                tokio::task::yield_now().await;
                assert!(!pool.inner.idle.lock().has_reaper, "a pool without connections needs no task");
            }
        });
    }
}

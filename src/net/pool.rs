//! The idle connections of one lane, or of the internal runtime.

use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::{Duration, Instant};

use tokio::runtime::Handle;

use super::grpc::connection::Channel;
use super::http1::connection::Connection;
use super::pooled::Pooled;
use super::slots::{Slot, SlotShare, Slots};
use super::url::Origin;
use crate::rt::clock;
use crate::rt::poison::Poison;
use crate::rt::resources::Resources;

/// Servers and middle boxes drop idle connections after a minute or more; keeping them longer only wastes descriptors.
const MAX_REST: Duration = Duration::from_secs(60);

/// A call may meet two or three origins in a row while it fails over; more idle connections per origin
/// than this are only left over from a burst.
const MAX_IDLE_PER_ORIGIN: usize = 64;

pub struct Pool {
    inner: Arc<Inner>,
    /// Whether requests wait for a place.
    is_bounded: bool,
}

struct Inner {
    idle: Mutex<Idle>,
    places: Slots,

    max_rest: Duration,
    /// Whether a task closes what has rested for too long, while there is something.
    is_looked_after: bool,
    poison: Arc<Poison>,
}

#[derive(Default)]
pub struct Idle {
    pub connections: IdleList<Connection>,
    pub channels: IdleList<Channel>,
    has_task: bool,
}

/// The idle connections of one kind. There are few origins, and nearly always one.
pub struct IdleList<C>(Vec<(Arc<Origin>, Vec<Box<C>>)>);

impl<C> Default for IdleList<C> {
    fn default() -> IdleList<C> {
        IdleList(Vec::new())
    }
}

impl<C: Pooled> IdleList<C> {
    fn of(&mut self, origin: &Arc<Origin>) -> Option<&mut Vec<Box<C>>> {
        let is_it = |known: &Arc<Origin>| Arc::ptr_eq(known, origin) || known == origin;
        self.0.iter_mut().find(|(known, _)| is_it(known)).map(|(_, connections)| connections)
    }

    /// Closes what has rested for `max_rest`; gives since when the oldest of the others rests.
    fn close_old(&mut self, now: Instant, max_rest: Duration) -> Option<Instant> {
        self.0.retain_mut(|(_, connections)| {
            connections.retain(|connection| now.saturating_duration_since(connection.resting_since()) < max_rest);
            !connections.is_empty()
        });
        self.0.iter().flat_map(|(_, connections)| connections).map(|connection| connection.resting_since()).min()
    }
}

impl Resources for Pool {
    fn for_lane() -> Pool {
        Pool::new(MAX_REST, false, Arc::default())
    }

    fn for_background(poison: Arc<Poison>) -> Pool {
        Pool::new(MAX_REST, true, poison)
    }

    fn close_idle(&self, now: Instant) {
        self.inner.close_old(&mut self.inner.idle(), now);
    }
}

impl Pool {
    fn new(max_rest: Duration, is_shared: bool, poison: Arc<Poison>) -> Pool {
        let (idle, places) = (Mutex::default(), Slots::default());
        let inner = Inner { idle, places, max_rest, is_looked_after: is_shared, poison };
        Pool { inner: Arc::new(inner), is_bounded: is_shared }
    }

    /// The same connections for requests that last: these take no place, and neither do those without which nobody would
    /// learn that a member has stopped.
    pub fn unbounded(&self) -> Arc<Pool> {
        Arc::new(Pool { inner: self.inner.clone(), is_bounded: false })
    }

    /// The same connections for requests that wait for a place.
    pub fn bounded(&self) -> Arc<Pool> {
        Arc::new(Pool { inner: self.inner.clone(), is_bounded: true })
    }

    pub fn is_bounded(&self) -> bool {
        self.is_bounded
    }

    /// Waits for a place at `origin`.
    pub async fn slot(&self, origin: &Arc<Origin>) -> Option<Slot> {
        self.inner.places.take(origin).await
    }

    /// For whoever could use all places of `origin`, and shares them with others like it.
    pub fn reader(&self, origin: &Arc<Origin>) -> SlotShare {
        self.inner.places.reader(origin)
    }

    /// The connection used last is the one least likely to have been closed.
    pub fn take<C: Pooled>(&self, origin: &Arc<Origin>) -> Option<Box<C>> {
        C::resting(&mut self.inner.idle()).of(origin)?.pop()
    }

    pub fn put<C: Pooled>(&self, origin: &Arc<Origin>, connection: Box<C>) {
        let mut idle = self.inner.idle();
        let resting = C::resting(&mut idle);
        match resting.of(origin) {
            Some(connections) if connections.len() < MAX_IDLE_PER_ORIGIN => connections.push(connection),
            Some(_) => {}
            None => resting.0.push((origin.clone(), vec![connection])),
        }
        if self.inner.is_looked_after
            && !idle.has_task
            && let Ok(runtime) = Handle::try_current()
        {
            idle.has_task = true;
            runtime.spawn(self.inner.poison.guard(look_after(Arc::downgrade(&self.inner))));
        }
    }
}

impl Inner {
    fn idle(&self) -> std::sync::MutexGuard<'_, Idle> {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Gives when the next connection will have rested for too long.
    fn close_old(&self, idle: &mut Idle, now: Instant) -> Option<Instant> {
        let connections = idle.connections.close_old(now, self.max_rest);
        let channels = idle.channels.close_old(now, self.max_rest);
        let oldest = [connections, channels].into_iter().flatten().min();
        oldest.and_then(|since| since.checked_add(self.max_rest))
    }
}

/// Lasts as long as there are idle connections.
async fn look_after(pool: Weak<Inner>) {
    loop {
        let next = {
            let Some(pool) = pool.upgrade() else { return };
            let mut idle = pool.idle();
            let next = pool.close_old(&mut idle, Instant::now());
            idle.has_task = next.is_some();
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
            let pool = Pool::new(Duration::from_millis(20), true, Arc::default());
            for round in 0..2 {
                let stream = TcpStream::connect(address).await.expect("a connection");
                let connection = Box::new(Connection::new(Stream::Plain(stream.into())));
                let (accepted, _) = listener.accept().expect("accepted");
                accepted.set_nonblocking(true).expect("nonblocking");
                let mut accepted = TcpStream::from_std(accepted).expect("a stream");
                pool.put(&origin, connection);
                assert!(pool.inner.idle().has_task, "round {round}");
                assert_eq!(accepted.read(&mut [0]).await.expect("an end"), 0);
                tokio::task::yield_now().await;
                assert!(!pool.inner.idle().has_task, "a pool without connections needs no task");
            }
        });
    }
}

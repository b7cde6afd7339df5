//! The addresses of a host name, which may each lead to another member. A client stays at one until it fails there.
//!
//! Names are resolved on short-lived threads, because getaddrinfo has neither cancellation nor a deadline. A call that
//! gives up does not wait for the thread.

use std::collections::HashMap;
use std::io;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs};
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::Poll;
use std::time::Duration;

use tokio::sync::oneshot;

use super::targets;
use crate::common::faults::Site;
use crate::common::mutex::Mutex;
use crate::common::simulation::{Branch, reach};
use crate::common::{faults, simulation};
#[cfg(unix)]
use crate::ffi::fork::RunningLookup;
use crate::ffi::panics;
use crate::rt::future::BoxFuture;
use crate::rt::{clock, thread};

/// How long an address has to itself before the next one is tried beside it, as in RFC 8305.
const HEAD_START: Duration = Duration::from_millis(250);

#[derive(Debug, Default)]
pub struct Addresses {
    /// The one in use comes first, and the one that has failed last comes last.
    order: Mutex<Vec<SocketAddr>>,
    /// How often another address has become the first.
    moves: AtomicU64,
    /// How many of those moves a report has caused.
    leaves: AtomicU64,
    /// Takes the place of a lookup.
    pub fixed: Option<SocketAddr>,
}

/// The address that was in use when a connection or an attempt began.
#[derive(Debug, Clone)]
pub struct Route {
    addresses: Arc<Addresses>,
    moves: u64,
    /// Where a connection has led. An attempt does not know that when it begins.
    address: Option<SocketAddr>,
}

impl Addresses {
    /// For a request that is meant for this one address of a name.
    pub fn only(address: SocketAddr) -> Arc<Addresses> {
        Arc::new(Addresses { fixed: Some(address), ..Addresses::default() })
    }

    /// How many the last lookup has found.
    pub fn count(&self) -> usize {
        self.order.lock().len()
    }

    /// Where requests go now. None before the first lookup.
    pub fn in_use(&self) -> Option<SocketAddr> {
        self.fixed.or_else(|| self.order.lock().first().copied())
    }

    /// Tells the addresses apart, as the client leaves one after the other. A login keeps its position while it connects.
    pub fn position(&self) -> u64 {
        self.leaves.load(Ordering::Relaxed).checked_rem(self.count() as u64).unwrap_or(0)
    }

    pub fn route(self: &Arc<Self>) -> Route {
        Route { addresses: self.clone(), moves: self.moves.load(Ordering::Relaxed), address: None }
    }

    /// Takes the result of a lookup, and returns it in the order in which to try it.
    pub fn arrange(&self, resolved: &[SocketAddr]) -> Vec<SocketAddr> {
        let mut order = self.order.lock();
        order.retain(|known| resolved.contains(known));
        let mut position = order.len().min(1);
        for address in resolved {
            if !order.contains(address) {
                order.insert(position, *address);
                position += 1;
            }
        }
        order.clone()
    }

    /// Records the address that has won a race. Those before it have failed, or are slower.
    pub fn prefer(&self, winner: SocketAddr) {
        let mut order = self.order.lock();
        if let Some(position @ 1..) = order.iter().position(|address| *address == winner) {
            order.rotate_left(position);
            // Otherwise a call that still waits at one of those would count its failure against the winner.
            self.moves.fetch_add(1, Ordering::Relaxed);
        }
    }
}

impl Route {
    /// The route of a connection.
    pub fn to(&self, address: SocketAddr) -> Route {
        Route { address: Some(address), ..self.clone() }
    }

    /// See `Addresses::only`.
    pub fn fixed_address(&self) -> Option<SocketAddr> {
        self.addresses.fixed
    }

    /// Makes requests go to the next address. A hundred calls that fail together move on by one. Only `Cluster::report`
    /// calls this.
    pub fn leave(&self) {
        let mut order = self.addresses.order.lock();
        if order.len() > 1 && (self.is_newest() || self.is_first_of(&order)) {
            let failed = self.address.or(order.first().copied());
            order.sort_by_key(|address| Some(*address) == failed);
            self.addresses.moves.fetch_add(1, Ordering::Relaxed);
            self.addresses.leaves.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// Whether requests go this way. As at another endpoint, a connection at an address that was left stays open, and
    /// serves again when the client returns.
    pub fn is_in_use(&self) -> bool {
        self.is_newest() || self.is_first_of(&self.addresses.order.lock())
    }

    fn is_newest(&self) -> bool {
        self.addresses.moves.load(Ordering::Relaxed) == self.moves
    }

    fn is_first_of(&self, order: &[SocketAddr]) -> bool {
        self.address.is_some_and(|address| order.first() == Some(&address))
    }
}

/// Starts each future when the one before has failed or has had its head start. Returns the first success, or else all
/// errors in the order of their arrival.
pub async fn race<'a, T, E>(futures: Vec<BoxFuture<'a, Result<T, E>>>) -> Result<T, Vec<E>> {
    let (mut untried, mut running, mut errors) = (futures.into_iter(), Vec::new(), Vec::new());
    loop {
        running.extend(untried.next());
        if running.is_empty() {
            return Err(errors);
        }
        let is_last = untried.len() == 0;
        let mut head_start = pin!(clock::sleep_until(clock::now() + HEAD_START));
        let finished = std::future::poll_fn(|context| {
            for (position, future) in running.iter_mut().enumerate() {
                if let Poll::Ready(result) = future.as_mut().poll(context) {
                    return Poll::Ready(Some((position, result)));
                }
            }
            if is_last { Poll::Pending } else { head_start.as_mut().poll(context).map(|()| None) }
        });
        match finished.await {
            Some((_, Ok(value))) => return Ok(value),
            Some((position, Err(error))) => {
                drop(running.remove(position));
                errors.push(error);
            }
            None => {}
        }
    }
}

/// An `io::Error` cannot be cloned, and several calls may wait for the same name.
type Resolved = Result<Vec<SocketAddr>, Arc<io::Error>>;
/// Only a client whose endpoints keep changing, or that follows many redirects, has more names.
const MAX_NAMES: usize = 256;

type Name = (String, u16);

#[derive(Debug, Default)]
struct Lookups {
    pending: HashMap<Name, Vec<oneshot::Sender<Resolved>>>,
    /// The last addresses that each name had.
    known: HashMap<Name, Vec<SocketAddr>>,
}

#[derive(Debug)]
pub struct Resolution {
    pub addresses: Vec<SocketAddr>,
    /// Why the lookup has failed, if these are only the last known addresses.
    pub failure: Option<Arc<io::Error>>,
}

#[derive(Debug, Default)]
pub struct Resolver(Arc<Mutex<Lookups>>);

impl Resolver {
    /// Returns the last known addresses if the lookup fails or is slow: the servers need not be down with the name server.
    pub async fn resolve(&self, host: &str, port: u16) -> Result<Resolution, Arc<io::Error>> {
        let found = |addresses| Resolution { addresses, failure: None };
        if let Ok(address) = host.parse::<IpAddr>() {
            return Ok(found(vec![SocketAddr::new(address, port)]));
        }
        let name = (host.to_owned(), port);
        let known = self.0.lock().known.get(&name).cloned();
        let lookup = async {
            let receiver = self.join_lookup(name).map_err(Arc::new)?;
            receiver.await.unwrap_or_else(|_| Err(Arc::new(io::Error::other("the lookup was abandoned"))))
        };
        let Some(known) = known else { return lookup.await.map(found) };
        let failure = match clock::timeout(HEAD_START, lookup).await {
            Ok(Ok(addresses)) => return Ok(found(addresses)),
            Ok(Err(failure)) => Some(failure),
            Err(_) => None,
        };
        reach(Branch::KnownAddressesAreUsed);
        Ok(Resolution { addresses: known, failure })
    }

    /// Makes these the last known addresses of a name whose lookup never ends.
    #[cfg(test)]
    pub fn pretend(&self, host: &str, port: u16, addresses: Vec<SocketAddr>) {
        let mut lookups = self.0.lock();
        lookups.pending.insert((host.to_owned(), port), Vec::new());
        lookups.known.insert((host.to_owned(), port), addresses);
    }

    /// Joins the running lookup of this name, or starts one.
    fn join_lookup(&self, name: Name) -> io::Result<oneshot::Receiver<Resolved>> {
        let (sender, receiver) = oneshot::channel();
        let mut lookups = self.0.lock();
        if simulation::current().is_none() && !lookups.pending.contains_key(&name) {
            let (shared, name) = (self.0.clone(), name.clone());
            thread::spawn("etcd-dns", move || finish(&shared, &name, look_up(&name)))?;
        }
        let waiters = lookups.pending.entry(name.clone()).or_default();
        waiters.retain(|waiter| !waiter.is_closed());
        waiters.push(sender);
        drop(lookups);
        if let Some(simulation) = simulation::current() {
            finish(&self.0, &name, simulation.resolve(&name.0, name.1));
        }
        Ok(receiver)
    }
}

fn look_up((host, port): &Name) -> io::Result<Vec<SocketAddr>> {
    let resolve = || {
        faults::here(Site::Lookup, host.as_bytes());
        #[cfg(unix)]
        let _running = RunningLookup::start();
        (targets::name_to_resolve(host, *port), *port).to_socket_addrs().map(Iterator::collect)
    };
    // The waiters must get a result even after a panic.
    panics::catch(resolve).unwrap_or_else(|panic| Err(io::Error::other(panic)))
}

fn finish(shared: &Mutex<Lookups>, name: &Name, resolved: io::Result<Vec<SocketAddr>>) {
    let (resolved, mut lookups) = (resolved.map_err(Arc::new), shared.lock());
    if let Ok(addresses) = &resolved {
        if lookups.known.len() >= MAX_NAMES {
            lookups.known.clear();
        }
        lookups.known.insert(name.clone(), addresses.clone());
    }
    let waiters = lookups.pending.remove(name);
    drop(lookups);
    for waiter in waiters.unwrap_or_default() {
        let _ = waiter.send(resolved.clone());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(ports: &[u16]) -> Vec<SocketAddr> {
        ports.iter().map(|port| SocketAddr::from(([127, 0, 0, 1], *port))).collect()
    }

    #[test]
    fn calls_that_fail_together_move_on_by_one() {
        let addresses = Arc::<Addresses>::default();
        assert_eq!(addresses.arrange(&at(&[1, 2, 3])), at(&[1, 2, 3]));
        let routes = [addresses.route(), addresses.route()];
        routes.iter().for_each(Route::leave);
        assert_eq!(addresses.arrange(&at(&[1, 2, 3])), at(&[2, 3, 1]));
        assert!(!routes[1].is_in_use() && addresses.route().is_in_use());
    }

    #[test]
    fn a_connection_serves_again_when_the_client_returns_to_its_address() {
        let addresses = Arc::<Addresses>::default();
        let connection = addresses.route().to(addresses.arrange(&at(&[1, 2, 3]))[0]);
        let is_in_use_after_leaving = |()| {
            addresses.route().leave();
            connection.is_in_use()
        };
        assert_eq!([(); 3].map(is_in_use_after_leaving), [false, false, true]);
        connection.leave();
        assert_eq!(addresses.arrange(&at(&[1, 2, 3])), at(&[2, 3, 1]));
    }

    #[test]
    fn a_new_address_comes_after_the_one_in_use_and_before_those_that_have_failed() {
        let addresses = Arc::<Addresses>::default();
        addresses.arrange(&at(&[1, 2, 3]));
        addresses.prefer(at(&[3])[0]);
        assert_eq!(addresses.arrange(&at(&[4, 1, 4, 3, 5])), at(&[3, 4, 5, 1]));
    }

    #[test]
    fn a_late_failure_does_not_count_against_the_winner_of_a_race() {
        let addresses = Arc::<Addresses>::default();
        let (order, waiting) = (addresses.arrange(&at(&[1, 2])), addresses.route());
        addresses.prefer(order[1]);
        waiting.leave();
        assert_eq!(addresses.arrange(&order), at(&[2, 1]));
    }

    #[test]
    fn the_only_address_is_never_left() {
        let addresses = Arc::<Addresses>::default();
        addresses.arrange(&at(&[1]));
        let route = addresses.route();
        route.leave();
        assert!(route.is_in_use());
    }

    fn block_on<T>(future: impl Future<Output = T>) -> T {
        tokio::runtime::Builder::new_current_thread().build().expect("a runtime").block_on(future)
    }

    #[test]
    fn addresses_are_not_looked_up() {
        let resolved = block_on(Resolver::default().resolve("::1", 2379)).expect("an address").addresses;
        assert_eq!(resolved, ["[::1]:2379".parse().expect("an address")]);
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn an_address_may_have_the_interface_that_leads_there() {
        let resolved = block_on(Resolver::default().resolve("fe80::1%lo", 2379)).expect("an address").addresses;
        assert_eq!(resolved, ["[fe80::1%1]:2379".parse().expect("an address")]);
    }

    #[test]
    fn localhost_is_a_loopback_address() {
        let resolved = block_on(Resolver::default().resolve("localhost", 2379)).expect("a name").addresses;
        assert!(!resolved.is_empty() && resolved.iter().all(|address| address.ip().is_loopback()));
    }

    #[test]
    fn a_name_that_does_not_exist_is_an_error() {
        assert!(block_on(Resolver::default().resolve("no-such-host.invalid", 2379)).is_err());
    }
}

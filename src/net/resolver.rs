//! Resolves host names on short-lived threads, because getaddrinfo has neither cancellation nor a deadline. A call that
//! gives up does not wait for the thread.

use std::collections::HashMap;
use std::io;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs};
use std::sync::Arc;

use tokio::sync::oneshot;

use crate::common::faults::Site;
use crate::common::mutex::Mutex;
use crate::common::{faults, simulation};
use crate::ffi::panics;
use crate::rt::thread;

/// An `io::Error` cannot be cloned, and several calls may wait for the same name.
type Resolved = Result<Vec<SocketAddr>, Arc<io::Error>>;
type PendingLookups = Arc<Mutex<HashMap<(String, u16), Vec<oneshot::Sender<Resolved>>>>>;

#[derive(Debug, Default)]
pub struct Resolver {
    pending: PendingLookups,
}

impl Resolver {
    pub async fn resolve(&self, host: &str, port: u16) -> Resolved {
        if let Ok(address) = host.parse::<IpAddr>() {
            return Ok(vec![SocketAddr::new(address, port)]);
        }
        if let Some(simulation) = simulation::current() {
            return simulation.resolve(host, port).map_err(Arc::new);
        }
        let receiver = self.join_lookup(host, port).map_err(Arc::new)?;
        receiver.await.unwrap_or_else(|_| Err(Arc::new(io::Error::other("the lookup was abandoned"))))
    }

    /// Joins the running lookup of this name, or starts one.
    fn join_lookup(&self, host: &str, port: u16) -> io::Result<oneshot::Receiver<Resolved>> {
        let (sender, receiver) = oneshot::channel();
        let name = (host.to_owned(), port);
        let mut pending = self.pending.lock();
        if let Some(waiters) = pending.get_mut(&name) {
            waiters.push(sender);
            return Ok(receiver);
        }
        let shared = self.pending.clone();
        let thread_copy = name.clone();
        thread::spawn("etcd-dns", move || look_up(&thread_copy, &shared))?;
        pending.insert(name, vec![sender]);
        Ok(receiver)
    }
}

fn look_up(name: &(String, u16), pending: &PendingLookups) {
    let resolve = || {
        faults::here(Site::Lookup, name.0.as_bytes());
        (name.0.as_str(), name.1).to_socket_addrs().map(Iterator::collect)
    };
    // The waiters must get a result even after a panic.
    let resolved = panics::catch(resolve).unwrap_or_else(|panic| Err(io::Error::other(panic))).map_err(Arc::new);
    let waiters = pending.lock().remove(name);
    for waiter in waiters.unwrap_or_default() {
        let _ = waiter.send(resolved.clone());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn block_on<T>(future: impl Future<Output = T>) -> T {
        tokio::runtime::Builder::new_current_thread().build().expect("a runtime").block_on(future)
    }

    #[test]
    fn addresses_are_not_looked_up() {
        let resolved = block_on(Resolver::default().resolve("::1", 2379)).expect("an address");
        assert_eq!(resolved, ["[::1]:2379".parse().expect("an address")]);
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn an_address_may_have_the_interface_that_leads_there() {
        let resolved = block_on(Resolver::default().resolve("fe80::1%lo", 2379)).expect("an address");
        assert_eq!(resolved, ["[fe80::1%1]:2379".parse().expect("an address")]);
    }

    #[test]
    fn localhost_is_a_loopback_address() {
        let resolved = block_on(Resolver::default().resolve("localhost", 2379)).expect("a name");
        assert!(!resolved.is_empty() && resolved.iter().all(|address| address.ip().is_loopback()));
    }

    #[test]
    fn a_name_that_does_not_exist_is_an_error() {
        assert!(block_on(Resolver::default().resolve("no-such-host.invalid", 2379)).is_err());
    }
}

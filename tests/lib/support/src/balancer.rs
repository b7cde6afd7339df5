//! A TCP balancer: one address that leads to the member which a test chooses.

use std::io::{Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::os::fd::AsFd;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;

use crate::etcd_server::EtcdServer;
use crate::gate::{Gate, wait_for_any};
use crate::scripted_server::shut;

/// Listens on 127.0.0.1 in the network namespace where it was made, until it is dropped.
#[derive(Debug)]
pub struct Balancer {
    endpoint: String,
    shared: Arc<Shared>,
}

#[derive(Debug)]
struct Shared {
    routing: Mutex<Routing>,
    /// Connections of an earlier generation are forgotten.
    generation: AtomicUsize,
    shutdown: Gate,
}

#[derive(Debug, Default)]
struct Routing {
    address: Option<String>,
    streams: Vec<Arc<TcpStream>>,
}

impl Balancer {
    /// Leads to that server at first.
    pub fn to(server: &EtcdServer) -> Balancer {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a free port");
        let endpoint = format!("{}://{}", scheme_and_address(server).0, listener.local_addr().expect("an address"));
        let shared =
            Arc::new(Shared { routing: Mutex::default(), generation: AtomicUsize::new(0), shutdown: Gate::new() });
        let balancer = Balancer { endpoint, shared: shared.clone() };
        balancer.route_to(server);
        thread::spawn(move || shared.accept_all(&listener));
        balancer
    }

    /// Its URL, with the server's scheme.
    pub fn endpoint(&self) -> String {
        self.endpoint.clone()
    }

    /// New connections go to that server. Open ones stay where they are.
    pub fn route_to(&self, server: &EtcdServer) {
        self.shared.routing().address = Some(scheme_and_address(server).1);
    }

    /// Closes the open connections.
    pub fn cut(&self) {
        self.shared.routing().streams.drain(..).for_each(|stream| shut(&stream));
    }

    /// Closes the open connections, and new ones until [`Balancer::route_to`].
    pub fn block(&self) {
        self.shared.routing().address = None;
        self.cut();
    }

    /// Discards all bytes of the open connections. TCP still acknowledges them, so its timeouts notice nothing.
    pub fn forget_connections(&self) {
        self.shared.generation.fetch_add(1, Ordering::SeqCst);
    }
}

impl Drop for Balancer {
    fn drop(&mut self) {
        self.shared.shutdown.open();
        self.block();
    }
}

impl Shared {
    fn routing(&self) -> MutexGuard<'_, Routing> {
        self.routing.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn accept_all(self: Arc<Self>, listener: &TcpListener) {
        loop {
            wait_for_any(&[(listener.as_fd(), libc::POLLIN), (self.shutdown.as_fd(), 0)], None);
            if self.shutdown.is_open() {
                return;
            }
            let Ok((client, _)) = listener.accept() else { continue };
            let mut routing = self.routing();
            let Some(Ok(server)) = routing.address.as_ref().map(TcpStream::connect) else { continue };
            let (client, server) = (Arc::new(client), Arc::new(server));
            let generation = self.generation.load(Ordering::SeqCst);
            for (from, to) in [(client.clone(), server.clone()), (server, client)] {
                routing.streams.push(from.clone());
                let shared = self.clone();
                thread::spawn(move || shared.forward(&from, &to, generation));
            }
        }
    }

    fn forward(&self, mut from: &TcpStream, mut to: &TcpStream, generation: usize) {
        to.set_nodelay(true).expect("set TCP_NODELAY");
        let is_known = || self.generation.load(Ordering::SeqCst) == generation;
        let mut buffer = [0; 16 << 10];
        while let Ok(count @ 1..) = from.read(&mut buffer) {
            if is_known() && to.write_all(&buffer[..count]).is_err() {
                break;
            }
        }
        if is_known() {
            shut(to);
        }
    }
}

fn scheme_and_address(server: &EtcdServer) -> (String, String) {
    server.endpoint().split_once("://").map(|(scheme, address)| (scheme.into(), address.into())).expect("a URL")
}

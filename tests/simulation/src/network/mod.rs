//! Simulated TCP between hosts: names, listeners, connections, and the conditions that faults put on links.
//!
//! Start reading at `connect`. `socket.rs` moves the bytes, and `condition.rs` lists what can be wrong with a link.

mod condition;
mod socket;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt;
use std::future::poll_fn;
use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::rc::Rc;
use std::time::Duration;

use serde::{Deserialize, Serialize};

pub use self::condition::{Condition, Direction, Imposed};
use self::socket::Connection;
pub use self::socket::Socket;
use crate::machine::{self, Signal};
use crate::trace::{self, Level};

const PORT: u16 = 2379;

thread_local! {
    static NETWORK: RefCell<Network> = RefCell::new(Network::new(0, Duration::ZERO));
    /// Notified when a condition is lifted.
    static LIFTED: Signal = Signal::default();
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Host {
    Client(usize),
    Member(usize),
    /// The balancer or proxy.
    Front,
}

impl Host {
    /// From the ranges for documentation, which lead nowhere on a real network.
    fn address(self) -> IpAddr {
        IpAddr::V4(match self {
            Host::Client(number) => Ipv4Addr::new(198, 51, 100, 1 + number as u8),
            Host::Member(number) => Ipv4Addr::new(192, 0, 2, 10 + number as u8),
            Host::Front => Ipv4Addr::new(192, 0, 2, 1),
        })
    }

    pub fn url(self) -> String {
        format!("http://{}:{PORT}", self.address())
    }

    /// The server at an address.
    pub fn at(address: SocketAddr) -> Option<Host> {
        let mut servers = (0..9).map(Host::Member).chain([Host::Front]);
        servers.find(|host| SocketAddr::new(host.address(), PORT) == address)
    }
}

impl fmt::Display for Host {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Host::Client(number) => write!(out, "client {number}"),
            Host::Member(number) => write!(out, "member {number}"),
            Host::Front => write!(out, "the front"),
        }
    }
}

/// What the connections that one host has opened have cost.
#[derive(Debug, Clone, Copy, Default)]
pub struct Traffic {
    /// Refused ones too.
    pub connects: u64,
    pub connecting: u64,
    pub open: u64,
    /// The most that were connecting or open at once.
    pub most_sockets: u64,
    pub bytes_sent: u64,
    pub bytes_received: u64,
}

struct Network {
    random: fastrand::Rng,
    latency: Duration,
    names: BTreeMap<String, Vec<Host>>,
    listeners: BTreeMap<Host, Rc<dyn Fn(Socket)>>,
    /// By the number that `Imposed` has. None after it was lifted.
    conditions: Vec<Option<Condition>>,
    connections: Vec<Connection>,
    traffic: BTreeMap<Host, Traffic>,
}

impl Network {
    fn new(seed: u64, latency: Duration) -> Network {
        let (names, listeners, conditions, connections, traffic) = Default::default();
        let random = fastrand::Rng::with_seed(seed);
        Network { random, latency, names, listeners, conditions, connections, traffic }
    }
}

/// Starts a new network. Each packet takes between a half and one and a half of `latency`.
pub fn reset(seed: u64, latency: Duration) {
    LIFTED.with(Signal::clear);
    drop(NETWORK.replace(Network::new(seed, latency)));
}

/// Returns the URL of a new name with the addresses of these hosts, in this order.
pub fn add_name(name: &str, hosts: Vec<Host>) -> String {
    NETWORK.with_borrow_mut(|network| network.names.insert(name.to_owned(), hosts));
    format!("http://{name}:{PORT}")
}

pub fn resolve(name: &str, port: u16) -> io::Result<Vec<SocketAddr>> {
    let hosts = NETWORK.with_borrow(|network| network.names.get(name).cloned().filter(|_| network.has_name_server()));
    let hosts = hosts.ok_or_else(|| io::Error::other("Name or service not known"))?;
    Ok(hosts.into_iter().map(|host| SocketAddr::new(host.address(), port)).collect())
}

/// `accept` is also called while the host's process is stopped, because its kernel still accepts connections.
pub fn listen(host: Host, accept: impl Fn(Socket) + 'static) {
    NETWORK.with_borrow_mut(|network| network.listeners.insert(host, Rc::new(accept)));
}

pub fn stop_listening(host: Host) {
    drop(NETWORK.with_borrow_mut(|network| network.listeners.remove(&host)));
}

/// Waits for as long as the link is blocked in either direction.
pub async fn connect(from: Host, to: Host) -> io::Result<Socket> {
    let (_attempt, round_trip) = NETWORK.with_borrow_mut(|network| {
        let traffic = network.traffic.entry(from).or_default();
        (traffic.connects, traffic.connecting) = (traffic.connects + 1, traffic.connecting + 1);
        traffic.most_sockets = traffic.most_sockets.max(traffic.connecting + traffic.open);
        (Connecting(from), network.delay(from, to) + network.delay(to, from))
    });
    let Traffic { connecting, open, .. } = traffic(from);
    trace::write(Level::Detail, format_args!("{from} connects to {to}; {connecting} are connecting and {open} open"));
    let is_passable = || (is_open(from, to) && is_open(to, from)).then_some(());
    poll_fn(|context| LIFTED.with(|lifted| lifted.poll(context, is_passable()))).await;
    machine::sleep(round_trip).await;
    let accept = NETWORK.with_borrow(|network| network.listeners.get(&to).cloned());
    let accept = accept.ok_or(io::ErrorKind::ConnectionRefused)?;
    let [near, far] = NETWORK.with_borrow_mut(|network| network.open_connection(from, to));
    trace::write(Level::Detail, format_args!("{from} opens connection {} to {to}", near.connection()));
    accept(far);
    Ok(near)
}

struct Connecting(Host);

impl Drop for Connecting {
    fn drop(&mut self) {
        NETWORK.with_borrow_mut(|network| network.traffic.entry(self.0).or_default().connecting -= 1);
    }
}

/// Whether packets get from one host to the other.
pub fn is_open(from: Host, to: Host) -> bool {
    NETWORK.with_borrow(|network| network.is_open(from, to))
}

/// Breaks the open connections of a host, with a reset to both ends.
pub fn reset_connections(host: Host) {
    NETWORK.with_borrow_mut(|network| network.connections_of(host).for_each(Connection::reset));
}

/// Makes the open connections of a host lose all that is sent, for good, as a balancer does that has forgotten them.
pub fn silence_connections(host: Host, direction: Direction) {
    NETWORK.with_borrow_mut(|network| network.connections_of(host).for_each(|open| open.silence(direction)));
}

pub fn traffic(host: Host) -> Traffic {
    NETWORK.with_borrow(|network| network.traffic.get(&host).copied().unwrap_or_default())
}

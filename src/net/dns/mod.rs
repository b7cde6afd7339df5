//! Names: the addresses of a host, and a small client for SRV records. A lookup tries the name servers in order over
//! UDP, and switches to TCP for a truncated response. Its records are ordered as RFC 2782 specifies.
//!
//! Main types: `Addresses` (those of one host), `NameServers` (the resolver's configuration) and `Record` (an SRV
//! record).
//!
//! Start reading at `lookup_srv`, or at `addresses.rs` for a host. `message.rs` has the wire format. `name_servers.rs`
//! reads the system's configuration, on Windows through `network_adapters.rs`.

pub mod addresses;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
pub mod message;
pub mod name_servers;
#[cfg(windows)]
mod network_adapters;
pub mod targets;

use std::hash::{BuildHasher, Hasher, RandomState};
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::{Duration, Instant};
use std::{fmt, io};

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpStream, UdpSocket};

use self::message::{Record, Reply};
use self::name_servers::NameServers;
use crate::common::random;
use crate::rt::clock;

/// Without EDNS a response is limited to 512 bytes, but some servers ignore that.
const MAX_DATAGRAM_BYTES: usize = 4096;

/// Why a lookup returned no records.
#[derive(Debug)]
pub struct LookupError {
    name: String,
    why: String,
}

impl fmt::Display for LookupError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}: {}", self.name, self.why)
    }
}

/// Returns the SRV records of the first candidate for `name` that has any; see `NameServers::candidates`.
pub async fn lookup_srv(
    servers: &NameServers,
    name: &str,
    deadline: Option<Instant>,
) -> Result<Vec<Record>, LookupError> {
    let mut why = "no such host".to_owned();
    for candidate in servers.candidates(name) {
        match query_servers(servers, &candidate, deadline).await {
            Ok(Some(records)) => return Ok(records),
            Ok(None) => {}
            Err(failed) => why = failed,
        }
    }
    Err(LookupError { name: name.trim_end_matches('.').to_owned(), why })
}

/// Queries each server until one responds. Returns None if the name has no SRV records.
async fn query_servers(
    servers: &NameServers,
    name: &str,
    deadline: Option<Instant>,
) -> Result<Option<Vec<Record>>, String> {
    let mut failed = Vec::new();
    let mut queries_left = servers.addresses.len().saturating_mul(usize::try_from(servers.attempts).unwrap_or(1));
    for attempt in 0..servers.attempts {
        for server in &servers.addresses {
            if !failed.is_empty() && deadline.is_some_and(|deadline| deadline <= clock::now()) {
                return Err(failed.join(", "));
            }
            let timeout = query_timeout(servers.timeout, deadline, queries_left);
            queries_left = queries_left.saturating_sub(1);
            let why = match clock::timeout(timeout, query_server(*server, name)).await {
                Ok(Ok(Reply::Records(records))) => return Ok(Some(records)),
                Ok(Ok(Reply::NoSuchName)) => return Ok(None),
                Ok(Ok(Reply::Failed(why))) => why,
                Ok(Ok(Reply::Truncated)) => "the answer is truncated even over TCP".into(),
                Ok(Err(error)) => error.to_string(),
                Err(_) => format!("no answer within {} ms", timeout.as_millis()),
            };
            if attempt == 0 {
                failed.push(format!("{server}: {why}"));
            }
        }
    }
    Err(failed.join(", "))
}

/// Divides the remaining time among the remaining queries, so that a silent server cannot use all of it.
fn query_timeout(timeout: Duration, deadline: Option<Instant>, queries_left: usize) -> Duration {
    let remaining = deadline.map(|deadline| deadline.saturating_duration_since(clock::now()));
    let share = remaining.and_then(|remaining| remaining.checked_div(u32::try_from(queries_left).unwrap_or(u32::MAX)));
    share.map_or(timeout, |share| share.min(timeout))
}

async fn query_server(server: SocketAddr, name: &str) -> io::Result<Reply> {
    let id = unpredictable_id();
    let query = message::encode_query(id, name).map_err(io::Error::other)?;
    match send_udp(server, &query, id, name).await? {
        Reply::Truncated => send_tcp(server, &query, id, name).await,
        reply => Ok(reply),
    }
}

/// A random id makes responses hard to forge. `RandomState` is seeded by the operating system.
fn unpredictable_id() -> u16 {
    let [high, low, ..] = RandomState::new().build_hasher().finish().to_be_bytes();
    u16::from_be_bytes([high, low])
}

async fn send_udp(server: SocketAddr, query: &[u8], id: u16, name: &str) -> io::Result<Reply> {
    let any = match server {
        SocketAddr::V4(_) => SocketAddr::from((Ipv4Addr::UNSPECIFIED, 0)),
        SocketAddr::V6(_) => SocketAddr::from((Ipv6Addr::UNSPECIFIED, 0)),
    };
    let socket = UdpSocket::bind(any).await?;
    // A connected socket drops datagrams from other peers and reports a closed port immediately.
    socket.connect(server).await?;
    socket.send(query).await?;
    let mut buffer = vec![0; MAX_DATAGRAM_BYTES];
    loop {
        let length = socket.recv(&mut buffer).await?;
        // Skip datagrams that do not match the query: the real response may still arrive.
        if let Some(reply) = message::parse_reply(buffer.get(..length).unwrap_or_default(), id, name) {
            return Ok(reply);
        }
    }
}

async fn send_tcp(server: SocketAddr, query: &[u8], id: u16, name: &str) -> io::Result<Reply> {
    let mut stream = TcpStream::connect(server).await?;
    let length = u16::try_from(query.len()).map_err(io::Error::other)?;
    let mut message = length.to_be_bytes().to_vec();
    message.extend_from_slice(query);
    stream.write_all(&message).await?;
    let mut response = vec![0; stream.read_u16().await?.into()];
    stream.read_exact(&mut response).await?;
    message::parse_reply(&response, id, name).ok_or_else(|| io::Error::other("the answer over TCP is no DNS answer"))
}

/// Sorts by priority, and within a priority by weighted random choice. Drops targets marked as unavailable.
pub fn ordered(mut records: Vec<Record>) -> Vec<Record> {
    records.retain(|record| !record.target.is_empty());
    // Records of weight 0 come first within a priority, which gives them a small chance of being drawn.
    records.sort_by_key(|record| (record.priority, record.weight));
    let mut result = Vec::with_capacity(records.len());
    while let Some(first) = records.first() {
        let priority = first.priority;
        let group = records.iter().take_while(|record| record.priority == priority);
        let total: u32 = group.map(|record| u32::from(record.weight)).sum();
        let drawn = random::generator().u32(0..=total);
        let mut sum = 0_u32;
        let is_drawn = |record: &Record| {
            sum = sum.saturating_add(u32::from(record.weight));
            sum >= drawn
        };
        let position = records.iter().position(is_drawn).unwrap_or(0);
        result.push(records.remove(position));
    }
    result
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(priority: u16, weight: u16, target: &str) -> Record {
        Record { priority, weight, port: 2379, target: target.into() }
    }

    #[test]
    fn lower_priorities_come_first_and_a_dot_means_not_available() {
        for _ in 0..100 {
            let records = vec![record(20, 1, "c"), record(10, 5, "a"), record(10, 0, "b"), record(0, 1, "")];
            let order: Vec<String> = ordered(records).into_iter().map(|record| record.target).collect();
            assert!(order == ["a", "b", "c"] || order == ["b", "a", "c"], "{order:?}");
        }
    }

    #[test]
    fn the_first_is_drawn_in_proportion_to_the_weights() {
        let mut heavy = 0_i32;
        for _ in 0..4000 {
            let order = ordered(vec![record(1, 1, "light"), record(1, 3, "heavy")]);
            heavy += i32::from(order.first().is_some_and(|record| record.target == "heavy"));
        }
        // RFC 2782 draws from 0 to the sum inclusive, so two of the five numbers (0 and 1) select the light record.
        assert!((heavy - 2400).abs() < 250, "{heavy} of 4000");
    }

    #[test]
    fn records_without_weight_are_not_starved() {
        let first = |_| ordered(vec![record(1, 9, "heavy"), record(1, 0, "none")]).remove(0).target;
        assert!((0..2000).map(first).any(|target| target == "none"));
    }
}

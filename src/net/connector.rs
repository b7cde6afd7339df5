//! Makes connections: resolve, connect, and say clearly what failed.

use std::io;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use tokio::net::TcpStream;
#[cfg(unix)]
use tokio::net::UnixStream;

use super::cluster_id::ClusterIdQuery;
use super::grpc::connection::Channel;
use super::http1::connection::Connection;
use super::message::Failure;
use super::proxy::{Proxies, Via};
use super::resolver::Resolver;
use super::socket::{Stream, Transport};
use super::tls::{Alpn, Tls, TlsProbe, alerts};
use super::tunnel;
use super::url::{Address, Origin};
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::clock;
#[cfg(unix)]
use crate::rt::lane::poll_set;
#[cfg(unix)]
use crate::rt::lane::socket::LaneSocket;

/// A host that is gone is noticed by the system itself: when nothing has come for so long it is asked every few seconds, and
/// given up when it has acknowledged nothing for 30 seconds. Go asks after 30 seconds and gives up after minutes.
const KEEPALIVE: socket2::TcpKeepalive =
    socket2::TcpKeepalive::new().with_time(Duration::from_secs(20)).with_interval(Duration::from_secs(5));
#[cfg(any(target_os = "linux", target_os = "android"))]
const UNACKNOWLEDGED: Duration = Duration::from_secs(30);

/// How long a server may take to show what it speaks, when it has not answered.
const PATIENCE_TO_LOOK: Duration = Duration::from_secs(1);

pub struct Connector {
    resolver: Resolver,
    proxies: Proxies,
    tls: Tls,
    probe: TlsProbe,
    pub cluster_id_query: &'static dyn ClusterIdQuery,
}

impl Connector {
    pub fn new(proxies: Proxies, tls: Tls, cluster_id_query: &'static dyn ClusterIdQuery) -> Connector {
        Connector { resolver: Resolver::default(), proxies, tls, probe: TlsProbe::default(), cluster_id_query }
    }

    /// The proxy that is told the requests for `origin`, if any. One that is only a tunnel hears nothing of them.
    pub fn via(&self, origin: &Origin) -> Result<Option<Via>> {
        if origin.scheme.is_encrypted() { Ok(None) } else { self.proxies.via(origin) }
    }

    /// `until` is when the caller gives up; it is shared out over the addresses of a name, so that one
    /// address which swallows packets cannot use up the time of the others.
    pub async fn connect(&self, origin: &Origin, until: Option<Instant>) -> Result<Box<Connection>> {
        if !origin.scheme.is_encrypted() {
            return Ok(Box::new(Connection::new(Stream::Plain(self.transport(origin, until).await?))));
        }
        let transport = self.tunnel(origin, until).await?;
        Ok(Box::new(Connection::new(Stream::Tls(self.tls.connect(origin, transport, Alpn::Http1).await?))))
    }

    /// As `connect`, for gRPC. A proxy is a tunnel for it, also where nothing is encrypted: none takes requests of HTTP/2.
    pub async fn connect_grpc(&self, origin: &Origin, until: Option<Instant>) -> Result<Box<Channel>> {
        let transport = self.tunnel(origin, until).await?;
        let stream = match origin.scheme.is_encrypted() {
            true => Stream::Tls(self.tls.connect(origin, transport, Alpn::Http2).await?),
            false => Stream::Plain(transport),
        };
        let opened = Channel::open(stream).await;
        opened.map(Box::new).map_err(|error| failure(Status::Connect, origin, format_args!("no HTTP/2 ({error})")))
    }

    /// The way to the origin itself, through a proxy if there is one.
    async fn tunnel(&self, origin: &Origin, until: Option<Instant>) -> Result<Transport> {
        match self.proxies.via(origin)? {
            Some(via) => self.through(&via, origin, until).await,
            None => self.transport(origin, until).await,
        }
    }

    /// What TLS has to say about a connection that broke.
    pub fn tls_failure(&self, origin: &Origin, error: &io::Error) -> Option<Error> {
        alerts::broken(origin, error, self.tls.settings())
    }

    /// A plain request that was never answered may have gone to a server that wants TLS, which then says so itself.
    pub async fn explained(&self, unexplained: Failure, origin: &Origin) -> Failure {
        let (Failure::NotSent(error) | Failure::Unknown(error)) = &unexplained;
        let is_silence = error.status() == Status::Io && error.http_status() == 0;
        let is_direct = !origin.scheme.is_encrypted() && matches!(self.via(origin), Ok(None));
        if !is_silence || !is_direct || !self.probe.speaks_tls(origin, self.transport(origin, None)).await {
            return unexplained;
        }
        match unexplained {
            Failure::NotSent(_) => Failure::NotSent(alerts::wants_tls(origin)),
            Failure::Unknown(_) => Failure::Unknown(alerts::wants_tls(origin)),
        }
    }

    /// Whether the server agrees to no other protocol inside TLS. Some refuse the handshake of whoever asks for HTTP/1.1; Go's
    /// servers of gRPC let them in, and close the connection then without a word.
    pub async fn speaks_http2_alone(&self, origin: &Origin) -> bool {
        let agrees = async |alpn| {
            let transport = self.tunnel(origin, None).await.ok()?;
            let stream = self.tls.connect(origin, transport, alpn).await.ok()?;
            Some(stream.get_ref().1.alpn_protocol().is_some())
        };
        let looking = async { agrees(Alpn::Http2).await == Some(true) && agrees(Alpn::Http1).await != Some(true) };
        origin.scheme.is_encrypted() && clock::timeout(PATIENCE_TO_LOOK, Box::pin(looking)).await.unwrap_or(false)
    }

    /// Options of cURL for a connection to `origin`.
    pub fn curl_options(&self, origin: &Origin, quoted: fn(&str) -> String) -> String {
        let mut options = String::new();
        if let Ok(Some(via)) = self.proxies.via(origin) {
            options.push_str(&format!(" --proxy {}", quoted(&via.origin.to_string())));
        }
        if origin.scheme.is_encrypted() {
            options.push_str(&self.tls.settings().curl_options(quoted));
        }
        options
    }

    async fn through(&self, via: &Via, origin: &Origin, until: Option<Instant>) -> Result<Transport> {
        let reached = self.transport(&via.origin, until).await;
        let mut transport = reached.map_err(|error| behind_a_proxy(&error, origin))?;
        tunnel::open(&mut transport, origin, via).await.map_err(|why| failure(Status::Connect, origin, why))?;
        Ok(transport)
    }

    async fn transport(&self, origin: &Origin, until: Option<Instant>) -> Result<Transport> {
        match &origin.address {
            Address::Tcp { host, port } => self.connect_tcp(origin, host, *port, until).await,
            Address::Unix { path } => connect_unix(origin, path).await,
        }
    }

    async fn connect_tcp(&self, origin: &Origin, host: &str, port: u16, until: Option<Instant>) -> Result<Transport> {
        let resolved = self.resolver.resolve(host, port).await;
        let addresses =
            resolved.map_err(|error| failure(Status::Dns, origin, format_args!("cannot resolve '{host}': {error}")))?;
        let mut last = io::Error::new(io::ErrorKind::NotFound, "the name has no address");
        for (position, address) in addresses.iter().enumerate() {
            match connect_within(*address, share(until, addresses.len().saturating_sub(position))).await {
                Ok(stream) => return Ok(stream),
                Err(error) => last = error,
            }
        }
        let is_direct = matches!(self.proxies.via(origin), Ok(None));
        let advice = if is_direct { advice_about(port) } else { "" };
        Err(failure(Status::Connect, origin, format_args!("{last}{advice}")))
    }
}

/// For those ports that a URL without one means.
fn advice_about(port: u16) -> &'static str {
    match port {
        80 => "; this is port 80, and etcd usually listens on port 2379",
        443 => "; this is port 443, and etcd usually listens on port 2379",
        _ => "",
    }
}

/// The last address needs no limit of its own: the caller has one. Neither does any when the time is over, be it for a standstill of
/// this process: whoever waits for the connection decides.
fn share(until: Option<Instant>, addresses_left: usize) -> Option<Duration> {
    let left = u32::try_from(addresses_left).ok().filter(|left| *left > 1)?;
    until?.checked_duration_since(Instant::now())?.checked_div(left)
}

async fn connect_within(address: SocketAddr, limit: Option<Duration>) -> io::Result<Transport> {
    let connecting = connect_to(address);
    let transport = match limit {
        Some(limit) => {
            clock::timeout(limit, connecting).await.map_err(|_| io::Error::from(io::ErrorKind::TimedOut))??
        }
        None => connecting.await?,
    };
    prepare(&transport.socket())?;
    Ok(transport)
}

fn prepare(socket: &socket2::SockRef<'_>) -> io::Result<()> {
    // Requests are written in one piece and must not wait for an acknowledgement of the one before.
    socket.set_tcp_nodelay(true)?;
    socket.set_tcp_keepalive(&KEEPALIVE)?;
    #[cfg(any(target_os = "linux", target_os = "android"))]
    socket.set_tcp_user_timeout(Some(UNACKNOWLEDGED))?;
    Ok(())
}

/// With a socket of the lane that runs here, or of the runtime.
async fn connect_to(address: SocketAddr) -> io::Result<Transport> {
    #[cfg(unix)]
    if poll_set::is_here() {
        return LaneSocket::connect_tcp(address).await.map(Transport::from);
    }
    TcpStream::connect(address).await.map(Transport::from)
}

#[cfg(unix)]
async fn connect_unix(origin: &Origin, path: &str) -> Result<Transport> {
    let connected = match poll_set::is_here() {
        true => LaneSocket::connect_unix(path.as_ref()).await.map(Transport::from),
        false => UnixStream::connect(path).await.map(Transport::from),
    };
    connected.map_err(|error| failure(Status::Connect, origin, error))
}

#[cfg(not(unix))]
async fn connect_unix(origin: &Origin, _path: &str) -> Result<Transport> {
    Err(failure(Status::Unsupported, origin, "unix sockets are not available on this system"))
}

/// The proxy could not be reached; what the error concerns is the endpoint behind it.
pub fn behind_a_proxy(error: &Error, origin: &Origin) -> Error {
    failure(error.status(), origin, format_args!("its proxy failed: {}", error.message()))
}

fn failure(status: Status, origin: &Origin, why: impl std::fmt::Display) -> Error {
    let origin = origin.to_string();
    Error::new(status, format!("cannot connect to {origin}: {why}")).at(&origin)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_ports_of_urls_without_one_are_worth_a_hint() {
        assert!(advice_about(80).contains("port 80") && advice_about(443).contains("2379"));
        assert_eq!([2379, 8080].map(advice_about), ["", ""]);
    }

    #[test]
    fn each_address_but_the_last_has_a_share_until_the_time_is_over() {
        let soon = Instant::now() + Duration::from_secs(60);
        assert!(share(Some(soon), 2).is_some_and(|share| share > Duration::from_secs(20)));
        assert_eq!([share(Some(soon), 1), share(None, 2), share(Some(Instant::now()), 2)], [None; 3]);
    }
}

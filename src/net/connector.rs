//! Opens connections: resolves the name, connects, sets up the proxy tunnel and TLS, and reports which step failed.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use tokio::net::TcpStream;
#[cfg(unix)]
use tokio::net::UnixStream;

use super::dialer::{DialFailure, Dialed, Dialer};
use super::dns::addresses::{Addresses, Resolution, Resolver, Route, race};
use super::extra_headers::{CurrentHeaders, ExtraHeaders};
use super::message::Failure;
use super::proxy;
use super::proxy::{Proxies, Via};
use super::socket::Stream;
use super::tls::{Alpn, Tls, TlsProbe, advice};
use super::transport::Transport;
use super::url::{Address, Origin};
use crate::common::error::{Error, Finding, Result};
use crate::common::metrics::Metrics;
use crate::common::simulation;
use crate::common::status::Status;
use crate::rt::future::{BoxFuture, join};

/// Lets the kernel detect a dead host: it probes a silent connection every few seconds, and drops it after 30 seconds
/// without an acknowledgement. Go starts probing after 30 seconds and gives up after minutes.
pub(super) const KEEPALIVE_TIME: Duration = Duration::from_secs(20);
pub(super) const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(5);
#[cfg(any(target_os = "linux", target_os = "android"))]
pub(super) const TCP_USER_TIMEOUT: Duration = Duration::from_secs(30);

/// The time allowed for probing the protocols of a server that sent no response.
pub(super) const PROTOCOL_PROBE_TIMEOUT: Duration = Duration::from_secs(1);

/// What makes a connection of a socket.
pub(super) type Handshake<'a, T> = dyn Fn(Transport) -> BoxFuture<'a, Result<T>> + Sync + 'a;

/// Connects to one address of a name.
type Open<'a, T> = dyn Fn(SocketAddr, Option<Route>) -> BoxFuture<'a, Result<T>> + Sync + 'a;

pub struct Connector {
    pub(super) resolver: Resolver,
    pub(super) proxies: Proxies,
    dialer: Option<Dialer>,
    pub headers: CurrentHeaders,
    pub(super) tls: Tls,
    probe: TlsProbe,
    pub(super) metrics: Arc<Metrics>,
}

impl Connector {
    pub fn new(
        proxies: Proxies,
        dialer: Option<Dialer>,
        headers: ExtraHeaders,
        tls: Tls,
        metrics: Arc<Metrics>,
    ) -> Connector {
        let (resolver, probe) = Default::default();
        let proxies = if dialer.is_some() { Proxies::default() } else { proxies };
        Connector { resolver, proxies, dialer, headers: CurrentHeaders::new(headers), tls, probe, metrics }
    }

    /// Returns the proxy that forwards requests for `origin`, if any. A tunnel does not count: it sees no requests.
    pub fn via(&self, origin: &Origin) -> Result<Option<Via>> {
        if origin.scheme.is_encrypted() { Ok(None) } else { self.proxies.via(origin) }
    }

    /// Whether a connection to `origin` is a real TCP socket of the library's, with no proxy between.
    pub fn is_direct(&self, origin: &Origin) -> bool {
        matches!((&origin.address, self.proxies.via(origin)), (Address::Tcp { .. }, Ok(None)))
            && self.dialer.is_none()
            && simulation::current().is_none()
    }

    /// Opens a socket to `origin`, or to the proxy that forwards its requests. `addresses` are those of `origin`.
    pub(super) async fn open_for_http1(&self, origin: &Origin, addresses: Option<&Arc<Addresses>>) -> Result<Stream> {
        let alpn = Alpn::Http1;
        match self.via(origin)? {
            Some(via) => self.connect_to_proxy(&via, origin).await.map(Stream::Plain),
            None => self.tunnel(origin, addresses, alpn, &|socket| Box::pin(self.secure(origin, socket, alpn))).await,
        }
    }

    /// Looks up a name, records its `addresses`, and returns them. Returns none where a dialer or a proxy resolves it.
    pub async fn look_up(&self, origin: &Origin, addresses: &Addresses) -> Result<Vec<SocketAddr>> {
        let Address::Tcp { host, port } = &origin.address else { return Ok(Vec::new()) };
        if self.dialer.is_some() || self.proxies.via(origin)?.is_some() {
            return Ok(Vec::new());
        }
        let resolution = self.resolver.resolve(host, *port).await.map_err(|error| dns_error(origin, host, &error))?;
        Ok(addresses.arrange(&resolution.addresses))
    }

    /// Sets up TLS, if the origin has it and the dialer has not done so.
    pub(super) async fn secure(&self, origin: &Origin, transport: Transport, alpn: Alpn) -> Result<Stream> {
        match origin.scheme.is_encrypted() && !transport.is_secured {
            true => self.tls.connect(origin, transport, alpn).await.map(Stream::Tls),
            false => Ok(Stream::Plain(transport)),
        }
    }

    /// Opens a byte stream to the origin itself, through a proxy if there is one.
    pub(super) async fn tunnel<T: Send>(
        &self,
        origin: &Origin,
        addresses: Option<&Arc<Addresses>>,
        alpn: Alpn,
        handshake: &Handshake<'_, T>,
    ) -> Result<T> {
        match self.proxies.via(origin)? {
            Some(via) => handshake(self.connect_through_proxy(&via, origin).await?).await,
            None => self.direct(origin, addresses, alpn, handshake).await,
        }
    }

    /// Returns the TLS explanation of a connection error, if there is one.
    pub fn tls_failure(&self, origin: &Origin, error: &io::Error) -> Option<Error> {
        advice::connection_failure(origin, error, self.tls.settings())
    }

    /// A dialer that does TLS is assumed to offer one.
    pub fn offers_certificate(&self, origin: &Origin) -> bool {
        origin.scheme.is_encrypted()
            && (self.tls.settings().has_identity() || self.dialer.as_ref().is_some_and(Dialer::has_done_tls))
    }

    /// A plain request that got no response may have reached a TLS port. Probes for that, and if so replaces the error.
    pub async fn explain_failure(&self, unexplained: Failure, origin: &Origin) -> Failure {
        let (Failure::NotSent(error) | Failure::Unknown(error)) = &unexplained;
        let got_no_response = error.status() == Status::Io && error.http_status() == 0;
        let is_direct = !origin.scheme.is_encrypted() && matches!(self.via(origin), Ok(None));
        if !got_no_response
            || !is_direct
            || !self.probe.speaks_tls(origin, self.direct(origin, None, Alpn::Http1, &unchanged)).await
        {
            return unexplained;
        }
        match unexplained {
            Failure::NotSent(_) => Failure::NotSent(advice::tls_required(origin)),
            Failure::Unknown(_) => Failure::Unknown(advice::tls_required(origin)),
        }
    }

    /// Whether the server negotiates only HTTP/2 over TLS. Go's gRPC servers accept a handshake that offers HTTP/1.1,
    /// and then close the connection silently.
    pub async fn speaks_only_http2(&self, origin: &Origin, addresses: Option<&Arc<Addresses>>) -> bool {
        let negotiates = async |alpn| {
            let transport =
                self.tunnel(origin, addresses, alpn, &unchanged).await.ok().filter(|opened| !opened.is_secured)?;
            let stream = self.tls.connect(origin, transport, alpn).await.ok()?;
            Some(stream.get_ref().1.alpn_protocol().is_some())
        };
        origin.scheme.is_encrypted()
            && Box::pin(join(negotiates(Alpn::Http2), negotiates(Alpn::Http1))).await == (Some(true), Some(false))
    }

    /// Returns the cURL options for a connection to `origin`.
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

    async fn connect_to_proxy(&self, via: &Via, origin: &Origin) -> Result<Transport> {
        self.direct(&via.origin, None, Alpn::Http1, &unchanged).await.map_err(|error| proxy_error(&error, origin))
    }

    async fn connect_through_proxy(&self, via: &Via, origin: &Origin) -> Result<Transport> {
        let mut transport = self.connect_to_proxy(via, origin).await?;
        proxy::open_tunnel(&mut transport, origin, via)
            .await
            .map_err(|why| connect_error(Status::Connect, origin, why))?;
        Ok(transport)
    }

    /// Returns the first connection whose handshake succeeds, so an address that hangs or fails TLS is passed over.
    async fn direct<T: Send>(
        &self,
        origin: &Origin,
        addresses: Option<&Arc<Addresses>>,
        alpn: Alpn,
        handshake: &Handshake<'_, T>,
    ) -> Result<T> {
        if let Some(dialer) = &self.dialer {
            let transport = Box::pin(connect_by_dialer(dialer, origin, alpn)).await?;
            self.metrics.connections.add(1);
            return handshake(transport).await;
        }
        let (host, port) = match &origin.address {
            Address::Tcp { host, port } => (host, *port),
            Address::Unix { path } => {
                let transport = connect_unix(origin, path).await?;
                self.metrics.connections.add(1);
                return handshake(transport).await;
            }
        };
        let open = |address, route| -> BoxFuture<'_, Result<T>> {
            Box::pin(async move { handshake(self.open_at(origin, address, route).await?).await })
        };
        self.at_any_address(origin, (host, port), addresses, &open).await
    }

    /// Opens a socket to one address of `origin`.
    pub(super) async fn open_at(
        &self,
        origin: &Origin,
        address: SocketAddr,
        route: Option<Route>,
    ) -> Result<Transport> {
        let mut transport =
            connect_tcp(address).await.map_err(|error| self.tcp_error(origin, address.port(), &error))?;
        self.metrics.connections.add(1);
        transport.route = route;
        Ok(transport)
    }

    /// Resolves the name of `origin`, and returns the first connection that `open` makes to one of its addresses.
    pub(super) async fn at_any_address<T: Send>(
        &self,
        origin: &Origin,
        (host, port): (&str, u16),
        addresses: Option<&Arc<Addresses>>,
        open: &Open<'_, T>,
    ) -> Result<T> {
        let resolved = match addresses.and_then(|addresses| addresses.fixed) {
            Some(fixed) => Ok(Resolution { addresses: vec![fixed], failure: None }),
            None => self.resolver.resolve(host, port).await,
        };
        let Resolution { addresses: mut resolved, failure } =
            resolved.map_err(|error| dns_error(origin, host, &error))?;
        if let Some(addresses) = addresses {
            resolved = addresses.arrange(&resolved);
        }
        let route = &addresses.map(Addresses::route);
        let connect = |address| -> BoxFuture<'_, Result<(SocketAddr, T)>> {
            Box::pin(async move { Ok((address, open(address, route.as_ref().map(|route| route.to(address))).await?)) })
        };
        let (winner, connection) = race(resolved.into_iter().map(connect).collect()).await.map_err(|errors| {
            // A server that was reached says more than an address that refuses.
            let error = errors.into_iter().max_by_key(|error| error.status() != Status::Connect);
            let error = error.unwrap_or_else(|| connect_error(Status::Connect, origin, "the name has no address"));
            let Some(failure) = failure else { return error };
            error.with_message(format!(
                "{}; that is its last known address: cannot resolve '{host}': {failure}",
                error.message()
            ))
        })?;
        addresses.into_iter().for_each(|addresses| addresses.prefer(winner));
        Ok(connection)
    }

    pub(super) fn tcp_error(&self, origin: &Origin, port: u16, error: &io::Error) -> Error {
        let is_direct = matches!(self.proxies.via(origin), Ok(None));
        let advice = if is_direct { port_advice(port) } else { "" };
        connect_error(Status::Connect, origin, format_args!("{error}{advice}"))
            .with_finding(finding_of(error))
            .caused_by(error)
    }
}

fn unchanged(transport: Transport) -> BoxFuture<'static, Result<Transport>> {
    Box::pin(std::future::ready(Ok(transport)))
}

/// Returns a hint for the default ports, which suggest that the URL lacks a port.
fn port_advice(port: u16) -> &'static str {
    match port {
        80 => "; this is port 80, and etcd usually listens on port 2379",
        443 => "; this is port 443, and etcd usually listens on port 2379",
        _ => "",
    }
}

async fn connect_tcp(address: SocketAddr) -> io::Result<Transport> {
    let transport = connect_to(address).await?;
    transport.socket().map_or(Ok(()), |socket| set_socket_options(&socket))?;
    Ok(transport)
}

fn set_socket_options(socket: &socket2::SockRef<'_>) -> io::Result<()> {
    // A request is written in one piece and must not wait for the previous one to be acknowledged.
    socket.set_tcp_nodelay(true)?;
    socket
        .set_tcp_keepalive(&socket2::TcpKeepalive::new().with_time(KEEPALIVE_TIME).with_interval(KEEPALIVE_INTERVAL))?;
    #[cfg(any(target_os = "linux", target_os = "android"))]
    socket.set_tcp_user_timeout(Some(TCP_USER_TIMEOUT))?;
    Ok(())
}

async fn connect_to(address: SocketAddr) -> io::Result<Transport> {
    #[cfg(feature = "test-simulation")]
    if let Some(simulation) = simulation::current() {
        return simulation.connect(address).await.map(Transport::from);
    }
    TcpStream::connect(address).await.map(Transport::from)
}

#[cfg(unix)]
async fn connect_unix(origin: &Origin, path: &str) -> Result<Transport> {
    UnixStream::connect(path).await.map(Transport::from).map_err(|error| {
        connect_error(Status::Connect, origin, &error).with_finding(finding_of(&error)).caused_by(&error)
    })
}

#[cfg(not(unix))]
async fn connect_unix(origin: &Origin, _path: &str) -> Result<Transport> {
    Err(connect_error(Status::Unsupported, origin, "unix sockets are not available on this system"))
}

async fn connect_by_dialer(dialer: &Dialer, origin: &Origin, alpn: Alpn) -> Result<Transport> {
    let failed =
        |failure: DialFailure| connect_error(Status::Connect, origin, failure.why).with_system_code(failure.code);
    let dialed = dialer.dial(origin, alpn).await.map_err(failed)?;
    adopt(dialed).map_err(|error| {
        let why = format!("the dialer's socket cannot be used ({error}); it must be a connected stream socket");
        connect_error(Status::Connect, origin, why)
    })
}

/// Gives a dialer's socket the options that our own have.
fn adopt(Dialed { socket, did_tls }: Dialed) -> io::Result<Transport> {
    if socket.r#type()? != socket2::Type::STREAM {
        return Err(io::Error::other("it has another type"));
    }
    let peer = socket.peer_addr()?.as_socket();
    if peer.is_some() {
        set_socket_options(&(&socket).into())?;
    }
    socket.set_nonblocking(true)?;
    #[cfg(unix)]
    socket.set_cloexec(true)?;
    #[cfg(windows)]
    socket.set_no_inherit(true)?;
    #[cfg(target_vendor = "apple")]
    socket.set_nosigpipe(true)?;
    let mut transport: Transport = match peer {
        #[cfg(unix)]
        None => UnixStream::from_std(socket.into())?.into(),
        _ => TcpStream::from_std(socket.into())?.into(),
    };
    transport.is_secured = did_tls;
    transport.is_relayed = peer.is_none_or(|peer| peer.ip().to_canonical().is_loopback());
    Ok(transport)
}

/// Reports a failure to reach the proxy as an error of the endpoint `origin`.
fn proxy_error(error: &Error, origin: &Origin) -> Error {
    connect_error(error.status(), origin, format_args!("its proxy failed: {}", error.message()))
        .with_finding(error.finding())
        .with_system_code(error.system_code())
}

fn dns_error(origin: &Origin, host: &str, error: &io::Error) -> Error {
    connect_error(Status::Dns, origin, format_args!("cannot resolve '{host}': {error}"))
}

fn finding_of(error: &io::Error) -> Option<Finding> {
    (error.kind() == io::ErrorKind::ConnectionRefused).then_some(Finding::ConnectionRefused)
}

fn connect_error(status: Status, origin: &Origin, why: impl std::fmt::Display) -> Error {
    let origin = origin.to_string();
    Error::new(status, format!("cannot connect to {origin}: {why}"))
        .at(&origin)
        .with_reason(&format!("cannot connect: {why}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rt::clock;

    #[test]
    fn only_the_ports_of_urls_without_one_are_worth_a_hint() {
        assert!(port_advice(80).contains("port 80") && port_advice(443).contains("2379"));
        assert_eq!([2379, 8080].map(port_advice), ["", ""]);
    }

    #[test]
    fn what_the_relay_of_a_dialer_accepts_is_sent_but_not_acknowledged() {
        use std::io::Read;

        use tokio::io::{AsyncReadExt, AsyncWriteExt};

        const SIZE: usize = 1 << 20;
        let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a listener");
        let ours = std::net::TcpStream::connect(listener.local_addr().expect("an address")).expect("connected");
        let pairs: [(socket2::Socket, socket2::Socket); 1 + cfg!(unix) as usize] = [
            (ours.into(), listener.accept().expect("accepted").0.into()),
            #[cfg(unix)]
            socket2::Socket::pair(socket2::Domain::UNIX, socket2::Type::STREAM, None).expect("a pair"),
        ];
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
        for (socket, mut relay) in pairs {
            let reader = std::thread::spawn(move || relay.read_exact(&mut vec![0; SIZE]).map(|()| relay));
            runtime.block_on(async {
                let mut transport = adopt(Dialed { socket, did_tls: false }).expect("adopted");
                let counts = transport.byte_counts().clone();
                counts.set_request_started(true);
                transport.write_all(&vec![0; SIZE]).await.expect("written");
                let _relay = reader.join().expect("no panic").expect("read");
                // The upload is measured when a read has to wait.
                assert!(clock::timeout(Duration::from_millis(1), transport.read_u8()).await.is_err());
                assert_eq!((counts.written(), counts.acknowledged()), (SIZE as u64, 0));
            });
        }
    }
}

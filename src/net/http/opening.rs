//! Opens an HTTP/1.1 connection. Our connector decides on the address, the proxy and the TLS configuration, and reqwest
//! connects with them.
//!
//! Where reqwest cannot be told what is wanted, or fails without a usable cause, our connector opens the socket itself.
//! Then hyper carries the requests, or the error names the cause.

use std::io;
use std::net::{IpAddr, SocketAddr};

use reqwest::dns::{Addrs, Name, Resolve, Resolving};
use reqwest::{Client, ClientBuilder, Proxy, Url};
use rustls::{AlertDescription, ClientConfig};

use super::carrier::Carrier;
use super::connection::Connection;
use super::error::{find, is_from_socket};
use super::on_reqwest::OnReqwest;
use crate::common::error::Result;
use crate::common::status::Status;
use crate::net::connector;
use crate::net::connector::{Connector, KEEPALIVE_INTERVAL, KEEPALIVE_TIME};
use crate::net::dns::addresses::Route;
use crate::net::message::Target;
use crate::net::proxy::Via;
use crate::net::tls::Alpn;
use crate::net::url::{Address, Origin};
use crate::rt::future::{BoxFuture, boxed_cold};
use crate::rt::lane::RuntimeUse;

/// Stands in a URL whose host means nothing: the address is given, and each request has its own `Host` header.
const ANY_HOST: &str = "http://etcd";

impl Connector {
    /// Boxed, so that it is compiled once and adds nothing to the size of a call.
    pub fn connect<'a>(&'a self, target: &'a Target, carrier: Carrier) -> BoxFuture<'a, Result<Box<Connection>>> {
        Box::pin(async move {
            if carrier == Carrier::Reqwest
                && let Some(connection) = self.connect_reqwest(target).await?
            {
                return Ok(connection);
            }
            let on_own_socket = async || {
                let stream = self.open_for_http1(&target.origin, target.addresses.as_ref()).await?;
                Ok(Connection::on_hyper(stream, carrier).await)
            };
            boxed_cold(on_own_socket).await
        })
    }

    /// Returns None if our connector has to try.
    async fn connect_reqwest(&self, target: &Target) -> Result<Option<Box<Connection>>> {
        let via = &self.proxies.via(&target.origin)?;
        let (peer, addresses) =
            via.as_ref().map_or((&target.origin, target.addresses.as_ref()), |via| (&via.origin, None));
        let plan = &Plan { connector: self, target, via: via.as_ref(), peer };
        let Address::Tcp { host, port } = &peer.address else { return plan.connect(None, None).await };
        let open = |address, route: Option<Route>| -> BoxFuture<'_, _> {
            Box::pin(async move {
                let connection = plan.connect(Some(address), route.clone()).await?;
                if connection.is_some() || via.is_some() {
                    return Ok(connection);
                }
                // Each address falls back by itself, because another one may hang, or be slower and work.
                let on_own_socket = async || {
                    let stream = self.secure(peer, self.open_at(peer, address, route).await?, Alpn::Http1).await?;
                    Ok(Some(Connection::on_hyper(stream, Carrier::Reqwest).await))
                };
                boxed_cold(on_own_socket).await
            })
        };
        let connected = self.at_any_address(peer, (host, *port), addresses, &open).await;
        connected.map_err(|error| match via.is_some() && error.status() != Status::Tls {
            true => connector::proxy_error(&error, &target.origin),
            false => error,
        })
    }
}

struct Plan<'a> {
    connector: &'a Connector,
    target: &'a Target,
    via: Option<&'a Via>,
    /// The proxy, or else the server.
    peer: &'a Origin,
}

impl Plan<'_> {
    /// `address` is that of the peer, unless that is a Unix socket.
    async fn connect(&self, address: Option<SocketAddr>, route: Option<Route>) -> Result<Option<Box<Connection>>> {
        let (Plan { connector, target, via, .. }, origin) = (self, &*self.target.origin);
        let tls = connector.tls.config_for_reqwest(origin).await?;
        let (Some(url), Some(builder), Some(runtime)) =
            (self.url(address), self.builder(address, tls), RuntimeUse::begin())
        else {
            return Ok(None);
        };
        // Only a forwarding proxy gets to see the URL of a request.
        let is_forwarded = via.is_some() && !origin.scheme.is_encrypted();
        let base = if is_forwarded { &format!("http://{}", target.host_header) } else { ANY_HOST };
        let connected = OnReqwest::connect(builder, url, base, runtime).await;
        match (&connected, address) {
            (Err(error), Some(address)) if is_from_socket(error) => {
                let explain = |cause| Err(connector.tcp_error(self.peer, address.port(), cause));
                return find::<io::Error>(error).map_or(Ok(None), explain);
            }
            (Err(_), None) => return Ok(None),
            _ => connector.metrics.connections.add(1),
        }
        let error = match connected {
            Ok(engine) => return Ok(Some(Connection::on_reqwest(engine, route))),
            Err(error) => error,
        };
        match find::<rustls::Error>(&error) {
            // reqwest tells neither what a proxy has answered, nor how far a handshake had got.
            None | Some(rustls::Error::AlertReceived(AlertDescription::HandshakeFailure)) => Ok(None),
            Some(cause) => Err(connector.tls.refusal(origin, cause)),
        }
    }

    /// reqwest takes three things from a URL's host: the name in the certificate, the server that a proxy is asked for,
    /// and, if it is an IP address, where to connect. Returns None if no host fits them all.
    fn url(&self, address: Option<SocketAddr>) -> Option<Url> {
        let origin = &self.target.origin;
        let (host, port) = match &origin.address {
            Address::Tcp { host, port } => (host.as_str(), *port),
            Address::Unix { .. } => ("localhost", 1),
        };
        let (scheme, name) = match origin.scheme.is_encrypted() {
            true => ("https", self.connector.tls.server_name(origin).ok()?.to_str().into_owned()),
            false if self.via.is_some() => ("http", host.to_owned()),
            false => return ANY_HOST.parse().ok(),
        };
        let leads_there = match (self.via, name.parse::<IpAddr>()) {
            (Some(_), _) => name == host,
            (None, Ok(ip)) => address.is_none_or(|address| address == SocketAddr::new(ip, port)),
            (None, Err(_)) => true,
        };
        let name = if name.contains(':') { format!("[{name}]") } else { name };
        let url = Url::parse(&format!("{scheme}://{name}:{port}")).ok()?;
        (leads_there && url.host_str()?.eq_ignore_ascii_case(&name)).then_some(url)
    }

    fn builder(&self, address: Option<SocketAddr>, tls: ClientConfig) -> Option<ClientBuilder> {
        let mut builder = Client::builder().tls_backend_preconfigured(tls).no_proxy().tcp_nodelay(true);
        builder = builder
            .tcp_keepalive(KEEPALIVE_TIME)
            .tcp_keepalive_interval(KEEPALIVE_INTERVAL)
            .tcp_keepalive_retries(None);
        #[cfg(any(target_os = "linux", target_os = "android"))]
        {
            builder = builder.tcp_user_timeout(connector::TCP_USER_TIMEOUT);
        }
        if let Some(via) = self.via {
            // A rule for all schemes would add the proxy's credentials to the requests inside a tunnel too.
            let rule = if self.target.origin.scheme.is_encrypted() { Proxy::https } else { Proxy::http };
            let mut proxy = rule(ANY_HOST).ok()?;
            if let Some(credentials) = &via.credentials {
                proxy = proxy.custom_http_auth(credentials.authorization().parse().ok()?);
            }
            builder = builder.proxy(proxy);
        }
        match &self.peer.address {
            #[cfg(unix)]
            Address::Unix { path } => Some(builder.unix_socket(path.as_str())),
            _ => Some(builder.dns_resolver(Chosen(address?))),
        }
    }
}

/// Resolves every name to the address that our resolver has chosen, with its port and its IPv6 zone.
struct Chosen(SocketAddr);

impl Resolve for Chosen {
    fn resolve(&self, _: Name) -> Resolving {
        Box::pin(std::future::ready(Ok(Box::new(std::iter::once(self.0)) as Addrs)))
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tokio::net::TcpListener;

    use super::*;
    use crate::net::tls::{Tls, TlsSettings};
    use crate::rt::clock;

    #[test]
    fn an_address_that_hangs_does_not_keep_our_own_socket_from_the_next() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
        runtime.block_on(async {
            let listen = async || TcpListener::bind("127.0.0.1:0").await.expect("a listener");
            let (hanging, closing) = (listen().await, listen().await);
            // The machine may have no certificate authorities.
            let mut settings = TlsSettings::default();
            settings.set_insecure_skip_verify(true);
            let tls = Tls::new(settings, Default::default()).expect("valid settings");
            let connector = Connector::new(Default::default(), None, Default::default(), tls, Default::default());
            let addresses = [&hanging, &closing].map(|listener| listener.local_addr().expect("an address"));
            connector.resolver.pretend("etcd.invalid", 443, addresses.to_vec());
            let url = crate::net::url::Url::parse("https://etcd.invalid").expect("a URL");
            let target = Target::new(url.origin().clone(), url.host_header().clone(), "/".into());
            runtime.spawn(async move { drop(connector.connect(&target, Carrier::Reqwest).await) });
            for whose in ["reqwest's connection", "ours"] {
                assert!(clock::timeout(Duration::from_secs(20), closing.accept()).await.is_ok(), "{whose}");
            }
        });
    }
}

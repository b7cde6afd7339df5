//! Opens an HTTP/1.1 connection. Our connector decides on the address and the TLS configuration, and reqwest connects
//! with them.
//!
//! Where reqwest cannot be told what is wanted, or fails without a usable cause, our connector opens the socket itself.
//! Then hyper carries the requests, or the error names the cause.

use std::io;
use std::net::{IpAddr, SocketAddr};

use reqwest::dns::{Addrs, Name, Resolve, Resolving};
use reqwest::{Client, ClientBuilder, Url};
use rustls::{AlertDescription, ClientConfig};

use super::carrier::Carrier;
use super::connection::Connection;
use super::error::{find, is_from_socket};
use super::on_reqwest::{ANY_HOST, OnReqwest};
use crate::common::error::Result;
use crate::net::connector::{Connector, KEEPALIVE_INTERVAL, KEEPALIVE_TIME};
use crate::net::dns::addresses::Route;
use crate::net::message::Target;
use crate::net::tls::Alpn;
use crate::net::url::{Address, Origin};
use crate::rt::future::{BoxFuture, boxed_cold};

impl Connector {
    /// Boxed, so that it is compiled once and adds nothing to the size of a call.
    pub fn connect<'a>(&'a self, target: &'a Target, carrier: Carrier) -> BoxFuture<'a, Result<Box<Connection>>> {
        Box::pin(async move {
            let origin = &*target.origin;
            let addresses = target.addresses.as_ref();
            let (Carrier::Reqwest, Address::Tcp { host, port }) = (carrier, &origin.address) else {
                let stream = boxed_cold(|| self.open_for_http1(origin, addresses)).await?;
                return Ok(Connection::on_hyper(stream, carrier).await);
            };
            let open = |address, route: Option<Route>| -> BoxFuture<'_, _> {
                Box::pin(async move {
                    if let Some(engine) = self.connect_reqwest(origin, address).await? {
                        return Ok(Connection::on_reqwest(engine, route));
                    }
                    // Each address falls back by itself, because another one may hang, or be slower and work.
                    let transport = self.open_at(origin, address, route).await?;
                    let stream = boxed_cold(|| self.secure(origin, transport, Alpn::Http1)).await?;
                    Ok(Connection::on_hyper(stream, carrier).await)
                })
            };
            self.at_any_address(origin, (host, *port), addresses, &open).await
        })
    }

    /// Returns None if our connector has to try.
    async fn connect_reqwest(&self, origin: &Origin, address: SocketAddr) -> Result<Option<OnReqwest>> {
        let tls = self.tls.config_for_reqwest(origin).await?;
        let Some(url) = self.url_for_reqwest(origin, address) else { return Ok(None) };
        let connected = OnReqwest::connect(builder(address, tls), url).await;
        if let Err(error) = &connected
            && is_from_socket(error)
        {
            return find::<io::Error>(error)
                .map_or(Ok(None), |cause| Err(self.tcp_error(origin, address.port(), cause)));
        }
        self.metrics.connections.add(1);
        match connected.as_ref().map_err(|error| find::<rustls::Error>(error)) {
            // reqwest does not tell how far a handshake had got.
            Ok(_) | Err(None | Some(rustls::Error::AlertReceived(AlertDescription::HandshakeFailure))) => {
                Ok(connected.ok())
            }
            Err(Some(cause)) => Err(self.tls.refusal(origin, cause)),
        }
    }

    /// reqwest takes two things from a URL's host: the name in the certificate and, if it is an IP address, where to
    /// connect. Returns None if no host fits both.
    fn url_for_reqwest(&self, origin: &Origin, address: SocketAddr) -> Option<Url> {
        if !origin.scheme.is_encrypted() {
            return ANY_HOST.parse().ok();
        }
        let name = self.tls.server_name(origin).ok()?.to_str().into_owned();
        let leads_there = name.parse::<IpAddr>().ok().is_none_or(|ip| address == SocketAddr::new(ip, address.port()));
        let name = if name.contains(':') { format!("[{name}]") } else { name };
        let url = Url::parse(&format!("https://{name}:{}", address.port())).ok()?;
        (leads_there && url.host_str()?.eq_ignore_ascii_case(&name)).then_some(url)
    }
}

fn builder(address: SocketAddr, tls: ClientConfig) -> ClientBuilder {
    let builder = Client::builder().tls_backend_preconfigured(tls).no_proxy().dns_resolver(Chosen(address));
    #[cfg(any(target_os = "linux", target_os = "android"))]
    let builder = builder.tcp_user_timeout(crate::net::connector::TCP_USER_TIMEOUT);
    builder
        .tcp_nodelay(true)
        .tcp_keepalive(KEEPALIVE_TIME)
        .tcp_keepalive_interval(KEEPALIVE_INTERVAL)
        .tcp_keepalive_retries(None)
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

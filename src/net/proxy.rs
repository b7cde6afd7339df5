//! HTTP proxies: which endpoints are reached through one, and how.
//!
//! NO_PROXY is parsed as in Go's http.ProxyFromEnvironment, so that etcd, etcdctl and this library agree. TLS and gRPC
//! go through a CONNECT tunnel. With TLS, the proxy learns only the server's name. Without TLS it reads everything, so
//! secrets then pass only a proxy that the program has named.

use std::net::IpAddr;
use std::sync::Arc;
use std::{env, io};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::url::{Address, Origin, Scheme, Url};
use crate::common::error::{Error, Result};
use crate::common::redacted_url::without_userinfo;
use crate::common::secrets::Credentials;
use crate::common::status::Status;

/// The configured proxy.
#[derive(Clone, Default)]
pub enum ProxySetting {
    #[default]
    Environment,
    None,
    Url(String),
}

impl ProxySetting {
    /// Without credentials. Empty if the environment decides.
    pub fn shown(&self) -> String {
        match self {
            ProxySetting::Environment => String::new(),
            ProxySetting::None => "none".to_owned(),
            ProxySetting::Url(url) => without_userinfo(url),
        }
    }

    pub fn has_login(&self) -> bool {
        matches!(self, ProxySetting::Url(url) if *url != self.shown())
    }

    pub fn from_url(url: Option<&str>) -> Result<ProxySetting> {
        let Some(url) = url else { return Ok(ProxySetting::None) };
        if ["https://", "socks4://", "socks4a://", "socks5://", "socks5h://"].iter().any(|other| url.starts_with(other))
        {
            let shown = without_userinfo(url);
            let why = format!("'{shown}': a proxy is reached by http alone; write it as http://host:port");
            return Err(Error::invalid_argument("url", why));
        }
        let endpoint = Url::parse(url).map_err(|why| Error::invalid_argument("url", why))?;
        match endpoint.origin().scheme {
            Scheme::Http => Ok(ProxySetting::Url(url.to_owned())),
            other => {
                Err(Error::invalid_argument("url", format_args!("a proxy is reached by http, not {}", other.name())))
            }
        }
    }
}

/// Selects the proxy for an origin. Built once per client, because the environment may only be read while no thread
/// changes it.
#[derive(Default)]
pub struct Proxies {
    plain: Option<Proxy>,
    encrypted: Option<Proxy>,
    exceptions: NoProxy,
    /// Whether NO_PROXY has quotes, comments or lines, so that its entries may be others than were meant.
    has_unclear_exceptions: bool,
    is_from_environment: bool,
}

/// A proxy on the way to an origin.
#[derive(Debug, Clone)]
pub struct Via {
    pub origin: Arc<Origin>,
    /// The credentials for the proxy.
    pub credentials: Option<Credentials>,
}

#[derive(Debug, Clone)]
enum Proxy {
    Http(Via),
    /// The URL, without credentials, of an HTTPS or SOCKS proxy.
    Unsupported(String),
    /// An environment value that is not a valid URL, without credentials.
    Malformed(String),
}

impl Proxies {
    pub fn new(setting: &ProxySetting) -> Proxies {
        match setting {
            ProxySetting::None => Proxies::default(),
            ProxySetting::Url(url) => {
                let proxy = Some(Proxy::parse(url));
                Proxies { plain: proxy.clone(), encrypted: proxy, ..Proxies::default() }
            }
            ProxySetting::Environment => Proxies::from_environment(|name| env::var(name).ok()),
        }
    }

    /// Reads the same variables as Go, plus ALL_PROXY. The upper-case name wins unless its value is empty.
    fn from_environment(variable: impl Fn(&str) -> Option<String>) -> Proxies {
        let non_empty = |name: &str| variable(name).filter(|value| !value.is_empty());
        // In a CGI program, HTTP_PROXY holds the Proxy header that the web server's client sent.
        if non_empty("REQUEST_METHOD").is_some() {
            return Proxies::default();
        }
        let lookup = |name: &str| non_empty(name).or_else(|| non_empty(&name.to_ascii_lowercase()));
        // A malformed value fails the requests, which must not take another way.
        let proxy = |name: &str| lookup(name).or_else(|| lookup("ALL_PROXY")).map(|url| Proxy::parse(&url));
        let exceptions = lookup("NO_PROXY").unwrap_or_default();
        Proxies {
            plain: proxy("HTTP_PROXY"),
            encrypted: proxy("HTTPS_PROXY"),
            exceptions: NoProxy::parse(&exceptions),
            has_unclear_exceptions: exceptions.trim_end().contains(['"', '\'', '#', '\n', '\u{feff}']),
            is_from_environment: true,
        }
    }

    /// The credentials of all proxies.
    pub fn credentials(&self) -> impl Iterator<Item = &Credentials> {
        [&self.plain, &self.encrypted].into_iter().flatten().filter_map(|proxy| match proxy {
            Proxy::Http(via) => via.credentials.as_ref(),
            Proxy::Unsupported(_) | Proxy::Malformed(_) => None,
        })
    }

    /// Returns the proxy that would read the requests to `origin`, if the program has not named it.
    pub fn eavesdropper(&self, origin: &Origin) -> Option<Via> {
        if !self.is_from_environment || origin.scheme.is_encrypted() {
            return None;
        }
        self.via(origin).ok()?
    }

    /// Returns the proxy for `origin`, if any. Loopback is never proxied, as in Go.
    pub fn via(&self, origin: &Origin) -> Result<Option<Via>> {
        let proxy = if origin.scheme.is_encrypted() { &self.encrypted } else { &self.plain };
        let (Some(proxy), Address::Tcp { host, port }) = (proxy, &origin.address) else { return Ok(None) };
        if is_loopback(host) {
            return Ok(None);
        }
        if self.has_unclear_exceptions {
            let text = format!(
                "{origin} may or may not need the proxy, because NO_PROXY has quotes, a comment or several lines; write only \
                 its entries, with commas between them"
            );
            return Err(Error::new(Status::Unsupported, text).at(&origin.to_string()));
        }
        if self.exceptions.matches(host, *port) {
            return Ok(None);
        }
        match proxy {
            Proxy::Http(via) => Ok(Some(via.clone())),
            Proxy::Unsupported(shown) => {
                let text = format!(
                    "{origin} would be reached through the proxy {shown}, and only http proxies are supported; set NO_PROXY or another proxy"
                );
                Err(Error::new(Status::Unsupported, text).at(&origin.to_string()))
            }
            Proxy::Malformed(shown) => {
                let text = format!(
                    "{origin} would be reached through the proxy of the environment, which is no URL: '{shown}'; correct HTTP_PROXY, \
                     HTTPS_PROXY or ALL_PROXY, in a password '/' is written %2F, or set NO_PROXY"
                );
                Err(Error::new(Status::Unsupported, text).at(&origin.to_string()))
            }
        }
    }
}

impl Proxy {
    /// The default scheme is http.
    fn parse(url: &str) -> Proxy {
        let (scheme, rest) = url.split_once("://").unwrap_or(("http", url));
        let scheme = scheme.to_ascii_lowercase();
        if matches!(scheme.as_str(), "https" | "socks4" | "socks4a" | "socks5" | "socks5h") {
            let without_user = rest.rsplit_once('@').map_or(rest, |(_, host)| host);
            let shown = without_user.split('/').next().unwrap_or_default();
            return Proxy::Unsupported(without_userinfo(&format!("{scheme}://{shown}")));
        }
        match Url::parse(&format!("{scheme}://{rest}")) {
            Ok(endpoint) if endpoint.origin().scheme == Scheme::Http => {
                let credentials = endpoint.own_credentials().cloned();
                Proxy::Http(Via { origin: endpoint.origin().clone(), credentials })
            }
            _ => Proxy::Malformed(without_userinfo(url)),
        }
    }
}

fn is_loopback(host: &str) -> bool {
    let is_address = || host.parse::<IpAddr>().is_ok_and(|address| address.to_canonical().is_loopback());
    host.eq_ignore_ascii_case("localhost") || is_address()
}

#[derive(Debug, Default)]
pub struct NoProxy(Vec<Entry>);

#[derive(Debug)]
enum Entry {
    Everything,
    /// An address and a prefix length in bits.
    Network(IpAddr, u8),
    Address(IpAddr, Port),
    Domain {
        /// Starts with a dot.
        suffix: String,
        includes_domain: bool,
        port: Port,
    },
}

/// None matches any port.
type Port = Option<String>;

impl NoProxy {
    /// Parses a comma-separated list. Malformed entries match nothing.
    pub fn parse(list: &str) -> NoProxy {
        let entries = list.split(',').map(|entry| entry.trim().to_ascii_lowercase());
        NoProxy(entries.filter(|entry| !entry.is_empty()).filter_map(|entry| Entry::parse(&entry)).collect())
    }

    pub fn matches(&self, host: &str, port: u16) -> bool {
        let host = host.to_ascii_lowercase();
        let address = host.parse().ok().map(|address: IpAddr| address.to_canonical());
        self.0.iter().any(|entry| entry.matches(&host, address, port))
    }
}

impl Entry {
    fn parse(entry: &str) -> Option<Entry> {
        if entry == "*" {
            return Some(Entry::Everything);
        }
        if let Some(network) = network(entry) {
            return Some(network);
        }
        let (host, port) = host_and_port(entry);
        if let Ok(address) = host.parse::<IpAddr>() {
            return Some(Entry::Address(address.to_canonical(), port));
        }
        let domain = if host.starts_with("*.") { host.get(1..)? } else { host };
        let (includes_domain, name) = match domain.strip_prefix('.') {
            Some(name) => (false, name),
            None => (true, domain),
        };
        (!domain.is_empty()).then(|| Entry::Domain { suffix: format!(".{name}"), includes_domain, port })
    }

    fn matches(&self, host: &str, address: Option<IpAddr>, port: u16) -> bool {
        let port_matches = |wanted: &Port| wanted.as_ref().is_none_or(|wanted| *wanted == port.to_string());
        match self {
            Entry::Everything => true,
            Entry::Network(network, bits) => address.is_some_and(|address| is_within(address, *network, *bits)),
            Entry::Address(wanted, port) => address == Some(*wanted) && port_matches(port),
            Entry::Domain { suffix, includes_domain, port } => {
                let is_domain = *includes_domain && suffix.strip_prefix('.') == Some(host);
                (is_domain || host.ends_with(suffix.as_str())) && port_matches(port)
            }
        }
    }
}

fn network(entry: &str) -> Option<Entry> {
    let (address, bits) = entry.split_once('/')?;
    let (address, bits) = (address.parse::<IpAddr>().ok()?, bits.parse().ok()?);
    (bits <= if address.is_ipv4() { 32 } else { 128 }).then_some(Entry::Network(address, bits))
}

fn is_within(address: IpAddr, network: IpAddr, bits: u8) -> bool {
    let covers_prefix = |common_bits: u32| common_bits >= u32::from(bits);
    match (address, network) {
        (IpAddr::V4(address), IpAddr::V4(network)) => {
            covers_prefix((address.to_bits() ^ network.to_bits()).leading_zeros())
        }
        (IpAddr::V6(address), IpAddr::V6(network)) => {
            covers_prefix((address.to_bits() ^ network.to_bits()).leading_zeros())
        }
        _ => false,
    }
}

/// Like Go's net.SplitHostPort: an IPv6 address has brackets only if it has a port.
fn host_and_port(entry: &str) -> (&str, Port) {
    let split = match entry.strip_prefix('[') {
        Some(rest) => rest.split_once("]:"),
        None => entry.split_once(':').filter(|(_, port)| !port.contains(':')),
    };
    match split {
        Some((host, port)) => (host, (!port.is_empty()).then(|| port.to_owned())),
        None => (entry, None),
    }
}

/// Limits the proxy's response, which is only a head.
const MAX_HEAD_BYTES: usize = 16 << 10;

/// Asks the proxy at the other end for a connection to `origin`.
pub async fn open_tunnel(
    transport: &mut (impl AsyncRead + AsyncWrite + Unpin),
    origin: &Origin,
    via: &Via,
) -> Result<(), String> {
    let broken = |error: io::Error| format!("the connection to the proxy {} broke: {error}", via.origin);
    write_all(transport, request(origin, via).as_bytes()).await.map_err(broken)?;
    let head = read_head(transport).await.map_err(broken)?;
    let status_line = head.lines().next().unwrap_or_default();
    let mut words = status_line.splitn(3, ' ');
    let status = match (words.next(), words.next()) {
        (Some("HTTP/1.1" | "HTTP/1.0"), Some(status)) => status,
        _ => return Err(format!("the proxy {} does not answer in HTTP; is it a proxy?", via.origin)),
    };
    let reason = words.next().unwrap_or_default();
    match status {
        _ if is_success(status) && head.as_bytes().ends_with(HEAD_END) => Ok(()),
        _ if is_success(status) => Err(format!(
            "the answer of the proxy {} is longer than {} KiB; is it a proxy?",
            via.origin,
            MAX_HEAD_BYTES >> 10
        )),
        "407" if via.credentials.is_none() => {
            Err(format!("the proxy {} demands a user name and password (HTTP 407); put them into its URL", via.origin))
        }
        "407" => Err(format!("the proxy {} refused its user name and password (HTTP 407)", via.origin)),
        _ => Err(format!("the proxy {} refused the tunnel: HTTP {}", via.origin, format!("{status} {reason}").trim())),
    }
}

/// RFC 9110, 9.3.6: any 2xx opens the tunnel.
fn is_success(status: &str) -> bool {
    matches!(status.as_bytes(), [b'2', b'0'..=b'9', b'0'..=b'9'])
}

fn request(origin: &Origin, via: &Via) -> String {
    let authority = origin.to_string();
    let authority = authority.split_once("://").map_or(authority.as_str(), |(_, authority)| authority);
    let mut request = format!(
        "CONNECT {authority} HTTP/1.1\r\nHost: {authority}\r\nUser-Agent: {}\r\n",
        concat!("libetcd_client/", env!("CARGO_PKG_VERSION"))
    );
    if let Some(credentials) = &via.credentials {
        request.push_str(&format!("Proxy-Authorization: {}\r\n", credentials.authorization()));
    }
    request.push_str("\r\n");
    request
}

async fn write_all(transport: &mut (impl AsyncWrite + Unpin), mut bytes: &[u8]) -> io::Result<()> {
    while !bytes.is_empty() {
        let written =
            std::future::poll_fn(|context| std::pin::Pin::new(&mut *transport).poll_write(context, bytes)).await?;
        bytes = bytes.get(written..).unwrap_or_default();
    }
    Ok(())
}

const HEAD_END: &[u8] = b"\r\n\r\n";

/// Never reads past the head: a gRPC server speaks first, and its bytes may already follow.
async fn read_head(transport: &mut (impl AsyncRead + Unpin)) -> io::Result<String> {
    let mut head = Vec::new();
    let mut skipped = 0;
    while !head.ends_with(HEAD_END) {
        let mut piece = [0; HEAD_END.len()];
        let mut buffer = ReadBuf::new(piece.get_mut(..min_remaining(&head)).unwrap_or_default());
        std::future::poll_fn(|context| std::pin::Pin::new(&mut *transport).poll_read(context, &mut buffer)).await?;
        if buffer.filled().is_empty() {
            return Err(io::Error::new(io::ErrorKind::UnexpectedEof, "it closed without an answer"));
        }
        head.extend_from_slice(buffer.filled());
        // An interim response may come first (RFC 9110, 15.2).
        let is_interim = head.get(8..).is_some_and(|rest| rest.starts_with(b" 1")) && skipped < MAX_HEAD_BYTES;
        if is_interim && head.ends_with(HEAD_END) {
            skipped += std::mem::take(&mut head).len();
        }
        // A refusal may have a body; its first line is enough.
        let is_refusal = head.len() > 12 && !is_interim && !head.get(8..).is_some_and(|rest| rest.starts_with(b" 2"));
        if (is_refusal && head.contains(&b'\n')) || head.len() > MAX_HEAD_BYTES {
            break;
        }
    }
    Ok(String::from_utf8_lossy(&head).into_owned())
}

/// The minimum number of bytes that could complete `head`.
fn min_remaining(head: &[u8]) -> usize {
    let ends_with_prefix = |length: &usize| HEAD_END.get(..*length).is_some_and(|prefix| head.ends_with(prefix));
    HEAD_END.len() - (0..HEAD_END.len()).rev().find(ends_with_prefix).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn via(setting: &ProxySetting, endpoint: &str) -> Option<Via> {
        Proxies::new(setting).via(Url::parse(endpoint).expect("valid").origin()).expect("supported")
    }

    #[test]
    fn a_set_proxy_is_used_but_never_for_loopback() {
        let setting = ProxySetting::from_url(Some("http://u:p@proxy:3128")).expect("valid");
        let via_proxy = via(&setting, "http://etcd:2379").expect("proxied");
        assert_eq!(via_proxy.origin.to_string(), "http://proxy:3128");
        assert_eq!(via_proxy.credentials, Some(Credentials::new("u", "p")));
        for loopback in [
            "http://127.0.0.1:2379",
            "http://[::ffff:127.0.0.1]:2379",
            "http://[::1]:2379",
            "http://LocalHost:2379",
            "unix:///run/etcd",
        ] {
            assert!(via(&setting, loopback).is_none(), "{loopback}");
        }
    }

    #[test]
    fn the_environment_is_read_as_in_go() {
        let via = |variables: &[(&str, &str)], endpoint: &str| {
            let value =
                |name: &str| variables.iter().find(|(known, _)| *known == name).map(|(_, value)| (*value).to_owned());
            let origin = Url::parse(endpoint).expect("valid").origin().clone();
            let via = Proxies::from_environment(value).via(&origin).map_err(|error| error.message().to_owned());
            via.map(|via| via.map(|via| via.origin.to_string()))
        };
        let (plain, encrypted) = ("http://etcd.example:2379", "https://etcd.example:2379");
        let proxied = |proxy: &str| Ok(Some(proxy.to_owned()));
        for (variables, endpoint, expected) in [
            (&[("HTTP_PROXY", "http://a:1"), ("http_proxy", "http://b:1")][..], plain, proxied("http://a:1")),
            (&[("HTTP_PROXY", "http://a:1"), ("NO_PROXY", "b, etcd.example,")], plain, Ok(None)),
            (&[("HTTP_PROXY", ""), ("http_proxy", "http://b:1")], plain, proxied("http://b:1")),
            (&[("HTTP_PROXY", "a:1")], plain, proxied("http://a:1")),
            (&[("HTTP_PROXY", "http://u:p@a")], plain, proxied("http://a:80")),
            (&[("HTTP_PROXY", "http://a:1")], encrypted, Ok(None)),
            (&[("https_proxy", "http://a:1")], encrypted, proxied("http://a:1")),
            (&[("https_proxy", "http://a:1")], plain, Ok(None)),
            (&[("ALL_PROXY", "http://a:1")], plain, proxied("http://a:1")),
            (&[("HTTP_PROXY", "http://a:1"), ("NO_PROXY", ""), ("no_proxy", "etcd.example")], plain, Ok(None)),
            (&[("HTTP_PROXY", "http://a:1"), ("NO_PROXY", "etcd.example:80")], plain, proxied("http://a:1")),
            (&[("HTTP_PROXY", "http://a:1"), ("NO_PROXY", "*")], "http://10.0.0.1:2379", Ok(None)),
            (&[("HTTP_PROXY", "http://a:1"), ("REQUEST_METHOD", "GET")], plain, Ok(None)),
        ] {
            assert_eq!(via(variables, endpoint), expected, "{variables:?}: {endpoint}");
        }
        for unclear in
            ["\"etcd.example\"", "b, # ours\netcd.example", "etcd.example # ours", "b # once: c,etcd.example"]
        {
            let refused = via(&[("HTTP_PROXY", "http://a:1"), ("NO_PROXY", unclear)], plain).expect_err(unclear);
            assert!(refused.contains("NO_PROXY has quotes"), "{refused}");
        }
        for malformed in ["http://bob:pa/secret@a:1", "http://a:99999", "nonsense!", "'http://a:1'", "http://a:1\r"] {
            let refused =
                via(&[("HTTP_PROXY", malformed), ("ALL_PROXY", "http://b:1")], plain).expect_err("no way past it");
            assert!(refused.contains("which is no URL") && !refused.contains("secret"), "{refused}");
        }
        let refused = via(&[("HTTP_PROXY", "socks5://u:secret@a:1/x")], plain).expect_err("another kind of proxy");
        assert!(refused.contains("the proxy socks5://a:1, and only http") && !refused.contains("secret"), "{refused}");
    }

    #[test]
    fn only_http_proxies_can_be_set() {
        for url in ["https://proxy:1", "socks5://proxy:1", "proxy:1", ""] {
            assert!(ProxySetting::from_url(Some(url)).is_err(), "{url}");
        }
        assert!(via(&ProxySetting::None, "http://etcd:2379").is_none());
    }

    /// The expected results are those of golang.org/x/net/http/httpproxy.
    #[test]
    fn everything_is_proxied_or_not_as_in_go() {
        let table = [
            ("*", "etcd.example:2379 10.0.0.1:2379 [2001:db8::1]:2379", ""),
            ("other.example, *", "etcd.example:2379 10.0.0.1:2379", ""),
            ("example", "example:2379 etcd.example:2379 a.etcd.EXAMPLE:1", "myexample:2379 example.org:2379"),
            ("Etcd.Example", "etcd.example:2379", "example:2379"),
            (".example", "etcd.example:2379 a.etcd.example:2379", "example:2379 myexample:2379"),
            ("*.example", "etcd.example:2379 a.etcd.example:2379", "example:2379 myexample:2379"),
            ("etcd.example:2379", "etcd.example:2379 a.etcd.example:2379", "etcd.example:2380"),
            (".example:2379,*.example:2380", "etcd.example:2379 etcd.example:2380", "etcd.example:80 example:2379"),
            ("etcd.example:", "etcd.example:2379", "example:2379"),
            ("etcd.example:x,:2379,,etcd*,*.,[::1]", "", "etcd.example:2379 etcd:2379"),
            ("10.0.0.1", "10.0.0.1:2379 [::ffff:10.0.0.1]:2379", "10.0.0.2:2379 etcd10.0.0.1:2379"),
            ("10.0.0.1:2379", "10.0.0.1:2379", "10.0.0.1:2380"),
            ("10.1.0.0/16", "10.1.2.3:2379 [::ffff:10.1.2.3]:1", "10.2.0.1:2379 etcd.example:2379"),
            ("10.1.2.3/16,10.2.0.0/33,0.0.0.0/x", "10.1.200.3:2379", "10.2.0.0:2379 10.3.0.1:2379"),
            ("0.0.0.0/0", "10.1.2.3:2379", "[2001:db8::1]:2379"),
            ("2001:db8::/33", "[2001:db8::1]:2379", "[2001:db8:8000::1]:2379 10.0.0.1:2379"),
            ("2001:db8::1", "[2001:db8::1]:2379 [2001:DB8:0::1]:1", "[2001:db8::2]:2379"),
            ("[2001:db8::1]:2379", "[2001:db8::1]:2379", "[2001:db8::1]:2380"),
            ("[2001:db8::1]", "", "[2001:db8::1]:2379"),
            ("", "", "etcd.example:2379 10.0.0.1:2379"),
        ];
        for (text, direct, proxied) in table {
            let exceptions = NoProxy::parse(text);
            let is_direct = |authority: &str| {
                let (host, port) = authority.rsplit_once(':').expect("a port");
                let host = host.trim_start_matches('[').trim_end_matches(']');
                exceptions.matches(host, port.parse().expect("a number"))
            };
            for (authorities, expected) in [(direct, true), (proxied, false)] {
                for authority in authorities.split_whitespace() {
                    assert_eq!(is_direct(authority), expected, "NO_PROXY='{text}' and {authority}");
                }
            }
        }
    }

    #[test]
    fn a_head_is_read_to_its_end_and_no_further() {
        for (head, bytes) in
            [("", 4), ("HTTP/1.1 200 OK", 4), ("OK\r", 3), ("OK\r\n", 2), ("OK\r\n\r", 1), ("\r\nA: b", 4)]
        {
            assert_eq!(min_remaining(head.as_bytes()), bytes, "{head:?}");
        }
    }
}

//! HTTP proxies: which endpoints are reached through one, and how it is addressed.

use std::env;
use std::net::IpAddr;
use std::sync::Arc;

use super::no_proxy::NoProxy;
use super::url::{Address, Origin, Scheme, Url};
use crate::common::credentials::Credentials;
use crate::common::error::{Error, Result};
use crate::common::redacted_url::without_userinfo;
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
    pub fn from_url(url: Option<&str>) -> Result<ProxySetting> {
        let Some(url) = url else { return Ok(ProxySetting::None) };
        if ["https://", "socks4://", "socks4a://", "socks5://", "socks5h://"].iter().any(|other| url.starts_with(other))
        {
            let shown = without_userinfo(url);
            let why = format_args!("'{shown}': a proxy is reached by http alone; write it as http://host:port");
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
                Proxies { plain: proxy.clone(), encrypted: proxy, exceptions: NoProxy::default() }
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
        // The first well-formed value wins. If all are malformed, requests must fail rather than bypass the proxy.
        let proxy = |name: &str| {
            let candidates: Vec<Proxy> =
                [name, "ALL_PROXY"].into_iter().filter_map(lookup).map(|url| Proxy::parse(&url)).collect();
            let usable = candidates.iter().position(|proxy| !matches!(proxy, Proxy::Malformed(_))).unwrap_or_default();
            candidates.into_iter().nth(usable)
        };
        Proxies {
            plain: proxy("HTTP_PROXY"),
            encrypted: proxy("HTTPS_PROXY"),
            exceptions: NoProxy::parse(&lookup("NO_PROXY").unwrap_or_default()),
        }
    }

    /// The credentials of all proxies.
    pub fn credentials(&self) -> impl Iterator<Item = &Credentials> {
        [&self.plain, &self.encrypted].into_iter().flatten().filter_map(|proxy| match proxy {
            Proxy::Http(via) => via.credentials.as_ref(),
            Proxy::Unsupported(_) | Proxy::Malformed(_) => None,
        })
    }

    /// Returns the proxy for `origin`, if any. Loopback is never proxied, as in Go.
    pub fn via(&self, origin: &Origin) -> Result<Option<Via>> {
        let proxy = if origin.scheme.is_encrypted() { &self.encrypted } else { &self.plain };
        let (Some(proxy), Address::Tcp { host, port }) = (proxy, &origin.address) else { return Ok(None) };
        if is_loopback(host) || self.exceptions.matches(host, *port) {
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
            (&[("HTTP_PROXY", ""), ("http_proxy", "http://b:1")], plain, proxied("http://b:1")),
            (&[("HTTP_PROXY", "a:1")], plain, proxied("http://a:1")),
            (&[("HTTP_PROXY", "http://u:p@a")], plain, proxied("http://a:80")),
            (&[("HTTP_PROXY", "http://a:1")], encrypted, Ok(None)),
            (&[("https_proxy", "http://a:1")], encrypted, proxied("http://a:1")),
            (&[("https_proxy", "http://a:1")], plain, Ok(None)),
            (&[("ALL_PROXY", "http://a:1"), ("HTTP_PROXY", "nonsense!")], plain, proxied("http://a:1")),
            (&[("HTTP_PROXY", "http://a:1"), ("NO_PROXY", ""), ("no_proxy", "etcd.example")], plain, Ok(None)),
            (&[("HTTP_PROXY", "http://a:1"), ("NO_PROXY", "etcd.example:80")], plain, proxied("http://a:1")),
            (&[("HTTP_PROXY", "http://a:1"), ("NO_PROXY", "*")], "http://10.0.0.1:2379", Ok(None)),
            (&[("HTTP_PROXY", "http://a:1"), ("REQUEST_METHOD", "GET")], plain, Ok(None)),
        ] {
            assert_eq!(via(variables, endpoint), expected, "{variables:?}: {endpoint}");
        }
        for malformed in ["http://bob:pa/secret@a:1", "http://a:99999", "nonsense!"] {
            let refused = via(&[("HTTP_PROXY", malformed)], plain).expect_err("no way past it");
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
}

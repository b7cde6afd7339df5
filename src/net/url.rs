//! The base URL of an endpoint, parsed once.

use std::borrow::Cow;
use std::fmt;
use std::net::{Ipv4Addr, Ipv6Addr};
use std::sync::Arc;

use http::uri::{Authority, Uri};

use crate::common::percent;
use crate::common::redacted_url::without_userinfo;
use crate::common::secrets::Credentials;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Scheme {
    Http,
    Https,
    Unix,
    Unixs,
}

impl Scheme {
    fn parse(text: &str) -> Option<Scheme> {
        [Scheme::Http, Scheme::Https, Scheme::Unix, Scheme::Unixs].into_iter().find(|scheme| scheme.name() == text)
    }

    pub fn name(self) -> &'static str {
        match self {
            Scheme::Http => "http",
            Scheme::Https => "https",
            Scheme::Unix => "unix",
            Scheme::Unixs => "unixs",
        }
    }

    pub fn is_encrypted(self) -> bool {
        matches!(self, Scheme::Https | Scheme::Unixs)
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum Address {
    Tcp { host: String, port: u16 },
    Unix { path: String },
}

/// The scheme and address of a server. Connections are pooled, and credentials are kept, per origin.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Origin {
    pub scheme: Scheme,
    pub address: Address,
}

impl fmt::Display for Origin {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.address {
            Address::Tcp { host, port } if host.contains(':') => {
                write!(formatter, "{}://[{}]:{port}", self.scheme.name(), host.replace('%', "%25"))
            }
            Address::Tcp { host, port } => write!(formatter, "{}://{host}:{port}", self.scheme.name()),
            Address::Unix { path } => write!(formatter, "{}://{path}", self.scheme.name()),
        }
    }
}

#[derive(Debug, Clone)]
pub struct Url {
    url: Arc<str>,
    origin: Arc<Origin>,
    host_header: Arc<str>,
    path: String,
    query: Vec<(String, String)>,
    credentials: Option<Credentials>,
    /// Whether the scheme was explicit.
    has_scheme: bool,
}

impl Url {
    /// Parses an endpoint's URL. An unusable URL is rejected here rather than at the first request. The error has the
    /// URL, without credentials, and the reason.
    pub fn parse(text: &str) -> Result<Url, String> {
        Url::parse_with_scheme(text).map_err(|why| format!("'{}': {why}", without_userinfo(text)))
    }

    /// Like `parse`, for a URL from the application or a member, which may omit the scheme. The default is http;
    /// `default_to_https` changes it.
    pub fn parse_lenient(text: &str) -> Result<Url, String> {
        Url::parse_shown_as(text, &without_userinfo(text))
    }

    /// Like `parse_lenient`, for a comma-separated list. A comma in a password splits it, so errors must not show the
    /// fragments.
    pub fn parse_list(urls: &str) -> Result<Vec<Url>, String> {
        let has_userinfo = urls.contains('@');
        let pieces = urls.split(',');
        let shown = |piece: &str| match has_userinfo && !piece.contains('@') {
            true => "one URL of the list".to_owned(),
            false => without_userinfo(piece),
        };
        pieces.map(|piece| Url::parse_shown_as(piece, &shown(piece))).collect()
    }

    fn parse_shown_as(text: &str, shown: &str) -> Result<Url, String> {
        let before_query = text.split('?').next().unwrap_or_default();
        let parsed = match before_query.matches("://").count() {
            0 => Url::parse_without_scheme(text),
            1 => Url::parse_with_scheme(text),
            _ => Err("names several URLs".to_owned()),
        };
        parsed.map_err(|why| {
            let may_be_several = text.contains(|character: char| character == ';' || character.is_whitespace());
            format!("'{shown}': {why}{}", if may_be_several { "; endpoints have commas between" } else { "" })
        })
    }

    fn parse_with_scheme(text: &str) -> Result<Url, String> {
        let (scheme, rest) =
            text.split_once("://").ok_or("has no scheme; write it as https://host:port, or http:// without TLS")?;
        let scheme = Scheme::parse(&scheme.to_ascii_lowercase());
        match scheme.ok_or("the scheme must be http, https, unix or unixs")? {
            scheme @ (Scheme::Unix | Scheme::Unixs) => Url::parse_unix(scheme, rest),
            scheme @ (Scheme::Http | Scheme::Https) => Url::parse_tcp(scheme, rest),
        }
    }

    /// Requires `host:port`, because a single word is more likely a mistake.
    fn parse_without_scheme(text: &str) -> Result<Url, String> {
        let before_colon = text.split(':').next().unwrap_or_default();
        if Scheme::parse(before_colon).is_some() {
            return Err("has no // after its scheme; write it as https://host:port or unix:///path/to/socket".into());
        }
        if text.contains('@') {
            return Err("has no scheme; write it as https://host:port, or http:// without TLS".into());
        }
        let endpoint = Url::parse_tcp(Scheme::Http, text)?;
        match port_suffix(&endpoint.host_header).is_empty() {
            true => {
                Err("has neither scheme nor port; write it as https://host:port, http://host:port or host:port".into())
            }
            false => Ok(Url { has_scheme: false, ..endpoint }),
        }
    }

    fn parse_unix(scheme: Scheme, path: &str) -> Result<Url, String> {
        if path.is_empty() || path.contains('\0') {
            return Err("has no socket path; write it as unix:///path/to/socket".into());
        }
        // The path appears in messages, so it must not hold a password.
        let user = path.split('/').next().and_then(|first| first.split_once('@'));
        if user.is_some_and(|(user, _)| user.contains(':')) {
            return Err("has a user name, which «etcd_config_set_credentials» takes for a socket".into());
        }
        let origin = Origin { scheme, address: Address::Unix { path: absolute_socket_path(path) } };
        Ok(Url {
            url: format!("{}://{path}", scheme.name()).into(),
            origin: Arc::new(origin),
            host_header: "localhost".into(),
            path: String::new(),
            query: Vec::new(),
            credentials: None,
            has_scheme: true,
        })
    }

    fn parse_tcp(scheme: Scheme, rest: &str) -> Result<Url, String> {
        let rest = &*without_brackets_around_ipv4(rest);
        let (zone, without_zone) = split_zone(rest).unzip();
        let url = format!("{}://{}", scheme.name(), without_zone.as_deref().unwrap_or(rest));
        let uri: Uri = url.parse().map_err(|error| format!("is not a URL ({error}); write it as http://host:port"))?;
        let authority = uri.authority().ok_or("has no host")?;
        let (userinfo, host_header) = split_userinfo(authority);
        let host = authority.host().trim_start_matches('[').trim_end_matches(']');
        if host.is_empty() {
            return Err("has no host; write it as http://host:port".into());
        }
        if rest.contains('#') {
            return Err("has a fragment, which means nothing here".into());
        }
        if !host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._~:".contains(&byte)) {
            return Err("has characters in its host that no host name has".into());
        }
        if authority.host().starts_with('[') && host.parse::<Ipv6Addr>().is_err() {
            return Err("has brackets around what is no IPv6 address".into());
        }
        let port = port_of(authority, host_header, scheme, rest.contains('@'))?;
        let (host, shown_host) = match zone {
            Some(zone) => (format!("{host}%{zone}"), host_header.replacen(']', &format!("%25{zone}]"), 1)),
            None => (host.to_owned(), host_header.to_owned()),
        };
        let shown_path = uri.path().trim_end_matches('/');
        let query = uri.query().map(percent::parse_form).unwrap_or_default();
        let shown_query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
        Ok(Url {
            url: format!("{}://{shown_host}{shown_path}{shown_query}", scheme.name()).into(),
            origin: Arc::new(Origin { scheme, address: Address::Tcp { host, port } }),
            host_header: host_header.into(),
            path: clean_path(uri.path()),
            query,
            credentials: userinfo.map(credentials_of),
            has_scheme: true,
        })
    }

    /// The URL as it was given, without credentials: for messages, logs and `etcd_client_endpoints`.
    pub fn url(&self) -> &str {
        &self.url
    }

    pub fn shared_url(&self) -> &Arc<str> {
        &self.url
    }

    pub fn origin(&self) -> &Arc<Origin> {
        &self.origin
    }

    pub fn host_header(&self) -> &Arc<str> {
        &self.host_header
    }

    /// The user name and password from the URL itself.
    pub fn own_credentials(&self) -> Option<&Credentials> {
        self.credentials.as_ref()
    }

    /// The same endpoint with credentials of its own.
    pub fn with_own_credentials(mut self, credentials: Option<Credentials>) -> Url {
        self.credentials = credentials;
        self
    }

    pub fn has_scheme(&self) -> bool {
        self.has_scheme
    }

    /// Switches to https if the URL had no scheme.
    pub fn default_to_https(self) -> Url {
        if self.has_scheme {
            return self;
        }
        let origin = Origin { scheme: Scheme::Https, address: self.origin.address.clone() };
        let url = self.url.replacen(Scheme::Http.name(), Scheme::Https.name(), 1).into();
        Url { url, origin: Arc::new(origin), has_scheme: true, ..self }
    }

    /// Returns an error text if the URL ends in the API's path, which requests with `keys_prefix` would add again.
    pub fn api_path_error(&self, keys_prefix: &str) -> Option<String> {
        let api = match self.path.as_str() {
            path if path.ends_with("/v2/keys") && keys_prefix.starts_with("/v2") => "/v2/keys",
            "/v2" if keys_prefix.starts_with("/v2") => "/v2",
            "/v3" => "/v3",
            _ => return None,
        };
        let corrected = self.url.rsplit_once(api).map_or("", |(before, _)| before);
        // Do not suggest http for a URL without a scheme, which may mean https.
        let as_written = |url: &str| url.strip_prefix("http://").filter(|_| !self.has_scheme).unwrap_or(url).to_owned();
        let (url, corrected) = (as_written(&self.url), as_written(corrected));
        Some(format!("'{url}': ends in {api}, which the library adds by itself; write it as {corrected}"))
    }

    pub fn has_path_or_query(&self) -> bool {
        !self.path.is_empty() || !self.query.is_empty()
    }

    /// The most by which its path and query lengthen the target of a request.
    pub fn added_bytes(&self) -> usize {
        if self.has_path_or_query() { self.path_and_query("/", "").len() - 1 } else { 0 }
    }

    /// Whether both URLs name the same endpoint, however they are spelled.
    pub fn is_same_endpoint(&self, other: &Url) -> bool {
        (&self.origin, &self.path, &self.query) == (&other.origin, &other.path, &other.query)
    }

    /// Builds the request target. Prepends the endpoint's path and merges its query into the request's, as Go does.
    pub fn path_and_query(&self, path: &str, query: &str) -> String {
        let merged;
        let query = if self.query.is_empty() {
            query
        } else {
            merged = self.merged_query(query);
            &merged
        };
        let mut target = String::with_capacity(self.path.len() + path.len() + query.len() + 2);
        target.push_str(&self.path);
        target.push_str(path);
        if target.is_empty() {
            target.push('/');
        }
        if !query.is_empty() {
            target.push('?');
            target.push_str(query);
        }
        target
    }

    fn merged_query(&self, query: &str) -> String {
        let mut pairs = percent::parse_form(query);
        let own = self.query.iter().filter(|(name, _)| !pairs.iter().any(|(taken, _)| taken == name));
        let own: Vec<_> = own.cloned().collect();
        pairs.extend(own);
        let mut merged = String::new();
        percent::push_form(
            &mut merged,
            pairs.iter().map(|(name, value)| (name.as_str(), value.as_str().into())).collect(),
        );
        merged
    }
}

/// Older etcdctl accepts `[127.0.0.1]:2379`, and many instructions for backups write it so.
fn without_brackets_around_ipv4(rest: &str) -> Cow<'_, str> {
    let bracketed = rest.strip_prefix('[').and_then(|rest| rest.split_once(']'));
    let is_ipv4 = |(host, after): &(&str, &str)| {
        host.parse::<Ipv4Addr>().is_ok() && (after.is_empty() || after.starts_with([':', '/', '?']))
    };
    bracketed.filter(is_ipv4).map_or(rest.into(), |(host, after)| format!("{host}{after}").into())
}

/// Splits off an IPv6 zone, written `[fe80::1%25eth0]` (RFC 6874) or, commonly, `[fe80::1%eth0]`. Returns the zone and
/// the URL without it, which the server gets.
fn split_zone(rest: &str) -> Option<(&str, String)> {
    let (before, bracketed) = rest.split_once('[')?;
    let (inside, after) = bracketed.split_once(']')?;
    let (address, zone) = inside.split_once('%')?;
    let zone = zone.strip_prefix("25").filter(|zone| !zone.is_empty()).unwrap_or(zone);
    let is_name = !zone.is_empty() && zone.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._~".contains(&byte));
    (is_name && address.parse::<Ipv6Addr>().is_ok()).then(|| (zone, format!("{before}[{address}]{after}")))
}

/// Normalises the endpoint's path as Go does when it joins paths: decodes it, resolves `.`, `..` and empty segments,
/// and encodes it again.
fn clean_path(path: &str) -> String {
    let decoded = percent::decode(path);
    let mut segments = Vec::new();
    for segment in decoded.split('/') {
        match segment {
            "" | "." => {}
            ".." => drop(segments.pop()),
            name => segments.push(name),
        }
    }
    let mut clean = String::with_capacity(path.len());
    for segment in segments {
        clean.push('/');
        percent::push_path(&mut clean, segment);
    }
    clean
}

fn split_userinfo(authority: &Authority) -> (Option<&str>, &str) {
    match authority.as_str().rsplit_once('@') {
        Some((userinfo, host)) => (Some(userinfo), host),
        None => (None, authority.as_str()),
    }
}

/// Returns the colon and the port, or an empty string.
fn port_suffix(host_header: &str) -> &str {
    let after_brackets = host_header.rsplit_once(']').map_or(host_header, |(_, after)| after);
    after_brackets.find(':').and_then(|colon| after_brackets.get(colon..)).unwrap_or_default()
}

fn port_of(authority: &Authority, host_header: &str, scheme: Scheme, may_have_password: bool) -> Result<u16, String> {
    match (authority.port_u16(), !port_suffix(host_header).is_empty()) {
        (Some(0), _) => Err("port 0 cannot be connected to".into()),
        (Some(port), _) => Ok(port),
        (None, true) => {
            // These characters end the authority early, so that the start of a password is taken for the port.
            let hint = if may_have_password { "; in a password '/' is written %2F, '?' %3F and '#' %23" } else { "" };
            Err(format!("the port must be a number from 1 to 65535{hint}"))
        }
        (None, false) => Ok(if scheme == Scheme::Https { 443 } else { 80 }),
    }
}

fn credentials_of(userinfo: &str) -> Credentials {
    let (username, password) = userinfo.split_once(':').unwrap_or((userinfo, ""));
    Credentials::new(&percent::decode(username), &percent::decode(password))
}

/// Makes a path independent of the working directory, unless it would then be too long for a socket's address.
fn absolute_socket_path(path: &str) -> String {
    const MAX_LEN: usize = if cfg!(target_os = "linux") { 107 } else { 103 };
    let is_relative = cfg!(unix) && !path.starts_with('/');
    let absolute = is_relative.then(|| std::path::absolute(path).ok()?.into_os_string().into_string().ok()).flatten();
    absolute.filter(|absolute| absolute.len() <= MAX_LEN).unwrap_or_else(|| path.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refusal(text: &str) -> String {
        Url::parse(text).expect_err(text)
    }

    #[test]
    fn what_cannot_work_is_refused_at_once_and_named() {
        for text in [
            "",
            "localhost:2379",
            "ftp://x",
            "http://",
            "http://:2379",
            "http://h:99999",
            "http://h:0",
            "http://%zz",
            "http://a b",
            "unix://",
            "http://[::1",
            "http://[::g]:1",
            "http://[zz]",
            "http://*",
            "http://h#f",
        ] {
            assert!(refusal(text).starts_with(&format!("'{text}': ")), "{text}");
        }
    }

    #[test]
    fn whoever_gives_an_endpoint_may_leave_the_scheme_out() {
        for text in ["localhost:2379", "127.0.0.1:2379", "[::1]:2379", "etcd.example:2379", "etcd.example:2379/path"] {
            let plain = Url::parse_lenient(text).expect(text);
            assert_eq!(plain.url(), format!("http://{text}"));
            assert_eq!(plain.origin().to_string(), format!("http://{}", text.trim_end_matches("/path")));
            let encrypted = plain.default_to_https();
            assert_eq!(encrypted.url(), format!("https://{text}"));
            assert!(encrypted.origin().scheme.is_encrypted());
        }
        let explicit = Url::parse_lenient("http://localhost:2379").expect("valid").default_to_https();
        assert_eq!(explicit.url(), "http://localhost:2379");
    }

    #[test]
    fn what_is_no_list_of_endpoints_is_refused_with_the_right_spelling() {
        for (text, advice) in [
            ("", "http://host:port"),
            ("localhost", "host:port"),
            (":2379", "http://host:port"),
            ("http:/a:1", "https://host:port"),
            ("unix:/tmp/a", "unix:///path"),
            ("bob:secret@a:1", "https://host:port"),
            ("a:x", "port must be a number"),
            ("http://bob:se/cret@a:1", "written %2F"),
            ("a:1;b:1", "commas between"),
            ("a:1 b:1", "commas between"),
            ("http://a:1;http://b:1", "commas between"),
            ("http://a:1/;http://b:1/", "commas between"),
            ("http://a:1 http://b:1", "commas between"),
            ("http://a:1; b:1", "commas between"),
        ] {
            let refused = Url::parse_list(text).expect_err(text);
            assert!(refused.contains(advice) && !refused.contains("secret"), "{text}: {refused}");
        }
        assert_eq!(Url::parse_list("a:1,https://b:1").expect("two").len(), 2);
        assert!(
            Url::parse_list("http://u:12,secret@a:1").is_err(),
            "a comma in a password makes no endpoint of its piece"
        );
    }

    #[test]
    fn the_path_of_the_api_belongs_to_no_endpoint_that_gets_it_with_each_request() {
        for (path, prefix, api) in [
            ("/v2/keys", "/v2/keys", "/v2/keys"),
            ("/v2/keys/", "/v2/keys", "/v2/keys"),
            ("/etcd/v2/keys", "/v2/keys", "/v2/keys"),
            ("/v2/", "/v2/keys", "/v2"),
            ("/v3", "/v2/keys", "/v3"),
        ] {
            let endpoint = Url::parse(&format!("http://u:p@h:1{path}")).expect(path);
            let corrected = format!("http://h:1{}", path.trim_end_matches('/').trim_end_matches(api));
            let why = endpoint.api_path_error(prefix).expect(path);
            assert!(why.ends_with(&format!("write it as {corrected}")), "{why}");
        }
        for (path, prefix) in
            [("", "/v2/keys"), ("/etcd", "/v2/keys"), ("/etcd/v2", "/v2/keys"), ("/v2/keys", ""), ("/v2", "/keys")]
        {
            let endpoint = Url::parse(&format!("http://h:1{path}")).expect(path);
            assert_eq!(endpoint.api_path_error(prefix), None, "{path} with {prefix}");
        }
    }

    #[test]
    fn credentials_in_a_url_never_show() {
        let endpoint = Url::parse("http://bob:s%40cret@127.0.0.1:2379").expect("valid");
        assert_eq!(endpoint.url(), "http://127.0.0.1:2379");
        assert_eq!(endpoint.own_credentials(), Some(&Credentials::new("bob", "s@cret")));
        assert!(!format!("{endpoint:?}").contains("cret"));
        assert!(!refusal("ftp://bob:secret@host").contains("secret"));
    }

    #[test]
    fn host_port_and_path_are_kept() {
        let endpoint = Url::parse("http://[::1]:2379/pfx/").expect("valid");
        assert_eq!(endpoint.origin().to_string(), "http://[::1]:2379");
        assert_eq!(&**endpoint.host_header(), "[::1]:2379");
        assert_eq!(endpoint.path_and_query("/v2/keys/a", ""), "/pfx/v2/keys/a");
        assert_eq!(Url::parse("https://h").expect("valid").origin().to_string(), "https://h:443");
    }

    #[test]
    fn an_address_may_have_the_interface_that_leads_there() {
        for text in ["http://[fe80::1%25eth0.1]:2379/pfx", "http://[fe80::1%eth0.1]:2379/pfx"] {
            let endpoint = Url::parse(text).expect(text);
            assert_eq!(endpoint.url(), "http://[fe80::1%25eth0.1]:2379/pfx");
            assert_eq!(endpoint.origin().to_string(), "http://[fe80::1%25eth0.1]:2379");
            assert_eq!(endpoint.origin().address, Address::Tcp { host: "fe80::1%eth0.1".into(), port: 2379 });
            assert_eq!(&**endpoint.host_header(), "[fe80::1]:2379", "no other machine knows it");
        }
        for text in ["http://[fe80::1%]:1", "http://[::g%25lo]:1", "http://[fe80::1%25a b]:1", "http://a%25lo:1"] {
            refusal(text);
        }
    }

    #[test]
    fn the_path_of_an_endpoint_is_cleaned_as_in_go() {
        let cases = [("//a//b/", "/a/b"), ("/a/./b/../c", "/a/c"), ("/../a", "/a"), ("/x%20y%2Fz%21", "/x%20y/z%21")];
        for (path, clean) in cases {
            let endpoint = Url::parse(&format!("http://h:1{path}")).expect(path);
            assert_eq!(endpoint.path_and_query("/v2/keys/a", ""), format!("{clean}/v2/keys/a"), "{path}");
            assert_eq!(endpoint.url(), format!("http://h:1{}", path.trim_end_matches('/')));
        }
    }

    #[test]
    fn the_query_of_an_endpoint_is_merged_as_in_go() {
        let endpoint = Url::parse("http://h/pfx/?x=1&recursive=true").expect("valid");
        assert_eq!(endpoint.path_and_query("/v2/keys/a", ""), "/pfx/v2/keys/a?recursive=true&x=1");
        assert_eq!(endpoint.path_and_query("/v2/keys/a", "recursive=false"), "/pfx/v2/keys/a?recursive=false&x=1");
    }

    #[test]
    fn a_unix_endpoint_is_a_path() {
        let endpoint = Url::parse("unix:///run/etcd.sock").expect("valid");
        assert_eq!(endpoint.origin().address, Address::Unix { path: "/run/etcd.sock".into() });
        assert_eq!(endpoint.url(), "unix:///run/etcd.sock");
    }
}

//! A member of a cluster. Its peer URLs are validated before they are sent, as by Go's `types.NewURLs`, because a bad
//! one can cost a cluster its quorum.

use crate::common::error::{Error, Result};
use crate::common::redacted_url::without_userinfo;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Member {
    /// In hexadecimal.
    pub id: String,
    /// Empty for a member that was added and has never started.
    pub name: String,
    pub peer_urls: Vec<String>,
    /// Empty for a member that was added and has never started.
    pub client_urls: Vec<String>,
    /// Always false over v2.
    pub is_learner: bool,
}

/// Parses a hexadecimal id.
pub fn parse_id(id: &str) -> Option<u64> {
    let digits = id.bytes().all(|byte| byte.is_ascii_hexdigit()).then_some(id);
    u64::from_str_radix(digits?, 16).ok()
}

/// Validates the URLs and returns them trimmed and sorted.
pub fn canonical_peer_urls<'a>(argument: &str, urls: impl IntoIterator<Item = &'a str>) -> Result<Vec<String>> {
    let parsed: Result<Vec<String>, String> = urls.into_iter().map(parse).collect();
    let mut list = parsed.map_err(|why| Error::invalid_argument(argument, why))?;
    if list.is_empty() {
        return Err(Error::invalid_argument(argument, "no valid URLs given"));
    }
    list.sort_unstable();
    Ok(list)
}

fn parse(text: &str) -> Result<String, String> {
    let text = text.trim();
    let shown = without_userinfo(text);
    let (scheme, rest) = split_scheme(text);
    if !matches!(&*scheme, "http" | "https" | "unix" | "unixs") {
        return Err(format!("URL scheme must be http, https, unix, or unixs: {shown}"));
    }
    let rest = rest.strip_prefix("//").unwrap_or_default();
    let (host, path) = rest.split_at(rest.find(['/', '?', '#']).unwrap_or(rest.len()));
    // Go accepts these, but the password would appear in every member list.
    if host.contains('@') || host.contains("%40") {
        return Err("URL must not contain a user name or password".to_owned());
    }
    let invalid_address = || format!("URL address does not have the form \"host:port\": {shown}");
    let (name, port) = split_host_port(host).ok_or_else(invalid_address)?;
    let is_plain = |byte: u8| byte.is_ascii_graphic() && !br#""<>\^`{|}"#.contains(&byte);
    if !port.bytes().all(|byte| byte.is_ascii_digit()) || !name.bytes().all(is_plain) {
        return Err(invalid_address());
    }
    match path {
        "" => Ok(format!("{scheme}://{host}")),
        path if path.starts_with('/') => Err(format!("URL must not contain a path: {shown}")),
        _ => Err(format!("URL must not contain a query or fragment: {shown}")),
    }
}

/// Returns the scheme in lower case (empty if there is none) and the text after its colon.
fn split_scheme(text: &str) -> (String, &str) {
    match text.split_once(':') {
        Some((scheme, rest)) => (scheme.to_ascii_lowercase(), rest),
        None => (String::new(), text),
    }
}

/// Like Go's `net.SplitHostPort`: the host or port may be empty, and an IPv6 address needs brackets.
fn split_host_port(host: &str) -> Option<(&str, &str)> {
    let (name, port) = host.rsplit_once(':')?;
    let inner = match name.strip_prefix('[') {
        Some(bracketed) => bracketed.strip_suffix(']')?,
        None if name.contains(':') => return None,
        None => name,
    };
    (!inner.contains(['[', ']'])).then_some((inner, port))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn good_urls_are_trimmed_and_sorted_as_in_go() {
        let urls = [" http://b:2380\n", "HTTPS://[::1]:2380", "http://a:2380", "unix://localhost:1", "http://:1"];
        let sorted = ["http://:1", "http://a:2380", "http://b:2380", "https://[::1]:2380", "unix://localhost:1"];
        assert_eq!(canonical_peer_urls("peer_urls", urls).expect("good"), sorted);
    }

    #[test]
    fn bad_urls_are_refused_with_the_words_of_go() {
        let scheme = "URL scheme must be http, https, unix, or unixs: ";
        let address = "URL address does not have the form \"host:port\": ";
        let path = "URL must not contain a path: ";
        for (url, message) in [
            ("", scheme),
            ("localhost:2380", scheme),
            ("ftp://127.0.0.1:2380", scheme),
            ("://127.0.0.1:2380", scheme),
            ("http://127.0.0.1", address),
            ("http://", address),
            ("http:127.0.0.1:2380", address),
            ("http://::1:2380", address),
            ("http://[::1]", address),
            ("http://[::1:2380", address),
            ("http://a b:1", address),
            ("http://127.0.0.1:2380/", path),
            ("http://127.0.0.1:2380/path", path),
        ] {
            let error = canonical_peer_urls("peer_url", [url]).expect_err(url);
            assert_eq!(error.message(), format!("peer_url: {message}{url}"));
        }
        assert_eq!(canonical_peer_urls("peer_urls", []).expect_err("none").message(), "peer_urls: no valid URLs given");
    }

    #[test]
    fn what_go_would_send_on_is_refused_without_showing_a_password() {
        let urls = [
            "http://zoe:hush@127.0.0.1:2380",
            "zoe:hush@127.0.0.1:2380",
            "http:zoe:hush@127.0.0.1:2380",
            "http://zoe:hush",
        ];
        for url in
            urls.into_iter().chain(["http://127.0.0.1:2380?x=1", "http://127.0.0.1:2380#x", "http://127.0.0.1:http"])
        {
            let error = canonical_peer_urls("peer_url", [url]).expect_err(url);
            assert!(!error.message().contains("hush"), "{error}");
        }
    }
}

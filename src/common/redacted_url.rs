//! Formats possibly malformed URLs for messages. Keeps the mistake visible, but removes anything that may be a user
//! name or password.

use super::error;

/// Replaces a port that is not a port number.
const REDACTED_PORT: &str = ":...";

/// Returns `text`, or `...` if part of it may be a private key: a long run of mixed-case base64. URLs and names have no
/// such runs.
pub fn redact_private_key(text: &str) -> &str {
    let is_plausible = |piece: &str| {
        let has = |kind: fn(&u8) -> bool| piece.bytes().any(|byte| kind(&byte));
        piece.len() >= 24 && has(u8::is_ascii_uppercase) && has(u8::is_ascii_lowercase)
    };
    // In a URL a slash separates path segments, so it does not count as base64.
    let is_url = text.contains("://");
    let is_base64 = |letter: char| letter.is_ascii_alphanumeric() || letter == '+' || (letter == '/' && !is_url);
    if text.split(|letter| !is_base64(letter)).any(is_plausible) { "..." } else { text }
}

/// Removes everything between the scheme and the last `@`, because it may be a password. Without an `@` the host may
/// have been left out, which puts the password in the port's position, so an implausible port is removed too.
pub fn without_userinfo(text: &str) -> String {
    let text = redact_private_key(text);
    let (scheme, rest) = text.split_at(scheme_length(text));
    if let Some((_, host)) = rest.rsplit_once('@') {
        return format!("{scheme}{host}");
    }
    let (authority, path) = rest.split_at(rest.find(['/', '?', '#']).unwrap_or(rest.len()));
    // If the `@` was percent-encoded too, the user name and password appear as part of the host.
    let host = authority.rsplit_once("%40").map_or(authority, |(_, host)| host);
    match host.split_once(':') {
        Some((name, port)) if !resembles_port(port) && !resembles_ipv6(host) => {
            format!("{scheme}{name}{REDACTED_PORT}")
        }
        _ => format!("{scheme}{host}{path}"),
    }
}

/// Redacts and joins several URLs, such as those that a member advertises.
pub fn list(urls: &[String]) -> String {
    error::short_list(&urls.iter().map(|url| without_userinfo(url)).collect::<Vec<_>>(), ", ")
}

/// The length of the scheme with its colon and slashes, or 0 if there is none. A `://` in a password does not count.
fn scheme_length(text: &str) -> usize {
    let Some((scheme, rest)) = text.split_once(':') else { return 0 };
    let is_known = ["http", "https", "unix", "unixs"].iter().any(|known| scheme.trim().eq_ignore_ascii_case(known));
    let is_plausible =
        scheme.len() < 8 && scheme.bytes().all(|byte| byte.is_ascii_alphanumeric()) && rest.starts_with("//");
    match is_known || is_plausible {
        true => text.len() - rest.trim_start_matches('/').len(),
        false => 0,
    }
}

/// Also accepts five-digit numbers that are out of range.
fn resembles_port(text: &str) -> bool {
    text.len() <= 5 && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Also accepts missing brackets, and invalid characters between brackets.
fn resembles_ipv6(host: &str) -> bool {
    let bracketed = host.strip_prefix('[').and_then(|host| host.split_once(']'));
    match bracketed {
        Some((_, port)) => port.strip_prefix(':').is_none_or(resembles_port),
        None => {
            host.matches(':').count() > 1 && host.bytes().all(|byte| byte.is_ascii_hexdigit() || b"[:.".contains(&byte))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_may_be_a_user_or_a_password_does_not_show() {
        for (url, shown) in [
            ("http://bob:hush@h:port", "http://h:port"),
            ("http://bob:hu@sh@h", "http://h"),
            ("http://bob:hu/sh?@h:x", "http://h:x"),
            ("bob:hush@h:1", "h:1"),
            ("bob:hush://x@h", "h"),
            ("http:/bob:hush@h", "http:/h"),
            ("HTTP:bob:hush@h", "HTTP:h"),
            ("http://bob:hush", "http://bob:..."),
            ("http://bob:hush/x", "http://bob:..."),
            ("http://bob:123456", "http://bob:..."),
            ("bob:hush", "bob:..."),
            ("http://bob:hush%40h:1", "http://h:1"),
            ("http://bob%3Ahush%40h:1/x", "http://h:1/x"),
            ("unix://bob:hush@/run/x", "unix:///run/x"),
        ] {
            assert_eq!(without_userinfo(url), shown, "{url}");
        }
    }

    #[test]
    fn a_key_in_place_of_a_url_does_not_show() {
        let key = "MC4CAQAwBQYDK2VwBCIEIN1FWzvRq8h3cVhQyRBO0XnZ9mZb4uRk5rZ3b0cO7n3a";
        assert_eq!(without_userinfo(key), "...");
        assert_eq!(without_userinfo(&format!("key: {key}\n{key}==")), "...");
        let name = "a-very-long-name-of-a-machine-in-a-cluster-number-17";
        assert_eq!(without_userinfo(name), name);
    }

    #[test]
    fn everything_else_shows() {
        for url in [
            "",
            "h",
            "localhost:2379",
            "http://h:99999",
            "http://[::1]:2379/x",
            "http://[::1",
            "http://::1:2379",
            "http://[::g]:1",
            "http://[zz]",
            "http://a b",
            "http://%zz",
            "ftp://h/a:b",
            "unix:///run/a:b",
            "unix:///Users/Somebody/Library/etcd",
            "http://h#f",
            "http:127.0.0.1:2380",
        ] {
            assert_eq!(without_userinfo(url), url);
        }
    }
}

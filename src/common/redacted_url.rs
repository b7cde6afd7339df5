//! A URL as a message about it shows it: with what is wrong with it, and without what may be a user name or a password.

use super::short_list;

/// What takes the place of a port that is none.
const HIDDEN: &str = ":...";

/// What a message repeats of a text that is neither a URL nor a name: nothing, where a piece of it may be one of a key. Names have no so
/// long pieces of large and small letters.
pub fn unless_a_key(text: &str) -> &str {
    let may_be_one = |piece: &str| {
        let has = |kind: fn(&u8) -> bool| piece.bytes().any(|byte| kind(&byte));
        piece.len() >= 24 && has(u8::is_ascii_uppercase) && has(u8::is_ascii_lowercase)
    };
    // A path has slashes too.
    let is_url = text.contains("://");
    let is_of_base64 = |letter: char| letter.is_ascii_alphanumeric() || letter == '+' || (letter == '/' && !is_url);
    if text.split(|letter| !is_of_base64(letter)).any(may_be_one) { "..." } else { text }
}

/// Whatever stands before an `@` may be a password. Where there is none, somebody may have forgotten the host, and a password stands
/// where the port belongs.
pub fn without_userinfo(text: &str) -> String {
    let text = unless_a_key(text);
    let (scheme, rest) = text.split_at(length_of_scheme(text));
    if let Some((_, host)) = rest.rsplit_once('@') {
        return format!("{scheme}{host}");
    }
    let (authority, path) = rest.split_at(rest.find(['/', '?', '#']).unwrap_or(rest.len()));
    // Encoded as a whole, it is a host for whoever reads the URL.
    let host = authority.rsplit_once("%40").map_or(authority, |(_, host)| host);
    match host.split_once(':') {
        Some((name, port)) if !is_port(port) && !is_ipv6(host) => format!("{scheme}{name}{HIDDEN}"),
        _ => format!("{scheme}{host}{path}"),
    }
}

/// Several, as a member advertises them.
pub fn list(urls: &[String]) -> String {
    short_list::in_words(&urls.iter().map(|url| without_userinfo(url)).collect::<Vec<_>>(), ", ")
}

/// With its colon and slashes; 0 where there is none. A password may have `://` in it, and is not taken for one.
fn length_of_scheme(text: &str) -> usize {
    let Some((scheme, rest)) = text.split_once(':') else { return 0 };
    let is_known = ["http", "https", "unix", "unixs"].iter().any(|known| scheme.trim().eq_ignore_ascii_case(known));
    let may_be_one =
        scheme.len() < 8 && scheme.bytes().all(|byte| byte.is_ascii_alphanumeric()) && rest.starts_with("//");
    match is_known || may_be_one {
        true => text.len() - rest.trim_start_matches('/').len(),
        false => 0,
    }
}

/// Or nearly one: the number may be too large.
fn is_port(text: &str) -> bool {
    text.len() <= 5 && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Or nearly one: brackets may be missing, and letters wrong.
fn is_ipv6(host: &str) -> bool {
    let is_bracketed = host.strip_prefix('[').and_then(|host| host.split_once(']'));
    match is_bracketed {
        Some((_, port)) => port.strip_prefix(':').is_none_or(is_port),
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

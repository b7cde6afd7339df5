//! Chooses between reqwest and hyper. docs/contributing/dependencies.md has the reasons.

use crate::net::message::{Request, Target};
use crate::net::transport::LARGE_UPLOAD;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Carrier {
    #[default]
    Reqwest,
    Hyper,
}

/// Chooses for one request. `preferred` is the client's setting, and `is_direct` is from `Connector::is_direct`.
///
/// If reqwest is chosen and then cannot open the connection, hyper stands in for it: see `opening.rs`.
pub fn choose(preferred: Carrier, is_direct: bool, request: &Request, target: &Target) -> Carrier {
    // reqwest hides its socket, so the kernel cannot be asked how far an upload has got. And it writes the rest of an
    // abandoned request whenever it next runs. So it gets only what a socket takes at once.
    let is_small = request.body.len().saturating_add(target.path_and_query.len()) as u64 <= LARGE_UPLOAD;
    if preferred == Carrier::Reqwest && is_direct && is_small && is_kept_in_a_url(&target.path_and_query) {
        Carrier::Reqwest
    } else {
        Carrier::Hyper
    }
}

/// reqwest treats a URL as a browser does: it resolves dot segments, even encoded ones, and replaces some characters.
fn is_kept_in_a_url(path_and_query: &str) -> bool {
    let is_kept =
        |byte| matches!(byte, b'!' | b'$'..=b'&' | b'('..=b';' | b'=' | b'?'..=b'Z' | b'_' | b'a'..=b'z' | b'~');
    let is_dots = |segment: &str| {
        segment.starts_with(['.', '%']) && matches!(&*segment.to_ascii_lowercase().replace("%2e", "."), "." | "..")
    };
    let path = path_and_query.split('?').next().unwrap_or_default();
    path_and_query.bytes().fold(true, |all, byte| all & is_kept(byte)) && !path.split('/').any(is_dots)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reqwest_gets_no_target_that_it_would_change() {
        let characters =
            (0..=255).map(char::from).flat_map(|it| [format!("/a{it}b"), format!("/{it}"), format!("/?{it}")]);
        let dots = ["/a/./b", "/a/..", "/a/%2e%2E/b", "/a/.%2e?b"].map(String::from);
        for target in characters.chain(dots).filter(|target| is_kept_in_a_url(target)) {
            let url = format!("http://etcd{target}");
            assert_eq!(reqwest::Url::parse(&url).expect(&url).as_str(), url);
        }
        assert!(is_kept_in_a_url("/v2/keys/.hidden/%C3%A9/a-b_c?prevValue=a+b/../&wait=true"));
    }
}

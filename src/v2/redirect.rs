//! Redirects, followed by us and not by an HTTP library: method and body stay, credentials do not travel.

use std::sync::Arc;

use crate::common::credentials::Credentials;
use crate::common::error::{Error, Result};
use crate::common::redacted_url::without_userinfo;
use crate::common::status::Status;
use crate::net::http1::headers::Name;
use crate::net::message::{HttpResponse, Target};
use crate::net::url::{Origin, Scheme, Url};

/// Go stops here whatever the policy says: 100 requests in all.
const MOST_REDIRECTS: u32 = 99;

pub fn is_redirect(http_status: u16) -> bool {
    (300..400).contains(&http_status)
}

/// Where to go next, after `followed` redirects. `credentials_for` knows which origins may see the credentials.
pub fn next_hop(
    hop: &Target,
    answer: &HttpResponse,
    followed: u32,
    max: u32,
    credentials_for: impl FnOnce(&Origin) -> Option<Credentials>,
) -> Result<Target> {
    let refused = |status: Status, why: String| {
        let text = format!("{}: redirect (HTTP {}) {why}", hop.origin, answer.http_status);
        Err(Error::new(status, text).at(&hop.origin.to_string()).with_http_status(answer.http_status))
    };
    let Some(location) = answer.headers.get(Name::Location) else {
        return refused(Status::BadRedirect, "without a Location header".into());
    };
    if followed >= max.min(MOST_REDIRECTS) {
        return refused(
            Status::TooManyRedirects,
            format!("not followed: too many redirects, {followed} were followed"),
        );
    }
    let shown = String::from_utf8_lossy(location).into_owned();
    let Some(target) = answer.headers.text(Name::Location).and_then(|location| resolve(hop, location)) else {
        return refused(Status::BadRedirect, format!("to '{}', which is not a valid URL", without_userinfo(&shown)));
    };
    if hop.origin.scheme.is_encrypted() && !target.origin.scheme.is_encrypted() {
        return refused(Status::BadRedirect, format!("from {} to plain {} refused", hop.origin, target.origin));
    }
    let credentials = credentials_for(&target.origin);
    Ok(Target { credentials, ..target })
}

/// RFC 3986, section 5: a Location may be a whole URL or any part of one. The result carries no credentials.
fn resolve(hop: &Target, location: &str) -> Option<Target> {
    let location = location.split_once('#').map_or(location, |(before, _)| before);
    if let Some((scheme, _)) = location.split_once("://")
        && !scheme.contains(['/', '?'])
    {
        return absolute(location);
    }
    if location.starts_with("//") {
        return absolute(&format!("{}:{location}", hop.origin.scheme.name()));
    }
    let target = if location.starts_with('/') {
        normalized(location)
    } else {
        let (path, _) = hop.path_and_query.split_once('?').unwrap_or((&hop.path_and_query, ""));
        let directory = path.rsplit_once('/').map_or("", |(directory, _)| directory);
        match location {
            "" => return None,
            query if query.starts_with('?') => format!("{path}{query}"),
            relative if !relative.contains(':') => normalized(&format!("{directory}/{relative}")),
            _ => return None,
        }
    };
    target.parse::<http::Uri>().ok()?;
    Some(Target { path_and_query: target, credentials: None, ..hop.clone() })
}

fn absolute(url: &str) -> Option<Target> {
    let endpoint = Url::parse(url).ok()?;
    if !matches!(endpoint.origin().scheme, Scheme::Http | Scheme::Https) {
        return None;
    }
    let uri: http::Uri = url.parse().ok()?;
    let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    let target = format!("{}{query}", uri.path());
    let origin = Arc::clone(endpoint.origin());
    Some(Target {
        origin,
        host_header: endpoint.host_header().clone(),
        path_and_query: target,
        credentials: None,
        cluster: None,
    })
}

/// Takes `.` and `..` out of a path; what follows `?` stays.
fn normalized(target: &str) -> String {
    let (path, query) = match target.split_once('?') {
        Some((path, query)) => (path, Some(query)),
        None => (target, None),
    };
    let mut segments: Vec<&str> = Vec::new();
    let mut ends_in_directory = true;
    for segment in path.split('/').skip(1) {
        ends_in_directory = matches!(segment, "" | "." | "..");
        match segment {
            "." => {}
            ".." => drop(segments.pop()),
            "" => {}
            name => segments.push(name),
        }
    }
    let mut result = format!("/{}", segments.join("/"));
    if ends_in_directory && !segments.is_empty() {
        result.push('/');
    }
    if let Some(query) = query {
        result.push('?');
        result.push_str(query);
    }
    result
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hop(origin: &str, target: &str) -> Target {
        let endpoint = Url::parse(origin).expect("valid");
        Target {
            origin: endpoint.origin().clone(),
            host_header: endpoint.host_header().clone(),
            path_and_query: target.into(),
            credentials: Some(Credentials::new("u", "p")),
            cluster: None,
        }
    }

    fn follow(origin: &str, location: &str) -> Result<Target> {
        let headers = [(Name::Location, location)].into_iter().collect();
        let answer = HttpResponse { http_status: 307, headers, body: bytes::Bytes::new() };
        next_hop(&hop(origin, "/v2/keys/a/b?x=1"), &answer, 0, 10, |_| None)
    }

    #[test]
    fn locations_are_resolved_as_rfc_3986_says() {
        let cases = [
            ("http://b:1/c?y=2#f", "http://b:1/c?y=2"),
            ("http://b:1", "http://b:1/"),
            ("http://b:1?y=2", "http://b:1/?y=2"),
            ("//b:1?y=2", "http://b:1/?y=2"),
            ("//b:1/c", "http://b:1/c"),
            ("/c", "http://a:1/c"),
            ("c", "http://a:1/v2/keys/a/c"),
            ("../c/./d", "http://a:1/v2/keys/c/d"),
            ("?y=2", "http://a:1/v2/keys/a/b?y=2"),
        ];
        for (location, expected) in cases {
            assert_eq!(follow("http://a:1", location).expect(location).url(), expected, "{location}");
        }
    }

    #[test]
    fn what_is_no_url_is_a_bad_redirect() {
        for location in [":", "", "ftp://b/c", "unix:///tmp/s", "http://b:x/", "mailto:x"] {
            let error = follow("http://a:1", location).expect_err(location);
            assert_eq!(error.status(), Status::BadRedirect, "{location}");
        }
    }

    #[test]
    fn an_encrypted_connection_is_never_left_for_a_plain_one() {
        assert_eq!(follow("https://a:1", "http://a:1/").expect_err("downgrade").status(), Status::BadRedirect);
        assert!(follow("https://a:1", "https://b:1/").is_ok());
    }

    #[test]
    fn credentials_travel_only_where_they_are_allowed() {
        assert!(follow("http://a:1", "http://b:1/").expect("followed").credentials.is_none());
    }
}

//! Resolves redirects. The method and body are kept, and credentials go only to the client's endpoints.

use std::sync::Arc;

use crate::common::error::{Error, Result};
use crate::common::redacted_url::without_userinfo;
use crate::common::secrets::Credentials;
use crate::common::status::Status;
use crate::net::http::headers::Name;
use crate::net::message::{HttpResponse, Target};
use crate::net::url::{Origin, Scheme, Url};

/// Go's limit under any redirect policy: 100 requests in total.
const MAX_REDIRECTS: u32 = 99;

pub fn is_redirect(http_status: u16) -> bool {
    (300..400).contains(&http_status)
}

/// Returns the next target after `followed` redirects. `credentials_for` decides which origins get credentials.
pub fn next_target(
    from: &Target,
    response: &HttpResponse,
    followed: u32,
    max: u32,
    credentials_for: impl FnOnce(&Origin) -> Option<Credentials>,
) -> Result<Target> {
    let refused = |status: Status, why: String| {
        let text = format!("{}: redirect (HTTP {}) {why}", from.origin, response.http_status);
        Err(Error::new(status, text).at(&from.origin.to_string()).with_http_status(response.http_status))
    };
    let Some(location) = response.headers.get(Name::Location) else {
        return refused(Status::BadRedirect, "without a Location header".into());
    };
    if followed >= max.min(MAX_REDIRECTS) {
        return refused(
            Status::TooManyRedirects,
            format!("not followed: too many redirects, {followed} were followed"),
        );
    }
    let shown = String::from_utf8_lossy(location).into_owned();
    let Some(target) = response.headers.text(Name::Location).and_then(|location| resolve(from, location)) else {
        return refused(Status::BadRedirect, format!("to '{}', which is not a valid URL", without_userinfo(&shown)));
    };
    if from.origin.scheme.is_encrypted() && !target.origin.scheme.is_encrypted() {
        return refused(Status::BadRedirect, format!("from {} to plain {} refused", from.origin, target.origin));
    }
    let credentials = credentials_for(&target.origin);
    Ok(Target { credentials, ..target })
}

/// RFC 3986, section 5: a Location may be a whole URL or any part of one. The result carries no credentials.
fn resolve(from: &Target, location: &str) -> Option<Target> {
    let location = location.split_once('#').map_or(location, |(before, _)| before);
    if let Some((scheme, _)) = location.split_once("://")
        && !scheme.contains(['/', '?'])
    {
        return absolute(location);
    }
    if location.starts_with("//") {
        return absolute(&format!("{}:{location}", from.origin.scheme.name()));
    }
    let path_and_query = if location.starts_with('/') {
        normalized(location)
    } else {
        let (path, _) = from.path_and_query.split_once('?').unwrap_or((&from.path_and_query, ""));
        let directory = path.rsplit_once('/').map_or("", |(directory, _)| directory);
        match location {
            "" => return None,
            query if query.starts_with('?') => format!("{path}{query}"),
            relative if !relative.contains(':') => normalized(&format!("{directory}/{relative}")),
            _ => return None,
        }
    };
    path_and_query.parse::<http::Uri>().ok()?;
    Some(Target { path_and_query, credentials: None, ..from.clone() })
}

fn absolute(url: &str) -> Option<Target> {
    let endpoint = Url::parse(url).ok()?;
    if !matches!(endpoint.origin().scheme, Scheme::Http | Scheme::Https) {
        return None;
    }
    let uri: http::Uri = url.parse().ok()?;
    let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    let path_and_query = format!("{}{query}", uri.path());
    let origin = Arc::clone(endpoint.origin());
    Some(Target::new(origin, endpoint.host_header().clone(), path_and_query))
}

/// Removes `.` and `..` from the path and keeps the query.
fn normalized(path_and_query: &str) -> String {
    let (path, query) = match path_and_query.split_once('?') {
        Some((path, query)) => (path, Some(query)),
        None => (path_and_query, None),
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

    fn target(origin: &str, path_and_query: &str) -> Target {
        let endpoint = Url::parse(origin).expect("valid");
        let target = Target::new(endpoint.origin().clone(), endpoint.host_header().clone(), path_and_query.into());
        Target { credentials: Some(Credentials::new("u", "p")), ..target }
    }

    fn follow(origin: &str, location: &str) -> Result<Target> {
        let headers = [(Name::Location, location)].into_iter().collect();
        let response = HttpResponse { http_status: 307, headers, body: bytes::Bytes::new() };
        next_target(&target(origin, "/v2/keys/a/b?x=1"), &response, 0, 10, |_| None)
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

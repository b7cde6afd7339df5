//! Refreshes came with etcd 2.3: a server before it takes one for a set, and empties the key.

use http::Method;

use crate::cluster::endpoint::Endpoint;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::message::{HttpResponse, Request};
use crate::v2::not_served::major_and_minor;
use crate::v2::version;

/// The first version that knows them.
const FIRST: (u32, u32) = (2, 3);

/// Told by how its form begins, in which a value to compare with comes before everything else.
pub fn is_one(request: &Request) -> bool {
    let behind_the_first_pair = |form: &[u8]| {
        let end = form.iter().position(|byte| *byte == b'&')?;
        form.get(end..).map(|rest| rest.starts_with(b"&refresh=true"))
    };
    request.method == Method::PUT
        && match request.body.strip_prefix(b"prevValue=") {
            Some(form) => behind_the_first_pair(form).unwrap_or(false),
            None => request.body.starts_with(b"refresh=true"),
        }
}

/// Why no refresh may be sent there, by what the server says about its version. Who says none is no such old one.
pub fn refusal(answer: &HttpResponse, endpoint: &Endpoint) -> Option<Error> {
    let told = match version::decode(answer, "") {
        // What all members can do. It is not decided yet where a cluster starts.
        Ok(version) if major_and_minor(&version.cluster).is_some() => version.cluster,
        Ok(version) => version.server,
        // Those before 2.1 say it in words.
        Err(_) => std::str::from_utf8(&answer.body).ok()?.strip_prefix("etcd ")?.to_owned(),
    };
    if major_and_minor(&told)? >= FIRST {
        return None;
    }
    let url = endpoint.url();
    let text = format!(
        "{url} is etcd {told}, which knows no refresh and would empty the key: nothing was sent; set the key again with its value and \
         a TTL, or upgrade to etcd 2.3"
    );
    Some(Error::new(Status::Unsupported, text).at(url))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::keys::{KeysSettings, Operation, SetOptions, Ttl};
    use crate::v2::keys::request::keys_request;

    #[test]
    fn a_refresh_is_told_from_every_other_set() {
        let is_one = |value: &str, options: SetOptions| {
            let operation = Operation::Set { key: "/k", value: value.as_bytes(), options: &options };
            is_one(&keys_request(&KeysSettings::default(), &operation, None).expect("a request"))
        };
        let prev_value = || Some(b"refresh=true".to_vec());
        let refresh = SetOptions { refresh: true, ttl: Ttl::from_ms(1000).ok(), ..SetOptions::default() };
        assert!(is_one("", refresh.clone()) && is_one("", SetOptions { prev_value: prev_value(), ..refresh }));
        assert!(!is_one("refresh=true", SetOptions::default()));
        assert!(!is_one("refresh=true", SetOptions { prev_value: prev_value(), ..SetOptions::default() }));
    }
}

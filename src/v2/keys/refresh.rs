//! Guards TTL refreshes, which need etcd 2.3. An older server treats a refresh as a set and empties the key.

use http::Method;

use crate::cluster::endpoint::Endpoint;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::message::{HttpResponse, Request};
use crate::v2::not_served::major_and_minor;
use crate::v2::version;

/// The first version that supports refreshes.
const MIN_VERSION: (u32, u32) = (2, 3);

/// Recognizes a refresh by the start of its form, where only `prevValue` can precede `refresh`.
pub fn is_refresh(request: &Request) -> bool {
    let second_pair_is_refresh = |form: &[u8]| {
        let end = form.iter().position(|byte| *byte == b'&')?;
        form.get(end..).map(|rest| rest.starts_with(b"&refresh=true"))
    };
    request.method == Method::PUT
        && match request.body.strip_prefix(b"prevValue=") {
            Some(form) => second_pair_is_refresh(form).unwrap_or(false),
            None => request.body.starts_with(b"refresh=true"),
        }
}

/// Returns an error if the `/version` response shows that the server is too old. A server that reports no version is
/// assumed to be new enough.
pub fn unsupported_error(response: &HttpResponse, endpoint: &Endpoint) -> Option<Error> {
    let reported = match version::decode(response, "") {
        // The version that all members support. It is undecided while a cluster starts.
        Ok(version) if major_and_minor(&version.cluster).is_some() => version.cluster,
        Ok(version) => version.server,
        // Versions before 2.1 respond in plain text.
        Err(_) => std::str::from_utf8(&response.body).ok()?.strip_prefix("etcd ")?.to_owned(),
    };
    if major_and_minor(&reported)? >= MIN_VERSION {
        return None;
    }
    let url = endpoint.url();
    let text = format!(
        "{url} is etcd {reported}, which knows no refresh and would empty the key: nothing was sent; set the key again with its value and \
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
        let is_refresh = |value: &str, options: SetOptions| {
            let operation = Operation::Set { key: "/k", value: value.as_bytes(), options: &options };
            is_refresh(&keys_request(&KeysSettings::default(), &operation, None).expect("a request"))
        };
        let prev_value = || Some(b"refresh=true".to_vec());
        let refresh = SetOptions { refresh: true, ttl: Ttl::from_ms(1000).ok(), ..SetOptions::default() };
        assert!(is_refresh("", refresh.clone()) && is_refresh("", SetOptions { prev_value: prev_value(), ..refresh }));
        assert!(!is_refresh("refresh=true", SetOptions::default()));
        assert!(!is_refresh("refresh=true", SetOptions { prev_value: prev_value(), ..SetOptions::default() }));
    }
}

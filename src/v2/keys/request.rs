//! Builds keys API requests. They match the Go client's byte for byte, except for `prevValue`. A refresh of a TTL needs
//! etcd 2.3: an older server treats it as a set and empties the key.

use std::borrow::Cow;

use http::Method;

use super::parser::MAX_DEPTH;
use crate::cluster::Cluster;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::{Effect, Error, Result};
use crate::common::percent;
use crate::common::status::Status;
use crate::net::message::{HttpResponse, Request};
use crate::types::key_path;
use crate::types::keys::{
    CreateInOrderOptions, DeleteOptions, GetOptions, KeysSettings, Operation, PrevExist, SetOptions, Ttl,
};
use crate::v2::monitoring;
use crate::v2::not_served::major_and_minor;

const FORM: &str = "application/x-www-form-urlencoded";

/// etcd looks for the protocol in so many bytes of a connection without TLS, and resets it if the request line is longer.
const SNIFFED_BYTES: usize = 4096;

pub fn keys_request(settings: &KeysSettings, operation: &Operation<'_>) -> Result<Request> {
    let prefix = settings.prefix.as_str();
    let effect = operation.effect(settings);
    match *operation {
        Operation::Get { key, options } => get(settings, key, options, effect),
        Operation::Set { key, value, options } => set(prefix, key, value, options, effect),
        Operation::CreateInOrder { dir, value, options } => create_in_order(prefix, dir, value, options, effect),
        Operation::Delete { key, options } => delete(prefix, key, options, effect),
    }
}

fn get(settings: &KeysSettings, key: &str, options: &GetOptions, effect: Effect) -> Result<Request> {
    let quorum = options.quorum.unwrap_or(settings.quorum_reads);
    // Go always sends all three.
    let query = format!("quorum={quorum}&recursive={}&sorted={}", options.recursive, options.sort);
    let path = key_path::encoded("key", &settings.prefix, key)?;
    Ok(Request { query: query.into(), effect, ..Request::get(path) })
}

fn set(prefix: &str, key: &str, value: &[u8], options: &SetOptions, effect: Effect) -> Result<Request> {
    let (value, prev_value) = (percent::utf8("value", value)?, prev_value_text(options.prev_value.as_ref())?);
    let prev_exist = match options.prev_exist {
        PrevExist::Ignore => None,
        PrevExist::Exist => Some("true"),
        PrevExist::NoExist => Some("false"),
    };
    let query = query(&[
        ("dir", flag(options.dir)),
        ("noValueOnSuccess", flag(options.no_value_on_success)),
        ("prevExist", prev_exist),
        ("prevIndex", index(options.prev_index).as_deref()),
    ])?;
    let unless_dir = |text| if options.dir { None } else { text };
    let body = percent::form(&[
        // Go puts prevValue into the URL, where etcd resets the connection beyond 4 KB.
        ("prevValue", unless_dir(prev_value)),
        ("refresh", flag(options.refresh)),
        ("ttl", ttl(options.ttl).as_deref()),
        ("value", unless_dir(Some(value))),
    ])?;
    let path = key_path::encoded("key", prefix, key)?;
    check_depth("key", prefix, &path)?;
    Ok(Request {
        method: Method::PUT,
        query,
        content_type: Some(FORM),
        body: body.into(),
        effect,
        ..Request::get(path)
    })
}

fn create_in_order(
    prefix: &str,
    dir: &str,
    value: &[u8],
    options: &CreateInOrderOptions,
    effect: Effect,
) -> Result<Request> {
    let value = percent::utf8("value", value)?;
    let body =
        percent::form(&[("dir", flag(options.dir)), ("ttl", ttl(options.ttl).as_deref()), ("value", Some(value))])?;
    let path = key_path::encoded("dir", prefix, dir)?;
    check_depth("dir", prefix, &path)?;
    Ok(Request { method: Method::POST, content_type: Some(FORM), body: body.into(), effect, ..Request::get(path) })
}

fn prev_value_text(value: Option<&Vec<u8>>) -> Result<Option<&str>> {
    value.map(|value| percent::utf8("prev_value", value)).transpose()
}

/// Rejects a key that is too deep to be listed afterwards.
fn check_depth(argument: &str, prefix: &str, path: &str) -> Result<()> {
    let depth = path.get(prefix.len()..).unwrap_or_default().trim_end_matches('/').matches('/').count();
    if depth < MAX_DEPTH {
        return Ok(());
    }
    let why = format!("has {depth} levels; listings can show {} at most", MAX_DEPTH - 1);
    Err(Error::invalid_argument(argument, why))
}

fn flag(is_set: bool) -> Option<&'static str> {
    is_set.then_some("true")
}

/// 0 means no comparison.
fn index(index: u64) -> Option<String> {
    (index != 0).then(|| index.to_string())
}

fn ttl(ttl: Option<Ttl>) -> Option<String> {
    ttl.map(|ttl| ttl.seconds().to_string())
}

fn query(pairs: &[(&'static str, Option<&str>)]) -> Result<Cow<'static, str>> {
    match pairs.iter().all(|(_, value)| value.is_none()) {
        true => Ok("".into()),
        false => Ok(percent::ascii(percent::form(pairs)?).into()),
    }
}

/// etcd ignores the body of a DELETE: a prevValue sent there would make the deletion unconditional.
fn delete(prefix: &str, key: &str, options: &DeleteOptions, effect: Effect) -> Result<Request> {
    let path = key_path::encoded("key", prefix, key)?;
    let prev_value = prev_value_text(options.prev_value.as_ref())?;
    // This limit applies to every endpoint, and is checked before the value is encoded.
    let length = path.len() + prev_value.map_or(0, percent::query_length);
    if length > key_path::MAX_PATH_BYTES {
        return Err(prev_value_too_long(length, &key_path::MAX_PATH_BYTES.to_string()));
    }
    let query = query(&[
        ("dir", flag(options.dir)),
        ("prevIndex", index(options.prev_index).as_deref()),
        ("prevValue", prev_value),
        ("recursive", flag(options.recursive)),
    ])?;
    Ok(Request { method: Method::DELETE, query, content_type: Some(FORM), effect, ..Request::get(path) })
}

fn prev_value_too_long(length: usize, limit: &str) -> Error {
    let why = format!(
        "too long for a delete: with the key it makes a request line of {length} bytes and etcd takes {limit}; \
         compare with prev_index instead"
    );
    Error::invalid_argument("prev_value", why)
}

/// The request for an operation, in a form that every endpoint of the cluster accepts.
pub fn for_cluster(cluster: &Cluster, operation: &Operation<'_>) -> Result<Request> {
    let request = keys_request(&cluster.config.keys, operation)?;
    let Some(length) = overlong_line(cluster, &request) else { return Ok(request) };
    Err(match operation {
        Operation::Delete { options, .. } if options.prev_value.is_some() => {
            prev_value_too_long(length, &format!("{SNIFFED_BYTES} over plain HTTP"))
        }
        Operation::CreateInOrder { .. } => key_too_long("dir", length),
        _ => key_too_long("key", length),
    })
}

/// The length of the request line, if that is too long for an endpoint without TLS. etcd would take it on a connection
/// that has been used before, but any call can get a new one.
pub fn overlong_line(cluster: &Cluster, request: &Request) -> Option<usize> {
    let query_length = if request.query.is_empty() { 0 } else { 1 + request.query.len() };
    let length = request.method.as_str().len() + request.path.len() + query_length + "  HTTP/1.1\r\n".len();
    let endpoints = cluster.ring.current();
    let plain = endpoints.list().iter().filter(|endpoint| !endpoint.origin().scheme.is_encrypted());
    let added = plain.map(|endpoint| endpoint.added_bytes()).max()?;
    Some(length + added).filter(|length| *length > SNIFFED_BYTES)
}

pub fn key_too_long(argument: &str, length: usize) -> Error {
    let why = format!(
        "too long for the v2 API: URL-encoded it makes a request line of {length} bytes and etcd takes {SNIFFED_BYTES} \
         over plain HTTP; use a shorter key, or TLS"
    );
    Error::invalid_argument(argument, why)
}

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
pub fn refresh_unsupported(response: &HttpResponse, endpoint: &Endpoint) -> Option<Error> {
    let reported = match monitoring::decode_version(response, "") {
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
    use super::keys_request;
    use super::*;
    use crate::types::keys::{KeysSettings, Operation, SetOptions, Ttl};

    fn wire(operation: Operation<'_>) -> (String, String) {
        let request = keys_request(&KeysSettings::default(), &operation).expect("a request");
        let question_mark = if request.query.is_empty() { "" } else { "?" };
        let line = format!("{} {}{question_mark}{}", request.method, request.path, request.query);
        (line, String::from_utf8(request.body.to_vec()).expect("UTF-8"))
    }

    fn set_wire(options: SetOptions) -> (String, String) {
        wire(Operation::Set { key: "/foo", value: b"bar", options: &options })
    }

    #[test]
    fn a_get_always_sends_its_three_flags() {
        for flags in 0..8 {
            let [quorum, recursive, sort] = [1, 2, 4].map(|flag| flags & flag != 0);
            let options = GetOptions { recursive, sort, quorum: Some(quorum), no_ttls: false };
            let line = wire(Operation::Get { key: "/foo", options: &options }).0;
            assert_eq!(line, format!("GET /v2/keys/foo?quorum={quorum}&recursive={recursive}&sorted={sort}"));
        }
    }

    #[test]
    fn a_set_sends_what_go_sends() {
        let defaults = SetOptions::default;
        let cases = [
            (defaults(), "PUT /v2/keys/foo", "value=bar"),
            (SetOptions { prev_exist: PrevExist::Exist, ..defaults() }, "PUT /v2/keys/foo?prevExist=true", "value=bar"),
            (
                SetOptions { prev_exist: PrevExist::NoExist, ..defaults() },
                "PUT /v2/keys/foo?prevExist=false",
                "value=bar",
            ),
            (SetOptions { prev_index: 12, ..defaults() }, "PUT /v2/keys/foo?prevIndex=12", "value=bar"),
            (SetOptions { ttl: Ttl::from_ms(180_000).ok(), ..defaults() }, "PUT /v2/keys/foo", "ttl=180&value=bar"),
            (
                SetOptions { refresh: true, ttl: Ttl::from_ms(1).ok(), ..defaults() },
                "PUT /v2/keys/foo",
                "refresh=true&ttl=1&value=bar",
            ),
            (
                SetOptions { no_value_on_success: true, ..defaults() },
                "PUT /v2/keys/foo?noValueOnSuccess=true",
                "value=bar",
            ),
        ];
        for (options, line, body) in cases {
            assert_eq!(set_wire(options), (line.to_owned(), body.to_owned()));
        }
    }

    #[test]
    fn prev_value_travels_in_the_body_of_a_set() {
        let options = SetOptions { prev_value: Some("bar baz".into()), ..SetOptions::default() };
        assert_eq!(set_wire(options), ("PUT /v2/keys/foo".into(), "prevValue=bar+baz&value=bar".into()));
    }

    #[test]
    fn a_directory_has_neither_value_nor_prev_value() {
        let options = SetOptions { dir: true, prev_value: Some("x".into()), ..SetOptions::default() };
        assert_eq!(set_wire(options), ("PUT /v2/keys/foo?dir=true".into(), String::new()));
    }

    #[test]
    fn an_in_order_create_posts_a_form() {
        let options = CreateInOrderOptions { ttl: Ttl::from_ms(5000).ok(), dir: false };
        let operation = Operation::CreateInOrder { dir: "/queue/", value: b"x", options: &options };
        assert_eq!(wire(operation), ("POST /v2/keys/queue/".into(), "ttl=5&value=x".into()));
    }

    #[test]
    fn a_delete_sends_everything_in_the_query() {
        let options = DeleteOptions { prev_value: Some("a b".into()), prev_index: 3, recursive: true, dir: true };
        let line = wire(Operation::Delete { key: "/foo", options: &options }).0;
        assert_eq!(line, "DELETE /v2/keys/foo?dir=true&prevIndex=3&prevValue=a+b&recursive=true");
    }

    #[test]
    fn a_key_is_written_where_a_listing_shows_it_and_deleted_wherever_it_is() {
        let (set, create) = (SetOptions::default(), CreateInOrderOptions::default());
        let (fine, deep) = ("/a".repeat(MAX_DEPTH - 1), "/a".repeat(MAX_DEPTH));
        let request = |operation: Operation<'_>| keys_request(&KeysSettings::default(), &operation);
        assert!(request(Operation::Set { key: &fine, value: b"", options: &set }).is_ok());
        let error = request(Operation::Set { key: &deep, value: b"", options: &set }).expect_err("too deep");
        assert!(error.message().starts_with("key: has 4096 levels"), "{error}");
        assert!(request(Operation::CreateInOrder { dir: &deep, value: b"", options: &create }).is_err());
        assert!(request(Operation::Delete { key: &deep, options: &DeleteOptions::default() }).is_ok());
        assert!(request(Operation::Get { key: &deep, options: &GetOptions::default() }).is_ok());
    }

    #[test]
    fn a_delete_whose_comparison_does_not_fit_is_refused_and_never_made_unconditional() {
        for (length, fits) in [(5000, true), (60_000, false)] {
            let options = DeleteOptions { prev_value: Some(vec![b'x'; length]), ..DeleteOptions::default() };
            let operation = Operation::Delete { key: "/foo", options: &options };
            assert_eq!(keys_request(&KeysSettings::default(), &operation).is_ok(), fits);
        }
    }

    #[test]
    fn a_refresh_is_told_from_every_other_set() {
        let is_refresh = |value: &str, options: SetOptions| {
            let operation = Operation::Set { key: "/k", value: value.as_bytes(), options: &options };
            is_refresh(&keys_request(&KeysSettings::default(), &operation).expect("a request"))
        };
        let prev_value = || Some(b"refresh=true".to_vec());
        let refresh = SetOptions { refresh: true, ttl: Ttl::from_ms(1000).ok(), ..SetOptions::default() };
        assert!(is_refresh("", refresh.clone()) && is_refresh("", SetOptions { prev_value: prev_value(), ..refresh }));
        assert!(!is_refresh("refresh=true", SetOptions::default()));
        assert!(!is_refresh("refresh=true", SetOptions { prev_value: prev_value(), ..SetOptions::default() }));
    }
}

//! Builds keys API requests. They match the Go client's byte for byte, except for `prevValue`. A refresh of a TTL needs
//! etcd 2.3: an older server treats it as a set and empties the key.

use std::borrow::Cow;

use http::Method;

use super::parser::MAX_DEPTH;
use crate::cluster::Cluster;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::selection::Endpoints;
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

/// `max_target_len` is the longest request target that etcd accepts without TLS. It resets the connection on longer
/// ones.
pub fn keys_request(
    settings: &KeysSettings,
    operation: &Operation<'_>,
    max_target_len: Option<usize>,
) -> Result<Request> {
    let (prefix, effect) = (settings.prefix.as_str(), operation.effect(settings));
    match *operation {
        Operation::Get { key, options } => get(settings, key, options, effect),
        Operation::Set { key, value, options } => set(prefix, key, value, options, effect),
        Operation::CreateInOrder { dir, value, options } => create_in_order(prefix, dir, value, options, effect),
        Operation::Delete { key, options } => delete(prefix, key, options, effect, max_target_len),
    }
}

fn get(settings: &KeysSettings, key: &str, options: &GetOptions, effect: Effect) -> Result<Request> {
    let quorum = options.quorum.unwrap_or(settings.quorum_reads);
    // Go always sends all three.
    let query = match (quorum, options.recursive, options.sort) {
        (false, false, false) => "quorum=false&recursive=false&sorted=false",
        (false, false, true) => "quorum=false&recursive=false&sorted=true",
        (false, true, false) => "quorum=false&recursive=true&sorted=false",
        (false, true, true) => "quorum=false&recursive=true&sorted=true",
        (true, false, false) => "quorum=true&recursive=false&sorted=false",
        (true, false, true) => "quorum=true&recursive=false&sorted=true",
        (true, true, false) => "quorum=true&recursive=true&sorted=false",
        (true, true, true) => "quorum=true&recursive=true&sorted=true",
    };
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
    let body = percent::form(&[("ttl", ttl(options.ttl).as_deref()), ("value", Some(value))])?;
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

fn delete(
    prefix: &str,
    key: &str,
    options: &DeleteOptions,
    effect: Effect,
    max_target_len: Option<usize>,
) -> Result<Request> {
    let path = key_path::encoded("key", prefix, key)?;
    let prev_value = prev_value_text(options.prev_value.as_ref())?;
    if let Some(value) = prev_value {
        // This limit applies to every endpoint, and is checked before the value is encoded.
        check_target_len(Some(key_path::MAX_PATH_BYTES), path.len() + percent::query_length(value))?;
    }
    let query = query(&[
        ("dir", flag(options.dir)),
        ("prevIndex", index(options.prev_index).as_deref()),
        ("prevValue", prev_value),
        ("recursive", flag(options.recursive)),
    ])?;
    if options.prev_value.is_some() {
        check_target_len(max_target_len, path.len() + query.len() + 1)?;
    }
    Ok(Request { method: Method::DELETE, query, content_type: Some(FORM), effect, ..Request::get(path) })
}

/// etcd ignores the body of a DELETE: a prevValue sent there would make the deletion unconditional.
fn check_target_len(max_target_len: Option<usize>, length: usize) -> Result<()> {
    match max_target_len {
        Some(max) if length > max => Err(Error::invalid_argument(
            "prev_value",
            format_args!(
                "too long for a delete: with the key it makes a request line of {length} bytes and etcd takes {max}{}; \
                 compare with prev_index instead",
                if max < key_path::MAX_PATH_BYTES { " over plain HTTP" } else { "" }
            ),
        )),
        _ => Ok(()),
    }
}

/// The request for an operation, in a form that every endpoint of the cluster accepts.
pub fn for_cluster(cluster: &Cluster, operation: &Operation<'_>) -> Result<Request> {
    // Only a delete carries a value in its target.
    let is_delete = matches!(operation, Operation::Delete { .. });
    let max_target_len = if is_delete { max_target_len(&cluster.ring.current()) } else { None };
    keys_request(&cluster.config.keys, operation, max_target_len)
}

/// Without TLS, `DELETE TARGET HTTP/1.1\r\n` must fit into the 4096 bytes in which etcd sniffs the protocol.
fn max_target_len(endpoints: &Endpoints) -> Option<usize> {
    const MAX_TARGET_LEN: usize = 4096 - "DELETE ".len() - " HTTP/1.1\r\n".len();
    let plain = endpoints.list().iter().filter(|endpoint| !endpoint.origin().scheme.is_encrypted());
    let paths = plain.map(|endpoint| endpoint.path_and_query("", "").trim_end_matches('/').len());
    paths.max().map(|longest_path| MAX_TARGET_LEN.saturating_sub(longest_path))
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
        let request = keys_request(&KeysSettings::default(), &operation, Some(4078)).expect("a request");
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
            let options = GetOptions { recursive, sort, quorum: Some(quorum) };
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
        let options = CreateInOrderOptions { ttl: Ttl::from_ms(5000).ok() };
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
        let request = |operation: Operation<'_>| keys_request(&KeysSettings::default(), &operation, None);
        assert!(request(Operation::Set { key: &fine, value: b"", options: &set }).is_ok());
        let error = request(Operation::Set { key: &deep, value: b"", options: &set }).expect_err("too deep");
        assert!(error.message().starts_with("key: has 4096 levels"), "{error}");
        assert!(request(Operation::CreateInOrder { dir: &deep, value: b"", options: &create }).is_err());
        assert!(request(Operation::Delete { key: &deep, options: &DeleteOptions::default() }).is_ok());
        assert!(request(Operation::Get { key: &deep, options: &GetOptions::default() }).is_ok());
    }

    #[test]
    fn a_delete_whose_comparison_does_not_fit_is_refused_and_never_made_unconditional() {
        let options = DeleteOptions { prev_value: Some(vec![b'x'; 5000]), ..DeleteOptions::default() };
        let operation = Operation::Delete { key: "/foo", options: &options };
        assert!(keys_request(&KeysSettings::default(), &operation, Some(4078)).is_err());
        assert!(keys_request(&KeysSettings::default(), &operation, None).is_ok());
    }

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

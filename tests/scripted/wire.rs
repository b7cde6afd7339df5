//! What is sent: the Go client's requests, byte for byte but for what docs/guide/from-v2-clients.md lists.

use std::time::Duration;

use etcd_client::keys::{CreateInOrderOptions, DeleteOptions, GetOptions, PrevExist, Response, SetOptions};
use etcd_client::{Client, Error, ErrorKind, Outcome};
use etcd_test_clients::{client_over_v2, config_over_v2, ms};
use etcd_test_support::{Reply, Request, ScriptedServer};

const FORM: &str = "application/x-www-form-urlencoded";
/// The awkward key of the reference, without the two bytes that no key can have.
const AWKWARD: &str = r#"/a b?c#d%e&f+g;h=i:j@k,l$m!n'o(p)q*r~s[t]u"v\w é"#;
const AWKWARD_PATH: &str = "/v2/keys/a%20b%3Fc%23d%25e&f+g;h=i:j@k,l$m%21n%27o%28p%29q%2Ar~s%5Bt%5Du%22v%5Cw%20%C3%A9";

type Answer = Result<Response, Error>;

/// An answer that every keys call accepts.
pub(crate) fn accepted() -> Reply {
    Reply::etcd(200, 7, r#"{"action":"set","node":{"key":"/foo","value":"bar","modifiedIndex":7,"createdIndex":7}}"#)
}

/// The one request that a call sends to `path` of a server.
fn sent_to(path: &str, prefix: &str, call: impl FnOnce(&Client) -> Answer) -> Request {
    let server = ScriptedServer::always(accepted());
    let client = Client::new(config_over_v2(&[format!("{}{path}", server.endpoint())]).set("keys_prefix", prefix))
        .expect("a client");
    call(&client).expect("accepted");
    // A refresh has asked for the version before.
    let sent: Vec<_> = server.requests().into_iter().filter(|request| !request.target.ends_with("/version")).collect();
    <[Request; 1]>::try_from(sent).expect("one request")[0].clone()
}

fn sent(call: impl FnOnce(&Client) -> Answer) -> Request {
    sent_to("", "/v2/keys", call)
}

/// Method, target, Content-Type and body.
fn form(request: &Request) -> (&str, &str, Option<&str>, &str) {
    (&request.method, &request.target, request.header("content-type"), request.text())
}

#[test]
fn v2_keys_url_helper_joins_endpoint_prefix_and_key() {
    // Names that do not exist are asked through a proxy, which sees whole URLs.
    let cases = [
        ("http://example.com/v2/keys", "", "", "http://example.com/v2/keys"),
        ("http://example.com/v2/keys", "", "/foo/bar", "http://example.com/v2/keys/foo/bar"),
        ("http://example.com", "", "/foo/bar", "http://example.com/foo/bar"),
        ("http://example.com:8080/v2/keys", "", "", "http://example.com:8080/v2/keys"),
        ("http://example.com/foo", "/bar", "/baz", "http://example.com/foo/bar/baz"),
        ("http://example.com/foo", "/bar", "", "http://example.com/foo/bar"),
        ("http://example.com/foo", "/bar", "/baz/", "http://example.com/foo/bar/baz/"),
    ];
    for (endpoint, prefix, key, url) in cases {
        let proxy = ScriptedServer::always(accepted());
        let config = config_over_v2(&[endpoint.to_owned()]).set("keys_prefix", prefix);
        let client = Client::new(config.set("proxy", proxy.endpoint())).expect("a client");
        client.keys().get(key).wait().expect(url);
        let request = proxy.requests().remove(0);
        assert_eq!(request.target, format!("{url}?quorum=true&recursive=false&sorted=false"));
        let host = endpoint.trim_start_matches("http://").split('/').next();
        assert_eq!(request.header("host"), host, "{endpoint}");
    }
}

#[test]
fn v2_keys_url_helper_carries_the_scheme_through_and_never_makes_https_plain() {
    let proxy = ScriptedServer::always(Reply::new(403));
    let config = config_over_v2(&["https://example.com".into()]).set("proxy", proxy.endpoint());
    // The machine may have no certificate authorities.
    let client = Client::new(config.insecure_skip_verify(true)).expect("a client");
    client.keys().get("/secret").wait().expect_err("the proxy refuses");
    let asked = proxy.requests().remove(0);
    assert_eq!((asked.method.as_str(), asked.target.as_str()), ("CONNECT", "example.com:443"));
}

#[test]
fn keys_are_cleaned_as_go_cleans_them() {
    let cases = [
        ("", "/v2/keys"),
        ("/", "/v2/keys/"),
        ("foo/", "/v2/keys/foo/"),
        ("//a//./b/../c//", "/v2/keys/a/c/"),
        (AWKWARD, AWKWARD_PATH),
        ("a/%2F..", "/v2/keys/a/%252F.."),
    ];
    for (key, path) in cases {
        assert_eq!(sent(|client| client.keys().get(key).wait()).path(), path, "{key}");
    }
}

#[test]
fn no_key_leaves_the_keys() {
    // Go sends GET /v2/members for the first one.
    let server = ScriptedServer::always(accepted());
    let client = client_over_v2(&server.endpoint());
    for key in ["../members", "..", "/a/../../x"] {
        for failure in [
            client.keys().get(key).wait(),
            client.keys().set(key, "x").wait(),
            client.keys().create_in_order(key, "x").wait(),
            client.keys().delete(key).wait(),
        ] {
            let failure = failure.expect_err(key);
            assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::InvalidArgument, Outcome::NotApplied), "{key}");
        }
    }
    assert_eq!(server.connections(), 0);
}

#[test]
fn get_action_always_sends_its_three_flags() {
    let cases = [
        (GetOptions::new(), "quorum=true&recursive=false&sorted=false"),
        (GetOptions::new().recursive(true), "quorum=true&recursive=true&sorted=false"),
        (GetOptions::new().sort(true), "quorum=true&recursive=false&sorted=true"),
        (GetOptions::new().recursive(true).sort(true), "quorum=true&recursive=true&sorted=true"),
    ];
    for (options, query) in cases {
        let request = sent(|client| client.keys().get_with("/foo/bar", &options).wait());
        assert_eq!(form(&request), ("GET", format!("/v2/keys/foo/bar?{query}").as_str(), None, ""));
    }
    let server = ScriptedServer::always(accepted());
    let client = Client::new(config_over_v2(&[server.endpoint()]).set("quorum_reads", "false")).expect("a client");
    client.keys().get("/foo").wait().expect("answered");
    assert_eq!(server.requests()[0].query(), "quorum=false&recursive=false&sorted=false");
}

#[test]
fn set_action_puts_a_form() {
    let ttl = Duration::from_secs(180);
    let cases = [
        ("/v2/keys", "foo", "", SetOptions::new(), "/v2/keys/foo", "value="),
        ("/pfx", "foo", "", SetOptions::new(), "/pfx/foo", "value="),
        ("", "foo", "", SetOptions::new(), "/foo", "value="),
        ("/v2/keys", "foo/bar/baz", "", SetOptions::new(), "/v2/keys/foo/bar/baz", "value="),
        ("/foo/", "/bar", "", SetOptions::new(), "/foo/bar", "value="),
        ("", "/foo/", "", SetOptions::new(), "/foo/", "value="),
        ("", "foo", "baz", SetOptions::new(), "/foo", "value=baz"),
        ("", "foo", "", SetOptions::new().prev_exist(PrevExist::Ignore), "/foo", "value="),
        ("", "foo", "", SetOptions::new().prev_exist(PrevExist::Exist), "/foo?prevExist=true", "value="),
        ("", "foo", "", SetOptions::new().prev_exist(PrevExist::NoExist), "/foo?prevExist=false", "value="),
        // In Go it is in the query, which breaks at 4 KB.
        ("", "foo", "", SetOptions::new().prev_value("bar baz"), "/foo", "prevValue=bar+baz&value="),
        ("", "foo", "", SetOptions::new().prev_index(12), "/foo?prevIndex=12", "value="),
        ("", "foo", "", SetOptions::new().ttl(ttl), "/foo", "ttl=180&value="),
        ("", "foo", "", SetOptions::new().ttl(ttl).refresh(true), "/foo", "refresh=true&ttl=180&value="),
        ("", "foo", "", SetOptions::new().dir(true), "/foo?dir=true", ""),
        ("", "foo", "bar", SetOptions::new().dir(true), "/foo?dir=true", ""),
        ("", "foo", "", SetOptions::new().dir(true).prev_exist(PrevExist::Exist), "/foo?dir=true&prevExist=true", ""),
        ("", "foo", "", SetOptions::new().dir(true).prev_value("bar"), "/foo?dir=true", ""),
        ("", "foo", "", SetOptions::new().no_value_on_success(true), "/foo?noValueOnSuccess=true", "value="),
    ];
    for (prefix, key, value, options, target, body) in cases {
        let request = sent_to("", prefix, |client| client.keys().set_with(key, value, &options).wait());
        assert_eq!(form(&request), ("PUT", target, Some(FORM), body));
    }
}

#[test]
fn a_put_without_a_body_says_so() {
    // RFC 9110, section 8.6; Go sends it, and there are proxies that answer 411 without it.
    let dir = SetOptions::new().dir(true);
    let request = sent(|client| client.keys().set_with("/foo", "", &dir).wait());
    assert_eq!((request.header("content-length"), request.header("transfer-encoding")), (Some("0"), None));
}

#[test]
fn a_time_to_live_is_rounded_up_to_whole_seconds() {
    // Go truncates: 500 ms become ttl=0, which expires the key at once.
    for (ttl, body) in
        [(ms(1), "ttl=1&value=v"), (ms(500), "ttl=1&value=v"), (ms(1000), "ttl=1&value=v"), (ms(1001), "ttl=2&value=v")]
    {
        let options = SetOptions::new().ttl(ttl);
        assert_eq!(sent(|client| client.keys().set_with("/foo", "v", &options).wait()).text(), body, "{ttl:?}");
        let options = CreateInOrderOptions::new().ttl(ttl);
        let in_order = sent(|client| client.keys().create_in_order_with("/foo", "v", &options).wait());
        assert_eq!(in_order.text(), body, "{ttl:?}");
    }
}

#[test]
fn values_are_encoded_as_go_encodes_forms() {
    let cases = [
        ("bar+baz qux/é", "value=bar%2Bbaz+qux%2F%C3%A9"),
        ("-_.~!*'()", "value=-_.~%21%2A%27%28%29"),
        ("a&b=c;d\r\n\0%", "value=a%26b%3Dc%3Bd%0D%0A%00%25"),
    ];
    for (value, body) in cases {
        let set = sent(|client| client.keys().set("/foo", value).wait());
        assert_eq!((set.text(), set.form()), (body, vec![("value".into(), value.into())]));
        assert_eq!(sent(|client| client.keys().create_in_order("/foo", value).wait()).text(), body);
    }
    let options = DeleteOptions::new().prev_value("a b/c&é");
    let deletion = sent(|client| client.keys().delete_with("/foo", &options).wait());
    assert_eq!(deletion.target, "/v2/keys/foo?prevValue=a+b%2Fc%26%C3%A9");
}

#[test]
fn http_keys_api_create_action_and_update_action_are_sets_with_prev_exist() {
    let create = sent(|client| client.keys().create("/foo", "bar").wait());
    assert_eq!(form(&create), ("PUT", "/v2/keys/foo?prevExist=false", Some(FORM), "value=bar"));
    let update = sent(|client| client.keys().update("/foo", "bar").wait());
    assert_eq!(form(&update), ("PUT", "/v2/keys/foo?prevExist=true", Some(FORM), "value=bar"));
}

#[test]
fn create_in_order_action_posts_a_form() {
    let cases = [
        ("/v2/keys", "foo", "", None, "/v2/keys/foo", "value="),
        ("/pfx", "foo", "", None, "/pfx/foo", "value="),
        ("", "foo", "", None, "/foo", "value="),
        ("/v2/keys", "foo/bar/baz", "", None, "/v2/keys/foo/bar/baz", "value="),
        ("/foo/", "/bar", "", None, "/foo/bar", "value="),
        ("", "/foo/", "", None, "/foo/", "value="),
        ("", "foo", "baz", None, "/foo", "value=baz"),
        ("", "foo", "", Some(180_000), "/foo", "ttl=180&value="),
    ];
    for (prefix, dir, value, ttl, target, body) in cases {
        let options = ttl.map_or_default(|ttl| CreateInOrderOptions::new().ttl(ms(ttl)));
        let request = sent_to("", prefix, |client| client.keys().create_in_order_with(dir, value, &options).wait());
        assert_eq!(form(&request), ("POST", target, Some(FORM), body));
    }
}

#[test]
fn delete_action_has_everything_in_its_query() {
    let cases = [
        ("/v2/keys", "foo", DeleteOptions::new(), "/v2/keys/foo"),
        ("/pfx", "foo", DeleteOptions::new(), "/pfx/foo"),
        ("", "foo", DeleteOptions::new(), "/foo"),
        ("/v2/keys", "foo/bar/baz", DeleteOptions::new(), "/v2/keys/foo/bar/baz"),
        ("/foo/", "/bar", DeleteOptions::new(), "/foo/bar"),
        ("", "/foo/", DeleteOptions::new(), "/foo/"),
        ("", "foo", DeleteOptions::new().recursive(true), "/foo?recursive=true"),
        ("", "foo", DeleteOptions::new().prev_value("bar baz"), "/foo?prevValue=bar+baz"),
        ("", "foo", DeleteOptions::new().prev_index(12), "/foo?prevIndex=12"),
        ("", "foo", DeleteOptions::new().dir(true), "/foo?dir=true"),
    ];
    for (prefix, key, options, target) in cases {
        let request = sent_to("", prefix, |client| client.keys().delete_with(key, &options).wait());
        assert_eq!(form(&request), ("DELETE", target, Some(FORM), ""));
    }
}

#[test]
fn the_query_of_an_endpoint_goes_with_every_request() {
    let path = "/pfx/?x=1&recursive=true";
    let get = sent_to(path, "/v2/keys", |client| client.keys().get("/a").wait());
    assert_eq!(get.target, "/pfx/v2/keys/a?quorum=true&recursive=false&sorted=false&x=1");
    let set = sent_to(path, "/v2/keys", |client| client.keys().set("/a", "v").wait());
    assert_eq!(form(&set), ("PUT", "/pfx/v2/keys/a?recursive=true&x=1", Some(FORM), "value=v"));
    let post = sent_to("/?x=1", "/v2/keys", |client| client.keys().create_in_order("/a", "v").wait());
    assert_eq!(form(&post), ("POST", "/v2/keys/a?x=1", Some(FORM), "value=v"));
    let delete = sent_to("/?x=1", "/v2/keys", |client| client.keys().delete("/a").wait());
    assert_eq!(form(&delete), ("DELETE", "/v2/keys/a?x=1", Some(FORM), ""));
}

#[test]
fn a_query_that_has_a_name_twice_keeps_both_as_url_values_does() {
    let twice = sent_to("/?y=2&x=2&x=1", "/v2/keys", |client| client.keys().set("/a", "v").wait());
    assert_eq!(twice.target, "/v2/keys/a?x=2&x=1&y=2");
}

#[test]
fn http_cluster_client_get_version_asks_as_go_does() {
    let server = ScriptedServer::always(Reply::json(200, r#"{"etcdserver":"3.4.23","etcdcluster":"3.4.0"}"#));
    let version = client_over_v2(&server.endpoint()).version().wait().expect("a version");
    assert_eq!((version.server.as_str(), version.cluster.as_str()), ("3.4.23", "3.4.0"));
    let request = server.requests().remove(0);
    assert_eq!(form(&request), ("GET", "/version?quorum=false&recursive=false&sorted=false", None, ""));
}

#[test]
fn the_headers_are_few() {
    let server = ScriptedServer::always(accepted());
    let client = client_over_v2(&server.endpoint());
    client.keys().get("/a").wait().expect("answered");
    client.keys().set("/a", "v").wait().expect("answered");
    client.keys().create_in_order("/a", "v").wait().expect("answered");
    client.keys().delete("/a").wait().expect("answered");
    let agent = format!("libetcd_client/{}", env!("CARGO_PKG_VERSION"));
    for request in server.requests() {
        assert_eq!(request.version, "HTTP/1.1");
        assert_eq!(request.header("host"), Some(server.address().to_string().as_str()));
        assert_eq!(request.header("user-agent"), Some(agent.as_str()));
        let mut names: Vec<_> = request.headers.iter().map(|(name, _)| name.to_ascii_lowercase()).collect();
        // Neither Expect nor Accept-Encoding, nor anything else.
        names.retain(|name| !(name == "content-length" && request.method == "DELETE"));
        names.retain(|name| !(name == "accept" && crate::carriers::is_on_reqwest()));
        names.sort();
        match request.method.as_str() {
            "GET" => assert_eq!(names, ["host", "user-agent"]),
            "DELETE" => assert_eq!(names, ["content-type", "host", "user-agent"]),
            _ => assert_eq!(names, ["content-length", "content-type", "host", "user-agent"]),
        }
    }
}

//! HTTP proxies: told whole URLs, shown their own credentials, and never on the way to this machine itself.

use std::process::Command;

use etcd_client::{Client, Config, ErrorKind, LogLevel, Outcome};
use etcd_test_clients::{
    Journal, ValueText, config_over_v2, config_with_proxy_from_environment, kinds, starting_at_first,
};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Reply, ScriptedServer, refused_endpoint};

use crate::member::Does::Answers;
use crate::member::Protocol;
use crate::secrets::texts;
use crate::wire::accepted;

/// A name that never resolves (RFC 6761).
const ETCD: &str = "http://etcd.invalid:2379";

fn through(proxy: &ScriptedServer) -> Config {
    config_over_v2(&[ETCD.into()]).set("proxy", proxy.endpoint())
}

#[test]
fn a_proxy_is_told_the_whole_url_and_the_host_of_the_endpoint() {
    let proxy = ScriptedServer::always(accepted());
    let client = Client::new(through(&proxy)).expect("a client");
    client.keys().get("/foo").wait().expect("answered");
    client.keys().create("/foo", "a b").wait().expect("answered");
    client.keys().delete("/foo").wait().expect("answered");
    let targets: Vec<_> =
        proxy.requests().iter().map(|request| format!("{} {}", request.method, request.target)).collect();
    let expected = [
        format!("GET {ETCD}/v2/keys/foo?quorum=true&recursive=false&sorted=false"),
        format!("PUT {ETCD}/v2/keys/foo?prevExist=false"),
        format!("DELETE {ETCD}/v2/keys/foo"),
    ];
    assert_eq!(targets, expected);
    assert_eq!(proxy.requests()[1].text(), "value=a+b");
    for request in proxy.requests() {
        assert_eq!((request.header("host"), request.version.as_str()), (Some("etcd.invalid:2379"), "HTTP/1.1"));
        assert_eq!((request.header("proxy-authorization"), request.header("authorization")), (None, None));
    }
    assert_eq!(proxy.connections(), 1, "the connection to a proxy is kept");
}

#[test]
fn a_proxy_gets_the_credentials_of_its_url_and_the_endpoint_gets_its_own() {
    let proxy = ScriptedServer::always(accepted());
    let url = format!("http://pr%40xy:s%3Acret@{}", proxy.address());
    let config = config_over_v2(&[ETCD.into()]).set("proxy", url).credentials("user", "pass");
    let client = Client::new(config).expect("a client");
    client.keys().get("/foo").wait().expect("answered");
    let request = proxy.requests().remove(0);
    assert_eq!(request.header("proxy-authorization"), Some("Basic cHJAeHk6czpjcmV0"));
    assert_eq!(request.header("authorization"), Some("Basic dXNlcjpwYXNz"));
}

#[test]
fn a_proxys_credentials_go_to_no_endpoint() {
    let (proxy, direct) = (ScriptedServer::always(accepted()), ScriptedServer::always(accepted()));
    let url = format!("http://proxy:secret@{}", proxy.address());
    let client = Client::new(config_over_v2(&[direct.endpoint()]).set("proxy", url)).expect("a client");
    client.keys().get("/foo").wait().expect("answered");
    assert_eq!(direct.requests()[0].header("proxy-authorization"), None);
}

#[on_both_protocols]
fn loopback_is_never_asked_through_a_proxy(protocol: Protocol) {
    let (proxy, direct) = (ScriptedServer::always(accepted()), protocol.member(Answers));
    for host in ["127.0.0.1", "localhost", "LOCALHOST"] {
        let endpoint = direct.endpoint().replace("127.0.0.1", host);
        let config = protocol.config(std::slice::from_ref(&endpoint)).set("proxy", proxy.endpoint());
        let client = Client::new(config).expect("a client");
        assert_eq!(client.keys().get("/foo").wait().expect(&endpoint).value_text(), "/foo");
    }
    assert_eq!((direct.calls(), proxy.connections()), (3, 0));
}

#[test]
fn redirects_go_through_the_proxy_or_not_as_their_host_says() {
    let direct = ScriptedServer::always(accepted());
    let location = format!("{}/direct", direct.endpoint());
    let proxy = ScriptedServer::by(move |request| {
        let next = if request.target.starts_with(ETCD) { "http://other.invalid/next?x=1" } else { location.as_str() };
        Reply::new(307).header("Location", next)
    });
    let client = Client::new(through(&proxy)).expect("a client");
    client.keys().set("/foo", "bar").wait().expect("followed");
    let (asked, reached) = (proxy.requests(), direct.requests());
    assert_eq!(
        (asked[1].target.as_str(), asked[1].header("host")),
        ("http://other.invalid/next?x=1", Some("other.invalid"))
    );
    assert_eq!((reached[0].target.as_str(), reached[0].text()), ("/direct", "value=bar"));
}

#[on_both_protocols]
fn without_a_proxy_the_name_itself_is_looked_up(protocol: Protocol) {
    let client = Client::new(protocol.config(&[ETCD.into()]).set("proxy", "")).expect("a client");
    let failure = client.keys().create("/foo", "bar").wait().expect_err("no such name");
    assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::Cluster, vec![ErrorKind::Dns]));
    assert_eq!(failure.outcome(), Outcome::NotApplied);
}

#[on_both_protocols]
fn a_proxy_that_refuses_connections_is_named_without_its_credentials(protocol: Protocol) {
    let refused = refused_endpoint();
    let journal = Journal::new();
    let config = journal.on(protocol.config(&[ETCD.into()]), LogLevel::Debug);
    let config = config.set("proxy", format!("http://proxy:hush@{}", refused.address()));
    let client = Client::new(config).expect("a client");
    let failure = client.keys().create("/foo", "bar").wait().expect_err("refused");
    assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::Cluster, vec![ErrorKind::Connect]));
    assert_eq!(failure.outcome(), Outcome::NotApplied);
    assert!(failure.to_string().contains(&refused.endpoint()), "{failure}");
    let shown = format!("{:?} {:?}", texts(&failure), journal.lines());
    for secret in ["hush", "cHJveHk6aHVzaA"] {
        assert!(!shown.contains(secret), "{shown}");
    }
}

#[test]
fn a_proxy_that_fails_is_a_failing_endpoint() {
    let proxy = ScriptedServer::by(|request| match request.header("host") {
        Some("etcd.invalid:2379") => Reply::new(502),
        _ => accepted(),
    });
    let other = "http://other.invalid:2379";
    let config = config_over_v2(&[ETCD.into(), other.into()]).set("proxy", proxy.endpoint());
    let client = starting_at_first(&config, ETCD);
    client.keys().get("/foo").wait().expect("the other endpoint answers");
    let client = Client::new(through(&proxy)).expect("a client");
    let failure = client.keys().create("/foo", "bar").wait().expect_err("502");
    assert_eq!(
        (failure.kind(), failure.http_status(), failure.outcome()),
        (ErrorKind::HttpStatus, Some(502), Outcome::MaybeApplied)
    );
    assert_eq!(failure.endpoint(), Some(ETCD));
}

#[test]
fn only_urls_of_http_proxies_are_taken() {
    for url in ["https://proxy:1", "socks5://proxy:1", "proxy:1", "http://"] {
        let failure = config_over_v2(&[]).set("proxy", url).check().expect_err(url);
        assert_eq!(failure.kind(), ErrorKind::InvalidArgument, "{url}");
    }
}

/// Runs `in_this_environment` in a process of its own, where it reads a proxy from its environment.
fn child(variables: &[(&str, &str)], expectation: &str) {
    let mut command = Command::new(std::env::current_exe().expect("this program"));
    for name in ["HTTP_PROXY", "http_proxy", "ALL_PROXY", "all_proxy", "NO_PROXY", "no_proxy", "REQUEST_METHOD"] {
        command.env_remove(name);
    }
    command.args(["--exact", "proxies::in_this_environment", "--ignored"]).env(EXPECTATION, expectation);
    let output = command.envs(variables.iter().copied()).output().expect("start it");
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(output.status.success() && text.contains("1 passed"), "{variables:?}: {text}");
}

const EXPECTATION: &str = "SCRIPTED_PROXY_EXPECTATION";

#[test]
#[ignore = "run by the next test, in a process of its own"]
fn in_this_environment() {
    let config = config_with_proxy_from_environment(&[ETCD.into()]).protocol(etcd_client::Protocol::V2);
    let result = match std::env::var(EXPECTATION).as_deref() {
        Ok("proxied") => {
            return drop(Client::new(config).expect("a client").keys().get("/foo").wait().expect("through the proxy"));
        }
        Ok("direct") => Client::new(config).expect("a client").keys().get("/foo").wait(),
        Ok("switched off") => Client::new(config.set("proxy", "")).expect("a client").keys().get("/foo").wait(),
        _ => return,
    };
    assert_eq!(kinds(&result.expect_err("no such name")), [ErrorKind::Dns]);
}

#[test]
fn the_environment_says_which_proxy() {
    let proxy = ScriptedServer::always(accepted());
    let url = proxy.endpoint();
    child(&[("HTTP_PROXY", &url)], "proxied");
    child(&[("http_proxy", &url)], "proxied");
    child(&[("ALL_PROXY", &url)], "proxied");
    assert_eq!(proxy.requests().len(), 3);
    child(&[], "direct");
    child(&[("HTTP_PROXY", &url)], "switched off");
    child(&[("HTTP_PROXY", &url), ("NO_PROXY", "example.com,.invalid")], "direct");
    child(&[("http_proxy", &url), ("no_proxy", "etcd.invalid")], "direct");
    child(&[("http_proxy", &url), ("no_proxy", "*")], "direct");
    // Go as well: in a CGI program a header called Proxy sets it.
    child(&[("HTTP_PROXY", &url), ("REQUEST_METHOD", "GET")], "direct");
    assert_eq!(proxy.requests().len(), 3);
}

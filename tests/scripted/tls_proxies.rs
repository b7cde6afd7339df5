//! Tunnels: a proxy on the way to an https endpoint is asked for one, and hears nothing of what goes through it.

use etcd_client::{Client, Config, ErrorKind, Outcome};
use etcd_test_clients::kinds;
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Authority, ConnectProxy};

use crate::member::Does::Answers;
use crate::member::Protocol;
use crate::member::tls::TlsMember;
use crate::secrets::texts;

/// A name that never resolves (RFC 6761).
const NAME: &str = "etcd.invalid";

fn member(protocol: Protocol, name: &str) -> (Authority, TlsMember) {
    let authority = Authority::new("tests");
    let member = protocol.tls_member(authority.server(&[name]).server_config(None), Answers);
    (authority, member)
}

fn config(protocol: Protocol, authority: &Authority) -> Config {
    protocol.trusting(authority, &[format!("https://{NAME}:2379")])
}

#[on_both_protocols]
fn an_https_endpoint_is_reached_through_a_tunnel(protocol: Protocol) {
    let (authority, member) = member(protocol, NAME);
    let proxy = ConnectProxy::to(member.front.address());
    let url = format!("http://pr%40xy:hush@{}", proxy.address());
    let client =
        Client::new(config(protocol, &authority).set("proxy", &url).credentials("user", "pass")).expect("a client");
    client.keys().set("/keyname", "one").wait().expect("through the tunnel");
    client.keys().get("/keyname").wait().expect("through the same tunnel");
    let heard = proxy.heard();
    assert_eq!(heard.len(), 1, "{heard:?}");
    assert!(heard[0].starts_with("CONNECT etcd.invalid:2379 HTTP/1.1\r\nHost: etcd.invalid:2379\r\n"), "{heard:?}");
    assert!(heard[0].contains("\r\nProxy-Authorization: Basic cHJAeHk6aHVzaA==\r\n"), "{heard:?}");
    assert!(!heard[0].contains("dXNlcjpwYXNz"), "the endpoint's credentials are not the proxy's: {heard:?}");
    let carried = proxy.carried();
    assert_eq!(carried[..2], [22, 3]);
    assert!(!String::from_utf8_lossy(&carried).contains("keyname"));
}

#[on_both_protocols]
fn every_success_opens_a_tunnel(protocol: Protocol) {
    let (authority, member) = member(protocol, NAME);
    for answer in [
        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n\r\n",
        "HTTP/1.1 201 Created\r\n\r\n",
        "HTTP/1.0 299 Fine\r\nX-Note: one\r\n two\r\n\r\n",
    ] {
        let proxy = ConnectProxy::answering(answer, Some(member.front.address()));
        let client = Client::new(config(protocol, &authority).set("proxy", proxy.url())).expect("a client");
        client.keys().get("/foo").wait().expect(answer);
    }
}

#[on_both_protocols]
fn a_tunnel_that_is_refused_is_told_with_proxy_and_status(protocol: Protocol) {
    let cases = [
        ("HTTP/1.1 403 Forbidden\r\nContent-Length: 3\r\n\r\nno!", "refused the tunnel: HTTP 403 Forbidden"),
        ("HTTP/1.0 502 Bad Gateway\r\n\r\n", "refused the tunnel: HTTP 502 Bad Gateway"),
        ("HTTP/1.1 407 Proxy Authentication Required\r\n\r\n", "demands a user name and password (HTTP 407)"),
        ("HTTP/1.1 2ab OK\r\n\r\n", "refused the tunnel: HTTP 2ab OK"),
        (format!("HTTP/1.1 200 OK\r\nVia: {}", "x".repeat(17_000)).leak(), "is longer than 16 KiB"),
        ("SSH-2.0-x\r\n\r\n", "does not answer in HTTP"),
        ("", "broke: it closed without an answer"),
    ];
    for (answer, words) in cases {
        let proxy = ConnectProxy::answering(answer, None);
        let client =
            Client::new(config(protocol, &Authority::new("tests")).set("proxy", proxy.url())).expect("a client");
        let failure = client.keys().create("/foo", "bar").wait().expect_err("refused");
        assert_eq!(
            (kinds(&failure), failure.outcome()),
            (vec![ErrorKind::Connect], Outcome::NotApplied),
            "{failure:?}"
        );
        assert!(failure.to_string().contains(words) && failure.to_string().contains(&proxy.url()), "{failure:?}");
        assert!(failure.to_string().contains("https://etcd.invalid:2379"), "{failure:?}");
    }
}

#[on_both_protocols]
fn refused_credentials_of_a_proxy_are_not_shown(protocol: Protocol) {
    let proxy = ConnectProxy::answering("HTTP/1.1 407 Proxy Authentication Required\r\n\r\n", None);
    let url = format!("http://user:hush@{}", proxy.address());
    let client = Client::new(config(protocol, &Authority::new("tests")).set("proxy", &url)).expect("a client");
    let failure = client.keys().get("/foo").wait().expect_err("refused");
    assert!(failure.to_string().contains("refused its user name and password (HTTP 407)"), "{failure:?}");
    assert!(texts(&failure).iter().all(|text| !text.contains("hush")), "{failure:?}");
}

#[on_both_protocols]
fn loopback_is_never_tunnelled(protocol: Protocol) {
    let (authority, member) = member(protocol, "127.0.0.1");
    let proxy = ConnectProxy::to(member.front.address());
    let config = protocol.trusting(&authority, &[member.endpoint()]);
    let client = Client::new(config.set("proxy", proxy.url())).expect("a client");
    client.keys().get("/foo").wait().expect("directly");
    assert_eq!(proxy.heard(), Vec::<String>::new());
}

#[on_both_protocols]
fn the_name_behind_a_tunnel_is_still_checked(protocol: Protocol) {
    let (authority, member) = member(protocol, "other.invalid");
    let proxy = ConnectProxy::to(member.front.address());
    let client = Client::new(config(protocol, &authority).set("proxy", proxy.url())).expect("a client");
    let failure = client.keys().get("/foo").wait().expect_err("another name");
    assert_eq!(kinds(&failure), [ErrorKind::Tls], "{failure:?}");
    assert!(failure.to_string().contains("is not for 'etcd.invalid': it is for 'other.invalid'"), "{failure:?}");
}

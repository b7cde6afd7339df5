//! A proxy that only the environment names never reads a secret. Each client runs in a process of its own, which has the variable.

use std::fmt::Debug;
use std::process::Command;

use etcd_client::{Client, Config, Error, ErrorKind, Outcome, Protocol};
use etcd_test_clients::{config_with_proxy_from_environment, kinds, ms};
use etcd_test_support::{Authority, ConnectProxy, Reply, ScriptedServer};

use crate::member::Does::Answers;
use crate::member::Protocol::V3;
use crate::member::v3::answering;
use crate::secrets::texts;
use crate::wire::accepted;

/// A name that never resolves (RFC 6761), so only the proxy leads there.
const ETCD: &str = "http://etcd.invalid:2379";
const SECRET: &str = "hush-hush";
const CASE: &str = "SCRIPTED_PROXY_CASE";
const ARGUMENT: &str = "SCRIPTED_PROXY_ARGUMENT";

fn run_child(case: &str, variable: &str, proxy: &str, argument: &str) {
    let mut command = Command::new(std::env::current_exe().expect("this program"));
    for name in ["HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY", "NO_PROXY", "REQUEST_METHOD"] {
        command.env_remove(name).env_remove(name.to_lowercase());
    }
    command.args(["--exact", "proxy_secrets::child", "--ignored"]);
    let output = command.env(CASE, case).env(ARGUMENT, argument).env(variable, proxy).output().expect("start it");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success() && text.contains("1 passed"), "{case} with {variable}: {text}");
}

#[test]
#[ignore = "run by the other tests, in a process of its own"]
fn child() {
    let argument = std::env::var(ARGUMENT).unwrap_or_default();
    match std::env::var(CASE).as_deref() {
        Ok("v2") => send_secrets(Protocol::V2),
        Ok("auto") => send_secrets(Protocol::Auto),
        Ok("v3") => {
            send_secrets(Protocol::V3);
            send_token();
        }
        Ok("redirect") => {
            let client = Client::new(config(&argument, Protocol::V2)).expect("a client");
            assert_refused(client.users().change_password("ann", SECRET).wait());
        }
        Ok("named") => get_with_password(config(ETCD, Protocol::V3).set("proxy", &argument)),
        Ok("tls") => get_with_password(config("https://etcd.invalid:2379", Protocol::V3).set("ca_pem", &argument)),
        _ => {}
    }
}

fn config(endpoint: &str, protocol: Protocol) -> Config {
    config_with_proxy_from_environment(&[]).endpoints([endpoint]).protocol(protocol)
}

#[track_caller]
fn assert_refused(result: Result<impl Debug, Error>) {
    let failure = result.expect_err("refused");
    assert_eq!(
        (kinds(&failure), failure.outcome()),
        (vec![ErrorKind::Unsupported], Outcome::NotApplied),
        "{failure:?}"
    );
    assert!(failure.to_string().contains("NO_PROXY") && failure.to_string().contains("setting proxy"), "{failure:?}");
    assert!(!texts(&failure).join("\n").contains(SECRET), "{failure:?}");
}

fn send_secrets(protocol: Protocol) {
    for config in [
        config(ETCD, protocol).credentials("ann", SECRET),
        config(&ETCD.replace("//", &format!("//ann:{SECRET}@")), protocol),
        config(ETCD, protocol).set("headers.authorization", SECRET),
        config(ETCD, protocol).set("headers.x-api-key", SECRET),
    ] {
        let client = Client::new(config).expect("a client");
        assert_refused(client.keys().create("/foo", "bar").wait());
    }

    let client = Client::new(config(ETCD, protocol).set("headers.host", "etcd.test")).expect("a client");
    client.keys().get("/foo").wait().expect("no secret");
    assert_refused(client.users().change_password("ann", SECRET).wait());
    client.set_header("authorization", SECRET).expect("a header");
    assert_refused(client.keys().get("/foo").wait());
    client.set_header("authorization", "").expect("no header");
    client.keys().get("/foo").wait().expect("no secret");
    client.set_credentials("ann", SECRET).expect("a login");
    assert_refused(client.keys().get("/foo").wait());
}

fn send_token() {
    let client = Client::new(config(ETCD, Protocol::V3)).expect("a client");
    assert_refused(client.users().add("ann", SECRET).wait());
    client.set_token(SECRET).expect("a token");
    assert_refused(client.kv().get("foo").wait());
    let watcher = client.kv().watch("foo").expect("a watcher");
    let failure = watcher.ready().timeout(ms(5000)).wait().expect_err("refused");
    assert!(failure.to_string().contains("NO_PROXY"), "{failure:?}");
}

fn get_with_password(config: Config) {
    let client = Client::new(config.credentials("ann", SECRET)).expect("a client");
    client.keys().get("/foo").wait().expect("through the proxy");
}

#[test]
fn no_secret_is_forwarded_over_v2() {
    let proxy = ScriptedServer::always(accepted());
    run_child("v2", "HTTP_PROXY", &proxy.endpoint(), "");
    run_child("auto", "ALL_PROXY", &proxy.endpoint(), "");
    for request in proxy.requests() {
        assert_eq!((request.header("authorization"), request.header("x-api-key")), (None, None));
        assert!(!request.text().contains(SECRET));
    }
}

#[test]
fn no_secret_passes_a_plain_tunnel() {
    let member = answering();
    let proxy = ConnectProxy::to(member.address());
    run_child("v3", "HTTP_PROXY", &proxy.url(), "");
    assert!(!String::from_utf8_lossy(&proxy.carried()).contains(SECRET));
    for call in member.calls() {
        assert_eq!(["authorization", "x-api-key", "token"].map(|name| call.header(name)), [None; 3]);
    }
}

#[test]
fn a_redirect_leads_no_password_to_the_proxy() {
    let proxy = ScriptedServer::always(accepted());
    let member = ScriptedServer::always(Reply::new(307).header("Location", &format!("{ETCD}/v2/auth/users/ann")));
    run_child("redirect", "HTTP_PROXY", &proxy.endpoint(), &member.endpoint());
    assert_eq!(proxy.connections(), 0);
}

#[test]
fn a_login_passes_a_proxy_that_the_program_has_named() {
    let member = answering();
    let proxy = ConnectProxy::to(member.address());
    run_child("named", "HTTP_PROXY", &proxy.url(), &proxy.url());
}

#[test]
fn a_login_passes_inside_tls() {
    let authority = Authority::new("tests");
    let member = V3.tls_member(authority.server(&["etcd.invalid"]).server_config(None), Answers);
    let proxy = ConnectProxy::to(member.front.address());
    run_child("tls", "ALL_PROXY", &proxy.url(), authority.pem());
}

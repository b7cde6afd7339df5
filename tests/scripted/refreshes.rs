//! A refresh over v2 empties the key where etcd is older than 2.3, which takes it for a set of the empty value.

use etcd_client::keys::{Response, SetOptions};
use etcd_client::{Client, Error, ErrorKind, Outcome};
use etcd_test_clients::ms;
use etcd_test_support::{Reply, ScriptedServer};

use crate::member::Protocol::V2;
use crate::wire::accepted;

/// An etcd that tells its version so.
fn etcd(version: &'static str) -> ScriptedServer {
    ScriptedServer::by(move |request| match request.path() {
        "/version" => Reply::new(200).body(version),
        _ => accepted(),
    })
}

fn refresh(client: &Client) -> Result<Response, Error> {
    client.keys().set_with("/k", "", &SetOptions::new().refresh(true).ttl(ms(5000))).wait()
}

/// The methods of what it was asked.
fn asked(server: &ScriptedServer) -> Vec<String> {
    server.requests().into_iter().map(|request| request.method).collect()
}

#[test]
fn an_etcd_that_knows_no_refresh_gets_none() {
    for (version, shown) in [
        (r#"{"etcdserver":"2.2.5","etcdcluster":"2.2.0"}"#, "etcd 2.2.0"),
        (r#"{"etcdserver":"2.2.5","etcdcluster":"not_decided"}"#, "etcd 2.2.5"),
        // Some of its members are older than the one that answers.
        (r#"{"etcdserver":"2.3.8","etcdcluster":"2.1.0"}"#, "etcd 2.1.0"),
        ("etcd 2.0.13", "etcd 2.0.13"),
    ] {
        let server = etcd(version);
        let client = V2.client(&[server.endpoint()]);
        for _ in 0..2 {
            let failure = refresh(&client).expect_err(version);
            assert_eq!(
                (failure.kind(), failure.outcome()),
                (ErrorKind::Unsupported, Outcome::NotApplied),
                "{failure:?}"
            );
            assert!(failure.to_string().contains(shown), "{failure}");
        }
        assert_eq!(asked(&server), ["GET", "GET"], "nothing was written");
    }
}

#[test]
fn the_version_is_asked_before_the_first_refresh_alone() {
    for version in [r#"{"etcdserver":"2.3.8","etcdcluster":"2.3.0"}"#, r#"{"etcdserver":"3.4.23"}"#, "who knows"] {
        let server = etcd(version);
        let client = V2.client(&[server.endpoint()]);
        for _ in 0..3 {
            refresh(&client).expect(version);
        }
        client.keys().set("/k", "v").wait().expect("set");
        assert_eq!(asked(&server), ["GET", "PUT", "PUT", "PUT", "PUT"], "{version}");
    }
}

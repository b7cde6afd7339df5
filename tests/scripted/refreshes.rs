//! A refresh over v2 empties the key where etcd is older than 2.3, which takes it for a set of the empty value.

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Failure, Response, Set};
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

fn refresh(client: &etcd_test_harness::Client) -> Result<Response, Failure> {
    client.set_with(None, "/k", "", &Set { refresh: true, ttl_ms: Some(5000), ..Set::default() })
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
            assert_eq!((failure.status, failure.outcome), (ETCD_ERR_UNSUPPORTED, ETCD_NOT_APPLIED), "{failure:?}");
            assert!(failure.message.contains(shown), "{}", failure.message);
        }
        assert_eq!(asked(&server), ["GET", "GET"], "nothing was written");
    }
}

#[test]
fn the_version_is_asked_before_the_first_refresh_alone() {
    for version in [r#"{"etcdserver":"2.3.8","etcdcluster":"2.3.0"}"#, r#"{"etcdserver":"3.4.23"}"#, "who knows"] {
        let server = etcd(version);
        let client = V2.client(&[server.endpoint()]);
        (0..3).for_each(|_| drop(refresh(&client).expect(version)));
        client.set("/k", "v").expect("set");
        assert_eq!(asked(&server), ["GET", "PUT", "PUT", "PUT", "PUT"], "{version}");
    }
}

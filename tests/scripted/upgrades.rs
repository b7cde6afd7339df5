//! A client that outlives the upgrade of its member.

use std::sync::{Arc, Mutex};

use etcd_client::kv::PutOptions;
use etcd_client::testing::messages::{DowngradeResponse, StatusResponse};
use etcd_client::{Client, Error, ErrorKind, Outcome};
use etcd_test_support::{GrpcReply, ScriptedGrpc};
use prost::Message;

use crate::member::Protocol::V3;
use crate::member::v3::answer;

/// Makes the call at a member on 3.4, and again when that one alone is on 3.5.
fn is_sent_only_before_the_upgrade(method: &str, call: impl Fn(&Client) -> Result<(), Error>) {
    let release = Arc::new(Mutex::new("3.4.23"));
    let current = release.clone();
    let member = ScriptedGrpc::by(move |call| {
        let version = current.lock().expect("lock").to_string();
        GrpcReply::message(&match call.method.rsplit('/').next() {
            Some("Status") => StatusResponse { version, ..StatusResponse::default() }.encode_to_vec(),
            Some("Downgrade") => DowngradeResponse { version: "3.4.0".into() }.encode_to_vec(),
            _ => Vec::new(),
        })
    });
    let client = V3.client(&[member.endpoint()]);
    call(&client).expect("harmless");

    *release.lock().expect("lock") = "3.5.36";
    let failure = call(&client).expect_err("harmful");
    assert_eq!(failure.outcome(), Outcome::NotApplied);
    assert!(failure.to_string().contains("whose version is still 3.4"), "{failure:?}");
    assert_eq!(member.calls().iter().filter(|call| call.method.ends_with(method)).count(), 1);
}

#[test]
fn no_password_is_emptied_on_the_other_members() {
    is_sent_only_before_the_upgrade("UserChangePassword", |client| {
        client.users().change_password("ann", "hush").wait()
    });
    is_sent_only_before_the_upgrade("UserAdd", |client| client.users().add("ann", "hush").wait());
}

#[test]
fn the_other_members_are_not_crashed() {
    is_sent_only_before_the_upgrade("AuthStatus", |client| client.auth().revision().wait().map(drop));
}

#[test]
fn a_release_is_asked_for_again_on_a_new_connection() {
    let release = Arc::new(Mutex::new("3.5.36"));
    let current = release.clone();
    let member = ScriptedGrpc::by(move |call| {
        let version = current.lock().expect("lock").to_string();
        match call.method.ends_with("/Status") {
            true => GrpcReply::message(&StatusResponse { version, ..StatusResponse::default() }.encode_to_vec()),
            false => answer(call),
        }
    });
    let client = V3.client(&[member.endpoint()]);
    let put = || client.kv().put_with("k", "v", &PutOptions::new().ignore_lease(true)).wait().map(drop);
    (0..2).for_each(|_| put().expect("new enough"));
    assert_eq!(member.calls().iter().filter(|call| call.method.ends_with("/Status")).count(), 1);

    *release.lock().expect("lock") = "3.1.0";
    member.close_idle_connections();
    client.kv().get("k").wait().expect("a new connection");
    assert_eq!(put().expect_err("too old").kind(), ErrorKind::Unsupported);
}

#[test]
fn a_user_is_added_as_soon_as_a_new_cluster_has_its_version() {
    let mut refusals = 2;
    let member = ScriptedGrpc::by(move |call| match call.method.rsplit('/').next() {
        Some("Status") => GrpcReply::message(
            &StatusResponse { version: "3.5.36".into(), ..StatusResponse::default() }.encode_to_vec(),
        ),
        Some("Downgrade") if refusals > 0 => {
            refusals -= 1;
            GrpcReply::refusal(14, "etcdserver: cluster version not found during downgrade")
        }
        Some("Downgrade") => GrpcReply::refusal(3, "etcdserver: invalid downgrade target version"),
        _ => GrpcReply::message(b""),
    });
    V3.client(&[member.endpoint()]).users().add("ann", "hush").wait().expect("after the wait");
}

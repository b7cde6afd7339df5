//! A client that outlives the upgrade of its member.

use std::sync::{Arc, Mutex};

use etcd_client::testing::messages::{DowngradeResponse, StatusResponse};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Failure};
use etcd_test_support::{GrpcReply, ScriptedGrpc};
use prost::Message;

use crate::member::Protocol::V3;

/// Makes the call at a member on 3.4, and again when that one alone is on 3.5.
fn is_sent_only_before_the_upgrade(method: &str, call: impl Fn(&Client) -> Result<(), Failure>) {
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
    assert_eq!(failure.outcome, ETCD_NOT_APPLIED);
    assert!(failure.message.contains("whose version is still 3.4"), "{failure:?}");
    assert_eq!(member.calls().iter().filter(|call| call.method.ends_with(method)).count(), 1);
}

#[test]
fn no_password_is_emptied_on_the_other_members() {
    is_sent_only_before_the_upgrade("UserChangePassword", |client| client.auth().user_change_password("ann", "hush"));
    is_sent_only_before_the_upgrade("UserAdd", |client| client.auth().user_add("ann", "hush"));
}

#[test]
fn the_other_members_are_not_crashed() {
    is_sent_only_before_the_upgrade("AuthStatus", |client| client.auth().revision().map(drop));
}

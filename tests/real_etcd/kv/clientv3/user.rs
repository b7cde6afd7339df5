//! Errors about users.

use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Failure};
use etcd_test_support::EtcdServer;

use crate::kv::store::{Store, config, not_applied, refused, v3_only};

#[track_caller]
fn assert_refused(result: Result<(), Failure>, code: i32) {
    let failure = not_applied(result, ETCD_ERR_AUTH);
    assert_eq!(failure.api_code, code, "{failure:?}");
}

fn with_auth() -> EtcdServer {
    v3_only().plain().auth("root", "toor").start()
}

fn user(server: &EtcdServer, name: &str, password: &str) -> Client {
    config(server).credentials(name, password).build()
}

#[test]
fn user_error() {
    let store = Store::empty();
    let auth = store.client.auth();
    auth.user_add("bob", "first").expect("a user");
    assert_refused(auth.user_add("bob", "first"), ETCD_API_USER_EXISTS);
    assert_refused(auth.user_remove("nobody"), ETCD_API_USER_NOT_FOUND);
    assert_refused(auth.user_grant("bob", &["nothing"]), ETCD_API_ROLE_NOT_FOUND);
}

#[test]
fn add_user_after_delete() {
    let server = with_auth();
    let root = user(&server, "root", "toor");
    let log_in = |password| user(&server, "bob", password).kv().get("a");
    // bob has no role, so a denied permission shows that the login succeeded.
    root.auth().user_add("bob", "first").expect("a user");
    refused(log_in("first"), ETCD_API_PERMISSION_DENIED);
    root.auth().user_remove("bob").expect("a removal");
    refused(log_in("first"), ETCD_API_AUTH_FAILED);
    root.auth().user_add("bob", "first").expect("a user");
    refused(log_in("first"), ETCD_API_PERMISSION_DENIED);
    root.auth().user_change_password("bob", "second").expect("a change");
    refused(log_in("first"), ETCD_API_AUTH_FAILED);
    refused(log_in("second"), ETCD_API_PERMISSION_DENIED);
}

#[test]
fn user_error_auth() {
    let server = with_auth();
    let add = |name, password| user(&server, name, password).auth().user_add("bob", "first");
    assert_refused(add("", ""), ETCD_API_USER_EMPTY);
    assert_refused(add("nobody", "toor"), ETCD_API_AUTH_FAILED);
    assert_refused(add("root", "wrong"), ETCD_API_AUTH_FAILED);
    add("root", "toor").expect("a user");
}

#[test]
fn get_token_without_auth() {
    let server = v3_only().without_auth().start();
    user(&server, "root", "unused").kv().put("a", "1").expect("a put");
}

//! Errors about users.

use etcd_client::{ApiCode, ErrorKind, Result};
use etcd_test_support::EtcdServer;

use crate::kv::store::{Store, client_as, not_applied, refused, v3_only};

#[track_caller]
fn assert_refused(result: Result<()>, code: ApiCode) {
    let failure = not_applied(result, ErrorKind::Auth);
    assert_eq!(failure.api_code(), Some(code), "{failure:?}");
}

fn with_auth() -> EtcdServer {
    v3_only().plain().auth("root", "toor").start()
}

#[test]
fn user_error() {
    let store = Store::empty();
    let users = store.client.users();
    users.add("bob", "first").wait().expect("a user");
    assert_refused(users.add("bob", "first").wait(), ApiCode::USER_EXISTS);
    assert_refused(users.remove("nobody").wait(), ApiCode::USER_NOT_FOUND);
    assert_refused(users.grant("bob", ["nothing"]).wait(), ApiCode::ROLE_NOT_FOUND);
}

#[test]
fn add_user_after_delete() {
    let server = with_auth();
    let root = client_as(&server, "root", "toor");
    let log_in = |password| client_as(&server, "bob", password).kv().get("a").wait();
    // bob has no role, so a denied permission shows that the login succeeded.
    root.users().add("bob", "first").wait().expect("a user");
    refused(log_in("first"), ApiCode::PERMISSION_DENIED);
    root.users().remove("bob").wait().expect("a removal");
    refused(log_in("first"), ApiCode::AUTH_FAILED);
    root.users().add("bob", "first").wait().expect("a user");
    refused(log_in("first"), ApiCode::PERMISSION_DENIED);
    root.users().change_password("bob", "second").wait().expect("a change");
    refused(log_in("first"), ApiCode::AUTH_FAILED);
    refused(log_in("second"), ApiCode::PERMISSION_DENIED);
}

#[test]
fn user_error_auth() {
    let server = with_auth();
    let add = |name, password| client_as(&server, name, password).users().add("bob", "first").wait();
    assert_refused(add("", ""), ApiCode::USER_EMPTY);
    assert_refused(add("nobody", "toor"), ApiCode::AUTH_FAILED);
    assert_refused(add("root", "wrong"), ApiCode::AUTH_FAILED);
    add("root", "toor").expect("a user");
}

#[test]
fn get_token_without_auth() {
    let server = v3_only().without_auth().start();
    client_as(&server, "root", "unused").kv().put("a", "1").wait().expect("a put");
}

//! A value that a setting has refused, or half of a login, makes no client with the defaults in its place.

use etcd_client::{Client, Config, ErrorKind};
use etcd_test_clients::config;

#[track_caller]
fn assert_no_client(config: Config, words: &str) {
    let failure = Client::new(config).expect_err(words);
    assert_eq!(failure.kind(), ErrorKind::InvalidArgument);
    assert!(failure.to_string().contains(words), "{failure:?}");
}

#[test]
fn a_refused_protocol_makes_no_client() {
    assert_no_client(config(&[]).set("protocol", "4"), "protocol: ");
}

#[test]
fn a_password_needs_a_name() {
    assert_no_client(config(&[]).set("password", "hush"), "password: has no user name");
    assert_no_client(config(&[]).set("password", "hush").set("username", ""), "password: has no user name");
    assert_no_client(config(&["http://:hush@127.0.0.1:1".into()]), "has no user name");
    assert_no_client(config(&[]).credentials("", "hush"), "password: has no user name");

    let client = Client::new(config(&[]).set("password", "hush").set("username", "ann")).expect("a client");
    assert_eq!(client.set_credentials("", "hush").expect_err("no name").kind(), ErrorKind::InvalidArgument);
    client.set_credentials("", "").expect("no login");
}

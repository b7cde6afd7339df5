//! A `Registration` keeps its key in etcd.

use std::time::Duration;

use etcd_client::coordination::Registration;
use etcd_client::kv::PutOptions;
use etcd_client::{ApiCode, Client, ErrorKind, Result};
use etcd_test_support::wait_until;

use crate::kv::store::{Store, client_as, client_of, not_applied, refused, v3_only};

/// The TTL is so long that no renewal happens during a test.
fn registered(client: &Client) -> Registration {
    let registration = client.register("k", "v", Duration::from_secs(600)).expect("a registration");
    registration.confirm().wait().expect("the key");
    registration
}

#[test]
fn a_registration_replaces_an_old_key_changes_its_value_and_deletes_it() {
    let store = Store::with(&["ns/k"]);
    let registration = store.in_namespace("ns/").register("k", "v", Duration::ZERO).expect("a registration");
    wait_until("the first write", || store.content() == "ns/k=v");
    assert_eq!(store.oracle.granted_ttl(store.oracle.all()[0].lease), 60);
    for number in 0..=100 {
        registration.set_value(number.to_string()).expect("a new value");
    }
    registration.confirm().wait().expect("the new value");
    assert_eq!(store.content(), "ns/k=100");
    let late = registration.confirm();
    registration.close().wait().expect("closed");
    assert_eq!((store.content(), store.oracle.leases()), (String::new(), vec![]));
    not_applied(late.wait(), ErrorKind::Closed);
}

#[test]
fn the_key_returns_after_a_deletion_a_revocation_and_a_new_cluster() {
    let server = v3_only().without_auth().start();
    let (client, oracle) = (client_as(&server, "", ""), server.oracle().v3());
    let registration = registered(&client);
    let has_key = || oracle.all().len() == 1;
    client.kv().delete("k").wait().expect("a delete");
    wait_until("the key after a deletion", has_key);
    oracle.revoke(oracle.all()[0].lease);
    wait_until("the key after a revocation", has_key);
    oracle.revoke(oracle.all()[0].lease);
    registration.confirm().wait().expect("the key");
    assert!(has_key());
    server.start_anew();
    wait_until("the key in a new cluster", has_key);
}

#[test]
fn an_overwritten_key_ends_the_registration_and_is_left_alone() {
    for (ignore_lease, closes_first) in [(false, false), (false, true), (true, false), (true, true)] {
        let store = Store::empty();
        let registration = registered(&store.client);
        store.kv().put_with("k", "other", &PutOptions::new().ignore_lease(ignore_lease)).wait().expect("a put");
        let assert_overwritten = |result: Result<()>| {
            assert_eq!(not_applied(result, ErrorKind::Condition).kv().expect("what was written").value(), b"other");
        };
        let confirmation = registration.confirm();
        if closes_first {
            assert_overwritten(registration.close().wait());
            assert_overwritten(confirmation.wait());
        } else {
            assert_overwritten(confirmation.wait());
            not_applied(registration.set_value("mine"), ErrorKind::Condition);
            assert_overwritten(registration.close().wait());
        }
        store.client.close(Duration::ZERO).expect("closed");
        assert_eq!(store.content(), "k=other");
    }
}

#[test]
fn the_later_of_two_registrations_keeps_the_key() {
    let store = Store::empty();
    let (earlier, later) = (registered(&store.client), registered(&store.client));
    wait_until("the earlier one gives up its lease", || store.oracle.leases().len() == 1);
    not_applied(earlier.set_value("v"), ErrorKind::Condition);
    later.confirm().wait().expect("the key");
    later.close().wait().expect("closed");
}

#[test]
fn dropping_deletes_the_key_and_closing_the_client_waits_for_that() {
    let store = Store::empty();
    drop(registered(&client_of(&store.server)));
    wait_until("the deletion", || store.content().is_empty());
    drop(registered(&store.client));
    store.client.close(Duration::ZERO).expect("closed");
    assert_eq!((store.content(), store.oracle.leases()), (String::new(), vec![]));
}

#[test]
fn a_refusal_ends_the_wait_but_not_the_registration() {
    let server = v3_only().plain().auth("root", "toor").start();
    let root = client_as(&server, "root", "toor");
    root.users().add("bob", "secret").wait().expect("a user");
    let registration = client_as(&server, "bob", "secret").register("k", "v", Duration::ZERO).expect("started");
    refused(registration.confirm().wait(), ApiCode::PERMISSION_DENIED);
    root.users().grant("bob", ["root"]).wait().expect("a grant");
    wait_until("the key", || root.kv().get("k").wait().expect("a get").count == 1);
    registration.confirm().wait().expect("the key");
}

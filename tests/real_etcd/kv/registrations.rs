//! `etcd_registration_*`.

use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, KvPut, Registration};
use etcd_test_support::wait_until;

use crate::kv::store::{Store, config, invalid, not_applied, refused, v3_only};

/// The TTL is so long that no renewal happens during a test.
fn registered(client: &Client) -> Registration {
    let registration = client.register("k", "v", 600_000).expect("a registration");
    registration.wait(None).expect("the key");
    registration
}

#[test]
fn a_registration_replaces_an_old_key_changes_its_value_and_deletes_it() {
    let store = Store::with(&["ns/k"]);
    invalid(store.client.register("k", "v", -1), "ttl_ms");
    let registration = store.in_namespace("ns/").register("k", "v", 0).expect("a registration");
    wait_until("the first write", || store.content() == "ns/k=v");
    assert_eq!(store.oracle.granted_ttl(store.oracle.all()[0].lease), 60);
    (0..=100).for_each(|number| assert_eq!(registration.set_value(number.to_string()), ETCD_OK));
    registration.wait(None).expect("the new value");
    assert_eq!(store.content(), "ns/k=100");
    registration.close(None).expect("closed");
    assert_eq!((store.content(), store.oracle.leases()), (String::new(), vec![]));
    not_applied(registration.wait(None), ETCD_ERR_CLOSED);
    assert_eq!(registration.set_value("late"), ETCD_ERR_CLOSED);
}

#[test]
fn the_key_returns_after_a_deletion_a_revocation_and_a_new_cluster() {
    let server = v3_only().without_auth().start();
    let (client, oracle) = (config(&server).anonymous().build(), server.oracle().v3());
    let registration = registered(&client);
    let has_key = || oracle.all().len() == 1;
    client.kv().delete("k").expect("a delete");
    wait_until("the key after a deletion", has_key);
    oracle.revoke(oracle.all()[0].lease);
    wait_until("the key after a revocation", has_key);
    oracle.revoke(oracle.all()[0].lease);
    registration.wait(None).expect("the key");
    assert!(has_key());
    server.start_anew();
    wait_until("the key in a new cluster", has_key);
}

#[test]
fn an_overwritten_key_ends_the_registration_and_is_left_alone() {
    for (ignore_lease, closes_first) in [(false, false), (false, true), (true, false), (true, true)] {
        let store = Store::empty();
        let registration = registered(&store.client);
        store.kv().put_with("k", "other", &KvPut { ignore_lease, ..KvPut::default() }).expect("a put");
        for closes in [closes_first, !closes_first] {
            let result = if closes { registration.close(None) } else { registration.wait(None) };
            assert_eq!(not_applied(result, ETCD_ERR_CONDITION).kv.expect("what was written").value, b"other");
        }
        assert_eq!(registration.set_value("mine"), ETCD_ERR_CONDITION);
        drop(registration);
        store.client.close(0).expect("closed");
        assert_eq!(store.content(), "k=other");
    }
}

#[test]
fn the_later_of_two_registrations_keeps_the_key() {
    let store = Store::empty();
    let (earlier, later) = (registered(&store.client), registered(&store.client));
    wait_until("the earlier one gives up its lease", || store.oracle.leases().len() == 1);
    assert_eq!((earlier.set_value("v"), later.wait(None)), (ETCD_ERR_CONDITION, Ok(())));
    later.close(None).expect("closed");
}

#[test]
fn freeing_deletes_the_key_and_closing_the_client_waits_for_that() {
    let store = Store::empty();
    drop(registered(&config(&store.server).build()));
    wait_until("the deletion", || store.content().is_empty());
    drop(registered(&store.client));
    store.client.close(0).expect("closed");
    assert_eq!((store.content(), store.oracle.leases()), (String::new(), vec![]));
}

#[test]
fn a_refusal_ends_the_wait_but_not_the_registration() {
    let server = v3_only().plain().auth("root", "toor").start();
    let root = config(&server).credentials("root", "toor").build();
    root.auth().user_add("bob", "secret").expect("a user");
    let registration = config(&server).credentials("bob", "secret").build().register("k", "v", 0).expect("started");
    refused(registration.wait(None), ETCD_API_PERMISSION_DENIED);
    root.auth().user_grant("bob", &["root"]).expect("a grant");
    wait_until("the key", || root.kv().get("k").expect("a get").count == 1);
    registration.wait(None).expect("the key");
}

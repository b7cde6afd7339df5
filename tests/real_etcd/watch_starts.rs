//! A watcher from now on misses no later write of its own client, in either API, however late etcd gets the watch.

use etcd_test_harness::capi::client::config::{ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V3};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Context, Delete, KvPut, KvWatch, Watch};
use etcd_test_support::relay::Fault;
use etcd_test_support::{EtcdServer, Gate, Relay, TlsFiles, refused_endpoint, wait_until};

const PATIENCE_MS: i64 = 20_000;

/// A watcher of either API. It returns the value of its next event, which is empty after a delete.
type NextValue = Box<dyn Fn() -> String>;

#[derive(Debug, Clone, Copy, PartialEq)]
enum Api {
    /// Over v2, where the server has that.
    Keys,
    KeysOverV3,
    Kv,
}

const APIS: [Api; 3] = [Api::Keys, Api::KeysOverV3, Api::Kv];

impl Api {
    fn client(self, endpoint: String) -> Client {
        let protocol = if self == Api::Keys { ETCD_PROTOCOL_AUTO } else { ETCD_PROTOCOL_V3 };
        Config::new(&[endpoint]).protocol(protocol).patient().build()
    }

    /// Watches everything below the key.
    fn watch(self, client: &Client, key: &str) -> NextValue {
        if self == Api::Kv {
            let watcher = client.kv().watch(key, &KvWatch::prefix()).expect("a watcher");
            let next = move || String::from_utf8(watcher.events(1).remove(0).kv.value).expect("text");
            return Box::new(next);
        }
        let watcher = client.watch(key, &Watch { recursive: true, ..Watch::default() }).expect("a watcher");
        Box::new(move || watcher.next_within(PATIENCE_MS).expect("an event").value().to_owned())
    }

    fn write(self, client: &Client, key: &str, value: &str) {
        match self {
            Api::Keys | Api::KeysOverV3 => drop(client.set(key, value).expect("a set")),
            Api::Kv => drop(client.kv().put(key, value).expect("a put")),
        }
    }
}

fn start() -> EtcdServer {
    EtcdServer::builder().plain().start()
}

#[test]
fn a_new_watcher_hears_the_next_write_and_none_before() {
    let server = start();
    for api in APIS {
        for round in 0..20 {
            let client = api.client(server.endpoint());
            let key = format!("/{api:?}/{round}/k");
            if round % 2 == 1 {
                api.write(&client, &key, "before");
            }
            let next_value = api.watch(&client, &format!("/{api:?}/{round}"));
            api.write(&client, &key, "after");
            assert_eq!(next_value(), "after", "{api:?}, round {round}");
        }
    }
}

#[test]
fn a_write_does_not_wait_for_a_watch_that_is_held_up_and_is_heard_all_the_same() {
    let server = start();
    for api in APIS {
        let relay = Relay::to(server.endpoint());
        let client = api.client(relay.endpoint());
        api.write(&client, "/held/k", "before");
        let gate = Gate::new();
        relay.break_next("/held", Fault::Hold(gate.clone()));
        let next_value = api.watch(&client, "/held");
        wait_until("the watch is held up", || relay.has_struck());
        api.write(&client, "/held/k", "after");
        gate.open();
        assert_eq!(next_value(), "after", "{api:?}");
    }
}

#[test]
fn a_watcher_that_is_made_in_an_outage_hears_the_first_write_after_it() {
    let server = start();
    for api in APIS {
        let relay = Relay::to(server.endpoint());
        relay.block();
        let client = api.client(relay.endpoint());
        let next_value = api.watch(&client, "/outage");
        client.version().expect_err("an outage");
        relay.route_to(server.endpoint());
        api.write(&client, "/outage/k", "first");
        assert_eq!(next_value(), "first", "{api:?}");
    }
}

#[test]
fn a_new_watcher_hears_the_delete_of_a_directory_above_and_the_revoke_of_a_lease() {
    let server = start();
    for api in [Api::Keys, Api::KeysOverV3] {
        let client = api.client(server.endpoint());
        api.write(&client, "/above/dir/k", "v");
        let next_value = api.watch(&client, "/above/dir/k");
        client.delete_with(None, "/above", &Delete { recursive: true, ..Delete::default() }).expect("a delete");
        assert_eq!(next_value(), "", "{api:?}");
    }
    let client = Api::Kv.client(server.endpoint());
    let lease = client.lease_grant(None, 600_000, 0).expect("a lease").id;
    client.kv().put_with("leased", "v", &KvPut { lease: Some(lease), ..KvPut::default() }).expect("a put");
    let next_value = Api::Kv.watch(&client, "leased");
    client.lease_revoke(None, lease).expect("a revoke");
    assert_eq!(next_value(), "");
}

#[test]
fn only_the_first_write_that_a_watcher_could_hear_reads_for_it() {
    let server = start();
    let relay = Relay::to(server.endpoint());
    let client = Api::Kv.client(relay.endpoint());
    Api::Kv.write(&client, "/warm", "");
    relay.break_next("/held", Fault::HoldConnection);
    let _watchers = [Api::Kv.watch(&client, "/held"), Api::Kv.watch(&client, "/held")];
    wait_until("the watch is held up", || relay.has_struck());
    let reads_for = |key| {
        let before = server.count_of_calls("Range");
        Api::Kv.write(&client, key, "");
        server.count_of_calls("Range") - before
    };
    assert_eq!(["/elsewhere", "/held/k", "/held/k"].map(reads_for), [0, 1, 0]);
}

#[test]
fn after_ready_a_keys_watcher_hears_other_clients() {
    let server = start();
    for api in [Api::Keys, Api::KeysOverV3] {
        let other = api.client(server.endpoint());
        for round in 0..10 {
            let watcher = api.client(server.endpoint()).watch_key("/ready");
            let result =
                if round % 2 == 0 { watcher.ready(None) } else { watcher.ready_async().completed().take_status() };
            result.expect("it has begun");
            api.write(&other, "/ready", &round.to_string());
            assert_eq!(watcher.next_within(PATIENCE_MS).expect("an event").value(), round.to_string(), "{api:?}");
        }
    }
}

#[test]
fn waiting_can_cure_an_outage_but_no_wrong_certificate() {
    let down = refused_endpoint();
    let untrusted = EtcdServer::builder().plain().tls(&TlsFiles::new()).start();
    let wrong_scheme = untrusted.endpoint().replace("https:", "http:");
    for (endpoint, is_transient) in [(down.endpoint(), true), (untrusted.endpoint(), false), (wrong_scheme, false)] {
        for api in APIS {
            let client = api.client(endpoint.clone());
            let failures = if api == Api::Kv {
                let watcher = client.kv().watch("k", &KvWatch::default()).expect("a watcher");
                [watcher.ready().err(), watcher.next_within(PATIENCE_MS).err()]
            } else {
                let watcher = client.watch_key("/k");
                [watcher.ready(None).err(), watcher.next_within(PATIENCE_MS).err()]
            };
            for failure in failures.map(|failure| failure.expect("a failure")) {
                assert_eq!(
                    (failure.status, failure.is_transient),
                    (ETCD_ERR_CLUSTER, is_transient),
                    "{api:?}: {failure:?}"
                );
            }
        }
    }
}

#[test]
fn a_wrong_certificate_ends_the_wait_for_a_mirror_or_a_registration() {
    let untrusted = EtcdServer::builder().plain().tls(&TlsFiles::new()).start();
    let client = Client::of(&untrusted.endpoint());
    let mirror = client.kv().mirror("k").expect("a mirror");
    let registration = client.register("k", "v", 10_000).expect("a registration");
    let context = Context::with_timeout_ms(PATIENCE_MS);
    for failure in [mirror.wait(Some(&context), 0).err(), registration.wait(Some(&context)).err()] {
        let failure = failure.expect("a failure");
        assert_eq!((failure.status, failure.is_transient), (ETCD_ERR_CLUSTER, false), "{failure:?}");
    }
}

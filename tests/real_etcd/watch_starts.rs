//! A watcher from now on misses no later write of its own client, in either API, however late etcd gets the watch.

use std::time::Duration;

use etcd_client::keys::{DeleteOptions, WatchOptions};
use etcd_client::kv::PutOptions;
use etcd_client::{Client, Context, ErrorKind, Protocol, kv};
use etcd_test_clients::{PATIENT, ValueText, client, config, ms};
use etcd_test_support::relay::Fault;
use etcd_test_support::{EtcdServer, Gate, Relay, TlsFiles, refused_endpoint, wait_until};

const PATIENCE: Duration = Duration::from_secs(20);

/// A watcher of either API. It returns the value of its next event, which is empty after a delete.
type NextValue = Box<dyn FnMut() -> String>;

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
        let protocol = if self == Api::Keys { Protocol::Auto } else { Protocol::V3 };
        Client::new(config(&[endpoint]).protocol(protocol).request_timeout(PATIENT)).expect("a client")
    }

    /// Watches everything below the key.
    fn watch(self, client: &Client, key: &str) -> NextValue {
        if self == Api::Kv {
            let mut watcher = client.kv().watch_with(key, &kv::WatchOptions::new().prefix(true)).expect("a watcher");
            let next = move || {
                let context = Context::with_timeout(PATIENT);
                loop {
                    match watcher.next().context(&context).wait() {
                        // An outage from before the write is reported first.
                        Err(failure) if failure.kind() == ErrorKind::Cluster => {}
                        result => return result.expect("a batch").events[0].kv.value_text().to_owned(),
                    }
                }
            };
            return Box::new(next);
        }
        let mut watcher = client.keys().watch_with(key, &WatchOptions::new().recursive(true)).expect("a watcher");
        Box::new(move || watcher.next().timeout(PATIENCE).wait().expect("an event").value_text().to_owned())
    }

    fn write(self, client: &Client, key: &str, value: &str) {
        match self {
            Api::Keys | Api::KeysOverV3 => drop(client.keys().set(key, value).wait().expect("a set")),
            Api::Kv => drop(client.kv().put(key, value).wait().expect("a put")),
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
            let mut next_value = api.watch(&client, &format!("/{api:?}/{round}"));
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
        let mut next_value = api.watch(&client, "/held");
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
        let mut next_value = api.watch(&client, "/outage");
        client.version().wait().expect_err("an outage");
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
        let mut next_value = api.watch(&client, "/above/dir/k");
        client.keys().delete_with("/above", &DeleteOptions::new().recursive(true)).wait().expect("a delete");
        assert_eq!(next_value(), "", "{api:?}");
    }
    let client = Api::Kv.client(server.endpoint());
    let lease = client.leases().grant(ms(600_000)).wait().expect("a lease").id;
    client.kv().put_with("leased", "v", &PutOptions::new().lease(lease)).wait().expect("a put");
    let mut next_value = Api::Kv.watch(&client, "leased");
    client.leases().revoke(lease).wait().expect("a revoke");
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
            let mut watcher = api.client(server.endpoint()).keys().watch("/ready").expect("a watcher");
            let result = if round % 2 == 0 { watcher.ready().wait() } else { watcher.ready().start().wait() };
            result.expect("it has begun");
            api.write(&other, "/ready", &round.to_string());
            assert_eq!(
                watcher.next().timeout(PATIENCE).wait().expect("an event").value_text(),
                round.to_string(),
                "{api:?}"
            );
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
                let mut watcher = client.kv().watch("k").expect("a watcher");
                [watcher.ready().wait().err(), watcher.next().timeout(PATIENCE).wait().err()]
            } else {
                let mut watcher = client.keys().watch("/k").expect("a watcher");
                [watcher.ready().wait().err(), watcher.next().timeout(PATIENCE).wait().err()]
            };
            for failure in failures.map(|failure| failure.expect("a failure")) {
                assert_eq!(
                    (failure.kind(), failure.is_transient()),
                    (ErrorKind::Cluster, is_transient),
                    "{api:?}: {failure:?}"
                );
            }
        }
    }
}

#[test]
fn a_wrong_certificate_ends_the_wait_for_a_mirror_or_a_registration() {
    let untrusted = EtcdServer::builder().plain().tls(&TlsFiles::new()).start();
    let client = client(&untrusted.endpoint());
    let mirror = client.mirror("k").expect("a mirror");
    let registration = client.register("k", "v", ms(10_000)).expect("a registration");
    let context = Context::with_timeout(PATIENCE);
    for call in [mirror.wait_for(0), registration.confirm()] {
        let failure = call.context(&context).wait().expect_err("a failure");
        assert_eq!((failure.kind(), failure.is_transient()), (ErrorKind::Cluster, false), "{failure:?}");
    }
}

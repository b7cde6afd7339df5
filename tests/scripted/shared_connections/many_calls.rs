//! Many calls are in flight on one connection, and each gets its own answer.

use std::collections::BTreeSet;

use etcd_client::Client;
use etcd_client::kv::GetOptions;
use etcd_test_clients::{PATIENT, ValueText};
use etcd_test_support::certificates::LOCAL_NAMES;
use etcd_test_support::{Authority, Gate, ScriptedGrpc, TlsFront, holds_unless_stalled};

use super::{SUSPECT_STALL, assert_get, calls_with, config, holding, on_threads};
use crate::member::Protocol;

fn assert_connections(expected: usize, round: impl Fn(&ScriptedGrpc, &Gate)) {
    holds_unless_stalled(&format!("the calls use {expected} connections"), SUSPECT_STALL, || {
        let gate = Gate::new();
        let server = holding(&gate);
        round(&server, &gate);
        server.calls().iter().map(|call| call.connection).collect::<BTreeSet<_>>().len() == expected
    });
}

/// No call is answered before all have arrived.
fn get_together(threads: usize, server: &ScriptedGrpc, gate: &Gate, get: impl Fn(&str) + Sync) {
    let release = || {
        server.wait_for_calls(threads);
        gate.open();
    };
    on_threads(threads, |number| get(&format!("/held{number}")), release);
}

fn client_of(server: &ScriptedGrpc) -> Client {
    Client::new(config(server.endpoint())).expect("a client")
}

#[test]
fn a_hundred_threads_use_one_connection() {
    assert_connections(1, |server, gate| {
        let client = client_of(server);
        get_together(100, server, gate, |key| assert_get(&client, key));
    });
}

#[test]
fn sixty_four_threads_use_one_tls_connection() {
    let authority = Authority::new("tests");
    assert_connections(1, |server, gate| {
        let tls = Protocol::V3.over_tls(authority.server(&LOCAL_NAMES).server_config(None));
        let front = TlsFront::start(server.address(), tls, true);
        let config = Protocol::V3.trusting(&authority, &[front.endpoint()]).request_timeout(PATIENT);
        let client = Client::new(config).expect("a client");
        get_together(64, server, gate, |key| assert_get(&client, key));
    });
}

#[test]
fn the_keys_api_shares_the_connection_with_native_calls() {
    assert_connections(1, |server, gate| {
        let client = client_of(server);
        get_together(64, server, gate, |key| assert_eq!(client.keys().get(key).wait().expect(key).value_text(), key));
        assert_get(&client, "native");
    });
}

#[test]
fn native_futures_run_256_at_a_time_on_one_connection() {
    assert_connections(1, |server, gate| {
        let client = client_of(server);
        let keys: Vec<_> = (0..300).map(|number| format!("held{number}")).collect();
        let options = GetOptions::new().serializable(true);
        let futures: Vec<_> = keys.iter().map(|key| client.kv().get_with(key, &options).start()).collect();
        server.wait_for_calls(256);
        assert_eq!(calls_with(server, "held").len(), 256);
        gate.open();
        for (key, future) in keys.iter().zip(futures) {
            assert_eq!(future.wait().expect(key).value_text(), key);
        }
    });
}

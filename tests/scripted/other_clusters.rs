//! An endpoint that answers over v2 with another cluster id than before. The simulation's `servers.rs` has the same for v3.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::thread;
use std::time::Duration;

use etcd_client::capi::client::log::ETCD_LOG_WARN;
use etcd_test_harness::{Client, Context, Failure, Get, Response};
use etcd_test_support::{Place, Reply, ScriptedServer, wait_until};

use crate::log::Journal;
use crate::member::Protocol;

/// Each answer comes on a connection of its own, as after a restart.
fn of_cluster(id: &str) -> Reply {
    let body = format!(r#"{{"action":"get","node":{{"key":"/k","value":"{id}"}}}}"#);
    Reply::json(200, &body).header("X-Etcd-Cluster-Id", id).header("Connection", "close")
}

type Call = fn(&Client) -> Result<Response, Failure>;

#[test]
fn an_endpoint_of_another_cluster_gets_no_write_and_its_answers_do_not_count() {
    let calls: [Call; 2] = [|client| client.get("/k"), |client| client.set("/k", "v")];
    for call in calls {
        let reborn = ScriptedServer::sequence(vec![
            of_cluster("cafe"),
            of_cluster("beef"),
            of_cluster("beef"),
            of_cluster("beef"),
        ]);
        let (faithful, journal) = (ScriptedServer::always(of_cluster("cafe")), Journal::new());
        let endpoints = [reborn.endpoint(), faithful.endpoint()];
        let client = Protocol::V2.client_with(&endpoints, |config| journal.on(config, ETCD_LOG_WARN));
        client.get("/k").expect("the first answer");
        assert_eq!(call(&client).expect("the other endpoint").value(), "cafe");
        assert!(reborn.requests().iter().all(|request| request.method == "GET"));
        let has_logged = |text| journal.lines().iter().any(|(_, line)| line.contains(text));
        assert!(has_logged("another cluster (beef, not cafe)") && !has_logged("replaced"), "{:?}", journal.lines());
    }
}

#[test]
fn a_cluster_that_was_replaced_is_followed_with_a_warning() {
    let (server, journal) = (ScriptedServer::sequence(vec![of_cluster("cafe"), of_cluster("beef")]), Journal::new());
    let client = journal.on(Protocol::V2.config(&[server.endpoint()]), ETCD_LOG_WARN).build();
    (0..2).for_each(|_| drop(client.get("/k").expect("an answer")));
    let [(_, line)] = &journal.lines()[..] else { panic!("{:?}", journal.lines()) };
    assert!(line.contains("has the id beef, and no endpoint answers with the former id cafe"), "{line}");
}

/// A client whose first endpoint has answered once, and is a cluster of its own since then.
fn client_of_a_stray_member(other: &ScriptedServer) -> (Client, ScriptedServer) {
    let stray = ScriptedServer::sequence_then(vec![of_cluster("cafe")], of_cluster("beef"));
    let client = Protocol::V2.client(&[stray.endpoint(), other.endpoint()]);
    client.get("/k").expect("the first answer");
    (client, stray)
}

/// No call runs meanwhile, so the tasks that blocking calls have started stand still.
fn get_and_idle(client: &Client, timeout_ms: i64, idle_ms: u64) -> Result<Response, Failure> {
    let result = client.get_with(Some(&Context::with_timeout_ms(timeout_ms)), "/k", &Get::default());
    thread::sleep(Duration::from_millis(idle_ms));
    result
}

#[test]
fn a_connection_that_breaks_between_two_calls_does_not_show_that_the_cluster_is_gone() {
    let is_slow = Arc::new(AtomicBool::new(true));
    let faithful = ScriptedServer::by({
        let is_slow = is_slow.clone();
        move |_| match is_slow.load(Relaxed) {
            true => of_cluster("cafe").stall_at(Place::Start).close_at(Place::Start),
            false => of_cluster("cafe"),
        }
    });
    let (client, _stray) = client_of_a_stray_member(&faithful);
    get_and_idle(&client, 200, 500).expect_err("no answer from the cluster");
    is_slow.store(false, Relaxed);
    faithful.release();
    wait_until("the connections are closed", || faithful.open_connections() == 0);
    for _ in 0..3 {
        assert_eq!(get_and_idle(&client, 5000, 0).expect("the cluster").value(), "cafe");
    }
}

#[test]
fn short_calls_with_pauses_reach_the_new_cluster_while_an_endpoint_is_frozen() {
    let frozen = ScriptedServer::always(of_cluster("cafe").stall_at(Place::Start));
    let (client, _stray) = client_of_a_stray_member(&frozen);
    let answer = (0..40).find_map(|_| get_and_idle(&client, 50, 200).ok());
    assert_eq!(answer.expect("the new cluster").value(), "beef");
}

//! An endpoint that answers over v2 with another cluster id than before. The simulation's `servers.rs` has the same for v3.

use etcd_client::capi::config::ETCD_LOG_WARN;
use etcd_test_harness::{Client, Failure, Response};
use etcd_test_support::{Reply, ScriptedServer};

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

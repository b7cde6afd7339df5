//! An endpoint that answers over v2 with another cluster id than the others, or than before. The simulation's `servers.rs` has the same for v3.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::thread;
use std::time::Duration;

use etcd_client::keys::Response;
use etcd_client::{Client, Error, ErrorKind, LogLevel, Outcome};
use etcd_test_clients::{Journal, ValueText, client_over_v2, config_over_v2, ms};
use etcd_test_support::{Place, Reply, Request, ScriptedServer, wait_until};

use crate::member::Protocol;

/// Each answer comes on a connection of its own, as after a restart.
fn of_cluster(id: &str) -> Reply {
    let body = format!(r#"{{"action":"get","node":{{"key":"/k","value":"{id}"}}}}"#);
    Reply::json(200, &body).header("X-Etcd-Cluster-Id", id).header("Connection", "close")
}

/// A server of that cluster, and a function that makes it a cluster of its own.
fn member_of(id: &'static str) -> (ScriptedServer, impl Fn()) {
    let is_stray = Arc::new(AtomicBool::new(false));
    let seen = is_stray.clone();
    let server = ScriptedServer::by(move |_| of_cluster(if seen.load(Relaxed) { "beef" } else { id }));
    (server.hearing_id_queries(), move || is_stray.store(true, Relaxed))
}

type Call = fn(&Client) -> Result<Response, Error>;

#[test]
fn an_endpoint_of_another_cluster_gets_no_write_and_its_answers_do_not_count() {
    let calls: [Call; 2] = [|client| client.keys().get("/k").wait(), |client| client.keys().set("/k", "v").wait()];
    for call in calls {
        let (reborn, lose_data) = member_of("cafe");
        let faithful = ScriptedServer::always(of_cluster("cafe")).hearing_id_queries();
        let journal = Journal::new();
        let endpoints = [reborn.endpoint(), faithful.endpoint()];
        let client = Protocol::V2.client_with(&endpoints, |config| journal.on(config, LogLevel::Warn));
        client.keys().get("/k").wait().expect("the first answer");
        lose_data();
        assert_eq!(call(&client).expect("the other endpoint").value_text(), "cafe");
        assert!(reborn.requests().iter().all(|request| request.method == "GET"));
        let has_logged = |text| journal.lines().iter().any(|(_, line)| line.contains(text));
        assert!(has_logged("another cluster (beef, not cafe)") && !has_logged("replaced"), "{:?}", journal.lines());
    }
}

#[test]
fn a_cluster_that_was_replaced_is_followed_with_a_warning() {
    let (server, journal) = (ScriptedServer::sequence(vec![of_cluster("cafe"), of_cluster("beef")]), Journal::new());
    let client = Client::new(journal.on(Protocol::V2.config(&[server.endpoint()]), LogLevel::Warn)).expect("a client");
    for _ in 0..2 {
        client.keys().get("/k").wait().expect("an answer");
    }
    let [(_, line)] = &journal.lines()[..] else { panic!("{:?}", journal.lines()) };
    assert!(line.contains("has the id beef, and no endpoint answers with the former id cafe"), "{line}");
}

/// A client whose first endpoint has answered once, and is a cluster of its own since then.
fn client_of_a_stray_member(other: &ScriptedServer) -> (Client, ScriptedServer) {
    let (stray, lose_data) = member_of("cafe");
    let client = Protocol::V2.client(&[stray.endpoint(), other.endpoint()]);
    client.keys().get("/k").wait().expect("the first answer");
    lose_data();
    (client, stray)
}

/// No call runs meanwhile, so the tasks that blocking calls have started stand still.
fn get_and_idle(client: &Client, timeout_ms: u64, idle_ms: u64) -> Result<Response, Error> {
    let result = client.keys().get("/k").timeout(ms(timeout_ms)).wait();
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
    })
    .hearing_id_queries();
    let (client, _stray) = client_of_a_stray_member(&faithful);
    get_and_idle(&client, 200, 500).expect_err("no answer from the cluster");
    is_slow.store(false, Relaxed);
    faithful.release();
    wait_until("the connections are closed", || faithful.open_connections() == 0);
    for _ in 0..3 {
        assert_eq!(get_and_idle(&client, 5000, 0).expect("the cluster").value_text(), "cafe");
    }
}

#[test]
fn short_calls_with_pauses_reach_the_new_cluster_while_an_endpoint_is_frozen() {
    let is_frozen = Arc::new(AtomicBool::new(false));
    let seen = is_frozen.clone();
    let script = move |_: &Request| match seen.load(Relaxed) {
        true => of_cluster("cafe").stall_at(Place::Start),
        false => of_cluster("cafe"),
    };
    let frozen = ScriptedServer::by(script).hearing_id_queries();
    let [(one, replace_one), (other, replace_other)] = ["cafe"; 2].map(member_of);
    let client = Protocol::V2.client(&[one.endpoint(), other.endpoint(), frozen.endpoint()]);
    client.keys().get("/k").wait().expect("the old cluster");
    is_frozen.store(true, Relaxed);
    replace_one();
    replace_other();
    let answer = (0..80).find_map(|_| get_and_idle(&client, 50, 200).ok());
    assert_eq!(answer.expect("the new cluster").value_text(), "beef");
}

#[test]
fn the_survey_asks_below_the_path_of_an_endpoint() {
    let behind_proxy = |id: &'static str| {
        let script =
            move |request: &Request| of_cluster(if request.path().starts_with("/etcd/") { id } else { "dead" });
        ScriptedServer::by(script).hearing_id_queries()
    };
    let servers = ["beef", "cafe", "cafe"].map(behind_proxy);
    let client = Protocol::V2.client(&servers.each_ref().map(|server| format!("{}/etcd", server.endpoint())));
    assert_eq!(client.keys().set("/k", "v").wait().expect("the majority").value_text(), "cafe");
}

#[test]
fn members_below_different_paths_of_one_proxy_are_each_asked() {
    let script = |request: &Request| of_cluster(if request.path().starts_with("/stray/") { "beef" } else { "cafe" });
    let proxy = ScriptedServer::by(script).hearing_id_queries();
    let client = Protocol::V2.client(&["stray", "one", "two"].map(|path| format!("{}/{path}", proxy.endpoint())));
    assert_eq!(client.keys().set("/k", "v").wait().expect("the majority").value_text(), "cafe");
}

#[test]
fn proxies_whose_members_are_down_do_not_make_a_stray_one_the_majority() {
    let is_down = Arc::new(AtomicBool::new(true));
    let proxy = || {
        let is_down = is_down.clone();
        let script = move |_: &Request| if is_down.load(Relaxed) { Reply::new(503) } else { of_cluster("cafe") };
        ScriptedServer::by(script).hearing_id_queries()
    };
    let servers = [ScriptedServer::always(of_cluster("beef")).hearing_id_queries(), proxy(), proxy()];
    let client = Protocol::V2.client(&servers.each_ref().map(ScriptedServer::endpoint));
    let failure = client.keys().set("/k", "v").wait().expect_err("one of three");
    assert_eq!((failure.kind(), failure.outcome(), failure.list().len()), (ErrorKind::Cluster, Outcome::NotApplied, 3));
    for words in ["is of the cluster beef", "HTTP 503", "the setting cluster_id"] {
        assert!(failure.to_string().contains(words), "{failure:?}");
    }
    is_down.store(false, Relaxed);
    assert_eq!(client.keys().set("/k", "v").wait().expect("the majority").value_text(), "cafe");
    assert!(servers[0].requests().iter().all(|request| request.method == "GET"));
}

#[test]
fn a_proxy_that_drops_the_question_for_the_id_still_gets_the_writes() {
    for drop_query in [Reply::hang_up(), Reply::new(403), Reply::new(200).stall_at(Place::Start)] {
        let proxy = || {
            let drop_query = drop_query.clone();
            let script = move |request: &Request| if request.is_id_query() { drop_query.clone() } else { success() };
            ScriptedServer::by(script).hearing_id_queries()
        };
        let servers = [proxy(), proxy()];
        let client = Client::new(config_over_v2(&servers.each_ref().map(ScriptedServer::endpoint))).expect("a client");
        client.keys().create("/k", "v").wait().expect("a write");
    }
}

#[test]
fn a_server_that_starts_beside_proxies_without_an_id_is_used_only_if_it_is_one_of_them() {
    let calls: [Call; 2] = [|client| client.keys().get("/k").wait(), |client| client.keys().set("/k", "v").wait()];
    for (call, is_stray) in calls.into_iter().flat_map(|call| [(call, true), (call, false)]) {
        let has_started = Arc::new(AtomicBool::new(false));
        let is_up = has_started.clone();
        let late = ScriptedServer::by(move |request| match is_up.load(Relaxed) {
            false => Reply::new(503),
            true if is_stray => of_cluster("beef"),
            true if request.is_id_query() => Reply::new(403),
            true => of_cluster("cafe"),
        });
        let late = late.hearing_id_queries();
        let script = |request: &Request| match request.is_id_query() {
            true => Reply::new(403),
            false => success().header("Connection", "close"),
        };
        let proxies = [(); 2].map(|()| ScriptedServer::by(script).hearing_id_queries());
        let client = Protocol::V2.client(&[proxies[0].endpoint(), proxies[1].endpoint(), late.endpoint()]);
        client.keys().get("/k").wait().expect("the first proxies");
        has_started.store(true, Relaxed);
        drop(proxies);
        let result = call(&client);
        assert_eq!(result.is_err(), is_stray, "{result:?}");
        assert!(!is_stray || late.requests().iter().all(|request| request.method == "GET"));
    }
}

#[test]
fn a_first_write_waits_for_one_question_on_its_connection_and_later_calls_for_none() {
    let servers =
        [(); 3].map(|()| ScriptedServer::always(success().header("X-Etcd-Cluster-Id", "cafe")).hearing_id_queries());
    let client = Protocol::V2.client(&servers.each_ref().map(ScriptedServer::endpoint));
    client.keys().set("/k", "v").wait().expect("a set");
    client.keys().set("/k", "v").wait().expect("a set");
    client.keys().get("/k").wait().expect("a get");
    let requests = servers[0].requests();
    let connection = requests.iter().find(|request| request.method == "PUT").expect("the write").connection;
    let on_it: Vec<_> =
        requests.iter().filter(|request| request.connection == connection).map(Request::is_id_query).collect();
    assert_eq!(on_it, [true, false, false, false]);
    assert!(servers[1..].iter().all(|other| other.requests().len() <= 2));
}

#[test]
fn a_client_with_one_server_asks_for_no_id() {
    for host in ["127.0.0.1", "localhost"] {
        let server = ScriptedServer::always(success().header("X-Etcd-Cluster-Id", "cafe")).hearing_id_queries();
        let client = client_over_v2(&format!("http://{host}:{}", server.address().port()));
        client.keys().set("/k", "v").wait().expect("a set");
        client.keys().get("/k").wait().expect("a get");
        assert_eq!(server.requests().len(), 2, "{host}");
    }
}

fn success() -> Reply {
    Reply::json(200, r#"{"action":"set","node":{"key":"/k","value":"v"}}"#)
}

//! Sync: where the endpoints come from, where the next call starts, and what stays when it fails.

use std::collections::HashSet;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use etcd_client::{Client, Context, ErrorKind, LogLevel};
use etcd_test_clients::{Journal, client_over_v2, kinds, ms};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Gate, HangingListener, Place, Reply, Request, ScriptedServer, refused_endpoint, wait_until};

use crate::member::Does::{self, *};
use crate::member::Protocol::V2;
use crate::member::v2::member;
use crate::member::{Asked, Member, Protocol};
use crate::operations::success;

/// Tells these client URLs of one member, and answers all calls.
fn advertising(protocol: Protocol, urls: &[String]) -> Member {
    let urls = vec![urls.to_vec()];
    listing(protocol, move || Lists(urls.clone(), 0))
}

/// Does this when it is asked for the members, and answers all calls.
fn listing(protocol: Protocol, mut does: impl FnMut() -> Does + Send + 'static) -> Member {
    protocol.member_by(move |asked| if asked == Asked::Members { does() } else { Answers })
}

fn sorted(mut list: Vec<String>) -> Vec<String> {
    list.sort();
    list
}

// TestHTTPClusterClientSync: the union of all members' client URLs.
#[on_both_protocols]
fn the_endpoints_become_the_client_urls_of_all_members(protocol: Protocol) {
    let others = [(); 3].map(|()| protocol.member(Answers));
    let urls = others.each_ref().map(Member::endpoint);
    let lists = vec![urls[..2].to_vec(), Vec::new(), urls[1..].to_vec()];
    let member = listing(protocol, move || Lists(lists.clone(), 0));
    let client = protocol.client_of([&member]);
    client.sync().wait().expect("a sync");
    let endpoints = client.endpoints().expect("the endpoints");
    assert_eq!(sorted(endpoints[..3].to_vec()), sorted(urls.to_vec()));
    assert_eq!(endpoints[3], member.endpoint(), "the configured one stays as the last resort");
    assert_eq!(member.asked(), [Asked::Members]);
    client.keys().get("/k").wait().expect("an advertised endpoint answers");
    assert_eq!((member.calls(), others.iter().map(Member::calls).sum::<usize>()), (0, 1));
    client.set_endpoints(&urls[..1]).expect("set");
    assert_eq!(
        client.endpoints().expect("the endpoints"),
        urls[..1],
        "endpoints that are set replace what a sync found"
    );
}

// TestHTTPClusterClientSyncFail: the list stays.
#[on_both_protocols]
fn a_failed_sync_keeps_the_endpoints(protocol: Protocol) {
    let unusable = ["ftp://a", ":", "localhost"].map(str::to_owned).to_vec();
    let cases = [
        (IsBehindABrokenGateway, ErrorKind::Cluster),
        (HangsUp, ErrorKind::Cluster),
        (MakesNoSense, ErrorKind::InvalidResponse),
        (Lists(vec![], 0), ErrorKind::NoEndpoints),
        (Lists(vec![vec![]], 0), ErrorKind::NoEndpoints),
        (Lists(vec![unusable], 0), ErrorKind::NoEndpoints),
    ];
    for (does, status) in cases {
        let member = protocol.member(does);
        let client = protocol.client_of([&member]);
        let failure = client.sync().wait().expect_err("a sync");
        assert_eq!(failure.kind(), status, "{failure:?}");
        assert_eq!(client.endpoints().expect("the endpoints"), [member.endpoint()]);
    }
    let refused = refused_endpoint();
    let client = protocol.client(&[refused.endpoint()]);
    let failure = client.sync().wait().expect_err("nobody answers");
    assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::Cluster, vec![ErrorKind::Connect]));
    assert_eq!(client.endpoints().expect("the endpoints"), [refused.endpoint()]);
}

#[test]
fn what_is_no_list_of_v2_keeps_the_endpoints_too() {
    let cases = [
        (Reply::json(200, "{"), ErrorKind::InvalidResponse),
        (Reply::json(200, "[]"), ErrorKind::InvalidResponse),
        (Reply::json(200, "{}"), ErrorKind::NoEndpoints),
        (Reply::json(200, r#"{"members":null}"#), ErrorKind::NoEndpoints),
        (Reply::v2_off(), ErrorKind::ApiNotServed),
    ];
    for (reply, status) in cases {
        let server = ScriptedServer::always(reply);
        let client = client_over_v2(&server.endpoint());
        let failure = client.sync().wait().expect_err("a sync");
        assert_eq!(failure.kind(), status, "{failure:?}");
        assert_eq!(client.endpoints().expect("the endpoints"), [server.endpoint()]);
    }
}

#[on_both_protocols]
fn an_advertised_url_that_cannot_be_used_is_left_out_with_a_warning(protocol: Protocol) {
    let (journal, good) = (Journal::new(), protocol.member(Answers));
    let member = advertising(protocol, &["ftp://a".into(), good.endpoint()]);
    let client = Client::new(journal.on(protocol.config(&[member.endpoint()]), LogLevel::Info)).expect("a client");
    client.sync().wait().expect("a sync");
    assert_eq!(client.endpoints().expect("the endpoints"), [good.endpoint(), member.endpoint()]);
    let lines = journal.lines();
    assert!(lines.iter().any(|(_, line)| line.contains("left out") && line.contains("ftp://a")), "{lines:?}");
}

/// Members that all report the same list: their own URLs, and the leader.
fn cluster(protocol: Protocol) -> ([Member; 3], [String; 3], Arc<AtomicUsize>) {
    let (list, leader) = (Arc::<Mutex<Vec<Vec<String>>>>::default(), Arc::new(AtomicUsize::new(0)));
    let members = [(); 3].map(|()| {
        let (list, leader) = (list.clone(), leader.clone());
        listing(protocol, move || Lists(list.lock().expect("the list").clone(), leader.load(Ordering::SeqCst)))
    });
    let urls = members.each_ref().map(Member::endpoint);
    *list.lock().expect("the list") = urls.iter().map(|url| vec![url.clone()]).collect();
    (members, urls, leader)
}

// TestHTTPClusterClientSyncPinEndpoint: the same list, the same pin.
#[on_both_protocols]
fn a_sync_that_finds_the_same_endpoints_keeps_the_pin(protocol: Protocol) {
    let (members, urls, _) = cluster(protocol);
    let client = protocol.client(&urls);
    for _ in 0..10 {
        client.sync().wait().expect("a sync");
        client.keys().get("/k").wait().expect("an answer");
    }
    assert_eq!(client.endpoints().expect("the endpoints"), urls);
    assert_eq!(members.each_ref().map(Member::calls), [10, 0, 0]);
}

// TestHTTPClusterClientSyncUnpinEndpoint: another list, another draw.
#[on_both_protocols]
fn a_sync_that_finds_other_endpoints_shuffles_anew(protocol: Protocol) {
    let extra = [(); 4].map(|()| protocol.member(Answers));
    let urls = extra.each_ref().map(Member::endpoint);
    let mut round = 0;
    let source = listing(protocol, move || {
        // Two lists by turns.
        round += 1;
        Lists(vec![urls[..3 + round % 2].to_vec()], 0)
    });
    let client = protocol.client_of([&source]);
    let mut first = HashSet::new();
    for _ in 0..40 {
        client.set_endpoints([source.endpoint()]).expect("set");
        client.sync().wait().expect("a sync");
        first.insert(client.endpoints().expect("the endpoints")[0].clone());
    }
    assert!(first.len() >= 3, "forty draws began with {first:?}");
}

// TestHTTPClusterClientSyncUnpinEndpoint. Go forgets such an endpoint.
#[on_both_protocols]
fn a_configured_member_that_has_left_loses_the_pin_and_stays_as_the_last_resort(protocol: Protocol) {
    let staying = protocol.member(Answers);
    let leaving = advertising(protocol, &[staying.endpoint()]);
    let client = protocol.client_of([&leaving, &staying]);
    client.keys().get("/k").wait().expect("an answer");
    client.sync().wait().expect("a sync");
    client.keys().get("/k").wait().expect("an answer");
    assert_eq!([leaving.calls(), staying.calls()], [1, 1]);
    assert_eq!(client.endpoints().expect("the endpoints"), [staying.endpoint(), leaving.endpoint()]);
}

#[on_both_protocols]
fn the_member_that_gave_the_list_is_pinned_without_a_second_question(protocol: Protocol) {
    let list = Arc::<Mutex<Vec<Vec<String>>>>::default();
    let told = list.clone();
    let staying = listing(protocol, move || Lists(told.lock().expect("the list").clone(), 0));
    list.lock().expect("the list").push(vec![staying.endpoint()]);
    let leaving = protocol.member(Answers);
    let client = protocol.client_of([&staying, &leaving]);
    client.sync().wait().expect("a sync");
    assert_eq!(staying.lists(), 1);
    client.keys().get("/k").wait().expect("an answer");
    assert_eq!([staying.calls(), leaving.calls()], [1, 0]);
}

// TestHTTPClusterClientSyncPinLeaderEndpoint: two syncs, two leaders.
#[on_both_protocols]
fn leader_mode_starts_at_the_leader_over_a_change_of_it(protocol: Protocol) {
    let (members, urls, leader) = cluster(protocol);
    let client = Client::new(protocol.config(&urls).set("selection", "leader")).expect("a client");
    let mut expected = [0; 3];
    for leading in [1, 2, 0] {
        leader.store(leading, Ordering::SeqCst);
        client.sync().wait().expect("a sync");
        assert_eq!(client.endpoints().expect("the endpoints"), urls, "not shuffled");
        client.keys().get("/k").wait().expect("an answer");
        expected[leading] += 1;
        assert_eq!(members.each_ref().map(Member::calls), expected, "{leading} leads");
    }
}

fn list_of_v2(urls: &[String]) -> Reply {
    Reply::json(200, &format!(r#"{{"members":[{}]}}"#, member(0, urls)))
}

fn leader_of_v2(urls: &[String]) -> Reply {
    Reply::json(200, &member(0, urls))
}

#[test]
fn leader_mode_without_a_leader_keeps_the_endpoints_and_says_why() {
    for (reply, words) in [
        (Reply::new(503), "no leader"),
        (leader_of_v2(&[]), "not among the endpoints"),
        (leader_of_v2(&["http://elsewhere.invalid:1".into()]), "elsewhere.invalid"),
        (Reply::json(200, "nonsense"), "nonsense"),
    ] {
        let other = ScriptedServer::always(success());
        let url = other.endpoint();
        let server = ScriptedServer::by(move |request| match request.path() {
            "/v2/members" => list_of_v2(std::slice::from_ref(&url)),
            _ => reply.clone(),
        });
        // The new list begins with one that cannot name the leader; the configured one can.
        drop(other);
        let client =
            Client::new(Protocol::V2.config(&[server.endpoint()]).set("selection", "leader")).expect("a client");
        let failure = client.sync().wait().expect_err("no leader");
        assert_eq!(failure.kind(), ErrorKind::NoLeaderEndpoint, "{failure:?}");
        assert!(failure.list().len() > 0 && failure.to_string().contains(words), "{words}: {failure:?}");
        assert_eq!(client.endpoints().expect("the endpoints"), [server.endpoint()]);
    }
}

#[test]
fn advertised_endpoints_that_cannot_be_reached_cost_later_calls_nothing() {
    let (refused, hanging) = (refused_endpoint(), HangingListener::new());
    let member = advertising(V2, &[refused.endpoint(), hanging.endpoint()]);
    let client = V2.client_of([&member]);
    client.sync().wait().expect("a sync");
    assert_eq!(client.endpoints().expect("the endpoints").len(), 3);
    let at_once = |what: &dyn Fn()| {
        let started = Instant::now();
        what();
        assert!(started.elapsed() < Duration::from_millis(1000), "{:?}", started.elapsed());
    };
    (0..5).for_each(|_| at_once(&|| drop(client.keys().get("/k").wait().expect("the configured endpoint answers"))));
    at_once(&|| client.sync().wait().expect("nothing has changed"));
    client.keys().get("/k").wait().expect("the pin is where it was");
    assert_eq!(member.calls(), 6);
}

#[test]
fn an_advertised_place_where_something_else_answers_is_not_started_at() {
    let another = |reply: Reply| ScriptedServer::always(reply);
    let other_cluster = list_of_v2(&["http://x:1".into()]).header("X-Etcd-Cluster-ID", "beef");
    let strangers = [another(Reply::new(404)), another(Reply::json(200, "hello")), another(other_cluster)];
    let urls: Vec<String> = strangers.iter().map(ScriptedServer::endpoint).collect();
    let server = ScriptedServer::by(move |request| match request.path() {
        "/v2/members" => list_of_v2(&urls).header("X-Etcd-Cluster-ID", "cafe"),
        _ => success(),
    });
    let gets = |server: &ScriptedServer| {
        server.requests().iter().filter(|request| request.path().starts_with("/v2/keys")).count()
    };
    let client = client_over_v2(&server.endpoint());
    client.sync().wait().expect("a sync");
    client.keys().get("/k").wait().expect("the configured endpoint answers");
    assert_eq!((gets(&server), strangers.iter().map(gets).sum::<usize>()), (1, 0));
}

/// A member of this cluster that sends its clients to another address.
fn of_cluster(id: &'static str, advertised: &str) -> ScriptedServer {
    let list = list_of_v2(&[advertised.to_owned()]);
    ScriptedServer::by(move |request| match request.path() {
        "/v2/members" => list.clone().header("X-Etcd-Cluster-ID", id),
        _ => success(),
    })
    .hearing_id_queries()
}

#[test]
fn a_connection_to_an_advertised_address_begins_with_the_question_whose_it_is() {
    let found = of_cluster("cafe", "http://127.0.0.1:1");
    let server = of_cluster("cafe", &found.endpoint());
    let client = client_over_v2(&server.endpoint().replace("http://", "http://u:p@"));
    client.sync().wait().expect("a sync");
    (0..3).for_each(|_| drop(client.keys().get("/k").wait().expect("an answer")));
    let first = |request: &Request| (request.path().to_owned(), request.header("authorization").is_some());
    let asked: Vec<_> = found.requests().iter().map(first).collect();
    let (members, key) = ("/v2/members".to_owned(), "/v2/keys/k".to_owned());
    let sync = [(members.clone(), false), (members.clone(), true)];
    assert_eq!(asked, [&sync[..], &vec![(key.clone(), true); 3]].concat(), "once for all that go over it");
    found.close_idle_connections();
    client.keys().get("/k").wait().expect("an answer");
    let asked: Vec<_> = found.requests().iter().skip(5).map(first).collect();
    assert_eq!(asked, [(members, false), (key, true)]);
}

#[on_both_protocols]
fn a_sync_with_little_time_left_does_not_fail_for_want_of_reachable_endpoints(protocol: Protocol) {
    let hanging = HangingListener::new();
    let member = advertising(protocol, &[hanging.endpoint()]);
    let client = protocol.client_of([&member]);
    client.sync().timeout(ms(600)).wait().expect("in time");
    client.keys().get("/k").timeout(ms(300)).wait().expect("at the configured one");
}

// In the middle of the connecting that follows the answer, or of the wait for the answer.
#[on_both_protocols]
fn a_cancelled_sync_ends_at_once_and_changes_nothing(protocol: Protocol) {
    let hanging = HangingListener::new();
    for member in [advertising(protocol, &[hanging.endpoint()]), protocol.member(IsSilent)] {
        let client = protocol.client_of([&member]);
        let context = Context::with_timeout(ms(60_000));
        thread::scope(|scope| {
            let syncing = scope.spawn(|| client.sync().context(&context).wait().expect_err("cancelled"));
            wait_until("it is asked", || member.lists() > 0);
            thread::sleep(Duration::from_millis(100));
            let started = Instant::now();
            context.cancel();
            assert_eq!(syncing.join().expect("the sync").kind(), ErrorKind::Canceled);
            assert!(started.elapsed() < Duration::from_millis(1000), "{:?}", started.elapsed());
        });
        assert_eq!(client.endpoints().expect("the endpoints"), [member.endpoint()]);
    }
}

#[on_both_protocols]
fn endpoints_set_while_a_sync_runs_win(protocol: Protocol) {
    let gate = Gate::new();
    let member = protocol.member(WaitsAt(Place::Start, gate.clone()));
    let client = protocol.client_of([&member]);
    let mine = protocol.member(Answers);
    thread::scope(|scope| {
        let syncing = scope.spawn(|| client.sync().wait());
        wait_until("it is asked", || member.lists() > 0);
        client.set_endpoints([mine.endpoint()]).expect("set");
        gate.open();
        syncing.join().expect("the thread").expect("the sync itself is fine");
    });
    assert_eq!(client.endpoints().expect("the endpoints"), [mine.endpoint()]);
}

#[test]
fn credentials_in_the_url_of_the_only_endpoint_go_along_to_what_it_advertises() {
    let other = ScriptedServer::always(success());
    let member = advertising(Protocol::V2, &[other.endpoint()]);
    let client = client_over_v2(&member.endpoint().replace("http://", "http://u:p@"));
    client.sync().wait().expect("a sync");
    client.keys().get("/k").wait().expect("an answer");
    assert_eq!(other.requests()[0].header("authorization"), Some("Basic dTpw"));
}
